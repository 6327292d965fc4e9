// The words for states: of an item, and of where its answer is safe. Pure.
import { safety } from "../attempt/palette.js";

/** @typedef {import("../attempt/palette.js").ItemState} ItemState */
/** @typedef {import("../attempt/palette.js").HeldAnswer} HeldAnswer */
/** @typedef {import("../question/ask.js").Say} Say */
/** @typedef {import("./undo.js").Taken} Taken */

/**
 * The words for an item's state.
 * @param {Say} say
 * @param {ItemState} state
 */
export const stateWords = (say, state) => say(state === "marked" ? "state-marked" : state);

/**
 * What a question gives, and what a wrong answer costs.
 * @param {Say} say
 * @param {import("../question/paper.js").Item} item
 */
export const marksWords = (say, { marks, penalty }) => say(Number(penalty) > 0 ? "marks" : "marksOnly", { marks, penalty });

const SAFETY = {
  none: "safeNone", unkept: "safeUnkept", device: "safeDevice", node: "safeNode", district: "safeDistrict", centre: "safeCentre",
  practice: "safePractice",
};

/**
 * What is told of where an answer is. What came late is told so once the district has it.
 * @param {Say} say
 * @param {HeldAnswer | undefined} answer
 * @param {Taken | null} [taken] what was taken away from the question
 */
export function safetyWords(say, answer, taken) {
  const state = safety(answer);
  if (state === "refused") return say("safeRefused", { detail: answer?.problem });
  // Nobody looks for where it is that there is no answer.
  if (answer?.response === null && state !== "unkept") return say(taken?.response || taken?.draft ? "answerRemoved" : "safeNone");
  return say(answer?.late && answer.held ? "safeLate" : SAFETY[state]);
}

/**
 * What counts while something stands in the field that cannot be kept.
 * @param {Say} say
 * @param {HeldAnswer | undefined} answer
 */
export function draftWords(say, answer) {
  const { response } = answer ?? {};
  if (response?.number !== undefined) return say("draftNumber", response);
  return say(response == null ? "draftAlone" : "draftBeside");
}

/**
 * How much is answered of a question that asks for several things; "" where nothing is missing, or all.
 * @param {Pick<import("./player.js").Player, "say" | "kinds">} player
 * @param {import("../question/paper.js").Item} item
 * @param {import("../question/response.js").ItemResponse | null | undefined} response
 */
export function missingWords({ say, kinds }, { kind }, response) {
  const progress = kinds?.missingIn(kind, response);
  return progress ? say("answeredOf", progress) : "";
}

/** @type {Partial<Record<import("../attempt/palette.js").Safety, string>>} */
const IN_PALETTE = { device: "onDevice", node: "inDistrict", district: "inDistrict", centre: "inCentre", refused: "notTaken" };

/**
 * An item's name for who does not see the palette: "Question 12, answered, marked for review, saved on the exam server".
 * @param {Say} say
 * @param {{place: number, state: ItemState, answer: HeldAnswer | undefined}} item
 */
export function itemWords(say, { place, state, answer }) {
  const words = say("item", { place, state: stateWords(say, state) });
  const where = answer?.response !== null && IN_PALETTE[safety(answer)];
  return where ? `${words}, ${say(where)}` : words;
}

/**
 * Where all answers are.
 * @param {Say} say
 * @param {{held: number, device: number, centre: number, refused: number}} sum
 */
export function sumWords(say, sum) {
  const parts = [say("sum", sum)];
  if (sum.refused > 0) parts.push(say("sumRefused", sum));
  return parts.join(", ");
}

/**
 * How much time was added.
 * @param {Say} say
 * @param {number} ms
 */
export function extensionWords(say, ms) {
  const seconds = Math.round(ms / 1000);
  return seconds % 60 === 0 ? say("extendedMinutes", { count: seconds / 60 }) : say("extendedSeconds", { count: seconds });
}
