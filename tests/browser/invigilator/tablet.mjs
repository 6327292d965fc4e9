// An invigilator with a tablet: everything is done by touch.
//
// PARIKSHA_HALL_SCREENS   a folder for a picture of every screen that is looked at; the long form takes each in every language
import { writeFileSync } from "node:fs";
import { inTurn } from "../full.mjs";
import { bringAxe } from "../senses.mjs";
import { PATIENCE_MS } from "../waiting.mjs";

const SCREEN = { width: 1180, height: 820 };
const RULES = { runOnly: ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa", "best-practice"], rules: { "target-size": { enabled: true } } };
const PLAIN = ["en", "light"];
const looks = inTurn([["hi", "dark"], ["mr", "light"], PLAIN]);

/** What was wrong with the screens that were looked at, by their names. */
export const findings = new Map();

export class Tablet {
  static async open(device, node) {
    const page = await (await device({ viewport: SCREEN, hasTouch: true, permissions: ["camera"] })).newPage();
    page.setDefaultTimeout(Number(process.env.PARIKSHA_PATIENCE_MS ?? PATIENCE_MS));
    await page.goto(`${node}/hall`);
    await page.getByLabel("Your name").waitFor();
    return Object.assign(new Tablet(), { page });
  }

  /** The dialog while it is open. */
  get front() {
    return this.page.locator("#page, dialog[open]").last();
  }

  /** Taps one control after the other. A text is the whole of a control's words. */
  async tap(...names) {
    for (const name of names) {
      const hasText = name instanceof RegExp ? name : new RegExp(`^${name}$`, "u");
      await this.front.locator("button, a, label", { hasText }).first().tap();
      await this.page.locator("body:not(.busy)").waitFor();
    }
  }

  async type(label, text) {
    await this.front.getByLabel(label).tap();
    await this.front.getByLabel(label).fill(text);
  }

  async choose(name, files) {
    const [chooser] = await Promise.all([this.page.waitForEvent("filechooser"), this.tap(name)]);
    await chooser.setFiles(files);
  }

  async sees(...texts) {
    for (const text of texts) await this.front.getByText(text).first().waitFor();
  }

  async signIn(name, code) {
    await this.type("Your name", name);
    await this.type("Code of the day", code);
    await this.tap("Sign in");
  }

  async seat({ candidate }) {
    await this.tap(/^Seats/u);
    await this.page.locator(`.plan a[href="#candidate/${candidate}"]`).tap();
    await this.sees("Write down an incident");
  }

  async shows([language, colorScheme]) {
    await this.page.emulateMedia({ colorScheme });
    // A dialog covers the menu.
    await this.page.locator("select").evaluate((menu, value) => Object.assign(menu, { value }).dispatchEvent(new Event("change")), language);
  }

  /** Gives the screen to axe in the next language, or in the long form in each; Hindi is the one in the dark. */
  async look(name) {
    const [{ page }, found] = [this, []];
    await bringAxe(page);
    await page.evaluate(() => scrollTo(0, 0));
    for (const [language, colorScheme] of looks()) {
      await this.shows([language, colorScheme]);
      const run = async (rules) => (await globalThis.axe.run({ ...rules, resultTypes: ["violations"] })).violations;
      for (const { id, nodes } of await page.evaluate(run, RULES)) found.push(`${language}: ${id}: ${nodes[0].html.slice(0, 200)}`);
      await this.picture(`${name}-${language}`);
    }
    await this.shows(PLAIN);
    if (await page.locator("u#x").count()) found.push("text became markup");
    found.push(...(await this.front.innerText()).match(/\b(?:state|advice|act|kind|need|paper|end|error)\.[a-z]\S+|undefined|NaN/gu) ?? []);
    await page.setViewportSize({ width: 320, height: 640 });
    if (await page.evaluate(() => document.documentElement.scrollWidth > innerWidth)) found.push("it scrolls sideways at 320 px");
    await page.setViewportSize(SCREEN);
    findings.set(name, found);
  }

  async picture(name) {
    const folder = process.env.PARIKSHA_HALL_SCREENS;
    if (!folder) return;
    const session = await this.page.context().newCDPSession(this.page);
    const { data } = await session.send("Page.captureScreenshot", { format: "webp", quality: 85 });
    writeFileSync(`${folder}/${name}.webp`, Buffer.from(data, "base64"));
  }
}
