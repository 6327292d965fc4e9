// A candidate's exams, and one of them: the provisional key or the result, the objections, the proof file.
import { h } from "../../../../node/web/js/dom.js";
import { languageName } from "../../../../node/web/js/question/languages.js";
import { CLASS_WORDS } from "../../../../node/web/js/words.js";
import { districts } from "./districts.js";
import { dayOf } from "./format.js";
import { news } from "./notices.js";
import { RESULT, absenceOf, canObject, closingOf, objectionTo, roundNews } from "./objecting.js";
import { ordersOf } from "./orders.js";
import { back, badge, download, facts, folded, link, numbersOf, outOf, outcome, quoted, stageLine, way } from "./pieces.js";
import { TONES, resultOf, withoutMarks } from "./result.js";

/**
 * @import {MyExam} from "./api.js"
 * @import {View} from "./view.js"
 */

/**
 * A programme's certificate is for many tests, so it does not appear under the title of one.
 * @param {MyExam[]} exams
 */
const isOnlyOne = (exams) => exams.length === 1 && !exams[0].completion;

/** @param {View} view */
const listTitle = ({ say, visit }) => say(visit.hasOnlyTests ? "test.mine" : "exam.mine");

/**
 * Most have one exam, and see it at once.
 * @param {View} view
 */
export async function showExams(view) {
  const { say } = view;
  const exams = await view.exams();
  if (isOnlyOne(exams)) return showExam(view, exams[0].exam);
  const line = (/** @type {MyExam} */ { exam, title, publication, result, hold, is_test: isTest }) => way("exam", ["exam", exam], title, [
    isTest ? dayOf(publication.live_at, view.language) : say(`stage.${publication.stage}`), " ",
    (isTest || CLASS_WORDS) && result?.marks && [outOf(result.marks.counted), " "],
    hold && badge(TONES[hold.status], say(`status.${hold.status}`)),
    result?.publication.number === publication.number && !(isTest && result.status === "scored")
      && badge(TONES[result.status], say(result.is_being_checked ? "test.checked" : `status.${result.status}`)),
  ]);
  return view.show(
    h("h1", {}, listTitle(view)), h("p", { class: "lead" }, h("bdi", {}, exams[0]?.person.name)), faultOf(view, exams[0]),
    completionOf(view, exams[0]), exams.map(line), districts(view), news(view));
}

/**
 * The way to a programme's certificate, which comes with the newest exam.
 * @param {View} view
 * @param {MyExam} [exam]
 */
function completionOf({ say }, exam) {
  if (!exam?.completion) return null;
  const { status, title } = exam.completion;
  if (status === "withdrawn") return h("p", { class: "error", "data-withdrawn": true }, say("completion.yoursWithdrawn"));
  return outcome("good", h("h2", {}, say("completion.yours")), h("p", {}, h("bdi", {}, title)),
    link("completion", ["completion"], say("result.certificate"), { class: "button main" }));
}

/**
 * Without this, an older exam would be taken for the newest.
 * @param {View} view
 * @param {MyExam} [exam]
 */
const faultOf = ({ say }, exam) => exam?.may_lack_others && h("p", { class: "error", "data-fault": true }, say("exam.mayLack"));

/**
 * @param {View} view
 * @param {string} name
 */
export async function showExam(view, name) {
  const { say } = view;
  const exam = await view.exam(name);
  const isProvisional = exam.publication.stage === "provisional";
  view.show(
    !isOnlyOne(await view.exams()) && back([], listTitle(view)),
    h("h1", {}, h("bdi", {}, exam.title)),
    h("p", { class: "lead" }, h("bdi", {}, exam.person.name), " · ", h("bdi", {}, String(exam.person.number))),
    faultOf(view, exam),
    isProvisional && provisionalOf(view, exam),
    exam.result && resultOf(view, exam, exam.result),
    !isProvisional && exam.has_sheet && way("sheet", ["sheet", name], say("sheet.title")),
    objectionsOf(view, exam),
    roundNews(view, exam),
    !isProvisional && secondRoundOf(view, exam),
    exam.is_marks_only
      ? !exam.result?.is_being_checked && h("p", { class: "hint" }, say("test.marksOnly"))
      : exam.result && way("statement", ["statement", name], say("statement.title")),
    h("div", { class: "more no-print" }, folded("person", say("exam.details"), personOf(view, exam)),
      !exam.is_marks_only && !exam.hides_ranks && proofOf(view, exam)),
    districts(view), news(view),
  );
}

/**
 * @param {View} view
 * @param {MyExam} exam
 */
function provisionalOf(view, exam) {
  const { say } = view;
  const { publication, cancellation, hold } = exam;
  const without = () => (cancellation
    ? withoutMarks(view, exam, { status: "cancelled", reason: cancellation })
    : withoutMarks(view, exam, { status: "absent", reason: "" }, say("exam.noSheet")));
  const lead = h("p", {}, say(hold ? "exam.noTotal" : "exam.provisionalLead"));
  const open = link("sheet", ["sheet", exam.exam], say("exam.openSheet"), { class: "button main" });
  return h("section", {},
    stageLine(view, publication),
    hold ? withoutMarks(view, exam, hold) : !exam.has_sheet && without(),
    exam.has_sheet && [outcome("plain", h("h2", {}, say("exam.provisional")), lead, open), closingOf(view, exam)],
    absenceOf(view, exam),
    ordersOf(view, exam.orders),
    publication.note && h("div", { class: "posted" }, h("p", { class: "hint" }, say("exam.note")), quoted(publication.note)));
}

/**
 * @param {View} view
 * @param {MyExam} exam
 */
function objectionsOf({ say }, { exam, objections }) {
  if (objections.length === 0) return null;
  const accepted = objections.filter(({ answer }) => answer?.is_accepted).length;
  const waiting = objections.filter(({ answer }) => !answer).length;
  const counts = Object.entries({ accepted, rejected: objections.length - accepted - waiting, waiting });
  const told = counts.filter(([, count]) => count > 0).map(([state, count]) => `${say(`answer.${state}`)}: ${count}`);
  return way("objections", ["objections", exam], say("object.mine"), told.join(" · "));
}

/**
 * @param {View} view
 * @param {MyExam} exam
 */
function secondRoundOf(view, exam) {
  const isOffered = canObject(exam, RESULT) && !objectionTo(exam, RESULT);
  return [closingOf(view, exam), isOffered && link("object", ["object", exam.exam], view.say("object.toResult"), { class: "button" })];
}

/**
 * @param {View} view
 * @param {MyExam} exam
 */
function personOf({ say }, { person }) {
  return facts([
    [say("person.name"), person.name], [say("person.mother"), person.mothers_name], ...numbersOf(say, person),
    [say("person.category"), person.category],
    [say("person.disability"), person.has_disability && say("person.yes")], [say("medium"), person.medium && languageName(person.medium)],
  ]);
}

/**
 * @param {View} view
 * @param {MyExam} exam
 */
function proofOf(view, { exam, person, result }) {
  const { say } = view;
  return folded("proof", say("proof.title"),
    h("p", {}, say(result ? "proof.proves" : "proof.provesSheet")), h("p", {}, say("proof.provesNot")), h("p", {}, say("proof.use")),
    download(view, say("proof.download"), `${exam}-${person.number}.tlog-proof`, () => view.askMine([exam, "proof"], { isFile: true })));
}
