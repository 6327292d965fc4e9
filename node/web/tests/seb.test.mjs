// What a start tells of Safe Exam Browser, with a stand-in for its object, on timers that the test holds.
import assert from "node:assert/strict";
import { test } from "node:test";

const LOADED = "https://node.example/?exam=7";
const HASH = "ab".repeat(32);

/** A page that was just loaded. `waits` counts its waits, and `onWait` is told of each before it ends. */
async function loaded(context, userAgent, onWait = () => {}) {
  const { sebProof } = await import(`../js/device/seb.js?${encodeURIComponent(context.name)}`);
  const page = { sebProof, waits: 0 };
  Object.defineProperty(globalThis, "navigator", { value: { userAgent }, configurable: true });
  Object.assign(globalThis, { location: { href: "https://node.example/" }, SafeExamBrowser: undefined });
  context.mock.method(performance, "getEntriesByType", () => [{ name: LOADED }]);
  context.mock.method(globalThis, "setTimeout", (act) => {
    page.waits += 1;
    onWait(page.waits);
    act();
  });
  return page;
}

const addObject = (security) => Object.assign(globalThis, { SafeExamBrowser: { security } });

test("another browser tells nothing, and does not wait", async (context) => {
  const page = await loaded(context, "Mozilla/5.0 Chrome/140");
  assert.deepEqual([await page.sebProof(), page.waits], [{}, 0]);
});

test("the hash goes with the address as it was loaded", async (context) => {
  const page = await loaded(context, "Mozilla/5.0 Chrome/140");
  addObject({ configKey: HASH });
  assert.deepEqual([await page.sebProof(), page.waits], [{ seb: { url: LOADED, hash: HASH } }, 0]);
});

test("an object that comes late is waited for", async (context) => {
  const page = await loaded(context, "Mozilla/5.0 SEB/3.9", (waits) => waits === 5 && addObject({ configKey: HASH }));
  assert.deepEqual([(await page.sebProof()).seb.hash, page.waits], [HASH, 5]);
});

test("on macOS the hash is asked for, with a function that is found by its name", async (context) => {
  let name;
  const security = { configKey: "", updateKeys: (then) => (name = then.name) };
  const page = await loaded(context, "Mozilla/5.0 SEB/3.5", () => {
    globalThis[name]();
    security.configKey = HASH;
  });
  addObject(security);
  assert.equal((await page.sebProof()).seb.hash, HASH);
});

test("an object that never comes is waited for once, and counts if it comes after all", async (context) => {
  const page = await loaded(context, "Mozilla/5.0 SEB/3.9");
  assert.deepEqual([(await page.sebProof()).seb.hash, page.waits], ["", 30]);
  assert.deepEqual([(await page.sebProof()).seb.hash, page.waits], ["", 30]);
  addObject({ configKey: HASH });
  assert.equal((await page.sebProof()).seb.hash, HASH);
});
