// One candidate: how they stand, the help that fits, and what was written about them.
import { correctButton, correctionOf } from "./correct.js";
import { tell } from "./dialog.js";
import { h } from "./dom.js";
import { callFor, detailOf, digitsOf, examOf, hall, isOpen, now, pathOf, seatOf, unlockedOf } from "./hall.js";
import { allow, allowAhead, bringAnswers, giveCode, giveUpComputers, handIn, reopen } from "./help.js";
import { incidentButtons, incidentFor, isCrossedOut, kindOf, slip } from "./incidents.js";
import { computerNotes, waiveButtons } from "./lock.js";
import { moreTime, proposed } from "./more_time.js";
import { action, adviceOf, button, fact, fileButton, lookOf, mediumNote, nobody, offer, particulars, photo, square, stateOf, timeParts } from "./parts.js";
import { clock, countdown, duration, minutes, seconds, t } from "./texts.js";
import { countOf, troubles } from "./troubles.js";

/**
 * @typedef {import("./hall.js").Seat} Seat
 * @typedef {import("./hall.js").Detail} Detail
 * @typedef {import("./hall.js").Entry} Entry
 */

/**
 * @param {number} exam
 * @param {number} candidate
 * @returns {import("./hall.js").Screen}
 */
export function candidateScreen(exam, candidate) {
  /** Changed in place, so that an open dialog reads the newest. @type {Detail | undefined} */
  let detail;
  const render = () => {
    const [seat, all] = [seatOf({ exam, candidate }), troubles()];
    const back = h("a.link", { href: "#seats" }, "‹ ", t("all-seats"));
    if (!seat) return [back, nobody(exam)];
    const own = all.find(({ seats }) => seats.includes(seat));
    const others = countOf(all) - (own ? 1 : 0);
    return [
      h("div.headline.back", {}, back, others > 0 && h("a.link.bad", { href: "#seats" }, t("others", { n: others }))),
      h("div.person", {},
        h("div.identity", {}, photo(seat), h("div.stack", {}, h("h1", {}, seat.name), particulars(seat), mediumNote(seat))),
        h("div", {},
          h("div.item", {}, square(seat), h("div", {}, h(`h2.large.${own?.tone ?? ""}`, {}, stateOf(seat)), h("p", {}, adviceOf(seat)))),
          detail ? [pressing(seat, detail), computerNotes(seat), seat.deadline && facts(seat, detail), ...offers(seat, detail)] : !examOf(exam)?.today && h("p.note", {}, t("error.other-day")))),
    ];
  };
  async function refresh() {
    const seat = seatOf({ exam, candidate });
    if (seat && examOf(exam)?.today) detail = Object.assign(detail ?? {}, await detailOf(seat));
  }
  return { render, refresh };
}

/** @param {Seat} seat @param {Detail} detail */
const facts = (seat, detail) => h("dl.facts", {},
  fact(t("received"), detail.answered),
  detail.last_answer && fact(t("last-answer"), seconds(detail.last_answer)),
  isOpen(seat) && fact(t("time"), `${countdown((seat.deadline ?? 0) - now())} ${t("timer.left", { time: clock(seat.deadline ?? 0) })}`));

/** @param {Seat} seat @param {string} act */
const record = (seat, act) => () => callFor("record", [seat], { act });

/** What this seat waits for. It stands first. @param {Seat} seat @param {Detail} detail */
function pressing(seat, detail) {
  if (seat.state === "asks" && detail.waiting.length > 0) return asking(seat, detail);
  if (unlockedOf(seat).length > 0) return waiveButtons(seat);
  if (seat.unchecked) {
    return h("section.block", { "data-key": "unchecked" }, h("h2.large", {}, t("is-this", seat)), h("p", {}, t(`door.${seat.unchecked}`)),
      h("div.actions", {}, action(t("door.yes"), record(seat, "present"), "primary"), h("a.button", { href: `#report/${pathOf(seat)}` }, t("somebody-else"))));
  }
  return lookOf(seat) === "not-begun" && h("section.block", { "data-key": "not-begun" },
    h("div.actions", {}, button(t("incident.why-not"), () => incidentFor(seat), "primary"), action(t("mark.absent"), record(seat, "absent"))));
}

/** @param {Seat} seat @param {Detail} detail */
function offers(seat, detail) {
  const markAs = (/** @type {string} */ act) => action(t(`mark.${act}`), record(seat, act));
  const [hasBegun, silence] = [seat.deadline !== null, proposed([seat])];
  return [
    seat.state === "unreceived" && offer(t("checked.title"), "", button(t("checked.open"), () => giveUpComputers([seat]))),
    !(hasBegun && seat.present) && !seat.unchecked && lookOf(seat) !== "not-begun" && offer(t("tab.attendance"),
      t(seat.present === null ? "unmarked" : `act.${seat.present ? "present" : "absent"}`),
      !seat.present && markAs("present"), seat.present !== false && !hasBegun && markAs("absent")),
    seat.closed && h("p.note", {}, t("error.closed")),
    h("section.offer", {}, h("div", {}, h("h2", {}, t("time.title")), timeParts(seat.time), seat.extendable && silence > 0 && h("p.quiet", {}, t("time.proposed", { n: silence }))),
      seat.extendable && button(t("time.open"), () => moreTime({ seat }))),
    h("section.block", {}, h("h2", {}, t("other-help")), h("div.buttons", {},
      isOpen(seat) && seat.state !== "asks" && button(t("allow.open"), () => allowAhead(seat)),
      correctButton(seat),
      button(t("code.open"), () => giveCode(seat)),
      isOpen(seat) && button(t("hand-in.open"), () => handIn(seat, detail)),
      seat.state === "handed-in" && !seat.closed && button(t("reopen.open"), () => reopen(seat)),
      hasBegun && !hall.is_test && fileButton(t("file.open"), bringAnswers))),
    h("section.block", {}, h("h2", {}, t("incident.title"), " ", h("span.plain.quiet", {}, t("incident.hint"))), h("div.buttons.even", {}, incidentButtons(seat))),
    detail.entries.length > 0 && written(seat, detail),
  ];
}

/** Somebody elsewhere may have the access code too, so the leave is for the device whose number the invigilator sees. @param {Seat} seat @param {Detail} detail */
function asking(seat, { waiting, last_answer: last }) {
  const yes = (/** @type {number} */ device) => action(`${t("allow.yes")} (${digitsOf(device)})`, () => allow(seat, device), "primary");
  return h("section.block", { "data-key": [...waiting].sort().join() },
    h("h2.large", {}, t("is-this", seat)),
    h("p", {}, t("allow.compare")),
    last && h("p.note", {}, t("allow.old", { time: clock(last) })),
    h("div.actions", {}, [...waiting].sort().map(yes), button(t("somebody-else"), () => tell(t("allow.not"), t("allow.refused")))));
}

/** @param {Entry} entry */
function wordsOf(entry) {
  if (entry.added_ms != null) return `+ ${duration(entry.added_ms)} ${t(entry.entitled ? "part.entitled" : "part.lost")}`;
  const n = entry.minutes ?? minutes(entry.at - (entry.from ?? 0));
  return t(`act.${entry.act}`, { ...entry, kind: kindOf(entry), lock: entry.lock && t(`lock.${entry.lock}`, entry), n, what: correctionOf(entry).join("; ") });
}

/** @param {Seat} seat @param {Detail} detail */
function written(seat, { entries }) {
  const lines = entries.map((entry) => {
    const text = wordsOf(entry);
    const open = () => (entry.report ? h("a.link", { href: `#reported/${pathOf(seat)}/${entry.id}` }, text) : button(text, () => slip(seat, entry), "link"));
    const what = entry.kind && (isCrossedOut(entry, entries) ? h("s", {}, text) : open());
    return h("li", { "data-key": entry.id }, h("span.quiet", {}, seconds(entry.at)), h("span.grow", {}, what ?? text), h("span.quiet", {}, entry.by));
  });
  return h("section.block", {}, h("h2", {}, t("written")), h("ul.lines", {}, lines.reverse()));
}
