// On one PC, no text of the exam page or the portal speaks of an admit card or a board.
import assert from "node:assert/strict";
import { readFileSync, readdirSync } from "node:fs";
import { test } from "node:test";
import { reworded } from "../js/words.js";

const read = (url) => JSON.parse(readFileSync(url, "utf8"));
const OWN = read(new URL("../class_words.json", import.meta.url));
const GONE = { en: /admit card|\bboard\b|main server/iu, mr: /प्रवेशपत्र|मंडळ/u, hi: /प्रवेश पत्र|मंडल|(?<!की)बोर्ड/u, ur: /ایڈمٹ|(?<!کی )بورڈ/u };

for (const [language, gone] of Object.entries(GONE)) {
  test(`a class reads its own words in ${language}`, () => {
    const folders = ["..", "../../../coordinator/portal/page"].map((root) => new URL(`${root}/locales/${language}/`, import.meta.url));
    const before = Object.assign({}, ...folders.flatMap((folder) => readdirSync(folder).map((name) => read(new URL(name, folder)))));
    const after = reworded(before, OWN[language]);
    // The receipt of a class has no line of servers.
    assert.deepEqual(Object.keys(after).filter((name) => name !== "atCentre" && gone.test(after[name])), []);
    assert.deepEqual(Object.keys(OWN[language].texts).filter((name) => name in before), Object.keys(OWN.en.texts));
    assert.equal(after.keyboardNeeded, before.keyboardNeeded);
  });
}
