// The line that says where a sitting stands, in the lobby and above the button that begins it. It follows the clock.
import { announce, h, setText } from "../dom.js";
import { dayAndHour, hourOf, isSameDay, titleOf } from "./rules.js";
import { standingOf } from "./standing.js";

/** @import {Sitting} from "./rules.js" */

export class StandingLine {
  #visit;
  #line = h("p", { class: "standing" });
  #detail = h("p");
  /** What the words were made from: making them takes longer than a tick should. */
  #drawn = "";
  element = h("div", {}, this.#line, this.#detail);

  /**
   * @param {import("./visit.js").Visit} visit
   * @param {number} sitting
   */
  constructor(visit, sitting) {
    this.#visit = visit;
    /** For the button that it describes. */
    this.id = `standing-${sitting}`;
    this.element.id = this.id;
  }

  /**
   * Shows where it stands now, and gives that.
   * @param {Sitting} sitting
   */
  show(sitting) {
    const { say, clock, isTimeUnsure, language, agreed } = this.#visit;
    const now = clock.measuredAt(performance.now());
    const standing = standingOf(sitting, { now, isTimeUnsure });
    const { mood, line, at = 0, count } = standing;
    const isToday = !["lineOpens", "testOpens", "testPaused"].includes(line) || isSameDay(at, now ?? at);
    const isReady = agreed.get(sitting.id)?.isStarting;
    const extra = Math.floor((sitting.extra_ms ?? 0) / 60_000);
    const drawn = [line, Math.floor(at / 60_000), count, isToday, isReady, extra, JSON.stringify(sitting.board)].join();
    if (this.#drawn === drawn) return standing;
    this.#drawn = drawn;
    const words = isToday ? say(line, { count, time: hourOf(at) }) : say("lineOpensOn", { time: dayAndHour(at, language) });
    setText(this.#line, mood === "wait" && isReady ? `${words} ${say("startsByItself")}` : words);
    setText(this.#detail, [
      mood === "wait" && !isReady && !sitting.test && say("startsWhenReady"),
      line === "lineOpens" && count && say("willHave", { count }),
      count && extra && at && say("withExtra", { count: extra }),
      ...boardWords(say, sitting),
    ].filter(Boolean).join(" "));
    // A screen reader is told of news, not of each minute.
    const { dataset } = this.#line;
    if (dataset.line && dataset.line !== line) announce(`${titleOf(sitting)}: ${words}`);
    Object.assign(dataset, { mood, line });
    return standing;
  }
}

/**
 * What the board has changed, and why. The line itself has the times.
 * @param {import("../question/ask.js").Say} say
 * @param {Sitting} sitting
 */
function boardWords(say, { board, state }) {
  if (!board || (state === "submitted" && !board.cancelled)) return [];
  const names = board.cancelled ? [state === "submitted" && "boardCancelled"] : [board.moved && "boardMoved", board.late_ms && "boardLate"];
  return [...names, board.reason && "boardReason"].map((name) => name && say(name, board));
}
