import assert from "node:assert/strict";
import { test } from "node:test";
import { draftOf, draftPlaces, keepDraft } from "../js/exam/drafts.js";

function attempt() {
  const kept = [];
  const record = {};
  return { record, kept, answers: new Map(), keep: async () => kept.push(JSON.stringify(record.drafts)) };
}

test("a draft is kept with the attempt until it is given or gone", async () => {
  const one = attempt();
  const places = [{ item: 9 }, { item: 4 }, { item: 7 }];
  assert.deepEqual([draftOf(one, 4), draftPlaces(one, places)], [null, []]);
  await keepDraft(one, 4, { typed: "too long" });
  await keepDraft(one, 4, { typed: "too long" });
  await keepDraft(one, 7, { parts: { 2: { response: { text: "a" } } } });
  assert.deepEqual(draftOf(one, 4), { typed: "too long" });
  assert.deepEqual(draftPlaces(one, places), [2, 3]);
  await keepDraft(one, 4, null);
  await keepDraft(one, 9, null);
  assert.deepEqual(draftPlaces(one, places), [3]);
  assert.equal(one.kept.length, 3, "what is kept already is not written again");
});

test("what a page of 0.8.0 kept of its typing counts until something is answered", async () => {
  const one = attempt();
  one.answers.set(4, { seq: 7 });
  await keepDraft(one, 4, { typed: "My sch", after: 7 });
  assert.equal(draftOf(one, 4).typed, "My sch");
  one.answers.set(4, { seq: 8 });
  assert.equal(draftOf(one, 4), null);
});

test("a draft that is being written counts as kept only when the disk has it", async () => {
  let finish;
  const one = { record: { drafts: { 4: { typed: "too long" } } }, keep: () => new Promise((resolve) => (finish = resolve)) };
  const order = [];
  const calls = [1, 2].map((call) => keepDraft(one, 4, null).then(() => order.push(call)));
  await new Promise(setImmediate);
  order.push("disk");
  finish();
  await Promise.all(calls);
  assert.deepEqual(order, ["disk", 1, 2]);
});
