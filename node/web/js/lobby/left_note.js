// What the sign-in form says of answers that earlier candidates left at this device, for whoever looks after the hall.
import { announce, button, h } from "../dom.js";
import { fileNote } from "../exam/file_offer.js";

/**
 * @typedef {import("../attempt/left_attempt.js").LeftAttempt} LeftAttempt
 * @typedef {import("../question/ask.js").Say} Say
 */

/**
 * Whose they are and how many, in words.
 * @param {Say} say
 * @param {Pick<LeftAttempt, "record" | "count">} attempt
 */
export function leftWords(say, { record: { name, roll, candidate }, count }) {
  const who = name ? [name, roll].filter(Boolean).join(" · ") : `${say("candidateNumber")} ${candidate}`;
  if (count === 0) return say("leftSubmission", { who });
  return say(count === 1 ? "leftOne" : "leftMany", { who, count });
}

/**
 * What is said of an attempt: first what is not sent, then what was refused.
 * @param {Say} say
 * @param {LeftAttempt} attempt
 */
function lineOf(say, attempt) {
  const { record, hasUnsent, isRefused, unreportedCount } = attempt;
  if (hasUnsent) return { attempt, words: leftWords(say, attempt), hint: say(isRefused ? "leftRefused" : "leftSending") };
  return { attempt, words: leftWords(say, { record, count: unreportedCount }), hint: say("leftUncounted") };
}

export class LeftNote {
  #left;
  /** The names of the files that were saved, by the attempts' keys; null where none could be made. @type {Map<string, string | null>} */
  #files = new Map();

  /** @param {Pick<import("./left_answers.js").LeftAnswers, "say" | "waiting" | "saveFile" | "reported">} left */
  constructor(left) {
    this.#left = left;
  }

  /** @param {HTMLElement} box */
  show(box) {
    const { say, waiting } = this.#left;
    const lines = waiting.filter(({ needsTelling }) => needsTelling).map((attempt) => lineOf(say, attempt));
    const drawn = JSON.stringify([lines.map(({ words, hint }) => [words, hint]), [...this.#files]]);
    if (box.dataset.drawn === drawn) return;
    box.dataset.drawn = drawn;
    const focused = /** @type {HTMLElement | null} */ (document.activeElement)?.dataset.left;
    box.replaceChildren(...(lines.length > 0 ? [h("h2", {}, say("leftTitle"))] : []), ...lines.map((line) => this.#line(box, line)));
    if (focused) /** @type {HTMLElement | null} */ (box.querySelector(`[data-left="${focused}"]`))?.focus();
  }

  /**
   * @param {HTMLElement} box
   * @param {{attempt: LeftAttempt, words: string, hint: string}} line
   */
  #line(box, { attempt, words, hint }) {
    const { say } = this.#left;
    const { key } = attempt;
    const save = async () => {
      const name = await this.#left.saveFile(attempt).catch(() => null);
      this.#files.set(key, name);
      announce(fileNote(say, name).textContent ?? "");
      this.show(box);
    };
    return h("div", { class: "notice" },
      h("p", {}, h("b", {}, words)), h("p", {}, hint),
      h("div", { class: "row" },
        h("button", { type: "button", "data-left": key, click: save }, say("saveFile")),
        !attempt.hasUnsent && button("reported", say("leftReported"), () => this.#left.reported(attempt))),
      this.#files.has(key) && fileNote(say, this.#files.get(key) ?? null));
  }
}
