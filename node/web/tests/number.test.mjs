import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { COMMA_LANGUAGES, number, signOf, understoodAs } from "../js/question/number.js";

const vectors = JSON.parse(readFileSync(new URL("numbers.json", import.meta.url), "utf8"));

test("a number is read as the importer reads a key", () => {
  assert.equal(COMMA_LANGUAGES, vectors.comma_languages);
  for (const [typed, ...meant] of vectors.typed_english_german) {
    const read = ["en", "de"].map((language) => number(typed, signOf(language)));
    assert.deepEqual(read, meant.map((one) => (one === null ? { invalid: true } : { response: { number: one } })), typed);
  }
});

test("the other reading of a number is named", () => {
  const say = (name, values) => [name, ...Object.values(values)].join(" ");
  const shown = (sign) => (typed) => understoodAs(typed, number(typed, sign).response.number, say, sign);
  assert.deepEqual(["10.000", "3,142", "-1.500"].map(shown(".")), ["numberOr 10 10000", "numberOr 3142 3.142", "numberOr -1.5 -1500"]);
  assert.deepEqual(["0.125", "1234.567", "0,125", "1,00,000"].map(shown(".")), ["", "", "numberAs 0.125", "numberAs 100000"]);
  assert.deepEqual(["2.500", "2,5", "2.5"].map(shown(",")), ["numberOr 2500 2,5", "", "numberAs 2,5"]);
});
