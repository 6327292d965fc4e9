// Fetches sheets and papers, once for a visit, and decides in which language they are read.
import { CLASS_WORDS } from "../../../../../node/web/js/words.js";
import { pathOf } from "../routes.js";
import { inPaperOrder, rowsOf } from "./rows.js";

/**
 * @import {Paper} from "../../../../../node/web/js/question/paper.js"
 * @import {Say} from "../../../../../node/web/js/question/ask.js"
 * @import {MyExam, MySheet} from "../api.js"
 * @import {View} from "../view.js"
 *
 * What questions are shown with; `language` is theirs, and not the page's.
 * @typedef {{say: Say, paper: Paper, language: string}} Reader
 */

/**
 * @param {View} view
 * @param {string} exam
 * @param {number | string} publication
 * @param {string} name
 * @param {import("../requests.js").Asking} [asking]
 * @returns {Promise<Paper>}
 */
export function paperOf(view, exam, publication, name, asking) {
  const path = pathOf(["exams", exam, publication, "papers", name]);
  return view.visit.remembered(path, () => view.ask(path, asking));
}

/**
 * The first of the languages that the paper has, as in the hall.
 * @param {View} view
 * @param {Paper} paper
 * @param {(string | undefined)[]} wanted
 * @returns {Reader}
 */
export function readerOf({ say, language: own }, paper, wanted) {
  return { say, paper, language: [...wanted, own].find((each) => each && paper.languages.includes(each)) ?? paper.languages[0] };
}

/**
 * @param {View} view
 * @param {MyExam} exam
 * @param {string} [language] instead of their medium
 */
export async function sheetOf(view, { exam, publication, person, objections, is_test: isTest }, language) {
  /** @type {MySheet} */
  const sheet = await view.visit.remembered(`sheet ${exam} ${publication.number}`, () => view.askMine([exam, "sheet"]));
  // Only a test's candidates get its paper. Any other paper is asked for without a code, so that caches can keep it.
  const who = (isTest && view.visit.who) || undefined;
  const paper = await paperOf(view, exam, sheet.publication, sheet.paper, { who });
  const rows = rowsOf(paper, sheet, objections);
  // A class talks its test over with the examiner, so all need the same numbers. Every exam on one PC is such a test.
  const hasPapersNumbers = Boolean(isTest || CLASS_WORDS);
  return { sheet, rows: hasPapersNumbers ? inPaperOrder(rows) : rows, hasPapersNumbers, reader: readerOf(view, paper, [language, person.medium]) };
}
