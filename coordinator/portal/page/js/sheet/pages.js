// Questions a page at a time, and the choice of their language.
import { focusAloud, h } from "../../../../../node/web/js/dom.js";
import { languageName } from "../../../../../node/web/js/question/languages.js";
import { link } from "../pieces.js";
import { cardOf } from "./card.js";
import { pageOf } from "./rows.js";

/**
 * @import {Child} from "../../../../../node/web/js/dom.js"
 * @import {Route} from "../routes.js"
 * @import {Row} from "./rows.js"
 * @import {Reader} from "./source.js"
 */

/**
 * The page with question `no`. The address of another is `route` and a question's number.
 * @param {Reader} reader
 * @param {Row[]} rows
 * @param {{no: number, route: Route, endOf?: (row: Row) => Child}} how
 */
export function pagedCards(reader, rows, { no, route, endOf }) {
  const { say } = reader;
  const { shown, first, previous, next } = pageOf(rows, no);
  return [
    shown.map((row, at) => cardOf(reader, row, { above: shown[at - 1], end: endOf?.(row) })),
    (previous || next) && h("nav", { class: "pager no-print", "aria-label": say("sheet.pages") },
      h("p", { class: "hint" }, say("sheet.shown", { first: first + 1, last: first + shown.length, count: rows.length })),
      previous && link("previous", [...route, previous.no], say("previous"), { class: "button" }),
      next && link("next", [...route, next.no], say("sheet.next"), { class: "button main" })),
  ];
}

/**
 * Moves to a question of the screen that is shown, if it is there.
 * @param {number} no
 */
export function goToCard(no) {
  const heading = document.getElementById(`place-${no}`);
  if (heading) focusAloud(heading, { preventScroll: true });
  heading?.closest("article")?.scrollIntoView();
}

/**
 * @param {Reader} reader
 * @param {string} label
 * @param {(language: string) => void} choose
 */
export function languageChoice({ paper, language }, label, choose) {
  const options = paper.languages.map((each) => h("option", { value: each, lang: each, selected: each === language }, languageName(each)));
  return options.length > 1 && h("label", { class: "choice-line no-print" }, label,
    h("select", { "data-do": "view-in", change: ({ target }) => choose(target.value) }, options));
}
