// Tells the district that this device is alive, and how many answers are stuck on it: the hall page shows both. It uses clients of its
// own, so a heartbeat never delays a save, changes the node in use, or shows the candidate anything.
import { reaction } from "../district/problems.js";
import { tokenOf } from "./stay.js";

/** A node calls a seat silent after 25 s. That leaves time to wait for a dead node (`SILENCE_MS`) and ask the next. */
const INTERVAL_MS = 20_000;
/** Answers that wait for longer are reported. An ordinary failover is over sooner. */
const STUCK_MS = 8_000;
const RETRY_MS = 5_000;
/** For so long after stop() it still tries to say that the reported answers are gone. */
const LINGER_MS = 60_000;
/** A node takes 16 bits. */
const LEFT_MAX = 65_535;

export class Heartbeat {
  #attempt;
  #isRunning = false;
  #isSending = false;
  /** @type {number | null} */
  #stoppedAt = null;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;
  #heardAt = -Infinity;
  #retryAt = -Infinity;
  /** Whether no other request can stand in for the next one: a node records a silence only after a real heartbeat. */
  #isOwed = true;
  #hadOutage = false;
  /** The count of unsent answers that a node may believe. A request without a response may have arrived. */
  #reported = 0;
  /** Since when the outbox has not moved; Infinity while it is empty. What an earlier page left there counts as stuck. */
  #waitingSince = -Infinity;

  /** @param {import("./attempt.js").Attempt} attempt */
  constructor(attempt) {
    this.#attempt = attempt;
    attempt.addEventListener("change", () => this.#schedule());
  }

  run() {
    this.#isRunning = true;
    this.#schedule();
  }

  stop() {
    this.#stoppedAt ??= performance.now();
    this.#schedule();
  }

  /**
   * A request succeeded that the node counts as a sign of life.
   * @param {"start" | "save" | "look"} request
   */
  heard(request) {
    if (request === "start" || this.#hadOutage) {
      this.#isOwed = true;
      this.#retryAt = -Infinity;
    }
    this.#hadOutage = false;
    // Only a heartbeat can repeat a count.
    if (this.#reported === 0) {
      this.#heardAt = performance.now();
      if (request === "save") this.#waitingSince = Infinity;
    }
    this.#schedule();
  }

  /** The page has been out of view for some seconds. Every heartbeat says how often, so one that is lost does no harm. */
  pageLeft() {
    const { record } = this.#attempt;
    record.left = Math.min((record.left ?? 0) + 1, LEFT_MAX);
    this.#attempt.keep();
    this.#isOwed = true;
    this.#retryAt = -Infinity;
    this.#schedule();
  }

  /** One of the attempt's own requests failed. */
  failed() {
    this.#hadOutage = true;
  }

  /** @param {number} now */
  #unsent(now) {
    return now >= this.#waitingSince + STUCK_MS ? new Set(this.#attempt.rows.map(({ item }) => item)).size : 0;
  }

  /** @param {number} now */
  #isWanted(now) {
    const { rows, isSubmitted, isElsewhere, record } = this.#attempt;
    if (!tokenOf(record)) return false;
    if (this.#stoppedAt !== null) return this.#reported > 0 && rows.length === 0 && now < this.#stoppedAt + LINGER_MS;
    return rows.length > 0 || this.#reported > 0 || !(isSubmitted || isElsewhere);
  }

  /** @param {number} now */
  #dueAt(now) {
    const unsent = this.#unsent(now);
    if (this.#isOwed || unsent !== this.#reported) return this.#retryAt;
    return Math.min(this.#heardAt + INTERVAL_MS, unsent === 0 ? this.#waitingSince + STUCK_MS : Infinity);
  }

  /** Sends one now, or sets the timer. Not an interval: in a hidden tab, browsers slow those to one call a minute. */
  #schedule() {
    if (!this.#isRunning) return;
    const now = performance.now();
    this.#waitingSince = this.#attempt.rows.length > 0 ? Math.min(this.#waitingSince, now) : Infinity;
    clearTimeout(this.#timer);
    if (this.#isSending || !this.#isWanted(now)) return;
    const ms = this.#dueAt(now) - now;
    if (ms > 0) this.#timer = setTimeout(() => this.#schedule(), Math.ceil(ms));
    else this.#send(now);
  }

  /** @param {number} now */
  async #send(now) {
    const unsent = this.#unsent(now);
    this.#isSending = true;
    this.#isOwed = false;
    this.#hadOutage = false;
    this.#reported ||= unsent;
    if (await this.#tellAnyNode(unsent)) {
      this.#reported = unsent;
      // From the request and not the response, so that waiting for a dead node does not lengthen the interval.
      this.#heardAt = Math.max(this.#heardAt, now);
    } else {
      this.#isOwed = true;
      this.#retryAt = now + RETRY_MS;
    }
    this.#isSending = false;
    this.#schedule();
  }

  /**
   * Gives whether a node took it or refused it for good.
   * @param {number} unsent
   */
  async #tellAnyNode(unsent) {
    const { client, record } = this.#attempt;
    const [token, body] = [tokenOf(record), { unsent, ...(record.left && { left: record.left }) }];
    for (const node of client.each()) {
      const isSettled = await node.json("POST", "attempt/heartbeat", { token, body })
        .then(() => true, (problem) => !["retry", "other-node"].includes(reaction(problem)));
      if (isSettled) return true;
    }
    return false;
  }
}
