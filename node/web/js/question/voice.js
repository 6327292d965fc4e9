// Which voice a screen reader needs. An English voice passes over Devanagari in silence; Hindi and Marathi voices read Latin letters.

/** The language of the page's own texts. */
export const pageLanguage = () => globalThis.document?.documentElement.lang ?? "en";

/**
 * The language of a text that the paper calls `language`. Papers "in English" have Marathi in them too.
 * @param {string} language
 * @param {string} text
 */
export function voiceOf(language, text) {
  if (language !== "en" || !/\p{Script=Devanagari}/u.test(text)) return language;
  const count = (/** @type {RegExp} */ letters) => text.match(letters)?.length ?? 0;
  if (count(/[a-z]/giu) > count(/\p{Script=Devanagari}/gu)) return language;
  return pageLanguage() === "hi" ? "hi" : "mr";
}

/**
 * The language of a name that has words of the page, and words of the paper in `language`.
 * @param {string} language
 */
export const mixedVoice = (language) => (language === "en" ? pageLanguage() : language);
