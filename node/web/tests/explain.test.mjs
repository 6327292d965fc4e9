import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { Problem, unreachable } from "../js/district/problems.js";
import { explained } from "../js/explain.js";

const texts = ["exam", "lobby", "page", "check", "practice", "instructions"].map((area) =>
  JSON.parse(readFileSync(new URL(`../locales/en/${area}.json`, import.meta.url), "utf8")));
const all = Object.assign({}, ...texts);
const say = (name, { detail } = {}) => (all[name] ?? assert.fail(`there is no text ${name}`)).replace("{detail}", detail);

test("a problem that the page knows is told in its own words", () => {
  const known = [
    "not-open", "not-released", "no-paper", "clock-unconfirmed", "closed", "open-elsewhere", "unlock-needed", "withdrawn", "other-exam-open", "busy",
    "not-ready", "stopping", "disk-full", "too-slow", "not-registered", "board-day",
  ];
  for (const slug of known) {
    const told = explained(say, new Problem({ slug, detail: "a node's words" }), { isInExam: false });
    assert.doesNotMatch(told, /a node's words/u, slug);
  }
  assert.notEqual(explained(say, unreachable(), { isInExam: true }), explained(say, unreachable(), { isInExam: false }));
  assert.equal(explained(say, Object.assign(new Error("x"), { name: "SealedError" }), { isInExam: false }), all.cannotOpenPaper);
});

test("of any other problem the node's words are shown, after what to do", () => {
  const problem = new Problem({ slug: "no-such-sitting", detail: "there is no sitting 7" });
  assert.match(explained(say, problem, { isInExam: false }), /Show the invigilator what it says: there is no sitting 7$/u);
});

test("what nobody foresaw is told in plain words, and in full to the console", (context) => {
  const { mock } = context.mock.method(console, "error", () => {});
  const raw = new TypeError("Cannot read properties of undefined (reading 'hash')");
  for (const error of [raw, new Problem({ slug: "status-418" })]) {
    assert.equal(explained(say, error, { isInExam: true }), all.fault);
    assert.equal(mock.calls.at(-1).arguments[0], error);
  }
});
