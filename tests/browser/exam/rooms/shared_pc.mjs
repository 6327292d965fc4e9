// One PC, several candidates after each other: who left without signing out is not shown to the next, what they had not sent goes out without
// them, and they can come back. Settings: see drivers/hall.mjs.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { NODE, board, fileWith, somebodyAt, tell, unlock } from "../../drivers/hall.mjs";
import { allSaved, question, telling, withDevices } from "../../drivers/page.mjs";
import { Person } from "../../drivers/person.mjs";
import { eventually } from "../../drivers/waiting.mjs";

const PHONE = { width: 360, height: 740 };
/** District time is measured, so it is not quite this machine's. */
const CLOCKS_APART_MS = 10_000;

/** Nothing reaches a node from this device, though its page is opened again. */
const cut = (context) => context.route("**/api/**", (route) => route.abort());
const heal = (context) => context.unroute("**/api/**");

/** Runs in the page: how many records each store has that belongs to attempts. */
async function keptHere() {
  const done = (request) => new Promise((resolve, reject) => Object.assign(request, { onsuccess: () => resolve(request.result), onerror: reject }));
  const database = await done(indexedDB.open("pariksha"));
  const stores = ["attempts", "answers", "outbox"];
  const transaction = database.transaction(stores);
  const counts = await Promise.all(stores.map((name) => done(transaction.objectStore(name).count())));
  database.close();
  return Object.fromEntries(stores.map((name, at) => [name, counts[at]]));
}

/** Waits until this device knows of so many attempts, with their answers and what waits. */
const keeps = (page, isSo) => eventually(`the device keeps ${isSo}`, async () => {
  const kept = await page.evaluate(keptHere);
  assert.ok(isSo(kept), JSON.stringify(kept));
  return true;
});

/** Answers some questions, of which the district gets the first only; then the page is closed, and nobody signs out. */
async function leavesWithUnsent(person) {
  await person.until("item");
  await person.answers();
  await person.isAtDistrict();
  await cut(person.context);
  for (let unsent = 0; unsent < 2; unsent += 1) {
    await person.goes("next");
    await person.answers();
    await person.isSafe("device");
  }
  await person.page.close();
}

test("who sits down at a PC that was left is asked, and the answers of who left go out without them", async () => {
  await withDevices(async ({ device }) => {
    const context = await device();
    const begun = Date.now();
    const first = await Person.at(context, somebodyAt(NODE));
    await telling(first.page, () => leavesWithUnsent(first));
    const next = handsOver(first, somebodyAt(NODE));
    await next.sitDownAt(context);
    await telling(next.page, async () => {
      await isAskedFirst(next);
      await isToldWhoseAnswersAreHere(next);
      const sent = next.page.waitForRequest((request) => request.url().endsWith("/attempt/responses"));
      await heal(context);
      for (const { given } of (await sent).postDataJSON().responses) {
        assert.ok(given > begun - CLOCKS_APART_MS && given < Date.now() + CLOCKS_APART_MS, `given at ${given}`);
      }
      await next.page.locator(".left .notice").waitFor({ state: "detached" });
      await keeps(next.page, ({ attempts, outbox }) => attempts === 1 && outbox === 0);
      await next.until("item");
      await next.answers();
      await next.isAtDistrict();
      await next.hasReceipt();
      await signsOut(next.page);
    });
    tell(next);
    // Back at the same PC, nobody has to unlock anything.
    const back = handsOver(next, first);
    back.given = first.given;
    await telling(back.page, async () => {
      await back.until("item");
      await back.seesAllGiven();
      await back.hasReceipt();
      await signsOut(back.page);
      await keeps(back.page, ({ attempts, answers, outbox }) => attempts + answers + outbox === 0);
    });
    back.shown.unshift(...first.shown);
    tell(back);
  });
});

/** Somebody else comes to the same PC; what the page said until then was said to who was there. */
function handsOver(person, who) {
  const next = person.followedBy(who);
  person.shown = person.shown.splice(0);
  return next;
}

/** Nothing of the exam is to be seen before somebody said that it is theirs. */
async function isAskedFirst({ page }) {
  await page.locator("[data-do=confirm]").waitFor();
  await page.getByText("its time is running").waitFor();
  assert.equal(await page.locator("#timer").innerText(), "");
  await page.setViewportSize(PHONE);
  // Loading the page anew is no way around.
  await page.reload();
  await page.locator("[data-do=not-me]").click();
  await page.locator("#candidate").waitFor();
  await page.getByText("If it is yours, sign in again at once").waitFor();
}

async function isToldWhoseAnswersAreHere({ page }) {
  await page.locator(".left").getByText("2 answers").waitFor();
  const [file] = await Promise.all([page.waitForEvent("download"), page.locator(".left button").click()]);
  assert.match(file.suggestedFilename(), /^pariksha-\d+-\d+\.answers$/u);
  assert.equal(readFileSync(await file.path()).subarray(0, 4).toString(), "PKA1");
}

async function signsOut(page) {
  const [out, list] = ["sign-out", "to-list"].map((name) => page.locator(`[data-do=${name}]`));
  await out.or(list).first().waitFor();
  if (await list.isVisible()) await list.click();
  await out.click();
  await page.locator("#candidate").waitFor();
}

test("answers whose tokens no node takes any more wait for their candidate, who goes on", async () => {
  await withDevices(async ({ device }) => {
    const context = await device();
    const person = await Person.at(context, somebodyAt(NODE));
    await telling(person.page, () => leavesWithUnsent(person));
    await heal(context);
    const expired = { type: "urn:pariksha:problem:token-expired", title: "expired", status: 401, detail: "sign in again" };
    await context.route("**/api/v1/attempt/responses", (route) => route.fulfill({ status: 401, contentType: "application/problem+json", json: expired }));
    await person.sitDownAt(context);
    await telling(person.page, async () => {
      await person.page.locator("[data-do=not-me]").click();
      await person.page.locator(".left").getByText("no longer go out by itself").waitFor();
      await context.unroute("**/api/v1/attempt/responses");
      await person.until("item");
      await person.seesAllGiven();
      await allSaved(person.page);
      await getsNewCode(person);
      await person.hasReceipt();
    });
    tell(person);
  });
});

/** The answer that waited goes out under the earlier token. The new code then leads back into the exam, without an unlock. */
async function getsNewCode(person) {
  const { candidate, context, page, url } = person;
  await cut(context);
  await person.answers();
  await person.isSafe("device");
  const codes = `${fileWith("new-code", "")}.csv`;
  await board("candidate", "correct", String(candidate), "--new-code", codes);
  [person.code] = /(?:[A-Z2-9]{4}-){3}[A-Z2-9]{4}/u.exec(readFileSync(codes, "utf8"));
  const body = JSON.stringify({ candidate, access_code: person.code });
  await eventually("the node knows the new code", async () => (await fetch(`${url}api/v1/sign-in`, { method: "POST", body })).ok);
  await heal(context);
  await page.getByText("There is a new access code").waitFor();
  await keeps(page, ({ attempts, outbox }) => attempts === 1 && outbox === 0);
  await person.until("item");
  await person.seesAllGiven();
}

test("whose exam it is can always be seen; a reload does not ask, and who is not meant gets out", async () => {
  await withDevices(async ({ device }) => {
    const context = await device({ viewport: PHONE });
    const person = await Person.at(context, somebodyAt(NODE));
    const { page } = person;
    await telling(page, async () => {
      await person.until("confirm");
      const name = await page.locator("dd").first().innerText();
      await person.until("item");
      const badge = page.locator("#bar [data-do=who]");
      await badge.getByText(name).waitFor();
      await person.opens(2);
      await person.answers();
      await person.isAtDistrict();
      await page.reload();
      await question(page).waitFor();
      assert.equal(await person.place(), 2);
      await page.evaluate(() => scrollTo(0, document.body.scrollHeight));
      assert.ok((await badge.boundingBox()).y >= 0, "the name is scrolled away");
      await page.evaluate(watchQuestion);
      await badge.click();
      await page.locator("[data-do=not-me]").waitFor();
      assert.equal(await page.evaluate(() => globalThis.timeAbove), "", "the time goes later, and the buttons jump");
      assert.equal(await badge.count(), 0);
      await page.locator("[data-do=confirm]").click();
      await question(page).waitFor();
      assert.equal(await person.place(), 2);
    });
    await leavesNothingOfWhatMoved(person, await device());
  });
});

/** Runs in the page: notes what the clock shows at the moment when "Is this you?" comes. */
function watchQuestion() {
  const look = () => {
    if (document.querySelector("[data-do=not-me]")) globalThis.timeAbove ??= document.getElementById("timer").textContent;
  };
  new MutationObserver(look).observe(document.getElementById("main"), { childList: true });
}

/** The exam goes on at another device; after signing out the first one keeps nothing of it. */
async function leavesNothingOfWhatMoved(person, elsewhere) {
  const first = person.page;
  const other = await Person.at(elsewhere, person);
  await telling(other.page, async () => {
    await other.until("lobby");
    await other.page.locator("button[data-sitting]").click();
    await other.page.locator("[data-do=move]").click();
    await other.page.getByText("Raise your hand").first().waitFor();
    await unlock(NODE, person.candidate);
    await other.awaitsUnlock();
    await question(other.page).waitFor();
    other.given = new Map(person.given);
    await first.reload();
    await signsOut(first);
    await keeps(first, ({ attempts, answers, outbox }) => attempts + answers + outbox === 0);
    await other.seesAllGiven();
    await other.hasReceipt();
  });
  tell(other);
}
