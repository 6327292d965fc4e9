// An attempt that a candidate left at this device, while somebody else may sit here: what was given is sent under its own tokens, and that
// is all. It begins no stay, for its candidate may sit at another device by now.
import { Problem, isCodeReplaced, reaction } from "../district/problems.js";
import { Attempt } from "./attempt.js";
import { isByTime } from "./reopening.js";
import { isElsewhere, tokenOf } from "./stay.js";
import { unreported } from "./uncounted.js";

/** So long an attempt is tried before another one has its turn, in milliseconds. */
const TURN_MS = 20_000;

/** Whether no node takes the tokens of an attempt any more. */
const isRefusal = (/** @type {Problem | null} */ problem) => problem !== null && reaction(problem) === "sign-in";

export class LeftAttempt extends Attempt {
  /** Whether only the candidate, signed in again, or the answers file can bring what is left to the district. */
  isRefused = false;

  /** @param {ConstructorParameters<typeof Attempt>[0]} parts */
  constructor(parts) {
    super(parts);
    const { epoch, tokens, proof } = this.record;
    // One that was refused may be taken by another node, and by an import.
    if (epoch && proof) tokens[epoch.number] ??= proof;
  }

  /** @override */
  start() {
    return Promise.reject(new Problem({ slug: "left" }));
  }

  /** @override */
  forgetToken() {
    return Promise.resolve();
  }

  /** How many answers the district lacks. */
  get count() {
    return new Set(this.rows.map(({ item }) => item)).size;
  }

  /** How many answers the district refused, unless the invigilator knows. */
  get unreportedCount() {
    return unreported(this.answers.values()).length;
  }

  /** Whether the sign-in form tells of it. */
  get needsTelling() {
    return this.hasUnsent || this.unreportedCount > 0;
  }

  /** Sends what there is, for as long as a turn takes; gives whether the district has all of it. */
  async send() {
    if (!this.hasUnsent) return true;
    this.run();
    const timer = setTimeout(() => this.stop(), TURN_MS);
    await this.until(() => this.isStopped || !this.hasUnsent || isRefusal(this.problem));
    clearTimeout(timer);
    this.isRefused = isRefusal(this.problem);
    this.stop();
    await this.written;
    return !this.hasUnsent;
  }

  /**
   * Whether this device needs to know nothing of it any more: its candidate handed it in, or another device has it, or its time is long
   * over. Until then the token of its stay lets the candidate go on here. Where there is more time meanwhile, what came late waits to be
   * told once more, and counts; what the candidate had confirmed is handed in.
   */
  async isDone() {
    try {
      const told = await this.client.json("GET", "attempt", { token: tokenOf(this.record) });
      if (isElsewhere(told.epoch, this.record.epoch)) return true;
      if (told.submitted) return !isByTime(told.submitted);
      this.record.submitted = null;
      await this.heed(told);
      await this.adopt(told.responses, true);
      return false;
    } catch (error) {
      const problem = /** @type {Problem} */ (error);
      // With a new access code the candidate goes on here, and the earlier token proves the device.
      return isRefusal(problem) && !isCodeReplaced(problem);
    }
  }
}
