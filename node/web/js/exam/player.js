// What the screens of an exam ask of the page and of an attempt: a real one, or the practice. Types only: no browser ever
// loads this file.

/**
 * @import {HeldAnswer} from "../attempt/palette.js"
 * @import {Asked, Draft, Field, Say} from "../question/ask.js"
 * @import {ItemKind, Paper, Place} from "../question/paper.js"
 * @import {ItemResponse} from "../question/response.js"
 * @import {Connection} from "./banner_rules.js"
 * @import {Taken} from "./undo.js"
 */

/**
 * What is kept of the place where an attempt stands: the items that were shown, the place, the languages chosen for items, what
 * stands in fields without being an answer, and what was taken away.
 * @typedef {{
 *   seen: number[], position: number, view: string, language?: string, views?: Record<number, string>, drafts?: Record<number, Draft>,
 *   taken?: Taken[] | Taken | null, candidate?: number, sitting?: number, epoch?: {number: number} | null, unheardSince?: number,
 * }} PlayedRecord
 */

/**
 * What question/kinds has for the screens.
 * @typedef {{
 *   question: (asked: Asked) => Field,
 *   watchTexts: (box: HTMLElement, standing: () => Taken, take: (taken: Taken) => void) => void,
 *   missingIn: (kind: ItemKind, response: ItemResponse | null | undefined) => {answered: number, count: number} | null,
 * }} Kinds
 *
 * @typedef {object} PlayedAttempt
 * @property {Map<number, HeldAnswer & {epoch?: number, seq?: number, stay?: {number: number}}>} answers by item
 * @property {PlayedRecord} record
 * @property {boolean} isFrozen whether responses may not be changed
 * @property {boolean} isElsewhere whether another device holds it
 * @property {Promise<unknown>} [written] resolves once all that was given is held
 * @property {Connection} [connection]
 * @property {number} [extendedMs] how much time was added just now
 * @property {() => Promise<unknown>} keep keeps the record
 * @property {(item: number, response: ItemResponse | null, marked: boolean) => Promise<unknown>} respond resolves once it
 *   is on disk
 * @property {PlayedAttempt["respond"]} [respondAfterEnd] the same, for words that were typed before it froze
 * @property {() => void} [noteKey] a key was pressed in a text
 * @property {() => void} [endTyping] the text was left
 * @property {number} [msToPause] above 0 while a text waits for more keys before it is sent
 * @property {() => number | null} remaining milliseconds left; null while nobody knows
 * @property {() => Promise<unknown>} submit throws the Problem for which it was not taken
 * @property {any} [refusal] the Problem for which it was opened again after it was handed in
 * @property {(type: string, listener: (event: any) => void) => void} addEventListener
 */

/**
 * @typedef {object} Player
 * @property {Say} say
 * @property {string} language the page's
 * @property {string} [medium] the registration's
 * @property {number} [watermark] the number that stands behind the questions
 * @property {{isUnsupervised: boolean, menu: HTMLElement} | null} [test] a test has lighter screens, which fill their part of the bar's `menu`
 * @property {Paper} paper
 * @property {Place[]} places in the candidate's order
 * @property {Kinds | null} kinds what shows a paper that is not plain
 * @property {PlayedAttempt} attempt
 * @property {(position: number) => void} openItem
 * @property {() => void} openReview
 * @property {(box: HTMLElement) => void} showTrouble shows what stands against writing or sending
 * @property {() => void} notKept the device's disk failed
 * @property {(error: any) => void} fault
 * @property {(problem: any) => string} explain
 * @property {() => Promise<string>} [saveAnswersFile] gives the file's name
 * @property {() => HTMLElement} [who] the photo of whose exam it is
 *
 * What a screen gives to the page, which calls it. Practice and check are `isAside`: one comes back from them.
 * @typedef {{changed?: () => void, tick?: () => void, leave?: () => void, hide?: () => void, isAside?: boolean}} Screen
 */
