// What a candidate should know before the time begins to run; read as often as they like, also while the opening is awaited.
import { button, h, refill, show } from "../dom.js";
import { howItWorks } from "./how_it_works.js";
import { titleOf } from "./rules.js";
import { ServersNote } from "./servers_note.js";
import { StandingLine } from "./standing_line.js";
import { startExam } from "./start_exam.js";
import { LobbyWatch } from "./watch.js";

/**
 * @typedef {import("./visit.js").Visit} Visit
 * @typedef {import("./rules.js").Sitting} Sitting
 * @typedef {{hasRead: boolean, isStarting: boolean, isMove: boolean}} Agreed
 */

/** The texts of a start that waits for what the line names too. */
const AWAITED = ["waitsOpen", "waitsRelease", "waitsPaper", "waitsClock"];

/**
 * Shows the instructions of a sitting.
 * @param {Visit} visit
 * @param {Sitting} sitting
 */
export function showInstructions(visit, sitting) {
  const screen = new InstructionsScreen(visit, sitting);
  screen.open();
  return { tick: () => screen.tick(), leave: () => screen.leave() };
}

class InstructionsScreen {
  isGone = false;
  /** Whether a start is tried just now. */
  isTrying = false;
  /** Whether the candidate has asked to begin. A node that has a new paper refuses that before the lobby hears of it. */
  hasAsked = false;
  /** Whether what is said is of the network, not of the start. */
  isTrouble = false;

  /**
   * @param {Visit} visit
   * @param {Sitting} sitting
   */
  constructor(visit, sitting) {
    this.visit = visit;
    this.sitting = sitting;
    this.state = visit.agreed.get(sitting.id) ?? { hasRead: false, isStarting: false, isMove: false };
    visit.agreed.set(sitting.id, this.state);
    this.notice = h("div", { role: "status" });
    this.line = new StandingLine(visit, sitting.id);
    this.servers = new ServersNote(visit);
    this.box = h("input", { type: "checkbox", id: "has-read", checked: this.state.hasRead, change: () => this.agree() });
    this.button = button("begin", visit.say("readyToBegin"), () => this.begin(), { class: "main", "aria-describedby": this.line.id });
    this.agreement = h("label", { class: "check agree" }, this.box, h("span", {}, visit.say("haveRead")));
    this.backButton = button("back", visit.say("toExams"), () => this.back());
    this.watch = new LobbyWatch(visit, { changed: () => this.tick(), trouble: (text) => this.trouble(text) });
  }

  open() {
    const { visit: { say, storage: { trouble } }, sitting } = this;
    show(
      h("h1", {}, say("instructions")), h("p", { class: "exam-title" }, titleOf(sitting)),
      h("div", { class: "instructions" }, howItWorks({ say })),
      trouble ? h("p", { class: "notice" }, say(trouble)) : "",
      this.servers.element, this.agreement, this.line.element, this.notice,
      h("div", { class: "row" }, this.button, this.backButton),
    );
    this.agree();
    this.tick();
    this.watch.run();
    if (this.state.isStarting) this.begin(this.state);
  }

  agree() {
    this.state.hasRead = this.box.checked;
    this.button.disabled = !this.box.checked;
  }

  tick() {
    const { visit } = this;
    const { sittings } = visit.session;
    const listed = sittings.find(({ id }) => id === this.sitting.id);
    const reserve = listed ? null : sittings.find((one) => one.reserve_of === (this.sitting.reserve_of ?? this.sitting.id));
    if (reserve && !this.isGone) {
      // The board has changed the paper. To the candidate it is the same exam, and what they agreed to holds.
      visit.agreed.set(reserve.id, { ...this.state, isStarting: this.hasAsked && this.state.hasRead });
      this.leave();
      Promise.resolve().then(() => visit.openInstructions(reserve));
      return;
    }
    // One that the node no longer lists is not this candidate's any more.
    const sitting = listed ?? { ...this.sitting, state: "withdrawn" };
    const { mood } = this.line.show(sitting);
    const isOver = mood === "over";
    if (isOver && [this.button, this.box].some((each) => each === document.activeElement)) this.backButton.focus();
    this.button.hidden = isOver;
    this.agreement.hidden = isOver;
    // The line says what is awaited.
    this.notice.hidden = isOver || (mood === "wait" && AWAITED.some((name) => visit.say(name) === this.notice.textContent));
    this.servers.tick();
  }

  leave() {
    this.isGone = true;
    this.watch.stop();
  }

  back() {
    this.visit.agreed.delete(this.sitting.id);
    this.visit.openSittings();
  }

  /** @param {string} text */
  trouble(text) {
    if (this.isTrying || (text === "" && !this.isTrouble)) return;
    this.tell(text);
    this.isTrouble = text !== "";
  }

  /**
   * Says something below the checkbox, with what can be done about it.
   * @param {string} text
   * @param {Node[]} more
   */
  tell(text, ...more) {
    this.isTrouble = false;
    if (this.notice.textContent === text && more.length === 0) return;
    refill(this.notice, ...(text === "" ? [] : [h("p", { class: "notice" }, text)]), ...more);
  }

  /** @param {{isMove?: boolean}} [how] */
  async begin(how) {
    if (this.isTrying) return;
    this.hasAsked = true;
    this.state.isMove = how?.isMove === true;
    const busy = (/** @type {boolean} */ isStarting) => {
      this.isTrying = isStarting;
      this.state.isStarting = isStarting;
      this.button.setAttribute("aria-disabled", String(isStarting));
      this.box.disabled = isStarting;
      if (isStarting) this.tell(this.visit.say("starting"));
    };
    const tell = (/** @type {string} */ text, needsInvigilator = false) => {
      this.tell(text);
      // The line would urge them to begin, which they cannot.
      this.line.element.hidden = needsInvigilator;
    };
    await startExam(this.visit, this.sitting, { busy, tell, offerMove: () => this.offerMove(), isGone: () => this.isGone }, how);
    if (this.visit.room) this.visit.agreed.delete(this.sitting.id);
  }

  /** Another device holds the attempt: says so, with the way on. */
  offerMove() {
    const { say } = this.visit;
    this.tell(say("openElsewhere"), button("move", say("continueHere"), () => this.begin({ isMove: true })));
  }
}
