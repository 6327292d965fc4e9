// The provisional total on the receipt of an unsupervised test. The main server scores it, so it comes a moment after the receipt.
import { tokenOf } from "../attempt/stay.js";
import { reaction } from "../district/problems.js";
import { announce, h } from "../dom.js";
import { wait } from "../waiting.js";

/** @typedef {{state: "waiting" | "none"} | {state: "ready", marks: string, maximum: string, unmarked: number}} Total */

/** The page asks every second this many times. Then it says that the total is late, and waits a second longer each time. */
const QUICK_TRIES = 15;
const PAUSE_MAX_MS = 30_000;
/** A node waits up to 4 s for the main server before it replies, which is no lost connection. */
const REPLY_MS = 8_000;

/**
 * The milliseconds between a request and the next.
 * @param {number} tries
 */
export const totalPause = (tries) => Math.min(Math.max(1, tries - QUICK_TRIES) * 1_000, PAUSE_MAX_MS);

/**
 * Shows the total as soon as a node has it, and asks for as long as the element is on the screen. The record keeps it, so that it is
 * spoken only once and a reload shows it without a node.
 * @param {import("./room.js").Room} room
 */
export function totalView({ say, attempt, fault }) {
  const { record, client } = attempt;
  const element = h("div", { class: "score" });
  /** @type {(total: Total, isLate?: boolean) => void} */
  const draw = (total, isLate = false) => {
    const name = total.state === "none" ? "totalNone" : isLate ? "totalLate" : "totalWaiting";
    const lines = total.state === "ready"
      ? [h("p", {}, say("totalTitle")), h("b", {}, say("totalOf", total)),
        h("p", { class: "hint" }, total.unmarked > 0 ? say("totalUnmarked", { count: total.unmarked }) : say("totalHint"))]
      : [h("p", {}, say(name))];
    const text = lines.map((line) => line.textContent).join(" ");
    if (text === element.dataset.text) return;
    if (element.dataset.text) announce(text);
    Object.assign(element.dataset, { text, total: total.state });
    element.replaceChildren(...lines);
  };
  const ask = async () => {
    for (let tries = 1; ; tries += 1) {
      /** @type {Total | null} */
      const total = await client.json("GET", "attempt/total", { token: tokenOf(record), limitMs: REPLY_MS }).catch((problem) => {
        client.moveOn(problem);
        return ["retry", "other-node"].includes(reaction(problem)) ? null : { state: "none" };
      });
      if (!element.isConnected) return undefined;
      if (total && total.state !== "waiting") {
        // No node stores a total, so one that she has seen stays.
        if (total.state === "ready" || !record.total) record.total = total;
        draw(record.total);
        return attempt.keep();
      }
      draw(record.total ?? { state: "waiting" }, tries > QUICK_TRIES);
      await wait(totalPause(tries));
    }
  };
  // A hand-in by the deadline or by somebody else has no early total.
  const isOwn = !["deadline", "invigilator"].includes(record.submitted.receipt?.receipt?.by);
  draw(isOwn ? record.total ?? { state: "waiting" } : { state: "none" });
  if (isOwn) ask().catch(fault);
  return element;
}
