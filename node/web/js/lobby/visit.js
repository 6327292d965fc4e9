// One candidate at this device, from signing in to signing out: their sittings, the room of the exam that is open, and what is
// still to be sent. All that is known of a candidate is in here and ends with it, so that nothing reaches whoever sits here next.
// The lobby's screens are given it.
import { attemptKey } from "../attempt/attempt.js";
import { blake3 } from "../attempt/blake3.js";
import { fetchSealed } from "../attempt/paper_source.js";
import { Unsent } from "../attempt/unsent.js";
import { isStillHere, noteHere } from "../device/confirmed_here.js";
import { lacksFont } from "../device/fonts.js";
import { loadAhead } from "../device/load_ahead.js";
import { bringAll } from "../device/page_files.js";
import { lobbyPause } from "../district/pace.js";
import { Problem, reaction, signInNotice } from "../district/problems.js";
import { Reach } from "../district/reach.js";
import { announce } from "../dom.js";
import { Room } from "../exam/room.js";
import { isSealedError } from "../explain.js";
import { badgeOf } from "./badge.js";
import { Call } from "./call.js";
import { showConfirm } from "./is_this_you_screen.js";
import { board, loadBoardScreens } from "./load_board_screens.js";
import { keepCode, marksLink } from "./marks.js";
import { forgetOldPapers } from "./old_papers.js";
import { openAttempt } from "./open_attempt.js";
import { mostUrgent, wordingOf } from "./rules.js";
import { signOut } from "./sign_out.js";
import { afterLeaving } from "./standing.js";
import { isLeftOpen, isLongOver, leaveUnlisted, readClocks } from "./stored_visit.js";
import { showTest } from "./test_screen.js";

/**
 * @import {Fresh} from "./link_screen.js"
 * @import {Sealed, Session, Sitting} from "./rules.js"
 * @typedef {Pick<Sitting, "id" | "title" | "exam_title" | "sealed" | "test">} Startable
 */

export class Visit {
  /** Whether the candidate has gone, or another tab goes on. What comes later than that is for nobody. */
  isOver = false;
  /** Whether the candidate said that it is them, or has just signed in to a test; until then nothing of an exam is shown. */
  isConfirmed = false;
  /** Sealed papers that are on this device, by their hashes. @type {Set<string>} */
  papersHere = new Set();
  /**
   * What the node said of the sittings last: their tag, and when to look again.
   * @type {{tag: string | null, at: number}}
   */
  lobby = { tag: null, at: 0 };
  /** Whether the node does not know the time: it was off, and nobody has confirmed its clock. */
  isTimeUnsure = false;
  /**
   * What was agreed to and asked for at the instructions, by sitting: it outlives that the screen is drawn in another language.
   * @type {Map<number, import("./instructions_screen.js").Agreed>}
   */
  agreed = new Map();
  /**
   * The sitting that the list waits to continue here: the wait outlives that the list is drawn in another language.
   * @type {number | null}
   */
  moving = null;
  /**
   * The exam that is open.
   * @type {Room | null}
   */
  room = null;
  /**
   * The test whose start screen or room is shown; null in the board's lobby and exam.
   * @type {Startable | null}
   */
  shown = null;
  /** Attempts that were left and still send. */
  unsent = new Unsent();
  call = new Call(this);
  /** When the candidate came, or last left an exam. */
  usedAt = readClocks();
  /** The start that was asked for last. */
  #start = 0;
  /** @type {HTMLElement | null} */
  #badge = null;
  /** @type {Promise<Uint8Array<ArrayBuffer>> | null} */
  #photo = null;
  /** @type {Fresh["paper"]} */
  #paperAhead;

  /**
   * @param {import("../app.js").App} page
   * @param {Session} session
   */
  constructor(page, session) {
    this.page = page;
    this.session = session;
    this.clock = page.clock;
    this.client = page.client;
    this.storage = page.storage;
    this.reach = new Reach(page.client);
  }

  get say() {
    return this.page.say;
  }

  get language() {
    return this.page.language;
  }

  /** The candidate's medium, if this device can show it. */
  get readableMedium() {
    const { medium } = this.session.candidate;
    return medium && !lacksFont(medium) ? medium : undefined;
  }

  /** What makes the shown sitting a test. */
  get test() {
    return this.shown?.test ?? null;
  }

  /** Whether she has only tests, and so needs no lobby. */
  get hasOnlyTests() {
    const { sittings, link } = this.session;
    return sittings.length > 0 ? sittings.every(({ test }) => test) : link !== undefined;
  }

  /** Whether only the paper is fetched before the first question. A link is mostly opened on a phone, over a slow line. */
  get isLight() {
    return this.session.link !== undefined && this.test !== null;
  }

  get wording() {
    return wordingOf(this.shown ? [this.shown] : this.session.sittings);
  }

  /** Whose page it is, for the top of every screen; null until they said so. A test's start screen names her itself. */
  get badge() {
    if (!this.isConfirmed || (!this.room && (this.test || this.hasOnlyTests))) return null;
    this.#badge ??= badgeOf(this);
    return this.#badge;
  }

  /**
   * Takes what the registration says of the candidate now.
   * @param {Session["candidate"]} told
   */
  correct(told) {
    if (JSON.stringify(told) === JSON.stringify(this.session.candidate)) return;
    this.session.candidate = told;
    this.#badge = null;
    this.page.candidateChanged().catch(this.fault);
  }

  /**
   * Goes on where the candidate was, if nobody else can sit here by now.
   * @param {Fresh} [fresh] if she has signed in just now
   */
  async enter(fresh) {
    this.#paperAhead = fresh?.paper;
    if (fresh?.lookAgainMs) this.lobby.at = performance.now() + lobbyPause(fresh.lookAgainMs);
    if (fresh && this.hasOnlyTests) {
      keepCode(fresh.code ?? null);
      await leaveUnlisted(this);
      return this.confirm();
    }
    const { candidate, confirmed } = this.session;
    // A reload goes on whatever the device's clock says, because that may be wrong.
    if (confirmed && isStillHere(candidate.id)) return this.#isThem();
    if (await isLongOver(this, Date.now())) return this.signedOut();
    if (!confirmed) await leaveUnlisted(this);
    return this.ask();
  }

  /** Keeps a tab that stays open overnight from showing its test on the next day. */
  async endIfLeftOpen() {
    if (await isLeftOpen(this, readClocks())) this.signedOut();
  }

  /** Asks whether it is this candidate, before anything more is shown. */
  async ask() {
    const { room } = this;
    noteHere(null);
    keepCode(null);
    this.isConfirmed = false;
    // A start that is under way opens nothing any more.
    this.#start += 1;
    const isRunning = this.session.confirmed && (await this.#isRunning());
    this.to(() => showConfirm(this, isRunning));
    announce("");
    await room?.attempt.written;
    // On a slow disk the candidate may have answered, and be back.
    if (this.room === room) this.#leaveRoom();
  }

  /** Whether time passes while nobody answers. */
  async #isRunning() {
    const active = await this.#active();
    const record = active && (await this.storage.attempt(attemptKey(active.candidate, active.sitting.id)));
    return Boolean(record?.epoch) && !record?.submitted && !record?.sealedAt;
  }

  /** The candidate said that it is them. */
  async confirm() {
    noteHere(this.session.candidate.id);
    this.session.confirmed = true;
    await this.storage.setSetting("session", this.session);
    await this.#isThem();
  }

  async #isThem() {
    this.isConfirmed = true;
    await this.page.left?.giveWay(this.session.candidate.id);
    forgetOldPapers(this).catch(this.fault);
    await this.goOn();
  }

  /** Signs out if every answer of the candidate is at the district; gives whether it did. */
  async signOut() {
    const isOut = await signOut(this);
    if (!isOut) return false;
    await forgetOldPapers(this);
    this.page.signedOut("");
    return true;
  }

  /**
   * The portal's address; null if none is known, and after a link for one test, which opens no marks.
   * @param {string} [told] what a receipt names
   */
  marksUrl(told) {
    return this.session.link?.isForOneTest ? null : told ?? this.session.marksUrl ?? null;
  }

  /**
   * Opens her marks. She is signed out here first, because a sign-out at the portal's address would not reach this page.
   * @param {string} url
   */
  async openMarks(url) {
    const link = marksLink(url, this.session.candidate, this.language);
    this.openSittings();
    if (await this.signOut()) location.assign(link);
    else announce(this.say("waitToLeave"));
  }

  /**
   * Nobody is signed in any more: the token has expired, or somebody else sits here. What is kept stays, so that the candidate can go on
   * here, and what was not sent goes out without them.
   */
  signedOut(notice = "signedOut") {
    if (this.isOver) return;
    this.storage.removeSettings(["session"]);
    this.page.signedOut(notice);
  }

  /** Nothing is sent from here any more; what is not sent stays on the disk. */
  end() {
    this.isOver = true;
    keepCode(null);
    this.room?.attempt.stop();
    this.unsent.stop();
    this.call.stop();
  }

  /** Goes on with the attempt that was opened last, also by an earlier page, or shows the sittings. */
  async goOn() {
    this.#leaveRoom();
    const active = await this.#active();
    if (!active) return this.openSittings();
    try {
      return await this.startAttempt(active.sitting, {});
    } catch (problem) {
      return this.cannotShow(problem);
    }
  }

  /** The exam that the candidate was in last; null where there is none. */
  async #active() {
    const active = await this.storage.setting("active");
    return active?.candidate === this.session.candidate.id ? active : null;
  }

  /**
   * The exam that was open cannot be shown: the lobby says why.
   * @param {unknown} problem
   */
  cannotShow(problem) {
    if (!(problem instanceof Problem || isSealedError(problem))) throw problem;
    // Signed in again, the candidate goes on there.
    if (problem instanceof Problem && reaction(problem) === "sign-in") return this.signedOut(signInNotice(problem));
    this.openSittings(problem);
    return announce(this.explain(problem));
  }

  /**
   * Shows the lobby.
   * @param {unknown} [problem] Why the exam that was open is not shown.
   */
  openSittings(problem) {
    if (this.isOver) return;
    // A start that is under way opens nothing any more.
    this.#start += 1;
    this.storage.removeSettings(["active"]);
    this.#leaveRoom();
    this.shown = null;
    const { screens } = board;
    if (this.hasOnlyTests) this.openTest(mostUrgent(this.session.sittings), problem);
    else if (screens) this.to(() => screens.showSittings(this, problem));
    else loadBoardScreens().then(() => this.room ?? this.openSittings(problem)).catch(this.fault);
    // What an earlier page could not send.
    this.unsent.finishKept(this, this.session.sittings).catch(this.fault);
  }

  #leaveRoom() {
    const { room } = this;
    this.room = null;
    if (!room) return;
    this.usedAt = readClocks();
    this.unsent.finish(room.attempt);
    if (this.isOver) return;
    const { session } = this;
    const { record } = room.attempt;
    session.sittings = session.sittings.map((each) => (each.id === record.sitting ? afterLeaving(each, record) : each));
    this.storage.setSetting("session", session);
  }

  /**
   * @param {Sitting | undefined} sitting
   * @param {unknown} [problem]
   */
  openTest(sitting, problem) {
    this.shown = sitting ?? null;
    this.to(() => showTest(this, problem));
  }

  /** @param {Sitting} sitting */
  openInstructions(sitting) {
    if (sitting.test) this.openTest(sitting);
    else this.to(() => board.screens?.showInstructions(this, sitting));
  }

  /**
   * Starts or goes on with a sitting, and opens its room.
   * @param {Startable} sitting
   * @param {{isMove?: boolean}} how
   */
  async startAttempt(sitting, how) {
    this.#start += 1;
    const start = this.#start;
    const opened = await openAttempt(this, sitting, how);
    // It may have taken long: then another start counts, or nobody is here.
    if (this.isOver || this.#start !== start) return opened.attempt.stop();
    this.#leaveRoom();
    this.moving = null;
    this.lobby = { tag: null, at: 0 };
    this.shown = sitting.test ? sitting : null;
    this.room = new Room(this, opened);
    return this.room.enter();
  }

  /**
   * @param {Sealed} sealed
   * @returns {Promise<Uint8Array<ArrayBuffer>>}
   */
  async fetchSealed(sealed) {
    const ahead = this.#paperAhead?.hash === sealed.hash ? await this.#paperAhead.bytes : null;
    const bytes = ahead && (await blake3(ahead)) === sealed.hash ? ahead : await fetchSealed(this.client, this.session.token, sealed);
    await this.storage.keepSealed(sealed.hash, bytes);
    this.papersHere.add(sealed.hash);
    return bytes;
  }

  /** The candidate's photo, fetched once. */
  photo() {
    this.#photo ??= this.client.bytes("/api/v1/photo", this.session.token, "own").catch((problem) => {
      this.#photo = null;
      throw problem;
    });
    return this.#photo;
  }

  /** Resolves once every file of the page is on this device. */
  bringPage() {
    return bringAll().then(loadAhead);
  }

  /** @param {() => import("../exam/player.js").Screen | undefined} render */
  to(render) {
    if (!this.isOver) this.page.to(render);
  }

  /** Something that the screen may show has changed. */
  changed() {
    this.page.changed();
  }

  /** @param {any} problem */
  explain = (problem) => this.page.explain(problem);

  /** @param {any} error */
  fault = (error) => this.page.fault(error);
}
