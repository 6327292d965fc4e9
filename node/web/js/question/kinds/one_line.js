// Content as one line of plain text, for the entries of a list, which cannot be formatted: 10² must not become 102. Pure.
import { LEVEL, LOWERED, RAISED } from "../small_signs.js";
import { APART, ENDINGS, HIDDEN, isOne, operandsOf, spoken, tidy } from "./spoken.js";

/** @import {FlowNode} from "../paper.js" */

/** What has no writing in one line, and stands there in words. */
const IN_WORDS = new Set(["mroot", "mover", "munder", "munderover", "mmultiscripts", "menclose", "mtable", "mphantom"]);

/** @param {string} text */
const bracketed = (text) => (isOne(text) ? text : `(${text})`);

/**
 * In the small signs of `row` where it has them all, else after `mark`.
 * @param {string} text
 * @param {string} row
 * @param {string} mark
 */
function small(text, row, mark) {
  const signs = [...text.replaceAll("−", "-")].map((sign) => row[LEVEL.indexOf(sign)]);
  return signs.every(Boolean) ? signs.join("") : `${mark}${bracketed(text)} `;
}

const raised = (text = "") => (ENDINGS.includes(text) ? text : small(text, RAISED, "^"));
const lowered = (text = "") => small(text, LOWERED, "_");

/**
 * @param {FlowNode[]} content
 * @param {string} language
 */
export const oneLine = (content, language) => tidy(content.map((node) => written(node, language)).join(""));

/**
 * @param {FlowNode} node
 * @param {string} language
 * @returns {string}
 */
function written(node, language) {
  if (typeof node === "string") return node;
  const { tag = "", content = [] } = node;
  if (HIDDEN.has(tag)) return "";
  if (tag === "" || IN_WORDS.has(tag) || node.attributes?.linethickness === "0") return ` ${spoken([node], language)} `;
  const pieces = (tag.startsWith("m") ? operandsOf(node) : content).map((each) => written(each, language));
  const [first = "", second = "", third = ""] = pieces.map(tidy);
  const all = pieces.join("");
  // The power of a fraction is not that of its last number.
  const base = /[/√]/u.test(first) && !first.startsWith("(") ? bracketed(first) : first;
  switch (tag) {
    case "sup": return raised(tidy(all));
    case "sub": return lowered(tidy(all));
    case "msup": return base + raised(second);
    case "msub":
    case "msubsup": return base + lowered(second) + raised(third);
    case "mfrac": return ` ${bracketed(first)}/${bracketed(second)} `;
    case "msqrt": return `√${bracketed(tidy(all))} `;
    default: return APART.test(tag) ? ` ${all} ` : all;
  }
}
