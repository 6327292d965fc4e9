// One candidate: how they stand, the help that fits, and what was written about them.
import { call } from "./client.js";
import { tell } from "./dialog.js";
import { h } from "./dom.js";
import { callFor, exam, isOpen, now, seatOf } from "./hall.js";
import { allow, allowAhead, bringAnswers, giveCode, giveUpComputers, handIn, reopen } from "./help.js";
import { incidentButtons, isCrossedOut, slip } from "./incidents.js";
import { givenMinutes, moreTime, proposed } from "./more_time.js";
import { action, button, fact, fileButton, offer, particulars, photo, square, stateOf } from "./parts.js";
import { clock, countdown, minutes, seconds, t } from "./texts.js";
import { countOf, troubles } from "./troubles.js";

/**
 * @typedef {import("./hall.js").Seat} Seat
 * @typedef {{ answered: number, last_answer: number | null, waiting: number[], entries: import("./hall.js").Entry[] }} Detail
 */

/**
 * @param {string} number
 * @returns {import("./hall.js").Screen}
 */
export function candidateScreen(number) {
  /** Changed in place, so that an open dialog reads the newest. @type {Detail | undefined} */
  let detail;
  const render = () => {
    const [seat, all] = [seatOf(Number(number)), troubles()];
    const back = h("a.link", { href: "#seats" }, "‹ ", t("all-seats"));
    if (!seat) return [back, h("h1", {}, t("not-found"))];
    const own = all.find(({ seats }) => seats.includes(seat));
    const others = countOf(all) - (own ? 1 : 0);
    return [
      h("div.headline", {}, back, others > 0 && h("a.link.bad", { href: "#seats" }, t("others", { n: others }))),
      h("div.person", {},
        h("div.stack", {}, photo(seat), h("h1", {}, seat.name), particulars(seat)),
        h("div", {},
          h("div.item", {}, square(seat), h("div", {}, h(`h2.large.${own?.tone ?? ""}`, {}, stateOf(seat)), h("p", {}, t(`advice.${seat.state}`)))),
          detail && seat.deadline && facts(seat, detail),
          detail ? offers(seat, detail) : !exam()?.today && h("p.note", {}, t("error.other-day")))),
    ];
  };
  async function refresh() {
    const seat = seatOf(Number(number));
    if (seat && exam()?.today) detail = Object.assign(detail ?? {}, await call(`candidate?sitting=${seat.sitting}&candidate=${seat.candidate}`));
  }
  return { render, refresh };
}

/** @param {Seat} seat @param {Detail} detail */
const facts = (seat, detail) => h("dl.facts", {},
  fact(t("received"), detail.answered),
  detail.last_answer && fact(t("last-answer"), seconds(detail.last_answer)),
  isOpen(seat) && fact(t("time"), `${countdown((seat.deadline ?? 0) - now())} ${t("timer.left", { time: clock(seat.deadline ?? 0) })}`),
  givenMinutes(seat) > 0 && fact(t("time.back"), t("minutes", { n: givenMinutes(seat) })));

/** @param {Seat} seat @param {Detail} detail */
function offers(seat, detail) {
  const markAs = (/** @type {string} */ act) => action(t(`mark.${act}`), () => callFor("record", [seat], { act }));
  const [hasBegun, silence] = [seat.deadline !== null, proposed([seat])];
  return [
    seat.state === "asks" && detail.waiting.length > 0 && asking(seat, detail),
    seat.state === "unreceived" && offer(t("checked.title"), "", button(t("checked.open"), () => giveUpComputers([seat]))),
    !(hasBegun && seat.present) && offer(t("tab.attendance"), t(seat.present === null ? "unmarked" : `act.${seat.present ? "present" : "absent"}`),
      !seat.present && markAs("present"), seat.present !== false && !hasBegun && markAs("absent")),
    seat.closed && h("p.note", {}, t("error.closed")),
    seat.extendable && offer(t("time.title"), t(silence ? "time.proposed" : "time.hint", { n: silence }), button(t("time.open"), () => moreTime({ candidate: seat.candidate }))),
    h("section.block", {}, h("h2", {}, t("other-help")), h("div.buttons", {},
      isOpen(seat) && seat.state !== "asks" && button(t("allow.open"), () => allowAhead(seat)),
      button(t("code.open"), () => giveCode(seat)),
      isOpen(seat) && button(t("hand-in.open"), () => handIn(seat, () => detail.answered)),
      seat.state === "handed-in" && !seat.closed && button(t("reopen.open"), () => reopen(seat)),
      hasBegun && fileButton(t("file.open"), bringAnswers))),
    h("section.block", {}, h("h2", {}, t("incident.title"), " ", h("span.plain.quiet", {}, t("incident.hint"))), h("div.buttons.even", {}, incidentButtons(seat))),
    detail.entries.length > 0 && written(seat, detail),
  ];
}

/** Somebody elsewhere may have the access code too, so the leave is for the device whose number the invigilator sees. @param {Seat} seat @param {Detail} detail */
function asking(seat, { waiting, last_answer: last }) {
  const shown = (/** @type {number} */ device) => String(device).padStart(4, "0");
  const yes = (/** @type {number} */ device) => action(`${t("allow.yes")} (${shown(device)})`, () => allow(seat, device), "primary");
  return h("section.block", { "data-key": [...waiting].sort().join() },
    h("h2.large", {}, t("is-this", seat)),
    h("p", {}, t("allow.compare")),
    last && h("p.note", {}, t("allow.old", { time: clock(last) })),
    h("div.buttons", {}, [...waiting].sort().map(yes), button(t("somebody-else"), () => tell(t("allow.not"), t("allow.refused")))));
}

/** @param {Seat} seat @param {Detail} detail */
function written(seat, { entries }) {
  const lines = entries.map((entry) => {
    const text = t(`act.${entry.act}`, { ...entry, kind: t(`kind.${entry.kind}`), n: entry.minutes ?? minutes(entry.at - (entry.from ?? 0)) });
    const what = entry.kind && (isCrossedOut(entry, entries) ? h("s", {}, text) : button(text, () => slip(seat, entry), "link"));
    return h("li", { "data-key": entry.id }, h("span.quiet", {}, seconds(entry.at)), h("span.grow", {}, what ?? text), h("span.quiet", {}, entry.by));
  });
  return h("section.block", {}, h("h2", {}, t("written")), h("ul.lines", {}, lines.reverse()));
}
