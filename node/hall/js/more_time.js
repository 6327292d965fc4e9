// More time for one candidate, a row or the room. The invigilator says what to add. The node says who would gain, and then who did.
import { newId } from "./client.js";
import { explain, show } from "./dialog.js";
import { h, inputOf, redraw } from "./dom.js";
import { group } from "./group.js";
import { callFor, examOf, isWaiting, labelOf, lostMs, now, seatOf } from "./hall.js";
import { button, choice, timeParts } from "./parts.js";
import { clock, duration, minutes, t } from "./texts.js";

/**
 * @typedef {import("./hall.js").Seat} Seat
 * @typedef {{ seat: Seat, deadline: number, added_ms: number, had_ms: number, time: import("./hall.js").Time }} Gain
 * @typedef {{ gains: Gain[], refused: { seat: Seat, kind: string, why: string }[] }} Outcome
 */

const MINUTES_MAX = 240;
const UNMEASURED_MINUTES = 5;
const LISTED_MAX = 600;

/** The silence that most of them had, and have not got back. @param {Seat[]} seats */
export const proposed = (seats) => Math.min(MINUTES_MAX, minutes(seats.map(lostMs).sort((one, other) => one - other)[seats.length >> 1] ?? 0));

/** Those who wait to begin are among them, so that the node says that they get nothing. @param {Seat} seat */
const isInTheExam = (seat) => !seat.closed && (seat.deadline !== null || (isWaiting(seat) && now() >= (examOf(seat.exam)?.opens ?? Infinity)));

/** @param {{ seat?: Seat, row?: string }} whose */
export function moreTime({ seat, row } = {}) {
  let [why, n, resets, isOwnNumber] = ["", 0, 0, false];
  /** What the node has said of the fields as they are. It stays while a request is repeated. @type {{ id: string, outcome?: Outcome, error?: string }} */
  let preview = { id: "" };
  const several = group(isInTheExam, () => (isOwnNumber ? look() : propose()), row);
  const chosen = () => (seat ? [seatOf(seat) ?? seat] : several.seats());
  const body = () => ({ minutes: n, why, entitled: why === "entitled", add: true });
  const look = () => {
    const own = (preview = /** @type {typeof preview} */ ({ id: newId() }));
    if (!Number.isInteger(n) || n < 1 || n > MINUTES_MAX) own.error = t("time.range", { n: MINUTES_MAX });
    else extend(chosen(), () => ({ ...body(), preview: true })).then((outcome) => (own.outcome = outcome), (failure) => (own.error = explain(failure))).then(redraw);
    redraw();
  };
  const set = (/** @type {number} */ value) => [([n, resets] = [Math.max(1, Math.min(MINUTES_MAX, Math.round(value))), resets + 1]), look()];
  const propose = () => set(proposed(chosen().filter((one) => one.extendable)) || UNMEASURED_MINUTES);
  const step = (/** @type {number} */ by, /** @type {string} */ label) =>
    h("button", { type: "button", "aria-label": label, onclick: () => [(isOwnNumber = true), set(n + by)] }, by < 0 ? "−" : "+");
  const oninput = (/** @type {Event} */ event) => [([n, isOwnNumber] = [Number(inputOf(event).value), true]), look()];
  const reasons = ["power", "network", "computer", "other", ...(seat ? ["entitled"] : [])];
  propose();
  show(() => {
    const [{ id, outcome, error }, silence] = [preview, proposed(chosen().filter((one) => one.extendable))];
    return {
      title: seat ? t("time.for", seat) : t("time.several"),
      body: [
        ...(seat ? [] : several.fields()),
        h("fieldset", {}, h("legend", {}, t("time.add")), step(-1, t("time.less")),
          h("input", { type: "number", min: 1, max: MINUTES_MAX, required: true, value: n, "aria-label": t("time.add"), "data-key": resets, oninput }),
          step(1, t("time.more")), silence > 0 && h("span.quiet", {}, t("time.proposed", { n: silence }))),
        choice(t("why"), reasons.map((kind) => [kind, t(`kind.${kind}`)]), why, (value) => [(why = value), look()]),
        (seat || several.isChosen()) && h("div.note.stack", { "aria-live": "polite" },
          outcome ? consequence(outcome, why) : [error ?? t("loading"), error && button(t("servers.again"), look)]),
      ],
      confirm: outcome?.gains.length ? t(seat ? "time.give" : "time.give-all", { n, all: outcome.gains.length }) : "",
      act: async () => outcome && tellWhoGained(await give(outcome, body(), id)),
    };
  });
}

/** @param {Seat[]} seats @param {(part: Seat[]) => object} body @param {string} [id] @returns {Promise<Outcome>} */
async function extend(seats, body, id) {
  const replies = await callFor("extend", seats, body, id);
  const byKey = new Map(seats.map((seat) => [`${seat.sitting}/${seat.candidate}`, seat]));
  const all = (/** @type {string} */ list) => replies
    .flatMap((reply) => reply[list].map((/** @type {Seat} */ one) => ({ ...one, seat: byKey.get(`${reply.sitting}/${one.candidate}`) })))
    .sort((one, other) => seats.indexOf(one.seat) - seats.indexOf(other.seat));
  return { gains: all("extended"), refused: all("refused") };
}

/** With what each had at the preview, so that neither a second try nor a colleague adds it twice. @param {Outcome} preview @param {object} body @param {string} id */
async function give({ gains, refused }, body, id) {
  const had = new Map(gains.map(({ seat, had_ms: ms }) => [seat, ms]));
  const given = await extend([...had.keys()], (part) => ({ ...body, had: Object.fromEntries(part.map((seat) => [seat.candidate, had.get(seat)])) }), id);
  return { gains: given.gains, refused: [...given.refused, ...refused] };
}

/** Candidates begin one by one, so their ends differ. @param {Gain[]} gains */
function until(gains) {
  const ends = gains.map(({ deadline }) => deadline).sort((one, other) => one - other);
  return [...new Set([ends[0], ends[ends.length - 1]].map(clock))].join("–");
}

/** One line for each reason. @param {Outcome} outcome */
function withNothing({ refused }) {
  const reasonOf = (/** @type {Outcome["refused"][0]} */ { kind, why }) => t(`nothing.${kind}`, { why });
  return [...new Set(refused.map(reasonOf))].map((reason) =>
    h("p", {}, h("b.warn", {}, reason, ": "), refused.filter((one) => reasonOf(one) === reason).slice(0, LISTED_MAX).map(({ seat }) => labelOf(seat)).join(", ")));
}

/** @param {Outcome} outcome @param {string} why */
function consequence(outcome, why) {
  const { gains, refused } = outcome;
  if (!gains.length) return refused.length ? withNothing(outcome) : [t("time.nobody")];
  return [h("b", {}, t("time.will", { n: gains.length, time: until(gains) })), gains.length === 1 && timeParts(gains[0].time), ...withNothing(outcome),
    h("p", {}, t("time.final"), " ", why === "network" && t("time.network"))];
}

/** @param {Outcome} outcome */
function tellWhoGained(outcome) {
  const { gains } = outcome;
  show(() => ({
    title: gains.length ? t("time.given", { n: gains.length, time: until(gains) }) : t("time.none"),
    body: [
      ...withNothing(outcome),
      h("ul.lines.gains", {}, gains.slice(0, LISTED_MAX).map(({ seat, added_ms: ms, deadline }) =>
        h("li", {}, h("b", {}, labelOf(seat)), " ", h("span.grow", {}, seat.name), " ", h("b.good", {}, `+ ${duration(ms)}`), " ", h("span", {}, clock(deadline))))),
      gains.length === 1 && timeParts(gains[0].time),
      gains.length > 0 && h("p", {}, t("screens-follow")),
    ],
  }));
}
