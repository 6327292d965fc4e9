// What stays in view during an exam at every size, what can be read beside the questions, and what is asked and spoken.
// Part of rooms.mjs, whose hall it shares.
import assert from "node:assert/strict";
import { test } from "node:test";
import { FULL, inTurn } from "../../drivers/full.mjs";
import { KEYS, standing } from "../../drivers/hands.mjs";
import { NODE, somebodyAt, tell } from "../../drivers/hall.mjs";
import { allSaved, question, telling, withDevices } from "../../drivers/page.mjs";
import { Person } from "../../drivers/person.mjs";
import { listenTo, outOfSight, settled } from "../../drivers/senses.mjs";
import { LANGUAGES, lastsLong, prefer } from "../look/tour.mjs";

/** What browsers leave of 1366×768 and 1024×768, the first at 200 %, a phone, and 400 %. */
const SIZES = [[1366, 625], [1024, 625], [683, 312], [414, 715], [320, 256]];

test("the exam's screens keep in view what a candidate needs", async (t) => {
  await withDevices(async ({ device }) => {
    const person = await Person.at(await device(), somebodyAt(NODE));
    const step = (name, act) => t.test(name, () => telling(person.page, () => act(person)));
    await step("practice and check call back to the exam, and Back leads there", isCalledBack);
    await person.until("item");
    await person.hasThePage();
    await step("at 400 % the first question's heading is in view", opensEnlarged);
    await step("a cleared answer is not called saved", clears);
    await step("the question paper and the instructions can be read", reads);
    await step("going back asks first, also after a reload", goesBack);
    await step("what is announced twice is heard twice", hearsTwice);
    await step("the banner says where the answers are", losesTheConnection);
    await step("buttons, time, banner, question and menu are in view at every size", seesAll);
    await step("the keyboard's focus is never under a bar", tabsAround);
    await step("the banner follows two fingers", pinches);
    await step("saving the answers file is confirmed", savesTheFile);
    await step("the time and the connection's return are heard while a dialog is open", hearsInADialog);
    await allSaved(person.page);
    await step("the number of unanswered questions is heard before handing in", hearsWhatIsOpen);
    await person.hasReceipt();
    tell(person);
  });
});

async function resize(page, [width, height]) {
  await page.setViewportSize({ width, height });
  await settled(page);
}

async function sees(page, selector) {
  assert.deepEqual(await outOfSight(page.locator(selector)), [], `${selector} at ${JSON.stringify(page.viewportSize())}`);
}

async function isCalledBack(person) {
  const { page } = person;
  const ways = { practice: () => person.press("#banner button"), check: () => page.goBack() };
  for (const [aside, goesBackFrom] of Object.entries(ways)) {
    await person.until("lobby");
    await person.press(`[data-do=${aside}]`);
    await page.locator("#banner").getByText("Your real exam is open.").waitFor();
    await goesBackFrom();
    await page.locator("button[data-sitting]").waitFor();
    await page.locator("[data-call]").waitFor({ state: "detached" });
  }
}

async function opensEnlarged({ page }) {
  const usual = page.viewportSize();
  await resize(page, SIZES.at(-1));
  await page.reload();
  await question(page).waitFor();
  await settled(page);
  await sees(page, "article h1");
  await page.setViewportSize(usual);
}

async function clears(person) {
  const item = await person.answers();
  await person.isAtDistrict();
  await person.press("[data-do=clear]");
  person.given.set(item, null);
  await person.isAtDistrict();
  assert.equal(await question(person.page).locator(".safety").innerText(), "Your answer was removed.");
}

async function reads(person) {
  const { page } = person;
  const stems = [];
  const count = await person.count();
  for (let place = 1; place <= count; place += 1) {
    await person.opens(place);
    stems.push(await page.locator(".stem").innerText());
    if (place > 2) await person.answers();
  }
  await person.press("[data-do=read-paper]");
  await page.getByRole("heading", { name: "Question paper" }).waitFor();
  assert.deepEqual(await page.locator(".stem").allInnerTexts(), stems);
  assert.equal(await page.locator("main input:enabled").count(), 0);
  for (const [item, response] of person.given) assert.deepEqual(await standing(page, page.locator(`fieldset[data-item="${item}"]`)), response);
  await sees(page, "#timer, [data-do=back]");
  await page.getByRole("button", { name: "Go to question 3" }).click();
  assert.equal(await person.place(), 3);
  await person.press("[data-do=read-paper]");
  await page.getByRole("heading", { name: "Question paper" }).waitFor();
  await page.evaluate(() => history.back());
  assert.equal(await person.place(), 3);
  await person.press("[data-do=read-instructions]");
  await page.getByText("Mark for Review & Next").and(page.locator("li")).waitFor();
  await KEYS.press(page, page.locator("[data-do=back]"));
  assert.equal(await person.place(), 3);
}

async function goesBack(person) {
  const { page } = person;
  const dialog = page.getByRole("dialog", { name: "Leave the exam?" });
  const back = async () => {
    await page.waitForFunction(() => history.state === "exam");
    await page.evaluate(() => history.back());
    await dialog.waitFor();
  };
  for (const key of ["Enter", "Escape"]) {
    await back();
    await page.keyboard.press(key);
    await page.locator("[data-do=quit-no]").waitFor({ state: "detached" });
    assert.equal(await person.place(), 3);
  }
  await page.reload();
  await question(page).waitFor();
  await back();
  // No node tells the list that the exam has begun.
  await page.route("**/api/v1/sittings?*", (route) => route.abort());
  await person.press("[data-do=quit-yes]");
  await page.getByText("Continue now. Your time is running, until").waitFor();
  await page.reload();
  await page.getByRole("button", { name: "Continue the exam" }).waitFor();
  await person.press("[data-do=practice]");
  await page.locator("#banner").getByText("The time of your real exam is running.").waitFor();
  await person.press("#banner button");
  await page.unroute("**/api/v1/sittings?*");
  await person.until("item");
  await person.seesAllGiven();
  await page.locator(".skip").press("Enter");
  await page.waitForURL(/#main$/u);
  assert.equal(await dialog.count(), 0, "the link to the content is taken for going back");
}

async function hearsTwice({ page }) {
  const heard = await listenTo(page);
  const announce = async (text) => {
    const { href } = document.querySelector("link[rel=stylesheet]");
    const { pageModules } = await import(new URL("js/app.js", href));
    (pageModules?.["js/dom.js"] ?? (await import(new URL("js/dom.js", href)))).announce(text);
  };
  for (let times = 0; times < 3; times += 1) await page.evaluate(announce, "the same");
  assert.equal((await heard()).filter((text) => text === "the same").length, 3);
}

async function losesTheConnection(person) {
  const { page } = person;
  await person.opens(3);
  const before = await page.locator("[data-do=next]").boundingBox();
  await person.context.route("**/api/**", (route) => route.abort());
  await person.answers();
  await page.locator("#banner").getByText("Your answers are safe on this computer. The server does not have them yet.").waitFor();
  assert.deepEqual(await page.locator("[data-do=next]").boundingBox(), before, "the banner moved the buttons");
  assert.match(await page.locator("#timer").innerText(), /^Time left \d+:\d\d/u);
}

/** Every size in one language after the other; in the long form, in each. */
async function seesAll(person) {
  const { page } = person;
  const languages = inTurn(LANGUAGES.toReversed());
  for (const size of SIZES) {
    for (const language of languages()) {
      await prefer(page, { language, theme: "light" });
      await resize(page, size);
      await person.goes("next");
      await settled(page);
      const [timer, stem, banner] = await Promise.all(["#timer", ".stem", "#banner"].map((each) => page.locator(each).boundingBox()));
      const where = `in ${language} at ${size}`;
      assert.ok(banner.height < 40, `the banner is ${banner.height} high ${where}`);
      assert.ok(timer.x + timer.width > size[0] - 20, `the time is not at the right ${where}`);
      assert.ok(banner.y - timer.y - timer.height > size[1] * 0.6, `the bars leave too little room ${where}`);
      if ((await page.locator(".note").innerText()) === "") assert.ok(stem.y > 0 && stem.y + 28 < banner.y, `no question is seen ${where}`);
      for (const y of [9_999, 0]) {
        await page.evaluate((to) => scrollTo(0, to), y);
        await sees(page, `#timer, #timer small, #banner, ${size[0] > 320 ? ".controls button" : "[data-do=next]"}`);
      }
      await page.locator("#display").click();
      await sees(page, ".menu-box");
      await page.keyboard.press("Escape");
    }
  }
  await prefer(page, { language: "en", theme: "light" });
}

async function tabsAround(person) {
  const { page } = person;
  for (const size of FULL ? SIZES : [SIZES[0], SIZES.at(-1)]) {
    await resize(page, size);
    await page.locator("[data-do=who]").focus();
    const last = page.locator("main button >> visible=true").last();
    for (const [key, end] of [["Tab", last], ["Shift+Tab", page.locator("[data-do=who]")]]) {
      do {
        await page.keyboard.press(key);
        await sees(page, ":focus");
      } while (!(await end.evaluate((element) => element === document.activeElement)));
    }
  }
}

async function pinches({ page, context }) {
  await resize(page, [414, 715]);
  const session = await context.newCDPSession(page);
  await session.send("Emulation.setPageScaleFactor", { pageScaleFactor: 2.5 });
  await page.waitForFunction(() => {
    const { left, right, top, bottom } = document.getElementById("banner").getBoundingClientRect();
    const { scale, offsetLeft: x, offsetTop: y, width, height } = visualViewport;
    return scale > 2 && left > x - 1 && right < x + width + 1 && top > y && bottom < y + height + 1;
  });
  await session.send("Emulation.setPageScaleFactor", { pageScaleFactor: 1 });
  await resize(page, SIZES[0]);
}

async function savesTheFile(person) {
  const { page } = person;
  await lastsLong(page);
  const [file] = await Promise.all([page.waitForEvent("download"), person.press("[data-do=save-file]")]);
  await page.getByRole("status").getByText(`The file ${file.suggestedFilename()} was sent`).waitFor();
  await sees(page, "[data-file]");
}

async function hearsWhatIsOpen(person) {
  await person.until("review");
  await resize(person.page, SIZES.at(-1));
  await person.press("[data-do=submit]");
  await sees(person.page, "#submit-sure, dialog button");
  const session = await person.context.newCDPSession(person.page);
  const { nodes } = await session.send("Accessibility.getFullAXTree");
  assert.match(nodes.find(({ role }) => role?.value === "dialog").description.value, /^Questions without an answer: 2\./u);
}

/** The browser's accessibility tree is asked, because an inert live region still has its text. */
async function hearsInADialog(person) {
  const { page, context } = person;
  const session = await context.newCDPSession(page);
  const isHeard = async (words) => {
    await page.waitForFunction((text) => [...document.querySelectorAll("dialog[open] > [aria-live]")].some((one) => one.textContent.includes(text)), words);
    const { nodes } = await session.send("Accessibility.getFullAXTree");
    const live = nodes.filter(({ ignored, properties }) => !ignored && properties?.some(({ name }) => name === "live"));
    const said = nodes.filter(({ parentId }) => live.some(({ nodeId }) => nodeId === parentId));
    assert.ok(said.some(({ name }) => name?.value.includes(words)), `"${words}" is in no live region`);
  };
  // No node answers, so the page goes by its own clock.
  const putForward = (seconds) => page.evaluate((ms) => {
    const now = performance.now.bind(performance);
    performance.now = () => now() + ms;
  }, seconds * 1000);
  await resize(page, SIZES[0]);
  await person.until("review");
  await person.press("[data-do=submit]");
  await page.locator("dialog[open]").waitFor();
  const left = (await page.locator("[role=timer]").textContent()).split(":").reduce((sum, part) => sum * 60 + Number(part), 0);
  await putForward(left - 290);
  // The banner's note about the file lapses in the same moment, which must not overwrite the time.
  await page.locator("#banner [data-file]").waitFor({ state: "detached" });
  await isHeard("Minutes left: 5");
  await context.unroute("**/api/**");
  await isHeard(await page.locator("#banner [data-connection=back] b").textContent());
  await page.keyboard.press("Escape");
  await person.until("item");
}
