// What surrounds a test's question: one row of buttons with the saved state above it, and everything else in the bar's menu.
import { button, h, setText } from "../dom.js";
import { bottomBar } from "./edges.js";
import { PaletteView } from "./palette_view.js";

/**
 * @import {HeldAnswer} from "../attempt/palette.js"
 * @import {Player} from "./player.js"
 */

/**
 * The buttons. `offered` are those for the menu. At the last question, "Finish" takes the place of "Next".
 * @param {Player} player
 * @param {Parameters<typeof import("./controls.js").controls>[1]} act
 * @param {HTMLElement} saved
 */
export function testControls({ say }, act, saved) {
  const mark = button("mark", "", act.mark);
  const clear = button("clear", say("clear"), act.clear);
  const previous = button("previous", say("previous"), act.previous);
  const next = button("next", say("nextOnly"), act.next, { class: "main" });
  const finish = button("review", say("finish"), act.review, { class: "main" });
  return {
    element: bottomBar(h("div", { class: "one-row" }, saved, previous, next, finish)),
    offered: [mark, clear],
    /** @param {{isMarked: boolean, isFrozen: boolean, isFirst: boolean, isLast: boolean}} now */
    update({ isMarked, isFrozen, isFirst, isLast }) {
      setText(mark, say(isMarked ? "unmark" : "markOnly"));
      mark.disabled = isFrozen;
      clear.disabled = isFrozen;
      previous.disabled = isFirst;
      next.hidden = isLast;
      finish.hidden = !isLast;
    },
  };
}

/**
 * The question's part of the menu, in the place of the `Overview` of the board's exam.
 * @param {Player} player
 * @param {ConstructorParameters<typeof import("./overview.js").Overview>[1] & {review: () => void}} how
 * @param {HTMLElement[]} offered
 */
export function testMenu(player, { sections, go, read, review }, offered) {
  const { say } = player;
  const palette = new PaletteView(player, { sections, heading: "h2", go });
  const languages = h("div", { class: "about" });
  player.test?.menu.replaceChildren(
    h("nav", { "aria-label": say("palette") }, palette.elements),
    h("div", { class: "offers" }, offered, button("read-paper", say("wholePaper"), () => read("paper")), button("finish", say("finish"), review)),
    languages,
  );
  return {
    languages,
    /** @type {(seen: Set<number>, position: number, answers: Map<number, HeldAnswer>) => void} */
    update: (seen, position, answers) => palette.update(seen, position, answers),
  };
}
