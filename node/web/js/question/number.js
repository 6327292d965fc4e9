// Numbers as people type them: a field for one, and what is meant by what stands in it. A node takes digits with a point alone.
import { plainDigits } from "../digits.js";
import { button, h, setText } from "../dom.js";
import { NUMBER_CHARS_MAX } from "./response.js";
import { pageLanguage } from "./voice.js";

/** @import {ItemResponse} from "./response.js" */

/** What stood so long is an answer; what stood shorter was on the way to another. */
const SETTLED_MS = 2_000;

/** The languages that write a decimal comma. tests/numbers.json keeps this grammar equal to the importer's. */
export const COMMA_LANGUAGES = "af az be bg bs ca cs da de el es et eu fi fr gl hr hu hy id is it ka kk lt lv mk nb nl nn no pl pt ro ru sk sl sq sr sv tr uk uz vi";

/** @param {string} language */
export const signOf = (language) => (COMMA_LANGUAGES.split(" ").includes(language) ? "," : ".");

/** @param {string} sign */
const otherThan = (sign) => (sign === "." ? "," : ".");

/** Digits in groups as in India (1 00 000) or elsewhere (100 000), or in none. */
const WHOLE = /^(\d*|[1-9]\d?( \d\d)* \d{3}|[1-9]\d{0,2}( \d{3})+)$/u;

/**
 * What digits mean if only `sign` may stand before decimal places; undefined where that is no number.
 * @param {string} digits
 * @param {string} sign
 */
function reading(digits, sign) {
  const [whole, ...places] = digits.split(sign);
  const spaced = whole.includes(" ") ? whole : whole.replaceAll(otherThan(sign), " ");
  const plain = [spaced.replaceAll(" ", ""), ...places].join(".");
  return WHOLE.test(spaced) && /^(\d+\.?\d*|\.\d+)$/u.test(plain) ? plain : undefined;
}

/**
 * A typed number: {response} (null where nothing stands), or {invalid: true}. Digits of every medium, a typographic minus, a decimal comma and digits
 * in groups are taken. The decimal `sign` decides only where there are two readings, as for 3,142.
 * @param {string} typed
 * @returns {{response?: {number: string} | null, invalid?: true}}
 */
export function number(typed, sign = ".") {
  // An Urdu keyboard has its own point and comma, and may add invisible direction marks.
  const latin = plainDigits(typed).replace(/[\u066b\u06d4]/gu, ".").replace(/[\u066c\u060c]/gu, ",").replace(/\p{Cf}/gu, "");
  const plain = latin.replace(/[−–]/gu, "-").replace(/\s+/gu, " ").trim();
  if (plain === "") return { response: null };
  const [, minus, digits] = /** @type {RegExpExecArray} */ (/^([+-]?) ?(.*)$/u.exec(plain));
  const found = reading(digits, sign) ?? reading(digits, otherThan(sign));
  return found && (minus + found).length <= NUMBER_CHARS_MAX ? { response: { number: minus + found } } : { invalid: true };
}

/**
 * Says how `typed` was understood, if somebody could expect another number. If it has a second reading, that is named too.
 * @param {string} typed
 * @param {string} meant
 * @param {import("./ask.js").Say} say
 */
export function understoodAs(typed, meant, say, sign = ".") {
  const other = number(typed, otherThan(sign)).response?.number ?? meant;
  const shown = (/** @type {string} */ one) => one.replace(".", sign);
  if (other !== meant) return say("numberOr", { number: shown(String(Number(meant))), other: shown(String(Number(other))) });
  return shown(meant) === typed.trim() ? "" : say("numberAs", { number: shown(meant) });
}

/**
 * The key that gives a number the other sign. An iPhone's decimal keypad has no minus, so the style shows this on every touch screen.
 * @param {HTMLInputElement} input
 * @param {import("./ask.js").Say} say
 */
function minusKey(input, say) {
  const press = () => {
    input.value = input.value.replace(/^\s*([-−–])?\+?/u, (_, minus) => (minus ? "" : "-"));
    input.focus();
    input.dispatchEvent(new Event("input", { bubbles: true }));
  };
  // The field keeps the focus, so that the keypad stays open.
  const mousedown = (/** @type {Event} */ event) => event.preventDefault();
  return button("minus", "+/−", press, { class: "minus", dir: "ltr", lang: pageLanguage(), "aria-label": say("otherSign"), mousedown });
}

/**
 * The field. What is no number, or not one that is asked for, leaves the answer that stood before it.
 * @param {Pick<import("./ask.js").FirstAsk, "name" | "say" | "give" | "paper" | "language">} ask
 * @param {(number: string) => string} [objection] why a number is not one that is asked for; empty where it is
 */
export function numberInput({ name, say, give, paper: { languages }, language }, objection = () => "") {
  const sign = signOf(languages.includes(language) ? language : languages[0]);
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
    const meant = number(input.value, sign);
    const words = wordsOf(meant);
    const { response = null } = meant;
    isDraft = words !== "";
    const understood = response === null ? "" : understoodAs(input.value, response.number, say, sign);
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
    input.value = response?.number?.replace(".", sign) ?? "";
    given = response;
    settled = response;
    look();
  }

  return {
    input, minus: minusKey(input, say), told, put: show, clear: () => show(null),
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
