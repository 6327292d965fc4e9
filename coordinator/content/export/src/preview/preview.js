// Shows all questions of a paper below each other, with the modules that show them in the exam. Under each stands what
// would be saved. Nothing that is given here leaves the page.
import { NAMES, directionOf, h, languageName, paperInstructions, paperText, question, sectionTitle, setText, speakerOf } from "./js/question/preview.js";

const paper = await (await fetch(location.hash.startsWith("#blob:") ? location.hash.slice(1) : "./paper.json")).json();
const given = new Map();
/** The fields that are shown. */
const fields = [];
const main = document.getElementById("main");

/** The item with everything in the paper's own order: whoever prepares a paper compares it with their file. */
function unshuffled(item) {
  const parts = item.kind.parts?.map((part) => ({ ...part, is_fixed: true }));
  return { ...item, is_fixed: true, kind: parts ? { parts } : item.kind };
}

function shown(item, index, language, say) {
  const hasPenalty = Number(item.penalty) > 0;
  const saved = h("pre", { "data-saved": item.no });
  const ifAnswered = h("div", {}, h("p", { class: "hint" }, "What would be saved"), saved);
  const tell = () => {
    setText(saved, JSON.stringify(given.get(item.no) ?? null));
    ifAnswered.hidden = !given.get(item.no);
  };
  const give = (response) => {
    given.set(item.no, response);
    tell();
  };
  const labelledBy = `question-${item.no}`;
  const field = question({
    item: unshuffled(item), place: { item: item.no, options: [], seed: 0 }, say, paper, language, give, remaining: () => null,
    name: `item-${item.no}`, labelledBy,
  });
  field.set(given.get(item.no) ?? null);
  fields.push(field);
  tell();
  const clear = () => {
    field.clear();
    give(null);
  };
  const section = sectionTitle(paper, item.section, language);
  return h("article", { class: "card" },
    h("h2", { id: labelledBy }, say("question", { place: index + 1, count: paper.items.length })),
    item.section ? h("p", { class: "hint", lang: section.lang }, section.text) : "",
    h("p", { class: "hint" }, say(hasPenalty ? "marks" : "marksOnly", { marks: item.marks, penalty: item.penalty })),
    h("fieldset", { "data-item": item.no, "data-kind": field.kind, "aria-labelledby": labelledBy }, field.elements),
    h("div", { class: "row" }, h("button", { type: "button", "data-do": "clear", click: clear }, say("clear"))),
    ifAnswered);
}

async function show(language) {
  // A paper may be in a language that the page does not speak.
  const lang = language in NAMES ? language : "en";
  const say = await speakerOf(lang);
  for (const field of fields.splice(0)) field.flush?.();
  Object.assign(document.documentElement, { lang, dir: directionOf(lang) });
  const title = paperText(paper, paper.title, language);
  main.replaceChildren(h("h1", { lang: title.lang }, title.text), paperInstructions(paper, language),
    ...paper.items.map((item, index) => shown(item, index, language, say)));
}

const option = (each) => h("option", { value: each, lang: each }, languageName(each));
const languages = h("select", { id: "language", change: () => show(languages.value) }, paper.languages.map(option));
document.getElementById("tools").append(h("label", {}, h("span", {}, "Language"), languages));
show(paper.languages[0]);
