// One question at a time, with the buttons, sections and palette around it.
import { safety } from "../attempt/palette.js";
import { announce, button, focusHeading, h, setText, show } from "../dom.js";
import { isSame } from "../question/response.js";
import { confirmDialog } from "./confirm_dialog.js";
import { controls } from "./controls.js";
import { draftOf, keepDraft } from "./drafts.js";
import { scrollToStart } from "./edges.js";
import { giveLast, noteLast } from "./last_changes.js";
import { nextPlace } from "./next_place.js";
import { Overview } from "./overview.js";
import { QuestionView } from "./question_view.js";
import { openReading, showReading } from "./reading_screen.js";
import { SavedLine } from "./saved_line.js";
import { SectionBar } from "./section_bar.js";
import { sectionsOf } from "./sections.js";
import { testControls, testMenu } from "./test_controls.js";
import { forgetTaken, keepTaken, takenFrom } from "./undo.js";
import { watermarked } from "./watermark.js";
import { draftWords, missingWords } from "./words.js";

/**
 * @import {Player, Screen} from "./player.js"
 * @import {Item} from "../question/paper.js"
 * @import {ItemResponse} from "../question/response.js"
 */

/** What stands in a field and is no answer is on the disk after so long. */
const DRAFT_MS = 1_000;

/**
 * Boxes and lists tell what was chosen a moment later, by their change: until then nothing new is said of them.
 * @param {Event} event
 */
const isTyped = ({ target }) => target instanceof Element && target.matches("textarea, input:not([type=checkbox], [type=radio])");

/**
 * Shows the exam at the place where the attempt stands.
 * @param {Player} player
 * @returns {Screen}
 */
export function showExam(player) {
  const reading = showReading(player);
  if (reading) return reading;
  const last = giveLast(player.attempt);
  last.written.catch(() => player.notKept());
  const screen = new ExamScreen(player, last);
  show(watermarked(screen.element, player));
  screen.show(player.attempt.record.position);
  return {
    changed: () => screen.update(),
    tick: () => screen.tick(),
    leave: () => screen.leave(),
    hide: () => screen.leave(),
  };
}

class ExamScreen {
  /** @type {QuestionView | null} */
  view = null;
  position = 0;
  /** One look at a question: how many of its changes are not written yet. */
  visit = { item: 0, pending: 0 };
  /** @type {{response: ItemResponse | null, marked: boolean}} what is shown */
  current = { response: null, marked: false };
  /** When the draft was kept last. */
  draftedAt = 0;
  /** Whether the field has keys to give that were pressed before the attempt froze. */
  hasNewKeys = false;
  /** @type {boolean | null} */
  wasFrozen = null;

  /**
   * @param {Player} player
   * @param {ReturnType<typeof giveLast>} last what an earlier page gave and is not on the disk yet
   */
  constructor(player, { given, drafts }) {
    this.player = player;
    /** What was given and is not on the disk yet, by item. */
    this.unwritten = given;
    /** The same of drafts. */
    this.undrafted = drafts;
    this.attempt = player.attempt;
    this.items = new Map(player.paper.items.map((item) => [item.no, item]));
    this.places = player.places;
    this.seen = new Set(this.attempt.record.seen);
    const sections = sectionsOf(this.items, this.places);
    const go = (/** @type {number} */ position) => this.#leaveFor(() => this.show(position));
    const act = {
      sections, go, next: () => this.#leaveFor(() => this.#goOn()), mark: () => this.#mark(), clear: () => this.#clear(),
      previous: () => go(this.position - 1), review: () => this.#leaveFor(() => player.openReview()),
      read: (/** @type {import("./reading_screen.js").Reading} */ reading) => this.#leaveFor(() => this.#read(reading)),
    };
    this.saved = new SavedLine(player);
    const light = player.test && testControls(player, act, this.saved.element);
    this.controls = light ?? controls(player, act);
    this.menu = light && testMenu(player, act, light.offered);
    this.sections = light ? null : new SectionBar(player, act);
    this.overview = light ? null : new Overview(player, act);
    this.dialog = confirmDialog(player.say, { does: "leave", question: "leaveSure", yes: "leaveYes", no: "leaveNo", main: "no" });
    // Whoever stays wants to correct it.
    this.dialog.element.addEventListener("close", () => {
      if (this.view?.draft) /** @type {HTMLElement | null} */ (this.question.querySelector("[aria-invalid=true]"))?.focus();
    });
    this.question = h("div", { input: (/** @type {Event} */ event) => this.#typed(event), focusout: () => this.attempt.endTyping?.() });
    player.kinds?.watchTexts(this.question, () => this.#now(this.view?.unsaved), (taken) => this.#take(taken));
    this.marked = h("p", { class: "marked" }, player.say("marked"));
    // Pressing it takes no focus from a text: what is said of that would change, and move the button away from under the pointer.
    const mousedown = (/** @type {Event} */ event) => event.preventDefault();
    this.undo = button("undo", player.say("undo"), () => this.#undo(), { mousedown });
    this.missing = h("p", { class: "hint" });
    this.note = h("p", { class: "note", role: "status" });
    this.alert = h("div", {});
    this.told = h("div", { class: "told" }, !light && this.saved.element, this.missing, this.marked, this.undo);
    const article = h("article", { "data-view": "item" }, this.question, this.told, this.controls.element);
    this.element = h("div", { class: !light && "exam" },
      h("div", {}, this.sections?.element, this.alert, this.note, article, this.saved.voice), this.overview?.element,
      this.dialog.element);
  }

  /**
   * Shows the question at a place of the candidate's order.
   * @param {number} position
   */
  show(position) {
    this.leave();
    this.position = Math.max(0, Math.min(position, this.places.length - 1));
    const place = this.places[this.position];
    const item = /** @type {Item} */ (this.items.get(place.item));
    // What is written for an earlier look at this question is not what this one waits for.
    this.visit = { item: item.no, pending: 0 };
    this.current = this.#held();
    this.seen.add(item.no);
    const draft = this.attempt.isFrozen ? null : draftOf(this.attempt, item.no);
    forgetTaken(this.attempt, this.#now(draft));
    this.#keepPlace();
    this.view = new QuestionView(this.player, {
      item, place, position: this.position, count: this.places.length, give: (response) => this.#respond({ response }),
      // The bar above says it where there is more than one.
      section: this.sections?.element ? undefined : item.section,
    });
    this.view.set(this.current.response);
    if (draft) this.view.restore(draft);
    this.wasFrozen = null;
    this.question.replaceChildren(...this.view.elements);
    setText(this.note, "");
    this.saved.restart();
    this.overview?.close();
    this.menu?.languages.replaceChildren(...this.view.languages);
    this.update();
    this.#toStart();
  }

  /**
   * A field gives nothing for a key that it still collects, or that makes no answer. What is said of the answer changes all the same.
   * @param {Event} event
   */
  #typed(event) {
    if (!isTyped(event)) return;
    if (/** @type {Element} */ (event.target).matches("[data-text]")) this.attempt.noteKey?.();
    this.update();
  }

  #toStart() {
    focusHeading(this.question);
    scrollToStart(this.alert);
  }

  /** @param {import("./reading_screen.js").Reading} reading */
  async #read(reading) {
    // The paper shows what is held, and something may have been typed just now.
    await this.player.attempt.written;
    if (this.element.isConnected) openReading(this.player, reading);
  }

  #keepPlace() {
    Object.assign(this.attempt.record, { position: this.position, view: "item", seen: [...this.seen] });
    this.attempt.keep().catch((error) => this.player.fault(error));
  }

  #held() {
    const { item } = this.visit;
    const answer = (this.attempt.isFrozen ? null : this.unwritten.get(item)) ?? this.attempt.answers.get(item);
    return { response: answer?.response ?? null, marked: answer?.marked ?? false };
  }

  /**
   * Goes on, and asks before where something stands in the field that is not saved.
   * @param {() => void} goOn
   */
  #leaveFor(goOn) {
    // What was typed a moment ago counts as an answer already.
    this.leave();
    if (this.attempt.isFrozen || !this.view?.draft) return goOn();
    return this.dialog.open(draftWords(this.player.say, this.current), goOn);
  }

  #goOn() {
    const isAnswered = this.places.map(({ item }, position) =>
      (position === this.position ? this.current.response : this.attempt.answers.get(item)?.response) != null);
    const { position, news } = nextPlace(this.position, isAnswered);
    if (position !== this.position) this.show(position);
    setText(this.note, news ? this.player.say(news) : "");
    if (news) scrollToStart(this.alert);
  }

  #mark() {
    if (this.current.marked) return this.#respond({ marked: false });
    this.leave();
    this.#respond({ marked: true });
    announce(this.player.say("marked"));
    return this.player.test ? undefined : this.#leaveFor(() => this.#goOn());
  }

  #clear() {
    if (this.attempt.isFrozen) return;
    const now = this.#standing();
    // Nothing is cleared twice: what was taken stays at hand.
    if (now.response || now.draft || now.marked) this.#take(now);
    this.view?.clear();
    this.#respond({ response: null, marked: false });
  }

  /** Brings back what was taken away; what stands in its place now can be brought back the same way. */
  #undo() {
    const taken = takenFrom(this.attempt, this.visit.item);
    if (this.attempt.isFrozen || !taken) return;
    this.#take(this.#standing(), taken);
    this.view?.clear();
    this.view?.set(taken.response);
    if (taken.draft) this.view?.restore(taken.draft);
    this.#respond(taken);
    announce(this.player.say("undone"));
    /** @type {HTMLElement | null} */ (this.controls.element.querySelector(".main:not([hidden])"))?.focus();
  }

  /** All that stands in the question, with what was typed just now. */
  #standing() {
    this.view?.flush();
    return this.#now(this.view?.draft);
  }

  /** @param {import("../question/ask.js").Draft | null} [draft] */
  #now(draft = null) {
    return { item: this.visit.item, ...this.current, draft };
  }

  /**
   * @param {import("./undo.js").Taken} taken
   * @param {import("./undo.js").Taken} [back]
   */
  #take(taken, back) {
    keepTaken(this.attempt, taken, back).catch((error) => this.player.fault(error));
  }

  /** Keeps what was typed just now, also where the page ends with this. */
  leave() {
    this.view?.flush();
    this.attempt.endTyping?.();
    if (!this.view || this.attempt.isFrozen) return;
    const { item } = this.visit;
    const { draft } = this.view;
    // A page that ends hears of it twice: what is being written since the first time stays noted.
    const isBeingWritten = this.undrafted.has(item) && JSON.stringify(this.undrafted.get(item)) === JSON.stringify(draft);
    if (!isBeingWritten) this.undrafted.set(item, draft);
    this.#note();
    if (isBeingWritten) return;
    keepDraft(this.attempt, item, draft).then(() => {
      if (this.undrafted.get(item) === draft) this.undrafted.delete(item);
      this.#note();
    }, (error) => this.player.fault(error));
  }

  /** Notes what the disk has not taken yet. */
  #note() {
    noteLast(this.attempt, { given: [...this.unwritten], drafts: [...this.undrafted] });
  }

  /** Keeps the draft on the disk, now and then. */
  async #keepDraft() {
    const now = performance.now();
    if (!this.view || this.attempt.isFrozen || now - this.draftedAt < DRAFT_MS) return;
    this.draftedAt = now;
    await keepDraft(this.attempt, this.visit.item, this.view.draft);
  }

  /**
   * Keeps a change of the question that is shown.
   * @param {Partial<ExamScreen["current"]>} change
   */
  async #respond({ response = this.current.response, marked = this.current.marked }) {
    const next = { response, marked };
    if (isSame(next.response, this.current.response) && next.marked === this.current.marked) return void this.update();
    const { visit, attempt } = this;
    const isAfterEnd = attempt.isFrozen;
    // The exam ended a moment ago. Words that were typed before that are sent, and any other change is taken back.
    if (isAfterEnd && !this.hasNewKeys) return void this.view?.redraw(this.current.response);
    this.hasNewKeys = false;
    this.current = next;
    visit.pending += 1;
    this.unwritten.set(visit.item, next);
    this.update();
    try {
      if (isAfterEnd) await attempt.respondAfterEnd?.(visit.item, next.response, next.marked);
      else await attempt.respond(visit.item, next.response, next.marked);
      if (this.unwritten.get(visit.item) === next) this.unwritten.delete(visit.item);
      this.#note();
    } catch {
      this.player.notKept();
    } finally {
      visit.pending -= 1;
      this.update();
    }
  }

  /** Shows what is held now. */
  update() {
    this.#updateQuestion();
    this.sections?.update(this.position);
    (this.menu ?? this.overview)?.update(this.seen, this.position, this.#answers());
    this.player.showTrouble(this.alert);
  }

  /** Whether the question shows something newer than the attempt's answer, so that nothing known of that answer is true of it. */
  get #isAhead() {
    return Boolean(this.view?.hasNewKeys) || !isSame(this.current.response, this.attempt.answers.get(this.visit.item)?.response);
  }

  /** The attempt's answers, where nobody is said to hold one that has changed since. */
  #answers() {
    const { attempt: { answers }, visit: { item } } = this;
    const answer = answers.get(item);
    return answer && this.#isAhead ? new Map(answers).set(item, { ...answer, held: null, problem: null }) : answers;
  }

  #updateQuestion() {
    const { visit, attempt } = this;
    const taken = takenFrom(attempt, visit.item);
    if (!attempt.isFrozen) this.hasNewKeys = Boolean(this.view?.hasNewKeys);
    if (visit.pending === 0) {
      const held = this.#held();
      if (!isSame(held.response, this.current.response)) this.view?.set(held.response);
      this.current = held;
    }
    const [answer, isDraft] = [attempt.answers.get(visit.item), Boolean(this.view?.draft)];
    // Between two keys the line would otherwise change twice a second.
    const isHeldBack = Boolean(attempt.msToPause) && safety(answer) === "device";
    if (visit.pending > 0 || (!isDraft && (this.#isAhead || isHeldBack))) this.saved.saving();
    else this.saved.update(answer, { isDraft, taken });
    setText(this.missing, missingWords(this.player, /** @type {Item} */ (this.items.get(visit.item)), this.current.response));
    this.marked.hidden = !this.current.marked;
    this.undo.hidden = attempt.isFrozen || !taken;
    this.told.classList.toggle("with-undo", !this.undo.hidden);
    this.#freeze();
  }

  /** Takes the inputs away when the time is over, and gives them back when more was granted. */
  #freeze() {
    const { isFrozen } = this.attempt;
    this.controls.update({ isMarked: this.current.marked, isFrozen, isFirst: this.position === 0, isLast: this.position === this.places.length - 1 });
    if (this.wasFrozen === isFrozen) return;
    const wasOpen = this.wasFrozen === false;
    this.wasFrozen = isFrozen;
    this.view?.freeze(isFrozen);
    this.player.showTrouble(this.alert);
    // A field that rests loses the focus, and the reason stands above the question.
    if (wasOpen) this.#toStart();
  }

  tick() {
    this.view?.changes.tell();
    this.#keepDraft().catch((error) => this.player.fault(error));
    if (this.saved.isSaving) this.#updateQuestion();
    this.#freeze();
    this.saved.tick();
  }
}
