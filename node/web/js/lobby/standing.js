// Where a sitting stands for this candidate at one moment: the line that the lobby shows, and what it offers. Pure. It never promises a
// minute that the node would not give (protocol/src/deadline.rs).

/**
 * @typedef {import("./rules.js").Sitting} Sitting
 * @typedef {object} Standing
 * @property {"wait" | "begin" | "late" | "running" | "done" | "over"} mood
 * @property {string} line The name of its text.
 * @property {number} [at] The instant that it names.
 * @property {number} [count] The whole minutes that a start at the next possible moment gives.
 */

const minutesOf = (/** @type {number} */ ms) => Math.floor(ms / 60_000);

/**
 * @param {Sitting} sitting as the node told of it last, which may be a minute ago
 * @param {{now: number | null, isTimeUnsure: boolean}} time `now` is district time; null until a node has told it
 * @returns {Standing}
 */
export function standingOf(sitting, { now, isTimeUnsure }) {
  const { state, deadline } = sitting;
  if (state === "submitted") return { mood: "done", line: "handedIn" };
  if (state === "withdrawn") return { mood: "over", line: sitting.board?.cancelled ? "boardCancelled" : "withdrawn" };
  if (state === "started") {
    const isRunning = deadline && now !== null && !isTimeUnsure && now < deadline;
    return isRunning ? { mood: "running", line: "lineRunning", at: deadline } : { mood: "running", line: "begun" };
  }
  if (state === "closed") return { mood: "over", line: "lineOver" };
  if (isTimeUnsure) return { mood: "wait", line: "lineClock" };
  return now === null ? { mood: "wait", line: "lineUnknown" } : beforeStart(sitting, now);
}

/**
 * A sitting as it stands for somebody who comes out of its exam. No node may be there to tell that it has begun.
 * @param {Sitting} sitting
 * @param {{submitted?: unknown, deadline?: number}} attempt
 * @returns {Sitting}
 */
export const afterLeaving = (sitting, { submitted, deadline }) => ({ ...sitting, state: submitted ? "submitted" : "started", deadline });

/**
 * @param {Sitting} sitting
 * @param {number} now
 * @returns {Standing}
 */
function beforeStart({ opens, closes, duration_ms: durationMs, extra_ms: extraMs = 0, released, sealed, test }, now) {
  if (now >= closes) return { mood: "over", line: "lineOver" };
  if (test?.paused_until && now < test.paused_until) return { mood: "wait", line: "testPaused", at: test.paused_until };
  const windowMs = closes - Math.max(now, opens);
  const givenMs = Math.min(durationMs, windowMs) + extraMs;
  const count = minutesOf(givenMs);
  if (now < opens) return { mood: "wait", line: test ? "testOpens" : "lineOpens", at: opens, count };
  if (!released) return { mood: "wait", line: "lineUnreleased", count };
  if (!sealed) return { mood: "wait", line: "lineNoPaper", count };
  const at = Math.min(now + durationMs, closes) + extraMs;
  if (count < 2) return { mood: "late", line: "lineLast", at, count };
  return windowMs < durationMs ? { mood: "late", line: "lineLate", at, count } : { mood: "begin", line: "lineBegin", at, count };
}
