// The mock test: the exam page's own header, instructions, player and practice paper, without a sign-in. It stands in for that page's
// `App`. Answers and preferences stay in memory, and the only request besides its files is for the board's name and contact.
import { Appearance } from "../../../../../node/web/js/appearance.js";
import { button, h, setText, show } from "../../../../../node/web/js/dom.js";
import { Header } from "../../../../../node/web/js/header.js";
import { howItWorks } from "../../../../../node/web/js/lobby/how_it_works.js";
import { Practice } from "../../../../../node/web/js/practice/player.js";
import { Stage } from "../../../../../node/web/js/stage.js";
import { contact, privacy } from "../contact.js";
import { keptLanguage } from "../storage.js";
import { Visit } from "../visit.js";

/**
 * @import {Child} from "../../../../../node/web/js/dom.js"
 * @import {Preferences} from "../../../../../node/web/js/preferences.js"
 */

const TICK_MS = 250;
/** The portal's first page passes its language after the `#`. */
const SETTINGS = { setting: async () => ({ language: location.hash.slice(1) || keptLanguage() }), async setSetting() {} };

class MockTest {
  /** The exam page's header asks for these. Nobody is signed in, and the practice shows its own time. */
  visit = null;
  attempt = null;
  #appearance = new Appearance();
  #header = new Header(/** @type {any} */ (this));
  #stage = new Stage();
  #portal = new Visit();
  /** @type {Practice | null} */
  #practice = null;
  #status = h("p", { role: "status" });

  get preferences() {
    return this.#appearance.preferences;
  }

  get language() {
    return this.preferences.language;
  }

  get say() {
    return this.#appearance.say;
  }

  async run() {
    this.#portal.withBoard(({ name }) => setText(this.#header.name, name));
    await this.#appearance.read(SETTINGS, undefined);
    this.#draw();
    setInterval(() => this.#stage.tick(), TICK_MS);
  }

  /** @param {Partial<Preferences>} change */
  async prefer(change) {
    const { language } = this;
    await this.#appearance.change(change, SETTINGS, undefined).catch(() => setText(this.#status, this.explain()));
    this.#header.draw();
    if (this.language === language) return;
    history.replaceState(null, "", `#${this.language}`);
    this.#draw();
    document.getElementById("language")?.focus();
  }

  /** Only loading the page's own files can fail. */
  explain() {
    return this.say("refused.offline");
  }

  /** @param {unknown} error */
  fault(error) {
    console.error(error);
    show(h("h1", {}, this.say("mock.title")), h("p", { class: "error", role: "alert" }, this.say("refused.fault")));
  }

  #draw() {
    const practice = this.#practice;
    setText(this.#status, "");
    this.#header.draw();
    this.#stage.to(() => {
      if (!practice) return this.#showStart();
      return practice.attempt.isSubmitted ? this.#showEnd(practice) : practice.show();
    });
    this.#stage.tick();
  }

  async #start() {
    const before = this.#practice;
    setText(this.#status, this.say("practiceComing"));
    const loaded = await Practice.load(/** @type {any} */ (this), () => this.#draw()).catch(() => null);
    // The button was pressed twice, and the first press has begun the test.
    if (this.#practice !== before) return undefined;
    if (!loaded) return setText(this.#status, this.explain());
    this.#practice = loaded;
    return this.#draw();
  }

  #showStart() {
    const { say } = this;
    return this.#showAround(say("mock.start"), h("h1", {}, say("mock.title")), h("p", {}, say("mock.lead")), h("p", {}, say("mock.private")));
  }

  /** @param {Practice} practice */
  #showEnd({ attempt, paper }) {
    const { say } = this;
    const count = [...attempt.answers.values()].filter(({ response }) => response !== null).length;
    return this.#showAround(say("practiceAgain"),
      h("h1", {}, say("practiceEnded")), h("p", {}, say("practiceCount", { count, all: paper.items.length })), h("p", {}, say("mock.next")));
  }

  /**
   * Shows the screen before or after the test.
   * @param {string} start the text of the button that starts it
   * @param {...Child} top
   */
  #showAround(start, ...top) {
    const { say } = this;
    const view = { say, language: this.language, visit: this.#portal };
    show(h("div", { class: "mock" }, top, button("start", start, () => this.#start(), { class: "main" }), this.#status,
      h("details", {}, h("summary", { "data-do": "instructions" }, say("mock.instructions")), howItWorks(this)),
      h("a", { href: "/", "data-do": "home" }, say("problem.home")), privacy(view), contact(view)));
    return {};
  }
}

const mockTest = new MockTest();
mockTest.run().catch((error) => mockTest.fault(error));
