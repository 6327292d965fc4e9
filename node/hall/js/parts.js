// Pieces that several screens have. A seat looks the same wherever it stands.
import { call, nodes } from "./client.js";
import { run } from "./dialog.js";
import { h, inputOf, redraw } from "./dom.js";
import { examOf, hall, isOpen, isToday, isWaiting, labelOf, lacksMedium, now, rollOf, roomExams, seatsOf } from "./hall.js";
import { clock, countdown, day, duration, languageName, t } from "./texts.js";

/**
 * @typedef {import("./hall.js").Seat} Seat
 * @typedef {import("./dom.js").Child} Child
 */

const RETRY_MS = 15_000;
/** Somebody who has not begun is named at least so long before the close, */
const WARN_BEFORE_MS = 15 * 60_000;
/** and as soon as waiting costs them time, once the room has had so long to begin. */
const BEGIN_TAKES_MS = 5 * 60_000;
/** Blob addresses; empty where no node has a photo. @type {Map<number, string | undefined>} */
const photos = new Map();

/** @param {string} label @param {() => unknown} onclick */
export const button = (label, onclick, kind = "") => h(`button.${kind}`, { type: "button", onclick }, label);
/** A button that acts at once. @param {string} label @param {() => Promise<unknown>} act */
export const action = (label, act, kind = "") => button(label, () => run(act), kind);
/** @param {string} label @param {Record<string, unknown>} attributes */
export const field = (label, attributes, hint = "", tag = "input") =>
  h("label.field", {}, h("b", {}, label), hint && h("span.quiet", {}, hint), h(tag, { required: true, autocomplete: "off", spellcheck: "false", ...attributes }));
/** It has no `maxlength`, which would cut what is pasted without a word. @param {string} label @param {Record<string, unknown>} attributes */
export const textField = (label, attributes, hint = "", initial = "") =>
  h("label.field", {}, h("b", {}, label), hint && h("span.quiet", {}, hint), h("textarea", { rows: 3, ...attributes }, initial));
/**
 * @param {string} legend
 * @param {string[][]} options values and labels
 * @param {string | undefined} chosen
 * @param {(value: string) => unknown} choose
 */
export const choice = (legend, options, chosen, choose) => h("fieldset", {}, h("legend", {}, legend), options.map(([value, label]) =>
  h("label.option", { "data-key": value }, h("input", { type: "radio", name: legend, required: true, checked: value === chosen, onchange: () => [choose(value), redraw()] }), label)));
/** @param {string} title @param {string} text @param {Child[]} controls */
export const offer = (title, text, ...controls) =>
  h("section.offer", { "data-key": title }, h("div", {}, h("h2", {}, title), h("p.quiet", {}, text)), h("div.buttons", {}, controls));
/** @param {string} tone `good`, `warn` or `bad` */
export const mark = (tone, sign = tone === "good" ? "✓" : "!") => h(`span.mark.${tone}`, { "aria-hidden": "true" }, sign);
/** @param {string} label @param {Child} value */
export const fact = (label, value, tone = "") => h("div", {}, h("dt", {}, label), h(`dd.${tone}`, {}, tone && (tone === "good" ? "✓ " : "! "), value));

/** @param {string} label @param {(files: File[]) => Promise<unknown>} take */
export function fileButton(label, take, attributes = {}) {
  const onchange = (/** @type {Event} */ event) => {
    const files = [...(inputOf(event).files ?? [])];
    inputOf(event).value = "";
    if (files.length) run(() => take(files));
  };
  return h("label.button", {}, label, h("input.unseen", { type: "file", onchange, ...attributes }));
}

/** @param {(text: string) => void} take */
export function searchField(take) {
  const label = t("search");
  const oninput = (/** @type {Event} */ event) => [take(inputOf(event).value), redraw()];
  return h("input", { type: "search", "aria-label": label, placeholder: label, autocomplete: "off", oninput });
}

/** @param {Seat} seat */
const amountOf = (seat) => ({ n: seat.state === "unsent" ? seat.unsent : Math.max(0, Math.floor((now() - (seat.since ?? 0)) / 60_000)) || "<1" });

/** The node's state, or what is more pressing than that. @param {Seat} seat */
export function lookOf(seat) {
  const { opens = Infinity, closes = 0, duration_ms: lasts = 0, state } = examOf(seat.exam) ?? {};
  const warnFrom = Math.max(opens, Math.min(closes - WARN_BEFORE_MS, Math.max(opens + BEGIN_TAKES_MS, closes - lasts)));
  const { waiting, unlocked, shared } = seat.signs;
  if (waiting && seat.state !== "asks") return "no-lock";
  if (isWaiting(seat) && !seat.done && state === "open" && now() >= warnFrom) return "closing";
  if (seat.state === "not-begun" && seat.noted) return "reported";
  if (seat.state === "sitting" && unlocked && !unlocked.allowed) return "unlocked";
  if (seat.state === "sitting" && shared && !shared.noted) return `shared-${shared.what}`;
  return seat.unchecked && ["sitting", "handed-in"].includes(seat.state) ? "unchecked" : seat.state;
}

/** @param {Seat} seat */
const closeOf = (seat) => ({ time: clock(examOf(seat.exam)?.closes ?? 0) });
/** Who else has their computer or stick: by seat, or by number if they are in another hall. @param {Seat} seat */
export function sharing({ signs: { shared } }) {
  const other = shared && hall.seats.find((one) => one.candidate === shared.with);
  return { other: other ? labelOf(other) : shared?.with };
}
/** How many answers of somebody who has handed in are kept, and do not count by themselves. @param {Seat} seat */
export const uncountedOf = (seat) => (seat.state === "handed-in" && (seat.late || seat.set_aside)) || 0;
/** @param {Seat} seat */
export function stateOf(seat, look = lookOf(seat)) {
  if (look === "handed-in" && uncountedOf(seat)) return t(seat.late ? "state.late" : "state.set-aside", { n: uncountedOf(seat) });
  return t(`state.${look}`, { ...amountOf(seat), ...closeOf(seat), ...sharing(seat) });
}
/** @param {Seat} seat */
export function adviceOf(seat, look = lookOf(seat)) {
  if (look !== "handed-in" || !uncountedOf(seat)) return t(`advice.${look}`, closeOf(seat));
  if (seat.late) return t(hall.is_test ? "advice.late.test" : "advice.late");
  return t(seat.closed ? "advice.set-aside.closed" : "advice.set-aside");
}
/** @param {number} id */
export const examName = (id) => `${clock(examOf(id)?.opens ?? 0)} ${examOf(id)?.title ?? ""}`;
/** Says which sitting is meant, where the hall has several. @param {Seat} seat */
export const whichExam = (seat) => (hall.room.length > 1 || !hall.room.includes(seat.exam) ? examName(seat.exam) : "");
/** For a screen whose person is not in the hall, or whose sitting is still being fetched. @param {number} exam */
export const nobody = (exam) => h("h1", {}, t(hall.room.includes(exam) || hall.aside.exam === exam ? "not-found" : "loading"));

/** A candidate's time by its parts, wherever it is shown. @param {import("./hall.js").Time} time */
export function timeParts({ duration_ms: planned, roster_ms: roster, entitled_ms: entitled, lost_ms: lost, board_ms: board, late_start_ms: late, cut_ms: cut }) {
  // Extra time is stored in thousandths of the duration, rounded up. That makes 20 minutes of an hour 2 seconds longer.
  const whole = (/** @type {number} */ ms) => (ms > 60_000 && ms % 60_000 < planned / 1_000 ? ms - (ms % 60_000) : ms);
  const parts = Object.entries({ planned, roster: whole(roster), entitled: whole(roster + entitled) - whole(roster), lost, board, late, cut: -cut }).filter(([, ms]) => ms);
  const line = (/** @type {string} */ amount, /** @type {string} */ what) => h("li", {}, h("b", {}, amount), " ", what);
  return h("ul.sum", {}, parts.map(([part, ms], index) => line(`${index ? `${ms < 0 ? "−" : "+"} ` : ""}${duration(Math.abs(ms))}`, t(`part.${part}`))),
    parts.length > 1 && line(`= ${duration(parts.reduce((sum, [, ms]) => sum + ms, 0))}`, t("part.all")));
}

/** The signs that need nobody, by the names of their texts. */
export const HINTS = { allowed: "◇", left: "↗" };
/** @param {Seat} seat */
export const hintOf = ({ signs }) => `${signs.unlocked?.allowed ? HINTS.allowed : ""}${signs.left ? HINTS.left : ""}`;

/** @param {Seat} seat */
export function square(seat) {
  const length = t("minutes", amountOf(seat));
  const signs = { silent: length, "signing-in": length, asks: t("asks"), unsent: `${seat.unsent} ↑`, unreceived: "↑", "handed-in": uncountedOf(seat) ? "✓ !" : "✓", absent: "✕", expected: "–", present: "…", ready: "○" };
  const look = lookOf(seat);
  const ofComputer = { "no-lock": t("asks"), unlocked: "!", "shared-computer": "=", "shared-stick": "=", sitting: hintOf(seat) };
  const sign = Reflect.get({ ...signs, ...ofComputer, closing: "!", "not-begun": "!", reported: "!", unchecked: "?" }, look);
  return h(`span.seat.${look}`, {}, h("b", {}, labelOf(seat)), " ", h("small", { "aria-hidden": "true" }, sign));
}

/** @param {Seat} seat */
export function photo({ candidate, name }) {
  if (!photos.has(candidate)) loadPhoto(candidate);
  const src = photos.get(candidate);
  if (src) return h("img.photo", { src, alt: name, "data-key": candidate });
  return h("p.photo", {}, src === "" && t("no-photo"));
}

/** @param {number} candidate */
async function loadPhoto(candidate) {
  photos.set(candidate, undefined);
  let [blob, hasFailed] = [null, false];
  for (const node of nodes()) blob ??= await call(`photos/${candidate}`, undefined, { node }).catch(() => void (hasFailed = true));
  if (!blob && hasFailed) setTimeout(() => photos.delete(candidate), RETRY_MS);
  photos.set(candidate, blob ? URL.createObjectURL(blob) : "");
  redraw();
}

export function forgetPhotos() {
  photos.forEach((address) => address && URL.revokeObjectURL(address));
  photos.clear();
}

/** @param {Seat} seat */
export const particulars = (seat) => h("dl.particulars", {},
  fact(t("number"), seat.candidate),
  seat.roll && fact(t(hall.is_test ? "roll.test" : "roll"), rollOf(seat)),
  seat.seat && fact(t("seat"), seat.seat),
  seat.medium && fact(t("medium"), languageName(seat.medium)),
  seat.electives.length > 0 && fact(t("subjects"), seat.electives.join(", ")),
  whichExam(seat) && fact(t("sitting"), whichExam(seat)),
  seat.needs.length > 0 && fact(t("needs"), seat.needs.map((need) => t(`need.${need}`)).join(", ")));

/** Warns if the paper lacks somebody's medium, and names the languages that it has. @param {Seat} seat */
export const mediumNote = (seat) => lacksMedium(seat) && !seat.done &&
  h("p.note", {}, t("medium.lacking", { medium: languageName(seat.medium), languages: examOf(seat.exam)?.languages?.map(languageName).join(", ") }));

/** When most of a sitting end, and when the last of it does. @param {number} exam */
function endsOf(exam) {
  const ends = seatsOf(exam).filter(isOpen).map((seat) => seat.deadline ?? 0).sort((one, other) => one - other);
  return ends.length ? [{ exam, most: ends[ends.length >> 1], last: ends[ends.length - 1] }] : [];
}

/** The time left in the sitting that ends first, or else until the next start. */
export function timer() {
  const ends = hall.room.flatMap(endsOf).sort((one, other) => one.most - other.most);
  const shown = (/** @type {number} */ at, /** @type {Child[]} */ ...words) => h("p.timer", {}, h("b", {}, countdown(at - now())), h("span", {}, words));
  const [first, next] = [roomExams()[0], examOf(hall.seats.find((seat) => !seat.done)?.exam ?? 0)];
  if (!isToday()) return first && h("p.timer", {}, `${day(first.opens)}, ${clock(first.opens)}`);
  if (!ends.length) return next && now() < next.opens && shown(next.opens, t("timer.start", { time: clock(next.opens) }));
  const [{ exam, most, last }] = ends;
  return shown(most, t("timer.left", { time: clock(most) }), ends.length > 1 && ` (${examOf(exam)?.title})`, h("br"), clock(last) !== clock(most) && t("timer.last", { time: clock(last) }));
}
