// A sheet as the candidate met it in the hall, and the part of it that is on the screen. Pure.
import { placesOf } from "../../../../../node/web/js/question/kinds/arrange.js";

/**
 * @import {Item, Paper, Place} from "../../../../../node/web/js/question/paper.js"
 * @import {KeyView, MyObjection, MyQuestion, MySheet} from "../api.js"
 *
 * A question under the number that its reader knows it by. A public key has no `mine`.
 * @typedef {{no: number, item: Item, place: Place, key: KeyView, mine?: MyQuestion, objection?: MyObjection}} Row
 */

/** So many questions are drawn at a time. A slow phone needs seconds for 150. */
export const PAGE_ROWS = 10;

/** @type {Map<string, (row: Row) => boolean>} */
export const FILTERS = new Map([
  ["all", (row) => Boolean(row)],
  ["wrong", ({ mine }) => mine?.verdict === "wrong" || mine?.verdict === "partial"],
  ["unanswered", ({ mine }) => !mine?.answers.some(Boolean)],
  ["changed", ({ mine }) => Boolean(mine?.change)],
  ["objected", ({ objection }) => objection !== undefined],
]);

/**
 * @param {Paper} paper
 * @param {MySheet} sheet
 * @param {MyObjection[]} objections the newest first
 * @returns {Row[]}
 */
export function rowsOf(paper, sheet, objections) {
  const items = new Map(paper.items.map((item) => [item.no, item]));
  const questions = new Map(sheet.questions.map((question) => [question.key.item, question]));
  return placesOf(paper, sheet.order).flatMap((place, position) => {
    const [item, mine] = [items.get(place.item), questions.get(place.item)];
    const objection = objections.find((one) => one.paper === sheet.paper && one.item === place.item);
    return item && mine ? { no: position + 1, item, place, key: mine.key, mine, objection } : [];
  });
}

/**
 * The same rows in the paper's order and under its numbers, by which a test's examiner knows the questions.
 * @param {Row[]} rows
 * @returns {Row[]}
 */
export const inPaperOrder = (rows) => rows.map((row) => ({ ...row, no: row.item.no })).sort((one, other) => one.no - other.no);

/**
 * A public key, with questions and options as the paper has them.
 * @param {Paper} paper
 * @param {KeyView[]} keys
 * @returns {Row[]}
 */
export function keyRowsOf(paper, keys) {
  const items = new Map(paper.items.map((item) => [item.no, item]));
  return keys.flatMap((key) => {
    const item = items.get(key.item);
    return item ? { no: item.no, item: { ...item, is_fixed: true }, place: { item: item.no, options: [] }, key } : [];
  });
}

/**
 * The page that has question `no`, or else the next one after it; and the first rows of the pages beside it.
 * @param {Row[]} rows
 * @param {number} no
 * @returns {{shown: Row[], first: number, previous?: Row, next?: Row}}
 */
export function pageOf(rows, no) {
  const at = Math.max(0, rows.findIndex((row) => row.no >= no));
  const first = at - (at % PAGE_ROWS);
  return { shown: rows.slice(first, first + PAGE_ROWS), first, previous: rows[first - PAGE_ROWS], next: rows[first + PAGE_ROWS] };
}
