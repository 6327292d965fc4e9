// Leaving the device to whoever sits there next.
import { Attempt, attemptKey } from "../attempt/attempt.js";
import { unreported } from "../attempt/uncounted.js";

/**
 * The candidate's attempts that were handed in, and have answers here that do not count: signing out waits until the invigilator knows.
 * @param {import("./visit.js").Visit} visit
 */
export async function unreportedAttempts(visit) {
  const attempts = [];
  for (const { id, state } of visit.session.sittings) {
    const attempt = await Attempt.kept(visit, id);
    const isOver = state === "submitted" || attempt?.isSubmitted;
    if (attempt && isOver && unreported(attempt.answers.values()).length > 0) attempts.push(attempt);
  }
  return attempts;
}

/**
 * Forgets who signed in, with what was handed in; gives whether it did. Nothing goes that the district lacks: neither an answer that
 * waits nor a submission without a receipt. Whether the rest is over, or went on at another device, left_answers.js asks afterwards.
 * @param {import("./visit.js").Visit} visit
 */
export async function signOut({ storage, unsent, session: { candidate: { id }, sittings } }) {
  const keys = sittings.map((sitting) => attemptKey(id, sitting.id));
  // What waits for a sitting that is no longer the candidate's keeps nobody here: left_answers.js goes on with it.
  const rows = await Promise.all(keys.map((key) => storage.rows(key)));
  if (unsent.count > 0 || rows.flat().length > 0) return false;
  const kept = await Promise.all(keys.map((key) => storage.attempt(key)));
  if (kept.some((record) => record?.sealedAt != null && !record.submitted)) return false;
  const over = sittings.filter(({ state }) => state === "submitted");
  for (const key of over.map((sitting) => attemptKey(id, sitting.id))) {
    // It may have been refused only now: then the sign-in form tells of it.
    if (unreported(await storage.answers(key)).length > 0) continue;
    // A disk that fails keeps nobody here.
    await storage.forgetAttempt(key).catch((error) => console.error(error));
  }
  await storage.removeSettings(["session", "active"]);
  return true;
}
