// Whether somebody is in the middle of typing a text. The outbox gets the text twice a second, and the sender waits for a pause, because
// every version that is sent fills the node's log. Pure.

/** So long after the last key the typing has paused. A text field has given that key by then. */
const PAUSE_MS = 600;
/** The longest wait for a pause. With the half second in the field, every word is sent within five seconds. */
export const HOLD_MAX_MS = 4_500;
/** So near to the end every key is given and sent at once. */
export const SOON_MS = 5_000;

export class Typing {
  #keyAt = -Infinity;

  /** @param {number} now */
  key(now) {
    this.#keyAt = now;
  }

  /** The field was left. */
  end() {
    this.#keyAt = -Infinity;
  }

  /**
   * Milliseconds until the typing has paused; 0 where nobody types.
   * @param {number} now
   */
  msToPause(now) {
    return Math.max(0, this.#keyAt + PAUSE_MS - now);
  }
}
