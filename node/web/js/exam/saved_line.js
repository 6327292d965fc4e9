// Where the answer of the question is: shown at once, and told to a screen reader once it stays so. Nothing is called saved
// before this device, the district or the centre has said so.
import { safety } from "../attempt/palette.js";
import { h, setText } from "../dom.js";
import { draftWords, safetyWords } from "./words.js";

/** A state that lasts as long is told; a selection passes through three of them in a moment. */
const SETTLED_MS = 1_000;
/** What is told aloud: the centre's word comes seconds later and would only interrupt. */
const TOLD = new Set(["device", "node", "district", "refused", "draft"]);
/**
 * A test says it in few words, which stay the same once a server has the answer.
 * @type {Record<string, string>}
 */
const IN_TEST = { safeDevice: "savedHere", safeNode: "saved", safeDistrict: "saved", safeCentre: "saved" };

export class SavedLine {
  #since = 0;
  #isNews = false;
  #state = "none";

  /** @param {import("./player.js").Player} player */
  constructor(player) {
    this.player = player;
    this.element = h("p", { class: "safety" });
    this.voice = h("p", { class: "unseen", role: "status" });
  }

  /** @type {import("../question/ask.js").Say} */
  #say = (name, values) => this.player.say((this.player.test && IN_TEST[name]) || name, values);

  /** Another question is shown. */
  restart() {
    this.#isNews = false;
    setText(this.voice, "");
  }

  get isSaving() {
    return this.#state === "saving";
  }

  /** Something was typed or given, and is not on the disk yet or waits for more keys. */
  saving() {
    this.#isNews = true;
    setText(this.voice, "");
    this.#show("saving", this.player.say("saving"));
  }

  /**
   * @param {import("../attempt/palette.js").HeldAnswer | undefined} answer
   * @param {{isDraft: boolean, taken: import("./undo.js").Taken | null}} question whether something else stands in the field that cannot be
   *   kept, and what was taken away
   */
  update(answer, { isDraft, taken }) {
    this.element.classList.toggle("empty", answer?.response === null);
    if (isDraft) this.#show("draft", draftWords(this.player.say, answer));
    else this.#show(safety(answer), safetyWords(this.#say, answer, taken));
  }

  /**
   * @param {string} state
   * @param {string} text
   */
  #show(state, text) {
    if (this.element.textContent !== text) this.#since = performance.now();
    setText(this.element, text);
    this.element.dataset.safety = state;
    this.#state = state;
  }

  /** Tells what has settled. */
  tick() {
    if (!this.#isNews || performance.now() - this.#since < SETTLED_MS || !TOLD.has(this.#state)) return;
    setText(this.voice, this.element.textContent ?? "");
  }
}
