// A candidate's paper in their own medium, order and numbering, with their answers beside the key.
import { h } from "../../../../../node/web/js/dom.js";
import { sectionTitle } from "../../../../../node/web/js/question/section_title.js";
import { canObject, closingOf } from "../objecting.js";
import { back, folded, link, outOf, sectionMarks, way } from "../pieces.js";
import { hashOf } from "../routes.js";
import { keep, kept } from "../storage.js";
import { VERDICTS } from "./card.js";
import { goToCard, languageChoice, pagedCards } from "./pages.js";
import { FILTERS } from "./rows.js";
import { sheetOf } from "./source.js";

/**
 * @import {MyExam, MyObjection, MySheet} from "../api.js"
 * @import {Route} from "../routes.js"
 * @import {View} from "../view.js"
 * @import {Row} from "./rows.js"
 * @import {Reader} from "./source.js"
 */

/**
 * The end of the name of the text for what became of an objection.
 * @param {MyObjection} objection
 */
export const stateOf = ({ answer }) => (answer ? (answer.is_accepted ? "accepted" : "rejected") : "waiting");

/**
 * Whose sheet this is, for the top of a printed page.
 * @param {View} view
 * @param {MyExam} exam
 * @param {number} count of its questions
 */
export const ownerOf = ({ say }, { title, person, publication }, count) => h("div", { class: "sheet-owner" },
  h("p", {}, h("b", {}, h("bdi", {}, person.name)), ` · ${say("candidateNumber")}: ${person.number}`),
  h("p", {}, h("bdi", {}, title), ` · ${say(`stage.${publication.stage}`)} · ${say("sheet.count", { count })}`));

/**
 * @param {View} view
 * @param {string} name the exam's
 * @param {string} [wanted] a filter's name
 * @param {string} [no] the question to go to
 */
export async function showSheet(view, name, wanted = "all", no = "0") {
  const { say } = view;
  const exam = await view.exam(name);
  const { sheet, rows, reader, hasPapersNumbers } = await sheetOf(view, exam, kept("view-in"));
  const filter = FILTERS.has(wanted) ? wanted : "all";
  const route = ["sheet", name, filter];
  const found = rows.filter(FILTERS.get(filter) ?? Boolean);
  const viewIn = (/** @type {string} */ language) => {
    keep("view-in", language);
    view.replace(route);
  };
  const filters = filtersOf(view, name, rows, filter);
  view.show(
    back(["exam", name], exam.title),
    h("div", { class: "print-only" }, ownerOf(view, exam, rows.length), h("p", {}, say("sheet.partOnly"))),
    h("h1", {}, say("sheet.title")),
    summaryOf(view, exam, sheet, reader),
    exam.publication.stage === "provisional" && closingOf(view, exam),
    folded("overview", say("sheet.overview"), h("p", { class: "hint" }, say(hasPapersNumbers ? "sheet.papersOrder" : "sheet.sameOrder")), overviewOf(view, name, rows)),
    link("print-all", ["whole-sheet", name, "now"], say("sheet.printAll"), { class: "button" }),
    languageChoice(reader, say("viewIn"), viewIn),
    filters,
    found.length === 0 && h("p", { class: "notice" }, say(filter === "changed" ? "sheet.noneChanged" : "sheet.none")),
    pagedCards(reader, found, { no: Number(no), route, endOf: (row) => objectionOf(view, exam, row, route) }),
  );
  if (Number(no) > (found[0]?.no ?? Infinity)) {
    goToCard(Number(no));
  } else if (Number(no) > 0) {
    // Above the first question, the filters stay in view.
    goToCard(found[0]?.no ?? 0);
    filters.scrollIntoView();
  }
}

/**
 * @param {View} view
 * @param {MyExam} exam
 * @param {MySheet} sheet
 * @param {Reader} reader
 */
export function summaryOf(view, { publication: { stage }, hold }, { marks, sections, questions }, { paper, language }) {
  const { say } = view;
  if (!marks) return h("p", { class: "notice" }, hold && [h("b", {}, say(`your.${hold.status}`)), h("br")], say("exam.noTotal"));
  const isWaiting = questions.some(({ verdict }) => verdict === "unmarked" || verdict === "review");
  return [
    h("div", { class: "outcome", "data-tone": "plain" },
      h("p", { class: "total" }, h("span", {}, say("sheet.total")), outOf(marks)),
      h("p", { class: "hint" }, stage === "provisional" ? say("sheet.provisional") : say(`stage.${stage}`)),
      isWaiting && h("p", { class: "hint" }, say("sheet.waiting"))),
    sections.length > 1 && folded("sections", say("result.sections"),
      sectionMarks(view, sections, (section) => sectionTitle(paper, section.name, language).text)),
  ];
}

/**
 * @param {View} view
 * @param {string} exam
 * @param {Row[]} rows
 */
function overviewOf({ say }, exam, rows) {
  const cell = (/** @type {Row} */ { no, mine }) => {
    const verdict = mine?.verdict ?? "omitted";
    const { tone, sign } = VERDICTS[verdict];
    const said = [String(no), h("span", { "aria-hidden": "true" }, sign), h("span", { class: "unseen" }, ` ${say(`verdict.${verdict}`)}`)];
    return h("li", {}, link("to-question", ["sheet", exam, "all", no], said, { "data-tone": tone }));
  };
  return h("ol", { class: "overview" }, rows.map(cell));
}

/**
 * Those that find something.
 * @param {View} view
 * @param {string} exam
 * @param {Row[]} rows
 * @param {string} chosen
 */
function filtersOf({ say }, exam, rows, chosen) {
  const chips = [...FILTERS].map(([name, isFound]) => {
    const { length } = rows.filter(isFound);
    const said = [say(`filter.${name}`), " ", h("b", {}, String(length))];
    return (length > 0 || name === chosen) && link(`filter-${name}`, ["sheet", exam, name, 1], said, { "aria-current": name === chosen && "true" });
  });
  return h("nav", { class: "filters no-print", "aria-label": say("sheet.filters") }, chips);
}

/**
 * The way to a question's objection, or to making one. Back then returns to this question.
 * @param {View} view
 * @param {MyExam} exam
 * @param {Row} row
 * @param {Route} route
 */
function objectionOf({ say }, exam, { no, item, objection }, route) {
  const isOffered = canObject(exam, item.no) && objection?.publication !== exam.publication.number;
  return h("div", { class: "asked-end no-print", click: () => history.replaceState(null, "", hashOf([...route, no])) },
    objection && way("slip", ["slip", exam.exam, objection.publication, item.no], say("object.yours"), say(`answer.${stateOf(objection)}`)),
    isOffered && link("object", ["object", exam.exam, no], say("object.do"), { class: "button", "aria-describedby": `place-${no}` }));
}
