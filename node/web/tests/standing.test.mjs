import assert from "node:assert/strict";
import { test } from "node:test";
import { afterLeaving, standingOf } from "../js/lobby/standing.js";

const MINUTE = 60_000;
const SITTING = { state: "waiting", opens: 0, closes: 90 * MINUTE, duration_ms: 60 * MINUTE, released: true, sealed: {} };

/** The line at a minute, with the minutes that it promises and the minute that it names. */
function at(minute, more = {}) {
  const { line, count, at: named } = standingOf({ ...SITTING, ...more }, { now: minute * MINUTE, isTimeUnsure: false });
  return [line, count, named / MINUTE].filter((each) => each !== undefined && !Number.isNaN(each));
}

test("the line follows the clock, whatever the node said last", () => {
  assert.deepEqual(at(-1), ["lineOpens", 60, 0]);
  assert.deepEqual(at(0), ["lineBegin", 60, 60]);
  assert.deepEqual(at(30), ["lineBegin", 60, 90]);
  assert.deepEqual(at(30.25), ["lineLate", 59, 90]);
  assert.deepEqual(at(78), ["lineLate", 12, 90]);
  assert.deepEqual(at(89.5), ["lineLast", 0, 90]);
  assert.deepEqual(at(90), ["lineOver"]);
});

test("extra time is added, also past the close, but opens no closed exam", () => {
  const extra = { extra_ms: 20 * MINUTE };
  assert.deepEqual(at(4, extra), ["lineBegin", 80, 84]);
  assert.deepEqual(at(89, extra), ["lineLate", 21, 110]);
  assert.deepEqual(at(90, extra), ["lineOver"]);
});

test("a window that is shorter than the exam promises only itself", () => {
  assert.deepEqual(at(-5, { closes: 45 * MINUTE }), ["lineOpens", 45, 0]);
});

test("nobody is told to begin without a paper, or without the time", () => {
  assert.equal(at(1, { released: false })[0], "lineUnreleased");
  assert.equal(at(1, { sealed: null })[0], "lineNoPaper");
  assert.deepEqual(at(91, { released: false }), ["lineOver"]);
  assert.equal(standingOf(SITTING, { now: null, isTimeUnsure: false }).line, "lineUnknown");
  assert.equal(standingOf(SITTING, { now: 500 * MINUTE, isTimeUnsure: true }).line, "lineClock");
});

test("an exam that was begun can be continued after the close", () => {
  assert.deepEqual(at(95, { state: "started", deadline: 100 * MINUTE }), ["lineRunning", 100]);
  assert.deepEqual(at(101, { state: "started", deadline: 100 * MINUTE }), ["begun"]);
  assert.deepEqual(at(1, { state: "withdrawn" }), ["withdrawn"]);
});

test("who leaves a running exam is led back to it, also after the close", () => {
  assert.deepEqual(at(95, afterLeaving(SITTING, { deadline: 110 * MINUTE })), ["lineRunning", 110]);
  assert.deepEqual(at(20, afterLeaving(SITTING, { deadline: 60 * MINUTE, submitted: {} })), ["handedIn"]);
});
