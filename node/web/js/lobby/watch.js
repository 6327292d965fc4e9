// Keeps the list of sittings fresh and brings what an exam needs to this device while there is time: the sealed papers and
// every file of the page. At the start only the key is missing then, so a flap of the network at the start harms nobody.
import { loadAnew } from "../device/page_files.js";
import { lobbyPause } from "../district/pace.js";
import { Problem, backOff, reaction, signInNotice } from "../district/problems.js";
import { wait } from "../waiting.js";
import { needsPaper, paperDelay } from "./rules.js";
import { waitingWords } from "./words.js";

/** @typedef {import("./visit.js").Visit} Visit */

/** A node that knows the time knows it better than this. */
const UNSURE_MS = 60_000;

export class LobbyWatch {
  /** Whether every file of the page is on this device. */
  hasPage = false;
  #isOver = false;
  /** From when on papers are fetched, by the monotonic clock; not before the list has come. */
  #papersFrom = Infinity;

  /**
   * @param {Visit} visit
   * @param {{changed: () => void, trouble: (text: string) => void}} screen `trouble` gets "" when it is over.
   */
  constructor(visit, screen) {
    this.visit = visit;
    this.screen = screen;
  }

  /** Runs until `stop`. */
  run() {
    this.#look().catch((error) => this.visit.fault(error));
  }

  stop() {
    this.#isOver = true;
  }

  async #look() {
    const { visit, screen } = this;
    // What this device keeps is known without a node.
    await this.#notePapers();
    for (let tries = 0; !this.#isOver;) {
      try {
        if (this.#lookIn() === 0) await this.#ask();
        await this.#notePapers();
        if (this.#isOver) return;
        tries = 0;
        screen.trouble("");
        screen.changed();
        await this.#fetchWhenDue();
        if (this.#isOver) return;
        await wait(this.#nextIn());
      } catch (problem) {
        if (!(problem instanceof Problem)) throw problem;
        if (this.#isOver) return;
        if (reaction(problem) === "sign-in") return visit.signedOut(signInNotice(problem));
        tries += 1;
        screen.trouble(waitingWords(visit, problem));
        visit.lobby = { tag: null, at: 0 };
        visit.client.moveOn(problem);
        await wait(Math.min(backOff(tries, problem), visit.client.patienceLeft()));
      }
    }
  }

  /** Milliseconds until the list should be asked for again. */
  #lookIn() {
    return Math.max(0, this.visit.lobby.at - performance.now());
  }

  #nextIn() {
    const papersIn = this.#missing().length > 0 ? this.#papersFrom - performance.now() : Infinity;
    return Math.min(this.#lookIn(), papersIn);
  }

  /** Asks for the list, unless nothing has changed. */
  async #ask() {
    const { visit } = this;
    const { body, tag, lookAgainMs } = await visit.client.look(visit.session.token, visit.lobby.tag);
    if (this.#isOver) return;
    visit.lobby = { tag, at: performance.now() + lobbyPause(lookAgainMs) };
    if (!body) return;
    visit.session.sittings = body.sittings;
    if (body.candidate) visit.correct(body.candidate);
    visit.isTimeUnsure = body.clock_error_ms >= UNSURE_MS;
    await visit.storage.setSetting("session", visit.session);
  }

  /** Notes which sealed papers this device keeps. */
  async #notePapers() {
    const { visit } = this;
    for (const { sealed } of visit.session.sittings) {
      if (sealed && (await visit.storage.sealed(sealed.hash))) visit.papersHere.add(sealed.hash);
    }
  }

  /** The sealed papers that are needed and not here. */
  #missing() {
    const { visit } = this;
    const needed = visit.session.sittings.filter(needsPaper).flatMap(({ sealed }) => (sealed ? [sealed] : []));
    return needed.filter(({ hash }) => !visit.papersHere.has(hash));
  }

  async #fetchWhenDue() {
    const { visit } = this;
    const now = performance.now();
    const opens = visit.session.sittings.filter(needsPaper).map((sitting) => visit.clock.remaining(sitting.opens, now) ?? 0);
    // Once it is near it is due, whatever was drawn before.
    this.#papersFrom = Math.min(this.#papersFrom, now + paperDelay(Math.min(...opens)));
    if (this.#papersFrom > performance.now()) return;
    for (const sealed of this.#missing()) {
      await this.visit.fetchSealed(sealed);
      if (this.#isOver) return;
      this.screen.changed();
    }
    this.#bringPage();
  }

  #bringPage() {
    if (this.hasPage || this.visit.isLight) return;
    const done = (/** @type {boolean} */ isHeld) => {
      this.hasPage = isHeld;
      if (this.#isOver) return;
      this.screen.changed();
      // Nobody reads instructions or waits for a start, which a page that is loaded anew would forget.
      if (!isHeld && this.visit.agreed.size === 0) loadAnew();
    };
    // Where the node serves another version by now, what this page has must do.
    this.visit.bringPage().then(done, () => {});
  }
}
