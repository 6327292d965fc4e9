// What can be read during the exam: the question paper on one page, and the instructions. The time runs on, and no answer changes here.
import { button, h, show } from "../dom.js";
import { howItWorks } from "../lobby/how_it_works.js";
import { paperInstructions } from "../question/instructions.js";
import { bottomBar } from "./edges.js";
import { itemLanguage } from "./medium.js";
import { sectionName } from "./palette_view.js";
import { fieldFor } from "./question_view.js";
import { sectionsOf } from "./sections.js";
import { marksWords } from "./words.js";
import { watermarked } from "./watermark.js";

/**
 * @import {Player, Screen} from "./player.js"
 * @import {Item} from "../question/paper.js"
 * @typedef {"paper" | "instructions"} Reading
 */

/**
 * What is read, by attempt: it outlives that the screen is drawn in another language. A reload shows the question.
 * @type {WeakMap<object, Reading>}
 */
const readings = new WeakMap();

/**
 * @param {Player} player
 * @param {Reading} reading
 */
export function openReading(player, reading) {
  readings.set(player.attempt, reading);
  player.openItem(player.attempt.record.position);
}

/**
 * Goes back to the question; gives whether anything was being read.
 * @param {Pick<Player, "openItem"> & {attempt: {record: {position: number}}}} player
 */
export function closeReading(player) {
  const wasOpen = readings.delete(player.attempt);
  if (wasOpen) player.openItem(player.attempt.record.position);
  return wasOpen;
}

/**
 * Shows what was opened; null where nothing was.
 * @param {Player} player
 * @returns {Screen | null}
 */
export function showReading(player) {
  const { say, attempt } = player;
  const reading = readings.get(attempt);
  if (!reading) return null;
  const go = (/** @type {number} */ position) => {
    readings.delete(attempt);
    player.openItem(position);
  };
  const isPaper = reading === "paper";
  const trouble = h("div", {});
  const back = button("back", say("back"), () => go(attempt.record.position), { class: "main" });
  // The way back comes first, so that Tab need not pass a hundred questions.
  show(
    h("h1", {}, say(isPaper ? "wholePaper" : "instructions")), trouble, bottomBar(h("div", { class: "controls" }, back)),
    paperInstructions(player.paper, itemLanguage(player, player.places[0].item)),
    watermarked(h("div", { class: reading, "data-reading": reading }, isPaper ? wholePaper(player, go) : howItWorks(player)), player),
  );
  const changed = () => player.showTrouble(trouble);
  changed();
  return { changed };
}

/**
 * Every question in the candidate's order, with the answer that is held.
 * @param {Player} player
 * @param {(position: number) => void} go
 */
function wholePaper(player, go) {
  const { say, paper, places } = player;
  const items = new Map(paper.items.map((item) => [item.no, item]));
  const sections = sectionsOf(items, places);
  const cards = places.map((place, position) => {
    const item = /** @type {Item} */ (items.get(place.item));
    const section = sections.length > 1 && sections.find(({ positions }) => positions.includes(position));
    // A passage stands once above the questions that follow each other.
    const isRead = item.stimulus === items.get(places[position - 1]?.item)?.stimulus;
    return h("div", { class: "card" },
      h("h2", { id: `place-${item.no}` }, say("question", { place: position + 1, count: places.length })),
      h("p", { class: "hint" }, section && [sectionName(player, section), " · "], marksWords(say, item)),
      isRead && item.stimulus !== undefined && h("p", { class: "hint" }, say("sameText")),
      frozenField(player, isRead ? { ...item, stimulus: undefined } : item, place),
      button("to-question", say("toQuestion", { place: position + 1 }), () => go(position)));
  });
  return [h("p", {}, say("wholePaperHint")), cards];
}

/**
 * @param {Player} player
 * @param {Item} item
 * @param {import("../question/paper.js").Place} place
 */
function frozenField(player, item, place) {
  const { answers } = player.attempt;
  const language = itemLanguage(player, item.no);
  const { field, element } = fieldFor(player, { item, place, language, give() {}, name: `read${item.no}`, labelledBy: `place-${item.no}` });
  field.set(answers.get(item.no)?.response ?? null);
  field.freeze(true);
  return element;
}
