// What a candidate can see without scrolling, and what a screen reader is given to speak.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";

const AXE = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");

/** Gives the document that is shown `globalThis.axe`, unless it has it. */
export async function bringAxe(page) {
  if (!(await page.evaluate(() => "axe" in globalThis))) await page.evaluate(AXE);
}

/** Waits until the page has measured its edges and is painted with that. */
export const settled = (page) => page.evaluate(async () => {
  for (let frames = 0; frames < 3; frames += 1) await new Promise(requestAnimationFrame);
});

/** The beginnings of those that are not whole on the screen, or lie under something else. */
export const outOfSight = (locator) => locator.evaluateAll((all) => {
  const isSeen = (element) => {
    const { left, right, top, bottom } = element.getBoundingClientRect();
    const [x, y] = [(left + right) / 2, (top + bottom) / 2];
    const edges = [[x, top + 2], [x, bottom - 2], [left + 2, y], [right - 2, y]];
    return edges.every((point) => element.contains(document.elementFromPoint(...point)));
  };
  return all.length === 0 ? ["it is not there"] : all.filter((each) => !isSeen(each)).map((each) => each.outerHTML.slice(0, 100));
});

/** Listens from now on; gives a function that tells every text to which a live region has changed. */
export async function listenTo(page) {
  const heard = await page.evaluateHandle(() => {
    const texts = [];
    const last = new WeakMap();
    const look = () => {
      for (const region of document.querySelectorAll("[aria-live=polite], [role=status], [role=alert]")) {
        if (last.get(region) !== region.textContent) texts.push(region.textContent.trim());
        last.set(region, region.textContent);
      }
    };
    new MutationObserver(look).observe(document.body, { subtree: true, childList: true, characterData: true });
    return texts;
  });
  return () => heard.jsonValue();
}

/** The tag of what has the focus. */
export const focusedTag = (page) => page.evaluate(() => document.activeElement.localName);

/**
 * Asserts the two things without which Orca does not speak a new screen's heading; `focusAloud` and `show` of dom.js say why.
 * `tests/run ear` checks the speech itself.
 */
export async function isHeadingAudible(page) {
  const session = await page.context().newCDPSession(page);
  const { nodes } = await session.send("Accessibility.getFullAXTree");
  await session.detach();
  const byId = new Map(nodes.map((node) => [node.nodeId, node]));
  const above = (node) => (node.parentId ? [byId.get(node.parentId), ...above(byId.get(node.parentId))] : []);
  const rolesOf = (all) => all.filter(({ ignored }) => !ignored).map(({ role }) => role.value);
  const heading = nodes.find(({ role, properties }) => role?.value === "heading" && properties.some(({ name, value }) => name === "focused" && value.value));
  assert.ok(heading, "a heading has the focus");
  assert.deepEqual(rolesOf(heading.childIds.map((id) => byId.get(id))), ["generic"], `"${heading.name.value}" has its words in an element of their own`);
  assert.match(rolesOf(above(heading)).join(" "), /generic main/u, "a plain block holds the screen");
}
