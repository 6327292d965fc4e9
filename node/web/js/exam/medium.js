// In which language a candidate reads the questions. Pure.

/** @typedef {Pick<import("./player.js").Player, "medium" | "language" | "paper" | "attempt">} Reader */

/**
 * The registration's medium, if the paper has it.
 * @param {Reader} reader
 */
export const mediumOf = ({ medium, paper }) => paper.languages.find((language) => language === medium);

/**
 * The language in which questions open: the candidate's choice for all of them, else their medium, else the page's.
 * @param {Reader} reader
 */
export const openingLanguage = (reader) => reader.attempt.record.language ?? mediumOf(reader) ?? reader.language;

/**
 * @param {Reader} reader
 * @param {number} item
 */
export const itemLanguage = (reader, item) => reader.attempt.record.views?.[item] ?? openingLanguage(reader);
