// A lab's computer at `pariksha serve`, in the whole Chromium, which ignores no certificate error here. Its arguments are one of:
//
// sits URL CODE PID   candidate 1 sits an exam. PID is a process in the PC's network namespace
// trusts URL...       each page opens without a warning
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { WHOLE, allSaved, openProfile, setting, telling } from "../drivers/page.mjs";
import { Person } from "../drivers/person.mjs";
import { eventually } from "../drivers/waiting.mjs";
import { witness } from "../drivers/witness.mjs";

/** This is four times as long as `serve` waits before it moves. */
const OUTAGE_MS = 60_000;
const [HOME, PICTURES] = [setting("HOME"), process.env.PARIKSHA_PICTURES];

async function passesWarning(page) {
  await page.click("#details-button");
  await page.click("#proceed-link");
}

/** Clearing the history makes Chromium forget accepted warnings, as seven days do. A change of the network ends its connections. */
async function forgetsWarning(context) {
  const settings = await context.newPage();
  await settings.goto("chrome://settings/help");
  await settings.evaluate(async () => {
    const [{ sendWithPromise }, allTime] = [await import("chrome://resources/js/cr.js"), 4];
    await sendWithPromise("initializeClearBrowsingData");
    await sendWithPromise("clearBrowsingData", ["browser.clear_data.browsing_history"], allTime);
  });
  await settings.close();
  execFileSync("sh", ["-ec", "ip address add 192.168.1.99/24 dev lab"]);
}

async function answers(person, count) {
  for (let done = 0; done < count; done += 1) {
    await person.answers();
    await person.isKept();
    await person.goes("next");
  }
}

/** NetworkManager drops the address of a card without a carrier. */
async function linkDrops(person, pid) {
  const atPc = (script) => execFileSync("nsenter", ["--target", pid, "--net", "sh", "-ec", script]);
  atPc("ip link set lab down; ip -4 address flush dev lab");
  await Promise.all([pause(OUTAGE_MS), answers(person, 3)]);
  await person.page.locator(".sum[data-device='3']").waitFor();
  atPc("ip link set lab up; ip address add 192.168.1.20/24 dev lab");
  await allSaved(person.page);
}

async function warningEnds(person) {
  const { context, page, url } = person;
  const hall = await context.newPage();
  await hall.goto(`${url}/hall`);
  await hall.getByLabel("Your name").fill("Sunita");
  await hall.getByLabel("Code of the day").fill("12345678");
  await forgetsWarning(context);
  await eventually("the browser refuses the certificate", () => hall.evaluate(() => fetch("/reached", { cache: "no-store" }).then(() => false, () => true)));
  await hall.getByRole("button", { name: "Sign in" }).click();
  await answers(person, 2);
  const [link, hallLink] = [page, hall].map((one) => one.getByRole("link", { name: "Open 192.168.1.20 in a new tab" }));
  for (const one of [link, hallLink]) assert.deepEqual(await one.evaluate(({ href, target }) => [href, target]), [`${url}/reached`, "_blank"]);
  await page.locator(".sum[data-device='2']").waitFor();
  if (PICTURES) for (const [name, one] of Object.entries({ page, hall })) await one.screenshot({ path: `${PICTURES}/warning-${name}.png` });
  const [tab] = await Promise.all([context.waitForEvent("page"), link.click()]);
  await passesWarning(tab);
  await tab.getByText("Close this tab").waitFor();
  await tab.close();
  await allSaved(page);
  await hall.getByRole("button", { name: "Sign in" }).click();
  for (const one of [link, hallLink]) await one.waitFor({ state: "detached" });
}

async function sits(page, [url, code, pid]) {
  const shown = [];
  await witness(page.context(), shown);
  const person = Object.assign(await Person.on(page, { candidate: 1, code, url: url.replace("https", "http") }), { url, shown });
  await page.click("#continue");
  await passesWarning(page);
  await person.until("item");
  const loaded = await page.evaluate(() => performance.timeOrigin);
  await answers(person, 1);
  await allSaved(page);
  await linkDrops(person, pid);
  await warningEnds(person);
  assert.equal(await page.evaluate(() => performance.timeOrigin), loaded, "the page was loaded again");
  writeFileSync(`${HOME}/given.json`, JSON.stringify(Object.fromEntries(person.given)));
}

async function trusts(page, urls) {
  for (const url of urls) await eventually(`${url} opens`, async () => (await page.goto(url)).ok());
}

const [part, ...rest] = process.argv.slice(2);
test(`a lab's computer ${part}`, async () => {
  const complaints = [];
  const { context, page } = await openProfile(mkdtempSync(`${HOME}/profile-`), complaints, ["--no-proxy-server"], WHOLE);
  try {
    await telling(page, () => ({ sits, trusts })[part](page, rest));
    assert.deepEqual(complaints, []);
  } finally {
    await context.close();
  }
});
