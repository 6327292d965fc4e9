// The page: opens what this device keeps, becomes the tab that writes, signs in by a link or the form, shows the candidate's visit
// (lobby/visit.js), and has what all screens share: texts, time, the bar at the top.
import { Appearance } from "./appearance.js";
import { showAside } from "./aside.js";
import { isEnded, noteSignOut, watchSignIns } from "./device/last_sign_in.js";
import { showOtherTab } from "./device/other_tab_screen.js";
import { loadParts } from "./device/page_files.js";
import { isTaken, noteMoment, noteSignedIn } from "./device/signed_in.js";
import { Storage } from "./device/storage.js";
import { askBeforeLeaving, becomeWriter, otherIsGone } from "./device/tab.js";
import { Client } from "./district/client.js";
import { Problem } from "./district/problems.js";
import { DistrictClock } from "./district/timer.js";
import { announce, painted, setText } from "./dom.js";
import { explained } from "./explain.js";
import { showFault, showMessage } from "./fault_screen.js";
import { Header } from "./header.js";
import { takeLink } from "./lobby/link.js";
import { askByLink, enterByLink } from "./lobby/link_screen.js";
import { sessionOf } from "./lobby/session.js";
import { showSignIn } from "./lobby/sign_in_screen.js";
import { Stage } from "./stage.js";
import { HAS_ONLY_TESTS, worded } from "./wording.js";

/**
 * @import {Screen} from "./exam/player.js"
 * @import {Link} from "./lobby/link.js"
 * @import {Fresh} from "./lobby/link_screen.js"
 * @import {Preferences} from "./preferences.js"
 * @typedef {typeof import("./parts.js")} Parts
 */

const TICK_MS = 250;
const LEFT_OPEN_CHECK_MS = 5000;

/** @type {any} */
const none = null;

export class App {
  clock = new DistrictClock();
  client = new Client(this.clock);
  /** @type {Storage} */
  storage = none;
  /**
   * Who is signed in; null while nobody is.
   * @type {InstanceType<Parts["Visit"]> | null}
   */
  visit = null;
  /**
   * What earlier candidates left at this device; null where nothing is known of any.
   * @type {import("./lobby/left_answers.js").LeftAnswers | null}
   */
  left = null;
  #appearance = new Appearance();
  #header = new Header(this);
  #stage = new Stage();
  /**
   * What is needed from the sign-in on; fetched while the candidate types.
   * @type {Promise<Parts>}
   */
  #coming = none;
  /** @type {Parts} */
  #parts = none;
  /** Whether this is the tab that writes; known once `#entering` resolves. */
  isWriter = false;
  /** @type {Promise<void>} */
  #entering = Promise.resolve();
  /** The language of a form that was shown early. @type {string | null} */
  #earlyIn = null;
  /** The link that opened the page. Its language and wording hold while nobody is signed in. @type {Pick<Link, "language"> | null} */
  #cameBy = null;

  async run() {
    const needed = [crypto.subtle, globalThis.DecompressionStream, navigator.locks, AbortSignal.timeout];
    const isAble = needed.every(Boolean);
    // The device's disk is asked while the texts come.
    if (isAble) this.storage = new Storage();
    const link = takeLink();
    const asked = link && isAble ? askByLink(this.client, link) : null;
    this.#cameBy = link && { language: link.language };
    if (link?.language) this.preferences.language = link.language;
    await this.#appearance.speak();
    if (!isAble) return showMessage(this.say("tooOld"));
    const early = isTaken() || link ? Promise.resolve() : this.#signInEarly();
    // Whoever presses "Sign in" already waits for the rest.
    this.#entering = early.then(() => this.#enter(link, asked));
    const followNew = (/** @type {Link | null} */ next) => next && this.follow(next);
    addEventListener("hashchange", () => followNew(takeLink()));
    followNew(takeLink());
    setInterval(() => this.#tick(), TICK_MS);
    setInterval(() => this.visit?.endIfLeftOpen(), LEFT_OPEN_CHECK_MS);
    for (const news of ["online", "offline"]) addEventListener(news, () => this.attempt?.nudge());
    // A telephone may end a page that is not seen.
    document.addEventListener("visibilitychange", () => (document.hidden ? this.#stage.hide() : this.attempt?.nudge()));
    addEventListener("pagehide", () => this.#stage.hide());
    watchSignIns(() => this.visit && isEnded(this.visit.session) && this.visit.signedOut());
    addEventListener("popstate", ({ state }) => state === "before-aside" && this.#stage.isAside && this.goBack());
    // Where nothing is kept, the exam is only in the page.
    askBeforeLeaving(() => this.storage.trouble !== null && this.attempt?.isFrozen === false);
    return this.#entering;
  }

  // === The one tab that writes

  /**
   * A link takes the exam over from another tab, because each tap on a message opens a new one.
   * @param {Link | null} link
   * @param {Promise<unknown> | null} [asked] its sign-in, if that was sent already
   */
  async #enter(link, asked) {
    [this.isWriter] = await Promise.all([this.isWriter || this.#becomeWriter({ steal: link !== null }), this.#readPreferences()]);
    return this.isWriter ? this.#restart(link, asked) : this.#otherTab("otherTab");
  }

  /**
   * Follows a link in a page that is open already.
   * @param {Link} link
   */
  follow(link) {
    this.#entering = this.#entering.then(async () => {
      this.to(() => ({}));
      await this.attempt?.written;
      this.#endVisit();
      this.#cameBy = { language: link.language };
      await this.#enter(link);
    });
  }

  /** @param {{steal?: boolean}} [how] */
  #becomeWriter(how) {
    return becomeWriter({ ...how, lost: () => this.#lost(), refused: () => this.storage.leaveAlone() });
  }

  #lost() {
    this.isWriter = false;
    this.left?.stop();
    this.#endVisit();
    this.#otherTab("tabTaken");
  }

  /** @param {"otherTab" | "tabTaken"} why */
  #otherTab(why) {
    this.#earlyIn = null;
    this.to(() => showOtherTab(this, why, () => this.#takeOver()));
    otherIsGone().then(() => this.isWriter || location.reload(), console.error);
  }

  async #takeOver() {
    this.isWriter = await this.#becomeWriter({ steal: true });
    // Everything is read again: the other tab has written meanwhile.
    if (this.isWriter) await this.#restart();
  }

  async #restart(/** @type {Link | null} */ link = null, /** @type {Promise<unknown> | null} */ asked = null) {
    const [kept, nodes = []] = await Promise.all(["session", "nodes"].map((name) => this.storage.setting(name)));
    // Where the node of this address is gone, the others that were told last sign in too.
    this.client.setNodes([location.origin, ...nodes]);
    const session = kept && !isEnded(kept) ? kept : null;
    if (kept && !session) this.storage.removeSettings(["session"]);
    noteSignedIn(session !== null);
    if (link) await enterByLink(this, link, asked ?? askByLink(this.client, link), session);
    else await (session ? this.receive(session) : this.#signInAtRest());
    // Whoever signs in meanwhile does not wait for that.
    this.#takeParts().then(() => this.#parts.sendLeft(this));
  }

  // === Signing in, and the candidate's visit

  /** Shows the form while this device has not said yet what it keeps. */
  async #signInEarly() {
    this.#signInScreen();
    this.#earlyIn = this.language;
    await painted();
  }

  /** Nobody is signed in: the form stays as it is where it stands already, for somebody may be typing. */
  #signInAtRest() {
    const { trouble } = this.storage;
    if (trouble || this.#earlyIn !== this.language) this.#signInScreen(trouble ?? "");
    this.#earlyIn = null;
    this.#header.draw();
  }

  #signInScreen(notice = "") {
    this.to(() => showSignIn(this, notice));
    // What was told last may have been for somebody else.
    announce("");
  }

  /** Without a notice the form puts the focus into a field, which Orca does not speak after another screen. */
  #announceSignIn() {
    if (document.activeElement?.matches("form input")) announce(this.say("signIn"));
  }

  /**
   * @param {number} candidate
   * @param {string} code
   */
  async signIn(candidate, code) {
    // The form may have been there before this device said who signed in, and which tab writes.
    await this.#entering;
    if (!this.isWriter || this.visit) return;
    await this.admit(await this.client.json("POST", "sign-in", { body: { candidate, access_code: code } }), [candidate, code]);
  }

  /**
   * Begins the session that a node has granted.
   * @param {any} told the sign-in's reply
   * @param {Link["secret"]} secret
   * @param {{link?: Link, paper?: Fresh["paper"]}} [by]
   */
  async admit(told, secret, { link, paper } = {}) {
    const session = await sessionOf(told, this.client.base, secret, link);
    await this.storage.setSetting("session", session);
    // The number of the admit card that was scanned is not for who comes next.
    history.replaceState(null, "", location.pathname);
    noteSignedIn(true);
    await this.receive(session, { lookAgainMs: told.look_again_ms, code: session.link?.isForOneTest ? undefined : secret[1], paper });
  }

  /**
   * @param {import("./lobby/rules.js").Session} session
   * @param {Fresh} [fresh] if the session has begun just now
   */
  async receive(session, fresh) {
    await this.#takeParts();
    if (!this.isWriter) return;
    this.client.setNodes([...session.nodes.map((node) => node.url), location.origin]);
    this.storage.setSetting("nodes", this.client.nodes);
    this.#endVisit();
    const visit = new this.#parts.Visit(this, session);
    this.visit = visit;
    await this.#readPreferences();
    await visit.enter(fresh);
  }

  /** Brings what the sign-in form does without. */
  async #takeParts() {
    this.#coming ??= loadParts();
    const parts = await this.#coming;
    if (!this.#cameBy) await parts.loadBoardScreens();
    if (this.#parts) return;
    this.#parts = parts;
    parts.prepareDevice();
  }

  /**
   * Nobody is signed in any more.
   * @param {string} notice the name of what is said above the form
   */
  signedOut(notice) {
    noteSignedIn(false);
    // If another person's sign-in ended this one, theirs goes on.
    if (this.visit && !isEnded(this.visit.session)) noteSignOut();
    this.#endVisit();
    this.#signInScreen(notice);
    this.#parts.sendLeft(this);
    // Whoever comes next finds the page as this device has it.
    this.#readPreferences().then(() => {
      if (this.visit) return;
      this.to(this.#stage.render);
      this.#announceSignIn();
    });
  }

  /** The registration of who is signed in was corrected. */
  async candidateChanged() {
    const { language } = this;
    await this.#readPreferences();
    this.#header.draw();
    if (this.language !== language) this.#stage.again();
  }

  #endVisit() {
    this.visit?.end();
    this.visit = null;
  }

  // === What is shown with and without a candidate

  openCheck() {
    return showAside(this, this.#stage, "js/device/check_screen.js", async () => (await import("./device/check_screen.js")).showCheck);
  }

  openPractice() {
    return showAside(this, this.#stage, "js/practice/practice_screen.js", async () => (await import("./practice/practice_screen.js")).showPractice);
  }

  /** Where one came from: the lobby, or the sign-in form. */
  goBack() {
    if (this.visit) this.visit.openSittings();
    else this.#signInScreen();
    this.#announceSignIn();
  }

  // === What all screens share

  /** The attempt that is open; null where none is. */
  get attempt() {
    return this.visit?.room?.attempt ?? null;
  }

  get preferences() {
    return this.#appearance.preferences;
  }

  get language() {
    return this.preferences.language;
  }

  get say() {
    return worded(this.#appearance.say, this.visit?.wording ?? (this.#cameBy || HAS_ONLY_TESTS ? "unsupervised" : "board"));
  }

  /**
   * Shows a screen.
   * @param {() => Screen | undefined} render
   */
  to(render) {
    this.#stage.to(render);
    this.#header.draw();
    this.#tick();
  }

  /** Something that the screen may show has changed. */
  changed() {
    this.#stage.changed();
    this.#banner();
  }

  #tick() {
    this.#stage.tick();
    if (this.#header.tick()) this.#stage.changed();
    this.#banner();
  }

  #banner() {
    const { visit, say, language } = this;
    const call = visit?.call.words(this.#stage.isAside);
    this.#parts?.updateBanner(visit?.room ?? { say, language, attempt: null, call, goBack: () => this.goBack() }, this.client);
  }

  async #readPreferences() {
    const { id, needs } = this.visit?.session.candidate ?? {};
    const language = (this.visit ? this.visit.session.link : this.#cameBy)?.language;
    await this.#appearance.read(this.storage, id, needs, language ?? this.visit?.readableMedium);
    this.#shellWords();
  }

  /**
   * Changes how the page is shown, for this candidate from now on.
   * @param {Partial<Preferences>} change
   */
  async prefer(change) {
    const { language } = this;
    try {
      await this.#appearance.change(change, this.storage, this.visit?.session.candidate.id);
    } catch (problem) {
      if (!(problem instanceof Problem)) throw problem;
      announce(this.explain(problem));
    }
    this.#shellWords();
    this.#header.draw();
    if (this.language === language) return;
    // Drawn anew in the other language; the focus stays where the language is chosen.
    this.#stage.again();
    this.#tick();
    document.getElementById("language")?.focus();
  }

  /** In the candidate's language: what the document itself has, and what it says at the next reload. */
  #shellWords() {
    noteMoment(this.say("moment"));
    setText(/** @type {Element} */ (document.querySelector(".skip")), this.say("skip"));
  }

  /**
   * A problem in the candidate's words.
   * @param {any} problem
   */
  explain = (problem) => explained(this.say, problem, { isInExam: this.attempt !== null, language: this.language });

  /** @param {any} error */
  fault(error) {
    showFault(this.say, error);
  }
}

const { dataset } = document.documentElement;
// Where this start seemed lost, first.js made another: the first that comes is the page.
if (!dataset.page) {
  dataset.page = "here";
  const app = new App();
  addEventListener("unhandledrejection", (event) => app.fault(event.reason));
  app.run().catch((error) => app.fault(error));
}
