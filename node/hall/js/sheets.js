// The sheets to print and sign: one of each kind for each sitting.
import { call, session } from "./client.js";
import { h } from "./dom.js";
import { examOf, hall, pathOf, rollOf, seatsOf } from "./hall.js";
import { isCrossedOut, kindOf } from "./incidents.js";
import { button, examName, nobody } from "./parts.js";
import { clock, day, languageName, t } from "./texts.js";

/**
 * @typedef {import("./hall.js").Entry} Entry
 * @typedef {import("./hall.js").Seat} Seat
 */

/** @param {string[]} kinds @param {import("./hall.js").Exam[]} exams */
export const sheetLinks = (kinds, exams) => exams.flatMap(({ id }) => kinds.map((kind) =>
  h("a.button.two-lines", { href: `#${kind}-sheet/${id}` }, t(`sheet.${kind}`), hall.exams.length > 1 && h("small", {}, examName(id)))));

/** @param {number} exam */
export const attendanceSheet = (exam) => sheet(exam, "sheet.attendance", ["tab.attendance", "signature"], attendance);
/** @param {number} exam */
export const incidentsSheet = (exam) => sheet(exam, "sheet.incidents", ["what", "when", "by"], incidents);

/**
 * @param {number} id
 * @param {string} name
 * @param {string[]} columns
 * @param {(seat: Seat, entries: Entry[]) => import("./dom.js").Child[][]} cells
 * @returns {import("./hall.js").Screen}
 */
function sheet(id, name, columns, cells) {
  /** By candidate. @type {Map<number, Entry[]> | undefined} */
  let entries;
  const render = () => {
    const [exam, seats] = [examOf(id), seatsOf(id)];
    if (!exam || !seats.length) return [nobody(id)];
    return [
      h("div.headline", {}, h("h1", {}, t(name)), entries && h("div.buttons", {}, button(t("print"), () => print(), "primary"))),
      h("p", {}, [hall.hall, exam.title, day(exam.opens), clock(exam.opens)].join(" · ")),
      h("p", {}, totals(seats)),
      entries && h("table", {},
        h("thead", {}, h("tr", {}, ["seat", hall.is_test ? "roll.test" : "roll", "name", ...columns].map((key) => h("th", { scope: "col" }, t(key))))),
        h("tbody", {}, seats.flatMap((seat) => cells(seat, entries?.get(seat.candidate) ?? [])
          .map((row) => h("tr", {}, [seat.seat, rollOf(seat), ...row].map((cell) => h("td", {}, cell))))))),
      h("p.signed", {}, `${t("signature")}: ${session.name}, ${day(hall.now)}, ${clock(hall.now)}`),
    ];
  };
  async function refresh() {
    const all = examOf(id)?.today ? await call(`entries/${id}`) : [];
    entries = new Map();
    for (const entry of all) entries.set(entry.candidate, [...(entries.get(entry.candidate) ?? []), entry]);
  }
  return { render, refresh };
}

/** Somebody who sat is never counted as absent. @param {Seat[]} seats */
function totals(seats) {
  const count = (/** @type {(seat: Seat) => unknown} */ isSo) => seats.filter(isSo).length;
  const marked = (/** @type {boolean | null} */ present) => count((seat) => seat.present === present && !seat.unchecked);
  const rare = { "sheet.unchecked": count((seat) => seat.unchecked), "sheet.not-begun": count((seat) => seat.state === "not-begun") };
  return [["act.present", marked(true)], ["act.absent", marked(false)], ["unmarked", marked(null)], ...Object.entries(rare).filter(([, n]) => n)]
    .map(([key, n]) => `${t(String(key))}: ${n}`).join(" · ");
}

/** A correction stands beside what it corrects, and so does what the exam itself shows. @param {Seat} seat @param {Entry[]} entries */
function attendance(seat, entries) {
  const marks = entries.filter(({ act }) => act === "present" || act === "absent");
  const choices = [seat.medium && languageName(seat.medium), ...seat.electives].filter(Boolean).join(", ");
  return [[
    h("span.words", {}, seat.name, h("small", {}, choices, seat.corrected && ` (${t("sheet.corrected")})`)),
    h("span.words", {}, marks.map(({ act, at }, index) => h(index < marks.length - 1 || seat.unchecked ? "s" : "span", {}, `${t(`act.${act}`)} ${clock(at)}`)),
      seat.unchecked && h("b", {}, t("sheet.unchecked")), seat.state === "not-begun" && h("b", {}, t("sheet.not-begun"))),
    "",
  ]];
}

/** A report is a paper of its own, so it is only named. @param {Seat} seat @param {Entry[]} entries */
const incidents = (seat, entries) => entries.filter(({ kind }) => kind).map((entry) => [
  seat.name,
  h(isCrossedOut(entry, entries) ? "s.words" : "span.words", {},
    entry.report ? h("a.link", { href: `#reported/${pathOf(seat)}/${entry.id}` }, kindOf(entry)) : [h("b", {}, kindOf(entry)), h("span.written", {}, entry.text)]),
  h("span.words", {}, clock(entry.at), h("small", {}, entry.reference)),
  entry.by,
]);
