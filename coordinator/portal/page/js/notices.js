// The board's notices, and when it publishes next.
import { h } from "../../../../node/web/js/dom.js";
import { timeOf } from "./format.js";
import { link, quotedIn } from "./pieces.js";

/**
 * @import {BoardView, Notice} from "./api.js"
 * @import {View} from "./view.js"
 */

/** The home page shows so many. */
const NEWEST = 2;

/**
 * In the page's language if the board wrote it so.
 * @param {View} view
 * @param {Notice} notice
 */
export function noticeOf({ language }, { at, text }) {
  return h("div", { class: "posted" }, h("p", { class: "hint" }, timeOf(at, language)), quotedIn(language, text));
}

/**
 * @param {View} view
 * @param {BoardView} board
 */
function newsOf(view, { notices, exams }) {
  const { say, language } = view;
  const coming = exams.flatMap(({ title, next_at: at }) =>
    at === null ? [] : h("p", { class: "posted" }, h("b", {}, h("bdi", {}, title)), h("br"), say("public.next", { time: timeOf(at, language) })));
  if (coming.length + notices.length === 0) return [];
  return [h("section", {}, h("h2", {}, say("public.notices")), coming, notices.slice(0, NEWEST).map((notice) => noticeOf(view, notice)),
    notices.length > NEWEST && link("notices", ["public"], say("public.allNotices"), { class: "button" }))];
}

/**
 * Fills if the board comes. It stands last on a screen, so that nothing moves under a finger then.
 * @param {View} view
 */
export function news(view) {
  const box = h("div", { "data-news": true });
  view.visit.board().then((board) => box.append(...newsOf(view, board)), () => {});
  return box;
}
