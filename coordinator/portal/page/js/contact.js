// How to reach the board. It stands at the foot of every screen, and beside bad news.
import { h } from "../../../../node/web/js/dom.js";
import { folded, quotedIn } from "./pieces.js";

/**
 * @import {BoardView} from "./api.js"
 * @import {View} from "./view.js"
 */

/**
 * @param {Pick<View, "say" | "visit">} view
 * @param {BoardView} board
 */
function linesOf({ say }, { name, contact: { telephone, email } }) {
  if (!telephone && !email) return [];
  const line = (/** @type {string} */ label, /** @type {string} */ text, /** @type {string} */ href) =>
    h("p", {}, `${say(label)} `, h("a", { href, dir: "ltr" }, text));
  const numbers = telephone.split(",").map((number) => number.trim()).filter(Boolean);
  return [
    h("p", {}, h("b", {}, say("contact.title")), h("br"), h("bdi", {}, name)),
    ...numbers.map((number) => line("contact.telephone", number, `tel:${number.replace(/[^+\d]/gu, "")}`)),
    ...(email ? [line("contact.email", email, `mailto:${email}`)] : []),
  ];
}

/**
 * The board's name, telephone and e-mail, as last heard. The element stays empty if the board has entered none.
 * @param {Pick<View, "say" | "visit">} view
 */
export function contact(view) {
  const box = h("address", { class: "contact" });
  view.visit.withBoard((board) => box.replaceChildren(...linesOf(view, board)));
  return box;
}

/**
 * The board's privacy notice behind its title, if it has one.
 * @param {Pick<View, "say" | "language" | "visit">} view
 */
export function privacy({ say, language, visit }) {
  const box = h("div", {});
  visit.withBoard(({ contact: { privacy: texts } }) =>
    box.replaceChildren(Object.keys(texts).length > 0 ? folded("privacy", say("contact.privacy"), quotedIn(language, texts)) : ""));
  return box;
}
