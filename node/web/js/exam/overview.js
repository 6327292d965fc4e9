// What stands beside the question: whose exam it is, where the answers are in sum, the palette and its legend. On a narrow screen the palette
// is folded behind a button, so that the question comes first.
import { answeredOf, counts, safetyCounts } from "../attempt/palette.js";
import { button, h, setText } from "../dom.js";
import { PaletteView, legendView } from "./palette_view.js";
import { sumWords } from "./words.js";

export class Overview {
  /**
   * @param {import("./player.js").Player} player
   * @param {object} how
   * @param {import("./sections.js").Section[]} how.sections
   * @param {(position: number) => void} how.go
   * @param {(reading: import("./reading_screen.js").Reading) => void} how.read
   */
  constructor(player, { sections, go, read }) {
    const { say } = player;
    this.player = player;
    this.items = player.places.map((place) => place.item);
    this.palette = new PaletteView(player, { sections, heading: "h3", go });
    this.legend = legendView(say);
    this.sum = h("p", { class: "sum" });
    /** @type {HTMLButtonElement} */
    this.fold = h("button", {
      type: "button", class: "fold", "data-do": "palette", "aria-expanded": "false", "aria-controls": "palette",
      click: () => this.#open(this.fold.getAttribute("aria-expanded") !== "true"),
    });
    this.panel = h("div", { id: "palette", class: "panel" }, this.palette.elements, this.legend.element);
    const readings = h("div", { class: "readings" },
      button("read-paper", say("wholePaper"), () => read("paper")),
      button("read-instructions", say("instructions"), () => read("instructions")));
    this.element = h("nav", { "aria-labelledby": "palette-title" }, player.who?.(), readings,
      h("h2", { id: "palette-title" }, say("palette")), this.sum, this.fold, this.panel);
  }

  /** @param {boolean} isOpen */
  #open(isOpen) {
    this.fold.setAttribute("aria-expanded", String(isOpen));
    this.panel.classList.toggle("open", isOpen);
  }

  /** A question was chosen: it is what is looked at now. */
  close() {
    this.#open(false);
  }

  /**
   * Shows what is held now.
   * @param {Set<number>} seen
   * @param {number} position
   * @param {Map<number, import("../attempt/palette.js").HeldAnswer>} answers
   */
  update(seen, position, answers) {
    const { say } = this.player;
    const all = counts(this.items, answers, seen);
    this.palette.update(seen, position, answers);
    this.legend.update(all);
    setText(this.fold, say("allQuestions", { answered: answeredOf(all), count: this.items.length }));
    const sum = safetyCounts(answers.values());
    setText(this.sum, sumWords(say, sum));
    this.sum.dataset.device = String(sum.waiting);
  }
}
