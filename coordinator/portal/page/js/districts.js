// The links to the districts' exam servers, so that a programme can print the portal's address for everybody.
import { h } from "../../../../node/web/js/dom.js";
import { CLASS_WORDS } from "../../../../node/web/js/words.js";
import { folded } from "./pieces.js";

/**
 * @import {BoardView} from "./api.js"
 * @import {View} from "./view.js"
 */

/** A longer list is folded, so that the sign-in stays in sight. */
const OPEN_MAX = 6;

/**
 * The districts with their addresses, by name. One PC has its own link to the exam page.
 * @param {BoardView | null} board
 */
export const districtsOf = (board) => Object.entries((!CLASS_WORDS && board?.exam_servers) || {});

/**
 * Stays empty unless a district has a public address. A district's link always has the same host, because a browser keeps unsent answers
 * under the address at which they were given.
 * @param {View} view
 */
export function districts({ say, visit, language }) {
  const box = h("div", { class: "districts no-print" });
  visit.withBoard((board) => {
    const all = districtsOf(board);
    if (all.length === 0) return box.replaceChildren();
    const links = (/** @type {number} */ index) => h("ul", {}, all.map(([name, urls]) =>
      urls[index] && h("li", {}, h("a", { class: "way", href: `${urls[index]}/#lang=${language}`, rel: "noreferrer" },
        h("b", {}, h("bdi", {}, name))))));
    const list = folded("sit", say("districts.title"), links(0), h("p", { class: "hint" }, say("districts.advice")),
      all.some(([, urls]) => urls.length > 1) && folded("second", say("districts.second"), links(1)));
    list.open = box.querySelector("details")?.open ?? (!visit.who && all.length <= OPEN_MAX);
    return box.replaceChildren(list);
  });
  return box;
}
