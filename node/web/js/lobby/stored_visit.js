// What a browser has stored of an earlier visit opens without a node, so that an exam survives a cut line. But an examiner writes a
// test's questions and titles, and on the board's day a candidate must not read them. These rules end that, and delete no answer.
import { attemptKey } from "../attempt/attempt.js";
import { needsPaper } from "./rules.js";

/** @typedef {Pick<import("./visit.js").Visit, "storage" | "session">} Stored */
/** @typedef {{wall: number, monotonic: number}} Clocks The readings of the device's two clocks. */

/** A test's time ends before the board's day begins, and no hall opens this soon after midnight. */
const RESUMES_WITHIN_MS = 6 * 3_600_000;

/**
 * Whether the sign-in and the time of the exam that was open last are both long past, so that the candidate must sign in again.
 * @param {Stored} visit
 * @param {number} now by the device's clock
 */
export async function isLongOver({ storage, session }, now) {
  const active = await storage.setting("active");
  const record = active && (await storage.attempt(attemptKey(session.candidate.id, active.sitting.id)));
  const { kept, deadline = 0 } = record ?? {};
  const ends = kept ? kept.wall + deadline - kept.at : 0;
  return now - Math.max(session.signIn?.at ?? 0, ends) > RESUMES_WITHIN_MS;
}

/** @returns {Clocks} */
export const readClocks = () => ({ wall: Date.now(), monotonic: performance.now() });

/**
 * Whether a tab has stayed open so long that the candidate must sign in again. The wall clock goes on while a computer sleeps, but it
 * can also be put forward, so it never ends a running exam by itself.
 * @param {Stored & Pick<import("./visit.js").Visit, "room" | "usedAt">} visit
 * @param {Clocks} now
 */
export async function isLeftOpen(visit, now) {
  const clock = visit.room?.attempt.isFrozen === false ? "monotonic" : "wall";
  return now[clock] - visit.usedAt[clock] > RESUMES_WITHIN_MS && isLongOver(visit, now.wall);
}

/**
 * After a sign-in, the exam that was open last opens by itself only if the node has listed it. A test that is over does not: its
 * receipt would hide her next one.
 * @param {Stored} visit
 */
export async function leaveUnlisted({ storage, session }) {
  const active = await storage.setting("active");
  if (active?.candidate !== session.candidate.id) return;
  if (session.sittings.some((each) => each.id === active.sitting.id && (!each.test || needsPaper(each)))) return;
  await storage.removeSettings(["active"]);
}
