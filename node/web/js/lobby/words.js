// What is said of a problem in the lobby, where the page tries again by itself.
import { reaction } from "../district/problems.js";

/** What is awaited has words of its own. */
const AWAITED = ["not-open", "not-released", "no-paper", "clock-unconfirmed", "unlock-needed", "lock-needed"];

/**
 * The words for a problem: its own where something is awaited or the candidate must act, else that it is tried again.
 * @param {import("./visit.js").Visit} visit
 * @param {import("../district/problems.js").Problem} problem
 */
export function waitingWords(visit, problem) {
  const isOwn = AWAITED.includes(problem.slug) || reaction(problem) === "stop";
  return isOwn ? visit.explain(problem) : visit.say("askedAgain");
}
