// Words that no page may show, because Pariksha has another word for the same thing, and the raw forms that a lecturer must not meet.
// The glossary is in docs/README.md.

/** Each retired word, and what to write in its place. */
const RETIRED = [
  [/(?<!\bexam\s)\bcentres?\b/giu, "main server, or exam centre"],
  [/\b(cluster|coordinator)s?\b/giu, "main server"],
  [/\bnodes?\b/giu, "exam server"],
  [/\b(venue|site)s?\b/giu, "exam centre"],
  [/\b(rosters?|batch(es)?)\b/giu, "list of applicants"],
  // A board may give roll numbers beside the application numbers.
  [/(?<!\bseparate\s)\broll\s(numbers?|no)\b/giu, "application number"],
  [/\bitems?\b/giu, "question"],
  [/\bpapers?( \S+)?:? (is |are |was )?(not )?(approved|open|opens|opened)\b|\b(approves?|opens?) (the|a|its) paper\b/giu, "released"],
  [/\b(sitting|round)s?( \d+)? (is |are |was |has |have )?(closes|closed)\b/giu, "ends"],
  [/(?<!\bkey\s)\bcorrections?\b/giu, "key correction, revised result, or change of details"],
  [/(?<!\bexam\s)\bsticks?\b/giu, "exam stick, or USB drive"],
];

/** Gives each match of some patterns in a text, with its surroundings and the advice. */
const matches = (patterns, text) => patterns.flatMap(([pattern, better]) => [...text.matchAll(pattern)].map(({ 0: word, index }) => {
  const around = text.slice(Math.max(0, index - 40), index + word.length + 40).replaceAll(/\s+/gu, " ");
  return `"${word}" in "${around}": write ${better}`;
}));

export const retiredIn = (text) => matches(RETIRED, text);

/** The same for all that a page can show or read out, folded parts included. Commands and file names in `<code>` keep their words,
 * and so does the part of the new exam's form that is for a class. */
export async function retiredOn(page) {
  return retiredIn(await page.evaluate(() => {
    const attributes = ["aria-label", "alt", "title", "placeholder", "label", "data-hint"];
    const read = (node) => {
      if (node instanceof Text) return node.data.replaceAll(/\s+/gu, " ");
      if (!(node instanceof Element) || node.matches("script, style, code, [data-when='contents now']")) return "";
      const text = [...attributes.map((name) => node.getAttribute(name)?.concat(" | ")), ...Array.from(node.childNodes, read)].join("");
      return node.matches("b, i, em, strong, bdi") ? text : ` | ${text} | `;
    };
    return read(document.documentElement).replaceAll(/( +\|)+/gu, " |");
  }));
}

/** Each form that only the command line and JSON should have, and what a lecturer reads in its place. */
const RAW = [
  [/\b\d+v\d+\b/gu, "the paper's title"],
  [/(?<!\bno )\bsitting \d+\b/giu, "the batch's title"],
  [/\b\d+[hms]\b/gu, "the length in words"],
  [/\bCampus\b/gu, "nothing, on one PC"],
  [/\b(not-qualified|not-received|not-begun|handed-in|under-way|marks-down|percent-nearest|in-time-only|as-scored)\b/giu, "words"],
  [/(?<![\d.])\d+\.\d{3,}(?!\.?\d)/gu, "a rounded figure"],
];

/**
 * Gives each raw form in the text of a page, folded parts included. Commands and file names in `<code>` keep theirs.
 * @param {string} html
 * @returns {string[]}
 */
export const rawIn = (html) => matches(RAW, html.replaceAll(/<(script|style|code|textarea)\b.*?<\/\1>/gsu, " ").replaceAll(/(\s*<[^>]*>)+\s*/gu, " | "));
