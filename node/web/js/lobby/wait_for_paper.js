// The paper of an attempt that runs, opened, however long it takes to come: the exam may have begun at another node, and the paper
// not be here yet. What is missing is asked for until it is there.
import { openPaperOf } from "../attempt/open_paper.js";
import { findSealed } from "../attempt/paper_source.js";
import { tokenOf } from "../attempt/stay.js";
import { bring } from "../device/page_files.js";
import { sebProof } from "../device/seb.js";
import { Problem, backOff, reaction } from "../district/problems.js";
import { isRich, kindsFor } from "../question/fields.js";
import { wait } from "../waiting.js";

/**
 * @typedef {import("./visit.js").Visit} Visit
 * @typedef {import("./rules.js").Sealed} Sealed
 * @typedef {import("../attempt/attempt.js").Attempt} Attempt
 * @typedef {Awaited<ReturnType<typeof opened>>} Opened
 */

/**
 * The paper, with what shows one that is not plain; null where the attempt was left before. Throws what waiting does not heal.
 * @param {Visit} visit
 * @param {Attempt} attempt
 * @returns {Promise<Opened | null>}
 */
export async function waitForPaper(visit, attempt) {
  for (let tries = 1; !attempt.isStopped; tries += 1) {
    try {
      return await opened(visit, attempt);
    } catch (problem) {
      const isAwaited = problem instanceof Problem && ["retry", "other-node"].includes(reaction(problem));
      if (!isAwaited) throw problem;
      await wait(backOff(tries, problem));
    }
  }
  return null;
}

/**
 * @param {Visit} visit
 * @param {Attempt} attempt
 */
async function opened(visit, attempt) {
  const { record } = attempt;
  record.sealed ??= await findSealed(visit.client, visit.session.token, record.sitting);
  if (!record.key) await askKey(attempt);
  const paper = await openPaperOf(visit.storage, (/** @type {Sealed} */ sealed) => visit.fetchSealed(sealed), record);
  // A module that fails to come once never comes again.
  if (isRich(paper)) await bring("js/question/kinds/question.js");
  return { paper, kinds: await kindsFor(paper) };
}

/**
 * A node that had not heard of the release gave no key with the start.
 * @param {Attempt} attempt
 */
async function askKey({ client, record }) {
  const { key } = await client.json("POST", `sittings/${record.sitting}/start`, { token: tokenOf(record), body: await sebProof() });
  if (!key) throw new Problem({ slug: "not-released" });
  record.key = key;
}
