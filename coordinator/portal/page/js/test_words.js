// The page's texts for somebody who has only tests, and so a slip and an examiner instead of an admit card and a board.
import { reworded, speaker } from "../../../../node/web/js/words.js";

/** @type {Map<string, import("../../../../node/web/js/question/ask.js").Say>} */
const loaded = new Map();

/** @param {string} name */
const fetchTexts = async (name) => (await fetch(new URL(`../../locales/${name}.json`, import.meta.url))).json();

/**
 * Returns the function that gives those texts. Throws if they cannot be fetched.
 * @param {string} language
 */
export async function testSpeakerOf(language) {
  const known = loaded.get(language);
  if (known) return known;
  const [words, changes] = await Promise.all([language, "class_words"].map(fetchTexts));
  // The telephone is still the board's, so it must not be called the examiner's.
  const say = speaker({ ...reworded(words, changes[language]), "contact.title": words["contact.plain"] });
  loaded.set(language, say);
  return say;
}
