// The page's texts in three languages, and times in the installation's zone. All are loaded at once: the node may be gone later.

export const LANGUAGES = { en: "English", hi: "हिन्दी", mr: "मराठी" };

/** @type {Record<string, Record<string, string>>} */
const texts = Object.fromEntries(await Promise.all(Object.keys(LANGUAGES).map(async (code) => [code, await (await fetch(`/hall/files/${code}.json`)).json()])));
const root = document.documentElement;
// On one PC the document brings a class's words, which node/web/js/words.js describes.
for (const [code, words] of root.dataset.classWords ? Object.entries(texts) : []) {
  const { phrases, texts: whole } = JSON.parse(root.dataset.classWords ?? "")[code];
  const pattern = new RegExp(Object.keys(phrases).join("|"), "gu");
  for (const key of Object.keys(words)) words[key] = whole[key] ?? words[key].replace(pattern, (found) => phrases[found]);
}
root.lang = [localStorage.getItem("hall-language"), ...navigator.languages].map((code) => code?.slice(0, 2)).find((code) => code && code in texts) ?? "en";

/** @param {string} code */
export function setLanguage(code) {
  root.lang = code;
  localStorage.setItem("hall-language", code);
}

/**
 * The value `n` also chooses the singular.
 * @param {string} key
 * @param {Record<string, unknown>} values
 */
export function t(key, values = {}) {
  const text = (values.n === 1 && texts[root.lang][`${key}.one`]) || texts[root.lang][key];
  return (text ?? key).replace(/\{(\w+)\}/gu, (_, name) => String(values[name] ?? ""));
}

const INDIAS_OFFSETS = "0:19800";
let offsets = localStorage.getItem("hall-offsets") ?? INDIAS_OFFSETS;

/**
 * Takes the zone's offsets from a node's response, which gives them unless it is India's. The browser's own rules may be years old.
 * @param {Headers} headers
 */
export function noteZone(headers) {
  const listed = headers.has("Pariksha-Zone") ? headers.get("Pariksha-Offsets") : INDIAS_OFFSETS;
  if (!listed || listed === offsets) return;
  offsets = listed;
  localStorage.setItem("hall-offsets", offsets);
}

/** A date whose time in UTC is what the zone's clocks show. @param {number} ms */
function wallClock(ms) {
  const changes = offsets.split(",").map((change) => change.split(":").map(Number)).reverse();
  const [, offset] = changes.find(([since]) => since * 1000 <= ms) ?? changes[0];
  return new Date(ms + offset * 1000);
}

/** @param {number} ms */
export const seconds = (ms) => wallClock(ms).toLocaleTimeString("en-GB", { timeZone: "UTC" });
/** @param {number} ms */
export const clock = (ms) => seconds(ms).slice(0, 5);
/** @param {number} ms */
export const day = (ms) => wallClock(ms).toLocaleDateString(`${root.lang}-IN-u-nu-latn`, { dateStyle: "long", timeZone: "UTC" });
/** A minute that has begun counts. @param {number} ms */
export const minutes = (ms) => Math.ceil(ms / 60_000);
/** Such as 5 min, or 1 min 30 s. @param {number} ms */
export function duration(ms) {
  const all = Math.round(ms / 1_000);
  const [n, rest] = [Math.floor(all / 60), all % 60];
  return [(n || !rest) && t("minutes", { n }), rest && t("seconds", { n: rest })].filter(Boolean).join(" ");
}
/** @param {string} code */
export const languageName = (code) => new Intl.DisplayNames(root.lang, { type: "language" }).of(code) ?? code;
/** Such as 1:15:53. @param {number} ms */
export const countdown = (ms) => `${Math.max(0, Math.floor(ms / 3_600_000))}:${new Date(Math.max(0, ms)).toISOString().slice(14, 19)}`;
/** A Marathi keyboard types Devanagari digits. @param {string} text */
export const latinDigits = (text) => text.replace(/[०-९]/gu, (digit) => String(digit.charCodeAt(0) - 0x966));
