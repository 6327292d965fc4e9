import assert from "node:assert/strict";
import { test } from "node:test";
import { unreachable } from "../js/district/problems.js";
import { Reach } from "../js/district/reach.js";

const LATER = () => performance.now() + 60_000;

/** Nodes, the one in use first, of which those in `up` answer. */
function hall(bases, up) {
  const asked = [];
  const look = (base) => () => {
    asked.push(base);
    return up.has(base) ? Promise.resolve() : Promise.reject(unreachable());
  };
  return { asked, reach: new Reach({ each: () => bases.map((base) => ({ base, look: look(base) })) }) };
}

test("a node that never answered is named, also while the page tries to use it", async () => {
  for (const bases of [["one", "two"], ["two", "one"]]) {
    const up = new Set(["one"]);
    const { reach, asked } = hall(bases, up);
    await reach.look();
    assert.deepEqual(reach.missing, ["two"]);
    up.add("two");
    await reach.look(LATER());
    assert.deepEqual(reach.missing, []);
    asked.length = 0;
    await reach.look(LATER());
    assert.deepEqual(asked, []);
  }
});

test("without a network no node is named, and the look is made up for", async () => {
  const up = new Set();
  const { reach } = hall(["one", "two"], up);
  await reach.look();
  assert.deepEqual(reach.missing, []);
  up.add("one");
  await reach.look(LATER());
  assert.deepEqual(reach.missing, ["two"]);
});
