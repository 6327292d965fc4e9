// What stands around every screen: the board's name, the language, signing out, and the ways to the public pages.
import { button, byId, h, setText } from "../../../../node/web/js/dom.js";
import { NAMES } from "../../../../node/web/js/words.js";
import { link, way } from "./pieces.js";

/** @import {View} from "./view.js" */

/** It stays while the next screen's copy is on its way. */
const boardName = h("p", { class: "board-name", dir: "auto" });

/** @param {View} view */
export function drawFrame(view) {
  const { say, language, visit, shell } = view;
  const options = Object.entries(NAMES).map(([value, name]) => h("option", { value, lang: value, selected: value === language }, name));
  const change = async (/** @type {{target: HTMLSelectElement}} */ { target }) => {
    await shell.choose(target.value);
    target.value = shell.language;
  };
  const signOut = () => {
    visit.signOut();
    view.replace([]);
  };
  // A screen may have given it a class.
  byId("top").className = "";
  byId("top").replaceChildren(
    h("div", { class: "tools" }, link("home", [], "Pariksha", { class: "brand", lang: "en" }),
      h("select", { id: "language", "aria-label": say("language"), change }, options), visit.who && button("sign-out", say("signOut"), signOut)),
    boardName,
  );
  byId("foot").replaceChildren(way("check", ["check"], say("check.title"), say("check.for")), way("public", ["public"], say("public.title")));
  visit.board().then((board) => setText(boardName, board.name), () => {});
}
