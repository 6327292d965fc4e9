// An answer or a key written out, for every kind of question.
import { h } from "../../../../../node/web/js/dom.js";
import { paperText } from "../../../../../node/web/js/question/fields.js";
import { contentBox } from "../../../../../node/web/js/question/kinds/content.js";
import { oneLine } from "../../../../../node/web/js/question/kinds/one_line.js";
import { voiceOf } from "../../../../../node/web/js/question/voice.js";
import { shortened } from "../format.js";
import { saidBy } from "./answer_parts.js";

/**
 * @import {Child} from "../../../../../node/web/js/dom.js"
 * @import {Item} from "../../../../../node/web/js/question/paper.js"
 * @import {ItemResponse} from "../../../../../node/web/js/question/response.js"
 * @import {KeyView, RightAnswer} from "../api.js"
 * @import {Piece, Said} from "./answer_parts.js"
 * @import {Reader} from "./source.js"
 */

const BEGINNING_CHARS_MAX = 120;

/**
 * A question's first words, as plain text.
 * @param {Reader} reader
 * @param {Item} item
 */
export function beginningOf({ paper, language }, { body, stem }) {
  const { text, lang } = body && Object.keys(body).length > 0 ? paperText(paper, body, language) : paperText(paper, stem, language);
  const line = shortened(oneLine(typeof text === "string" ? [text] : text, lang), BEGINNING_CHARS_MAX);
  return line && h("bdi", { lang: voiceOf(lang, line), "data-beginning": true }, line);
}

/**
 * @param {Reader} reader
 * @param {Piece} piece
 */
function pieceOf({ say, paper, language }, piece) {
  if ("typed" in piece) return h("bdi", { class: "typed" }, piece.typed);
  if ("gap" in piece) return say("gap", { no: piece.gap });
  const found = piece.body && Object.keys(piece.body).length > 0 ? paperText(paper, piece.body, language) : paperText(paper, piece.text, language);
  const nodes = typeof found.text === "string" ? [found.text] : found.text;
  return contentBox("span", {}, nodes, { paper, lang: voiceOf(found.lang, oneLine(nodes, found.lang)) });
}

/**
 * @param {Reader} reader
 * @param {Said} said
 */
function blockOf(reader, { part, isOrdered, lines }) {
  const { say, paper, language } = reader;
  const shown = lines.map(([first, second]) => [pieceOf(reader, first), second && [" — ", pieceOf(reader, second)]]);
  const label = part && (paperText(paper, part.label ?? {}, language).text || say("part", { no: part.no }));
  const content = shown.length > 1 ? h(isOrdered ? "ol" : "ul", {}, shown.map((line) => h("li", {}, line))) : shown[0] ?? "–";
  return h("div", {}, label && [h("bdi", { class: "part-name" }, label), ": "], content);
}

/**
 * @param {Reader} reader
 * @param {Item} item
 * @param {ItemResponse} response
 */
export const answerWords = (reader, item, response) => saidBy(item, response).map((said) => blockOf(reader, said));

/**
 * @param {Reader} reader
 * @param {Item} item
 * @param {RightAnswer} right
 */
function rightWords(reader, item, { response, up_to: to, percent }) {
  const { say } = reader;
  return [
    to === undefined ? answerWords(reader, item, response) : h("div", {}, say("key.range", { from: response.number, to })),
    percent && h("p", { class: "hint" }, say("key.share", { percent: percent.replace(/%?$/u, "%") })),
  ];
}

/**
 * All that a key accepts, or why it names nothing.
 * @param {Reader} reader
 * @param {Item} item
 * @param {KeyView} key
 * @returns {Child}
 */
export function keyWords(reader, item, { status, cancellation, right, is_marked_by_hand: isByHand }) {
  const { say } = reader;
  if (status !== "counts") return say(`key.${cancellation ?? status}`);
  if (right.length === 0) return say(isByHand ? "key.byHand" : "key.byRules");
  return [
    right.map((one, at) => [at > 0 && h("p", { class: "hint" }, say("key.or")), rightWords(reader, item, one)]),
    right.some(({ response }) => response.text?.includes("*")) && h("p", { class: "hint" }, say("key.star")),
  ];
}
