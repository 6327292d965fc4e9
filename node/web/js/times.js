// Days and hours as people read them, in the installation's zone.
import { isIndia, wallClock, zoneLabel } from "./zone.js";

/**
 * Whether two instants are on one day in the installation's zone.
 * @type {(one: number, other: number) => boolean}
 */
export const isSameDay = (one, other) => dayOf(one) === dayOf(other);

const dayOf = (/** @type {number} */ instant) => wallClock(instant).toLocaleDateString("en", { timeZone: "UTC" });

/**
 * The day and hour of an instant, with latin digits in every language.
 * @param {number} instant
 * @param {string} language
 */
export function dayAndHour(instant, language) {
  return formatted(instant, language, { day: "numeric", month: "long", year: "numeric" });
}

/**
 * The hour alone, as "17:19".
 * @param {number} instant
 */
export const hourOf = (instant) => formatted(instant, "en", {});

/**
 * The time in the installation's zone. It names that zone on a computer whose own clock shows another zone.
 * @param {number} instant
 * @param {string} language
 * @param {Intl.DateTimeFormatOptions} day
 */
function formatted(instant, language, day) {
  const written = (/** @type {Date} */ date, /** @type {string | undefined} */ timeZone) => date.toLocaleString(`${language}-IN-u-nu-latn`, {
    ...day, timeZone, hour: "2-digit", minute: "2-digit", hourCycle: "h23",
  });
  const text = written(wallClock(instant), "UTC");
  return text === written(new Date(instant), undefined) ? text : `${text} ${isIndia() ? "IST" : zoneLabel()}`;
}
