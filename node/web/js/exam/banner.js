// The quiet line above the buttons: the district does not answer, time was added, or the real exam waits. It lies over the page, so that
// nothing moves under a finger; it takes no focus and stops nothing.
import { nodesToAccept } from "../district/certificate.js";
import { button, byId, h } from "../dom.js";
import { serverLinks } from "../lobby/servers_note.js";
import { areSafeHere, connectionLine } from "./banner_rules.js";
import { watchEdges } from "./edges.js";
import { fileNote } from "./file_offer.js";
import { extensionWords } from "./words.js";

/**
 * @import {Client} from "../district/client.js"
 * @import {Line} from "./banner_rules.js"
 * @import {PlayedAttempt, Player} from "./player.js"
 *
 * The page, also where no attempt is open. `call` names the text that calls the candidate back to their exams.
 * @typedef {Pick<Player, "say" | "language" | "saveAnswersFile" | "test"> & {
 *   attempt: PlayedAttempt | null, call?: string | null, goBack?: () => void,
 * }} Page
 */

/** @type {Record<Exclude<Line["kind"], "none">, string>} */
const TEXTS = { lost: "connectionLost", long: "connectionLong", back: "connectionBack" };

/** So long it says what became of the answers file; later answers are not in it. */
const FILE_MS = 30_000;

/** Only the service worker can load the page without a node, and a browser allows none after a certificate's warning. */
const canReload = () => Boolean(navigator.serviceWorker?.controller);

class Banner {
  /** @type {Line} */
  #line = { kind: "none", until: 0 };
  /** @type {{name: string | null, until: number} | null} */
  #file = null;
  #isSafe = false;
  #client;
  #shown = "";
  #box = byId("banner");

  /** @param {Client} client */
  constructor(client) {
    this.#client = client;
  }

  /** @param {Page} app */
  update(app) {
    const now = performance.now();
    this.#line = app.attempt ? connectionLine(this.#line, app.attempt.connection, now) : { kind: "none", until: 0 };
    const extendedMs = app.attempt?.extendedMs ?? 0;
    const { kind } = this.#line;
    if (kind !== "long" || now > (this.#file?.until ?? 0)) this.#file = null;
    this.#isSafe = kind === "lost" && areSafeHere(app.attempt?.answers.values() ?? []);
    const toAccept = app.attempt?.connection?.state === "ok" ? [] : nodesToAccept(this.#client, now);
    const shown = JSON.stringify([kind, extendedMs, app.attempt?.isFrozen, this.#isSafe, this.#file, app.language, app.call, toAccept, canReload()]);
    if (shown === this.#shown) return;
    this.#shown = shown;
    const hadFocus = this.#box.contains(document.activeElement);
    this.#box.replaceChildren(...this.#parts(app, kind, extendedMs));
    if (toAccept.length > 0) this.#box.append(h("p", { "data-certificate": true }, app.say("warningAgain")), ...serverLinks(app.say, toAccept));
    // The banner is a live region, but not while a dialog makes it inert.
    const news = [...this.#box.querySelectorAll("p")].map((line) => line.textContent).join(" ");
    for (const region of document.querySelectorAll("dialog[open] > .banner-aloud")) region.textContent = news;
    if (hadFocus) (this.#box.querySelector("button") ?? byId("main")).focus({ preventScroll: true });
  }

  /**
   * @param {Page} app
   * @param {Line["kind"]} kind
   * @param {number} extendedMs
   */
  #parts(app, kind, extendedMs) {
    const { say, attempt, test } = app;
    if (app.call) return [h("p", { "data-call": true }, h("b", {}, say(app.call))), button("called", say("toExams"), () => app.goBack?.())];
    const parts = [];
    if (extendedMs > 0) parts.push(h("p", { "data-extended": true }, extensionWords(say, extendedMs)));
    if (kind === "none") return parts;
    const advice = kind === "back" ? [] : [
      kind === "long" && say("raiseHand"), say(attempt?.isFrozen ? "keepOpen" : "goOnAnswering"),
      test && !canReload() && say("doNotReload"),
    ];
    const line = [say(TEXTS[kind]), ...advice].filter(Boolean).join(" ");
    parts.push(h("p", { "data-connection": kind }, h("b", {}, line), this.#isSafe && h("span", {}, ` ${say("safeHere")}`)));
    if (kind === "long" && !test?.isUnsupervised) parts.push(button("save-file", say("saveFile"), () => this.#saveFile(app)));
    if (this.#file) parts.push(fileNote(say, this.#file.name));
    return parts;
  }

  /** @param {Page} app */
  async #saveFile(app) {
    const name = await app.saveAnswersFile?.().catch(() => null);
    this.#file = { name: name ?? null, until: performance.now() + FILE_MS };
    this.update(app);
    this.#box.scrollTop = this.#box.scrollHeight;
  }
}

/** @type {Banner | null} */
let banner = null;

/**
 * Shows what is to be said now; called with every change and four times a second.
 * @param {Page} app
 * @param {Client} client
 */
export function updateBanner(app, client) {
  watchEdges();
  banner ??= new Banner(client);
  banner.update(app);
}
