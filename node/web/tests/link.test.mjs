// What a link's fragment means, where it leads, and which test its start screen shows.
import assert from "node:assert/strict";
import { test } from "node:test";
import { linkIn, wayOn } from "../js/lobby/link.js";
import { mostUrgent, wordingOf } from "../js/lobby/rules.js";
import { standingOf } from "../js/lobby/standing.js";

const SLIP = "d=2&n=1007&c=ABCDEFGHJKMNPQRS&l=mr";
const HOUR = 3_600_000;
const MARKS = "https://portal.example";
const sitting = (state, more = {}) => ({ state, opens: 0, closes: 2 * HOUR, test: { unsupervised: false }, ...more });
const wayWith = (sittings) => wayOn(linkIn(`#${SLIP}`), { sittings, server_time: HOUR, marks_url: MARKS }, "");

test("both forms of a link give a sign-in, and nothing else is a link", () => {
  assert.deepEqual(linkIn(`#${SLIP}`).body, { candidate: 1007, access_code: "ABCDEFGHJKMNPQRS" });
  assert.deepEqual(linkIn("#d=2&t=00ff&l=ur").body, { link: "00ff" });
  assert.equal(linkIn("#d=2&n=1007&c=ABCD").body, null, "a link that was cut off uses up no try");
  assert.equal(linkIn("#d=2&t=00ff&l=constructor").language, undefined);
  for (const hash of ["", "#main", "#c=1007&lang=mr", "#lang=hi"]) assert.equal(linkIn(hash), null);
});

test("she stays for a test now or soon, for her first one, and for a total", () => {
  const later = sitting("waiting", { opens: 48 * HOUR });
  for (const sittings of [
    [sitting("open")], [sitting("started")], [later], [sitting("submitted"), sitting("waiting", { opens: 5 * HOUR })],
    [sitting("submitted", { test: { unsupervised: true } })],
  ]) assert.equal(wayWith(sittings), null);
  for (const sittings of [[], [sitting("closed")], [sitting("submitted"), later]]) assert.equal(wayWith(sittings), `${MARKS}#${SLIP}`);
});

test("a link is passed on once, and only to addresses that a server named", () => {
  const elsewhere = { exam_url: "https://pune.example" };
  const next = wayOn(linkIn(`#${SLIP}&via=go`), elsewhere, "");
  assert.equal(next, `https://pune.example/#${SLIP}&via=exam`);
  assert.equal(wayOn(linkIn(new URL(next).hash), elsewhere, ""), null);
  assert.equal(wayOn(linkIn(`#${SLIP}`), {}, "https://messenger.example/"), null);
  assert.equal(wayOn(linkIn(`#${SLIP}&via=go`), {}, `${MARKS}/`), `${MARKS}/#${SLIP}&refused=1`);
  assert.equal(wayOn(linkIn("#d=2&t=00ff&via=go"), { marks_url: MARKS }, MARKS), null, "a link for one test opens no marks");
});

test("the start screen shows the most urgent test, which the board's day may pause", () => {
  const paused = sitting("open", { test: { unsupervised: true, paused_until: 1.5 * HOUR }, duration_ms: 600_000, released: true, sealed: {} });
  const [done, waiting, started] = ["submitted", "waiting", "started"].map((state) => sitting(state));
  assert.equal(mostUrgent([done, waiting, started]), started);
  assert.equal(mostUrgent([done, paused, waiting]), waiting);
  assert.equal(mostUrgent([paused, done]), paused);
  assert.deepEqual([HOUR, 1.5 * HOUR].map((now) => standingOf(paused, { now, isTimeUnsure: false }).line), ["testPaused", "lineBegin"]);
  assert.deepEqual([[done], [done, paused], [done, {}], []].map(wordingOf), ["test", "unsupervised", "board", undefined]);
});
