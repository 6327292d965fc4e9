// The texts of the page. Those of a language are one file, made of locales/<language>/*.json when the node is built; what a
// language lacks fails that build. A language is fetched once; `{name}` in a text is replaced.
import { RTL } from "./direction.js";
import { unreachable } from "./district/problems.js";

/** @import {Say} from "./question/ask.js" */

/** @type {Record<string, string>} */
export const NAMES = { en: "English", hi: "हिन्दी", mr: "मराठी", ur: "اردو" };

/** On one PC the document brings class_words.json, and otherwise this is undefined. */
export const CLASS_WORDS = globalThis.document?.documentElement?.dataset?.classWords;

/** @type {Map<string, Say>} */
const loaded = new Map();
/**
 * The texts of each language that is loaded, with what a test replaces in them (wording.js).
 * @type {Map<Say, {words: Record<string, string>, rewordings: Parameters<typeof reworded>[1][]}>}
 */
export const textsOf = new Map();

/**
 * The function that gives texts in a language, fetched where it was not yet. Throws a Problem where that does not work.
 * @param {string} language
 */
export async function speakerOf(language) {
  const known = loaded.get(language);
  if (known) return known;
  const { href } = new URL(`../locales/${language}.json`, import.meta.url);
  // What was damaged on the way is kept there, and asked for at an address that no cache has seen.
  const file = (await wordsAt(href)) ?? (await wordsAt(`${href}?${Date.now()}`));
  if (!file) throw unreachable();
  const { rewordings = [], ...words } = file;
  const say = speaker(CLASS_WORDS ? reworded(words, JSON.parse(CLASS_WORDS)[language]) : words);
  loaded.set(language, say);
  textsOf.set(say, { words, rewordings });
  return say;
}

/**
 * Replaces some texts as a whole, and phrases in all the others. Where several phrases begin at one place, the longest counts.
 * @param {Record<string, string>} words
 * @param {Record<"phrases" | "texts", Record<string, string>>} own
 */
export function reworded(words, { phrases, texts }) {
  const pattern = new RegExp(Object.keys(phrases).sort((one, other) => other.length - one.length).join("|"), "gu");
  return Object.fromEntries(Object.entries(words).map(([name, text]) => [name, texts[name] ?? text.replace(pattern, (found) => phrases[found])]));
}

/** @param {string} url */
async function wordsAt(url) {
  const response = await fetch(url).catch(() => null);
  const words = response?.ok ? await response.json().catch(() => null) : null;
  return words?.signIn ? words : null;
}

/**
 * The function that gives these texts.
 * @param {Record<string, string>} words
 * @returns {(name: string, values?: Record<string, any>) => string}
 */
export function speaker(words) {
  return (name, values = {}) => words[name].replace(/\{(\w+)\}/gu, (_, key) => {
    const value = values[key] ?? "";
    // A name, a time or "-5" keeps its own direction within a sentence of the other.
    return typeof value === "string" && RTL.test(words[name] + value) ? `\u2068${value}\u2069` : String(value);
  });
}
