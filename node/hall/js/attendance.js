// At the door: a card, a number or a name, then the photo.
import { scan } from "./camera.js";
import { correctButton } from "./correct.js";
import { show, tell } from "./dialog.js";
import { h, redraw } from "./dom.js";
import { callFor, hall, labelOf, pathOf, roomExams, search, seatOf, seatsOf } from "./hall.js";
import { giveCode } from "./help.js";
import { action, button, examName, mediumNote, particulars, photo, searchField, stateOf, timer, whichExam } from "./parts.js";
import { sheetLinks } from "./sheets.js";
import { seconds, t } from "./texts.js";
import { wrongRoom } from "./wrong_room.js";

/**
 * @typedef {import("./hall.js").Seat} Seat
 * @typedef {{ exam: number, candidate: number }} Key
 */

const LISTED_MAX = 200;
const RECENT_MAX = 3;
/** A card that stays in front of the camera is read once. */
const SAME_CARD_MS = 5_000;

/** A card's code is the exam's address with the number. A hand scanner types the same. @param {string} text */
const numberOn = (text) => Number(/#c=(\d+)$/u.exec(text)?.[1] ?? -1);

const NOBODY = { exam: 0, candidate: 0 };

/** Of somebody's sittings in this room, the first that they still have to sit. @param {number} candidate @returns {Key} */
function due(candidate) {
  const theirs = hall.seats.filter((seat) => seat.candidate === candidate);
  return theirs.find((seat) => !seat.done) ?? theirs.at(-1) ?? { exam: 0, candidate };
}

/** @returns {import("./hall.js").Screen} */
export function attendanceScreen() {
  /** @type {AbortController | undefined} */
  let camera;
  let [typed, chosen, lastCard, lastSeen] = ["", NOBODY, 0, 0];
  const choose = (/** @type {Key} */ key) => [(chosen = key), redraw(), scrollTo(0, 0)];
  const next = () => {
    const input = /** @type {HTMLInputElement} */ (document.querySelector("input[type=search]"));
    if (typed) input.focus();
    [input.value, typed, lastSeen] = ["", "", Date.now()];
    choose(NOBODY);
  };
  const read = (/** @type {string} */ text) => {
    if (numberOn(text) !== lastCard || Date.now() - lastSeen > SAME_CARD_MS) choose(due(numberOn(text)));
    [lastCard, lastSeen] = [numberOn(text), Date.now()];
  };
  const type = (/** @type {string} */ text) => {
    const found = search((typed = text));
    const people = new Set(found.map((seat) => seat.candidate));
    chosen = found.length === 1 ? found[0] : people.size === 1 ? due(found[0].candidate) : NOBODY;
    if (text.trim() && !found.length) chosen = due(numberOn(text));
  };
  const leave = () => [camera?.abort(), (camera = undefined), redraw()];
  const start = () => {
    const { signal } = (camera = new AbortController());
    redraw();
    scan(/** @type {HTMLVideoElement} */ (document.querySelector("video")), signal, () => !seatOf(chosen), read)
      .catch(() => signal.aborted || [leave(), tell(t("camera.failed"), t("camera.advice"))]);
  };
  const render = () => [
    h("div.headline.ruled", {}, h("h1", {}, t("here", { n: hall.seats.filter((seat) => seat.present).length, all: hall.seats.length })), timer()),
    h(seatOf(chosen) ? "div.door.chosen" : "div.door", {},
      h("div.finder", {}, h("video", { playsinline: true, hidden: !camera, "aria-hidden": "true" }),
        camera ? button(t("camera.stop"), leave) : button(t("camera.start"), start, "primary"),
        h("b", {}, t("no-card")), searchField(type)),
      h("div", { "aria-live": "polite" }, person(chosen, typed, choose, next)),
      waiting(typed, choose),
      recent(choose)),
  ];
  return { render, leave };
}

/** @param {Key} key @param {string} typed @param {(key: Key) => void} choose @param {() => void} next */
function person(key, typed, choose, next) {
  const seat = seatOf(key);
  if (!seat) return key.candidate ? wrongRoom(key.candidate > 0 ? String(key.candidate) : typed) : h("p.empty", {}, t("door.hint"));
  const markAs = (/** @type {string} */ act) => () => callFor("record", [seat], { act }).then(next);
  const others = hall.seats.filter((one) => one.candidate === seat.candidate && one !== seat);
  return h("div.stack", { "data-key": `${pathOf(seat)} ${seat.present}` },
    h("div.beside", {}, photo(seat), particulars(seat)),
    h("h2.large", {}, seat.present ? seat.name : t("is-this", seat)),
    mediumNote(seat),
    seat.present ? h("p.note", {}, t("door.already", { time: seconds(seat.marked ?? 0) })) : h("p", {}, t(seat.deadline === null && (seat.medium || seat.electives.length) ? "door.ask" : "door.compare")),
    h("div.actions", {}, seat.present
      ? [button(t("door.next"), next, "primary"), action(t("mark.absent"), markAs("absent"))]
      : [action(t("door.yes"), markAs("present"), "primary"), button(t("somebody-else"), next)]),
    h("div.links", {}, correctButton(seat, "link"), button(t("code.open"), () => giveCode(seat), "link"),
      others.map((one) => button(t("door.also", { exam: examName(one.exam) }), () => choose(one), "link"))));
}

/** @param {string} typed @param {(key: Key) => void} choose */
function waiting(typed, choose) {
  const seats = typed.trim() ? search(typed) : hall.seats.filter((seat) => !seat.present);
  return h("section.side.stack", {},
    h("h2", {}, t(typed.trim() ? "found" : "not-here", { n: seats.length })),
    h("ul.names", {}, seats.slice(0, LISTED_MAX).map((seat) => h("li", { "data-key": pathOf(seat) },
      h("button", { onclick: () => choose(seat) }, h("b", {}, labelOf(seat)), " ",
        h("span.words", {}, seat.name, h("small.quiet", {}, whichExam(seat)), seat.state !== "expected" && h("small", {}, stateOf(seat))))))),
    hall.room.map(markTheRest),
    sheetLinks(["attendance"], roomExams()));
}

/** One sitting at a time: those of a later one are not absent yet. @param {number} exam */
function markTheRest(exam) {
  // Whoever has signed in is not absent, marked or not.
  const rest = () => seatsOf(exam).filter((seat) => seat.state === "expected");
  const which = hall.room.length > 1 ? examName(exam) : "";
  const open = () => show(() => ({
    title: t("rest.title", { n: rest().length }),
    body: [which && h("b", {}, which), h("p", {}, t("rest.text"))],
    confirm: t("mark.absent"),
    act: () => callFor("record", rest(), { act: "absent" }),
  }));
  return rest().length > 0 && h("button.two-lines", { type: "button", "data-key": exam, onclick: open }, t("rest.open"), which && h("small", {}, which));
}

/** @param {(key: Key) => void} choose */
function recent(choose) {
  const seats = hall.seats.filter((seat) => seat.marked).sort((one, other) => (other.marked ?? 0) - (one.marked ?? 0)).slice(0, RECENT_MAX);
  return seats.length > 0 && h("section.recent", {}, h("h2", {}, t("just-marked")), h("ul.lines", {}, seats.map((seat) => h("li", { "data-key": pathOf(seat) },
    h("b", {}, labelOf(seat)), h("span.grow", {}, seat.name), seat.present ? h("span.good", {}, "✓ ", t("act.present")) : h("span", {}, t("act.absent")),
    h("span", {}, seconds(seat.marked ?? 0)), button(t("change"), () => choose(seat), "link")))));
}
