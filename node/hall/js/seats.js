// The hall at a glance.
import { call } from "./client.js";
import { h } from "./dom.js";
import { drafts } from "./drafts.js";
import { hall, isOpen, isStale, isToday, now, pathOf, rollOf, roomExams, rowOf, rows, search, seatsOf } from "./hall.js";
import { incidentForSeveral } from "./incidents.js";
import { waiveAllButton } from "./lock.js";
import { moreTime } from "./more_time.js";
import { HINTS, action, button, examName, fact, hintOf, lookOf, mark, searchField, square, stateOf, timer, uncountedOf, whichExam } from "./parts.js";
import { clock, t } from "./texts.js";
import { countOf, troubles } from "./troubles.js";
import { wrongRoom } from "./wrong_room.js";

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

/**
 * @param {number} exam the sitting whose seats are drawn, or 0 for those that are on
 * @returns {import("./hall.js").Screen}
 */
export function seatsScreen(exam) {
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
            !exam && offersTime() && button(t("time.open"), () => moreTime()), !exam && isToday() && button(t("incident.open"), incidentForSeveral)),
          typed.trim() ? found(search(typed, exam ? seatsOf(exam) : hall.seats), typed) : plans(exam))),
    ];
  };
  return { render };
}

/** @param {Trouble[]} all */
function headline(all) {
  const line = (/** @type {Node} */ sign, /** @type {string} */ text, rest = "") => h("h1", { "aria-live": "polite" }, sign, h("span", {}, text, " ", h("span.plain", {}, rest)));
  if (isStale()) return line(mark("warn", "?"), t("headline.unknown"));
  if (!all.length) return line(mark("good"), t(isToday() ? "headline.good" : "headline.none"));
  const [n, arePeople] = [countOf(all), all.every(({ seats }) => seats.length)];
  const text = t(arePeople ? "headline.people" : "headline.things", { n });
  return line(mark(all.some(({ tone }) => tone === "bad") ? "bad" : "warn"), text, arePeople && n * 2 < hall.seats.length ? t("headline.rest") : "");
}

function facts() {
  const count = (/** @type {(seat: Seat) => unknown} */ isSo) => hall.seats.filter(isSo).length;
  const { state, opens = 0 } = roomExams().find((exam) => !["open", "closed"].includes(exam.state))
    ?? roomExams().find((exam) => exam.state === "open") ?? roomExams()[0] ?? {};
  const ready = count((seat) => seat.state === "ready");
  return h("dl.facts", {},
    state && fact(t("paper"), t(`paper.${state}`), state === "open" || state === "closed" || (state === "sealed" && now() < opens) ? "good" : "warn"),
    fact(t("marked-present"), t("of", { n: count((seat) => seat.present), all: hall.seats.length })),
    (ready > 0 || !hasBegun()) && fact(t("state.ready"), ready),
    hasBegun() && fact(t("state.sitting"), count(isOpen)),
    hasBegun() && fact(t("state.handed-in"), count((seat) => seat.state === "handed-in")),
    fact(t("kept"), t(hall.replicated ? "kept.two" : "kept.single"), hall.replicated ? "good" : "warn"),
    fact(t("line"), t(hall.cut ? "line.cut" : "line.up", { time: clock(hall.cut ?? 0) }), hall.cut ? "warn" : "good"));
}

/** @param {Trouble} trouble */
function troubleItem({ title, exam, what, advice, tone, href, row, seats }) {
  const sign = seats.length === 1 ? square(seats[0]) : h(`span.seat.${tone === "bad" ? "silent" : "unsent"}`, { "aria-hidden": "true" }, h("b", {}, row || "!"));
  const words = h("span.words", {}, h("b", {}, title), exam && h("small.quiet", {}, exam), h(`b.${tone}`, {}, what), advice,
    seats[0]?.state === "asks" && h("span.button.primary", {}, t("compare")),
    row != null && offersTime() && button(t("time.open"), () => moreTime({ row })));
  return h("li", { "data-key": `${href} ${title}` }, h(href ? "a.item" : "div.item", { href }, sign, words));
}

/** What is not urgent, and should not be forgotten. */
function nextSteps() {
  if (!isToday()) return [];
  const short = hall.seats.filter((seat) => isOpen(seat) && seat.silent_ms > seat.time.lost_ms);
  const unmarked = hall.seats.filter((seat) => seat.present === null).length;
  const uncounted = hall.seats.filter(uncountedOf);
  const closed = roomExams().filter(({ state }) => state === "closed");
  const ahead = roomExams().filter(({ id, state }) => state !== "closed" && !seatsOf(id).some((seat) => seat.state === "handed-in"));
  const unreported = ahead.filter(({ ready }) => !ready);
  const isOver = hall.room.every((id) => seatsOf(id).some((seat) => seat.deadline)) && !hall.seats.some(isOpen);
  return [
    ...closed.map(({ id }) => h("p", {}, hall.room.length > 1 && `${examName(id)}: `, t("paper.closed.advice"))),
    uncounted.length > 0 && h("p", {}, t("next.uncounted", { n: uncounted.length })),
    uncounted.length > 0 && h("div.row", {}, uncounted.slice(0, LISTED_MAX).map(seatLink)),
    waiveAllButton(hall.seats),
    ...drafts().map(({ path, name }) => h("a.button", { href: `#report/${path}` }, t("next.draft", { name }))),
    short.length > 0 && h("p", {}, t("next.lost", { n: short.length })),
    short.length > 0 && h("div.row", {}, short.slice(0, LISTED_MAX).map(seatLink)),
    unmarked > 0 && h("a.button", { href: "#attendance" }, t("next.attendance", { n: unmarked })),
    ahead.length > 0 && (unreported.length
      ? action(t("ready.do"), async () => { for (const { id } of unreported) await call(`ready/${id}`, {}); })
      : h("p.good", {}, "✓ ", t("ready.done", { time: clock(Math.max(...ahead.map(({ ready }) => ready ?? 0))) }))),
    isOver && h("a.button.primary", { href: "#day-end" }, t("next.end")),
  ];
}

/** @param {Seat} seat */
const seatLink = (seat) =>
  h("a", { href: `#candidate/${pathOf(seat)}`, "data-key": pathOf(seat) }, square(seat), h("span.unseen", {}, `${seat.name}: ${stateOf(seat)}`));

/** @param {Seat[]} seats @param {string} typed */
function found(seats, typed) {
  if (!seats.length) return wrongRoom(typed);
  return h("ul.list", {}, seats.slice(0, LISTED_MAX).map((seat) => h("li", { "data-key": pathOf(seat) },
    h("a.item", { href: `#candidate/${pathOf(seat)}` }, square(seat),
      h("span.words", {}, h("b", {}, seat.name), [rollOf(seat), stateOf(seat), whichExam(seat)].filter(Boolean).join(" · "))))));
}

/** A plan for each sitting, because two may use the same seats one after the other. @param {number} exam */
function plans(exam) {
  const exams = exam ? [exam] : hall.room;
  const seats = exams.flatMap(seatsOf);
  const legend = Object.entries({ sitting: "", ready: "○", present: "…", "handed-in": "✓", expected: "–", absent: "✕" })
    .filter(([state]) => seats.some((seat) => lookOf(seat) === state))
    .map(([state, sign]) => h("li", {}, h(`span.seat.${state}`, { "aria-hidden": "true" }, sign), t(`state.${state}`)));
  const hints = Object.entries(HINTS).filter(([, sign]) => seats.some((seat) => lookOf(seat) === "sitting" && hintOf(seat).includes(sign)))
    .map(([name, sign]) => h("li", {}, h("span.seat", { "aria-hidden": "true" }, sign), t(`hint.${name}`)));
  const others = hall.exams.filter(({ id }) => id !== exam && !hall.room.includes(id));
  return h("div.plan", {},
    seats.length > DRAWN_MAX ? h("p.note", {}, t("too-many-seats")) : exams.flatMap((id) => [hall.exams.length > 1 && h("h3", {}, examName(id)), ...plan(seatsOf(id))]),
    h("ul.legend", {}, legend, hints), h("p.quiet", {}, t("seats.hint")),
    h("div.buttons", {}, exam > 0 && h("a.button", { href: "#seats" }, t("all-seats")), others.map(({ id }) => h("a.button", { href: `#seats/${id}` }, examName(id)))));
}

/** @param {Seat[]} seats of one sitting */
function plan(seats) {
  const taken = new Set(seats.filter((seat) => seat.state !== "absent" && seat.seat).map(({ seat }) => seat));
  const drawn = seats.filter((seat) => seat.state !== "absent" || !taken.has(seat.seat));
  return rows(seats).map((name) => {
    /** @type {HTMLElement[]} */
    const places = [];
    for (const seat of drawn.filter((one) => rowOf(one) === name)) {
      const number = name ? Number(/\d+$/u.exec(seat.seat)) : 0;
      if (number <= GAPS_MAX) while (places.length < number - 1) places.push(h("span.seat.gap"));
      places.push(seatLink(seat));
    }
    return h("div.row", {}, places);
  });
}
