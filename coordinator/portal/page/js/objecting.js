// Whether and where a candidate can object now.
import { h } from "../../../../node/web/js/dom.js";
import { contact } from "./contact.js";
import { timeOf } from "./format.js";
import { link, way } from "./pieces.js";

/**
 * @import {MyExam} from "./api.js"
 * @import {View} from "./view.js"
 */

/** The item of an objection to the result, or to having no answers in a provisional key. */
export const RESULT = 0;

/**
 * Whether this portal takes an objection to a question, or to the result. Pure.
 * @param {MyExam} exam
 * @param {number} item
 */
export const canObject = ({ objecting, publication, has_sheet: hasSheet }, item) =>
  objecting === "open" && (publication.stage === "provisional" && hasSheet) === (item !== RESULT);

/**
 * The candidate's objection in the newest round. Pure.
 * @param {MyExam} exam
 * @param {number} item
 */
export const objectionTo = ({ objections, publication }, item) =>
  objections.find((one) => one.publication === publication.number && one.item === item);

/**
 * The closing time, and the way to the portal that has the objections if that is another.
 * @param {View} view
 * @param {MyExam} exam
 */
export function closingOf({ say, language }, { objecting, publication: { objections_until: until }, objections_url: url }) {
  const isOpen = objecting !== "closed";
  return [
    until !== null && h("p", { class: isOpen ? "notice" : "hint", "data-objecting": objecting },
      say(isOpen ? "object.until" : "object.closed", { time: timeOf(until, language) })),
    url && /^https?:\/\//u.test(url) && h("a", { class: "button", href: url, "data-do": "elsewhere" }, say("object.elsewhere")),
    !url && objecting === "elsewhere" && h("p", {}, say("object.askWhere")),
  ];
}

/**
 * The way to object for somebody of whom a provisional key has no answers.
 * @param {View} view
 * @param {MyExam} exam
 */
export const absenceOf = (view, exam) => !exam.has_sheet && exam.takes_sheet_objections && [
  closingOf(view, exam),
  canObject(exam, RESULT) && !objectionTo(exam, RESULT) && link("object", ["object", exam.exam], view.say("object.do"), { class: "button main" }),
];

/**
 * Says that a newer publication has ended a round before its announced time.
 * @param {View} view
 * @param {MyExam} exam
 */
export const endedEarly = ({ say, language }, { ended_early: round }) => round && h("p", { class: "notice", "data-ended-early": true },
  say("object.endedEarly", { stage: say(`stage.${round.stage}`), announced: timeOf(round.announced, language), time: timeOf(round.ended_at, language) }));

/**
 * What a candidate may have missed: a round that ended early, and files that have not arrived.
 * @param {View} view
 * @param {MyExam} exam
 */
export const roundNews = (view, exam) => [
  endedEarly(view, exam), exam.ended_early && contact(view),
  exam.objections.filter(({ awaited, answer }) => awaited && !answer)
    .map(({ publication, item, slip }) => way("awaited", ["slip", exam.exam, publication, item], view.say("object.fileMissing"), slip)),
];
