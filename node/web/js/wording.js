// A test has other words than the board's exam: a slip for the admit card, the examiner for the board, and if it is unsupervised, no
// invigilator. Each language's file brings the replacements of class_words.json and test_words.json, which apply one after another.
import { reworded, speaker, textsOf } from "./words.js";

/**
 * @import {Say} from "./question/ask.js"
 * @typedef {"board" | "test" | "unsupervised"} Wording
 */

/** How many of a language's rewordings each wording applies. */
const LAYERS = { board: 0, test: 2, unsupervised: 3 };

/** Whether the exam server had only tests when it sent the document. */
export const HAS_ONLY_TESTS = globalThis.document?.documentElement?.dataset?.tests !== undefined;

/** @type {Map<Say, Partial<Record<Wording, Say>>>} */
const made = new Map();

/**
 * The same language in a wording.
 * @param {Say} say
 * @param {Wording} wording
 * @returns {Say}
 */
export function worded(say, wording) {
  const texts = textsOf.get(say);
  if (!texts || wording === "board") return say;
  const own = made.get(say) ?? {};
  made.set(say, own);
  own[wording] ??= speaker(texts.rewordings.slice(0, LAYERS[wording]).reduce(reworded, texts.words));
  return own[wording];
}
