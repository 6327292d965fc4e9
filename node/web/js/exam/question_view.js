// One question as it is shown: heading, marks, the language it is read in, and its field.
import { button, h } from "../dom.js";
import { firstField, paperText } from "../question/fields.js";
import { paperInstructions } from "../question/instructions.js";
import { languageName } from "../question/languages.js";
import { mixedVoice, pageLanguage } from "../question/voice.js";
import { itemLanguage, mediumOf, openingLanguage } from "./medium.js";
import { sectionName } from "./palette_view.js";
import { SilentChanges } from "./silent_changes.js";
import { marksWords } from "./words.js";

/**
 * @import {Asked, Draft, Field, Give} from "../question/ask.js"
 * @import {Item, Place, Text} from "../question/paper.js"
 * @import {ItemResponse} from "../question/response.js"
 * @import {Player} from "./player.js"
 *
 * @typedef {object} Shown
 * @property {Item} item
 * @property {Place} place
 * @property {number} position
 * @property {number} count how many questions there are
 * @property {string} [section] to be named with the question
 * @property {Give} give
 */

export class QuestionView {
  /** @type {Field} */
  // @ts-expect-error: #draw sets it
  field;
  /** @type {ItemResponse | null} */
  response = null;

  /**
   * @param {Player} player
   * @param {Shown} shown
   */
  constructor(player, shown) {
    this.player = player;
    this.shown = shown;
    this.box = h("div", {});
    this.changes = new SilentChanges(this.box);
    this.languages = this.#languages() ?? [];
    this.elements = [...this.#head(), this.box];
    this.#draw();
  }

  #head() {
    const { player, shown } = this;
    const { say } = player;
    const { item, section } = shown;
    return [
      h("h1", { id: "place" }, say("question", { place: shown.position + 1, count: shown.count })),
      h("div", { class: "about" },
        section ? h("p", { class: "hint" }, sectionName(player, { name: section })) : null,
        h("p", { class: "hint" }, marksWords(say, item)), !player.test && this.languages),
    ];
  }

  /** The choice of the language in which this question is read, where it has more than one. */
  #languages() {
    const { say, paper } = this.player;
    const { item } = this.shown;
    const offered = paper.languages.filter((each) => item.stem?.[each] !== undefined || item.body?.[each] !== undefined);
    if (offered.length < 2) return null;
    const now = offered.includes(this.language) ? this.language : offered[0];
    const options = offered.map((each) => h("option", { value: each, lang: each, selected: each === now }, languageName(each)));
    const isOpening = () => this.language === openingLanguage(this.player);
    const choose = (/** @type {"one" | "all"} */ scope) => {
      this.#viewIn(select.value, scope);
      select.focus();
      forAll.hidden = isOpening();
    };
    // A candidate with a medium looks at one question in another language. One without chooses their medium here.
    /** @type {HTMLSelectElement} */
    const select = h("select", { "data-do": "view-in", change: () => choose(mediumOf(this.player) ? "one" : "all") }, options);
    const forAll = button("view-all", say("viewAll"), () => choose("all"), { hidden: isOpening() });
    return [h("label", { class: "view-in" }, h("span", {}, say("viewIn")), select), forAll];
  }

  get language() {
    return itemLanguage(this.player, this.shown.item.no);
  }

  /**
   * @param {string} language
   * @param {"one" | "all"} scope which questions
   */
  #viewIn(language, scope) {
    const { player, shown } = this;
    const { attempt } = player;
    this.flush();
    const { response, draft } = this;
    if (scope === "all") Object.assign(attempt.record, { language, views: {} });
    else attempt.record.views = { ...attempt.record.views, [shown.item.no]: language };
    attempt.keep().catch((error) => player.fault(error));
    this.redraw(response);
    if (draft) this.restore(draft);
  }

  /**
   * Draws the field anew, with a response that is held.
   * @param {ItemResponse | null} response
   */
  redraw(response) {
    this.#draw();
    this.set(response);
    this.freeze(this.player.attempt.isFrozen);
  }

  #draw() {
    const { player, shown, language } = this;
    const { item, place } = shown;
    /** @type {Give} */
    const give = (response) => {
      this.response = response;
      shown.give(response);
    };
    const { field, element } = fieldFor(player, { item, place, language, give });
    this.field = field;
    this.box.replaceChildren(shown.position === 0 ? paperInstructions(player.paper, language) : "", element);
  }

  /**
   * Shows a response that is held.
   * @param {ItemResponse | null} response
   */
  set(response) {
    this.response = response;
    this.field.set(response);
    this.changes.note();
  }

  clear() {
    this.response = null;
    this.field.clear();
    this.changes.note();
  }

  /** Gives what was typed and is not given yet. */
  flush() {
    this.changes.tell();
    this.field.flush?.();
  }

  /** What stands in the field and cannot be kept as an answer; null where there is nothing such. */
  get draft() {
    return this.field.draft?.() ?? null;
  }

  /** The same, with what is being typed and will be given in a moment. */
  get unsaved() {
    return this.field.unsaved?.() ?? this.draft;
  }

  /** Whether the field has keys that it has not given yet, and will give in a moment. */
  get hasNewKeys() {
    return JSON.stringify(this.unsaved) !== JSON.stringify(this.draft);
  }

  /** @param {Draft} draft */
  restore(draft) {
    this.field.restore?.(draft);
    this.changes.note();
  }

  /** @param {boolean} isFrozen */
  freeze(isFrozen) {
    this.field.freeze(isFrozen);
  }
}

/**
 * A question's field, and the element that shows it with all that is asked.
 * @param {Player} player
 * @param {Omit<Asked, "say" | "paper" | "remaining">} asked
 */
export function fieldFor({ say, paper, kinds, attempt }, asked) {
  const field = (kinds?.question ?? plainQuestion)({ ...asked, say, paper, remaining: () => attempt.remaining() });
  const { kind, labelledBy, lang, elements } = field;
  // Plain questions run from left to right, also on a mirrored page. The others set their own direction.
  const props = { dir: !kinds && "ltr", "data-item": asked.item.no, "data-kind": kind, "aria-labelledby": labelledBy, lang };
  return { field, element: h("fieldset", props, elements) };
}

/**
 * A question of plain text, with one of the first kinds of fields.
 * @param {Asked} asked
 * @returns {Field}
 */
function plainQuestion({ item, place, say, paper, language, give, name = "response" }) {
  /** @type {(tag: "p" | "span", props: Record<string, string>, text: Text) => HTMLElement} */
  const said = (tag, props, text) => {
    const found = paperText(paper, text, language);
    return h(tag, { ...props, lang: found.lang }, found.text);
  };
  // A paper that is not rich has no others.
  const field = /** @type {Field} */ (firstField({
    name, kind: item.kind, say, give, paper, language,
    list: (options) => place.options.flatMap((id) => options.filter((option) => option.id === id)),
    show: (option) => said("span", {}, option.text),
  }));
  const hint = field.prompt && h("p", { class: "hint", lang: pageLanguage() }, field.prompt);
  const legend = h("legend", {}, said("p", { class: "stem" }, item.stem), hint);
  return { ...field, lang: mixedVoice(paperText(paper, item.stem, language).lang), elements: [legend, field.elements] };
}
