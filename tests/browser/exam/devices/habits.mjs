// What people bring to a shared PC: a keyboard that was left in Marathi, double clicks on everything, a clock that is put forward, and colours
// that the next person did not choose. Part of devices.mjs, whose hall it shares.
import assert from "node:assert/strict";
import { test } from "node:test";
import { MOUSE, standing } from "../../drivers/hands.mjs";
import { NODE, somebodyAt, tell } from "../../drivers/hall.mjs";
import { allSaved, question, telling, withDevices } from "../../drivers/page.mjs";
import { Person } from "../../drivers/person.mjs";

const HOURS_MS = 3 * 3_600_000;

test("habits of people at shared PCs neither answer nor end anything", async () => {
  await withDevices(async ({ device }) => {
    const person = await Person.at(await device(), somebodyAt(NODE), MOUSE);
    await telling(person.page, async () => {
      await typesTheCodeInMarathi(person);
      await person.until("item");
      await pressesTwice(person);
      await person.answers();
      await person.isAtDistrict();
      await reopensWithAClockPutForward(person);
      await handsInWithADoubleClick(person);
      await person.hasReceipt();
      await leavesTheDeviceAsItWas(person);
    });
    tell(person);
  });
});

/** The right keys, in another script: the page says so and sends nothing. */
async function typesTheCodeInMarathi({ page, candidate, code }) {
  const sent = [];
  page.on("request", (request) => new URL(request.url()).pathname.endsWith("/sign-in") && sent.push(request.url()));
  await page.locator("#candidate").fill(String(candidate));
  await page.locator("#code").fill(code.replace(/^.|[A-M]/gu, "म"));
  await page.getByText("Switch the keyboard to English").waitFor();
  await page.locator("form button[type=submit]").click();
  await page.locator("#code[aria-invalid=true]").waitFor();
  await page.locator("#code").fill(code.slice(1));
  await page.getByText("Switch the keyboard to English").waitFor({ state: "hidden" });
  await page.locator("form button[type=submit]").click();
  await page.getByText("all 16 letters and digits").waitFor();
  assert.deepEqual(sent, []);
}

/** The second click of a double click falls on what the next question has there. */
async function pressesTwice(person) {
  const { page } = person;
  const count = await person.count();
  for (let place = 1; place < count; place += 1) {
    assert.equal(await person.place(), place);
    const next = question(page).locator("[data-do=next]");
    await next.click();
    await page.waitForFunction((now) => document.querySelector("article h1").textContent.includes(` ${now} `), place + 1);
    const under = await question(page).locator("fieldset label").last().boundingBox();
    await page.mouse.move(under.x + under.width / 2, under.y + under.height / 2);
    await page.mouse.down({ clickCount: 2 });
    await page.mouse.up({ clickCount: 2 });
    assert.equal(await standing(page), null, `question ${place + 1} was answered by a double click`);
  }
}

/** Without a node only the device's clock tells the time: it may be wrong, and so it ends nothing. */
async function reopensWithAClockPutForward({ page, context }) {
  await page.addInitScript((ms) => {
    const now = Date.now.bind(Date);
    Date.now = () => now() + (sessionStorage.getItem("ahead") ? ms : 0);
  }, HOURS_MS);
  await page.evaluate(() => sessionStorage.setItem("ahead", "yes"));
  await context.route("**/api/**", (route) => route.abort());
  await page.reload();
  await question(page).waitFor();
  await page.locator("#timer").getByText("Getting the time").waitFor();
  assert.ok(await question(page).locator("fieldset input").first().isEnabled());
  await context.unroute("**/api/**");
  await page.locator("#timer").getByText("Getting the time").waitFor({ state: "hidden" });
  assert.ok(await question(page).locator("fieldset input").first().isEnabled());
}

async function handsInWithADoubleClick(person) {
  const { page } = person;
  await allSaved(page);
  await person.until("review");
  await page.setViewportSize({ width: 341, height: 192 });
  await page.locator("[data-do=submit]").dblclick();
  await page.locator("dialog[open]").waitFor();
  const [submit, yes] = await Promise.all(["submit", "submit-yes"].map((name) => page.locator(`[data-do=${name}]`).boundingBox()));
  assert.ok(yes.y >= submit.y + submit.height || yes.y + yes.height <= submit.y, "the button that agrees lies over the one that asks");
  assert.equal(await person.screen(), "review");
  await page.setViewportSize({ width: 1024, height: 768 });
}

/** Who comes next finds the device's own appearance, and nothing of who sat there. */
async function leavesTheDeviceAsItWas({ page, candidate }) {
  const menu = page.locator("details.menu[open]");
  for (const leave of [() => page.keyboard.press("Escape"), () => page.locator("h1").click()]) {
    await page.locator("#display").click();
    await menu.waitFor();
    await leave();
    await menu.waitFor({ state: "detached" });
  }
  await page.locator("#display").click();
  await page.locator("#theme").selectOption("contrast");
  await page.locator("#hide-time").check();
  await page.locator("#language").selectOption("mr");
  await page.locator("html[lang=mr][data-theme=contrast]").waitFor();
  // What the page says while it is loaded anew is said in its language.
  await page.reload();
  await page.locator("html[lang=mr]").waitFor();
  assert.match(await page.evaluate(() => document.documentElement.style.getPropertyValue("--moment")), /क्षण/u);
  await page.locator("[data-do=to-list]").click();
  await page.locator("[data-do=sign-out]").click();
  await page.getByRole("heading", { name: "Sign in" }).waitFor();
  await page.locator("html[lang=en][data-theme=system]").waitFor();
  assert.equal(await page.locator("#hide-time").isChecked(), false);
  const left = await page.evaluate(() => document.documentElement.outerHTML + location.href);
  const announced = await page.locator("#announcer").textContent();
  assert.ok(!left.includes(String(candidate)) && ["", "Sign in"].includes(announced), "something of the candidate is left");
}
