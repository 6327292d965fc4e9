// axe-core looks at every screen in every language at 100, 200 and 400 %, and at its colours in every theme. No screen scrolls sideways, and
// the time left is in view. Settings: see hall.mjs.
import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { test } from "node:test";
import { portOf } from "./hall.mjs";
import { withBrowser } from "./page.mjs";
import { Relay, mapped } from "./relay.mjs";
import { outOfSight, settled } from "./senses.mjs";
import { LANGUAGES, THEMES, prefer, tour } from "./tour.mjs";

const AXE = createRequire(import.meta.url).resolve("axe-core/axe.min.js");
/** Everything that WCAG 2.2 asks for at A and AA and that a program can see, with the size of targets. */
const RULES = {
  runOnly: { type: "tag", values: ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22a", "wcag22aa", "best-practice"] },
  rules: { "target-size": { enabled: true }, "color-contrast": { enabled: true } },
};
/** What depends on colours alone: a theme changes nothing else. */
const COLOURS = { runOnly: { type: "rule", values: ["color-contrast", "link-in-text-block"] } };
/** An enlarged page has fewer pixels: what is left of a window of 1280×1024 at 400 %, and of a lower one at 200 %. */
const ZOOMS = [
  [100, { width: 1024, height: 768 }, "pune-1"], [200, { width: 640, height: 360 }, "nagpur-1"], [400, { width: 320, height: 256 }, "nashik-1"],
];

for (const [zoom, viewport, node] of ZOOMS) {
  test(`axe-core finds nothing on any screen at ${zoom} %`, async () => {
    const line = await Relay.before(portOf(node));
    const found = [];
    let looks = 0;
    await withBrowser(mapped([[portOf(node), line]]), async ({ device }) => {
      // Colours are judged as they stand, not on their way from one theme to the next.
      const watched = async (options) => {
        const context = await device({ viewport, reducedMotion: "reduce", ...options });
        await context.addInitScript({ path: AXE });
        return context;
      };
      const look = async (where, page, rules) => {
        await settled(page);
        const all = [...(await misplaced(page)), ...(await violations(page, rules))];
        found.push(...all.map((what) => `${where}: ${what}`));
        looks += 1;
      };
      const visit = async (name, page, again) => {
        if (again === null) return look(name, page, RULES);
        const looksAt = [
          ...LANGUAGES.toReversed().map((language) => ({ language, theme: "light", rules: RULES })),
          ...(zoom === 100 ? THEMES.slice(1) : []).map((theme) => ({ language: "en", theme, rules: COLOURS })),
        ];
        for (const { language, theme, rules } of looksAt) {
          await prefer(page, { language, theme });
          await again();
          await look(`${name} in ${language}, ${theme}`, page, rules);
        }
        return prefer(page, { language: "en", theme: "light" });
      };
      await tour(watched, { node, line }, visit);
    });
    await line.close();
    console.log(`${looks} looks of axe-core at ${zoom} %`);
    assert.deepEqual(found, []);
  });
}

/** What is wrong with the layout at the page's end. */
async function misplaced(page) {
  const { isWide, isTimed } = await page.evaluate(() => {
    const { scrollWidth, scrollHeight, clientWidth } = document.documentElement;
    scrollTo(0, scrollHeight);
    const has = (selector) => document.querySelector(selector) !== null;
    // The practice has a clock of its own, and a dialog's veil lies over everything.
    return { isWide: scrollWidth > clientWidth, isTimed: has(".controls") && !has(".practice-bar, dialog[open]") };
  });
  const hidden = isTimed ? await outOfSight(page.locator("#timer [role=timer]")) : [];
  return [...(isWide ? ["it scrolls sideways"] : []), ...hidden.map((what) => `the time is not in view: ${what}`)];
}

async function violations(page, wanted) {
  const run = async (rules) => {
    // What the bar at the top covers in part is a matter of where somebody scrolled to.
    scrollTo(0, 0);
    const { violations: found } = await globalThis.axe.run(document, { ...rules, resultTypes: ["violations"] });
    return found.map(({ id, nodes }) => `${id}: ${nodes.map(({ html, failureSummary }) => `${html.slice(0, 160)} ${failureSummary}`).join("; ")}`);
  };
  return page.evaluate(run, wanted);
}
