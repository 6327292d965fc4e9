// The lobby: the candidate's sittings and where each stands. What an exam needs is brought here meanwhile.
import { noteReported } from "../attempt/uncounted.js";
import { missingCount } from "../device/page_files.js";
import { button, focusHeading, h, refill, setText, show } from "../dom.js";
import { fileOffer } from "../exam/file_offer.js";
import { withBidiMarks } from "../question/bidi.js";
import { CLASS_WORDS } from "../words.js";
import { showChoices } from "./choices_note.js";
import { showNeeds } from "./needs_note.js";
import { needsPaper, titleOf } from "./rules.js";
import { ServersNote } from "./servers_note.js";
import { unreportedAttempts } from "./sign_out.js";
import { StandingLine } from "./standing_line.js";
import { startExam } from "./start_exam.js";
import { LobbyWatch } from "./watch.js";

/**
 * @typedef {import("./visit.js").Visit} Visit
 * @typedef {import("./rules.js").Sitting} Sitting
 * @typedef {{element: HTMLElement, tick: () => void}} Card
 */

/** What a card's button says; after the end there is none. */
const OFFERS = { wait: "readInstructions", begin: "start", late: "start", running: "resume", done: "seeReceipt", over: null };

/**
 * Shows the list.
 * @param {Visit} visit
 * @param {unknown} [problem] Why the candidate is here and not in the exam that was open.
 */
export function showSittings(visit, problem) {
  const screen = new SittingsScreen(visit);
  screen.open();
  if (problem) screen.tell(visit.explain(problem));
  return { tick: () => screen.tick(), leave: () => screen.leave() };
}

class SittingsScreen {
  isGone = false;
  /**
   * The sitting that is being started.
   * @type {number | null}
   */
  starting = null;
  /** Whether what is said is of the network, not of what the candidate did. */
  isTrouble = false;
  /** The sittings that have cards. @type {string | null} */
  drawn = null;
  /** @type {Card[]} */
  cards = [];

  /** @param {Visit} visit */
  constructor(visit) {
    this.visit = visit;
    this.welcome = h("h1");
    this.numbers = h("p");
    this.choices = h("div");
    this.needs = h("div");
    this.servers = new ServersNote(visit);
    this.list = h("div");
    this.notice = h("div", { class: "notice", role: "status", hidden: true });
    this.watch = new LobbyWatch(visit, { changed: () => this.draw(), trouble: (text) => this.trouble(text) });
  }

  open() {
    const { visit, list, notice } = this;
    const { say } = visit;
    const { trouble } = visit.storage;
    this.greet();
    show(
      this.welcome, this.numbers, this.choices,
      trouble ? h("p", { class: "notice" }, say(trouble)) : "",
      this.servers.element,
      h("h2", {}, say("yourSittings")), notice, list, this.needs,
      h("h2", {}, say("beforeExam")),
      h("div", { class: "row" },
        button("check", say("checkTitle"), () => visit.page.openCheck()),
        button("practice", say("practiceTitle"), () => visit.page.openPractice()),
        CLASS_WORDS && button("marks", say("seeMarks"), () => this.signOut(() => location.assign("/marks/"))),
        button("sign-out", say("signOut"), () => this.signOut())),
    );
    this.draw();
    this.watch.run();
    const moving = visit.session.sittings.find(({ id }) => id === visit.moving);
    if (moving) this.start(moving, { isMove: true }).catch(visit.fault);
  }

  /** The registration may be corrected while the candidate waits. */
  greet() {
    const { say, session: { candidate: { name, id, roll } } } = this.visit;
    setText(this.welcome, say("welcome", { name }));
    showNeeds(this.needs, say, this.visit.session.candidate.needs);
    setText(this.numbers, withBidiMarks(`${say("candidateNumber")} ${id}${roll ? ` · ${say("roll")} ${roll}` : ""}`, document.dir));
  }

  leave() {
    this.isGone = true;
    this.watch.stop();
  }

  tick() {
    for (const card of this.cards) card.tick();
    showChoices(this.choices, this.visit);
    this.servers.tick();
  }

  /**
   * What the watch has to say never takes the place of what the candidate was told of their own doing.
   * @param {string} text
   */
  trouble(text) {
    const isOthers = !this.isTrouble && !this.notice.hidden;
    if (this.starting !== null || isOthers || (text === "" && !this.isTrouble)) return;
    this.tell(text);
    this.isTrouble = text !== "";
  }

  /** @param {string} text */
  tell(text) {
    this.isTrouble = false;
    if (this.notice.textContent !== text) refill(this.notice, text);
    this.notice.hidden = text === "";
  }

  /** @param {() => void} [afterwards] */
  async signOut(afterwards) {
    const { visit } = this;
    const attempts = await unreportedAttempts(visit);
    if (attempts.length > 0) return this.askToReport(attempts);
    return (await visit.signOut()) ? afterwards?.() : this.tell(visit.say("waitToLeave"));
  }

  /**
   * Answers here do not count: says so, with their file and the way on.
   * @param {import("../attempt/attempt.js").Attempt[]} attempts
   */
  askToReport(attempts) {
    const { say, fault } = this.visit;
    const leave = () => Promise.all(attempts.map(noteReported)).then(() => this.signOut()).catch(fault);
    this.tell(say("uncountedHere"));
    const files = attempts.map((attempt) => fileOffer(say, attempt));
    this.notice.append(h("div", { class: "row" }, files, button("reported", say("reportedSignOut"), leave)));
    this.notice.scrollIntoView({ block: "nearest" });
  }

  /** Draws the cards anew where there are other sittings; the focus stays where it was. */
  draw() {
    if (this.isGone) return;
    const { visit, list } = this;
    this.greet();
    const drawn = visit.session.sittings.map(({ id }) => id).join();
    if (this.drawn === drawn) return void this.tick();
    this.drawn = drawn;
    const hadFocus = document.activeElement;
    const focused = hadFocus instanceof HTMLElement ? hadFocus.dataset.sitting : undefined;
    this.cards = visit.session.sittings.map((sitting) => this.card(sitting));
    const none = h("p", {}, visit.say("noSittings"));
    list.replaceChildren(...(this.cards.length > 0 ? this.cards.map(({ element }) => element) : [none]));
    this.tick();
    if (focused) [...list.querySelectorAll("button")].find((each) => each.dataset.sitting === focused)?.focus();
  }

  /**
   * @param {Sitting} first as it is now; the card follows what the node tells later
   * @returns {Card}
   */
  card(first) {
    const { visit } = this;
    const freshest = () => visit.session.sittings.find(({ id }) => id === first.id) ?? first;
    const [title, here, line] = [h("h3"), h("p", { class: "hint" }), new StandingLine(visit, first.id)];
    const go = h("button", { class: "main", type: "button", "data-sitting": first.id, "aria-describedby": line.id, click: () => this.go(freshest()) });
    // The hint changes its height as files arrive. Above the button, it would move that away under a click.
    const element = h("section", { class: "card" }, title, line.element, h("p", {}, go), here);
    const tick = () => {
      const sitting = freshest();
      const offer = OFFERS[line.show(sitting).mood];
      element.dataset.sittingState = sitting.state;
      setText(title, titleOf(sitting));
      setText(here, offer && needsPaper(sitting) ? this.hereWords(sitting) : "");
      if (offer) setText(go, visit.say(offer));
      else if (go === document.activeElement) focusHeading(document);
      go.hidden = !offer;
      go.setAttribute("aria-disabled", String(this.starting === sitting.id));
    };
    return { element, tick };
  }

  /**
   * What is on this device, and what is still missing.
   * @param {Sitting} sitting
   */
  hereWords({ sealed }) {
    const { say, papersHere } = this.visit;
    const hasPaper = sealed && papersHere.has(sealed.hash);
    const count = missingCount();
    if (hasPaper && count === 0 && this.watch.hasPage) return say("allHere");
    return [say(hasPaper ? "paperHere" : "paperComing"), count > 0 ? say("pageComing", { count }) : ""].join(" ").trim();
  }

  /**
   * Does what a card's button says.
   * @param {Sitting} sitting
   */
  go(sitting) {
    if (this.starting !== null) return undefined;
    const isBegun = sitting.state === "started" || sitting.state === "submitted";
    return isBegun ? this.start(sitting) : this.visit.openInstructions(sitting);
  }

  /**
   * @param {Sitting} sitting
   * @param {{isMove?: boolean}} [how]
   */
  start(sitting, how) {
    const busy = (/** @type {boolean} */ isStarting) => {
      this.starting = isStarting ? sitting.id : null;
      this.visit.moving = how?.isMove ? this.starting : null;
      // "Continue here" stood in the notice, which keeps the focus.
      if (isStarting) this.tell(how?.isMove ? this.visit.say("starting") : "");
      this.draw();
    };
    const tell = (/** @type {string} */ text) => this.tell(text);
    return startExam(this.visit, sitting, { busy, tell, offerMove: () => this.offerMove(sitting), isGone: () => this.isGone }, how);
  }

  /**
   * Another device holds the attempt: says so, with the way on.
   * @param {Sitting} sitting
   */
  offerMove(sitting) {
    const { say } = this.visit;
    this.tell(say("openElsewhere"));
    this.notice.append(h("br"), button("move", say("continueHere"), () => this.start(sitting, { isMove: true })));
  }
}
