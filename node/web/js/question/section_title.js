// What a section is called. Its translations are a heading among the paper's shared texts: protocol/src/paper/section_names.rs.
import { voiceOf } from "./voice.js";

/**
 * The name in the language asked for, else the section's own.
 * @param {Pick<import("./paper.js").Paper, "languages" | "stimuli">} paper
 * @param {string} section
 * @param {string} language
 * @returns {{text: string, lang: string}}
 */
export function sectionTitle({ languages, stimuli = [] }, section, language) {
  for (const flow of stimuli) {
    const heading = flow[language]?.[0];
    if (typeof heading === "object" && heading.attributes?.section === section) return { text: String(heading.content), lang: language };
  }
  return { text: section, lang: voiceOf(languages[0], section) };
}
