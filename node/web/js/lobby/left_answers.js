// What earlier candidates left at this device: what the district lacks of it goes out by itself, from the sign-in form on and while somebody
// else sits an exam here. One attempt at a time, over a line of its own, so that whoever sits here notices nothing. Loaded only where
// there is something (find_left_answers.js).
import { attemptKey } from "../attempt/attempt.js";
import { LeftAttempt } from "../attempt/left_attempt.js";
import { noteReported } from "../attempt/uncounted.js";
import { lastResort } from "../device/page_files.js";
import { Client } from "../district/client.js";
import { pause } from "../district/pace.js";
import { backOff } from "../district/problems.js";
import { DistrictClock } from "../district/timer.js";
import { saveAnswersFile } from "../exam/file_offer.js";
import { areOthers } from "./find_left_answers.js";
import { LeftNote } from "./left_note.js";

/** @typedef {import("../app.js").App} App */

export class LeftAnswers {
  /**
   * Attempts of which the district lacks something, or refused something that the invigilator must hear of.
   * @type {LeftAttempt[]}
   */
  waiting = [];
  #page;
  #clock = new DistrictClock();
  #client = new Client(this.#clock);
  #note = new LeftNote(this);
  /** Those that no node takes any more, by their keys: they are not asked about again until the page is loaded anew. @type {Set<string>} */
  #refused = new Set();
  #isAsked = false;
  #isRunning = false;
  /** Ends the pause between two rounds. */
  #wake = () => {};

  /** @param {App} page */
  constructor(page) {
    this.#page = page;
  }

  get say() {
    return this.#page.say;
  }

  /** Looks now, and goes on until nothing is left. */
  async run() {
    this.#isAsked = true;
    this.#wake();
    if (this.#isRunning) return;
    this.#isRunning = true;
    for (let tries = 1; this.#isAsked; tries += 1) {
      this.#isAsked = false;
      const ms = await this.#round(tries);
      if (ms !== null && !this.#isAsked) await this.#rest(ms);
    }
    this.#isRunning = false;
  }

  /** @param {number} ms */
  #rest(ms) {
    /** @type {Promise<void>} */
    const rested = new Promise((resolve) => {
      this.#wake = resolve;
      setTimeout(resolve, ms);
    });
    return rested.then(() => {
      this.#isAsked ||= this.#page.isWriter;
    });
  }

  /**
   * Gives each attempt its turn, and the milliseconds until the next round; null where none is needed.
   * @param {number} tries
   */
  async #round(tries) {
    const left = await this.#read();
    this.#tell(left.filter(({ needsTelling }) => needsTelling));
    let isMore = false;
    for (const attempt of left) {
      if (attempt.isStopped || attempt.isRefused) continue;
      isMore = true;
      if (await attempt.send()) await this.#settle(attempt);
      else if (attempt.isRefused) this.#refused.add(attempt.key);
      this.#tell(this.waiting.filter(({ needsTelling }) => needsTelling));
    }
    if (!isMore) return null;
    return this.waiting.some(({ hasUnsent }) => hasUnsent) ? backOff(tries) : pause({ isSubmitted: true, remaining: null, tries });
  }

  /** The attempts of all who do not sit here now. */
  async #read() {
    const { storage } = this.#page;
    this.#client.setNodes([location.origin, ...((await storage.setting("nodes")) ?? [])]);
    const records = (await storage.attempts()).filter(areOthers(this.#page));
    const kept = records.map(({ candidate, sitting }) => {
      const session = { token: "", candidate: { id: candidate } };
      return LeftAttempt.kept({ storage, client: this.#client, clock: this.#clock, session }, sitting);
    });
    const left = /** @type {LeftAttempt[]} */ ((await Promise.all(kept)).filter((attempt) => attempt?.record.epoch));
    for (const attempt of left) attempt.isRefused = this.#refused.has(attempt.key);
    return left;
  }

  /**
   * Forgets an attempt that is at the district and over; sends what more time has opened again.
   * @param {LeftAttempt} attempt
   */
  async #settle(attempt) {
    const { candidate, sitting } = attempt.record;
    if (!(await attempt.isDone())) return void (attempt.hasUnsent && (await attempt.send()));
    if (attempt.unreportedCount > 0 || !areOthers(this.#page)(attempt.record)) return;
    await this.#page.storage.forgetAttempt(attemptKey(candidate, sitting)).catch((error) => console.error(error));
  }

  /** @param {LeftAttempt[]} waiting */
  #tell(waiting) {
    this.waiting = waiting;
    // Without a node it could not be fetched when it is needed.
    if (waiting.length > 0) lastResort().catch(() => {});
    this.#page.changed();
  }

  /**
   * The candidate goes on here, and sends for themselves.
   * @param {number} candidate
   */
  async giveWay(candidate) {
    const theirs = this.waiting.filter(({ record }) => record.candidate === candidate);
    for (const attempt of theirs) attempt.stop();
    this.#tell(this.waiting.filter((attempt) => !theirs.includes(attempt)));
    await Promise.all(theirs.map(({ written }) => written));
  }

  /** Another tab goes on. */
  stop() {
    for (const attempt of this.waiting) attempt.stop();
  }

  /** @param {LeftAttempt} attempt */
  saveFile(attempt) {
    return saveAnswersFile(attempt);
  }

  /**
   * The invigilator knows what was refused: the attempt may go like any other.
   * @param {LeftAttempt} attempt
   */
  reported(attempt) {
    noteReported(attempt).then(() => this.run()).catch(this.#page.fault);
  }

  /**
   * Shows in `box` whose answers are still here.
   * @param {HTMLElement} box
   */
  show(box) {
    this.#note.show(box);
  }
}
