// A person at the console. They have no mouse: each control is reached with Tab, and a radio button takes the focus directly. Tab starts at
// the control before; in the long form, wherever the focus is. The usual way avoids `locator.evaluate`, for which Playwright loads its
// scripts into each document a second time.
//
// PARIKSHA_CONSOLE_SCREENS   a folder for a picture of every page that is looked at; the long form takes each in light and dark
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { FULL, inTurn } from "../drivers/full.mjs";
import { bringAxe } from "../drivers/senses.mjs";
import { PATIENCE_MS } from "../drivers/waiting.mjs";
import { CONSOLE, path } from "./system.mjs";
import { rawIn } from "./words.mjs";

const SCREEN = { width: 1366, height: 768 };
const RULES = { runOnly: ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa", "best-practice"], rules: { "target-size": { enabled: true } } };
const colorSchemes = inTurn(["dark", "light"]);

/** Stands in names, titles, reasons and essays. It must be read, and never become an element. */
export const MARKUP = "'><u id=x>{count}&amp;";

/** What was wrong with the pages that were looked at, by their names. */
export const findings = new Map();

/** The audit log is a signed record, and exam servers are invited into a district by its name. */
const EXACT_PAGES = /^\/(people\/audit|machines)\b/u;

export class Desk {
  /** Whether the person knows tests only by their titles, and so must meet no raw form on any page. */
  isLecturer = false;

  /**
   * Notes the raw forms of a page as findings.
   * @param {string} [html] The default is the page that is open.
   * @param {string} [address]
   */
  async checkWords(html, address = new URL(this.page.url()).pathname) {
    if (!this.isLecturer || EXACT_PAGES.test(address)) return;
    for (const found of rawIn(html ?? await this.page.content())) findings.set(`${address}: ${found}`, ["a raw form"]);
  }

  /** Its tab shows nothing yet. */
  static async blank(device, address = CONSOLE) {
    // Otherwise the spinner of each form that waits is painted 60 times a second.
    const context = await device({ viewport: SCREEN, reducedMotion: "reduce", baseURL: new URL(address).origin });
    context.setDefaultTimeout(Number(process.env.PARIKSHA_PATIENCE_MS ?? PATIENCE_MS));
    return Object.assign(new Desk(), { page: await context.newPage() });
  }

  static async open(device, address = CONSOLE) {
    const desk = await Desk.blank(device, address);
    await desk.page.goto(address);
    if (address.includes("#")) await desk.page.waitForURL("**/today");
    return desk;
  }

  /** Opens the finished stage of an exam's page that hides what is looked for. */
  async unfold(wanted) {
    if (!/\/exams\/[^/]+$/u.test(this.page.url()) || await wanted.filter({ visible: true }).count()) return;
    const hidden = wanted.and(this.page.locator(".stage:not([open]) *")).first();
    if (await hidden.count()) await hidden.locator("xpath=ancestor::details[last()]/summary").press("Enter");
  }

  async sees(text, within = "main") {
    await this.unfold(this.page.locator(within).getByText(text));
    await this.page.locator(within).getByText(text).filter({ visible: true }).first().waitFor().catch((error) => this.fail(error));
  }

  async fail(error) {
    throw new Error(`${error.message}\n${this.page.url()} shows:\n${await this.page.locator("main").innerText()}`);
  }

  async reach(controls) {
    await this.unfold(controls);
    const control = controls.filter({ visible: true }).first();
    await (FULL ? control.waitFor() : control.focus()).catch((error) => this.fail(error));
    if (!FULL) {
      for (const key of ["Shift+Tab", "Tab"]) await this.page.keyboard.press(key);
      if (await control.and(this.page.locator(":focus")).count()) return control;
    }
    const side = (element) => element.compareDocumentPosition(document.activeElement);
    for (let presses = 0, position; (position = await control.evaluate(side)) !== 0; presses += 1) {
      assert.ok(presses < 1000, `Tab does not reach ${control}`);
      await this.page.keyboard.press(position & 4 ? "Shift+Tab" : "Tab");
    }
    return control;
  }

  async press(name, within = "main") {
    await this.reach(this.page.locator(within).locator("a, button, summary").filter({ hasText: name }));
    await this.checkWords();
    await this.page.keyboard.press("Enter");
  }

  /** Presses something that opens a page. */
  async follow(name, within) {
    await Promise.all([this.page.waitForEvent("load").catch((error) => this.fail(error)), this.press(name, within)]);
  }

  async go(section, ...links) {
    await this.follow(section, "#bar nav");
    for (const link of links) await this.follow(link, "#page");
  }

  /** The menu's current entry is the first of `names`, and the trail has them all. */
  async isUnder(...names) {
    assert.deepEqual(await this.page.locator("#bar nav [aria-current], #trail a").allInnerTexts(), [names[0], ...names], this.page.url());
  }

  /** By the beginning of each label. */
  async fill(values) {
    for (const [label, value] of Object.entries(values)) {
      const fields = this.page.locator("main").getByLabel(new RegExp(`^\\s*${label}`, "u")).and(this.page.locator("input, select, textarea")).filter({ visible: true });
      const type = await fields.first().getAttribute("type").catch((error) => this.fail(error));
      const field = type === "radio" ? fields.first() : await this.reach(fields);
      if (value === true) await field.press("Space");
      else if (type === "file") await field.setInputFiles(value);
      else if (type === null && await field.and(this.page.locator("select")).count()) await field.selectOption(value);
      else await field.fill(String(value));
    }
  }

  async download(name, within) {
    const [download] = await Promise.all([this.page.waitForEvent("download"), this.press(name, within)]);
    await download.saveAs(path(download.suggestedFilename()));
    return path(download.suggestedFilename());
  }

  /** The request comes to the page that is open, without a reload. */
  async approve(words, name) {
    await this.sees(words, "#notes");
    await this.follow("Decide…");
    if (name) await this.look(name);
    await this.follow("Approve");
  }

  /** axe in light or dark (in the long form, in both), people's markup, and the width of a phone. */
  async look(name) {
    const { page } = this;
    const found = [];
    await page.locator("[data-load]").first().waitFor({ state: "detached" });
    await this.checkWords();
    await bringAxe(page);
    await page.evaluate(() => scrollTo(0, 0));
    for (const colorScheme of colorSchemes()) {
      await page.emulateMedia({ colorScheme });
      const run = async (rules) => (await globalThis.axe.run({ ...rules, resultTypes: ["violations"] })).violations;
      for (const { id, nodes } of await page.evaluate(run, RULES)) found.push(`${colorScheme}: ${id}: ${nodes[0].html.slice(0, 200)}`);
      await this.picture(`${name}-${colorScheme}`);
    }
    if (await page.locator("u#x").count()) found.push("text became markup");
    await page.setViewportSize({ width: 320, height: 640 });
    if (await page.evaluate(() => document.documentElement.scrollWidth > innerWidth)) found.push("it scrolls sideways at 320 px");
    await page.setViewportSize(SCREEN);
    findings.set(name, found);
  }

  async picture(name) {
    const folder = process.env.PARIKSHA_CONSOLE_SCREENS;
    if (!folder) return;
    const session = await this.page.context().newCDPSession(this.page);
    const { data } = await session.send("Page.captureScreenshot", { format: "webp", quality: 85, captureBeyondViewport: true });
    writeFileSync(`${folder}/${name}.webp`, Buffer.from(data, "base64"));
  }
}
