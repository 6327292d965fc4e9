// The room in which an exam is sat: its attempt and paper, the way between questions, review and receipt, and what stands against
// writing or sending. The exam's screens are given it (player.js); the candidate's visit (lobby/visit.js)
// opens one and leaves it.
import { lastResort } from "../device/page_files.js";
import { isInSeb, quitSeb } from "../device/seb.js";
import { Problem, signInNotice } from "../district/problems.js";
import { announce, h } from "../dom.js";
import { showPhoto } from "../lobby/photo.js";
import { inPaperOrder } from "../question/order.js";
import { showExam } from "./exam_screen.js";
import { saveAnswersFile } from "./file_offer.js";
import { askBeforeGoingBack } from "./going_back.js";
import { watchLeaving } from "./leaving.js";
import { showPaperComing } from "./paper_coming_screen.js";
import { showReceipt } from "./receipt_screen.js";
import { showReview } from "./review_screen.js";
import { Trouble } from "./trouble.js";

/**
 * @typedef {import("../lobby/visit.js").Visit} Visit
 * @typedef {import("../lobby/open_attempt.js").Started} Started
 */

export class Room {
  #trouble = new Trouble();
  #stage;
  #coming;

  /**
   * @param {Visit} visit
   * @param {Started} started
   */
  constructor(visit, { attempt, paper, kinds, coming }) {
    this.visit = visit;
    this.attempt = attempt;
    this.paper = /** @type {import("../question/paper.js").Paper} */ (paper);
    this.kinds = kinds ?? null;
    this.test = visit.test ? { isUnsupervised: visit.test.unsupervised, menu: h("div", { class: "of-screen" }) } : null;
    this.#coming = coming;
    this.#stage = this.#stageNow;
  }

  get say() {
    return this.visit.say;
  }

  get language() {
    return this.visit.language;
  }

  get medium() {
    return this.session.candidate.medium;
  }

  get session() {
    return this.visit.session;
  }

  /** An unsupervised test does not pretend to stop cheating. */
  get watermark() {
    return this.test?.isUnsupervised ? undefined : this.attempt.record.candidate;
  }

  /** Whether it is on the screen, and not handed in. */
  get isSat() {
    return this.visit.room === this && !this.visit.isOver && this.#stageNow === "open";
  }

  /** The places in the order in which this candidate meets them. */
  get places() {
    const { order = [] } = this.attempt.record;
    return this.kinds?.placesOf(this.paper, order) ?? (this.paper ? inPaperOrder(this.paper, order) : order);
  }

  /** The candidate's photo where there is room for it, for whoever walks by and compares. */
  who() {
    const photo = h("div", { class: "photo-place sitter" });
    showPhoto(this.visit, photo);
    return photo;
  }

  /** Shows the exam where it stands, and sends from now on. */
  enter() {
    const { attempt, visit } = this;
    const isOpen = () => visit.room === this;
    attempt.addEventListener("change", () => isOpen() && this.#changed());
    attempt.addEventListener("signed-out", () => isOpen() && visit.signedOut(signInNotice(attempt.problem)));
    attempt.addEventListener("not-kept", () => isOpen() && this.notKept());
    // What the lobby said last is over.
    announce("");
    if (this.paper) this.#arrange();
    else this.#awaitPaper().catch((problem) => isOpen() && visit.cannotShow(problem));
    this.#toView();
    attempt.run();
    watchLeaving(this);
    // The last resort must be at hand when nothing can be fetched any more.
    lastResort().catch(() => {});
    visit.bringPage().catch(() => {});
  }

  /** The paper has a say in the order. A receipt is opened without it, and must name questions by the numbers that were seen. */
  #arrange() {
    const { attempt, places } = this;
    attempt.record.shownOrder = places.map(({ item }) => item);
    attempt.goToLast(places);
    attempt.keep();
  }

  /** Shows the questions once they are here. */
  async #awaitPaper() {
    const opened = await this.#coming;
    if (!opened || this.visit.room !== this) return;
    Object.assign(this, opened);
    this.#arrange();
    if (this.#stage === "open") this.#toView();
  }

  /** Sitting it, sealed, handed in: people may open it again. */
  get #stageNow() {
    const { isSealed, isSubmitted } = this.attempt;
    return isSubmitted ? "submitted" : isSealed ? "sealed" : "open";
  }

  #changed() {
    const before = this.#stage;
    this.#stage = this.#stageNow;
    // A receipt was opened without its paper, and there is time again.
    if (before === "submitted" && this.#stage === "open" && !this.paper) return void this.visit.goOn().catch(this.fault);
    // The receipt may come before any screen has shown that the time is over.
    if (before === "open" && this.#stage === "submitted" && this.attempt.isOver) this.#trouble.speak([this.say("timeOver")]);
    if (this.#stage !== before) this.#toView();
    return this.visit.changed();
  }

  #toView() {
    const { attempt, visit } = this;
    this.test?.menu.replaceChildren();
    if (attempt.isSubmitted || attempt.isSealed) return visit.to(() => showReceipt(this));
    askBeforeGoingBack(this);
    if (!this.paper) return visit.to(() => showPaperComing(this));
    return visit.to(() => (attempt.record.view === "review" ? showReview(this) : showExam(this)));
  }

  /** @param {number} position */
  openItem(position) {
    Object.assign(this.attempt.record, { position, view: "item" });
    this.#toView();
  }

  openReview() {
    this.attempt.openReview().then(() => this.#toView(), this.fault);
  }

  openSittings() {
    this.visit.openSittings();
  }

  /** Signs out, and ends Safe Exam Browser, which keeps its profile. If something is unsent, they stay in the lobby. */
  async quit() {
    const { visit } = this;
    visit.openSittings();
    if ((await visit.signOut()) && isInSeb()) quitSeb();
  }

  /** Offers every answer of the attempt as an encrypted file, for an invigilator to take to the node. */
  saveAnswersFile() {
    return saveAnswersFile(this.attempt);
  }

  /**
   * Shows in `box` what stands against writing or sending.
   * @param {HTMLElement} box
   */
  showTrouble(box) {
    this.#trouble.show(this, box, () => this.#moveHere());
  }

  async #moveHere() {
    try {
      if (await this.#trouble.moveHere(this.attempt, () => this.visit.room !== this)) this.#toView();
    } catch (problem) {
      if (!(problem instanceof Problem)) this.fault(problem);
      announce(this.explain(problem));
    }
  }

  /** The device's disk failed: the candidate must know at once. */
  notKept() {
    this.#trouble.isStorageBroken = true;
    this.visit.changed();
  }

  /** @param {any} problem */
  explain = (problem) => this.visit.explain(problem);

  /** @param {any} error */
  fault = (error) => this.visit.fault(error);
}
