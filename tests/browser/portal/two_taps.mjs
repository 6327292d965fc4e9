// From a slip's link to her total and her marks, on a phone in Marathi, with a certificate that the browser does not trust.
// Settings: see phone.mjs, and
//
// PARIKSHA_SERVERS    JSON: [{"host": "…", "port": 1}, …], Pune's exam server last
// PARIKSHA_PEOPLE     Lata, whose unsupervised test is open, and Uma, whose test opens later; each with `code` and `link`
// PARIKSHA_PICTURES   if set, a folder for each screen in four languages, light and dark
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { isAtDistrict, question, setting, telling, withBrowser } from "../drivers/page.mjs";
import { eventually, learns } from "../drivers/waiting.mjs";
import { PEOPLE, PHONE, Phone } from "./phone.mjs";

const PUNE = JSON.parse(setting("PARIKSHA_SERVERS")).at(-1);
const [LATA, UMA] = PEOPLE;
const PICTURES = process.env.PARIKSHA_PICTURES;
/** 400 kbit/s and 400 ms. */
const SLOW_LINE = { offline: false, latency: 400, downloadThroughput: 50_000, uploadThroughput: 50_000 };
/** From the link to the first question, with 300 bytes for each response's headers. */
const BYTES_MAX = 88_000;
/** The page ignores a second tap at the same place within 400 ms. */
const AFTER_TAP_MS = 450;
/** Admit card, board, hall and invigilator. */
const NOT_IN_A_TEST = /admit card|प्रवेशपत्र|मंडळ|कक्ष|पर्यवेक्षक/u;

const fragmentOf = ({ link }) => `${new URL(link).hash.replace(/&l=\w+/u, "")}&l=mr`;
const atServer = (person) => `https://${PUNE.host}/${fragmentOf(person)}`;

/** One browser of her phone, which notes her taps and everything that could give her code away. */
class Browser extends Phone {
  taken = [];
  addresses = [];

  /** The phone itself speaks English. A browser allows no service worker after a certificate's warning. */
  static async on(device) {
    const context = await device(PHONE);
    await context.addInitScript(() => {
      if (navigator.serviceWorker) navigator.serviceWorker.register = () => Promise.reject(new DOMException("untrusted", "SecurityError"));
    });
    const browser = new Browser(await context.newPage(), "mr");
    browser.session = await context.newCDPSession(browser.page);
    context.on("request", (request) => browser.addresses.push(request.url().split("#")[0], request.headers().referer ?? ""));
    return browser;
  }

  async tap(name, locator = this.page.locator(`[data-do=${name}]:visible`)) {
    await pause(AFTER_TAP_MS);
    this.taken.push(name);
    await locator.tap();
  }

  async chooses(answer) {
    await this.tap("an answer", question(this.page).getByRole("radio", { name: answer }));
    await isAtDistrict(this.page);
  }

  async sees(name, selector) {
    const { page } = this;
    await page.locator(selector).waitFor();
    // Whoever comes after a sign-out finds the phone's own language.
    if (name !== "sign-in") assert.equal(await page.locator("html").getAttribute("lang"), "mr");
    assert.doesNotMatch(await page.locator("body").innerText(), NOT_IN_A_TEST, name);
    await this.looks(name);
    for (const language of PICTURES ? ["en", "hi", "ur", "mr"] : []) {
      await page.locator("#language").selectOption(language, { force: true });
      await page.locator(`html[lang=${language}] #language:focus`).waitFor();
      await page.keyboard.press("Escape");
      for (const colorScheme of ["dark", "light"]) {
        await page.emulateMedia({ colorScheme });
        await page.screenshot({ path: join(PICTURES, `test-${name}-${language}-${colorScheme}.png`) });
      }
    }
  }

  async keptTheCode() {
    const { entries } = await this.session.send("Page.getNavigationHistory");
    const all = [...this.addresses, ...entries.map(({ url }) => url), await this.page.evaluate(() => document.referrer)];
    for (const { code } of PEOPLE) assert.deepEqual(all.filter((text) => text.includes(code.replaceAll("-", ""))), []);
    assert.deepEqual(this.findings, []);
  }
}

/** Runs in the page: presses Start the moment that it is there, and notes what had arrived when the first question was shown. */
function startsAtOnce() {
  const look = new MutationObserver(() => {
    if (!globalThis.startMs && document.querySelector("[data-do=begin][aria-disabled=false]")) {
      globalThis.startMs = performance.now();
      document.querySelector("[data-do=begin]").click();
    }
    if (!document.querySelector("article[data-view=item]")) return;
    look.disconnect();
    const entries = [...performance.getEntriesByType("navigation"), ...performance.getEntriesByType("resource")];
    const files = entries.map(({ name, transferSize, responseEnd }) => ({ path: new URL(name).pathname, bytes: transferSize, ms: responseEnd }));
    globalThis.firstQuestion = { ms: performance.now(), startMs: globalThis.startMs, files };
  });
  look.observe(document, { subtree: true, childList: true });
}

/** Times depend on the machine, so they are only printed. */
async function startsOnASlowLine(messenger) {
  const { page, session } = messenger;
  await page.addInitScript(startsAtOnce);
  await session.send("Network.enable");
  await session.send("Network.emulateNetworkConditions", SLOW_LINE);
  await page.goto(atServer(LATA), { waitUntil: "commit" });
  messenger.taken.push("the link", "Start");
  const { ms, startMs, files } = await (await page.waitForFunction(() => globalThis.firstQuestion)).jsonValue();
  await session.send("Network.emulateNetworkConditions", { offline: false, latency: 0, downloadThroughput: -1, uploadThroughput: -1 });
  const bytes = files.reduce((sum, file) => sum + file.bytes, 0);
  for (const file of files) console.log(`${String(file.bytes).padStart(7)} bytes at ${String(Math.round(file.ms)).padStart(5)} ms  ${file.path}`);
  console.log(`from the link: Start after ${Math.round(startMs)} ms, the first question after ${Math.round(ms)} ms and ${bytes} bytes`);
  const paths = files.map(({ path }) => path);
  assert.deepEqual(paths, [...new Set(paths)], "nothing is fetched twice");
  assert.deepEqual(paths.filter((path) => path.includes("/locales/")).map((path) => path.split("/").at(-1)), ["mr.json"]);
  assert.ok(bytes <= BYTES_MAX, `${bytes} bytes are over ${BYTES_MAX}`);
}

/** Every right option begins with "होय". She is wrong once, which costs a quarter. */
async function sitsInTwoBrowsers(messenger, chrome) {
  await messenger.sees("question", "article[data-view=item]");
  await messenger.chooses(/नाही/u);
  await messenger.tap("next");
  await messenger.chooses(/होय/u);

  const { page } = chrome;
  chrome.taken.push("the link");
  await page.goto(LATA.link.split("#")[0] + fragmentOf(LATA));
  await chrome.sees("continue", "[data-view=test] [data-mood=running]");
  await chrome.tap("begin");
  assert.ok(await question(page).getByRole("radio", { name: /होय/u }).isChecked(), "she goes on where she was");
  await learns(messenger.page.locator("[data-do=move]"));
  for (let place = 3; place <= 6; place += 1) {
    await chrome.tap("next");
    await chrome.chooses(/होय/u);
  }
  await chrome.tap("review");
  await chrome.sees("hand-in", "[data-view=review]");
  await chrome.tap("submit");
  await chrome.sees("total", "[data-total=ready]");
  assert.match(await page.locator("[data-total=ready] b").innerText(), /4\.75/u);
}

/** The test closes by itself, because she was its only candidate. Until the portal has heard of that, it offers to look again. */
async function seesHerMarks(chrome) {
  const { page } = chrome;
  await page.reload();
  await chrome.tap("marks");
  const again = page.locator("[data-do=again]");
  await again.or(page.locator(".total")).waitFor();
  await eventually("her marks", async () => {
    if (await again.isVisible()) await again.click({ timeout: 1_000 }).catch(() => {});
    return page.locator(".total").isVisible();
  }, 2_000);
  assert.match(await chrome.total(), /4\.75/u);
  assert.equal(await page.locator("html").getAttribute("lang"), "mr");
}

/** Uma borrows the phone, whose tab still shows Lata's test. */
async function lendsThePhone(messenger) {
  const { page } = messenger;
  const opens = (fragment) => page.evaluate((hash) => void (location.hash = hash), fragment);
  await opens(`#d=1&t=${"0".repeat(76)}&l=mr`);
  await messenger.sees("refused", "[data-view=link-refused][data-why=link-refused]");
  await opens(fragmentOf(UMA));
  await messenger.sees("start", "[data-view=test] [data-do=begin][aria-disabled=true]");
  assert.match(await page.locator("main").innerText(), /उमा.*6\s+प्रश्न.*30\s+मिनिटे.*0\.25.*\d\d:\d\d/su);
  await page.reload();
  await page.locator(".whose", { hasText: "उमा" }).waitFor();
  await messenger.tap("sign-out");
  await messenger.sees("sign-in", "#candidate");
  const stored = await page.evaluate(() => JSON.stringify([{ ...sessionStorage }, { ...localStorage }]));
  for (const { code } of PEOPLE) assert.ok(!stored.includes(code.replaceAll("-", "")), "a code has stayed in the browser");
}

test("two taps lead from a link to the first question, and nobody else is needed until her marks", async () => {
  const args = [`--host-resolver-rules=MAP ${PUNE.host} 127.0.0.1:${PUNE.port},MAP * ~NOTFOUND,EXCLUDE 127.0.0.1`, "--no-proxy-server", "--ignore-certificate-errors"];
  await withBrowser(args, async ({ device }) => {
    const messenger = await Browser.on(device);
    await telling(messenger.page, () => startsOnASlowLine(messenger));
    const chrome = await Browser.on(device);
    await telling(chrome.page, () => sitsInTwoBrowsers(messenger, chrome).then(() => seesHerMarks(chrome)));
    const taps = [...messenger.taken, ...chrome.taken];
    console.log(`${taps.length} taps for six questions, a change of browser and her marks: ${taps.join(", ")}`);
    await telling(messenger.page, () => lendsThePhone(messenger));
    for (const browser of [messenger, chrome]) await browser.keptTheCode();
  });
});
