// What stands against writing or sending, in the candidate's words, with the way on where there is one. The board's notices stand with it.
import { announce, button, focusHeading, h, refill } from "../dom.js";
import { NoticeReceipts, noticesFor } from "./notices.js";
import { takeBack } from "./take_back.js";

/**
 * @typedef {object} Troubled
 * @property {import("../question/ask.js").Say} say
 * @property {import("../attempt/attempt.js").Attempt} attempt
 * @property {string} language
 * @property {(problem: any) => string} explain
 */

export class Trouble {
  /** Whether the device's disk failed. */
  isStorageBroken = false;
  /** Whether the attempt is taken back just now. */
  #isMoving = false;
  /**
   * By which number the invigilator unlocks it for this device, while that is awaited.
   * @type {string | null}
   */
  #awaitedAs = null;
  /** What stands and was spoken. @type {string[]} */
  #spoken = [];
  #receipts = new NoticeReceipts();

  /**
   * Speaks what is new of these, once, on however many screens it is shown. So no box for it is a live region.
   * @param {string[]} texts
   */
  speak(texts) {
    const news = texts.filter((text) => !this.#spoken.includes(text));
    this.#spoken = texts;
    if (news.length > 0) announce(news.join(" "));
  }

  /**
   * Shows it in `box`; `moveHere` takes the attempt back from another device.
   * @param {Troubled} app
   * @param {HTMLElement} box
   * @param {() => void} moveHere
   */
  show(app, box, moveHere) {
    const [texts, notices] = [this.#texts(app), noticesFor(app)];
    this.speak([...texts, ...notices.map((notice) => notice.text)]);
    this.#receipts.send(app.attempt, notices);
    const text = [...texts, ...notices.map((notice) => `${notice.isUnread} ${notice.text}`)].join("\n");
    if (box.dataset.text === text) return;
    box.dataset.text = text;
    const isWaiting = this.#awaitedAs !== null && "true";
    const move = app.attempt.isElsewhere ? [button("move", app.say("continueHere"), moveHere, { "aria-disabled": isWaiting })] : [];
    refill(box, ...texts.map((each) => h("p", { class: "notice" }, each)), ...move, ...notices.map((notice) => this.#notice(app, notice)));
  }

  /**
   * @param {Troubled} app
   * @param {import("./notices.js").ShownNotice} notice
   */
  #notice({ attempt, say }, { id, text, isUnread }) {
    const read = () => {
      attempt.record.noticesRead = [...(attempt.record.noticesRead ?? []), id];
      attempt.keep();
      attempt.changed();
      focusHeading(document);
    };
    return h("div", { class: "notice board" }, h("p", {}, text), isUnread ? button("notice-read", say("boardRead"), read) : null);
  }

  /**
   * Takes the attempt back from another device; gives whether it is here now.
   * @param {Troubled["attempt"]} attempt
   * @param {() => boolean} isGone whether the candidate has left it
   */
  async moveHere(attempt, isGone) {
    if (this.#isMoving) return false;
    /** @param {string | null} number */
    const tell = (number) => {
      if (this.#awaitedAs === number) return;
      this.#awaitedAs = number;
      attempt.changed();
    };
    this.#isMoving = true;
    try {
      const isLeft = () => isGone() || attempt.isStopped || !attempt.isElsewhere;
      return await takeBack(attempt, { isLeft, waits: ({ body }) => tell(body?.device ?? this.#awaitedAs ?? "") });
    } finally {
      this.#isMoving = false;
      tell(null);
    }
  }

  /** @param {Troubled} app */
  #texts({ attempt, say, explain }) {
    const texts = [];
    if (this.isStorageBroken) texts.push(say("notKept"));
    const { board } = attempt.record;
    if (board?.cancelled) texts.push([say("boardCancelled"), board.reason && say("boardReason", board)].filter(Boolean).join(" "));
    else if (attempt.withdrawn) texts.push(say("paperWithdrawn", { reason: attempt.withdrawn }));
    if (attempt.isElsewhere) texts.push(say("movedAway"), ...(this.#awaitedAs === null ? [] : [say("unlockNeeded", { device: this.#awaitedAs })]));
    else if (attempt.isOver && !attempt.isSubmitted) texts.push(say("timeOver"));
    // That nobody answers is the banner's to say.
    if (attempt.problem && attempt.problem.slug !== "unreachable") texts.push(explain(attempt.problem));
    return texts;
  }
}
