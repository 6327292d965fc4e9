// Numbers as people type them: a field for one, and what is meant by what stands in it. A node takes digits with a point alone.
import { h, setText } from "../dom.js";
import { NUMBER_CHARS_MAX, plainDigits } from "./response.js";

/** @import {ItemResponse} from "./response.js" */

/** What stood so long is an answer; what stood shorter was on the way to another. */
const SETTLED_MS = 2_000;

/** Digits in groups as in India (1,00,000) or elsewhere (100,000), with commas or spaces; within spaces the decimal sign may be a comma. */
const GROUPED = [
  /^[1-9]\d?(?:,\d\d)*,\d{3}(?:\.\d*)?$/u, /^[1-9]\d{0,2}(?:,\d{3})+(?:\.\d*)?$/u,
  /^[1-9]\d?(?: \d\d)* \d{3}(?:[.,]\d*)?$/u, /^[1-9]\d{0,2}(?: \d{3})+(?:[.,]\d*)?$/u,
];

/**
 * What digits with points, commas and spaces mean; undefined where that is no number. Where a comma can part groups, it does: 12,500 is 12500.
 * @param {string} digits
 */
function reading(digits) {
  if (/^(\d+\.?\d*|\.\d+)$/u.test(digits)) return digits;
  const isGrouped = GROUPED.some((each) => each.test(digits));
  if (isGrouped) return digits.includes(" ") ? digits.replace(/ /gu, "").replace(",", ".") : digits.replace(/,/gu, "");
  return /^(\d+,\d*|,\d+)$/u.test(digits) ? digits.replace(",", ".") : undefined;
}

/**
 * A typed number: {response} (null where nothing stands), or {invalid: true}. Digits of every medium, a typographic minus, a decimal comma and digits
 * in groups are taken.
 * @param {string} typed
 * @returns {{response?: {number: string} | null, invalid?: true}}
 */
export function number(typed) {
  // An Urdu keyboard has its own point and comma, and may add invisible direction marks.
  const latin = plainDigits(typed).replace(/[\u066b\u06d4]/gu, ".").replace(/[\u066c\u060c]/gu, ",").replace(/\p{Cf}/gu, "");
  const plain = latin.replace(/[−–]/gu, "-").replace(/\s+/gu, " ").trim();
  if (plain === "") return { response: null };
  const [, sign, digits] = /** @type {RegExpExecArray} */ (/^([+-]?) ?(.*)$/u.exec(plain));
  const found = reading(digits);
  return found && (sign + found).length <= NUMBER_CHARS_MAX ? { response: { number: sign + found } } : { invalid: true };
}

/**
 * Says how `typed` was understood, if somebody could expect another number. Where a point separates thousands, 10.000 means 10000.
 * @param {string} typed
 * @param {string} meant
 * @param {import("./ask.js").Say} say
 */
export function understoodAs(typed, meant, say) {
  if (/^[+-]?[1-9]\d{0,2}\.\d{3}$/u.test(meant)) return say("numberWithPoint", { number: String(Number(meant)) });
  return meant === typed.trim() ? "" : say("numberAs", { number: meant });
}

/**
 * The field. What is no number, or not one that is asked for, leaves the answer that stood before it.
 * @param {{name: string, say: import("./ask.js").Say, give: import("./ask.js").Give}} ask
 * @param {(number: string) => string} [objection] why a number is not one that is asked for; empty where it is
 */
export function numberInput({ name, say, give }, objection = () => "") {
  /** @type {ItemResponse | null} what counts where no number follows */
  let settled = null;
  /** @type {ItemResponse | null} */
  let given = null;
  let givenAt = 0;
  let isDraft = false;
  const told = h("p", { id: `${name}-error`, role: "status", hidden: true });

  /** @param {ReturnType<typeof number>} meant */
  function wordsOf({ invalid, response }) {
    return invalid ? say("notNumber") : response ? objection(response.number) : "";
  }

  function look() {
    const meant = number(input.value);
    const words = wordsOf(meant);
    const { response = null } = meant;
    isDraft = words !== "";
    const understood = response === null ? "" : understoodAs(input.value, response.number, say);
    setText(told, words || understood);
    told.hidden = !isDraft && understood === "";
    told.className = isDraft ? "error" : "hint";
    input.setAttribute("aria-invalid", String(isDraft));
    return response;
  }

  function typed() {
    const now = performance.now();
    if (now - givenAt > SETTLED_MS) settled = given;
    const response = look();
    given = isDraft ? settled : response;
    givenAt = now;
    give(given);
  }

  /** @type {HTMLInputElement} */
  const input = h("input", {
    type: "text", dir: "ltr", inputmode: "decimal", autocomplete: "off", "data-number": true, "aria-describedby": told.id, input: typed,
    // What stands there stays: a button below that is being pressed must not move.
    blur: () => {
      settled = given;
    },
  });

  /** @param {ItemResponse | null} response */
  function show(response) {
    input.value = response?.number ?? "";
    given = response;
    settled = response;
    look();
  }

  return {
    input, told, put: show, clear: () => show(null),
    /** @param {ItemResponse | null} response */
    set: (response) => {
      // What somebody types is newer.
      if (document.activeElement !== input && !isDraft) show(response);
    },
    draft: () => (isDraft ? { typed: input.value } : null),
    /** @param {import("./ask.js").Draft} draft */
    restore: ({ typed: before = "" }) => {
      input.value = before;
      typed();
    },
  };
}
