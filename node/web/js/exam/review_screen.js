// The last look before handing in: counts, the way back to each question, and the one button that ends the exam.
import { STATES, answeredOf, counts, safetyCounts } from "../attempt/palette.js";
import { isCodeReplaced } from "../district/problems.js";
import { button, byId, focusHeading, h, setText, show } from "../dom.js";
import { hourOf } from "../lobby/rules.js";
import { confirmDialog } from "./confirm_dialog.js";
import { draftPlaces } from "./drafts.js";
import { bottomBar } from "./edges.js";
import { PaletteView, legendView, sectionName, shapeOf } from "./palette_view.js";
import { sectionsOf } from "./sections.js";
import { missingWords, stateWords, sumWords } from "./words.js";

/**
 * @import {ItemState} from "../attempt/palette.js"
 * @import {Player, Screen} from "./player.js"
 * @import {Item} from "../question/paper.js"
 */

/**
 * Shows the review.
 * @param {Player} player
 * @returns {Screen}
 */
export function showReview(player) {
  const screen = new ReviewScreen(player);
  show(...screen.elements);
  screen.update();
  screen.tellRefusal(player.attempt.refusal);
  return { changed: () => screen.update(), tick: () => screen.freeze() };
}

class ReviewScreen {
  #isHandingIn = false;

  /** @param {Player} player */
  constructor(player) {
    const { say, attempt, paper, places } = player;
    this.player = player;
    this.items = places.map((place) => place.item);
    this.seen = new Set(attempt.record.seen);
    const items = new Map(paper.items.map((item) => [item.no, item]));
    const sections = sectionsOf(items, places);
    this.legend = legendView(say);
    this.bySection = sections.length > 1 ? sections.map((section) => ({ section, row: h("tr", {}) })) : [];
    this.sum = h("p", { role: "status", class: "sum" });
    this.trouble = h("div", {});
    this.status = h("div", { role: "status" });
    const grouped = player.test ? sectionsOf(new Map(), places) : sections;
    this.palette = new PaletteView(player, { sections: grouped, heading: "h3", go: (position) => player.openItem(position) });
    const submit = () => (player.test ? this.#handIn() : this.dialog.open(this.#totals(), () => this.#handIn()));
    this.submit = button("submit", say(player.test ? "submitTest" : "submit"), submit, { class: "main" });
    this.back = button("back", say("back"), () => player.openItem(attempt.record.position));
    this.dialog = confirmDialog(say, { does: "submit", question: "submitSure", yes: "submitYes", no: "submitNo", main: "yes" });
    const drafts = draftPlaces(attempt, places).join(", ");
    this.drafts = drafts && say("reviewDrafts", { places: drafts });
    const missing = places.flatMap(({ item }, at) => {
      const words = missingWords(player, /** @type {Item} */ (items.get(item)), attempt.answers.get(item)?.response);
      return words ? [`${at + 1} (${words})`] : [];
    }).join(", ");
    this.missing = missing && say("reviewMissing", { places: missing });
    const { unheardSince } = attempt.record;
    this.takenOver = unheardSince ? say("reviewTakenOver", { time: hourOf(unheardSince) }) : "";
    this.open = h("p", { "data-open": true });
    this.marked = h("p", {});
    const warnings = [
      this.trouble, this.status, this.drafts && h("p", { class: "error" }, this.drafts), this.missing && h("p", { class: "notice" }, this.missing),
      this.takenOver && h("p", { class: "notice" }, this.takenOver),
    ];
    this.elements = player.test ? this.#ofTest(warnings) : [
      h("h1", {}, say("reviewTitle")), ...warnings, h("p", { class: "notice" }, say("reviewHint")),
      h("div", { "data-view": "review" }, this.legend.element), this.#table(), this.sum,
      h("h2", {}, say("reviewItems")), ...this.palette.elements,
      bottomBar(h("div", { class: "controls" }, this.submit, this.back)), this.dialog.element,
    ];
  }

  /**
   * A test asks once, on this screen. Its button is not where "Next" and "Finish" were, so one tap too many hands nothing in.
   * @param {(Node | string)[]} warnings
   */
  #ofTest(warnings) {
    const { say, test } = this.player;
    return [
      h("div", { class: "ending", "data-view": "review" }, h("h1", {}, say("submitAsk")), warnings, this.sum, this.open, this.marked,
        this.palette.elements, h("p", {}, say(test?.isUnsupervised ? "submitFinal" : "reviewHint")), this.submit),
      bottomBar(h("div", { class: "one-row" }, this.back)),
    ];
  }

  /** A test names the questions that are unanswered or marked, and offers only those. */
  #updateTest() {
    const { say, attempt: { answers } } = this.player;
    const where = (/** @type {(item: number) => unknown} */ isSo) => this.items.flatMap((item, at) => (isSo(item) ? [at + 1] : []));
    const [places, marked] = [where((item) => answers.get(item)?.response == null), where((item) => answers.get(item)?.marked)];
    setText(this.sum, say("answeredOf", { answered: this.items.length - places.length, count: this.items.length }));
    setText(this.open, places.length > 0 ? say("stillOpen", { places: places.join(", ") }) : "");
    setText(this.marked, marked.length > 0 ? `${say("marked")}: ${marked.join(", ")}` : "");
    this.open.classList.toggle("notice", places.length > 0);
    this.palette.buttons.forEach((each, at) => {
      /** @type {HTMLElement} */ (each.parentElement).hidden = !places.includes(at + 1) && !marked.includes(at + 1);
    });
  }

  /** How many questions of each section are in each state. */
  #table() {
    if (this.bySection.length === 0) return "";
    const { say } = this.player;
    const words = (/** @type {ItemState} */ state) => h("span", { class: "unseen" }, stateWords(say, state));
    const heads = STATES.map((state) => h("th", { scope: "col" }, shapeOf(state), words(state)));
    return h("div", { class: "wide-table", tabindex: "0", role: "region", "aria-label": say("sections") },
      h("table", {}, h("thead", {}, h("tr", {}, h("th", { scope: "col" }, say("section")), heads)),
        h("tbody", {}, this.bySection.map(({ row }) => row))));
  }

  /** @param {number[]} items */
  #countsOf(items) {
    return counts(items, this.player.attempt.answers, this.seen);
  }

  #totals() {
    const { say } = this.player;
    const count = this.items.length;
    const answered = answeredOf(this.#countsOf(this.items));
    const open = answered < count && say("submitOpen", { count: count - answered });
    return [open, say("submitTotals", { answered, count }), this.missing, this.drafts].filter(Boolean).join(" ");
  }

  /** Shows what is held now. */
  update() {
    const { player } = this;
    this.legend.update(this.#countsOf(this.items));
    this.palette.update(this.seen);
    for (const { section, row } of this.bySection) {
      const all = this.#countsOf(section.positions.map((position) => this.items[position]));
      const cells = STATES.map((state) => h("td", {}, String(all[state])));
      row.replaceChildren(h("th", { scope: "row" }, sectionName(player, section)), ...cells);
    }
    if (player.test) this.#updateTest();
    else setText(this.sum, sumWords(player.say, safetyCounts(player.attempt.answers.values())));
    player.showTrouble(this.trouble);
    this.freeze();
  }

  freeze() {
    const { attempt } = this.player;
    const focused = document.activeElement;
    this.back.disabled = attempt.isFrozen;
    this.submit.disabled = this.#isHandingIn || attempt.isElsewhere;
    if (focused?.matches(":disabled")) focusHeading(byId("main"));
  }

  /** Hands in. From the candidate's "yes" on the attempt is sealed, and goes on by itself until a receipt comes. */
  async #handIn() {
    const { player } = this;
    const { say, attempt } = player;
    if (this.#isHandingIn) return;
    this.#isHandingIn = true;
    this.freeze();
    this.status.replaceChildren(h("p", { class: "notice" }, say("submitting")));
    try {
      await attempt.submit();
    } catch (/** @type {any} */ problem) {
      if (!problem.slug) return player.fault(problem);
      this.tellRefusal(problem);
    }
    this.#isHandingIn = false;
    this.freeze();
    return undefined;
  }

  /**
   * What was sealed was opened again: the candidate must know why.
   * @param {any} problem
   */
  tellRefusal(problem) {
    // The sign-in form tells of a new access code.
    if (!problem || isCodeReplaced(problem)) return;
    const { say } = this.player;
    const detail = problem.slug === "digest-differs" ? say("digestDiffers") : this.player.explain(problem);
    this.status.replaceChildren(h("p", { class: "error" }, say("submitFailed", { detail })));
  }
}
