// Registered needs follow the candidate from computer to computer, and stay at none. Settings: see drivers/hall.mjs.
import assert from "node:assert/strict";
import { test } from "node:test";
import { NODE, grant, somebodyAt, tell } from "../../drivers/hall.mjs";
import { withDevices } from "../../drivers/page.mjs";
import { Person } from "../../drivers/person.mjs";

const isShown = ({ page }, size, theme) => page.locator(`html[data-size=${size}][data-theme=${theme}]`).waitFor();

async function chooses(person, size) {
  await person.press("#display");
  await person.press(`#size-${size}`);
  // The button says so once the choice is stored.
  await person.page.locator(`#size-${size}[aria-pressed=true]`).waitFor();
  await person.page.keyboard.press("Escape");
}

async function signsOut(person) {
  await person.until("lobby");
  await person.press("[data-do=sign-out]");
  await person.page.locator("#candidate").waitFor();
  await isShown(person, "normal", "system");
}

test("registered letters and contrast apply at every computer, and the candidate has the last word", async () => {
  await withDevices(async ({ device }) => {
    const who = somebodyAt(NODE);
    const first = await Person.at(await device(), who);
    await first.until("lobby");
    await chooses(first, "small");

    await grant(NODE, who.candidate, ["scribe", "letters", "contrast", "reader"]);
    await first.page.reload();
    await isShown(first, "large", "contrast");
    const told = await first.page.locator("[data-needs~=scribe]").textContent();
    assert.match(told, /Scribe, Larger text, High contrast, Reader or screen reader.*For screen readers/u);
    await chooses(first, "normal");
    await first.page.reload();
    await isShown(first, "normal", "contrast");
    await signsOut(first);

    const second = await Person.at(await device(), who);
    await second.until("item");
    await isShown(second, "large", "contrast");
    await second.answers();
    await second.isAtDistrict();
    await second.hasReceipt();
    tell(second);
  });
});
