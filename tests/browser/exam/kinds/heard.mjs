// Compares the tree that Chromium gives a screen reader with what is seen of a question: the question itself, and each control's
// name, state and voice. What formulas must sound like is written down here, not taken from the page's code.
import assert from "node:assert/strict";

const ROLES = ["radio", "checkbox", "combobox", "option", "textbox", "slider", "button"];
const DEVANAGARI = /\p{Script=Devanagari}/u;
/** What is seen in the paper of kinds/, with its words in English and in Marathi. */
const FORMULAS = [
  [/msup\(x2\)/gu, "x squared", "x चा वर्ग"], [/msub\(x2\)/gu, "x subscript 2", "x पादांक 2"],
  [/mfrac\((.)2\)|(x)\/2/gu, "$1$2 over 2", "$1$2 छेद 2"], [/msqrt\(x\)/gu, "square root of x", "वर्गमुळात x"],
  [/sup\(2\)|²/gu, "squared", "चा वर्ग"], [/sup\(3\)/gu, "cubed", "चा घन"], [/sub\(2\)|₂/gu, "subscript 2", "पादांक 2"],
  [/\+/gu, "plus", "अधिक"], [/___/gu, "blank", "रिकामी जागा"],
];

const tight = (text = "") => text.replace(/\s/gu, "");
const inWords = (seen, language) =>
  tight(FORMULAS.reduce((text, [sign, en, mr]) => text.replace(sign, { en, mr }[language]), seen));

/** Runs in the page: what is seen of a control; null outside the question. */
function look() {
  const field = this.closest("fieldset[data-item]");
  if (!field || this.hidden) return null;
  const seen = (node) => {
    if (node === null || node.nodeType === Node.TEXT_NODE) return node?.data ?? "";
    if (node.matches("[data-part], [data-gap]")) return "___";
    if (node.matches(".unseen, select, textarea") || (node !== this && node.matches(".enlarge"))) return "";
    const inner = node.alt || [...node.childNodes].map(seen).join("");
    const hasNoSign = node.matches("msqrt") && node.getBoundingClientRect().width < node.firstChild.getBoundingClientRect().width + 5;
    if (hasNoSign) return inner;
    return node.matches("sup, sub, msup, msub, mfrac, msqrt") ? `${node.localName}(${inner})` : inner;
  };
  const beside = this.closest("li[data-option]")?.querySelector("span") ?? (this.matches("button") ? this : this.closest("label"));
  return {
    label: seen(this.matches("option") ? this : beside), row: seen(this.closest(".boxes")?.firstChild ?? null),
    stem: seen(field.querySelector(".stem")), stemLanguage: field.querySelector(".stem").lang, voice: this.closest("[lang]").lang,
    isChosen: this.checked ?? this.selected ?? (this.matches(".hottext") && getComputedStyle(this).borderStyle === "solid"),
    isDisabled: this.disabled, typed: this.matches("textarea, [type=text]") ? this.value : null,
  };
}

/** The question's controls in the tree, each with the names of the groups around it and with what is seen of it. */
async function controlsOf(page) {
  const session = await page.context().newCDPSession(page);
  const { nodes } = await session.send("Accessibility.getFullAXTree");
  const byId = new Map(nodes.map((node) => [node.nodeId, node]));
  const around = (node) => (node ? [node, ...around(byId.get(node.parentId))] : []);
  const control = async (node) => {
    const { object: { objectId } } = await session.send("DOM.resolveNode", { backendNodeId: node.backendDOMNodeId });
    const { result } = await session.send("Runtime.callFunctionOn", { objectId, functionDeclaration: String(look), returnByValue: true });
    return {
      role: node.role.value, name: node.name.value, value: node.value?.value ?? "", seen: result.value,
      states: node.properties.filter(({ value }) => String(value.value) === "true").map(({ name }) => name),
      groups: around(node).filter(({ role }) => role?.value === "group").map(({ name }) => tight(name?.value)),
    };
  };
  const all = await Promise.all(nodes.filter(({ ignored, role }) => !ignored && ROLES.includes(role.value)).map(control));
  await session.detach();
  return all.filter(({ seen }) => seen);
}

/** Asserts that the question, read in `language`, is heard as it is seen. */
export async function isHeardAsSeen(page, language) {
  const controls = await controlsOf(page);
  // Only a touch screen shows the key for a number's sign.
  const shown = "fieldset[data-item] :is(input, select, option, textarea, button):not([hidden], .minus), fieldset[data-item] .minus:visible";
  const drawn = await page.locator(shown).count();
  assert.equal(controls.length, drawn, "every control is in the tree");
  for (const control of controls) {
    const { role, name, value, states, groups, seen } = control;
    const holds = (is, what) => assert.ok(is, `${what}: ${JSON.stringify(control)}`);
    const words = inWords(seen.label, language);
    const label = role === "option" && words !== tight(seen.label) ? tight(`${words}: ${seen.label}`) : words;
    const isOption = ["radio", "checkbox", "option"].includes(role);
    holds(tight(name) !== "" && (isOption ? tight(name) === label : tight(name).includes(label)), "its name says what is seen");
    holds(groups.includes(inWords(seen.stem, seen.stemLanguage)), "the question is said on the way to it");
    holds(seen.row === "" || groups[0] === inWords(seen.row, language), "its row is said");
    holds(!DEVANAGARI.test(name) || seen.voice === "mr", "Marathi has a Marathi voice");
    holds(states.some((state) => ["checked", "pressed", "selected"].includes(state)) === seen.isChosen, "it is said to be chosen");
    holds(states.includes("disabled") === seen.isDisabled, "it is said to be unavailable");
    holds(seen.typed === null || seen.typed === value, "what was typed is said");
  }
}
