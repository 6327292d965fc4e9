// A test on a small phone: where the question begins, the one row of buttons, the menu, the minus key, a cut line, the hand-in and the
// total. axe-core looks at each screen, in English and Urdu, also at 200 %. Plans its own test. Settings: see drivers/hall.mjs.
import assert from "node:assert/strict";
import { test } from "node:test";
import { tellOfNobody } from "../../drivers/hall.mjs";
import { FINGER } from "../../drivers/hands.mjs";
import { isAtDistrict, question, telling, withDevices } from "../../drivers/page.mjs";
import { Person } from "../../drivers/person.mjs";
import { bringAxe, listenTo, outOfSight, settled } from "../../drivers/senses.mjs";
import { plansTest } from "../../drivers/unsupervised.mjs";
import { learns } from "../../drivers/waiting.mjs";

const PHONE = { width: 360, height: 640 };
/** What is left of a low window at 200 %, and of a phone whose page is enlarged. */
const ENLARGED = [{ width: 640, height: 360 }, { width: 320, height: 256 }];
const RULES = { runOnly: { type: "tag", values: ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa", "best-practice"] } };
/** The file mixes its sections. */
const PAPER = `section,stem,a,b,key,kind
Rivers,Which river flows through Nashik?,Godavari,Krishna,A,
Winter,Which month is colder in Pune?,January,May,A,
Rivers,Which river flows through Sangli?,Krishna,Tapi,A,
Winter,Which town has snow?,Shimla,Panaji,A,
Numbers,What is 3 minus 8?,,,-5,number
`;

async function isAccessible(page, where) {
  await settled(page);
  await bringAxe(page);
  const found = await page.evaluate(async (rules) => {
    const { violations } = await globalThis.axe.run(document, rules);
    const { scrollWidth, clientWidth } = document.documentElement;
    const wide = scrollWidth > clientWidth ? ["it scrolls sideways"] : [];
    return [...wide, ...violations.map(({ id, nodes }) => `${id}: ${nodes.map(({ html }) => html.slice(0, 120)).join("; ")}`)];
  }, RULES);
  assert.deepEqual(found, [], where);
  assert.doesNotMatch(await page.locator("body").innerText(), /admit card|\bboard\b|\bhall\b|invigilator/iu, where);
}

/** The time, the saved state and the buttons are whole on the screen, and the buttons are one row. */
async function hasOneRow(page, where) {
  await settled(page);
  const buttons = page.locator("main button:visible");
  assert.deepEqual(await outOfSight(buttons.or(page.locator("#timer [role=timer], article .safety"))), [], where);
  const tops = await buttons.evaluateAll((all) => all.map((each) => each.getBoundingClientRect().top));
  assert.deepEqual(tops, [tops[0], tops[0]], where);
}

async function isLight(page, language) {
  await page.locator("#display").click();
  await page.selectOption("#language", language);
  await page.locator(`html[lang=${language}] .menu[open] #language:focus`).waitFor();
  await isAccessible(page, `the menu in ${language}`);
  await page.keyboard.press("Escape");
  for (const size of [...ENLARGED, PHONE]) {
    await page.setViewportSize(size);
    await hasOneRow(page, `${language} at ${size.width} px`);
  }
  await page.evaluate(() => scrollTo(0, 0));
  await isAccessible(page, `the question in ${language}`);
  const stem = await question(page).locator(".stem").boundingBox();
  assert.ok(stem.y < PHONE.height / 4, `in ${language} the question begins at ${stem.y} px`);
}

async function answersInACut(person) {
  const { page, context } = person;
  await context.setOffline(true);
  const right = (await question(page).innerText()).includes("Nashik") ? "Godavari" : "Krishna";
  await question(page).getByRole("radio", { name: right }).check();
  await question(page).getByText("Saved on this device only").waitFor();
  await page.locator("#banner").getByText("Keep answering. Do not reload the page.").waitFor();
  await context.setOffline(false);
  await isAtDistrict(page);
}

async function usesTheMenu(person) {
  const { page } = person;
  await person.press("#display");
  const groups = await page.locator(".menu .group").evaluateAll((all) => all.map((group) => group.querySelector("ol").innerText.match(/\d/gu).join()));
  assert.deepEqual(groups, ["1,2", "3,4", "5"], "each section's questions follow each other");
  await person.press("[data-do=mark]");
  await question(page).getByText("Marked for review").waitFor();
  assert.deepEqual([await person.place(), await page.locator(".menu[open]").count()], [1, 0]);
  await person.opens(5);
}

async function typesBelowZero(person) {
  const { page } = person;
  const field = question(page).locator("input");
  await field.fill("5");
  for (const shown of ["-5", "5", "-5"]) {
    await person.press("[data-do=minus]");
    assert.equal(await field.inputValue(), shown);
  }
  assert.ok(await field.evaluate((input) => input === document.activeElement), "the keypad stays open");
  await isAtDistrict(page);
}

async function handsIn(person) {
  const { page } = person;
  await person.press("[data-do=review]");
  await page.getByText("Questions without an answer: 2, 3, 4").waitFor();
  await page.getByText("This is final.").waitFor();
  assert.equal(await page.locator("main .palette button:visible").count(), 4, "those three, and the marked one");
  await isAccessible(page, "the hand-in");
  const heard = await listenTo(page);
  await person.press("[data-do=submit]");
  await page.locator("[data-total=ready]").getByText("2 out of 5").waitFor();
  await learns(page.locator("[data-delivered=true]"));
  assert.equal((await heard()).filter((text) => text.includes("2 out of 5")).length, 1);
  await isAccessible(page, "the receipt");
  await page.reload();
  await page.locator("[data-total=ready]").getByText("2 out of 5").waitFor();
}

test("a test is light on a phone", () => withDevices(async ({ device }) => {
  const url = await plansTest("light", "Asha Patil", PAPER);
  // A browser allows no service worker after a certificate's warning.
  const phone = await device({ viewport: PHONE, hasTouch: true, isMobile: true, reducedMotion: "reduce", serviceWorkers: "block" });
  const person = await Person.on(await phone.newPage(), { url }, FINGER);
  await telling(person.page, async () => {
    await person.until("item");
    for (const language of ["ur", "en"]) await isLight(person.page, language);
    await answersInACut(person);
    await usesTheMenu(person);
    await typesBelowZero(person);
    await handsIn(person);
  });
  tellOfNobody();
}));
