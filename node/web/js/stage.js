// Shows one screen after another, and tells the one that is shown of changes and that time passes.

import { ignoreSecondPresses } from "./second_press.js";

/** @import {Screen} from "./exam/player.js" */

export class Stage {
  /** @type {Screen} */
  #screen = {};
  /**
   * What draws the screen that is shown.
   * @type {() => Screen | undefined}
   */
  render = () => ({});

  constructor() {
    ignoreSecondPresses(document);
  }

  /**
   * Shows a screen in the place of the last.
   * @param {() => Screen | undefined} render
   */
  to(render) {
    this.#screen.leave?.();
    this.render = render;
    this.#screen = {};
    this.#screen = render() ?? {};
  }

  /** Whether practice or check are shown. */
  get isAside() {
    return this.#screen.isAside === true;
  }

  /** Draws the same screen anew: in another language. */
  again() {
    this.to(this.render);
  }

  /** What the screen shows has changed. */
  changed() {
    this.#screen.changed?.();
  }

  tick() {
    this.#screen.tick?.();
  }

  /** The page is not seen any more, and may be ended. */
  hide() {
    this.#screen.hide?.();
  }
}
