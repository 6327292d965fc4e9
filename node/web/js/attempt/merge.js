// The merge of what this device holds with what a node tells that it holds. Pure; attempt.js writes what comes out.
import { isSame } from "../question/response.js";

/**
 * @typedef {import("./outbox.js").Answer} Answer
 * @typedef {import("./outbox.js").Row} Row
 *
 * @typedef {object} HeldResponse what a node tells of a response that it holds
 * @property {number} item
 * @property {number} seq
 * @property {import("./outbox.js").ItemResponse | null} response
 * @property {boolean} marked
 * @property {Stay} [epoch] in which stay it was given; a node of an older version does not say
 * @property {boolean} [delivered] whether the centre has it
 * @property {boolean} [late] whether it came after the time
 *
 * @typedef {import("./outbox.js").Stay} Stay
 */

/**
 * Brings what this device holds together with what a node holds. A row that waits stands above all: it is newer than
 * what a node can know, or the merge will say. Of the others: what the node lacks is sent again as it was given (under
 * the stay that gave it, so that it can never displace a later one; nobody tells of a stay later than their own). Where both
 * hold something else, the later stay is later, and within one the greater seq. Where the node does not say in which stay it
 * was given, the greater seq is later while the attempt stayed at this device (`continuous`), and the node is right when
 * another device had it in between. What came after the time is told once more at its own place where there is time again
 * (`hasTime`): then it counts, and displaces nothing. Gives the answers and rows to be added or replaced.
 * @param {Map<number, Answer>} answers
 * @param {Row[]} rows
 * @param {HeldResponse[]} responses
 * @param {{epoch: number, continuous: boolean, hasTime?: boolean}} stay
 */
export function reconcile(answers, rows, responses, { epoch, continuous, hasTime = false }) {
  /** @type {{answers: Answer[], rows: Row[]}} */
  const result = { answers: [], rows: [] };
  const waiting = new Set(rows.map((row) => row.item));
  // A row is known by its seq. Devices that knew nothing of each other may have used the same: then one goes after the other.
  const taken = new Set(rows.map((row) => row.seq));
  const held = new Map(responses.map((response) => [response.item, response]));
  for (const [item, answer] of answers) {
    if (waiting.has(item) || answer.problem) continue;
    const there = held.get(item);
    if (there && !isLater(answer, there, continuous)) continue;
    const { stay } = answer;
    if ((stay && stay.number > epoch) || taken.has(answer.seq)) continue;
    taken.add(answer.seq);
    // What another stay gave is told under the token of the present one.
    const again = { ...answer, epoch: stay ? epoch : answer.epoch };
    result.answers.push({ ...again, held: answer.held === "centre" ? "centre" : null });
    result.rows.push(rowOf(again));
  }
  const again = new Set(result.rows.map((row) => row.item));
  for (const there of responses) {
    if (waiting.has(there.item) || again.has(there.item)) continue;
    const answer = heldThere(answers.get(there.item), there, epoch);
    if (answer) result.answers.push(answer);
    const { item, seq, response, marked, epoch: stay, late } = there;
    if (!hasTime || !late || !stay || stay.number > epoch || taken.has(seq)) continue;
    taken.add(seq);
    result.rows.push({ item, epoch, seq, response, marked, stay });
  }
  result.rows.sort((one, other) => one.seq - other.seq);
  return result;
}

/**
 * Whether what is here was given after what is there.
 * @param {Answer} here
 * @param {HeldResponse} there
 * @param {boolean} continuous
 */
function isLater(here, { epoch, seq }, continuous) {
  const isTold = epoch && (here.stay || !here.isAdopted);
  if (!isTold) return continuous && seq < here.seq;
  const number = stayOf(here);
  return number > epoch.number || (number === epoch.number && here.seq > seq);
}

/** @param {Answer} answer */
const stayOf = ({ stay, epoch }) => stay?.number ?? epoch;

/**
 * @param {Answer} answer
 * @returns {Row}
 */
function rowOf({ item, epoch, seq, response, marked, stay, given }) {
  return { item, epoch, seq, response, marked, ...(stay && { stay }), ...(given && { given }) };
}

/**
 * The answer that this device shows because a node holds `there`; null where it shows that already.
 * @param {Answer | undefined} here
 * @param {HeldResponse} there
 * @param {number} epoch
 * @returns {Answer | null}
 */
function heldThere(here, { item, seq, response, marked, epoch: stay, delivered = false, late = false }, epoch) {
  const isSamePlace = here?.seq === seq && (!stay || stayOf(here) === stay.number);
  // Refused after the end, and told again by another device once the exam was open again.
  const countsAfterAll = here?.problem && !late;
  const isKnown = isSamePlace && !countsAfterAll && isSame(here.response, response) && here.marked === marked;
  const given = { item, epoch, seq, response, marked, ...(stay && { stay }) };
  const adopted = { ...given, held: null, late, problem: null, isAdopted: true };
  const known = isKnown ? here : adopted;
  const held = delivered ? "centre" : known.held ?? "node";
  return held === here?.held && isKnown ? null : { ...known, held };
}

/**
 * Whether the centre lacks any answer that a node acknowledged.
 * @param {Iterable<Answer>} answers
 */
export function isDeliveryAwaited(answers) {
  for (const { held } of answers) if (held && held !== "centre") return true;
  return false;
}

/**
 * Where another device was left: the item that was answered last, and those that were seen for certain.
 * @param {HeldResponse[]} responses
 */
export function whereLeft(responses) {
  const [last] = [...responses].sort((one, other) => (other.epoch?.number ?? 0) - (one.epoch?.number ?? 0) || other.seq - one.seq);
  return { lastItem: last?.item ?? null, seen: responses.map(({ item }) => item) };
}
