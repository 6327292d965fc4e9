// Whether and where a candidate can object now.
import { h } from "../../../../node/web/js/dom.js";
import { timeOf } from "./format.js";

/**
 * @import {MyExam} from "./api.js"
 * @import {View} from "./view.js"
 */

/** The item of an objection to the result. */
export const RESULT = 0;

/**
 * Whether this portal takes an objection to a question, or to the result. Pure.
 * @param {MyExam} exam
 * @param {number} item
 */
export const canObject = ({ objecting, publication }, item) =>
  objecting === "open" && (publication.stage === "provisional") === (item !== RESULT);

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
  ];
}
