// Times and numbers as people read them: in India's time zone whatever the phone's is, and in Latin digits, as on the exam page. Pure.
import { TIME_ZONE } from "../../../../node/web/js/india.js";

/**
 * @param {number} ms
 * @param {string} language
 * @param {Intl.DateTimeFormatOptions} options
 */
const inIndia = (ms, language, options) =>
  new Intl.DateTimeFormat([`${language}-IN-u-nu-latn`, "en-IN"], { timeZone: TIME_ZONE, ...options }).format(ms);

/**
 * @param {number} ms
 * @param {string} language
 */
export const dayOf = (ms, language) => inIndia(ms, language, { day: "numeric", month: "long", year: "numeric" });

/**
 * @param {number} ms
 * @param {string} language
 */
export function timeOf(ms, language) {
  const clock = `${inIndia(ms, "en", { hour: "numeric", minute: "2-digit" })} IST`.replace(/\s/gu, "\u00a0");
  return language === "ur" ? `${dayOf(ms, language)}، \u2066${clock}\u2069` : `${dayOf(ms, language)}, ${clock}`;
}

/** @param {number} count */
export const countOf = (count) => count.toLocaleString("en-IN");

/**
 * Marks with a proper minus sign.
 * @param {string} marks
 */
export const marksOf = (marks) => marks.replace("-", "−");

/**
 * Without the zeros at its end.
 * @param {string} decimal
 */
export const trimmed = (decimal) => (decimal.includes(".") ? decimal.replace(/\.?0*$/u, "") : decimal);

/**
 * The first words of a text that is longer than `most` characters.
 * @param {string} text
 * @param {number} most
 */
export function shortened(text, most) {
  const signs = [...text];
  if (signs.length <= most) return text;
  const space = signs.lastIndexOf(" ", most);
  return `${signs.slice(0, space > most / 2 ? space : most).join("")}…`;
}
