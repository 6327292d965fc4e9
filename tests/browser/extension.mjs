// The invigilator gives more time: to a candidate who still has some, and to one whose time was over.
// Settings: see hall.mjs; the exam takes less than a minute.
import assert from "node:assert/strict";
import { test } from "node:test";
import { extend, somebodyAt, tell } from "./hall.mjs";
import { DELIVERY_MS, question, telling, withBrowser } from "./page.mjs";
import { Person } from "./person.mjs";
import { focusedTag, listenTo } from "./senses.mjs";

const MINUTES = 5;

/** Runs in the page: whether its timer says that more than so many minutes are left. */
function isLeft(minutes) {
  const shown = document.querySelector("#timer [role=timer]").textContent;
  return shown.split(":").reduce((sum, part) => sum * 60 + Number(part), 0) > minutes * 60;
}

/** Answers a question that reaches no node, and closes the page, which stays closed until the time is over. */
async function isSwitchedOff(person) {
  await person.context.route("**/api/**", (route) => route.abort());
  await person.goes("next");
  await person.answers();
  await person.isSafe("device");
  await person.page.close();
}

/** The PC is on again. What was left goes out while nobody has said yet whose exam it is, and must not be forgotten with that. */
async function isSwitchedOnAgain(person) {
  await person.context.unroute("**/api/**");
  const sent = person.context.waitForEvent("requestfinished", (request) => request.url().endsWith("/attempt/responses"));
  await person.sitDownAt(person.context);
  await sent;
  // Then it asks the node once whether the exam is done with.
  await person.context.waitForEvent("requestfinished", (request) => new URL(request.url()).pathname === "/api/v1/attempt");
  await person.page.locator("[data-do=confirm]").waitFor();
}

test("more time is told, and whoever had run out of it goes on without a press", async () => {
  await withBrowser([], async ({ device }) => {
    const all = [];
    for (let count = 0; count < 4; count += 1) all.push(await Person.at(await device(), somebodyAt("pune-1")));
    await Promise.all(all.map((person) => person.until("instructions")));
    await Promise.all(all.map((person) => person.until("item")));
    const [early, late, reloaded, off] = all;
    for (const person of all) {
      await person.answers();
      await person.isAtDistrict();
    }

    const heard = await listenTo(late.page);
    // Without a node no receipt comes, and what the end of the time does to the screen stays to be seen.
    await late.context.route("**/api/**", (route) => route.abort());
    await isSwitchedOff(off);

    await extend("pune-1", early.candidate, MINUTES);
    await early.page.getByText(`extended by ${MINUTES} min`).waitFor({ timeout: DELIVERY_MS });
    await early.page.waitForFunction(isLeft, MINUTES - 1);

    await late.page.locator("main").getByText("Time is up").waitFor({ timeout: DELIVERY_MS });
    assert.equal(await focusedTag(late.page), "h1");
    await late.context.unroute("**/api/**");
    const receipt = ({ page }) => page.locator("[data-reference]").waitFor({ timeout: DELIVERY_MS });
    await Promise.all([receipt(late), receipt(reloaded)]);
    await late.page.getByText("Time was up").first().waitFor();
    assert.equal((await heard()).filter((text) => text.includes("Time is up")).length, 1);
    await reloaded.page.reload();
    await receipt(reloaded);
    for (const person of [late, reloaded]) await extend("pune-1", person.candidate, MINUTES);
    await isSwitchedOnAgain(off);
    await extend("pune-1", off.candidate, MINUTES);
    await off.page.locator("[data-do=confirm]").click();
    for (const person of [late, reloaded, off]) {
      await question(person.page).waitFor({ timeout: DELIVERY_MS });
      await person.seesAllGiven();
    }
    for (const person of all) {
      await person.opens(2);
      await person.answers();
      await person.isAtDistrict();
      await telling(person.page, () => person.hasReceipt());
      tell(person);
    }
  });
});
