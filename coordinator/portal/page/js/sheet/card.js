// One question as it stood in the hall, with the candidate's answer beside the key.
import { h } from "../../../../../node/web/js/dom.js";
import { contentBox } from "../../../../../node/web/js/question/kinds/content.js";
import { question } from "../../../../../node/web/js/question/kinds/question.js";
import { sectionTitle } from "../../../../../node/web/js/question/section_title.js";
import { pageLanguage, voiceOf } from "../../../../../node/web/js/question/voice.js";
import { marksOf } from "../format.js";
import { badge, languageIn, quoted } from "../pieces.js";
import { answerWords, keyWords } from "./answer_words.js";

/**
 * @import {Child} from "../../../../../node/web/js/dom.js"
 * @import {Give} from "../../../../../node/web/js/question/ask.js"
 * @import {ItemResponse} from "../../../../../node/web/js/question/response.js"
 * @import {Verdict} from "../api.js"
 * @import {Tone} from "../pieces.js"
 * @import {Row} from "./rows.js"
 * @import {Reader} from "./source.js"
 */

/** @type {Record<Verdict, {tone: Tone, sign: string}>} */
export const VERDICTS = {
  right: { tone: "good", sign: "✓" }, wrong: { tone: "bad", sign: "✕" }, partial: { tone: "warn", sign: "½" },
  omitted: { tone: "plain", sign: "–" }, review: { tone: "warn", sign: "?" }, unmarked: { tone: "warn", sign: "?" },
  dropped: { tone: "plain", sign: "∅" }, bonus: { tone: "good", sign: "+" },
};

/** The kinds that are a list of options. Answer and key are named at the options themselves. */
const LISTS = ["choice", "choices", "select", "hotspot"];

/** @param {ItemResponse | null} response */
const chosenIn = (response) => response?.choices ?? [response?.choice];

/**
 * A question with the exam page's own control.
 * @param {Reader} reader
 * @param {Pick<Row, "item" | "place">} row
 * @param {{name: string, labelledBy: string, give: Give}} how
 */
export function controlOf(reader, { item, place }, how) {
  const field = question({ ...reader, ...how, item, place, remaining: () => null });
  const props = { "data-item": item.no, "data-kind": field.kind, "aria-labelledby": field.labelledBy, lang: field.lang };
  return { field, element: h("fieldset", props, field.elements) };
}

/**
 * @param {Reader} reader
 * @param {Row} row
 * @param {HTMLElement} element
 */
function tagOptions({ say }, { key, mine }, element) {
  const given = mine?.answers.flatMap(chosenIn) ?? [];
  const right = key.status === "counts" ? key.right.flatMap(({ response }) => chosenIn(response)) : [];
  for (const line of element.querySelectorAll(".option")) {
    const id = Number(line.querySelector("input")?.dataset.option);
    const [isGiven, isRight] = [given.includes(id), right.includes(id)];
    if (!isGiven && !isRight) continue;
    const tone = isRight ? "good" : right.length > 0 ? "bad" : "plain";
    line.setAttribute("data-tone", tone);
    line.append(h("span", { class: "tags", lang: pageLanguage() },
      isGiven && h("span", { "data-tag": "mine" }, badge(tone, say("sheet.yours"), tone === "bad" ? "✕" : "")), " ",
      isRight && h("span", { "data-tag": "key" }, badge("good", say("sheet.key")))));
  }
}

/**
 * What the question's lists offered, since a list that is frozen does not open.
 * @param {Reader} reader
 * @param {HTMLElement} element
 */
function offeredIn({ say }, element) {
  const lists = [...element.querySelectorAll("select:not([data-place])")].map((list) => [...list.querySelectorAll("option")].slice(1));
  const distinct = new Map(lists.map((options) => [options.map(({ text }) => text).join("\n"), options]));
  return [...distinct.values()].map((options) => h("p", { class: "hint offered" },
    say("sheet.offered"), options.map(({ lang, dir, text }) => [" ", h("bdi", { lang, dir }, text)])));
}

/**
 * Whether the tags at the options say all: not so for several sets of options, for shares, or for answers that disagree.
 * @param {Row} row
 */
function tagsSayAll({ key: { status, right }, mine }) {
  const isPlain = right.length === 1 || right.every(({ response }) => chosenIn(response).length === 1);
  return status === "counts" && right.length > 0 && isPlain && !right.some(({ percent }) => percent) && (mine?.answers.length ?? 0) < 2;
}

/**
 * @param {Reader} reader
 * @param {Row} row
 * @param {boolean} isList
 */
function comparisonOf(reader, { item, key, mine }, isList) {
  const { say } = reader;
  const answers = mine?.answers.length ? mine.answers : [null];
  const given = answers.map((answer, at) => [
    at > 0 && h("p", { class: "hint" }, say("sheet.otherAnswer")), answer ? answerWords(reader, item, answer) : say("verdict.omitted"),
  ]);
  // With no key to set it against, the tag at the option is enough.
  const isTagged = isList && key.status !== "counts" && answers.length === 1 && answers[0] !== null;
  return h("div", { class: "compared", "data-kind": "words" },
    mine && !isTagged && h("div", { "data-side": "mine" }, h("b", {}, say("sheet.yours")), h("div", {}, given)),
    h("div", { "data-side": "key" }, h("b", {}, say("sheet.key")), h("div", {}, keyWords(reader, item, key))));
}

/**
 * @param {Reader} reader
 * @param {Row} row
 */
function changeOf(reader, { item, mine }) {
  if (!mine?.change) return null;
  const { say } = reader;
  return h("div", { class: "change", "data-kind": "words" },
    h("b", {}, say("sheet.changed")), h("div", {}, say("sheet.marksChanged", { before: marksOf(mine.change.marks), now: marksOf(mine.marks) })),
    h("div", { class: "part-name" }, say("sheet.keyBefore")), h("div", {}, keyWords(reader, item, mine.change.key)));
}

/**
 * An explanation with formulas is drawn as a question's text is.
 * @param {Reader} reader
 * @param {Row} row
 */
function explanationOf({ say, paper, language }, { mine }) {
  if (!mine?.explanation) return null;
  const lang = languageIn(language, mine.explanation);
  const [text, nodes] = [mine.explanation[lang], mine.explanation_body?.[lang]];
  return h("div", { class: "explained" }, h("b", {}, say("sheet.explanation")),
    nodes ? contentBox("div", {}, nodes, { paper, lang: voiceOf(lang, text) }) : quoted(text, lang));
}

/**
 * @param {Reader} reader
 * @param {Row} row
 * @param {{above?: Row, end?: Child}} [around] a passage is not repeated below the row that has it
 */
export function cardOf(reader, row, { above, end } = {}) {
  const { say, paper, language } = reader;
  const { no, item, key, mine } = row;
  const isRead = item.stimulus !== undefined && item.stimulus === above?.item.stimulus;
  const how = { name: `read${no}`, labelledBy: `place-${no}`, give() {} };
  const { field, element } = controlOf(reader, isRead ? { ...row, item: { ...item, stimulus: undefined } } : row, how);
  field.set(mine?.answers[0] ?? null);
  field.freeze(true);
  const isList = LISTS.includes(field.kind);
  if (isList) tagOptions(reader, row, element);
  const section = item.section && sectionTitle(paper, item.section, language);
  const hasMarks = key.status !== "dropped" && mine?.verdict !== "unmarked" && mine?.verdict !== "review";
  const marks = mine ? say("sheet.marks", { marks: marksOf(mine.marks), max: key.worth }) : say("marksOnly", { marks: key.worth });
  return h("article", { class: "asked", "data-no": no, "data-verdict": mine?.verdict },
    h("div", { class: "asked-head" }, h("h2", { id: how.labelledBy, tabindex: -1 }, say("sheet.question", { no })),
      mine && badge(VERDICTS[mine.verdict].tone, say(`verdict.${mine.verdict}`), VERDICTS[mine.verdict].sign)),
    h("p", { class: "hint" }, section && h("bdi", { lang: section.lang, "data-section": true }, section.text),
      hasMarks && [section && " · ", h("span", {}, marks)]),
    isRead && h("p", { class: "hint" }, say("sameText")),
    element, offeredIn(reader, element), !(isList && tagsSayAll(row)) && comparisonOf(reader, row, isList), changeOf(reader, row),
    explanationOf(reader, row), end);
}
