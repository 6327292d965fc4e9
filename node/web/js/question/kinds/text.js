// A text: given at most half a second after each key, and when the field is left. What stands in
// the field is the candidate's: nothing is ever taken out of it. While it is too long, the last text that fitted is what is kept.
//
// Known gap: an essay is saved as a whole each time its writer pauses, so essays fill a log much faster than choices.
import { SOON_MS } from "../../attempt/typing.js";
import { h, setText } from "../../dom.js";
import { charsOf, excess, plainText, text } from "./responses.js";

/** The keys of this time are given together, so that the disk keeps up. */
const GIVE_MS = 500;
/** From here on a screen reader is told of what is left. */
const FEW = [50, 10, 0];
/** Within a line of text it is not shown before. */
const INLINE_FEW = 5;

/**
 * The field.
 * @param {import("../ask.js").Ask<{text: import("../paper.js").TextField}>} ask
 * @returns {import("../ask.js").Field}
 */
export function textField(ask) {
  const { name, say, label, isInline, remaining, announce } = ask;
  const { lines, chars_max: max, chars_expected: expected } = ask.kind.text;
  const isLong = lines > 1;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let timer;
  /** What is given next: the last text that fitted. */
  let fitting = "";
  /** Characters that are left; below zero there are too many. */
  let left = max;

  const told = h("span", { class: "hint", id: `${name}-left` });
  const input = h(isLong ? "textarea" : "input", {
    type: !isLong && "text", rows: isLong && lines, size: !isLong && Math.min(expected ?? 30, 60), autocomplete: "off",
    dir: "auto", spellcheck: "false", "data-text": true, "aria-describedby": told.id, input: () => typed(), blur: () => flush(),
  });

  function count() {
    const before = left;
    const plain = plainText(input.value);
    const over = excess(plain, max);
    left = over > 0 ? -over : max - charsOf(plain);
    const words = over > 0 ? say("charsOver", { count: over }) : say("charsLeft", { count: left });
    setText(told, words);
    told.className = over > 0 ? "error over" : "hint";
    told.hidden = !isLong && left > (isInline ? INLINE_FEW : FEW[0]);
    input.setAttribute("aria-invalid", String(over > 0));
    const isNews = over > 0 ? before >= 0 : before < 0 || FEW.some((few) => left <= few && before > few);
    return { plain, news: isNews ? words : "" };
  }

  function typed() {
    const { plain, news } = count();
    if (news) announce(news);
    // What fitted a moment ago is the last that did.
    if (left < 0) return flush();
    fitting = plain;
    timer ??= setTimeout(flush, (remaining() ?? Infinity) < SOON_MS ? 0 : GIVE_MS);
    return undefined;
  }

  function flush() {
    if (timer === undefined) return;
    clearTimeout(timer);
    timer = undefined;
    ask.give(text(fitting));
  }

  /** @param {import("../response.js").ItemResponse | null} response */
  function set(response) {
    // What was typed and is not given yet is newer.
    if (timer !== undefined || left < 0) return;
    input.value = response?.text ?? "";
    count();
  }

  function clear() {
    clearTimeout(timer);
    timer = undefined;
    left = max;
    set(null);
  }

  const words = h("span", { class: isInline && "unseen" }, label ?? say("writeText"));
  const frame = h("label", { class: isInline ? "inline" : "wide" }, words, input);
  return {
    kind: "text", elements: [frame, told], set, clear, flush,
    draft: () => (left < 0 ? { typed: input.value } : null),
    unsaved: () => (left < 0 || timer !== undefined ? { typed: input.value } : null),
    restore: ({ typed: before = "" }) => {
      input.value = before;
      typed();
    },
    freeze: (isFrozen) => {
      input.disabled = isFrozen;
    },
  };
}
