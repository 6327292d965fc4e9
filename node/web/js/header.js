// The bar at the top: the time that is left, and how the page is shown (language, size of letters, colours).
import { announcement, clockText } from "./district/timer.js";
import { announce, byId, h, setText } from "./dom.js";
import { SIZES, THEMES } from "./preferences.js";
import { NAMES } from "./words.js";

/** @import {Preferences} from "./preferences.js" */

/** From here on the time is shown as short. */
const SHORT_MS = 5 * 60_000;

export class Header {
  /** @type {number | null} */
  #before = null;
  /** Whose time it was. */
  #attempt = /** @type {import("./app.js").App["attempt"]} */ (null);

  /** Whose page it is, in the place of the page's own name. @type {HTMLElement | null} */
  #badge = null;
  #own;
  /** A test's part of the menu. While a test is open, that menu holds all tools. @type {HTMLElement | null} */
  #ofScreen = null;

  /** @param {import("./app.js").App} app */
  constructor(app) {
    this.app = app;
    this.timer = byId("timer");
    this.tools = byId("tools");
    this.name = /** @type {Element} */ (document.querySelector("#bar .name"));
    this.#own = [...this.name.childNodes];
    for (const news of ["pointerdown", "focusin", "keydown"]) addEventListener(news, (event) => this.#closeMenu(/** @type {any} */ (event)));
    this.tools.addEventListener("click", ({ target }) => {
      if (/** @type {Element} */ (target).closest(".offers button")) this.#closeMenu(/** @type {any} */ ({ key: "Escape" }));
    });
  }

  /**
   * The menu goes as menus do: with Esc, and when something else is pressed or has the focus.
   * @param {KeyboardEvent & {target: Node}} event
   */
  #closeMenu({ key, target }) {
    const menu = this.tools.querySelector("details");
    if (!menu?.open || (key ? key !== "Escape" : menu.contains(target))) return;
    if (menu.contains(document.activeElement)) menu.querySelector("summary")?.focus();
    menu.open = false;
  }

  /** Shows the time; gives whether it is over just now. */
  tick() {
    const { app, timer } = this;
    // The minutes of one attempt are not announced for another.
    if (app.attempt !== this.#attempt) this.#before = null;
    this.#attempt = app.attempt;
    // "Is this you?" comes while the attempt is still open. If the time went a moment later, its buttons would jump.
    const isRunning = app.visit?.isConfirmed && app.attempt && !app.attempt.isSubmitted && !app.attempt.isSealed;
    if (!isRunning) return timer.replaceChildren();
    const { say } = app;
    const left = app.attempt.remaining();
    if (!timer.firstChild) timer.append(h("small", {}), h("span", { role: "timer" }));
    const [label, time] = timer.children;
    const isShort = left !== null && left < SHORT_MS;
    // The last five minutes are shown to everybody.
    const isHidden = app.preferences.isTimeHidden && !isShort;
    setText(label, left === null || isHidden ? "" : `${say("timeLeft")} `);
    setText(time, isHidden ? say("timeHidden") : left === null ? say("timeUnknown") : clockText(left));
    time.classList.toggle("short", isShort);
    const minutes = announcement(this.#before, left);
    if (minutes !== null) announce(say("minutesLeft", { count: minutes }));
    const isOverNow = left === 0 && this.#before !== 0;
    this.#before = left;
    return isOverNow;
  }

  /** Draws the tools anew where something that they show has changed. */
  draw() {
    const { app, tools } = this;
    const badge = app.visit?.badge ?? null;
    if (this.#badge !== badge) this.name.replaceChildren(...(badge ? [badge] : this.#own));
    this.#badge = badge;
    this.name.classList.toggle("named", badge !== null);
    const ofScreen = (badge && app.visit?.room?.test?.menu) ?? null;
    const key = JSON.stringify(app.preferences);
    if (tools.dataset.key === key && this.#ofScreen === ofScreen) return;
    tools.dataset.key = key;
    this.#ofScreen = ofScreen;
    document.documentElement.classList.toggle("test", ofScreen !== null);
    const focused = document.activeElement?.id;
    const isOpen = tools.querySelector("details")?.open;
    tools.replaceChildren(ofScreen ? "" : this.#languageTool(), this.#displayTool(isOpen));
    if (focused && tools.querySelector(`#${focused}`)) byId(focused).focus();
  }

  #languageTool() {
    const { say, language } = this.app;
    const option = (/** @type {string} */ each) => h("option", { value: each, lang: each, selected: each === language }, NAMES[each]);
    const change = async (/** @type {any} */ { target }) => {
      await this.app.prefer({ language: target.value });
      // The screen was drawn anew, which closed the menu around this list.
      const menu = byId("language").closest("details");
      if (!menu) return;
      menu.open = true;
      byId("language").focus();
    };
    const select = h("select", { id: "language", change }, Object.keys(NAMES).map(option));
    return h("label", {}, h("span", {}, say("language")), select);
  }

  /** @param {boolean} [isOpen] */
  #displayTool(isOpen) {
    const { say, preferences } = this.app;
    /** @param {Preferences["size"]} size */
    const sizeButton = (size) => h("button", {
      type: "button", dir: "ltr", id: `size-${size}`, "aria-label": `${letters[size]} ${say(`size-${size}`)}`,
      "aria-pressed": String(size === preferences.size), click: () => this.app.prefer({ size }),
    }, letters[size]);
    const letters = { small: "A−", normal: "A", large: "A+" };
    const option = (/** @type {string} */ each) => h("option", { value: each, selected: each === preferences.theme }, say(`theme-${each}`));
    const theme = h("select", { id: "theme", change: ({ target }) => this.app.prefer({ theme: target.value }) }, THEMES.map(option));
    const hide = h("input", {
      type: "checkbox", id: "hide-time", checked: preferences.isTimeHidden,
      change: ({ target }) => this.app.prefer({ isTimeHidden: target.checked }),
    });
    return h("details", { class: "menu", open: isOpen === true },
      h("summary", { id: "display" }, say(this.#ofScreen ? "menu" : "display")),
      h("div", { class: "menu-box" }, this.#ofScreen && [this.#ofScreen, this.#languageTool()],
        h("div", { class: "row", role: "group", "aria-label": say("letters") }, SIZES.map(sizeButton)),
        h("label", {}, h("span", {}, say("colours")), theme),
        h("label", { class: "check" }, hide, h("span", {}, say("hideTime")))));
  }
}
