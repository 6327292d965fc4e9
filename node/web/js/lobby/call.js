// Calls a candidate back from the practice or the check when their real exam can be begun, or runs: time passes there unseen.
import { standingOf } from "./standing.js";
import { LobbyWatch } from "./watch.js";

/** What is said, by how a sitting stands; the most urgent first. */
const WORDS = { running: "callRunning", late: "callOpen", begin: "callOpen" };

export class Call {
  #visit;
  /** Only the lobby's screens have a watch of their own. @type {LobbyWatch | null} */
  #watch = null;

  /** @param {import("./visit.js").Visit} visit */
  constructor(visit) {
    this.#visit = visit;
  }

  /**
   * The name of the text that calls; null where nothing does. Asked four times a second.
   * @param {boolean} isAside whether practice or check are shown
   */
  words(isAside) {
    if (!isAside) return this.stop();
    const { clock, isTimeUnsure, session } = this.#visit;
    if (!this.#watch) {
      this.#watch = new LobbyWatch(this.#visit, { changed() {}, trouble() {} });
      this.#watch.run();
    }
    const time = { now: clock.measuredAt(performance.now()), isTimeUnsure };
    /** @type {string[]} */
    const moods = session.sittings.map((sitting) => standingOf(sitting, time).mood);
    return Object.entries(WORDS).find(([mood]) => moods.includes(mood))?.[1] ?? null;
  }

  stop() {
    this.#watch?.stop();
    this.#watch = null;
    return null;
  }
}
