import assert from "node:assert/strict";
import { test } from "node:test";
import { SAMPLES, typingVerdict } from "../js/device/typing_rules.js";
import { NAMES } from "../js/words.js";

test("in every language nothing is said until the sample is whole", () => {
  for (const language of Object.keys(NAMES)) {
    const sample = SAMPLES[language];
    for (let end = 0; end < sample.length; end += 1) assert.equal(typingVerdict(sample.slice(0, end), language), null);
    assert.equal(typingVerdict(sample, language), "typedRight");
  }
});

test("each wrong keyboard gets its own advice", () => {
  const cases = [
    ["mr", " शिक्\u200dषक\u00a0 दिन. ", "typedRight"], ["hi", "शिक्षक दिवस।", "typedRight"], ["en", "My school quiz", "typedRight"],
    ["mr", "shikshak din", "typedLatin"], ["mr", "Mfkd<k ofv", "typedLatin"], ["mr", "शिक्षक din", "typedLatin"],
    ["hi", "f'k{kd fnol", "typedOldFont"], ["mr", "×¿ÖõÖÛú", "typedOldFont"], ["mr", "\u093fशक्षक", "typedSignFirst"],
    ["mr", "ेपगकेपोक", "typedOther"], ["en", "mz school quiy", "typedOther"], ["en", "सब", "typedDevanagari"],
    ["en", "MY SCHOOL QUIZ", "typedCapitals"],
  ];
  for (const [language, typed, verdict] of cases) assert.equal(typingVerdict(typed, language), verdict, typed);
});
