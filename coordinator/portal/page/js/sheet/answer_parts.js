// What a response says, in the paper's own content: the options' words, never their ids. Pure.

/**
 * @import {Choice, Flow, FlowNode, ItemKind, Text} from "../../../../../node/web/js/question/paper.js"
 * @import {ItemResponse} from "../../../../../node/web/js/question/response.js"
 *
 * An option, what was typed, or the name of a gap.
 * @typedef {{text: Text, body?: Flow} | {typed: string} | {gap: number}} Piece
 *
 * Lines of one piece, or of two that belong together. A question with parts has one of these for each.
 * @typedef {{part?: {no: number, label?: Text}, isOrdered: boolean, lines: Piece[][]}} Said
 */

/**
 * What stands in a text's choosable words with this number.
 * @param {FlowNode[]} content
 * @param {number} no
 * @returns {FlowNode[]}
 */
const hottextIn = (content, no) =>
  content.flatMap((node) => (typeof node === "string" ? [] : node.hottext === no ? node.content ?? [] : hottextIn(node.content ?? [], no)));

/**
 * @param {Pick<Choice, "id" | "text" | "body">[] | undefined} options
 * @param {number} id
 * @returns {Piece}
 */
const named = (options, id) => options?.find((option) => option.id === id) ?? { typed: `(${id})` };

/**
 * @param {Exclude<ItemKind, "number">} kind
 * @param {Flow} body
 * @param {number} id
 * @returns {Piece}
 */
function optionOf(kind, body, id) {
  if (kind.hottext) return { text: {}, body: Object.fromEntries(Object.entries(body).map(([lang, content]) => [lang, hottextIn(content, id)])) };
  if (kind.hotspot) {
    // The picture shows each place by its number.
    const at = kind.hotspot.areas.findIndex((area) => area.id === id);
    const texts = Object.entries(kind.hotspot.areas[at]?.text ?? {}).map(([lang, text]) => [lang, `${at + 1}. ${text}`]);
    return texts.length > 0 ? { text: Object.fromEntries(texts) } : { typed: String(at + 1) };
  }
  return named(kind.choice ?? kind.choices ?? kind.dropdown ?? (kind.select ?? kind.order ?? kind.associate)?.options, id);
}

/**
 * @param {ItemKind} kind
 * @param {Flow} body
 * @param {ItemResponse} response
 * @returns {Piece[][]}
 */
function linesOf(kind, body, response) {
  const typed = response.number ?? response.text;
  if (typed !== undefined || kind === "number") return [[{ typed: typed ?? "" }]];
  const { match, gaps } = kind;
  const pairs = response.pairs ?? [];
  if (match) return pairs.map(([row, column]) => [named(match.rows, row), named(match.columns, column)]);
  if (gaps) return [...pairs].sort((one, other) => one[1] - other[1]).map(([word, gap]) => [{ gap }, named(gaps.words, word)]);
  const ids = response.pairs ?? (response.order ?? response.choices ?? [response.choice ?? 0]).map((id) => [id]);
  return ids.map((line) => line.map((id) => optionOf(kind, body, id)));
}

/**
 * @param {{kind: ItemKind, body?: Flow}} item
 * @param {ItemResponse} response
 * @returns {Said[]}
 */
export function saidBy({ kind, body = {} }, response) {
  const parts = kind === "number" ? undefined : kind.parts;
  if (!parts) return [{ isOrdered: Boolean(response.order), lines: linesOf(kind, body, response) }];
  return parts.map((part, at) => {
    const given = response.parts?.[at + 1];
    const lines = given ? linesOf(part.kind, part.body ?? {}, given) : [];
    return { part: parts.length > 1 ? { no: at + 1, label: part.label } : undefined, isOrdered: Boolean(given?.order), lines };
  });
}
