// What the page knows of its hall. The types are those of `node/src/service/hall`.
import { addressOf, call, learn } from "./client.js";
import { latinDigits } from "./texts.js";

/**
 * @typedef {{ duration_ms: number, roster_ms: number, entitled_ms: number, lost_ms: number, board_ms: number, late_start_ms: number, cut_ms: number }} Time
 * @typedef {{ candidate: number, name: string, roll: string, seat: string, needs: string[], medium: string, electives: string[], corrected: boolean,
 *   exam: number, sitting: number, state: string, since: number | null, unsent: number, present: boolean | null, marked: number | null,
 *   unchecked: string | null, noted: boolean, done: boolean, deadline: number | null, silent_ms: number, time: Time, extendable: boolean,
 *   closed: boolean, late: number, set_aside: number, signs: Signs }} Seat
 * @typedef {{ waiting?: number[], unlocked?: { device: number, allowed: boolean }, shared?: { what: string, with: number, noted: boolean },
 *   left?: [number, number] }} Signs
 * @typedef {{ id: number, title: string, opens: number, closes: number, duration_ms: number, today: boolean, paper: string, state: string,
 *   languages?: string[], ready: number | null }} Exam
 * @typedef {{ name: string, url: string, answers: boolean, heard: number | null }} Server
 * @typedef {{ found: string, statement: string, witnesses: string[] }} Report
 * @typedef {{ medium?: string, electives?: string[], place?: { hall: { name: string }, label: string } }} Correction
 * @typedef {Correction & { id: string, reference: string, candidate: number, at: number, by: string, act: string, kind?: string, text?: string,
 *   report?: Report, entry?: string, from?: number, minutes?: number, entitled?: boolean, added_ms?: number, seat?: string, lock?: string }} Entry
 * @typedef {{ answered: number, last_answer: number | null, waiting: number[], entries: Entry[], offered: string[], mediums: { code: string }[],
 *   rooms: { id: string, name: string, own: boolean }[] }} Detail
 * @typedef {{ render: () => import("./dom.js").Child[], refresh?: () => Promise<void>, leave?: () => void }} Screen
 */

const STALE_AFTER_MS = 10_000;
/** Of one request, so that its body stays within the node's limit. */
const CANDIDATES_MAX = 500;
const order = new Intl.Collator("en", { numeric: true }).compare;

export const hall = {
  now: 0,
  hall: "",
  tag: "",
  replicated: false,
  faulty: false,
  is_test: false,
  /** @type {number | null} */ cut: null,
  /** The sittings that are on. @type {number[]} */ room: [],
  /** @type {Exam[]} */ exams: [],
  /** @type {Server[]} */ servers: [],
  /** Everybody in the sittings of `room`. What needs attention is always found here, whichever sitting the screen shows. @type {Seat[]} */
  seats: [],
  /** A sitting outside `room` that the screen shows. @type {{ exam: number, tag: string, seats: Seat[] }} */
  aside: { exam: 0, tag: "", seats: [] },
  /** Servers that run and that this device does not reach, each with since when. @type {Map<string, number>} */
  unreached: new Map(),
};
let [heardAt, asked, shown] = [0, 0, 0];

/** @param {Seat[]} seats by sitting, as the node gives them */
function sorted(seats) {
  const exams = [...new Set(seats.map((seat) => seat.exam))];
  // While one node is upgraded, the other may still send none.
  for (const seat of seats) seat.signs ??= {};
  return seats.sort((one, other) => exams.indexOf(one.exam) - exams.indexOf(other.exam) || order(one.seat, other.seat) || order(rollOf(one), rollOf(other)));
}

/** @param {number} wanted the sitting that the screen names, or 0 */
export async function refresh(wanted) {
  const number = (asked += 1);
  const view = await call(`view?known=${hall.tag}`);
  const before = hall.aside.exam === wanted ? hall.aside : { exam: wanted, tag: "", seats: [] };
  const other = wanted > 0 && !view.room.includes(wanted) && await call(`view?known=${before.tag}&exam=${wanted}`);
  if (number < shown || (!view.seats && view.tag !== hall.tag)) return;
  // Unlike `performance.now`, this clock runs while a tablet sleeps.
  [shown, heardAt] = [number, Date.now()];
  Object.assign(hall, view);
  if (view.seats) sorted(hall.seats);
  hall.aside = other ? { exam: wanted, tag: other.tag, seats: other.seats ? sorted(other.seats) : before.seats } : { exam: 0, tag: "", seats: [] };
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
/** @param {number} id */
export const examOf = (id) => hall.exams.find((exam) => exam.id === id);
/** False while the node does not know the paper's languages. @param {{ exam: number, medium: string }} seat */
export function lacksMedium({ exam, medium }) {
  const languages = examOf(exam)?.languages ?? [];
  return medium !== "" && languages.length > 0 && !languages.includes(medium);
}
export const roomExams = () => hall.exams.filter(({ id }) => hall.room.includes(id));
export const isToday = () => roomExams().some(({ today }) => today);
/** @param {number} exam */
export const seatsOf = (exam) => (hall.room.includes(exam) ? hall.seats : hall.aside.seats).filter((seat) => seat.exam === exam);
/** The newest state of a seat. One person may be in two sittings of the room. @param {{ exam: number, candidate: number }} key */
export const seatOf = ({ exam, candidate }) => seatsOf(exam).find((seat) => seat.candidate === candidate);
/** As it stands in the addresses of screens. @param {{ exam: number, candidate: number }} seat */
export const pathOf = ({ exam, candidate }) => `${exam}/${candidate}`;
/** @param {Seat} seat @returns {Promise<Detail>} */
export const detailOf = ({ sitting, candidate }) => call(`candidate?sitting=${sitting}&candidate=${candidate}`);
/** @param {Seat} seat */
export const rollOf = (seat) => seat.roll || String(seat.candidate);
/** @param {Seat} seat */
export const labelOf = (seat) => seat.seat || rollOf(seat).slice(-4);
/** The D of D7; empty for a seat that names no row. @param {Seat} seat */
export const rowOf = (seat) => /^(.*[^\d\s/-]|\d+(?=[\s/-]))[\s/-]*\d+$/u.exec(seat.seat)?.[1] ?? "";
export const rows = (seats = hall.seats) => [...new Set(seats.map(rowOf))];
/** @param {Seat} seat */
export const isOpen = (seat) => ["sitting", "silent", "unsent", "asks"].includes(seat.state);
/** They are in the room, and have not begun. @param {Seat} seat */
export const isWaiting = (seat) => ["present", "signing-in", "ready"].includes(seat.state);
/** Their devices that lack a lock, and the leave to do without. @param {Seat} seat */
export const unlockedOf = ({ signs: { waiting = [], unlocked } }) => [...waiting, ...(unlocked && !unlocked.allowed ? [unlocked.device] : [])];
/** The four digits that a device shows of its tag. @param {number} device */
export const digitsOf = (device) => String(device % 10_000).padStart(4, "0");
/** The recorded silences and the one that goes on, less the time that was given back. @param {Seat} seat */
export const lostMs = (seat) => Math.max(0, seat.silent_ms + (seat.deadline && seat.since ? now() - seat.since : 0) - seat.time.lost_ms);
/** @param {Seat} seat */
export const keyOf = ({ sitting, candidate }) => ({ sitting, candidate });

/** An exact seat or number finds only that one. @param {string} typed */
export function search(typed, seats = hall.seats) {
  const text = latinDigits(typed).trim().toLowerCase();
  const names = (/** @type {Seat} */ seat) => [seat.seat, seat.roll, String(seat.candidate), seat.name].map((name) => latinDigits(name).toLowerCase());
  if (!text) return [];
  const exact = seats.filter((seat) => names(seat).includes(text));
  return exact.length ? exact : seats.filter((seat) => text.split(/\s+/u).every((word) => names(seat).join(" ").includes(word)));
}

/**
 * Sends the same for several candidates: a request for each paper that they sit. Gives the replies.
 * @param {string} path
 * @param {Seat[]} seats
 * @param {object | ((part: Seat[]) => object)} body
 * @param {string} [id] makes all of it safe to send again
 */
export async function callFor(path, seats, body, id) {
  const replies = [];
  for (const sitting of new Set(seats.map((seat) => seat.sitting))) {
    const rest = seats.filter((seat) => seat.sitting === sitting);
    while (rest.length) {
      const part = rest.splice(0, CANDIDATES_MAX);
      const own = typeof body === "function" ? body(part) : body;
      replies.push({ sitting, ...await call(path, { ...own, sitting, candidates: part.map((seat) => seat.candidate) }, { id }) });
    }
  }
  return replies;
}
