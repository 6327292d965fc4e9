// What stands in the fields of questions and is no answer: a text that is too long, or a number that could be two. It is kept beside the
// answers, so that the candidate finds it again at the same question, also after a reload, and is told of it before handing in.

/**
 * @import {Draft} from "../question/ask.js"
 * @import {PlayedAttempt} from "./player.js"
 */

/**
 * Whether an item was answered in a later stay than this: at another device.
 * @param {Pick<PlayedAttempt, "answers">} attempt
 * @param {number} item
 * @param {number} stay
 */
export function isAnsweredSince({ answers }, item, stay) {
  const answer = answers.get(item);
  return (answer?.stay?.number ?? answer?.epoch ?? 0) > stay;
}

/**
 * What stands in the fields of an item; null where all of it is given. What a page of 0.8.0 kept of its typing counts until
 * something is answered.
 * @param {Pick<PlayedAttempt, "record" | "answers">} attempt
 * @param {number} item
 * @returns {Draft | null}
 */
export function draftOf({ record, answers }, item) {
  const draft = record.drafts?.[item];
  return draft && (draft.after ?? seqOf(answers, item)) === seqOf(answers, item) ? draft : null;
}

/**
 * @param {PlayedAttempt["answers"]} answers
 * @param {number} item
 */
const seqOf = (answers, item) => answers.get(item)?.seq ?? 0;

/**
 * The last write of each attempt's drafts.
 * @type {WeakMap<object, Promise<unknown>>}
 */
const writes = new WeakMap();

/**
 * Keeps it, if it is another than before. Resolves when the disk has it, also where an earlier call is still writing the same.
 * @param {Pick<PlayedAttempt, "record" | "keep">} attempt
 * @param {number} item
 * @param {Draft | null} draft
 */
export async function keepDraft(attempt, item, draft) {
  if (JSON.stringify(attempt.record.drafts?.[item] ?? null) !== JSON.stringify(draft)) {
    const drafts = { ...attempt.record.drafts };
    if (draft) drafts[item] = draft;
    else delete drafts[item];
    attempt.record.drafts = drafts;
    writes.set(attempt, attempt.keep());
  }
  await writes.get(attempt);
}

/**
 * The numbers, from 1, of the questions that have some.
 * @param {Pick<PlayedAttempt, "record" | "answers">} attempt
 * @param {{item: number}[]} places
 */
export const draftPlaces = (attempt, places) => places.flatMap(({ item }, at) => (draftOf(attempt, item) ? [at + 1] : []));
