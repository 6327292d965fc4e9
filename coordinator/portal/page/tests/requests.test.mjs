// How the portal's page takes refusals.
import assert from "node:assert/strict";
import { test } from "node:test";
import { blake3 } from "../../../../node/web/js/attempt/blake3.js";
import { request } from "../js/requests.js";
import { stampFor } from "../js/stamp.js";

const who = { number: 7, code: "ABCD" };
const refusal = (status, error, more) => Response.json({ error, ...more }, { status });

/** Answers each request with the next reply, and lets every pause pass at once. */
function portal(context, ...replies) {
  const [sent, told] = [[], []];
  context.mock.method(globalThis, "fetch", async (_, { headers }) => {
    sent.push({ ...headers });
    return replies.shift() ?? Promise.reject(new TypeError("no line"));
  });
  const { setTimeout: later } = globalThis;
  context.mock.method(globalThis, "setTimeout", (act, ms) => later(act, ms === 1000 ? 0 : ms));
  const watcher = { signal: new AbortController().signal, tell: (name, seconds) => told.push(seconds ?? name) };
  return { sent, told, ask: (asking = { who }) => request("me", asking, watcher) };
}

test("a stamp is solved once, and sent again only with the same code", async (context) => {
  const { sent, ask } = portal(context, refusal(429, "work", { challenge: "c", bits: 9 }), ...[1, 2, 3].map((value) => Response.json(value)));
  assert.deepEqual([await ask(), await ask(), await ask({ who: { ...who, code: "EFGH" } })], [1, 2, 3]);
  const stamps = sent.map((headers) => headers["Pariksha-Stamp"]);
  assert.deepEqual(stamps, [undefined, stamps[1], stamps[1], undefined]);
  assert.match(await blake3(new TextEncoder().encode(`c ${stamps[1]}`)), /^00[0-7]/u);
  assert.equal(sent[0].Authorization, "Candidate 7 ABCD");
});

test("solving leaves the page time, and ends with its screen", async () => {
  const ending = new AbortController();
  setTimeout(() => ending.abort());
  await assert.rejects(stampFor("c", 32, ending.signal), { name: "AbortError" });
});

test("a crowd is waited out with a countdown, also behind a proxy, but not for ever", async (context) => {
  const busy = () => refusal(503, "busy", { retry_after_seconds: 2 });
  const proxy = new Response("<html>", { status: 502, headers: { "Retry-After": "1" } });
  const { sent, told, ask } = portal(context, busy(), proxy, Response.json("here"), ...Array.from({ length: 9 }, busy));
  assert.equal(await ask(), "here");
  assert.match(told.join(" "), /^(?:3 )?2 1 wait\.moment (?:2 )?1 wait\.moment$/u);
  await assert.rejects(ask(), { reason: "busy" });
  assert.equal(sent.length, 3 + 6);
});

test("what is not the portal's own reply has words too", async (context) => {
  const login = new Response("<html>", { headers: { "Content-Type": "text/html" } });
  const { ask } = portal(context, refusal(409, "closed"), new Response("", { status: 413 }), new Response("", { status: 500 }), new Response("[1"), login);
  for (const reason of ["closed", "too-large", "storage", "offline"]) await assert.rejects(ask(), { reason });
  await assert.rejects(ask({ who, method: "DELETE" }), { reason: "offline" });
  await assert.rejects(ask(), { reason: "offline" });
});
