// Who is signed in at this tab, and the replies that need not be asked for again. Replies stay in memory only.
import { isEnded, noteSignIn, noteSignOut } from "../../../../node/web/js/device/last_sign_in.js";
import { isRefused, request } from "./requests.js";
import { forgetAll, keep, kept } from "./storage.js";

/** A result may go live, or an objection be answered, while the page is open. */
export const FRESH_MS = 60_000;

export class Visit {
  /** @type {{number: number, code: string, signIn?: import("../../../../node/web/js/device/last_sign_in.js").SignInNote} | null} */
  who = kept("who");
  /**
   * The number and code of a slip's link that has opened nothing yet. They stay in memory only.
   * @type {{number: number, code: string} | null}
   */
  link = null;
  /** @type {Map<string, {value: any, at: number}>} */
  #replies = new Map();
  /** @type {{coming: Promise<import("./api.js").BoardView>, at: number} | null} */
  #board = null;
  /** @type {import("./api.js").BoardView | null} */
  lastBoard = null;

  /** Several parts of a screen want it at once, and the next screen too. */
  board() {
    if (!this.#board || Date.now() - this.#board.at >= FRESH_MS) {
      const coming = request("board", {}, { signal: new AbortController().signal, tell() {} });
      coming.then((board) => (this.lastBoard = board), () => (this.#board = null));
      this.#board = { coming, at: Date.now() };
    }
    return this.#board.coming;
  }

  /**
   * Draws at once with the board that was last heard, so that its telephone stays without a connection, and again if a newer one comes.
   * @param {(board: import("./api.js").BoardView) => void} draw
   */
  withBoard(draw) {
    const last = this.lastBoard;
    if (last) draw(last);
    this.board().then((board) => board === last || draw(board), () => {});
  }

  /**
   * @param {{number: number, code: string}} who
   * @param {import("./api.js").MyExam[]} exams
   */
  async signIn(who, exams) {
    this.who = { ...who, signIn: await noteSignIn(who.number, who.code) };
    this.link = null;
    keep("who", this.who);
    keep("only-tests", exams.every((exam) => exam.is_test));
    this.#replies.set("me", { value: exams, at: Date.now() });
  }

  /** Whether the visitor has only tests, as far as the page can know. */
  get hasOnlyTests() {
    if (this.link) return true;
    if (this.who) return kept("only-tests") === true;
    return Boolean(this.lastBoard?.has_tests) && this.lastBoard?.exams.length === 0;
  }

  /** Whether a sign-in or sign-out on another page has ended this session. */
  get isOver() {
    return this.who !== null && isEnded(this.who);
  }

  /** Drafts go too. */
  signOut() {
    // If another person's sign-in ended this one, theirs goes on.
    if (this.who && !this.isOver) noteSignOut();
    this.who = null;
    this.link = null;
    this.#replies = new Map();
    forgetAll();
  }

  /**
   * Without a connection an old reply will do, so that a sheet can be read on.
   * @template Value
   * @param {string} name
   * @param {() => Promise<Value>} ask
   * @param {number} [freshMs]
   * @returns {Promise<Value>}
   */
  async remembered(name, ask, freshMs = Infinity) {
    // What comes after a sign-out goes into the map that was left behind.
    const replies = this.#replies;
    const held = replies.get(name);
    if (held && Date.now() - held.at < freshMs) return held.value;
    try {
      const value = await ask();
      replies.set(name, { value, at: Date.now() });
      return value;
    } catch (error) {
      if (held && isRefused(error, "offline")) return held.value;
      throw error;
    }
  }

  /** The candidate's objections may have changed. */
  forgetExams() {
    this.#replies.delete("me");
  }
}
