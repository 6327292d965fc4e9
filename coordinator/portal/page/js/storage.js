// What the page keeps. All that is a candidate's ends with the tab, because phones are shared. A browser may refuse to keep anything.

const LANGUAGE = "pariksha-portal-language";

/**
 * @template Result
 * @param {() => Result} use
 */
function tried(use) {
  try {
    return use();
  } catch {
    return null;
  }
}

/**
 * What this tab has kept; null if nothing.
 * @param {string} name
 * @returns {any}
 */
export const kept = (name) => tried(() => JSON.parse(sessionStorage.getItem(name) ?? "null"));

/**
 * Keeps a value for this tab; null removes it. Where there is no room, the old value goes too.
 * @param {string} name
 * @param {unknown} value
 */
export function keep(name, value) {
  tried(() => {
    sessionStorage.removeItem(name);
    if (value !== null) sessionStorage.setItem(name, JSON.stringify(value));
  });
}

export const forgetAll = () => tried(() => sessionStorage.clear());

/** The language that somebody chose on this device. */
export const keptLanguage = () => tried(() => localStorage.getItem(LANGUAGE));

/** @param {string} language */
export const keepLanguage = (language) => tried(() => localStorage.setItem(LANGUAGE, language));
