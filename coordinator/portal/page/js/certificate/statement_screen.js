// The statement of marks, for everybody who has a result. It has no frame, seal, number or QR code, and says that it is no certificate.
import { button, byId, h } from "../../../../../node/web/js/dom.js";
import { contact } from "../contact.js";
import { timeOf } from "../format.js";
import { back, facts, outOf, quoted } from "../pieces.js";
import { marksFacts, rankFacts } from "../result.js";
import { lineList } from "./line_list.js";
import { personLines } from "./particulars.js";

/**
 * @import {MyMarks, MyStatement} from "../api.js"
 * @import {View} from "../view.js"
 */

/**
 * @param {View} view
 * @param {string} name the exam's
 */
export async function statementScreen(view, name) {
  const { say, language } = view;
  // The portal refuses an exam that is not theirs like a wrong code.
  await view.exam(name);
  /** @type {MyStatement} */
  const { particulars, result, at } = await view.askMine([name, "statement"]);
  const { publication, status, reason, marks } = result;
  byId("top").classList.add("no-print");
  view.show(
    back(["exam", name], particulars.title),
    h("div", { class: "no-print" }, button("print", say("paper.print"), () => print(), { class: "main" })),
    h("article", { class: "marks-statement" },
      h("p", {}, h("bdi", {}, particulars.board)),
      h("h1", {}, say("statement.title")),
      h("p", { class: "disclaimer" }, say("statement.disclaimer")),
      lineList([[say("person.name"), particulars.person.name], [say("person.exam"), particulars.title], ...personLines(view, particulars)]),
      h("h2", {}, say(`stage.${publication.stage}`), " · ", timeOf(publication.live_at, language)),
      publication.stage === "interim" && h("p", {}, say("result.interim")),
      facts([[say("check.result"), h("b", {}, say(`status.${status}`))], [say("result.reason"), quoted(reason)], ...(marks ? marksRows(view, marks) : [])]),
      marks && result.is_incomplete && h("p", {}, say("result.incomplete")),
      h("p", { class: "hint" }, say("statement.asOf", { time: timeOf(at, language) })),
      contact(view)),
  );
}

/**
 * @param {View} view
 * @param {MyMarks} marks
 * @returns {Parameters<typeof facts>[0]}
 */
function marksRows(view, marks) {
  const { say, language } = view;
  const hasSections = marks.sections.length > 1 || marks.sections.some(({ missed }) => missed !== null);
  /** @type {Parameters<typeof facts>[0]} */
  const sections = (hasSections ? marks.sections : []).map(({ name, titles, marks: own, missed }) => [
    (titles[language] ?? name) || say("result.noSection"), [outOf(own), missed !== null && ` · ${say("result.missed", { marks: missed })}`],
  ]);
  return [
    ...sections, ...marksFacts(view, marks), [say("statement.total"), outOf(marks.counted)], [say("statement.needed"), marks.needed],
    ...rankFacts(view, marks),
  ];
}
