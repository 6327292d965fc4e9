// What stands around every screen: the board's name, the language, signing out, the ways to the public pages, and the board's contact.
import { button, byId, h, setText } from "../../../../node/web/js/dom.js";
import { CLASS_WORDS, NAMES } from "../../../../node/web/js/words.js";
import { contact, privacy } from "./contact.js";
import { link, way } from "./pieces.js";

/** @import {View} from "./view.js" */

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
  const name = h("bdi", {}, say("home.name"));
  byId("top").replaceChildren(h("div", { class: "masthead" },
    link("home", [], name, { class: "board-name" }),
    h("div", { class: "tools" },
      h("select", { id: "language", "aria-label": say("language"), change }, options), visit.who && button("sign-out", say("signOut"), signOut)),
  ));
  // The next student must not find this one signed in.
  const toTest = h("a", { class: "way", href: "/", click: () => visit.signOut() }, h("span", {}, h("b", {}, say("home.toTest"))));
  if (CLASS_WORDS) byId("foot").replaceChildren(toTest);
  else byId("foot").replaceChildren(way("check", ["check"], say("check.title"), say("check.for")), way("public", ["public"], say("public.title")));
  byId("foot").append(privacy(view), contact(view));
  visit.withBoard((board) => {
    if (board.name) setText(name, board.name);
    view.nameTab();
  });
}
