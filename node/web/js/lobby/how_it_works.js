// The general instructions: read before the start, and at any time during the exam.
import { STATES } from "../attempt/palette.js";
import { h } from "../dom.js";
import { shapeOf } from "../exam/palette_view.js";
import { stateWords } from "../exam/words.js";

/**
 * @import {ItemState} from "../attempt/palette.js"
 * @import {Child} from "../dom.js"
 * @import {Say} from "../question/ask.js"
 */

/** What each state of the palette means, by its name. */
const LEGEND = {
  unseen: "legendUnseen", unanswered: "legendUnanswered", answered: "legendAnswered", marked: "legendMarked",
  "answered-marked": "legendAnsweredMarked",
};

/**
 * The chapters: a heading and what stands below it.
 * @param {{say: Say}} page
 */
export function howItWorks({ say }) {
  const points = (/** @type {string[]} */ ...texts) => h("ul", {}, texts.map((text) => h("li", {}, text)));
  const keys = { next: say("next"), mark: say("mark"), clear: say("clear") };
  /** @type {(key: string, content: Child) => Child} */
  const chapter = (key, content) => [h("h2", {}, say(key)), content];
  return [
    chapter("aboutTime", points(say("timeBegins"), say("timeShown"), say("timeEnds"))),
    chapter("aboutAnswers", points(say("savedAtOnce"), say("goesOn", keys), say("ratingRule"), say("markedCounts"))),
    chapter("aboutPalette", legend(say)),
    chapter("aboutSaving", points(say("stateDevice"), say("stateDistrict"), say("stateCentre"))),
    chapter("aboutConnection", points(say("keepAnswering"), say("afterLong"), say("afterReload"))),
    chapter("aboutKeys", points(say("keysAll"), say("languageHint"), say("displayHint"))),
  ];
}

/**
 * The signs of the palette, each with what it means.
 * @param {Say} say
 */
function legend(say) {
  const line = (/** @type {ItemState} */ state) =>
    h("li", {}, shapeOf(state), h("span", {}, h("b", {}, stateWords(say, state)), `: ${say(LEGEND[state])}`));
  return h("ul", { class: "legend" }, STATES.map(line));
}
