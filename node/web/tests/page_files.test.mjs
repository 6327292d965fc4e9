// Every file comes to the device as it is, over a line that fails and through filters that answer in the node's place; a version that the
// node serves no more is not asked for endlessly.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { afterEach, mock, test } from "node:test";

const hashOf = (text) => createHash("sha256").update(text).digest("hex").slice(0, 8);
const listOf = (texts) => JSON.stringify({ all: Object.fromEntries(Object.entries(texts).map(([name, text]) => [name, hashOf(text)])) });
const list = listOf({ "one.js": "", "two.js": "" });
// WebCrypto hashes on another thread, which the mocked time does not wait for.
mock.method(crypto.subtle, "digest", async (_, bytes) => Uint8Array.from(createHash("sha256").update(new Uint8Array(bytes)).digest()).buffer);
afterEach(() => {
  // A page that still lacks a file would go on asking after each failure, and keep the process alive.
  globalThis.fetch = () => new Promise(() => {});
  mock.timers.reset();
});

/** A page of its own, with a node that answers so; `asked` counts the requests by file. */
async function page(name, answer) {
  const asked = {};
  globalThis.fetch = async (url, { cache }) => {
    const file = String(url).split("/").at(-1);
    asked[file] = (asked[file] ?? 0) + 1;
    return answer(file, asked[file], cache);
  };
  return { asked, ...(await import(`../js/device/page_files.js?${name}`)) };
}

const gone = () => new Response("{}", { status: 404, headers: { "Content-Type": "application/problem+json" } });
const ok = (file) => new Response(file === "files.json" ? list : "");

/** Lets time pass until `coming` is over. */
async function passing(coming) {
  const ended = [];
  coming.then(() => ended.push(true), () => ended.push(false));
  for (let rounds = 0; rounds < 300 && ended.length === 0; rounds += 1) {
    mock.timers.tick(100);
    await new Promise((resolve) => setImmediate(resolve));
  }
  assert.equal(ended.length, 1, "it did not end within 30 seconds");
  return coming;
}

test("a file that does not come is asked for until it does, and once only", async () => {
  mock.timers.enable({ apis: ["setTimeout"] });
  const answers = [() => { throw new TypeError("no line"); }, () => new Response("", { status: 503 })];
  const { bringAll, asked } = await page("line", (file, count) => (file === "one.js" && answers[count - 1]?.()) || ok(file));
  await passing(bringAll());
  await bringAll();
  assert.deepEqual(asked, { "files.json": 1, "one.js": 3, "two.js": 1 });
});

test("what a filter cut, or put in the place of a file, is not taken for it, and fetched past the browser's cache", async () => {
  mock.timers.enable({ apis: ["setTimeout"] });
  const texts = { "one.js": "export const one = 1;", "two.js": "export const two = 2;" };
  const whole = { ...texts, "files.json": listOf(texts) };
  const damaged = { "files.json": "<html>Blocked</html>", "one.js": "export const", "two.js": "<html>Blocked</html>" };
  const caches = [];
  const { bringAll, missingCount, asked } = await page("filter", (file, count, cache) => {
    caches.push([count, cache]);
    return new Response(count === 1 ? damaged[file] : whole[file]);
  });
  await passing(bringAll());
  assert.equal(missingCount(), 0);
  assert.deepEqual(asked, { "files.json": 2, "one.js": 2, "two.js": 2 });
  assert.ok(caches.every(([count, cache]) => cache === (count === 1 ? "default" : "reload")));
});

test("a filter's word that there is no such file is not the node's; until it comes it is counted as missing", async () => {
  mock.timers.enable({ apis: ["setTimeout"] });
  const answers = [new Response("<html>Blocked</html>", { status: 403 }), new Response("<html>Gone</html>", { status: 404 })];
  const counts = [];
  const { bringAll, missingCount } = await page("blocked", (file, count) => {
    if (file === "one.js") counts.push(missingCount());
    return (file === "one.js" && answers[count - 1]) || ok(file);
  });
  await passing(bringAll());
  assert.equal(counts.length, 3);
  // The other file may still be on its way.
  assert.ok(counts.at(-1) >= 1);
  assert.equal(missingCount(), 0);
});

test("another version of the page at the node ends it", async () => {
  const { bringAll, bring, asked } = await page("version", (file) => (file === "one.js" ? gone() : ok(file)));
  await assert.rejects(bringAll(), /one.js: status 404/u);
  await assert.rejects(bring("one.js"), /status 404/u);
  assert.equal(asked["one.js"], 1);
});

test("a file is brought with what it builds on, and nothing else", async () => {
  const texts = { "parts.js": "export {}", "a.js": 'import("./later.js")' };
  const all = listOf({ "js/parts.js": texts["parts.js"], "js/a.js": texts["a.js"], "js/later.js": "" });
  const { bring, asked } = await page("deep", (file) => new Response(file === "files.json" ? all : texts[file] ?? ""));
  await bring("js/a.js");
  assert.deepEqual(asked, { "files.json": 1, "parts.js": 1, "a.js": 1 });
});

test("who needs a module at once is told that it does not come", async () => {
  mock.timers.enable({ apis: ["setTimeout"] });
  const { bring } = await page("away", () => { throw new TypeError("no line"); });
  const refused = assert.rejects(bring("js/a.js"), { slug: "unreachable" });
  await new Promise((resolve) => setImmediate(resolve));
  mock.timers.tick(6_000);
  await refused;
});
