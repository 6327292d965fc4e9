// The slip of one objection, and the list of all with the board's answers.
import { button, h } from "../../../../../node/web/js/dom.js";
import { contact } from "../contact.js";
import { timeOf } from "../format.js";
import { RESULT, canObject, closingOf } from "../objecting.js";
import { back, badge, code, complaint, facts, folded, guarded, link, outcome, quoted } from "../pieces.js";
import { Refused } from "../requests.js";
import { answerWords, beginningOf } from "../sheet/answer_words.js";
import { stateOf } from "../sheet/sheet_screen.js";
import { sheetOf } from "../sheet/source.js";
import { keep } from "../storage.js";
import { fileWords } from "./evidence_field.js";
import { draftName } from "./form_screen.js";
import { uploadPanel } from "./upload_panel.js";

/**
 * @import {MyExam, MyObjection} from "../api.js"
 * @import {Row} from "../sheet/rows.js"
 * @import {Tone} from "../pieces.js"
 * @import {View} from "../view.js"
 */

/** @type {Record<ReturnType<typeof stateOf>, Tone>} */
const TONES = { accepted: "good", rejected: "bad", waiting: "plain" };

/**
 * Objections with the candidate's own numbers of their questions. After a resit, those of the earlier paper have none.
 * @param {View} view
 * @param {MyExam} exam
 * @param {MyObjection[]} objections
 */
async function placed(view, exam, objections) {
  const { say } = view;
  const found = exam.has_sheet && objections.some(({ item }) => item !== RESULT) ? await sheetOf(view, exam) : null;
  return objections.map((objection) => {
    const row = objection.paper === found?.sheet.paper ? found.rows.find(({ item }) => item.no === objection.item) : undefined;
    const isAbsence = objection.publication === exam.publication.number && exam.publication.stage === "provisional";
    const whole = isAbsence ? "object.noSheet" : "object.result";
    const title = row ? say("object.question", { no: row.no }) : say(objection.item === RESULT ? whole : "object.otherPaper");
    const proposed = found && row && objection.proposed && h("div", { "data-kind": "words" }, answerWords(found.reader, row.item, objection.proposed));
    return { objection, row, title, proposed, beginning: found && row && beginningOf(found.reader, row.item) };
  });
}

/**
 * @param {View} view
 * @param {string} name the exam's
 */
export async function showList(view, name) {
  const { say } = view;
  const exam = await view.exam(name);
  const all = await placed(view, exam, exam.objections);
  all.sort((one, other) => other.objection.publication - one.objection.publication || (one.row?.no ?? 0) - (other.row?.no ?? 0));
  const cards = all.map(({ objection, title }, at) => h("article", { class: "asked", "data-answer": stateOf(objection) },
    h("div", { class: "asked-head" }, h("h2", { id: `objection-${at}` }, title), badge(TONES[stateOf(objection)], say(`answer.${stateOf(objection)}`))),
    h("p", { class: "hint" }, say(`ground.${objection.ground}`)),
    objection.answer?.text && h("div", { class: "posted" }, h("p", { class: "hint" }, say("slip.answer")), quoted(objection.answer.text)),
    h("div", { class: "asked-end" },
      link("slip", ["slip", name, objection.publication, objection.item], say("slip.open"), { class: "button", "aria-describedby": `objection-${at}` }))));
  view.show(back(["exam", name], exam.title), h("h1", {}, say("object.mine")), cards.length > 0 ? cards : h("p", {}, say("object.none")));
}

/**
 * @param {View} view
 * @param {string} name the exam's
 * @param {string} publication
 * @param {string} item
 */
export async function showSlip(view, name, publication, item) {
  const { say, language } = view;
  const exam = await view.exam(name);
  const wanted = exam.objections.filter((one) => one.publication === Number(publication) && one.item === Number(item));
  if (wanted.length === 0) throw new Refused("not-found");
  const [{ objection, row, title, proposed, beginning }] = await placed(view, exam, wanted);
  const { answer, awaited } = objection;
  const file = objection.evidence ?? awaited;
  const missing = awaited && h("span", {}, ` (${say("slip.fileMissing")})`);
  const isOpen = objection.publication === exam.publication.number && canObject(exam, objection.item);
  view.show(
    row ? back(["sheet", name, "all", row.no], say("sheet.title")) : back(["exam", name], exam.title),
    h("h1", {}, title),
    answer
      ? outcome(TONES[stateOf(objection)], h("h2", {}, say(`answer.${stateOf(objection)}`)), h("p", { class: "hint" }, say("slip.answer")), quoted(answer.text),
        !answer.is_accepted && contact(view))
      : outcome("good", h("h2", {}, say("slip.received")), h("p", {}, say(row || exam.publication.stage === "provisional" ? "slip.next" : "slip.nextResult"))),
    awaited && !answer && uploadPanel(view, name, awaited, () => missing?.remove()),
    h("section", { class: "slip" }, h("h2", {}, say("slip.title")), facts([
      [say("slip.number"), h("b", { "data-slip": true }, code(objection.slip))], [say("slip.at"), timeOf(objection.at, language)],
      [say("person.exam"), exam.title], [say("person.name"), exam.person.name], [say("candidateNumber"), String(exam.person.number)],
      [say("slip.question"), beginning], [say("slip.ground"), say(`ground.${objection.ground}`)],
      [say(objection.ground === "not-my-answer" ? "slip.gave" : "slip.proposed"), proposed],
      [say("slip.evidence"), file && [fileWords(say, file.kind === "pdf", file.bytes), missing]],
    ]), h("p", { class: "hint" }, say("form.text")), quoted(objection.text)),
    h("div", { class: "more no-print" },
      button("print", say("paper.print"), () => print()), isOpen && changesOf(view, exam, objection, row)),
  );
}

/**
 * @param {View} view
 * @param {MyExam} exam
 * @param {MyObjection} objection
 * @param {Row} [row]
 */
function changesOf(view, exam, { publication, item }, row) {
  const { say } = view;
  const { element, tell } = complaint();
  const withdraw = async () => {
    view.visit.forgetExams();
    await view.askMine([exam.exam, "objections", publication, item], { method: "DELETE" });
    keep(draftName(exam, item), null);
    view.show(outcome("good", h("h1", {}, say("slip.withdrawn")), h("p", {}, say("slip.withdrawnNext"))),
      link("done", row ? ["sheet", exam.exam, "all", row.no] : ["exam", exam.exam], say(row ? "back" : "problem.home"), { class: "button main" }));
  };
  return [
    link("change", ["object", exam.exam, ...(row ? [row.no] : [])], say("slip.change"), { class: "button" }),
    folded("withdraw", say("slip.withdraw"),
      h("p", {}, say("slip.withdrawWhy")), element, button("withdraw-yes", say("slip.withdrawYes"), guarded(view, tell, withdraw))),
    closingOf(view, exam),
  ];
}
