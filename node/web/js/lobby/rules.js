// What the lobby decides. Pure: time and chance come in as arguments.
export { dayAndHour, hourOf, isSameDay } from "../times.js";

/** Sealed papers of a hall are fetched over so long while the opening is far. */
const SPREAD_MS = 60_000;
/** When less is left until the opening, the paper is fetched at once. */
const NEAR_MS = 120_000;

/**
 * @typedef {object} Sitting
 * @property {number} id
 * @property {string} title
 * @property {string} [exam_title] Of the exam that it is a sitting of.
 * @property {"waiting" | "open" | "started" | "submitted" | "closed" | "withdrawn"} state
 * @property {number} opens District time, as are all instants.
 * @property {number} closes
 * @property {number} duration_ms Without extra time.
 * @property {number} [extra_ms] What the registration and the board give this candidate.
 * @property {number | null} [deadline] Once started.
 * @property {boolean} released
 * @property {Sealed | null} [sealed]
 * @property {Board} [board]
 * @property {number} [reserve_of] The sitting whose place it takes, with another paper.
 * @property {Test} [test] Absent in the board's exam.
 */
/** @typedef {{unsupervised: boolean, questions: number | null, penalty?: string, paused_until?: number}} Test */
/**
 * @typedef {{id: number, item: number | null, text: string, translations: Record<string, string>}} Notice
 * @typedef {{cancelled: boolean, moved: boolean, late_ms: number, more_ms: number, reason: string, notices: Notice[]}} Board
 *   What the examination board has changed. All times include it.
 */
/** @typedef {{url: string, bytes: number, hash: string}} Sealed Where a sealed paper is, and what it must be. */
/**
 * @typedef {object} Candidate What the registration tells of who signed in.
 * @property {number} id
 * @property {string} name
 * @property {string} roll
 * @property {number} district
 * @property {string} [centre]
 * @property {boolean} [photo] Whether the node has one.
 * @property {string[]} [needs] What the registration grants them.
 * @property {string} [medium] The code of the language in which their questions open. A paper may lack it.
 * @property {string[]} [electives]
 */
/**
 * @typedef {object} Session
 * @property {string} token
 * @property {Candidate} candidate
 * @property {{name: string, url: string}[]} nodes
 * @property {Sitting[]} sittings
 * @property {boolean} confirmed Whether the candidate said that it is them.
 * @property {import("../device/last_sign_in.js").SignInNote} [signIn] Absent if a page of 0.8.0 or earlier stored the session.
 * @property {{language?: string, isForOneTest: boolean}} [link] Present if a link signed her in.
 * @property {string} [marksUrl] The portal's address.
 */

/**
 * What a sitting is called. Two exams may each have a sitting "Morning", whereas a test is known by its own title.
 * @param {Pick<Sitting, "title" | "exam_title" | "test">} sitting
 */
export const titleOf = ({ title, exam_title: exam, test }) => (exam && !test ? `${exam}: ${title}` : exam || title);

/**
 * Whether the sealed paper of a sitting is still needed at this device.
 * @param {Pick<Sitting, "state">} sitting
 */
export const needsPaper = ({ state }) => state === "waiting" || state === "open" || state === "started";

/**
 * The test that the start screen shows first: the one that runs, is open or opens next, and else the last one.
 * @param {Sitting[]} sittings the earliest first
 * @returns {Sitting | undefined}
 */
export function mostUrgent(sittings) {
  const first = (/** @type {string} */ wanted) => sittings.find(({ state, test }) => state === wanted && !test?.paused_until);
  return first("started") ?? first("open") ?? first("waiting") ?? sittings.find(needsPaper) ?? sittings.at(-1);
}

/**
 * The wording of a screen about these sittings; undefined if there are none.
 * @param {Pick<Sitting, "test">[]} sittings
 * @returns {import("../wording.js").Wording | undefined}
 */
export function wordingOf(sittings) {
  if (sittings.length === 0) return undefined;
  if (!sittings.every(({ test }) => test)) return "board";
  return sittings.some(({ test }) => test?.unsupervised) ? "unsupervised" : "test";
}

/**
 * The milliseconds that a device lets pass before it fetches the papers, so that a hall does not ask at once.
 * @param {number} opensInMs Until the first opening; Infinity where there is none.
 * @param {() => number} [random]
 */
export function paperDelay(opensInMs, random = Math.random) {
  return opensInMs < NEAR_MS ? 0 : random() * SPREAD_MS;
}
