// What the page knows of its hall. The types are those of `node/src/service/hall`.
import { addressOf, call, learn } from "./client.js";
import { latinDigits } from "./texts.js";

/**
 * @typedef {{ candidate: number, name: string, roll: string, seat: string, needs: string[], sitting: number, state: string,
 *   since: number | null, unsent: number, present: boolean | null, marked: number | null, deadline: number | null, silent_ms: number,
 *   given_ms: number, extendable: boolean, closed: boolean }} Seat
 * @typedef {{ id: number, title: string, opens: number, closes: number, today: boolean, paper: string, state: string, ready: number | null }} Exam
 * @typedef {{ name: string, url: string, answers: boolean, heard: number | null }} Server
 * @typedef {{ id: string, reference: string, candidate: number, at: number, by: string, act: string, kind?: string, entry?: string,
 *   from?: number, minutes?: number, seat?: string }} Entry
 * @typedef {{ render: () => import("./dom.js").Child[], refresh?: () => Promise<void>, leave?: () => void }} Screen
 */

const STALE_AFTER_MS = 10_000;
/** Of one request. */
const CANDIDATES_MAX = 2_000;
const order = new Intl.Collator("en", { numeric: true }).compare;

export const hall = {
  now: 0,
  hall: "",
  tag: "",
  replicated: false,
  faulty: false,
  /** @type {number | null} */ cut: null,
  /** @type {number | null} */ exam: null,
  /** @type {number | null} */ current: null,
  /** @type {Exam[]} */ exams: [],
  /** @type {Server[]} */ servers: [],
  /** @type {Seat[]} */ seats: [],
  /** The exam that the invigilator chose. */
  wanted: "",
  /** Servers that run and that this device does not reach, each with since when. @type {Map<string, number>} */
  unreached: new Map(),
};
let [heardAt, asked, shown] = [0, 0, 0];

export async function refresh() {
  const number = (asked += 1);
  const view = await call(`view?known=${hall.tag}${hall.wanted && `&exam=${hall.wanted}`}`);
  if (number < shown || (!view.seats && view.tag !== hall.tag)) return;
  // Unlike `performance.now`, this clock runs while a tablet sleeps.
  [shown, heardAt] = [number, Date.now()];
  Object.assign(hall, view);
  if (view.seats) hall.seats.sort((one, other) => order(one.seat, other.seat) || order(rollOf(one), rollOf(other)));
  learn(hall.servers);
}

/** Finds out, before it matters, whether the page could go on at the other nodes. */
export async function probe() {
  const others = hall.servers.slice(1).filter((server) => server.answers);
  const tries = others.map((server) => fetch(`${addressOf(server)}/reached`, { mode: "no-cors", signal: AbortSignal.timeout(STALE_AFTER_MS) }));
  const results = await Promise.allSettled(tries);
  hall.unreached = new Map(others.filter((_, index) => results[index].status === "rejected").map(({ name }) => [name, hall.unreached.get(name) ?? now()]));
}

export const now = () => hall.now + Date.now() - heardAt;
export const isStale = () => Date.now() - heardAt > STALE_AFTER_MS;
/** A server that has just died still counts as running for some seconds. @param {Server} server */
export const isUnreached = ({ name }) => now() - (hall.unreached.get(name) ?? Infinity) > STALE_AFTER_MS;
export const exam = () => hall.exams.find(({ id }) => id === hall.exam);
/** @param {number} candidate */
export const seatOf = (candidate) => hall.seats.find((seat) => seat.candidate === candidate);
/** @param {Seat} seat */
export const rollOf = (seat) => seat.roll || String(seat.candidate);
/** @param {Seat} seat */
export const labelOf = (seat) => seat.seat || rollOf(seat).slice(-4);
/** The D of D7; empty for a seat that names no row. @param {Seat} seat */
export const rowOf = (seat) => /^(.*[^\d\s/-]|\d+(?=[\s/-]))[\s/-]*\d+$/u.exec(seat.seat)?.[1] ?? "";
export const rows = () => [...new Set(hall.seats.map(rowOf))];
/** @param {Seat} seat */
export const isOpen = (seat) => ["sitting", "silent", "unsent", "asks"].includes(seat.state);
/** The recorded silences and the one that goes on. @param {Seat} seat */
export const lostMs = (seat) => seat.silent_ms + (seat.deadline && seat.since ? now() - seat.since : 0);
/** @param {Seat} seat */
export const keyOf = ({ sitting, candidate }) => ({ sitting, candidate });

/** An exact seat or number finds only that one. @param {string} typed */
export function search(typed) {
  const text = latinDigits(typed).trim().toLowerCase();
  const names = (/** @type {Seat} */ seat) => [seat.seat, seat.roll, String(seat.candidate), seat.name].map((name) => latinDigits(name).toLowerCase());
  if (!text) return [];
  const exact = hall.seats.filter((seat) => names(seat).includes(text));
  return exact.length ? exact : hall.seats.filter((seat) => text.split(/\s+/u).every((word) => names(seat).join(" ").includes(word)));
}

/**
 * Sends the same for several candidates: a request for each paper that they sit. Gives the replies.
 * @param {string} path
 * @param {Seat[]} seats
 * @param {object} body
 * @param {string} [id] makes all of it safe to send again
 */
export async function callFor(path, seats, body, id) {
  const replies = [];
  for (const sitting of new Set(seats.map((seat) => seat.sitting))) {
    const rest = seats.filter((seat) => seat.sitting === sitting).map((seat) => seat.candidate);
    while (rest.length) replies.push(await call(path, { ...body, sitting, candidates: rest.splice(0, CANDIDATES_MAX) }, { id }));
  }
  return replies;
}
