import assert from "node:assert/strict";
import { test } from "node:test";
import { isDeliveryAwaited, reconcile, whereLeft } from "../js/attempt/merge.js";
import { change } from "../js/attempt/outbox.js";

const give = (item, seq, option, epoch = 1) => change({ item, epoch, seq, response: { choice: option }, marked: false });
const mapOf = (...changes) => new Map(changes.map(({ answer }) => [answer.item, answer]));

test("what another node lacks is sent again as it was given", () => {
  const held = give(4, 7, 2);
  held.answer.held = "node";
  const { answers, rows } = reconcile(mapOf(held), [], [], { epoch: 2, continuous: true });
  assert.deepEqual(rows, [held.row]);
  assert.equal(answers[0].held, null);
});

test("what a node lacks is sent again even after another device had the attempt", () => {
  const held = give(4, 7, 2);
  assert.deepEqual(reconcile(mapOf(held), [], [], { epoch: 3, continuous: false }).rows, [held.row]);
});

test("a change that waits is not overwritten by what the node holds", () => {
  const waiting = give(4, 7, 2);
  const there = [{ item: 4, seq: 3, response: { choice: 1 }, marked: false }];
  assert.deepEqual(reconcile(mapOf(waiting), [waiting.row], there, { epoch: 1, continuous: true }), { answers: [], rows: [] });
});

test("after another device had the attempt the node is right", () => {
  const held = give(4, 7, 2);
  const there = [{ item: 4, seq: 3, response: { choice: 1 }, marked: true }, { item: 5, seq: 4, response: null, marked: true }];
  const { answers, rows } = reconcile(mapOf(held), [], there, { epoch: 3, continuous: false });
  assert.deepEqual(rows, []);
  assert.deepEqual(answers.map(({ item, seq, held: where }) => [item, seq, where]), [[4, 3, "node"], [5, 4, "node"]]);
});

test("what a node tells is marked as adopted until something is given here, and what was given here never is", () => {
  const [held, there] = [give(4, 7, 2), [{ item: 5, seq: 4, response: { choice: 1 }, marked: false }]];
  held.answer.held = "node";
  const told = [...there, { item: 4, seq: 7, response: { choice: 2 }, marked: false, delivered: true }];
  const { answers } = reconcile(mapOf(held), [], told, { epoch: 3, continuous: false });
  assert.deepEqual(answers.map(({ item, isAdopted = false }) => [item, isAdopted]), [[5, true], [4, false]]);
  assert.equal(give(5, 8, 1).answer.isAdopted, undefined);
});

test("what another device gave is brought to a node that lacks it under the stay that gave it", () => {
  const stay = { number: 1, device: 9 };
  const told = [{ item: 5, seq: 4, response: { choice: 1 }, marked: false, epoch: stay }];
  const [adopted] = reconcile(new Map(), [], told, { epoch: 2, continuous: false }).answers;
  const held = new Map([[5, adopted]]);
  assert.deepEqual(reconcile(held, [], told, { epoch: 2, continuous: true }), { answers: [], rows: [] });
  // After a failover: sent under the token of today, named as of then.
  const { answers, rows } = reconcile(held, [], [], { epoch: 3, continuous: true });
  assert.deepEqual(rows, [{ item: 5, epoch: 3, seq: 4, response: { choice: 1 }, marked: false, stay }]);
  assert.deepEqual([answers[0].held, answers[0].isAdopted], [null, true]);
  // A device that was left behind tells nothing of what came after it.
  assert.deepEqual(reconcile(held, [], [], { epoch: 0, continuous: false }).rows, []);
});

test("answers of devices that used the same seq are sent one after the other", () => {
  const told = (item, number) => ({ item, seq: 9, response: { choice: 1 }, marked: false, epoch: { number, device: number } });
  const [phones, tablets] = reconcile(new Map(), [], [told(4, 1), told(6, 2)], { epoch: 3, continuous: false }).answers;
  const own = give(5, 9, 1, 1);
  const answers = mapOf(own).set(4, phones).set(6, tablets);
  const sent = (rows) => reconcile(answers, rows, [], { epoch: 3, continuous: true }).rows.map(({ item }) => item);
  assert.deepEqual(sent([own.row]), [], "what waits would be lost");
  assert.equal(sent([]).length, 1);
});

test("what came late is told once more at its own place while there is time, by whichever device shows it", () => {
  const stay = { number: 1, device: 11 };
  const there = [{ item: 4, seq: 7, response: { choice: 2 }, marked: false, epoch: stay, late: true }];
  const again = { item: 4, epoch: 3, seq: 7, response: { choice: 2 }, marked: false, stay };
  for (const answers of [new Map(), mapOf(give(4, 7, 2))]) {
    assert.deepEqual(reconcile(answers, [], there, { epoch: 3, continuous: true, hasTime: true }).rows, [again]);
    assert.deepEqual(reconcile(answers, [], there, { epoch: 3, continuous: true }).rows, []);
  }
  // A change that waits is newer.
  const waiting = give(4, 8, 1, 3);
  assert.deepEqual(reconcile(mapOf(waiting), [waiting.row], there, { epoch: 3, continuous: true, hasTime: true }).rows, []);
});

test("the question that was answered last is the last of the latest stay", () => {
  const responses = [{ item: 4, seq: 9, epoch: { number: 1 } }, { item: 5, seq: 3, epoch: { number: 2 } }, { item: 6, seq: 2, epoch: { number: 2 } }];
  assert.equal(whereLeft(responses).lastItem, 5);
});

test("of two answers the later stay's is later, and within a stay the greater seq", () => {
  const there = (number, seq) => [{ item: 4, seq, response: { choice: 1 }, marked: false, epoch: { number, device: 9 } }];
  const own = give(4, 7, 2, 2);
  own.answer.held = "node";
  const after = (held) => reconcile(mapOf(own), [], held, { epoch: 3, continuous: false });
  assert.deepEqual(after(there(1, 9)).rows, [own.row], "its device uploaded late");
  assert.deepEqual(after(there(2, 6)).rows, [own.row]);
  assert.deepEqual(after(there(2, 8)).answers.map(({ seq, stay }) => [seq, stay.number]), [[8, 2]]);
  assert.deepEqual(after(there(3, 1)).answers.map(({ seq, stay }) => [seq, stay.number]), [[1, 3]]);
});

test("the same at both ends is nothing to do", () => {
  const held = give(4, 7, 2);
  held.answer.held = "node";
  const there = [{ item: 4, seq: 7, response: { choice: 2 }, marked: false }];
  assert.deepEqual(reconcile(mapOf(held), [], there, { epoch: 1, continuous: true }), { answers: [], rows: [] });
});

test("what the centre has is shown so, and stays so at a node that does not know it", () => {
  const held = give(4, 7, 2);
  held.answer.held = "district";
  const there = { item: 4, seq: 7, response: { choice: 2 }, marked: false, delivered: true };
  const stay = { epoch: 1, continuous: true };
  const { answers, rows } = reconcile(mapOf(held), [], [there], stay);
  assert.deepEqual([answers[0].held, rows], ["centre", []]);
  const delivered = { answer: answers[0] };
  assert.deepEqual(reconcile(mapOf(delivered), [], [{ ...there, delivered: false }], stay), { answers: [], rows: [] });
  // A node that lacks it gets it again: what it has must be what the candidate hands in.
  const again = reconcile(mapOf(delivered), [], [], stay);
  assert.deepEqual([again.answers[0].held, again.rows.length], ["centre", 1]);
});

test("a later change is not at the centre because an earlier one is", () => {
  const waiting = give(4, 8, 3);
  const there = [{ item: 4, seq: 7, response: { choice: 2 }, marked: false, delivered: true }];
  assert.deepEqual(reconcile(mapOf(waiting), [waiting.row], there, { epoch: 1, continuous: true }).answers, []);
});

test("the centre's word is awaited for what a node has, not for what waits here", () => {
  const [here, node, centre] = [give(1, 1, 1), give(2, 2, 1), give(3, 3, 1)];
  node.answer.held = "node";
  centre.answer.held = "centre";
  assert.equal(isDeliveryAwaited(mapOf(here, centre).values()), false);
  assert.equal(isDeliveryAwaited(mapOf(here, node).values()), true);
});

test("an answer that was refused after the end counts once a node holds it in time", () => {
  const same = { item: 1, seq: 2, response: { choice: 3 }, marked: false };
  const refused = new Map([[1, { ...same, epoch: 1, held: null, late: false, problem: "submitted" }]]);
  const problemIf = (late) =>
    reconcile(refused, [], [{ ...same, epoch: { number: 1, device: 11 }, late }], { epoch: 3, continuous: false }).answers[0].problem;
  assert.deepEqual([problemIf(true), problemIf(false)], ["submitted", null]);
});
