// What the browser tests share: browsers that keep what they complain of, settings, and where a question is on the page.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after } from "node:test";
import { FULL } from "./full.mjs";
import { PATIENCE_MS } from "./waiting.mjs";

/** An `import` would scan Playwright's megabytes for their exports first, in each script. */
export const { chromium } = createRequire(import.meta.url)("playwright-core");

/** Chromium as people have it: for its own warnings, its settings, its clipboard and its camera. */
export const WHOLE = process.env.PARIKSHA_CHROMIUM ?? "/usr/bin/chromium";
/** The same engine without a window around it. Making that window takes three seconds of processor time for each device. */
const SHELL = process.env.PARIKSHA_CHROMIUM ?? "/usr/bin/chromium-headless-shell";
export const ARGS = [
  "--headless", "--no-sandbox", "--disable-gpu", "--disable-quic", "--no-first-run",
  "--disable-background-networking", "--disable-component-update", "--disable-sync",
];
const DESKTOP = { width: 1024, height: 768 };

/** A setting from the environment. */
export function setting(name) {
  const value = process.env[name];
  assert.ok(value, `${name} must be set; see the head of the script`);
  return value;
}

/** For trying out: see source.mjs. */
export async function prepared(context) {
  context.setDefaultTimeout(PATIENCE_MS);
  const source = process.env.PARIKSHA_PAGE_SOURCE;
  if (source) await (await import("./source.mjs")).fromTree(context, source);
  return context;
}

/** Two processes fewer to start and to talk to. Chromium reads only the last list of features, so this repeats Playwright's. */
const IN_ONE_PROCESS = ["--in-process-gpu", "--enable-features=CDPScreenshotNewSurface,NetworkServiceInProcess2"];

const launch = (program, args) => ({ executablePath: program, args: [...ARGS, ...(program === WHOLE ? [] : IN_ONE_PROCESS), ...args] });

/** Collects what a page complains of: errors that nobody caught, and what its security policy forbade. */
export function listen(page, complaints) {
  page.on("pageerror", (error) => complaints.push(String(error)));
  page.on("console", (message) => {
    if (message.type() === "error" && /Content Security Policy|Uncaught/u.test(message.text())) complaints.push(message.text());
  });
}

/** The browser that a script's tests share, once one has asked for it. */
let shared = null;
after(async () => (await shared)?.close());

/**
 * Runs `use({ device, browser })` in the script's browser; `device(options)` opens a context of its own, which keeps its
 * storage while it is open. It must end without a complaint of any page.
 */
export async function withDevices(use) {
  shared ??= chromium.launch(launch(SHELL, []));
  await withDevicesOf(await shared, use);
}

/** The same in a browser of its own. */
export async function withBrowser(args, use, program = SHELL) {
  const browser = await chromium.launch(launch(program, args));
  try {
    await withDevicesOf(browser, use);
  } finally {
    await browser.close();
  }
}

async function withDevicesOf(browser, use) {
  const complaints = [];
  const device = async (options = {}) => {
    const context = await prepared(await browser.newContext({ locale: "en-IN", viewport: DESKTOP, ...options }));
    context.on("page", (page) => listen(page, complaints));
    return context;
  };
  try {
    await use({ device, browser });
    assert.deepEqual(complaints, []);
  } finally {
    await Promise.all(browser.contexts().map((context) => context.close()));
  }
}

/** A browser with what it keeps in `profile`, as a device that may be switched off; see `dies`. */
export async function openProfile(profile, complaints, args = [], program = FULL ? WHOLE : SHELL) {
  const settings = { ...launch(program, args), locale: "en-IN", viewport: DESKTOP };
  const context = await prepared(await chromium.launchPersistentContext(profile, settings));
  const page = context.pages()[0] ?? (await context.newPage());
  listen(page, complaints);
  return { context, page };
}

/** The whole browser goes at once, with nothing written that was not on the disk. */
export async function dies(context) {
  const session = await context.browser().newBrowserCDPSession();
  const { processInfo } = await session.send("SystemInfo.getProcessInfo");
  const gone = new Promise((resolve) => context.once("close", resolve));
  process.kill(processInfo.find(({ type }) => type === "browser").id, "SIGKILL");
  await gone;
}

/** Runs `sit(page)` in a browser of its own; it must end without a complaint, and an error tells what the page showed. */
export async function inBrowser(sit, program = SHELL) {
  const profile = mkdtempSync(join(tmpdir(), "pariksha-browser-"));
  const complaints = [];
  const { context, page } = await openProfile(profile, complaints, [], program);
  try {
    await telling(page, () => sit(page));
    assert.deepEqual(complaints, []);
  } finally {
    await context.close();
    rmSync(profile, { recursive: true, force: true });
  }
}

/** Runs `act`; its error tells what the page showed. */
export async function telling(page, act) {
  try {
    return await act();
  } catch (error) {
    const text = await page.locator("body").innerText({ timeout: 1_000 }).catch(() => "(no page)");
    throw new Error(`${error.stack}\n\nthe page showed: ${text.replace(/\s*\n\s*/gu, " | ")}`, { cause: error });
  }
}

/** The candidate of a test with one. */
export const somebody = () => ({
  candidate: setting("PARIKSHA_CANDIDATE"), code: setting("PARIKSHA_CODE"), url: setting("PARIKSHA_URL"),
});

/** The question that is shown. */
export const question = (page) => page.locator("article[data-view=item]");

/** What stands above the question. */
export const heading = (page) => question(page).getByRole("heading").innerText();

/** The question that is shown: its item number, kind and options in the order shown. */
export async function shown(page) {
  const field = question(page).locator("fieldset");
  const options = await field.locator("[data-option]").evaluateAll((inputs) => inputs.map((input) => Number(input.dataset.option)));
  return { item: Number(await field.getAttribute("data-item")), kind: await field.getAttribute("data-kind"), options };
}

/** Goes to the next or the previous question. */
export async function go(page, direction) {
  const before = await heading(page);
  await question(page).locator(`[data-do=${direction}]`).click();
  await page.waitForFunction((text) => document.querySelector("article h1")?.innerText !== text, before);
}

/** Waits until the page says of the question that is shown that its answer is at the district. */
export const isAtDistrict = (page) => question(page).locator(["node", "district", "centre"].map((each) => `[data-safety=${each}]`).join(", ")).waitFor();

/** Waits until the page says that nothing is on this device only. */
export const allSaved = (page) => page.locator(".sum[data-device='0']").waitFor();
