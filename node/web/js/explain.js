// What a candidate is told of a problem. Pure.
import { dayAndHour } from "./times.js";

/** @typedef {import("./question/ask.js").Say} Say */

/** What the page has words of its own for; of other problems the node's English ones are shown, for the invigilator. */
const WORDS = {
  "not-open": "waitsOpen", "not-released": "waitsRelease", "no-paper": "waitsPaper", "clock-unconfirmed": "waitsClock", closed: "closed", "open-elsewhere": "openElsewhere",
  "unlock-needed": "unlockNeeded", "lock-needed": "lockNeeded", withdrawn: "withdrawn", "other-exam-open": "otherExamOpen", busy: "tooMany", "too-many-requests": "tooMany",
  "not-ready": "serverNotReady", stopping: "serverNotReady", "disk-full": "serverNotReady", "too-slow": "noAnswer", "not-registered": "notRegistered",
  "board-day": "otherExamDay",
};

/**
 * Whether a sealed paper did not open; the class is among the parts.
 * @param {any} error
 */
export const isSealedError = (error) => error?.name === "SealedError";

/**
 * A problem in the candidate's words. What nobody foresaw is told as that, and in full to the console only.
 * @param {Say} say
 * @param {any} problem
 * @param {{isInExam: boolean, language?: string}} where
 * @returns {string}
 */
export function explained(say, problem, { isInExam, language = "en" }) {
  if (isSealedError(problem)) return say("cannotOpenPaper");
  if (problem.slug === "unreachable") return say(isInExam ? "offline" : "noAnswer");
  if (problem.body?.paused_until) return say("testPaused", { time: dayAndHour(problem.body.paused_until, language) });
  /** @type {Record<string, string>} */
  const words = WORDS;
  if (words[problem.slug]) return say(words[problem.slug], problem.body ?? {});
  if (problem.slug && problem.detail) return say("serverRefused", { detail: problem.detail });
  console.error(problem);
  return say("fault");
}
