// The buttons at the bottom, those of Indian computer tests. Every selection is saved when it is made; "Save & Next" only
// goes on. "Clear Response" takes the mark away with the answer, as known tests do; a marked question has a button that takes
// the mark alone.
import { button, h, setText } from "../dom.js";
import { bottomBar } from "./edges.js";

/**
 * @param {import("./player.js").Player} player
 * @param {{next: () => void, mark: () => void, clear: () => void, previous: () => void, review: () => void}} act
 */
export function controls(player, act) {
  const { say } = player;
  const mark = button("mark", say("mark"), act.mark);
  const clear = button("clear", say("clear"), act.clear);
  const previous = button("previous", say("previous"), act.previous);
  const next = button("next", say("next"), act.next, { class: "main" });
  const review = button("review", say("review"), act.review);
  return {
    element: bottomBar(h("div", { class: "controls" }, next, mark, clear, previous, review)),
    /** @param {{isMarked: boolean, isFrozen: boolean, isFirst: boolean, isLast: boolean}} now */
    update({ isMarked, isFrozen, isFirst }) {
      setText(mark, say(isMarked ? "unmark" : "mark"));
      mark.dataset.marked = String(isMarked);
      mark.disabled = isFrozen;
      clear.disabled = isFrozen;
      previous.disabled = isFirst;
    },
  };
}
