// `paper check` is held to the same cases: coordinator/content/import/src/question/check/spoken.rs.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { isRich } from "../js/question/fields.js";
import { oneLine } from "../js/question/kinds/one_line.js";
import { spoken } from "../js/question/kinds/spoken.js";
import { sectionTitle } from "../js/question/section_title.js";
import { voiceOf } from "../js/question/voice.js";

const CASES = JSON.parse(readFileSync(new URL("spoken.json", import.meta.url), "utf8"));

test("formulas have words in each language, and a writing in one line", () => {
  for (const { content, line, ...words } of CASES) {
    for (const [language, said] of Object.entries(words)) assert.equal(spoken(content, language), said);
    assert.equal(spoken(content, "ur"), words.en);
    if (line) assert.equal(oneLine(content, "en"), line);
  }
});

test("what sounds different in English does so in Hindi and Marathi", () => {
  const signs = [..."+-±×·÷=≠<>≤≥()!|"].map((sign) => [{ tag: "math", content: [sign] }]);
  const all = [...CASES.map(({ content }) => content), ...signs];
  const firstAlike = (language) => all.map((content) => spoken(content, language)).map((said, _, list) => list.indexOf(said));
  for (const language of ["hi", "mr"]) assert.deepEqual(firstAlike(language), firstAlike("en"));
});

test("a plain paper with a power is shown by the modules that have words for it", () => {
  const paper = (text) => ({ items: [{ stem: { en: "Which?" }, kind: { choice: [{ id: 1, text: { mr: text } }] } }] });
  assert.deepEqual(["102", "10²", "10₂", "√2"].map((text) => isRich(paper(text))), [false, true, true, true]);
});

test("Devanagari in an English paper gets a voice that can read it", () => {
  assert.deepEqual(["गोदावरी", "Godavari", "What does नदी mean?"].map((text) => voiceOf("en", text)), ["mr", "en", "en"]);
  assert.equal(voiceOf("hi", "गोदावरी"), "hi");
});

test("a section has its translation where there is one", () => {
  const heading = { tag: "h2", attributes: { section: "Sums" }, content: ["गणित"] };
  const paper = { languages: ["en", "hi", "mr"], stimuli: [{ mr: ["उतारा"] }, { mr: [heading] }] };
  assert.deepEqual(sectionTitle(paper, "Sums", "mr"), { text: "गणित", lang: "mr" });
  assert.deepEqual(sectionTitle(paper, "Sums", "hi"), { text: "Sums", lang: "en" });
  assert.deepEqual(sectionTitle(paper, "Maps", "mr"), { text: "Maps", lang: "en" });
});
