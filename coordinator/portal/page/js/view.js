// What a screen is made with. Each address gets a view of its own, which ends when another is opened: a late reply then shows nothing.
import { h, show } from "../../../../node/web/js/dom.js";
import { Refused, request } from "./requests.js";
import { hashOf, pathOf } from "./routes.js";
import { FRESH_MS } from "./visit.js";

/**
 * @import {Child} from "../../../../node/web/js/dom.js"
 * @import {Say} from "../../../../node/web/js/question/ask.js"
 * @import {MyExam} from "./api.js"
 * @import {Asking} from "./requests.js"
 * @import {Route} from "./routes.js"
 * @import {Visit} from "./visit.js"
 *
 * @typedef {object} Shell
 * @property {Visit} visit
 * @property {string} language
 * @property {Say} say
 * @property {() => void} redraw
 * @property {(language: string) => Promise<void>} choose the page's language
 */

export class View {
  #ending = new AbortController();
  #awaited = 0;
  #banner = h("div", { class: "waiting", role: "status" });

  /** @param {Shell} shell */
  constructor(shell) {
    this.shell = shell;
    this.visit = shell.visit;
    this.say = shell.say;
    this.language = shell.language;
    this.signal = this.#ending.signal;
    document.body.append(this.#banner);
  }

  end() {
    this.#ending.abort();
    this.#banner.remove();
  }

  /** @param {...Child} children */
  show(...children) {
    if (this.signal.aborted) return;
    show(h("div", { class: "screen" }, children));
    this.nameTab();
  }

  /** The tab, a bookmark and a printout name the screen and the board. */
  nameTab() {
    const heading = document.querySelector(".screen :is(h1, h2)")?.textContent;
    if (heading) document.title = [heading, this.visit.lastBoard?.name].filter(Boolean).join(" · ");
  }

  /**
   * Opens another screen in this one's place, so that Back does not return to a form that was sent.
   * @param {Route} route
   */
  replace(route) {
    if (this.signal.aborted) return;
    history.replaceState(null, "", hashOf(route));
    this.shell.redraw();
  }

  /**
   * @param {string} name
   * @param {number} [seconds] they are not read out
   */
  #tell(name, seconds) {
    if (this.#banner.dataset.wait !== name) {
      this.#banner.dataset.wait = name;
      this.#banner.replaceChildren(h("p", {}, this.say(name), " ", h("b", { "aria-hidden": "true" })));
    }
    this.#banner.querySelector("b")?.replaceChildren(seconds ? this.say("wait.seconds", { seconds }) : "");
  }

  /**
   * Says that something is coming, until it is there.
   * @template Result
   * @param {Promise<Result>} coming
   */
  async awaits(coming) {
    this.#awaited += 1;
    if (this.#awaited === 1) this.#tell("wait.moment");
    try {
      const result = await coming;
      this.signal.throwIfAborted();
      return result;
    } finally {
      this.#awaited -= 1;
      if (this.#awaited === 0) {
        delete this.#banner.dataset.wait;
        this.#banner.replaceChildren();
      }
    }
  }

  /**
   * @param {string} path
   * @param {Asking} [asking]
   */
  ask(path, asking = {}) {
    return this.awaits(request(path, asking, { signal: this.signal, tell: (name, seconds) => this.#tell(name, seconds) }));
  }

  /**
   * Asks below /me.
   * @param {Route} route
   * @param {Asking} [asking]
   */
  askMine(route, asking) {
    const { who } = this.visit;
    if (!who) throw new Refused("signed-out");
    return this.ask(pathOf(["me", ...route]), { ...asking, who });
  }

  /** @returns {Promise<MyExam[]>} */
  exams() {
    return this.visit.remembered("me", () => this.askMine([]), FRESH_MS);
  }

  /** @param {string} name */
  async exam(name) {
    const found = (await this.exams()).find(({ exam }) => exam === name);
    if (!found) throw new Refused("not-found");
    return found;
  }

  board() {
    return this.awaits(this.visit.board());
  }

  /**
   * What went wrong, in plain words.
   * @param {unknown} error
   */
  explain(error) {
    if (error instanceof Refused) return this.say(`refused.${error.reason}`);
    if (!this.signal.aborted) console.error(error);
    return this.say("refused.fault");
  }
}
