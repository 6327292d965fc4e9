// The practice's question to type is the exam's own field, with a line below that judges the keyboard.
import { typingLine } from "../device/typing_trial.js";

/** @import {Asked, Field} from "../question/ask.js" */

/**
 * The same field; one for a text gets the line.
 * @param {Field} field
 * @param {Asked} asked
 * @returns {Field}
 */
export function withTypingLine(field, { language, say }) {
  /** @type {unknown[]} */
  const nested = [field.elements];
  const input = nested.flat(Infinity).map((each) => each instanceof Element && each.querySelector("[data-text]")).find(Boolean);
  if (!(input instanceof HTMLInputElement)) return field;
  const { line, judge } = typingLine(input, language, say);
  return {
    ...field, elements: [field.elements, line],
    set: (response) => {
      field.set(response);
      judge();
    },
    clear: () => {
      field.clear();
      judge();
    },
  };
}
