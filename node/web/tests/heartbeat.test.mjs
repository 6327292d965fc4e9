// The heartbeat of a real attempt with a real client, on a clock and a network that the test holds.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Attempt } from "../js/attempt/attempt.js";
import { Unsent } from "../js/attempt/unsent.js";
import { Client } from "../js/district/client.js";
import { unreachable } from "../js/district/problems.js";
import { DistrictClock } from "../js/district/timer.js";
import { Disk, Node } from "./district.mjs";

const STEP_MS = 100;
const HEARTBEAT = "attempt/heartbeat";
const SAVE = "attempt/responses";

/** Takes over timers and the monotonic clock; gives a function that lets time pass until a second of the test. */
function holdTime({ mock }) {
  let now = 0;
  const timers = new Set();
  mock.method(performance, "now", () => now);
  mock.method(Math, "random", () => 0.5);
  mock.method(globalThis, "clearTimeout", (timer) => timers.delete(timer));
  mock.method(globalThis, "setTimeout", (act, ms) => {
    const timer = { act, at: now + ms };
    timers.add(timer);
    return timer;
  });
  return async (second) => {
    for (; ; now += STEP_MS) {
      for (const timer of [...timers]) if (timer.at <= now && timers.delete(timer)) timer.act();
      await new Promise((resolve) => setImmediate(resolve));
      if (now >= second * 1000) return;
    }
  };
}

/** A running attempt. `line.fault(node, path)` may give "cut", "hang" or a status; `beats` lists those that arrived. */
async function seated(context) {
  const until = holdTime(context);
  const [district, clock, beats] = [new Node("one"), new DistrictClock(), []];
  const line = { fault: () => null };
  const ask = async (node, _method, url, { token, body, limitMs }) => {
    const path = url.replace("/api/v1/", "");
    const fault = line.fault(node, path);
    if (fault === "cut") throw unreachable();
    if (fault === "hang") await new Promise((_resolve, reject) => setTimeout(() => reject(unreachable(limitMs)), limitMs));
    if (path === HEARTBEAT) beats.push(`${performance.now() / 1000} s ${node} ${body.unsent}${body.left ? ` left ${body.left}` : ""}`);
    const content = fault || path === HEARTBEAT ? {} : { ...(await district.answer(path, token, body)), server_time: performance.now() };
    return { status: fault || 200, headers: new Map(), content };
  };
  const client = new Client(clock, ["a", "b"], { ask });
  const attempt = await Attempt.begin({ storage: new Disk(), client, clock, session: { token: "s", candidate: { id: 1 } } }, 7);
  attempt.run();
  await until(0);
  assert.deepEqual(beats.splice(0), ["0 s a 0"], "one follows the start at once");
  return { attempt, client, district, line, beats, until, answer: (item) => attempt.respond(item, { choice: 1 }, false) };
}

/** The same after two answers have been stuck for ten seconds. */
async function stuck(context) {
  const seat = await seated(context);
  seat.line.fault = (_node, path) => path === SAVE && 500;
  await Promise.all([1, 2, 2].map(seat.answer));
  await seat.until(10);
  assert.deepEqual(seat.beats.splice(0), ["8 s a 2"]);
  return seat;
}

const counts = (beats) => beats.map((beat) => Number(beat.split(" ").at(-1)));

test("an idle page is heard 20 s after its last request, until it is stopped", async (context) => {
  const { attempt, beats, until } = await seated(context);
  await until(65);
  attempt.stop();
  await until(120);
  assert.deepEqual(beats, ["20 s a 0", "50 s a 0"]);
});

test("a page that saves sends none", async (context) => {
  const { answer, beats, until } = await seated(context);
  for (const item of [1, 2, 3, 4, 5]) await until(item * 15).then(() => answer(item));
  assert.deepEqual(beats, []);
});

/** Types as a text field does until a second of the test: ten keys a second, which are given twice a second. */
async function typesUntil({ attempt, until }, second) {
  for (let tenth = performance.now() / STEP_MS + 1; tenth <= second * 10; tenth += 1) {
    attempt.noteKey();
    await until(tenth / 10);
    if (tenth % 5 === 0) await attempt.respond(1, { text: `word ${tenth}` }, false);
  }
}

test("typing without a pause is in the outbox at once, and is sent every five seconds and at the pause", async (context) => {
  const seat = await seated(context);
  const saves = [];
  seat.line.fault = (_node, path) => void (path === SAVE && saves.push(Math.round(performance.now() / 1000)));
  await typesUntil(seat, 12);
  assert.deepEqual(seat.attempt.rows.map(({ response }) => response.text), ["word 120"]);
  await seat.until(14);
  assert.deepEqual([saves, seat.attempt.rows, seat.beats], [[5, 10, 13], [], []]);
});

test("words that cannot be sent are reported while the typing goes on", async (context) => {
  const seat = await seated(context);
  seat.line.fault = (_node, path) => path === SAVE && 500;
  await typesUntil(seat, 10);
  assert.deepEqual(seat.beats, ["8.5 s a 1"]);
});

test("the other node hears the page before it counts as silent, and the candidate notices nothing", async (context) => {
  const { attempt, client, line, beats, until } = await seated(context);
  line.fault = (node) => node === "a" && "hang";
  await until(29);
  assert.deepEqual(beats, ["24 s b 0"]);
  assert.deepEqual([client.base, attempt.problem, attempt.connection.state], ["a", null, "ok"]);
  await until(35);
  assert.equal(beats.at(-1), "34 s b 0", "one follows the failover");
});

test("one that no node got is repeated after 5 s", async (context) => {
  const { line, beats, until } = await seated(context);
  line.fault = () => "cut";
  await until(21);
  line.fault = () => null;
  await until(29);
  assert.deepEqual(beats, ["25 s a 0"]);
});

test("one follows an outage that only a save noticed", async (context) => {
  const { answer, line, beats, until } = await seated(context);
  line.fault = () => "cut";
  await answer(1);
  await until(1);
  line.fault = () => null;
  await until(4);
  assert.deepEqual(counts(beats), [0]);
});

test("a heartbeat that hangs holds up no save", async (context) => {
  const { attempt, answer, line, until } = await seated(context);
  line.fault = (_node, path) => path === HEARTBEAT && "hang";
  await until(21);
  await answer(1);
  await until(21);
  assert.deepEqual(attempt.rows, []);
});

test("a node's refusal is neither shown nor retried", async (context) => {
  const { attempt, line, beats, until } = await seated(context);
  line.fault = (_node, path) => path === HEARTBEAT && 404;
  await until(45);
  assert.deepEqual([beats, attempt.problem], [["20 s a 0"], null]);
});

test("stuck answers are reported, repeated, and taken back once they are saved", async (context) => {
  const { answer, line, beats, until } = await stuck(context);
  await answer(3);
  await until(31);
  assert.deepEqual(beats.splice(0), ["10 s a 3", "30 s a 3"]);
  line.fault = () => null;
  await until(45);
  assert.deepEqual(counts(beats), [0]);
});

test("they are taken back after staff handed the exam in, and then nothing more is sent", async (context) => {
  const { attempt, district, line, beats, until } = await stuck(context);
  district.log.push({ submission: "ab" });
  line.fault = () => null;
  await until(120);
  assert.ok(attempt.isSubmitted);
  assert.deepEqual(counts(beats).filter((count) => count !== 2), [0]);
  assert.equal(counts(beats).at(-1), 0);
});

test("they are taken back after the candidate left the exam, also when the first try fails", async (context) => {
  const { attempt, line, beats, until } = await stuck(context);
  new Unsent().finish(attempt);
  line.fault = (_node, path) => path === HEARTBEAT && "cut";
  await until(25);
  assert.ok(attempt.isStopped);
  line.fault = () => null;
  await until(120);
  assert.deepEqual(counts(beats), [0]);
});

test("a device that has lost the exam to another sends none", async (context) => {
  const { attempt, beats, until } = await seated(context);
  attempt.isOnlyUpload({ slug: "open-elsewhere" });
  await until(29);
  assert.deepEqual(beats, []);
});

test("leaving the page is told at once, and every later heartbeat says how often", async (context) => {
  const { attempt, beats, until } = await seated(context);
  await until(2);
  attempt.heartbeat.pageLeft();
  await until(3);
  attempt.heartbeat.pageLeft();
  await until(4);
  assert.deepEqual(beats.splice(0), ["2 s a 0 left 1", "3 s a 0 left 2"]);
  await until(120);
  assert.deepEqual([...new Set(beats.map((beat) => beat.split(" s ")[1]))], ["a 0 left 2"]);
});
