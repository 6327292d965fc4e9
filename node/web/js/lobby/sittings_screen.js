// The lobby: the candidate's sittings with a countdown by district time. What an exam needs is brought here meanwhile.
import { noteReported } from "../attempt/uncounted.js";
import { missingCount } from "../device/page_files.js";
import { button, h, setText, show } from "../dom.js";
import { fileOffer } from "../exam/file_offer.js";
import { dayAndHour, needsPaper, offerOf } from "./rules.js";
import { unreportedAttempts } from "./sign_out.js";
import { startExam } from "./start_exam.js";
import { LobbyWatch } from "./watch.js";
import { openingWords } from "./words.js";

/**
 * @typedef {import("./visit.js").Visit} Visit
 * @typedef {import("./rules.js").Sitting} Sitting
 * @typedef {{element: HTMLElement, tick: () => void}} Card
 */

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
  /** What the cards were drawn from. */
  drawn = "";
  /** @type {Card[]} */
  cards = [];

  /** @param {Visit} visit */
  constructor(visit) {
    this.visit = visit;
    this.list = h("div");
    this.notice = h("div", { class: "notice", role: "status", hidden: true });
    this.watch = new LobbyWatch(visit, { changed: () => this.draw(), trouble: (text) => this.trouble(text) });
  }

  open() {
    const { visit, list, notice } = this;
    const { say } = visit;
    const { name, id, roll } = visit.session.candidate;
    const { trouble } = visit.storage;
    show(
      h("h1", {}, say("welcome", { name })),
      h("p", {}, `${say("candidateNumber")} ${id} · ${say("roll")} ${roll}`),
      trouble ? h("p", { class: "notice" }, say(trouble)) : "",
      h("h2", {}, say("yourSittings")), notice, list,
      h("h2", {}, say("beforeExam")),
      h("div", { class: "row" },
        button("check", say("checkTitle"), () => visit.openCheck()),
        button("practice", say("practiceTitle"), () => visit.openPractice()),
        button("sign-out", say("signOut"), () => this.signOut())),
    );
    this.draw();
    this.watch.run();
  }

  leave() {
    this.isGone = true;
    this.watch.stop();
  }

  tick() {
    for (const card of this.cards) card.tick();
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
    setText(this.notice, text);
    this.notice.hidden = text === "";
  }

  async signOut() {
    const { visit } = this;
    const attempts = await unreportedAttempts(visit);
    if (attempts.length > 0) return this.askToReport(attempts);
    return (await visit.signOut()) ? undefined : this.tell(visit.say("waitToLeave"));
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

  /** Draws the cards anew where they would say something else; the focus stays where it was. */
  draw() {
    if (this.isGone) return;
    const { visit, list } = this;
    const drawn = JSON.stringify([visit.session.sittings, this.starting]);
    if (this.drawn === drawn) return;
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
   * @param {Sitting} sitting
   * @returns {Card}
   */
  card(sitting) {
    const { visit } = this;
    const { say } = visit;
    const countdown = h("p", { role: "timer", class: "countdown" });
    const here = h("p", { class: "hint" });
    const { button: offer, text } = offerOf(sitting.state);
    const isWaiting = sitting.state === "waiting";
    const element = h("section", { class: "card", "data-sitting-state": sitting.state },
      h("h3", {}, sitting.title),
      h("p", {}, `${say("duration")}: ${say("minutes", { count: Math.round(sitting.duration_ms / 60_000) })}`),
      isWaiting && h("p", {}, say("opensOn", { time: dayAndHour(sitting.opens, visit.language) })),
      text && h("p", { class: sitting.state === "withdrawn" && "notice" }, say(text)),
      countdown,
      needsPaper(sitting) && here,
      offer && h("button", {
        class: "main", type: "button", "data-sitting": sitting.id, "aria-disabled": this.starting === sitting.id && "true",
        click: () => this.go(sitting),
      }, say(offer)));
    const tick = () => {
      setText(countdown, openingWords(visit, sitting));
      setText(here, this.hereWords(sitting));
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
    const page = count > 0 ? say("pageComing", { count }) : hasPaper && this.watch.hasPage && say("allHere");
    return [say(hasPaper ? "paperHere" : "paperComing"), page || ""].join(" ").trim();
  }

  /**
   * Does what a card's button says.
   * @param {Sitting} sitting
   */
  go(sitting) {
    if (this.starting !== null) return undefined;
    const { does } = offerOf(sitting.state);
    return does === "instructions" ? this.visit.openInstructions(sitting) : this.start(sitting);
  }

  /**
   * @param {Sitting} sitting
   * @param {{isMove?: boolean}} [how]
   */
  start(sitting, how) {
    const busy = (/** @type {boolean} */ isStarting) => {
      this.starting = isStarting ? sitting.id : null;
      if (isStarting) this.tell("");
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
