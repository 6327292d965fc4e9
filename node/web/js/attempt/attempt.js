// One attempt at this device: its answers, its outbox, its deadline. Every change is kept in IndexedDB before it is shown as
// kept; a row leaves the outbox only after a node acknowledged or refused it. sender.js brings it all to the district.
//
// Events: "change"; "not-kept" (the device's disk failed);
// "signed-out" (no node takes the token). Rows lie in storage that all tabs share: what a tab that lost the right to write did
// not send, the tab that writes now sends.
import { sebProof } from "../device/seb.js";
import { isCodeReplaced, reaction } from "../district/problems.js";
import { joinBoard } from "./board.js";
import { randomHex } from "./digest.js";
import { Heartbeat } from "./heartbeat.js";
import { Ledger } from "./ledger.js";
import { reconcile, whereLeft } from "./merge.js";
import { change, nextSeq, superseded, waitingCount } from "./outbox.js";
import { isByTime, isUndone } from "./reopening.js";
import { Sender } from "./sender.js";
import { laterOf, neededTokens, tokenOf } from "./stay.js";
import { Submission } from "./submission.js";
import { SOON_MS, Typing } from "./typing.js";

/**
 * @typedef {import("./outbox.js").ItemResponse} ItemResponse
 * @typedef {import("../district/problems.js").Problem} Problem
 * @typedef {import("./ledger.js").Change} Change
 * @typedef {import("./record.js").AttemptRecord} AttemptRecord
 *
 * @typedef {object} Parts what an attempt works with
 * @property {import("../device/storage.js").Storage} storage
 * @property {import("../district/client.js").Client} client
 * @property {import("../district/timer.js").DistrictClock} clock
 * @property {{token: string, candidate: {id: number, medium?: string}}} session
 */

/** How long time that was added is told. */
const EXTENDED_MS = 30_000;

/**
 * The key under which an attempt is kept.
 * @param {number} candidate
 * @param {number} sitting
 */
export const attemptKey = (candidate, sitting) => `${candidate}/${sitting}`;

/**
 * @param {number} candidate
 * @param {number} sitting
 * @returns {AttemptRecord}
 */
const newRecord = (candidate, sitting) => ({ candidate, sitting, epoch: null, tokens: {}, seen: [], position: 0, view: "item" });

/**
 * Whether what this device keeps is of another cluster's attempt, as after a rehearsal at the same address: its key is another, and
 * its time was over before this one began.
 * @param {AttemptRecord} record
 * @param {{file_key?: string, started: number}} told
 */
const isOfAnother = ({ fileKey, latestDeadline }, told) =>
  fileKey !== undefined && told.file_key !== undefined && told.file_key !== fileKey && told.started > (latestDeadline ?? Infinity);

export class Attempt extends EventTarget {
  /** @type {Problem | null} The last problem, while it lasts. */
  problem = null;
  /** Whether another device holds the attempt now. */
  isElsewhere = false;
  submission = new Submission(this);
  heartbeat = new Heartbeat(this);
  #sender = new Sender(this);
  #typing = new Typing();
  /** @type {Map<number, object>} By item, the newest change that was given. */
  #newest = new Map();
  #ledger;

  /** @param {Parts & {record: AttemptRecord}} parts */
  constructor({ storage, client, clock, session, record }) {
    super();
    this.storage = storage;
    this.client = client;
    this.clock = clock;
    this.session = session;
    this.record = record;
    this.key = attemptKey(record.candidate, record.sitting);
    this.#ledger = new Ledger(storage, this.key);
  }

  /**
   * Starts or goes on with a sitting. Where no node lets it and this device knows the attempt already, it goes on with what
   * it has. Throws a Problem otherwise.
   * @param {Parts} parts
   * @param {number} sitting
   */
  static async begin(parts, sitting, { isMove = false } = {}) {
    const candidate = parts.session.candidate.id;
    const known = await Attempt.kept(parts, sitting);
    const attempt = known ?? new Attempt({
      ...parts, record: newRecord(candidate, sitting),
    });
    try {
      await attempt.start({ isMove });
    } catch (error) {
      const problem = /** @type {Problem} */ (error);
      await attempt.#heedReopening(problem);
      if (!known?.record.epoch || !attempt.#canGoOn(problem)) throw problem;
      attempt.problem = problem;
    }
    return attempt;
  }

  /**
   * Another device may have an attempt that people opened again: then the receipt here stands no more.
   * @param {Problem} problem
   */
  async #heedReopening({ body }) {
    if (!isUndone(this.record.submitted, { submitted: null, reopened_at: body?.reopened_at })) return;
    Object.assign(this.record, { submitted: null, submission: null, sealedAt: null });
    await this.keep();
  }

  /**
   * The attempt as this device keeps it; null where it knows nothing of it.
   * @param {Parts} parts
   * @param {number} sitting
   */
  static async kept(parts, sitting) {
    const record = await parts.storage.attempt(attemptKey(parts.session.candidate.id, sitting));
    if (!record) return null;
    const attempt = new this({ ...parts, record });
    await attempt.#ledger.load();
    // Until a node answers.
    if (record.kept) parts.clock.guess(record.kept, Date.now(), performance.now());
    return attempt;
  }

  get answers() {
    return this.#ledger.answers;
  }

  /** What waits to be sent, in order. */
  get rows() {
    return this.#ledger.rows;
  }

  /**
   * Whether to go on without a start: nobody refused it, or it still has something that the district lacks.
   * @param {Problem} problem
   */
  #canGoOn(problem) {
    if (["retry", "other-node"].includes(reaction(problem))) return true;
    return (this.hasUnsent || this.isSubmitted) && this.isOnlyUpload(problem);
  }

  /**
   * Whether the refusal of a start still lets what was given be sent; notes what it says.
   * @param {Problem} problem
   */
  isOnlyUpload({ slug, detail }) {
    if (slug === "open-elsewhere") this.isElsewhere = true;
    else if (slug === "withdrawn") this.record.withdrawn = detail;
    else return false;
    return true;
  }

  /** Asks the node in use for the attempt: a first start, a resumption, or a move. */
  async start({ isMove = false } = {}) {
    const told = await this.#ask({ ...(isMove && { move: true }), ...(await sebProof()) });
    const { record } = this;
    if (isOfAnother(record, told)) await this.#beginAnew();
    const { epoch: before } = record;
    // A device that never had the exam gets the receipt of what was handed in, and nothing to compare.
    const isShown = told.file_key !== null;
    const epoch = laterOf(record, told.epoch);
    const isReopened = isUndone(record.submitted, told);
    // What the candidate confirmed while the time ran out goes on by itself.
    const isAnew = isMove || (isReopened && !isByTime(record.submitted));
    const isOwn = before?.device === epoch.device;
    const continuous = isOwn && !isMove && epoch.number <= (before?.number ?? 0) + 1;
    Object.assign(record, {
      epoch, started: told.started, paper: told.paper, order: isShown ? told.order : record.order, key: told.key || record.key,
      fileKey: told.file_key ?? record.fileKey, nodeNext: told.next_seq, withdrawn: null, provedDeadline: told.deadline,
      tokens: { ...record.tokens, [told.epoch.number]: told.token }, begin: null, board: joinBoard(record.board, told.board),
    });
    if (told.medium) this.session.candidate.medium = told.medium;
    // An attempt that was reopened, or taken over from a device that handed it in, is handed in under a new identity.
    if (isReopened) record.submitted = null;
    if (isAnew) Object.assign(record, { submission: null, sealedAt: null });
    if (!before) Object.assign(record, whereLeft(told.responses));
    // The last answer dates what one earlier stay may have left unsent. With more stays, it may be of another one.
    if (isMove || (!before && epoch.number > 1)) record.unheardSince ??= (epoch.number <= 2 && told.last_answer) || told.started;
    this.isElsewhere = false;
    this.problem = null;
    this.#setDeadline(told.deadline);
    // A node that has not heard of the submission cannot change what was handed in.
    if (!this.isSubmitted && isShown) await this.adopt(told.responses, continuous);
    record.tokens = neededTokens(record, this.rows, this.answers.values());
    this.heartbeat.heard("start");
    return told.submitted ? this.setSubmitted(told.submitted) : this.keep();
  }

  /** Forgets what was kept of another attempt under the same numbers. */
  async #beginAnew() {
    const { candidate, sitting } = this.record;
    await this.written;
    await this.storage.forgetAttempt(this.key).catch((error) => this.#notKept(error));
    for (const name of Object.keys(this.record)) Reflect.deleteProperty(this.record, name);
    Object.assign(this.record, newRecord(candidate, sitting));
    this.#ledger = new Ledger(this.storage, this.key);
  }

  /**
   * The token of the present stay tells a node that has not heard of it where the attempt stands, and until when it runs. Without,
   * the start is known by what was drawn for it: a page whose answer was lost, or that is loaded anew, asks for the same.
   * @param {{move?: boolean, seb?: {url: string, hash: string}}} body
   */
  async #ask(body) {
    const { record } = this;
    const path = `sittings/${record.sitting}/start`;
    const token = tokenOf(record);
    if (token) {
      try {
        return await this.client.json("POST", path, { token, body });
      } catch (problem) {
        if (reaction(/** @type {Problem} */ (problem)) !== "sign-in") throw problem;
        await this.forgetToken(/** @type {Problem} */ (problem));
      }
    }
    if (!record.begin) {
      record.begin = randomHex();
      await this.keep();
    }
    const { begin, proof } = record;
    return this.client.json("POST", path, { token: this.session.token, body: { ...body, begin, proof } });
  }

  /** Whether time was added since the token was made: it is what tells a node that has not heard of that. */
  get hasOlderToken() {
    const { deadline = 0, provedDeadline = deadline } = this.record;
    return deadline > provedDeadline;
  }

  /**
   * No node takes the token of the present stay any more: the next start brings one.
   * @param {Problem} refusal
   */
  async forgetToken(refusal) {
    // Whoever had the earlier code may have pressed "Submit". That must not go out under the new one.
    if (isCodeReplaced(refusal) && !this.isSubmitted && this.isSealed) await this.submission.unseal(refusal);
    const { epoch, tokens, proof } = this.record;
    this.record.proof = tokens[epoch.number] ?? proof;
    delete tokens[epoch.number];
    await this.keep();
  }

  /** Keeps the attempt's record (place, screen, tokens). A disk that fails is told by "not-kept". */
  async keep() {
    if (this.isStopped) return;
    const at = this.clock.measuredAt(performance.now());
    if (at !== null) this.record.kept = { at, wall: Date.now() };
    try {
      await this.storage.keepAttempt(this.key, this.record);
    } catch (error) {
      this.#notKept(error);
    }
  }

  /** @param {unknown} error */
  #notKept(error) {
    console.error(error);
    this.dispatchEvent(new Event("not-kept"));
  }

  get isSubmitted() {
    return Boolean(this.record.submitted);
  }

  /** Whether something is here that a node has not acknowledged yet: an answer, or the submission. */
  get hasUnsent() {
    return this.rows.length > 0 || (this.isSealed && !this.isSubmitted);
  }

  /** Whether the candidate has confirmed the submission: from then on nothing changes, and it goes on by itself. */
  get isSealed() {
    return this.record.sealedAt != null;
  }

  /** For what a sealed attempt was opened again for the candidate, or null. */
  get refusal() {
    return this.submission.refusal;
  }

  /** Why the paper was withdrawn; null while it was not. */
  get withdrawn() {
    return this.record.withdrawn ?? null;
  }

  /** Milliseconds left; null while the time is not known. */
  remaining() {
    return this.clock.remaining(this.record.deadline, performance.now());
  }

  /** By how many milliseconds there is more time than before, as long as that is told. */
  get extendedMs() {
    const { ms, until } = this.record.extended ?? { ms: 0, until: 0 };
    return (this.clock.at(performance.now()) ?? Infinity) < until ? ms : 0;
  }

  get isOver() {
    return this.remaining() === 0;
  }

  /** Whether this tab does nothing more for it. */
  get isStopped() {
    return this.#sender.isStopped;
  }

  /** Whether responses may not be changed. */
  get isFrozen() {
    return this.isSubmitted || this.isSealed || this.isElsewhere || this.isStopped || this.isOver;
  }

  /** Whether the centre has all of it: then nobody needs to hear of the district any more. */
  get isAtCentre() {
    return this.rows.length === 0 && this.record.submitted?.delivered === true;
  }

  /** How the line to the district stands, and how many answers only this device has. */
  get connection() {
    const { state } = this.isAtCentre ? { state: /** @type {"ok"} */ ("ok") } : this.client.connection.standing(performance.now());
    return { state, waiting: waitingCount(this.answers.values()), isTold: state !== "ok" };
  }

  /**
   * Changes the response to an item; resolves once this device has it on disk. It is sent even where the disk fails, which
   * rejects.
   * @param {number} item
   * @param {ItemResponse | null} response
   * @param {boolean} marked
   */
  async respond(item, response, marked) {
    if (!this.isFrozen) await this.respondAfterEnd(item, response, marked);
  }

  /**
   * Like `respond`, for words that were typed before the attempt froze. The node judges whether they count.
   * @param {number} item
   * @param {ItemResponse | null} response
   * @param {boolean} marked
   */
  async respondAfterEnd(item, response, marked) {
    const given = Math.round(this.clock.measuredAt(performance.now()) ?? 0);
    const own = {};
    this.#newest.set(item, own);
    const failure = await this.#write(() => {
      // A disk that is slower than the typing writes only the newest text.
      if (this.#newest.get(item) !== own) return {};
      const seq = nextSeq(this.answers, this.rows, this.record.nodeNext);
      const { answer, row } = change({ item, epoch: this.record.epoch.number, seq, response, marked, given });
      const gone = superseded(this.rows, row, this.#sender.underWay);
      return { answers: [answer], rows: [row], remove: gone.map((old) => old.seq) };
    });
    if (failure) throw failure;
  }

  /** A key was pressed in a text. */
  noteKey() {
    this.#typing.key(performance.now());
  }

  /** The text was left, so it is sent now. */
  endTyping() {
    if (this.msToPause === 0) return;
    this.#typing.end();
    this.#sender.wake();
  }

  /** For how many milliseconds more keys are expected, before a text is sent. */
  get msToPause() {
    return this.isFrozen || (this.remaining() ?? Infinity) < SOON_MS ? 0 : this.#typing.msToPause(performance.now());
  }

  /**
   * Changes answers and rows; a disk that fails is told by "not-kept".
   * @param {() => Change} decide
   */
  async change(decide) {
    const failure = await this.#write(decide);
    if (failure) this.#notKept(failure);
  }

  /** Resolves once what was given until now is written, and so is in the outbox. */
  get written() {
    return this.#ledger.written;
  }

  /**
   * Writes a change. Not where the attempt was stopped: another page or room may have it by now.
   * @param {() => Change} decide
   */
  async #write(decide) {
    if (this.isStopped) return null;
    return this.#ledger.write(decide, () => {
      this.changed();
      this.#sender.wake();
    });
  }

  /**
   * Takes in what a node tells that it holds.
   * @param {import("./merge.js").HeldResponse[]} responses
   * @param {boolean} continuous whether the attempt stayed at this device
   */
  adopt(responses, continuous) {
    const stay = { epoch: this.record.epoch.number, continuous, hasTime: !this.isOver && !this.isElsewhere };
    return this.change(() => reconcile(this.answers, this.rows, responses, stay));
  }

  /**
   * Takes in what every answer of a node tells of the attempt.
   * @param {{deadline?: number, withdrawn?: string, board?: import("../lobby/rules.js").Board}} told
   */
  async heed({ deadline = this.record.deadline ?? 0, withdrawn, board: told }) {
    const { record } = this;
    const board = joinBoard(record.board, told);
    const isSameBoard = JSON.stringify(board) === JSON.stringify(record.board);
    if (deadline === record.deadline && (withdrawn ?? null) === this.withdrawn && isSameBoard) return;
    this.#setDeadline(deadline);
    Object.assign(record, { withdrawn: withdrawn ?? null, board });
    await this.keep();
    this.changed();
  }

  /**
   * A later deadline than any before is told. (A node may not have heard yet of what another one added.)
   * @param {number} deadline
   */
  #setDeadline(deadline) {
    const { record } = this;
    const latest = record.latestDeadline ?? record.deadline ?? deadline;
    record.deadline = deadline;
    record.latestDeadline = Math.max(latest, deadline);
    const now = this.clock.at(performance.now());
    if (deadline > latest && now !== null) record.extended = { ms: deadline - latest, until: now + EXTENDED_MS };
  }

  /** @param {any} submitted */
  async setSubmitted(submitted) {
    if (!this.isSubmitted) this.record.view = "receipt";
    this.record.submitted = submitted;
    await this.keep();
    this.changed();
    // The screen has now given its last words. They must be in the outbox before the sender takes it for empty, and ends.
    await this.written;
  }

  /**
   * Notes what goes wrong, or null.
   * @param {Problem | null} problem
   */
  setProblem(problem) {
    if (this.problem === problem) return;
    this.problem = problem;
    this.changed();
  }

  /** Tells the screens. */
  changed() {
    this.dispatchEvent(new Event("change"));
  }

  /**
   * At a device that is new to the attempt: stands at the question that was answered last.
   * @param {{item: number}[]} places
   */
  goToLast(places) {
    const { record } = this;
    if (record.lastItem == null) return;
    record.position = Math.max(0, places.findIndex(({ item }) => item === record.lastItem));
    record.lastItem = null;
  }

  /** Starts the sender and the heartbeat; they end with stop(), or once the attempt is at the centre. */
  run() {
    this.#sender.run();
    this.heartbeat.run();
  }

  /** Asks the node now: the computer woke up, or the network came or went. */
  nudge() {
    this.#sender.nudge();
  }

  stop() {
    this.#sender.stop();
    this.heartbeat.stop();
    this.changed();
  }

  /** Shows the review from now on; the submission gets its identity. */
  async openReview() {
    this.submission.mint();
    this.record.view = "review";
    await this.keep();
  }

  /** Resolves once the outbox is empty. */
  flushed() {
    this.#sender.wake();
    return this.until(() => this.rows.length === 0 || this.isStopped);
  }

  /**
   * Seals and hands in; resolves with the receipt. Throws a Problem where the district holds something else: then the
   * candidate must look again. A second call is the same submission.
   */
  submit() {
    const receipt = this.submission.handIn();
    this.submission.kept.then(() => this.#sender.urge());
    return receipt;
  }

  /**
   * Resolves once it is so; looks after every change.
   * @param {() => boolean} isSo
   * @returns {Promise<void>}
   */
  until(isSo) {
    return new Promise((resolve) => {
      const look = () => {
        if (!isSo()) return;
        this.removeEventListener("change", look);
        resolve();
      };
      this.addEventListener("change", look);
      look();
    });
  }
}
