// Times and numbers as people read them: in the installation's time zone whatever the phone's is, and in Latin digits, as on the exam page.
import { isIndia, wallClock, zoneLabel } from "../../../../node/web/js/zone.js";

/**
 * How each language says a time, and its parts of the day by their first hour. Browsers write "pm" in all of them.
 * The hours after midnight are "early morning", because "night" would be read as the end of that date.
 * @type {Record<string, {pattern: string, india: string, parts: Record<number, string>}>}
 */
const CLOCKS = {
  en: { pattern: "{day}, {clock}\u00a0{part}", india: "\u00a0IST", parts: { 0: "am", 12: "pm" } },
  mr: { pattern: "{day}, {part}\u00a0{clock}", india: " (भारतीय\u00a0वेळ)", parts: { 0: "पहाटे", 6: "सकाळी", 12: "दुपारी", 17: "सायंकाळी", 20: "रात्री" } },
  hi: { pattern: "{day}, {part}\u00a0{clock}", india: " (भारतीय\u00a0समय)", parts: { 0: "तड़के", 5: "सुबह", 12: "दोपहर", 16: "शाम", 20: "रात" } },
  ur: { pattern: "{day}، {part}\u00a0{clock}", india: " (ہندوستانی\u00a0وقت)", parts: { 0: "علی الصبح", 5: "صبح", 12: "دوپہر", 16: "شام", 20: "رات" } },
};

/**
 * @param {number} ms
 * @param {string} language
 * @param {string} [offsets] those of the installation's zone, unless they are given
 */
export const dayOf = (ms, language, offsets) =>
  wallClock(ms, offsets).toLocaleDateString([`${language}-IN-u-nu-latn`, "en-IN"], { timeZone: "UTC", day: "numeric", month: "long", year: "numeric" });

/**
 * @param {number} ms
 * @param {string} language
 */
export function timeOf(ms, language) {
  const { pattern, india, parts } = CLOCKS[language] ?? CLOCKS.en;
  const [hours, minutes] = wallClock(ms).toLocaleTimeString("en-GB", { timeZone: "UTC" }).split(":");
  const hour = Number(hours);
  const part = parts[Math.max(...Object.keys(parts).map(Number).filter((first) => first <= hour))];
  const clock = `${hour % 12 || 12}:${minutes}`;
  const zone = isIndia() ? india : ` ${zoneLabel()}`;
  return pattern.replace("{day}", dayOf(ms, language)).replace("{part}", part).replace("{clock}", clock) + zone;
}

/** @param {number} count */
export const countOf = (count) => count.toLocaleString("en-IN");

/**
 * Marks with a proper minus sign.
 * @param {string} marks
 */
export const marksOf = (marks) => marks.replace("-", "−");

/**
 * With at most two places. Rounding gives nobody 100 or 0.
 * @param {string} percentile
 */
export function percentileOf(percentile) {
  const exact = Number(percentile);
  return String(exact === 100 ? exact : Math.min(Math.max(Math.round(exact * 100), 1), 9_999) / 100);
}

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
