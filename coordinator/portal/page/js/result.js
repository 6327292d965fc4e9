// A candidate's declared result: its status in plain words, what to do about it, and the marks.
import { h } from "../../../../node/web/js/dom.js";
import { CLASS_WORDS } from "../../../../node/web/js/words.js";
import { changesOf, isForTheWorse } from "./changes.js";
import { contact } from "./contact.js";
import { countOf, percentileOf } from "./format.js";
import { annulments, ordersOf } from "./orders.js";
import { facts, link, outOf, outcome, quoted, sectionMarks, stageLine, way } from "./pieces.js";

/**
 * @import {Child} from "../../../../node/web/js/dom.js"
 * @import {MyExam, MyMarks, MyResult, Status} from "./api.js"
 * @import {Tone} from "./pieces.js"
 * @import {View} from "./view.js"
 */

/** @type {Record<Status, Tone>} */
export const TONES = {
  qualified: "good", "not-qualified": "bad", scored: "plain", absent: "plain", "not-received": "warn",
  cancelled: "warn", withheld: "warn", disqualified: "bad",
};

/**
 * @param {View} view
 * @param {MyExam} exam
 * @param {MyResult} result
 */
export function resultOf(view, exam, result) {
  const { say } = view;
  const { status, marks, publication, certificate, revisions } = result;
  if (result.is_being_checked) {
    return h("section", { "data-status": status }, outcome("warn", h("h2", {}, say("test.checkedTitle")), h("p", {}, say("test.checkedWhy"))));
  }
  const isInterim = publication.stage === "interim";
  const isNewest = publication.number === exam.publication.number;
  const isBadNews = status === "not-qualified" || result.is_incomplete || (revisions.length > 0 && isForTheWorse(revisions[0].changes));
  return h("section", { "data-status": status },
    stageLine(view, publication, exam.is_test ? say("test.kind") : undefined),
    marks ? outcome(TONES[status], h("h2", {}, say(`your.${status}`)), totalOf(view, marks)) : withoutMarks(view, exam, result),
    marks && result.is_incomplete && h("p", { class: "notice" }, say("result.incomplete")),
    isInterim && !CLASS_WORDS && !exam.is_test && marks && h("p", { class: "notice" }, say(status === "qualified" ? "result.interimQualified" : "result.interim")),
    result.needs_reprint && h("p", { class: "notice" }, say("result.reprint")),
    certificate === "stands" && link("certificate", ["certificate", exam.exam], say("result.certificate"), { class: "button main" }),
    certificate && certificate !== "stands" && h("p", { class: "error" }, say(`yourCertificate.${certificate}`)),
    changesOf(view, revisions),
    isNewest && ordersOf(view, exam.orders),
    marks && isBadNews && contact(view),
    publication.note && h("div", { class: "posted" }, h("p", { class: "hint" }, say("exam.note")), quoted(publication.note)),
    marks && detailsOf(view, marks),
    // The questions come with the paper, which is large; so they are a screen of their own.
    isNewest && exam.has_sheet && result.is_rescored && way("changes", ["sheet", exam.exam, "changed", 1], say("change.questions")));
}

/**
 * A status that has no marks, with the board's reason and the next step.
 * @param {View} view
 * @param {MyExam} exam
 * @param {{status: Status, reason: string}} declared
 * @param {string} [title] instead of the status
 */
export function withoutMarks(view, { orders, is_test: isTest }, { status, reason }, title) {
  const { say } = view;
  const isAnnulled = status === "cancelled" && annulments(orders).some(({ given }) => given.reason === reason);
  const hasMissedResit = status === "absent" && annulments(orders).length > 0;
  const advice = isTest && status === "absent" ? "test.absent" : `advice.${status}`;
  return outcome(TONES[status], h("h2", {}, title ?? say(isAnnulled ? "your.annulled" : `your.${status}`)),
    reason && [h("p", { class: "hint" }, say("result.reason")), quoted(reason)],
    h("p", {}, say(hasMissedResit ? "advice.resit" : advice)), contact(view));
}

/**
 * What the marks that count are made of. There are no rows if those are the raw marks.
 * @param {View} view
 * @param {MyMarks} marks
 * @returns {[string, Child][]}
 */
export function marksFacts({ say }, { raw, equated, awarded }) {
  if (!equated && !awarded) return [];
  return [
    [say("result.raw"), outOf(raw)], [say("result.equated"), equated && outOf(equated)],
    [say("result.awarded"), awarded && h("bdi", { dir: "ltr", "data-awarded": true }, `+${awarded}`)],
  ];
}

/**
 * @param {View} view
 * @param {MyMarks} marks
 * @returns {[string, Child][]}
 */
export const rankFacts = ({ say }, { rank, ranked, percentile }) => (rank === null || percentile === null ? [] : [
  [say("result.rank"), ranked ? say("result.rankOf", { rank: countOf(rank), count: countOf(ranked) }) : countOf(rank)],
  [say("result.percentile"), percentileOf(percentile)],
]);

/**
 * @param {View} view
 * @param {MyMarks} marks
 */
function totalOf(view, marks) {
  const { say } = view;
  const { counted, needed, sections } = marks;
  const parts = marksFacts(view, marks);
  return [
    h("p", { class: "total" }, h("span", {}, say(parts.length > 0 ? "result.counted" : "result.marks")), outOf(counted)),
    parts.length > 0 && facts(parts),
    needed !== null && h("p", { "data-needed": needed }, say("result.needed", { marks: needed })),
    sections.some(({ missed }) => missed !== null) && h("p", {}, say("result.missedAny")),
  ];
}

/**
 * @param {View} view
 * @param {MyMarks} marks
 */
function detailsOf(view, marks) {
  const { say, language } = view;
  const { equated, sections, has_hidden_parts: hasHidden } = marks;
  const hasSections = sections.length > (hasHidden ? 0 : 1) || sections.some(({ missed }) => missed !== null);
  return [
    equated && h("p", {}, say("result.equatedWhy")),
    hasSections && [h("h3", {}, say("result.sections")), sectionMarks(view, sections, ({ name, titles }) => titles[language] ?? name)],
    topicsOf(view, marks),
    hasHidden && h("p", { class: "hint", "data-hidden-parts": true }, say("result.hiddenParts")),
    marks.rank !== null && [facts(rankFacts(view, marks)), h("p", { class: "hint" }, say("result.percentileWhy"))],
  ];
}

/**
 * A test's marks by topic. They are neither ranked nor drawn as bars, because a few questions say little about one person.
 * @param {View} view
 * @param {MyMarks} marks
 */
function topicsOf({ say }, { topics = [], sections }) {
  // A paper without other tags has its sections as topics, and those are shown already.
  const isNews = topics.some((topic) => !sections.some(({ name }) => name === topic.name));
  return isNews && [
    h("h3", {}, say("result.topics")),
    h("ul", { class: "by-section", "data-topics": true }, topics.map(({ name, marks, questions }) => h("li", {},
      h("span", {}, h("bdi", {}, name), h("br"), h("small", { class: "hint" }, say("result.topicQuestions", { count: questions }))), outOf(marks)))),
    h("p", { class: "hint" }, say("result.topicsWhy")),
  ];
}
