// Holds the page's scripts and styles, and the guides, against the browsers of node/web/browsers.txt.
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { scriptUses } from "./script_uses.mjs";
import { styleUses } from "./style_uses.mjs";
import { GOOD, LIST, lacked, since } from "./support.mjs";

const path = (name) => fileURLToPath(new URL(`../../${name}`, import.meta.url));
const read = (name) => readFileSync(path(name), "utf8");

/** What js/first.js asks of a browser. No script may fail in one that it lets in, even if that is older than the list. */
const GATE = ["api.DecompressionStream", "api.AbortSignal.timeout_static"];
const LET_IN = Object.fromEntries(Object.keys(GOOD).map((browser) => [browser, Math.max(...GATE.map((each) => since(each, browser)))]));

/** What the page uses where it is there, with what happens elsewhere. */
const OPTIONAL = {
  "api.StorageManager.estimate": "the check says that free space is not known",
  "css.at-rules.page": "a certificate fills the paper that the browser chooses",
  "css.properties.size": "it is of @page",
  "css.properties.cursor": "phones have no pointer",
  "css.properties.font-family.ui-monospace": "the next font of the list is taken",
  "css.properties.font-family.math": "it is the last font of its list; the browser takes its own",
  "css.properties.forced-color-adjust": "only Chromium needs the root signs that are drawn with it",
  "css.properties.resize": "the field keeps its size, and scrolls",
  "css.properties.user-select": "the text can be selected",
};

const isOptional = (feature) => Object.keys(OPTIONAL).some((each) => `${feature}.`.startsWith(`${each}.`));
const complaints = (uses, browsers) => lacked(uses, browsers).filter(({ feature }) => !isOptional(feature))
  .map(({ place, feature, lackedBy }) => `${place}: ${feature} is not in ${lackedBy}`);

test("every good browser is let in, and shows formulas", () => {
  assert.deepEqual(lacked([...GATE, "mathml.elements.math"].map((feature) => ({ feature })), GOOD), []);
});

test("scripts use only what every browser has that is let in", () => {
  const uses = ["tsconfig.json", "tsconfig.worker.json"].flatMap((name) => scriptUses(path(`tests/page/${name}`)));
  assert.ok(uses.some(({ feature }) => feature === "api.LockManager.request"), "the scripts were not read");
  assert.deepEqual(complaints(uses, LET_IN), []);
});

test("styles use only what every good browser has", () => {
  const files = ["node/web", "coordinator/portal/page"]
    .flatMap((folder) => readdirSync(path(folder), { recursive: true }).map((name) => `${folder}/${name}`));
  const uses = files.filter((name) => name.endsWith(".css")).flatMap((name) => styleUses(read(name), name));
  assert.ok(uses.some(({ feature }) => feature === "css.properties.display.grid"), "the styles were not read");
  assert.deepEqual(complaints(uses, GOOD), []);
});

test("the docs name the list", () => {
  for (const name of ["docs/developing/page.md", "docs/guides/invigilator.md"]) assert.ok(read(name).replace(/\s+/gu, " ").includes(LIST), name);
});

test("a style that is too new is found", () => {
  const styles = [
    "a:has(b) { color: red }", "a { & b { color: red } }", "a { b { color: red } }", "a { text-wrap: balance }", "a { height: 1lh }",
    "a { --mixed: color-mix(in srgb, red, blue) }", "a { grid-template-rows: subgrid }", "@starting-style { a { color: red } }",
    "@media (scripting: none) { a { color: red } }", "a:nth-child(2 of b) { color: red }",
  ];
  for (const style of styles) {
    assert.notDeepEqual(complaints(styleUses(style, "new.css"), GOOD), [], style);
    assert.deepEqual(complaints(styleUses(`@supports (top: 0) { ${style} }`, "new.css"), GOOD), [], style);
  }
});

test("a script that is too new is found", (context) => {
  const lines = {
    "AbortSignal.any([]);": "api.AbortSignal.any_static",
    "URL.canParse('');": "api.URL.canParse_static",
    "document.querySelector('p')?.showPopover();": "api.HTMLElement.showPopover",
    "document.body.ariaLabel = '';": "api.Element.ariaLabel",
    "new Intl.Segmenter();": "javascript.builtins.Intl.Segmenter",
    "requestIdleCallback(() => {});": "api.Window.requestIdleCallback",
    "document.querySelector('a:has(b)');": "css.selectors.has",
  };
  const folder = mkdtempSync(join(tmpdir(), "pariksha-support-"));
  context.after(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "new.js"), Object.keys(lines).join("\n"));
  writeFileSync(join(folder, "tsconfig.json"), JSON.stringify({ extends: path("tests/page/tsconfig.json"), include: ["new.js"] }));
  const found = lacked(scriptUses(join(folder, "tsconfig.json")), GOOD).map(({ feature }) => feature);
  assert.deepEqual(found.sort(), Object.values(lines).sort());
});
