// A sign-in or sign-out on any page ends the sessions of everybody else in the browser.
import assert from "node:assert/strict";
import { beforeEach, test } from "node:test";
import { isEnded, noteSignIn, noteSignOut } from "../js/device/last_sign_in.js";

const stored = new Map();
globalThis.localStorage = { getItem: (name) => stored.get(name) ?? null, setItem: (name, value) => stored.set(name, value) };
beforeEach(() => stored.clear());

const signsIn = async (number) => ({ signIn: await noteSignIn(number, "ABCDEFGHJKLMNPQR") });

test("a sign-in ends the sessions of others and not the same person's, and a sign-out ends all", async () => {
  const sessions = [{}, await signsIn(100_001), await signsIn(100_002), await signsIn(100_002)];
  assert.deepEqual(sessions.map(isEnded), [true, true, false, false]);
  noteSignOut();
  assert.ok(sessions.every(isEnded));
});

test("a session goes on if its own note was lost, or if it is from before there were notes", async () => {
  assert.equal(isEnded({}), false);
  noteSignOut();
  const before = [...stored];
  const session = await signsIn(100_001);
  for (const [name, value] of before) stored.set(name, value);
  assert.equal(isEnded(session), false);
});
