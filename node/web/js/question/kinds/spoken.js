// Content as the words that a screen reader says: x² is "x squared". Pure. `paper check` finds options that sound alike by the same
// rules (coordinator/content/import/src/question/check/spoken.rs); both are held to tests/spoken.json.
import { LEVEL, LOWERED, RAISED, SMALL_SIGNS } from "../small_signs.js";
import { SIGNS, wordIn } from "./formula_words.js";

/**
 * @import {FlowNode} from "../paper.js"
 * @typedef {Exclude<FlowNode, string>} Tagged
 * @typedef {"prose" | "formula"} Within signs become words in formulas only
 */

/** What is raised without being a power. */
export const ENDINGS = ["st", "nd", "rd", "th", "°", "′"];
/** What is no text: a formula's other writings, and what no importer leaves. */
export const HIDDEN = new Set(["annotation", "annotation-xml", "script", "style"]);
/** Elements at whose ends a word ends. */
export const APART = /^(p|div|[uod]l|li|d[td]|table|caption|thead|tbody|tfoot|t[rdh]|pre|blockquote|[hb]r|h\d)$/u;

/** @param {string} text */
export const tidy = (text) => text.replace(/\s+/gu, " ").trim();

/**
 * Whether it is one number or one sign.
 * @param {string} said
 */
export const isOne = (said) => /^(.|[\p{N}.]*)$/u.test(said);

/**
 * What a formula's element is made of, without the spaces between.
 * @param {Tagged} node
 */
export const operandsOf = ({ content = [] }) => content.filter((node) => typeof node !== "string" || node.trim() !== "");

/**
 * What is heard of content.
 * @param {FlowNode[]} content
 * @param {string} language
 */
export const spoken = (content, language) => tidy(new Speech(language).all(content, "prose"));

class Speech {
  /** @param {string} language */
  constructor(language) {
    this.word = (/** @type {string} */ english) => ` ${wordIn(language, english)} `;
  }

  /**
   * @param {FlowNode[]} content
   * @param {Within} within
   * @returns {string}
   */
  all(content, within) {
    return content.map((node) => (typeof node === "string" ? this.#text(node, within) : this.#element(node, within))).join("");
  }

  /**
   * @param {string} text
   * @param {Within} within
   * @returns {string}
   */
  #text(text, within) {
    const ofSign = (/** @type {string} */ sign) => (within === "formula" && SIGNS[sign] ? this.word(SIGNS[sign]) : sign);
    return text.replace(/[\u2061-\u2064]/gu, " ").split(SMALL_SIGNS).map((run, at) => {
      if (at % 2 === 0) return [...run].map(ofSign).join("");
      if (run === "√") return this.word("square root of");
      const [above, below] = run.normalize("NFKD").split("\u2044");
      if (below) return ` ${above}${this.word("over")}${below} `;
      const row = RAISED.includes(run[0]) ? RAISED : LOWERED;
      const content = [...run].map((sign) => LEVEL[row.indexOf(sign)]);
      return this.#element({ tag: row === RAISED ? "sup" : "sub", content }, within);
    }).join("");
  }

  /**
   * @param {Tagged} node
   * @param {Within} within
   */
  #element(node, within) {
    const { tag = "", content = [] } = node;
    if (node.image !== undefined) return ` ${node.alt ?? ""} `;
    if ((node.part ?? node.gap) !== undefined) return this.word("blank");
    if (tag === "mphantom" || HIDDEN.has(tag)) return "";
    if (tag === "sup") return this.#power(tidy(this.all(content, "formula")));
    if (tag === "sub") return this.#script("subscript", tidy(this.all(content, "formula")));
    if (tag === "mtext" || tag === "ms") return ` ${this.all(content, "prose")} `;
    if (tag.startsWith("m")) return ` ${this.#formula(node)} `;
    return APART.test(tag) ? ` ${this.all(content, within)} ` : this.all(content, within);
  }

  /** @param {Tagged} node */
  #formula(node) {
    const { word } = this;
    const said = operandsOf(node).map((each) => tidy(this.all([each], "formula")));
    const [first = "", second = "", third = ""] = said;
    const [base, all] = [this.#group(first), tidy(said.join(" "))];
    const hasNoLine = node.tag === "mfrac" && node.attributes?.linethickness === "0";
    switch (hasNoLine ? "munder" : node.tag) {
      case "mfrac": return base + word("over") + this.#group(second);
      case "msqrt": return word("square root of") + this.#group(all);
      case "mroot": return (second === "3" ? word("cube root of") : word("root with index") + this.#group(second) + word("of")) + base;
      case "msup": return first + this.#power(second);
      case "msub": return first + this.#script("subscript", second);
      case "msubsup": return first + this.#script("subscript", second) + this.#power(third);
      case "mover": return base + this.#script("with above it", second);
      case "munder":
      case "munderover": return base + this.#script("with below it", second) + this.#script("with above it", third);
      case "mmultiscripts": return first + this.#scripts(said.slice(1));
      case "mprescripts": return word("on its left");
      case "menclose": return this.#script("enclosed", all);
      case "mtable": return all + word("end of table");
      case "mtr": return word("row") + said.join(", ");
      default: return all;
    }
  }

  /**
   * Pairs of what is lowered and what is raised; first those on the right.
   * @param {string[]} said
   */
  #scripts(said) {
    const left = this.word("on its left");
    const turn = said.indexOf(left.trim());
    const sides = turn < 0 ? [said] : [said.slice(0, turn), said.slice(turn + 1)];
    return sides.map((side) => side.map((one, at) => this.#script(at % 2 === 0 ? "subscript" : "superscript", one)).join("")).join(left);
  }

  /** @param {string} said */
  #power(said) {
    if (said === "2" || said === "२") return this.word("squared");
    if (said === "3" || said === "३") return this.word("cubed");
    return ENDINGS.includes(said) ? said : this.#script("to the power", said);
  }

  /**
   * @param {string} name
   * @param {string} said
   */
  #script(name, said) {
    const minus = this.word("minus").trimStart();
    const isNegative = said.startsWith(minus) && isOne(said.slice(minus.length));
    return said && `${this.word(name)}${isNegative ? said : this.#group(said)} `;
  }

  /**
   * With brackets where nobody could hear its end.
   * @param {string} said
   */
  #group(said) {
    return isOne(said) ? said : this.word("open bracket") + said + this.word("close bracket");
  }
}
