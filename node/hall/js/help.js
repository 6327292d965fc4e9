// The kinds of help for one candidate. Each says what it will do, and then what it did.
import { SLOW_MS, call } from "./client.js";
import { seatLabel } from "./correct.js";
import { close, show, tell } from "./dialog.js";
import { h } from "./dom.js";
import { callFor, hall, keyOf, labelOf, now, seatOf } from "./hall.js";
import { action, field, photo } from "./parts.js";
import { clock, t } from "./texts.js";

/** @typedef {import("./hall.js").Seat} Seat */

const FREE_SEATS_MAX = 8;

/** @param {Seat} seat @param {number} [device] */
export async function allow(seat, device) {
  const { unlocked: [{ until }] } = await call("unlock", { ...keyOf(seat), device });
  const move = (/** @type {string} */ to) => call("correct", { ...keyOf(seat), seat: seatLabel(to) });
  const taken = new Set(hall.seats.filter((one) => one.state !== "absent").map((one) => one.seat));
  const free = [...new Set(hall.seats.map((one) => one.seat))].filter((label) => label && !taken.has(label)).slice(0, FREE_SEATS_MAX);
  show(() => ({
    title: t("allow.done"),
    body: [
      h("p", {}, t(device == null ? "allow.next" : "allow.goes-on", { time: clock(until) })),
      field(t("allow.seat"), { name: "seat", maxlength: 12 }),
      free.length > 0 && h("p.quiet", {}, t("allow.free")),
      h("div.buttons", {}, free.map((label) => action(label, () => move(label).then(close)))),
    ],
    confirm: t("allow.save"),
    dismiss: t("close"),
    act: (form) => move(String(form.get("seat"))),
  }));
}

/** @param {Seat} seat @param {string} text @param {string} confirm @param {() => Promise<unknown>} act */
const recognise = (seat, text, confirm, act) =>
  show(() => ({ title: t("is-this", seat), body: [h("div.beside", {}, photo(seat), h("p", {}, text))], confirm, act }));

/** @param {Seat} seat */
export const allowAhead = (seat) => recognise(seat, t("allow.ahead"), t("allow.yes"), () => allow(seat));

/** @param {Seat} seat */
export const giveCode = (seat) => recognise(seat, t("code.compare"), t("code.yes"), async () => {
  const code = await call("spare-code", keyOf(seat));
  show(() => ({
    title: seat.name,
    body: [h("b", {}, t("number")), h("p.code", {}, seat.candidate), h("b", {}, t("code.label")), h("p.code", {}, code), h("p", {}, t("code.once"))],
  }));
});

/** A page that lost its connection counts as silent only after 25 s, and sent its last words up to 5 s before. */
const WRITING_MS = 35_000;

/** @param {Seat} seat @param {import("./hall.js").Detail} detail */
function unsentNote({ state, since, unsent }, { last_answer: last }) {
  if (unsent > 0) return h("b.bad", {}, t("state.unsent", { n: unsent }));
  if (since) return h("b.bad", {}, t("hand-in.silent"));
  if (last && now() - last < WRITING_MS) return h("b.bad", {}, t("hand-in.writing"));
  return state === "sitting" && h("p", {}, t("hand-in.none-unsent"));
}

/** @param {Seat} seat @param {import("./hall.js").Detail} detail */
export const handIn = (seat, detail) => show(() => ({
  title: t("hand-in.title", seat),
  body: [h("p.note", {}, h("b", {}, t("hand-in.count", { n: detail.answered })), " ", t(hall.is_test ? "hand-in.final.test" : "hand-in.final")),
    hall.servers.some((server) => !server.answers) && h("b.bad", {}, t("hand-in.alone")),
    unsentNote(seatOf(seat) ?? seat, detail)],
  confirm: t("hand-in.yes"),
  async act() {
    const { reference, at } = await call("hand-in", keyOf(seat));
    tell(t("hand-in.done", { time: clock(at) }), `${t("reference")}: ${reference}`, t("screens-follow"));
  },
}));

/** @param {Seat} seat */
export const reopen = (seat) => show(() => ({
  title: t("reopen.title", seat),
  body: [
    h("p", {}, t("reopen.kept")),
    field(t("why"), { name: "why", maxlength: 200 }, t("reopen.why")),
    (seat.deadline ?? 0) - now() > 90_000
      ? h("p", {}, t("reopen.until", { time: clock(seat.deadline ?? 0) }))
      : field(t("reopen.minutes"), { name: "minutes", type: "number", min: 1, max: 240 }),
  ],
  confirm: t("reopen.yes"),
  async act(form) {
    const { deadline } = await call("reopen", { ...keyOf(seat), why: form.get("why"), minutes: Number(form.get("minutes")) });
    tell(t("act.reopened"), t("reopen.until", { time: clock(deadline) }), t("reopen.next"));
  },
}));

/** @param {Seat[]} seats */
export const giveUpComputers = (seats) => show(() => ({
  title: t("checked.title"),
  body: [h("b", {}, seats.map(labelOf).join(", ")), h("p.note", {}, t("checked.text"))],
  confirm: t("checked.yes"),
  act: () => callFor("record", seats, { act: "computer-checked" }),
}));

/** The file says whose it is. @param {File[]} files */
export async function bringAnswers([file]) {
  const result = await call("answers", file, { withinMs: SLOW_MS });
  const reasons = new Set([...result.refused, result.handed_in].flatMap(({ why }) => why ?? []));
  const isWhole = !reasons.size && !result.late && result.handed_in.state !== "otherwise";
  tell(t("file.title", hall.seats.find((seat) => seat.candidate === result.candidate) ?? { name: result.candidate }),
    t("file.counts", { ...result, before: result.already + result.superseded }),
    isWhole ? "" : t("file.partly"), ...reasons);
}
