// What a browser has stored of a test on an earlier day opens only if a node lists it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { isLeftOpen, isLongOver, leaveUnlisted } from "../js/lobby/stored_visit.js";

const HOUR_MS = 3_600_000;

function visit(record, listed = []) {
  const settings = new Map([["active", { candidate: 5, sitting: { id: 7 } }]]);
  const storage = {
    setting: async (name) => settings.get(name),
    removeSettings: async (names) => names.forEach((name) => settings.delete(name)),
    attempt: async (key) => (key === "5/7" ? record : undefined),
  };
  return { storage, session: { candidate: { id: 5 }, signIn: { at: 0 }, sittings: listed.map((id) => ({ id })) } };
}

test("a stored visit ends six hours after its sign-in and its exam's time", async () => {
  // District time is 100 hours ahead of this device's clock, and the exam has three hours left.
  const running = { kept: { at: 102 * HOUR_MS, wall: 2 * HOUR_MS }, deadline: 105 * HOUR_MS };
  const overAt = (record, ...hours) => Promise.all(hours.map((hour) => isLongOver(visit(record), hour * HOUR_MS)));
  assert.deepEqual(await overAt(undefined, -100, 6, 7), [false, false, true]);
  assert.deepEqual(await overAt(running, 11, 12), [false, true]);
});

test("an open tab ends after six hours, but the wall clock alone ends no running exam", async () => {
  // The record was written again long after the exam's time, which ended in the second hour.
  const record = { kept: { at: 7 * HOUR_MS, wall: 7 * HOUR_MS }, deadline: 2 * HOUR_MS };
  const [lobby, receipt, running] = [null, { attempt: { isFrozen: true } }, { attempt: { isFrozen: false } }];
  const cases = [
    [receipt, 0, 7, 7, false],
    [receipt, 0, 9, 1, true],
    [running, 0, 9, 1, false],
    [running, 0, 9, 9, true],
    [lobby, 0, 9, 1, true],
    [lobby, 4, 9, 9, false],
  ];
  for (const [index, [room, used, wall, monotonic, ends]] of cases.entries()) {
    const open = { ...visit(record), room, usedAt: { wall: used * HOUR_MS, monotonic: used * HOUR_MS } };
    assert.equal(await isLeftOpen(open, { wall: wall * HOUR_MS, monotonic: monotonic * HOUR_MS }), ends, `case ${index}`);
  }
});

test("a sign-in does not go on with an exam that the node has not listed", async () => {
  for (const [listed, goesOn] of [[[7, 8], true], [[8], false]]) {
    const signedIn = visit({}, listed);
    await leaveUnlisted(signedIn);
    assert.equal(Boolean(await signedIn.storage.setting("active")), goesOn);
  }
});
