// What anybody sees: notices, publications, their summaries and what the board signed.
import { h } from "../../../../node/web/js/dom.js";
import { countOf, timeOf } from "./format.js";
import { noticeOf } from "./notices.js";
import { back, code, download, facts, folded, keyTitles, quoted, stageLine, way } from "./pieces.js";
import { TONES } from "./result.js";
import { pathOf } from "./routes.js";

/**
 * @import {Counts, ExamView, PassMark, PublicationView, Shift, Status} from "./api.js"
 * @import {View} from "./view.js"
 */

/** The texts for the English words with which a publication's file names a group. Categories are in the board's own words. */
const GROUPS = new Map([["everybody", "public.everybody"], ["those without a relaxation", "public.unrelaxed"], ["a disability", "person.disability"]]);

/** @param {View} view */
export async function showPublic(view) {
  const { say, language } = view;
  const { notices, exams } = await view.board();
  const examOf = (/** @type {ExamView} */ { exam, title, publications, next_at: next }) => h("section", {},
    h("h2", {}, h("bdi", {}, title)),
    next !== null && h("p", { class: "notice" }, say("public.next", { time: timeOf(next, language) })),
    publications.map(({ number, stage, live_at: at }) => way("publication", ["publication", exam, number], say(`stage.${stage}`), timeOf(at, language))));
  view.show(
    h("h1", {}, say("public.title")),
    exams.length > 0 ? exams.map(examOf) : h("p", {}, say("public.nothing")),
    notices.length > 0 && h("section", {}, h("h2", {}, say("public.notices")), notices.map((notice) => noticeOf(view, notice))),
  );
}

/**
 * @param {View} view
 * @param {string} exam
 * @param {string} number
 */
export async function showPublication(view, exam, number) {
  const { say, language } = view;
  const path = pathOf(["exams", exam, number]);
  /** @type {[PublicationView, import("./api.js").BoardView]} */
  const [publication, board] = await Promise.all([view.ask(path), view.board()]);
  const { title, heading, root, papers, pass_marks: passMarks } = publication;
  const newest = board.exams.find((one) => one.exam === exam)?.publications[0];
  const until = heading.objections_until;
  view.show(
    back(["public"], say("public.title")),
    h("h1", {}, h("bdi", {}, title)), stageLine(view, heading),
    newest && newest.number > heading.number && way("newest", ["publication", exam, newest.number], say("public.newer"), say(`stage.${newest.stage}`)),
    heading.note && h("div", { class: "posted" }, h("p", { class: "hint" }, say("exam.note")), quoted(heading.note)),
    until !== null && facts([[say("public.until"), timeOf(until, language)]]),
    [...keyTitles(view, papers)].map(([paper, words]) => way("key", ["key", exam, number, paper], words)),
    summaryOf(view, publication),
    publication.shifts.length > 0 && shiftsOf(view, publication.shifts),
    passMarks.length > 0 && [h("h2", {}, say("public.passMarks")), passMarks.map((mark) => passMarkOf(view, mark))],
    passMarks.some((one) => passMarks.some(({ group, max }) => group === one.group && max !== one.max)) && h("p", {}, say("public.maxima")),
    folded("signed", say("public.signed"), h("p", {}, say("public.signedLead")),
      h("div", { class: "long-facts" }, facts([[say("public.root"), code(root)], [say("public.boardKey"), code(board.key)]])),
      download(view, say("public.download"), `${exam}-publication-${number}.tlog-proof`, () => view.ask(`${path}/proof`, { isFile: true }))),
  );
}

/**
 * @param {View} view
 * @param {PublicationView} publication
 */
function summaryOf({ say }, { candidates, counts, districts, qualified_by_award: byAward }) {
  const statuses = /** @type {Status[]} */ (Object.keys(TONES)).filter((status) => counts[status]);
  const cells = (/** @type {Counts} */ own) => statuses.map((status) => h("td", {}, countOf(own[status] ?? 0)));
  const lines = Object.entries(districts).map(([name, own]) => h("tr", {}, h("th", { scope: "row" }, h("bdi", {}, name || "–")), cells(own)));
  const names = [say("public.district"), ...statuses.map((status) => say(`status.${status}`))];
  return [
    h("h2", {}, say("public.summary")),
    facts([
      [say("public.candidates"), countOf(candidates)],
      ...statuses.map((status) => /** @type {[string, string]} */ ([say(`status.${status}`), countOf(counts[status] ?? 0)])),
      [say("public.byAward"), byAward !== null && h("span", { "data-by-award": true }, countOf(byAward))],
    ]),
    lines.length > 0 && folded("districts", say("public.districts"), h("p", { class: "hint" }, say("public.districtsLead")),
      h("div", { class: "wide-table", tabindex: 0, role: "group", "aria-label": say("public.districts") },
        h("table", {}, h("thead", {}, h("tr", {}, names.map((name) => h("th", { scope: "col" }, name)))), h("tbody", {}, lines)))),
  ];
}

/**
 * Each shift is a small table of its own, because seven columns do not fit a phone.
 * @param {View} view
 * @param {Shift[]} shifts
 */
function shiftsOf({ say }, shifts) {
  return folded("shifts", say("public.shifts"), h("p", { class: "hint" }, say("public.shiftsLead")), shifts.map(({ title, allotted, sat, counted, before, after }) => {
    const row = (/** @type {string} */ label, /** @type {Shift["before"]} */ marks) => marks && h("tr", {}, h("th", { scope: "row" }, label),
      [marks.mean.total, marks.passed === null ? "–" : `${(100 * marks.passed / counted).toFixed(1)}%\n${countOf(marks.passed)} / ${countOf(counted)}`].map((cell) => h("td", {}, h("bdi", {}, cell))));
    return h("div", { class: "posted" }, h("b", {}, h("bdi", {}, title)), h("div", {}, say("public.sat", { sat: countOf(sat), count: countOf(allotted) })),
      h("table", { class: "shift" }, h("tr", {}, h("td", {}), [say("public.mean"), say("status.qualified")].map((name) => h("th", { scope: "col" }, name))),
        row(say("public.before"), before), row(say("public.after"), after)));
  }));
}

/**
 * @param {View} view
 * @param {PassMark} mark
 */
function passMarkOf({ say }, { group, pass, max, needed }) {
  const names = group.split(", ").map((name, at) => {
    const text = GROUPS.get(name);
    return [at > 0 && " · ", h("bdi", {}, text ? say(text) : name)];
  });
  return h("div", { class: "posted" }, h("b", {}, names),
    h("div", {}, say("public.passMark", { needed, max, pass })));
}
