// Sealed papers leave this device once nobody here needs them, so that a school's computer does not fill up over the years.
import { needsPaper } from "./rules.js";

/**
 * Deletes all papers but those that the candidate still has to sit, and those of anybody's attempt that this device keeps.
 * @param {Pick<import("./visit.js").Visit, "storage" | "session" | "papersHere">} visit
 */
export async function forgetOldPapers({ storage, session, papersHere }) {
  const [hashes, attempts] = await Promise.all([storage.sealedHashes(), storage.attempts()]);
  const coming = session.sittings.filter(needsPaper);
  // A node that lacks a paper does not name it, and it may be any of those that are here.
  if (coming.some(({ sealed }) => !sealed)) return;
  const needed = new Set([...coming, ...attempts].map(({ sealed }) => sealed?.hash));
  const old = hashes.filter((hash) => !needed.has(hash));
  for (const hash of old) papersHere.delete(hash);
  if (old.length > 0) await storage.forgetSealed(old);
}
