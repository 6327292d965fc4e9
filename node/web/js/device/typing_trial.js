// Says under a field whether the keyboard writes the candidate's language, and what to do if not. For the check and the practice.
import { h, setText } from "../dom.js";
import { typingVerdict } from "./typing_rules.js";

/** Nothing is said between two keys. */
const PAUSE_MS = 700;

/**
 * The line that follows what is typed into a field.
 * @param {HTMLInputElement} input
 * @param {string} language of the sample that is to be typed
 * @param {import("../question/ask.js").Say} say
 */
export function typingLine(input, language, say) {
  const line = h("p", { role: "status" });
  let timer = 0;
  const judge = () => {
    const verdict = typingVerdict(input.value, language);
    line.dataset.typed = verdict ?? "";
    line.className = verdict === null ? "" : "notice";
    setText(line, verdict === null ? "" : say(verdict));
  };
  const typed = (/** @type {Event} */ event) => {
    clearTimeout(timer);
    // A phonetic keyboard shows Latin letters until the word is chosen.
    if (!(event instanceof InputEvent && event.isComposing)) timer = setTimeout(judge, PAUSE_MS);
  };
  for (const news of ["input", "compositionend"]) input.addEventListener(news, typed);
  return { line, judge };
}
