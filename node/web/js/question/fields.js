// What an item is answered with: the kinds that most papers have. The others are in kinds/, loaded where a paper has them.
// What a field is made for, and what it has, stands in ask.js.
import { loadAnew } from "../device/page_files.js";
import { h } from "../dom.js";
import { isBidirectional } from "./bidi.js";
import { numberInput } from "./number.js";
import { choice, choices } from "./response.js";
import { SMALL_SIGNS } from "./small_signs.js";
import { pageLanguage, voiceOf } from "./voice.js";

/**
 * @import {Field, FirstAsk} from "./ask.js"
 * @import {Choice, Item, Paper} from "./paper.js"
 * @import {ItemResponse} from "./response.js"
 */

/**
 * A text of the paper with its language, in the one asked for or else in the paper's own.
 * @template T
 * @param {Pick<Paper, "languages">} paper
 * @param {Record<string, T>} text by language
 * @param {string} language
 * @returns {{text: T | "", lang: string}}
 */
export function paperText(paper, text, language) {
  const lang = [language, ...paper.languages, ...Object.keys(text)].find((each) => text[each] !== undefined) ?? language;
  const found = text[lang] ?? "";
  return { text: found, lang: typeof found === "string" ? voiceOf(lang, found) : lang };
}

/**
 * Whether a paper needs what is in kinds/: it has formatted texts, formulas, right-to-left text, other kinds, or options in a fixed order.
 * @param {Pick<Paper, "items">} paper
 */
export function isRich({ items }) {
  const isPlain = (/** @type {Item} */ { kind, body, stimulus, is_fixed: isFixed }) => {
    const options = kind === "number" ? [] : kind.choice ?? kind.choices;
    return options?.every((option) => !option.body && !option.is_fixed) && !body && stimulus == null && !isFixed;
  };
  if (!items.every(isPlain)) return true;
  const texts = JSON.stringify(items);
  return SMALL_SIGNS.test(texts) || isBidirectional(texts);
}

/**
 * What shows a paper that is rich; null for others.
 * @param {Paper} paper
 */
export const kindsFor = (paper) => (isRich(paper) ? import("./kinds/question.js").catch(loadAnew) : null);

/**
 * The field for one of the first kinds; undefined for another.
 * @param {FirstAsk} ask
 * @returns {Field | undefined}
 */
export function firstField(ask) {
  const { kind, say } = ask;
  if (kind === "number") return numberField(ask);
  if (kind.choice) {
    return optionsField(ask, kind.choice, { kind: "choice", prompt: say("chooseOne"), respond: ([id]) => choice(id) });
  }
  if (kind.choices) return optionsField(ask, kind.choices, { kind: "choices", prompt: say("chooseAny"), respond: choices });
  return undefined;
}

/**
 * Disables or gives back.
 * @param {Iterable<{disabled: boolean}>} inputs
 */
export const freezeAll = (inputs) => (/** @type {boolean} */ isFrozen) => {
  for (const input of inputs) input.disabled = isFrozen;
};

/**
 * An input with what names it. A screen reader takes the voice from the input, so the whole line has the words' language.
 * @param {HTMLInputElement} input
 * @param {HTMLElement} said
 */
export const optionLine = (input, said) => h("label", { class: "option", lang: said.lang }, input, said);

/**
 * Options, each in a line. `respond` makes the response of the chosen ones; `type` is theirs where it is not the kind's.
 * @template {Choice} Option
 * @param {Pick<FirstAsk, "name" | "give" | "show"> & {list: (options: Option[]) => Option[]}} ask
 * @param {Option[]} options
 * @param {{kind: string, prompt: string, respond: (chosen: number[]) => ItemResponse | null, type?: string}} how
 * @returns {Field & {inputs: HTMLInputElement[]}}
 */
export function optionsField({ name, list, show, give }, options, { kind, prompt, respond, type }) {
  const changed = () => give(respond(inputs.filter((input) => input.checked).map((input) => Number(input.dataset.option))));
  /** @type {HTMLInputElement[]} */
  const inputs = [];
  const elements = list(options).map((option) => {
    const shape = type ?? (kind === "choice" ? "radio" : "checkbox");
    const input = h("input", { type: shape, name, "data-option": option.id, change: changed });
    inputs.push(input);
    return optionLine(input, show(option));
  });
  const set = (/** @type {ItemResponse | null} */ response) => {
    const chosen = response?.choices ?? [response?.choice];
    for (const input of inputs) input.checked = chosen.includes(Number(input.dataset.option));
  };
  return { kind, prompt, elements, inputs, set, clear: () => set(null), freeze: freezeAll(inputs) };
}

/**
 * @param {Pick<FirstAsk, "name" | "say" | "label" | "isInline" | "give" | "paper" | "language">} ask
 * @returns {Field}
 */
function numberField(ask) {
  const { say, label, isInline } = ask;
  const { input, minus, told, ...field } = numberInput(ask);
  const words = h("span", { class: isInline && "unseen" }, label ?? say("typeNumber"));
  told.lang = pageLanguage();
  const signed = [h("label", { class: isInline ? "inline" : "number", lang: !label && told.lang }, words, input), minus];
  return {
    ...field, kind: "number", elements: isInline ? [...signed, told] : [h("div", { class: "signed" }, signed), told],
    freeze: freezeAll([input, minus]),
  };
}
