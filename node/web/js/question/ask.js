// What a field is made for, and what it has. Types only: no browser ever loads this file.

/**
 * @import {Child, Prop} from "../dom.js"
 * @import {Choice, Item, ItemKind, Paper, Place} from "./paper.js"
 * @import {ItemResponse} from "./response.js"
 */

/**
 * Gives a text of the page in the candidate's language.
 * @typedef {(name: string, values?: object) => string} Say
 *
 * Takes what was answered; null where nothing is.
 * @typedef {(response: ItemResponse | null) => void} Give
 *
 * What stands in a field and cannot be kept as an answer: a text as it was typed, or what parts have. A part may have a response
 * that does not fit beside the others. `after` is only in what a page of 0.8.0 stored: it was being typed, and would have been
 * the answer after the one with this seq.
 * @typedef {{typed?: string, response?: ItemResponse | null, parts?: Record<string, Draft>, after?: number}} Draft
 *
 * What can be offered: an option, or a place of a picture.
 * @typedef {Pick<Choice, "id" | "text" | "body" | "is_fixed">} Offer
 */

/**
 * What one of the first kinds needs.
 * @template {ItemKind} [Kind=ItemKind]
 * @typedef {object} FirstAsk
 * @property {string} name its own within the page
 * @property {Kind} kind
 * @property {Paper} paper
 * @property {string} language
 * @property {Say} say
 * @property {string} [label] what a part's field is called
 * @property {boolean} [isInline] whether it stands within a line of text
 * @property {(options: Choice[], which?: string) => Choice[]} list puts options into the candidate's order
 * @property {(option: Offer) => HTMLElement} show an option's element
 * @property {Give} give
 */

/**
 * What the further kinds need beside: `plain` gives an option's spoken words, `entry` a line for a list of options.
 * @template {ItemKind} [Kind=ItemKind]
 * @typedef {FirstAsk<Kind> & {
 *   place: Required<Place>, plain: (option: Offer) => string,
 *   entry: (option: Offer, props?: Record<string, Prop>) => HTMLOptionElement,
 *   announce: (text: string, lang?: string) => void, remaining: () => number | null, placed?: Set<number>,
 * }} Ask
 */

/**
 * What stands at the places of a text.
 * @typedef {{
 *   part?: (no: number) => Child, gap?: (no: number) => Child, hottext?: (no: number, said: Node[]) => Child,
 * }} TextPlaces
 */

/**
 * @typedef {object} Field
 * @property {string} kind
 * @property {string} [prompt] what is asked for
 * @property {Child} elements
 * @property {TextPlaces} [places]
 * @property {() => Child} [after] what stands below, once the text has taken what it has places for
 * @property {(response: ItemResponse | null) => void} set shows a response that is held
 * @property {() => void} clear
 * @property {(isFrozen: boolean) => void} freeze
 * @property {() => void} [flush] gives at once what was typed just now
 * @property {() => Draft | null} [draft] what stands there and is not given, because it cannot be an answer; null where all is given
 * @property {() => Draft | null} [unsaved] the same, with what is being typed and will be given in a moment
 * @property {(draft: Draft) => void} [restore] puts a draft back, after `set`
 * @property {string} [labelledBy] the ids of what names it
 * @property {string} [lang] the language of its name, where that is the question
 */

/**
 * What a question is shown for; `name` is its own within the page.
 * @typedef {{
 *   item: Item, place: Place, paper: Paper, language: string, say: Say, give: Give, remaining: () => number | null,
 *   name?: string, labelledBy?: string,
 * }} Asked
 */
