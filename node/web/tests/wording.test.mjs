// No text of a test speaks of an admit card, a board or a hall, and none of an unsupervised test of an invigilator or a raised hand.
import assert from "node:assert/strict";
import { readFileSync, readdirSync } from "node:fs";
import { test } from "node:test";
import { worded } from "../js/wording.js";
import { reworded, speaker, textsOf } from "../js/words.js";

const read = (path) => JSON.parse(readFileSync(new URL(`../${path}`, import.meta.url), "utf8"));
const GONE = {
  en: [/admit card|\bboard\b|\bhall\b/iu, /invigilator|your hand/iu],
  mr: [/प्रवेशपत्र|मंडळ|कक्ष/u, /पर्यवेक्षक|हात वर/u],
  hi: [/प्रवेश पत्र|मंडल|(?<!की)बोर्ड|कक्ष(?!ा)/u, /निरीक्षक|हाथ/u],
  ur: [/ایڈمٹ|(?<!کی )بورڈ|ہال/u, /نگراں|ہاتھ/u],
};

for (const [language, [inAnyTest, unsupervised]] of Object.entries(GONE)) {
  test(`a test has its own words in ${language}`, () => {
    const areas = readdirSync(new URL(`../locales/${language}/`, import.meta.url));
    const words = Object.assign({}, ...areas.map((area) => read(`locales/${language}/${area}`)));
    const own = read("test_words.json")[language];
    const say = speaker(words);
    textsOf.set(say, { words, rewordings: [read("class_words.json")[language], own.test, own.unsupervised] });
    const having = (wording, pattern) => Object.keys(words).filter((name) => pattern.test(worded(say, wording)(name)));
    assert.deepEqual([...having("test", inAnyTest), ...having("unsupervised", inAnyTest), ...having("unsupervised", unsupervised)], []);
    assert.ok(having("test", unsupervised).includes("unlockNeeded"), "a supervised test keeps its invigilator");
    assert.equal(worded(say, "board"), say);
    for (const layer of ["test", "unsupervised"]) {
      assert.deepEqual(Object.keys(own[layer].texts).filter((name) => name in words), Object.keys(read("test_words.json").en[layer].texts));
    }
  });
}

test("the longest phrase counts, because the build sorts them", () => {
  const phrases = { exam: "test", examiner: "examiner" };
  assert.deepEqual(reworded({ ask: "Ask the examiner about the exam." }, { phrases, texts: {} }), { ask: "Ask the examiner about the test." });
});
