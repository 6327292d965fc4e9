// The hall at a glance.
import { call } from "./client.js";
import { h } from "./dom.js";
import { exam, hall, isOpen, isStale, now, rollOf, rowOf, rows, search } from "./hall.js";
import { incidentForSeveral } from "./incidents.js";
import { moreTime } from "./more_time.js";
import { action, button, fact, mark, searchField, square, stateOf, timer } from "./parts.js";
import { clock, t } from "./texts.js";
import { countOf, troubles } from "./troubles.js";

/**
 * @typedef {import("./hall.js").Seat} Seat
 * @typedef {import("./troubles.js").Trouble} Trouble
 */

/** A district that is one hall is searched, not drawn. */
const DRAWN_MAX = 600;
const LISTED_MAX = 50;
/** Up to this number, a seat that nobody has leaves a gap in its row. */
const GAPS_MAX = 20;

const hasBegun = () => hall.seats.some((seat) => seat.deadline);
const offersTime = () => hall.seats.some((seat) => seat.deadline && !seat.closed);

/** @returns {import("./hall.js").Screen} */
export function seatsScreen() {
  let typed = "";
  const render = () => {
    const all = troubles();
    return [
      h("div.headline", {}, headline(all), timer()),
      facts(),
      h("div.glance", {},
        h("section", {}, h("h2.ruled", {}, t(all.length ? "urgent" : "nobody-needs")),
          h("ul.list.troubles", {}, all.slice(0, LISTED_MAX).map(troubleItem)), h("div.stack", {}, nextSteps())),
        h("section", {},
          h("div.tools", {}, h("h2", {}, hall.hall), searchField((text) => (typed = text)),
            offersTime() && button(t("time.open"), () => moreTime()), exam()?.today && button(t("incident.open"), incidentForSeveral)),
          typed.trim() ? found(search(typed)) : plan())),
    ];
  };
  return { render };
}

/** @param {Trouble[]} all */
function headline(all) {
  const line = (/** @type {Node} */ sign, /** @type {string} */ text, rest = "") => h("h1", { "aria-live": "polite" }, sign, h("span", {}, text, " ", h("span.plain", {}, rest)));
  if (isStale()) return line(mark("warn", "?"), t("headline.unknown"));
  if (!all.length) return line(mark("good"), t(exam()?.today ? "headline.good" : "headline.none"));
  const [n, arePeople] = [countOf(all), all.every(({ seats }) => seats.length)];
  const text = t(arePeople ? "headline.people" : "headline.things", { n });
  return line(mark(all.some(({ tone }) => tone === "bad") ? "bad" : "warn"), text, arePeople && n * 2 < hall.seats.length ? t("headline.rest") : "");
}

function facts() {
  const count = (/** @type {(seat: Seat) => unknown} */ isSo) => hall.seats.filter(isSo).length;
  const { state, opens = 0 } = exam() ?? {};
  const ready = count((seat) => seat.state === "ready");
  return h("dl.facts", {},
    state && fact(t("paper"), t(`paper.${state}`), state === "open" || (state === "sealed" && now() < opens) ? "good" : "warn"),
    fact(t("marked-present"), t("of", { n: count((seat) => seat.present), all: hall.seats.length })),
    (ready > 0 || !hasBegun()) && fact(t("state.ready"), ready),
    hasBegun() && fact(t("state.sitting"), count(isOpen)),
    hasBegun() && fact(t("state.handed-in"), count((seat) => seat.state === "handed-in")),
    fact(t("kept"), t(hall.replicated ? "kept.two" : "kept.single"), hall.replicated ? "good" : "warn"),
    fact(t("line"), t(hall.cut ? "line.cut" : "line.up", { time: clock(hall.cut ?? 0) }), hall.cut ? "warn" : "good"));
}

/** @param {Trouble} trouble */
function troubleItem({ title, what, advice, tone, href, row, seats }) {
  const sign = seats.length === 1 ? square(seats[0]) : h(`span.seat.${tone === "bad" ? "silent" : "unsent"}`, { "aria-hidden": "true" }, h("b", {}, row || "!"));
  const words = h("span.words", {}, h("b", {}, title), h(`b.${tone}`, {}, what), advice,
    seats[0]?.state === "asks" && h("span.button.primary", {}, t("compare")),
    row != null && offersTime() && button(t("time.open"), () => moreTime({ row })));
  return h("li", { "data-key": href ?? title }, h(href ? "a.item" : "div.item", { href }, sign, words));
}

/** What is not urgent, and should not be forgotten. */
function nextSteps() {
  const current = exam();
  if (!current?.today) return [];
  const short = hall.seats.filter((seat) => isOpen(seat) && seat.silent_ms > seat.given_ms);
  const unmarked = hall.seats.filter((seat) => seat.present === null).length;
  const isOver = hasBegun() && !hall.seats.some(isOpen);
  return [
    short.length > 0 && h("p", {}, t("next.lost", { n: short.length })),
    short.length > 0 && h("div.row", {}, short.slice(0, LISTED_MAX).map(seatLink)),
    unmarked > 0 && h("a.button", { href: "#attendance" }, t("next.attendance", { n: unmarked })),
    !hall.seats.some((seat) => seat.state === "handed-in") && (current.ready
      ? h("p.good", {}, "✓ ", t("ready.done", { time: clock(current.ready) }))
      : action(t("ready.do"), () => call(`ready/${current.id}`, {}))),
    isOver && h("a.button.primary", { href: "#day-end" }, t("next.end")),
  ];
}

/** @param {Seat} seat */
const seatLink = (seat) =>
  h("a", { href: `#candidate/${seat.candidate}`, "data-key": seat.candidate }, square(seat), h("span.unseen", {}, `${seat.name}: ${stateOf(seat)}`));

/** @param {Seat[]} seats */
function found(seats) {
  if (!seats.length) return h("p.note", { role: "status" }, t("not-found"));
  return h("ul.list", {}, seats.slice(0, LISTED_MAX).map((seat) => h("li", { "data-key": seat.candidate },
    h("a.item", { href: `#candidate/${seat.candidate}` }, square(seat), h("span.words", {}, h("b", {}, seat.name), `${rollOf(seat)} · ${stateOf(seat)}`)))));
}

function plan() {
  if (hall.seats.length > DRAWN_MAX) return h("p.note", {}, t("too-many-seats"));
  const taken = new Set(hall.seats.filter((seat) => seat.deadline && seat.seat).map(({ seat }) => seat));
  const drawn = hall.seats.filter((seat) => seat.state !== "absent" || !taken.has(seat.seat));
  const row = (/** @type {string} */ name) => {
    /** @type {HTMLElement[]} */
    const places = [];
    for (const seat of drawn.filter((one) => rowOf(one) === name)) {
      const number = name ? Number(/\d+$/u.exec(seat.seat)) : 0;
      if (number <= GAPS_MAX) while (places.length < number - 1) places.push(h("span.seat.gap"));
      places.push(seatLink(seat));
    }
    return h("div.row", {}, places);
  };
  const legend = Object.entries({ sitting: "", ready: "○", present: "…", "handed-in": "✓", expected: "–", absent: "✕" })
    .filter(([state]) => drawn.some((seat) => seat.state === state))
    .map(([state, sign]) => h("li", {}, h(`span.seat.${state}`, { "aria-hidden": "true" }, sign), t(`state.${state}`)));
  return h("div.plan", {}, rows().map(row), h("ul.legend", {}, legend), h("p.quiet", {}, t("seats.hint")));
}
