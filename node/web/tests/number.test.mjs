import assert from "node:assert/strict";
import { test } from "node:test";
import { number, understoodAs } from "../js/question/number.js";

test("a number is taken as people write it", () => {
  for (const [typed, meant] of [
    ["12,5", "12.5"], ["१२,५", "12.5"], [",5", ".5"], ["0,500", "0.500"], ["1234,567", "1234.567"], ["12,", "12."], ["- 7", "-7"],
    ["1,00,000", "100000"], ["1,234,567", "1234567"], ["12,34,567.25", "1234567.25"], ["1 000", "1000"], ["1\u00a000 000", "100000"],
    ["10 000,5", "10000.5"], ["−1,234.5", "-1234.5"], ["12,500", "12500"], ["-१००,०००", "-100000"], ["१,००,०००", "100000"], ["007", "007"],
  ]) assert.deepEqual(number(typed), { response: { number: meant } }, typed);
});

test("what means none is none", () => {
  for (const typed of ["12 5", "1,2,3", "1.2.3", "1.234,5", "12,50,00", "0,123,456", "5 km", "1/2", "½", "12%", "--1", "1-2", ",", "- "]) {
    assert.deepEqual(number(typed), { invalid: true }, typed);
  }
});

test("a point that could separate thousands is explained", () => {
  const shown = (typed) => understoodAs(typed, number(typed).response.number, (name, values) => `${name} ${values.number}`);
  assert.deepEqual(number("10.000").response, { number: "10.000" });
  assert.deepEqual(["10.000", "-1.500", "12.345"].map(shown), ["numberWithPoint 10", "numberWithPoint -1.5", "numberWithPoint 12.345"]);
  assert.deepEqual(["0.125", "10.5", "1234.567", "10,000"].map(shown), ["", "", "", "numberAs 10000"]);
});
