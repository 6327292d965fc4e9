import assert from "node:assert/strict";
import { test } from "node:test";
import { startExam } from "../js/lobby/start_exam.js";
import { dayAndHour, hourOf, isSameDay, needsPaper, paperDelay } from "../js/lobby/rules.js";
import { noteZone } from "../js/zone.js";
import { Problem } from "../js/district/problems.js";

const STATES = ["waiting", "open", "started", "submitted", "closed", "withdrawn"];

test("a paper is fetched for what may still be sat", () => {
  assert.deepEqual(STATES.filter((state) => needsPaper({ state })), ["waiting", "open", "started"]);
});

test("papers are fetched at once when the opening is near, and spread over a minute when it is far", () => {
  assert.equal(paperDelay(0, () => 0.9), 0);
  assert.equal(paperDelay(119_000, () => 0.9), 0);
  assert.equal(paperDelay(Infinity, () => 0.9), 54_000);
  assert.equal(paperDelay(600_000, () => 0.5), 30_000);
});

test("a time names its zone where the computer's clock shows another", () => {
  const instant = Date.UTC(2026, 10, 24, 4, 30);
  process.env.TZ = "America/Los_Angeles";
  assert.equal(hourOf(instant), "10:00 IST");
  process.env.TZ = "Asia/Kolkata";
  assert.equal(hourOf(instant), "10:00");
  assert.ok(isSameDay(instant, Date.UTC(2026, 10, 23, 18, 30)));
  assert.ok(!isSameDay(instant, Date.UTC(2026, 10, 24, 18, 30)));
});

test("the day and hour of the opening is told in India's time, with latin digits", () => {
  const instant = Date.UTC(2026, 10, 24, 3, 30);
  for (const language of ["en", "hi", "mr"]) {
    assert.match(dayAndHour(instant, language), /24.*2026.*09:00/u, language);
    assert.doesNotMatch(dayAndHour(instant, language), /[०-९]/u, language);
  }
});

/** The node's files of the page: all are there. */
globalThis.fetch = async (url) => {
  const all = { "js/parts.js": "e3b0c442", "js/question/kinds/question.js": "e3b0c442" };
  return new Response(String(url).endsWith("files.json") ? JSON.stringify({ all }) : "");
};

/** A page whose start fails with each of `slugs`, then works; with what its screen was told. */
function starting(slugs, { state = "open", opensIn = 0 } = {}) {
  const sitting = { id: 1, state, opens: performance.now() + opensIn };
  const told = [];
  const app = {
    session: { sittings: [sitting] }, papersHere: new Set(), say: (name) => name, explain: ({ slug }) => slug,
    clock: { remaining: (instant, now) => Math.max(0, instant - now) },
    client: { moveOn: () => false, patienceLeft: () => 1 },
    signedOut: () => told.push("signed out"),
    startAttempt: async ({ sealed }, { isMove }) => {
      const slug = slugs.shift();
      if (slug) throw new Problem({ slug });
      told.push(["started", sealed, isMove]);
    },
  };
  const screen = {
    isGone: () => false, busy: (isBusy) => told.push(isBusy ? "busy" : "idle"), tell: (text) => told.push(text),
    offerMove: () => told.push("may move"),
  };
  return { app, sitting, screen, told };
}

test("a start goes on by itself over what waiting heals", async () => {
  const { app, sitting, screen, told } = starting(["unreachable", "not-released"]);
  await startExam(app, sitting, screen);
  assert.deepEqual(told, ["busy", "askedAgain", "not-released", ["started", undefined, false]]);
});

test("a start before the opening waits for it and takes the paper that has come meanwhile", async () => {
  const { app, sitting, screen, told } = starting([], { state: "waiting", opensIn: 60 });
  const before = performance.now();
  const sealed = { hash: "aa" };
  setTimeout(() => {
    app.session.sittings = [{ ...sitting, sealed }];
    app.papersHere.add("aa");
  }, 20);
  await startExam(app, sitting, screen);
  assert.ok(performance.now() - before >= 55);
  assert.deepEqual(told, ["busy", "waitsOpen", ["started", sealed, false]]);
});

test("no time begins before the paper is on this device", async () => {
  const { app, sitting, screen, told } = starting([]);
  sitting.sealed = { hash: "aa" };
  setTimeout(() => {
    told.push("it comes");
    app.papersHere.add("aa");
  }, 20);
  await startExam(app, sitting, screen);
  assert.deepEqual(told, ["busy", "paperComing", "it comes", ["started", sitting.sealed, false]]);
});

test("a start ends where only the candidate can go on", async () => {
  const elsewhere = starting(["open-elsewhere"]);
  await startExam(elsewhere.app, elsewhere.sitting, elsewhere.screen);
  assert.deepEqual(elsewhere.told, ["busy", "idle", "may move"]);
  const other = starting(["other-exam-open"]);
  await startExam(other.app, other.sitting, other.screen);
  assert.deepEqual(other.told, ["busy", "idle", "other-exam-open"]);
  const expired = starting(["token-expired"]);
  await startExam(expired.app, expired.sitting, expired.screen);
  assert.deepEqual(expired.told, ["busy", "idle", "signed out"]);
});

test("a start waits for no paper once the exam has closed", async () => {
  const { app, sitting, screen, told } = starting(["not-released"]);
  sitting.closes = performance.now();
  await startExam(app, sitting, screen);
  assert.deepEqual(told, ["busy", "idle", "closed"]);
});

test("a move goes on by itself once the invigilator has unlocked it", async () => {
  const { app, sitting, screen, told } = starting(["unlock-needed"], { state: "started" });
  await startExam(app, sitting, screen, { isMove: true });
  assert.deepEqual(told, ["busy", "unlock-needed", ["started", undefined, true]]);
});

test("a start that was left does nothing more", async () => {
  const { app, sitting, screen, told } = starting(["unreachable"]);
  let isGone = false;
  await startExam(app, sitting, { ...screen, isGone: () => isGone, tell: () => {
    isGone = true;
  } });
  assert.deepEqual(told, ["busy"]);
});

test("times follow the offsets that the node gives, whatever the browser knows of the zone", () => {
  const instant = Date.UTC(2027, 2, 28, 1, 30);
  process.env.TZ = "Europe/Paris";
  noteZone(new Headers({ "Pariksha-Zone": "Europe/Berlin", "Pariksha-Offsets": "0:3600,1806195600:7200" }));
  assert.deepEqual([hourOf(instant - 3_600_000), hourOf(instant)], ["01:30", "03:30"]);
  noteZone(new Headers({ "Pariksha-Zone": "America/Los_Angeles", "Pariksha-Offsets": "0:-25200" }));
  assert.equal(hourOf(instant), "18:30 (America/Los Angeles)");
  assert.ok(isSameDay(instant, Date.UTC(2027, 2, 27, 16)));
  for (const name of ["Europe/Atlantis", "Asia/Tokyo"]) {
    noteZone(new Headers({ "Pariksha-Zone": name, "Pariksha-Offsets": "0:36000" }));
    assert.equal(hourOf(instant), `11:30 (${name})`);
  }
  noteZone(new Headers());
  assert.equal(hourOf(instant), "07:00 IST");
});
