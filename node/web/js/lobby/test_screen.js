// The one screen before a test: whose it is, what it is, and Start. It takes the place of the board's lobby and instructions.
import { lacksFont } from "../device/fonts.js";
import { bring } from "../device/page_files.js";
import { button, h, refill, setText, show } from "../dom.js";
import { languageName } from "../question/languages.js";
import { dayAndHour, hourOf, isSameDay, needsPaper, titleOf } from "./rules.js";
import { ServersNote } from "./servers_note.js";
import { standingOf } from "./standing.js";
import { startExam } from "./start_exam.js";
import { LobbyWatch } from "./watch.js";

/**
 * @import {Visit} from "./visit.js"
 * @import {Sitting} from "./rules.js"
 */

/** What the button says; after the end there is none. */
const OFFERS = { wait: "testStart", begin: "testStart", late: "testStart", running: "testResume", done: "seeReceipt", over: null };
/** If she reads for this long after a link, the line has time for the further kinds of questions, which her paper may need. */
const READING_MS = 1_500;

/**
 * Shows `visit.shown`, or says that she has none.
 * @param {Visit} visit
 * @param {any} [problem] Why she is here and not in the test that was open.
 */
export function showTest(visit, problem) {
  const screen = new TestScreen(visit);
  screen.open();
  // That another device has the test is said only if she must do something about it.
  if (problem && problem.slug !== "open-elsewhere") screen.tell(visit.explain(problem));
  return { tick: () => screen.tick(), leave: () => screen.leave() };
}

class TestScreen {
  isGone = false;
  isStarting = false;
  /** Whether what is said is of the network, not of the start. */
  isTrouble = false;
  /** What the facts and the line were made from. */
  drawn = "";
  kindsAt = performance.now() + READING_MS;
  facts = h("div", { id: "facts" });
  line = h("p", { id: "line", role: "status" });
  notice = h("div", { role: "status" });

  /** @param {Visit} visit */
  constructor(visit) {
    this.visit = visit;
    this.listed = this.ids;
    this.servers = visit.test?.unsupervised === false ? new ServersNote(visit) : null;
    this.button = button("begin", "", () => this.start(), { class: "main", "data-sitting": visit.shown?.id, "aria-describedby": "facts line" });
    this.watch = new LobbyWatch(visit, { changed: () => this.tick(), trouble: (text) => this.trouble(text) });
  }

  get ids() {
    return this.visit.session.sittings.map(({ id }) => id).join();
  }

  /** The test as the node told of it last. */
  get sitting() {
    return this.visit.session.sittings.find(({ id }) => id === this.visit.shown?.id);
  }

  open() {
    const { visit, sitting } = this;
    const { say, session: { candidate, sittings }, storage: { trouble } } = visit;
    const name = (/** @type {Sitting} */ each) => titleOf(each) || say("testName");
    const others = sittings.filter((each) => each !== sitting && each.test && (needsPaper(each) || each.state === "submitted"));
    const marks = visit.marksUrl();
    const signOut = async () => (await visit.signOut()) || this.tell(say("waitToLeave"));
    show(h("div", { class: "start", "data-view": "test" },
      h("h1", {}, sitting ? h("bdi", {}, name(sitting)) : say("testNone")),
      h("p", { class: "whose" }, h("b", { dir: "auto" }, candidate.name), button("sign-out", say("signOut"), signOut)),
      sitting && [this.facts, this.line], trouble && h("p", { class: "notice" }, say(trouble)), this.servers?.element, this.notice,
      sitting && this.button,
      marks && (!sitting || sittings.some((each) => !needsPaper(each))) && button("marks", say("seeMarks"), () => visit.openMarks(marks)),
      !visit.hasOnlyTests && button("back", say("toExams"), () => visit.openSittings()),
      others.length > 0 && h("h2", {}, say("testOthers")),
      others.map((each) => button("other", name(each), () => visit.openTest(each), { "data-other": each.id, dir: "auto" }))));
    this.tick();
    this.watch.run();
    if (sitting && visit.moving === sitting.id) this.start({ isMove: true }).catch(visit.fault);
  }

  leave() {
    this.isGone = true;
    this.watch.stop();
  }

  tick() {
    const { visit, sitting } = this;
    if (this.isGone) return;
    if (this.ids !== this.listed && !(this.isStarting && sitting)) {
      this.leave();
      return void Promise.resolve().then(() => visit.openSittings());
    }
    this.servers?.tick();
    if (sitting) this.draw(sitting);
    if (this.isStarting || performance.now() < this.kindsAt) return;
    this.kindsAt = Infinity;
    bring("js/question/kinds/question.js").catch(() => {});
  }

  /** @param {Sitting} sitting */
  draw(sitting) {
    const { say, clock, isTimeUnsure, language, session } = this.visit;
    const now = clock.measuredAt(performance.now());
    const standing = standingOf(sitting, { now, isTimeUnsure });
    const { mood, line, at = 0, count } = standing;
    const rests = this.isStarting || line === "testOpens" || line === "testPaused";
    this.button.setAttribute("aria-disabled", String(rests));
    const drawn = JSON.stringify([line, count, line !== "lineBegin" && at, sitting, session.candidate, document.fonts.size]);
    if (this.drawn === drawn) return;
    this.drawn = drawn;
    const offer = OFFERS[mood];
    this.button.hidden = !offer;
    if (offer) setText(this.button, say(offer));
    this.facts.replaceChildren(...(needsPaper(sitting) ? factsOf(this.visit, sitting, count) : []));
    const time = isSameDay(at, now ?? at) ? hourOf(at) : dayAndHour(at, language);
    setText(this.line, say(line === "lineBegin" ? "testBegins" : line, { count, time }));
    this.line.dataset.mood = mood;
  }

  /** @param {string} text */
  trouble(text) {
    if (this.isStarting || (text === "" && !this.isTrouble)) return;
    this.tell(text);
    this.isTrouble = text !== "";
  }

  /**
   * Says something above the button, with what can be done about it.
   * @param {string} text
   * @param {Node[]} more
   */
  tell(text, ...more) {
    this.isTrouble = false;
    if (this.notice.textContent !== text) refill(this.notice, ...(text === "" ? [] : [h("p", { class: "notice" }, text)]), ...more);
  }

  /** @param {{isMove?: boolean}} [how] */
  async start(how) {
    const { visit, sitting } = this;
    if (!sitting || this.button.getAttribute("aria-disabled") === "true") return;
    const busy = (/** @type {boolean} */ isStarting) => {
      this.isStarting = isStarting;
      visit.moving = isStarting && how?.isMove ? sitting.id : null;
      if (isStarting) this.tell("");
      this.tick();
    };
    const move = () => this.start({ isMove: true }).catch(visit.fault);
    // Her press of Continue is all that an unsupervised test needs for a change of device.
    const askFirst = () => this.tell(visit.say("openElsewhere"), button("move", visit.say("continueHere"), move));
    const offerMove = sitting.test?.unsupervised && !how ? move : askFirst;
    await startExam(visit, sitting, { busy, tell: (text) => this.tell(text), offerMove, isGone: () => this.isGone }, how);
  }
}

/**
 * What she should know before her time runs.
 * @param {Visit} visit
 * @param {Sitting} sitting
 * @param {number} [minutes] what a start gives her, if that is still to come
 */
function factsOf({ say, language, session }, { test, duration_ms: durationMs, extra_ms: extraMs = 0 }, minutes) {
  const { medium, electives = [] } = session.candidate;
  const figure = (/** @type {string} */ name, /** @type {number | null | undefined} */ count) =>
    count != null && h("p", { "data-fact": name }, h("b", {}, String(count)), " ", say(name));
  const extra = Math.floor(extraMs / 60_000);
  const notes = [
    test?.penalty && say("testPenalty", { penalty: test.penalty }),
    extra > 0 && say("withExtra", { count: extra }),
    electives.length > 0 && `${say("electives")}: ${electives.join(", ")}. ${say("choicesHint")}`,
    medium && lacksFont(medium) && say("mediumFontBad", { names: languageName(medium, language) }),
  ];
  return [
    h("div", { class: "figures" }, figure("testQuestions", test?.questions), figure("testMinutes", minutes ?? Math.floor((durationMs + extraMs) / 60_000))),
    ...notes.flatMap((note) => (note ? [h("p", {}, note)] : [])),
  ];
}
