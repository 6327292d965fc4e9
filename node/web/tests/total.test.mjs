import assert from "node:assert/strict";
import { test } from "node:test";
import { totalPause } from "../js/exam/total.js";

test("the total is asked for every second at first, and never less often than twice a minute", () => {
  assert.deepEqual([1, 15, 20, 45, 1_000].map(totalPause), [1_000, 1_000, 5_000, 30_000, 30_000]);
});
