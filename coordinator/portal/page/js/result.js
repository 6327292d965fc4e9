// A candidate's declared result: its status in plain words, what to do about it, and the marks.
import { h } from "../../../../node/web/js/dom.js";
import { countOf, marksOf, trimmed } from "./format.js";
import { facts, link, outOf, outcome, quoted, sectionMarks, stageLine, way } from "./pieces.js";

/**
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
  const { status, reason, marks, publication, certificate } = result;
  const isInterim = publication.stage === "interim";
  return h("section", { "data-status": status },
    stageLine(view, publication),
    outcome(TONES[status], h("h2", {}, say(`your.${status}`)),
      marks && totalOf(view, marks),
      reason && [h("p", { class: "hint" }, say("result.reason")), quoted(reason)],
      !marks && h("p", {}, say(`advice.${status}`))),
    marks && result.is_incomplete && h("p", { class: "notice" }, say("result.incomplete")),
    isInterim && marks && h("p", { class: "notice" }, say(status === "qualified" ? "result.interimQualified" : "result.interim")),
    certificate === "stands" && link("certificate", ["certificate", exam.exam], say("result.certificate"), { class: "button main" }),
    certificate && certificate !== "stands" && h("p", { class: "error" }, say(`yourCertificate.${certificate}`)),
    publication.note && h("div", { class: "posted" }, h("p", { class: "hint" }, say("exam.note")), quoted(publication.note)),
    marks && detailsOf(view, marks),
    marks && changeOf(view, exam, result, marks));
}

/**
 * @param {View} view
 * @param {MyMarks} marks
 */
function totalOf({ say }, { raw, equated, needed, sections }) {
  return [
    h("p", { class: "total" }, h("span", {}, say(equated ? "result.equated" : "result.marks")), outOf(equated ?? raw)),
    needed !== null && h("p", { "data-needed": needed }, say("result.needed", { marks: needed })),
    sections.some(({ missed }) => missed !== null) && h("p", {}, say("result.missedAny")),
  ];
}

/**
 * @param {View} view
 * @param {MyMarks} marks
 */
function detailsOf(view, { raw, equated, sections, rank, percentile }) {
  const { say, language } = view;
  const hasSections = sections.length > 1 || sections.some(({ missed }) => missed !== null);
  return [
    equated && h("p", {}, say("result.equatedWhy")),
    hasSections && [h("h3", {}, say("result.sections")), sectionMarks(view, sections, ({ name, titles }) => titles[language] ?? name)],
    facts([[say("result.raw"), equated && outOf(raw)], [say("result.rank"), countOf(rank)], [say("result.percentile"), trimmed(percentile)]]),
  ];
}

/**
 * The questions come with the paper, which is large; so they are a screen of their own.
 * @param {View} view
 * @param {MyExam} exam
 * @param {MyResult} result
 * @param {MyMarks} marks
 */
function changeOf({ say }, exam, { before, publication }, { raw }) {
  if (!before || !exam.has_sheet || publication.number !== exam.publication.number) return null;
  const isSame = before.marks.total === raw.total && before.marks.max === raw.max;
  const then = { stage: say(`stage.${before.stage}`), marks: marksOf(before.marks.total), max: before.marks.max };
  return way("changes", ["sheet", exam.exam, "changed", 1], say("result.changes"), say(isSame ? "result.same" : "result.before", then));
}
