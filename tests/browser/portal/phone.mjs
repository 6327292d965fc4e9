// A cheap phone at the portal, for the scripts that tests/system/browser/portal.rs runs step by step.
//
// PARIKSHA_PORTAL     the portal's address
// PARIKSHA_STEP       which step to run; the board acts between them
// PARIKSHA_PEOPLE     JSON: [{"candidate": 1, "code": "…", "medium": "mr", "name": "…"}, …]
// PARIKSHA_NOTES      a file that lasts from one step to the next
// PARIKSHA_PICTURES   if set, a folder for a screenshot of every screen
import assert from "node:assert/strict";
import { existsSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { speaker } from "../../../node/web/js/words.js";
import { setting, telling, withDevices } from "../drivers/page.mjs";
import { bringAxe } from "../drivers/senses.mjs";

export const PORTAL = setting("PARIKSHA_PORTAL");
export const PEOPLE = JSON.parse(setting("PARIKSHA_PEOPLE"));
const NOTES = setting("PARIKSHA_NOTES");
/** Its clock is not India's, and it speaks English until somebody chooses. */
export const PHONE = { viewport: { width: 360, height: 740 }, isMobile: true, hasTouch: true, reducedMotion: "reduce", timezoneId: "Asia/Dubai" };
const RULES = {
  runOnly: { type: "tag", values: ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22a", "wcag22aa", "best-practice"] },
  rules: { "target-size": { enabled: true } },
  resultTypes: ["violations"],
};

/** A test that runs in one step only. */
export const inStep = (step, name, run) => setting("PARIKSHA_STEP") === step && test(name, run);

export const notes = () => (existsSync(NOTES) ? JSON.parse(readFileSync(NOTES, "utf8")) : {});
export const note = (name, value) => writeFileSync(NOTES, JSON.stringify({ ...notes(), [name]: value }));

/** The portal's own texts in a language. */
export function sayIn(language) {
  const folder = new URL(`../../../coordinator/portal/page/locales/${language}/`, import.meta.url);
  return speaker(Object.assign({}, ...readdirSync(folder).map((name) => JSON.parse(readFileSync(new URL(name, folder), "utf8")))));
}

export class Phone {
  /** What axe-core found, and which screens scroll sideways: one run tells of all. */
  findings = [];

  constructor(page, language) {
    Object.assign(this, { page, language, say: sayIn(language) });
  }

  /** Opens the first page and chooses the language. */
  async opens() {
    await this.page.goto(PORTAL);
    await this.taps(`language-${this.language}`);
    await this.shows("home.title");
  }

  taps(does, scope = this.page) {
    return scope.locator(`[data-do=${does}]`).first().tap();
  }

  /** Waits for one of the portal's texts. */
  shows(name, values) {
    return this.page.getByText(this.say(name, values)).first().waitFor();
  }

  async types({ candidate, code }) {
    await this.page.fill("#candidate", String(candidate));
    await this.page.fill("#code", code);
    await this.submits();
  }

  submits() {
    return this.page.locator("button[type=submit]").tap();
  }

  async signsIn(person) {
    await this.types(person);
    await this.page.locator(".lead", { hasText: person.name }).waitFor();
  }

  /** The marks that the screen shows in large. */
  total() {
    return this.page.locator(".total .out-of").innerText();
  }

  async looks(name) {
    const { page } = this;
    await page.locator(".waiting p").waitFor({ state: "detached" });
    await bringAxe(page);
    const found = await page.evaluate(async (rules) => {
      const { violations } = await globalThis.axe.run(document, rules);
      const told = violations.flatMap(({ id, nodes }) => nodes.map(({ html, failureSummary }) => `${id}: ${html.slice(0, 160)} ${failureSummary}`));
      return document.documentElement.scrollWidth > 360 ? ["it scrolls sideways", ...told] : told;
    }, RULES);
    this.findings.push(...found.map((what) => `${name}: ${what}`));
    const folder = process.env.PARIKSHA_PICTURES;
    if (folder) await page.screenshot({ path: join(folder, `portal-${name}-${this.language}.png`), fullPage: true });
  }
}

/** Runs `use(phone)` on a phone that has never seen the portal. The one in Urdu is dark. */
export const onPhone = (language, use) => withDevices(async ({ device }) => {
  const context = await device({ ...PHONE, colorScheme: language === "ur" ? "dark" : "light" });
  const phone = new Phone(await context.newPage(), language);
  await telling(phone.page, () => use(phone));
  assert.deepEqual(phone.findings, []);
});
