// The instructions with which a paper opens. They are among its shared texts: protocol/src/paper/instructions.rs.
import { h } from "../dom.js";

/**
 * Their element, in the language asked for or else in another of the paper's. Most papers have none.
 * @param {Pick<import("./paper.js").Paper, "languages" | "stimuli">} paper
 * @param {string} language
 */
export function paperInstructions({ languages, stimuli = [] }, language) {
  for (const lang of [language, ...languages]) {
    for (const { [lang]: [own] = [] } of stimuli) {
      if (typeof own === "object" && own.attributes?.instructions) return h("p", { class: "card opening", lang, dir: "auto" }, String(own.content));
    }
  }
  return "";
}
