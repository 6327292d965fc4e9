// From a sitting to an exam that can be shown: its attempt, and the paper as soon as it is here.
import { Attempt, attemptKey } from "../attempt/attempt.js";
import { titleOf } from "./rules.js";
import { waitForPaper } from "./wait_for_paper.js";

/**
 * @typedef {import("./visit.js").Visit} Visit
 * @typedef {import("./rules.js").Sitting} Sitting
 * @typedef {import("./wait_for_paper.js").Opened} Opened
 * @typedef {{attempt: Attempt, coming?: Promise<Opened | null>} & Partial<Opened>} Started
 */

/** A paper that takes longer is waited for in the exam, where the time is shown. */
const SOON_MS = 1_000;

/**
 * Starts or goes on with a sitting. One that was handed in comes without a paper: its receipt needs none. `coming` gives the paper
 * where it is not here yet.
 * @param {Visit} visit
 * @param {Pick<Sitting, "id" | "title" | "exam_title" | "sealed" | "test">} sitting
 * @param {{isMove?: boolean}} how
 * @returns {Promise<Started>}
 */
export async function openAttempt(visit, sitting, how) {
  const { storage, client, clock, session, unsent } = visit;
  const { candidate } = session;
  await unsent.handOver(attemptKey(candidate.id, sitting.id));
  const attempt = await Attempt.begin({ storage, client, clock, session }, sitting.id, how);
  const title = titleOf(sitting);
  const sealed = sitting.sealed ?? attempt.record.sealed;
  Object.assign(attempt.record, { title, sealed, name: candidate.name, roll: candidate.roll });
  await attempt.keep();
  // A page that is loaded anew goes on here.
  await storage.setSetting("active", { candidate: candidate.id, sitting: { id: sitting.id, title, sealed, test: sitting.test } });
  if (attempt.isSubmitted) return { attempt };
  const coming = waitForPaper(visit, attempt);
  // Where the candidate has gone meanwhile nobody hears what became of it.
  coming.catch(() => {});
  /** @type {Promise<null>} */
  const soon = new Promise((resolve) => setTimeout(resolve, SOON_MS, null));
  const opened = await Promise.race([coming, soon]);
  return { attempt, coming, ...opened };
}
