// What a candidate left at a device while somebody else may sit there: sent under its own tokens, and nothing besides.
import assert from "node:assert/strict";
import { test } from "node:test";
import { LeftAttempt } from "../js/attempt/left_attempt.js";
import { Connection } from "../js/district/connection.js";
import { Problem } from "../js/district/problems.js";
import { DistrictClock } from "../js/district/timer.js";
import { LeftAnswers } from "../js/lobby/left_answers.js";
import { areOthers } from "../js/lobby/find_left_answers.js";
import { leftWords } from "../js/lobby/left_note.js";
import { Disk, Node } from "./district.mjs";

const SITTING = 7;
const ROWS = [1, 2].map((item) => ({ item, epoch: 1, seq: item, response: { choice: 2 }, marked: false, given: 5_000 + item }));

/** A disk with two answers that wait, and a node that began the attempt. */
async function left(record = {}) {
  const [storage, node] = [new Disk(), new Node("one")];
  node.answer(`sittings/${SITTING}/start`, "s", {});
  await storage.keepAttempt(`1/${SITTING}`, {
    candidate: 1, sitting: SITTING, epoch: { number: 1, device: 11 }, tokens: { 1: "t1" }, seen: [], position: 0, view: "item", ...record,
  });
  await storage.change(`1/${SITTING}`, { rows: ROWS, answers: ROWS.map((row) => ({ ...row, held: null, late: false, problem: null })) });
  const asked = [];
  const client = {
    connection: new Connection(), moveOn: () => true, patienceLeft: () => 5, each: () => [{ json: async () => ({}) }],
    json: async (_method, path, { token, body }) => {
      asked.push({ path, token, body });
      await new Promise((resolve) => setTimeout(resolve, 1));
      return structuredClone(await node.answer(path, token, body));
    },
  };
  const parts = { storage, client, clock: new DistrictClock(), session: { token: "", candidate: { id: 1 } } };
  const attempt = /** @type {LeftAttempt} */ (await LeftAttempt.kept(parts, SITTING));
  return { attempt, node, asked, storage };
}

test("what was left is sent as it was given, under its own token and without a start", async () => {
  const { attempt, node, asked, storage } = await left();
  assert.equal(attempt.count, 2);
  assert.equal(await attempt.send(), true);
  assert.deepEqual([...node.held.keys()], [1, 2]);
  assert.deepEqual(asked.map(({ path, token }) => [path, token]), [["attempt/responses", "t1"]]);
  assert.deepEqual(asked[0].body.responses.map(({ given }) => given), [5_001, 5_002]);
  assert.deepEqual(await storage.rows(), []);
  assert.equal(await attempt.isDone(), false, "the candidate may come back");
  node.log.push({ submission: "ab" });
  assert.equal(await attempt.isDone(), true);
});

test("with more time what came late is told again, and what was confirmed is handed in, though nobody sits there", async () => {
  const { attempt, node, asked } = await left({ sealedAt: 1, submission: "ab" });
  const rows = await attempt.storage.rows();
  const answers = rows.map((row) => ({ ...row, held: "node", late: true, problem: null }));
  await attempt.storage.change(attempt.key, { answers, remove: rows.map(({ seq }) => seq) });
  attempt.record.submitted = { submitted_at: 1, receipt: { receipt: { by: "deadline" } } };
  await attempt.keep();
  const again = async () => /** @type {LeftAttempt} */ (await LeftAttempt.kept(attempt, SITTING));
  const late = answers.map(({ item, seq, response, marked }) => ({ item, seq, response, marked, late: true, epoch: { number: 1, device: 11 } }));
  const told = { epoch: { number: 1, device: 11 }, deadline: 9_000_000_000_000, responses: late };
  const { answer } = node;
  node.answer = () => ({ ...told, submitted: attempt.record.submitted });
  const waiting = await again();
  assert.deepEqual([await waiting.isDone(), waiting.hasUnsent], [false, false], "more time may still be given");
  node.answer = () => ({ ...told, submitted: null });
  const opened = await again();
  assert.equal(await opened.isDone(), false);
  assert.equal(opened.count, 2);
  node.answer = answer;
  asked.length = 0;
  assert.equal(await opened.send(), true);
  assert.deepEqual(asked.map(({ path }) => path), ["attempt/responses", "attempt/submit"]);
  assert.equal(node.submitted.submission, "ab");
});

test("an attempt that nobody can prove any more keeps its answers and its token", async () => {
  for (const record of [{}, { tokens: {}, proof: "t1" }]) {
    const { attempt, node, asked, storage } = await left(record);
    node.answer = () => {
      throw new Problem({ slug: "token-expired", status: 401 });
    };
    assert.equal(await attempt.send(), false);
    assert.equal(attempt.isRefused, true);
    assert.deepEqual(asked.map(({ path, token }) => [path, token]), [["attempt/responses", "t1"]]);
    assert.equal((await storage.rows()).length, 2);
    assert.equal(attempt.record.tokens[1], "t1", "an import still takes it");
  }
});

test("a submission that was on its way is handed in", async () => {
  const { attempt, node } = await left({ sealedAt: 1, submission: "ab" });
  assert.equal(await attempt.send(), true);
  assert.equal(node.submitted.submission, "ab");
});

test("after a new access code the attempt stays, so that its candidate can go on here", async () => {
  const { attempt, node } = await left();
  assert.equal(await attempt.send(), true);
  node.answer = () => Promise.reject(new Problem({ slug: "token-invalid", status: 401, body: { code_replaced: true } }));
  assert.equal(await attempt.isDone(), false);
});

test("only who said that it is them sends for themselves", () => {
  const visit = { isConfirmed: true, session: { candidate: { id: 1 } } };
  const isLeft = (page, candidate) => areOthers(page)({ candidate });
  assert.deepEqual([isLeft({ visit }, 1), isLeft({ visit }, 2), isLeft({ visit: null }, 1)], [false, true, true]);
  assert.equal(isLeft({ visit: { ...visit, isConfirmed: false } }, 1), true);
});

test("the sign-in form says whose answers are left, as far as the device knows", () => {
  const say = (name, values = {}) => [name, ...Object.values(values)].join("|");
  assert.equal(leftWords(say, { count: 2, record: { name: "Asha", roll: "PUN-1", candidate: 1 } }), "leftMany|Asha · PUN-1|2");
  assert.equal(leftWords(say, { count: 1, record: { candidate: 1 } }), "leftOne|candidateNumber 1|1");
  assert.equal(leftWords(say, { count: 0, record: { name: "Asha", candidate: 1 } }), "leftSubmission|Asha");
});

/** A page at whose device somebody left an attempt, and the requests that it makes. */
function pageWith(disk, told) {
  const [asked, heartbeats] = [[], []];
  globalThis.location = { origin: "https://node" };
  globalThis.fetch = async (url, { headers, body } = {}) => {
    const { pathname } = new URL(url);
    // After a failure, the page would ask for its files for ever.
    if (!pathname.startsWith("/api/")) return new Promise(() => {});
    if (pathname.endsWith("/heartbeat")) heartbeats.push([JSON.parse(body).unsent, headers.Authorization]);
    else asked.push([pathname, headers.Authorization]);
    return Response.json(pathname.endsWith("/responses") ? { acknowledged: ROWS.map(({ item, seq }) => ({ item, seq })), epoch_current: true } : told);
  };
  const storage = { attempts: async () => structuredClone([...disk.attempts.values()]), setting: async () => undefined };
  for (const name of ["attempt", "keepAttempt", "answers", "rows", "change", "forgetAttempt"]) storage[name] = (...given) => disk[name](...given);
  return { asked, heartbeats, page: { storage, visit: null, isWriter: true, say: (name) => name, changed: () => {} } };
}

async function until(isSo) {
  for (let tries = 0; tries < 500 && !isSo(); tries += 1) await new Promise((resolve) => setTimeout(resolve, 5));
  assert.ok(isSo());
}

test("what was left is sent and then forgotten once its exam is over", async () => {
  const { storage: disk } = await left();
  const { asked, heartbeats, page } = pageWith(disk, { epoch: { number: 1, device: 11 }, submitted: { reference: "AB" } });
  const held = new LeftAnswers(page);
  held.run();
  await until(() => disk.attempts.size === 0);
  assert.deepEqual(asked, [["/api/v1/attempt/responses", "Bearer t1"], ["/api/v1/attempt", "Bearer t1"]]);
  await until(() => heartbeats.length === 2);
  assert.deepEqual(heartbeats, [[2, "Bearer t1"], [0, "Bearer t1"]]);
  assert.deepEqual(held.waiting, []);
});

test("what the district refused stays until the invigilator knows", async () => {
  const { storage: disk } = await left();
  await disk.change("", { remove: [1, 2], answers: [{ ...ROWS[0], held: null, late: false, problem: "submitted" }] });
  const { page } = pageWith(disk, { epoch: { number: 2, device: 22 }, submitted: { reference: "AB" } });
  let changes = 0;
  page.changed = () => (changes += 1);
  const held = new LeftAnswers(page);
  held.run();
  // Before and after its turn.
  await until(() => changes === 2);
  assert.deepEqual([disk.attempts.size, held.waiting.map(({ unreportedCount }) => unreportedCount)], [1, [1]]);
  held.reported(held.waiting[0]);
  await until(() => disk.attempts.size === 0);
  assert.deepEqual(held.waiting, []);
});

test("what went on at another device is forgotten, and what goes on here stays", async () => {
  for (const [device, stays] of [[22, 0], [11, 1]]) {
    const { storage: disk } = await left();
    const { asked, page } = pageWith(disk, { epoch: { number: 2, device }, submitted: null });
    const held = new LeftAnswers(page);
    held.run();
    await until(() => asked.length === 2);
    await until(() => disk.attempts.size === stays);
    // Nobody looks any more.
    page.isWriter = false;
    held.run();
  }
});

test("who comes back sends for themselves", async () => {
  const { storage: disk } = await left();
  const { asked, page } = pageWith(disk, {});
  const { fetch } = globalThis;
  globalThis.fetch = () => new Promise(() => {});
  const held = new LeftAnswers(page);
  held.run();
  await until(() => held.waiting.length === 1);
  page.visit = { isConfirmed: true, session: { candidate: { id: 1 } } };
  await held.giveWay(1);
  globalThis.fetch = fetch;
  assert.deepEqual([held.waiting, asked], [[], []]);
  assert.equal((await disk.rows()).length, 2);
});
