// A Word paper with ten different flaws is settled and sealed, and its file is never edited. `doubts.docx` is made of `doubts.txt`.
import assert from "node:assert/strict";
import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { ctl, file, local, path } from "./system.mjs";

const PAPER = path("doubts.docx");

/** A line of the file, and what the setter says of it. */
const OF_LINES = [
  ["Godavari", "This is an option"],
  ["The right one is a", "This is the key"],
  ["(c) Lonar", "This is the key"],
  ["Numbers and shapes", "This is a heading"],
  ["A. P. J. Kalam", "It continues the line above"],
  ["Sunita keeps", "A passage begins here"],
  ["see page 4", "Leave out lines like this"],
];

/** Each question that is sealed: its section, what it says, and its key. */
const MEANT = [
  "Geography | Which river flows through Nashik? | Tapi | Mula | Godavari | Krishna = C",
  "Geography | Which city lies on the Mutha? | Pune | Nagpur | Akola = A",
  "Geography | Which of these is a fort? | Koyna | Raigad | Tadoba = B",
  "Geography | Which of these is a lake? | Sinhagad | Alibag | Lonar = C",
  "Geography | Which town is on the coast? | Alibag | Latur = A",
  "Numbers and shapes | A dozen and a half are ____. = 18",
  "Numbers and shapes | How many sides has a hexagon? | five | six = B",
  "Numbers and shapes | How many corners has a cube? | eight | six = A",
  "Reading | Who wrote this book? A. P. J. Kalam is named on its cover. | a scientist | a king = A",
  "Reading | यांपैकी HTML कोणते? | जांभूळ | केळे | '><u id=x>{count}&amp; = C",
  "Reading | Sunita keeps two goats. Every morning she takes them to the hill. | How many goats does she keep? | two | three = A",
  "Science | Which gas do plants take in by day? | oxygen | carbon dioxide = B",
  "Science | Which organ pumps blood? | the heart | the liver = A",
];

const lineOf = ({ page }, text) => page.locator(".line").filter({ hasText: text }).first();
const cardOf = ({ page }, text) => page.locator(".doubt").filter({ has: page.locator(".line").filter({ hasText: text }) }).first();
const stored = ({ page }) => page.evaluate(() => Object.values({ ...sessionStorage, ...localStorage }).join(""));
const topOf = async (control) => Math.round((await control.boundingBox()).y);
const hasFocus = (control) => control.evaluate((element) => element === document.activeElement);
const left = ({ page }) => page.locator("#settle h3").innerText();

/** Does something that sends the form, and waits for the page to show the answer. */
async function answered({ page }, act) {
  await Promise.all([page.waitForResponse((response) => response.request().method() === "POST"), act()]);
  await page.locator("form[aria-busy]").waitFor({ state: "detached" });
}

async function choose(setter, control) {
  await setter.reach(control);
  await answered(setter, () => setter.page.keyboard.press("Enter"));
}

async function check(setter, paper = PAPER) {
  await setter.fill({ "File of questions": paper, Title: "Settled" });
  await answered(setter, () => setter.press("Check the file"));
}

/** The line keeps the focus, and its place on the screen. */
async function say(setter, text, what) {
  const line = await setter.reach(lineOf(setter, text));
  await setter.page.keyboard.press("Enter");
  await setter.reach(setter.page.locator(".say").getByRole("button", { name: what }));
  if (what === "This is an option") await setter.picture("settle-line");
  const top = await topOf(line);
  await answered(setter, () => setter.page.keyboard.press("Enter"));
  assert.ok(await hasFocus(line), `${text} lost the focus`);
  assert.ok(Math.abs(await topOf(line) - top) <= 1, `${text} moved`);
  await setter.sees(`You said: ${what}`);
}

async function aMistakeIsUndone(setter) {
  const before = await left(setter);
  await setter.page.keyboard.press("n");
  assert.ok(await hasFocus(cardOf(setter, "Godavari").locator("h4")));
  await say(setter, "Godavari", "Leave out this line");
  await choose(setter, cardOf(setter, "Godavari").getByRole("button", { name: "Undo" }));
  assert.ok(await hasFocus(lineOf(setter, "Godavari")));
  await choose(setter, cardOf(setter, "a fort").locator(".keys").getByRole("button", { name: /^A/u }));
  assert.notEqual(await left(setter), before);
  await choose(setter, setter.page.getByRole("button", { name: "Undo the last step" }));
  assert.deepEqual([await left(setter), await stored(setter)], [before, ""]);
}

async function theTenFlaws(setter) {
  for (const [text, what] of OF_LINES) await say(setter, text, what);
  assert.match(await cardOf(setter, "Godavari").locator(".seen .right").innerText(), /C\s+Godavari/u);
  const right = cardOf(setter, "a fort").locator(".keys").getByRole("button", { name: /^B/u });
  await choose(setter, right);
  assert.ok(await hasFocus(right));
  assert.match(await setter.page.locator("#settled").textContent(), /question 3.*settled.*left/iu);
  await setter.look("settle");
  const number = await setter.reach(cardOf(setter, "A dozen").getByLabel("A number"));
  await number.fill("many");
  await choose(setter, number);
  await setter.sees("is no decision", "[role=alert]");
  await number.fill("18");
  await choose(setter, number);
  await choose(setter, cardOf(setter, "Draw a square").getByRole("button", { name: "Leave out this question" }));
  await setter.sees("No doubt is left");
}

/** A reload keeps the decisions for this file alone, and a saved file brings them back. Gives that file. */
async function theDecisionsAreKept(setter) {
  assert.doesNotMatch(await stored(setter), /Godavari|goats|Which/u);
  await setter.page.reload();
  copyFileSync(PAPER, path("other.docx"));
  await check(setter, path("other.docx"));
  await setter.sees("doubts are left");
  await check(setter);
  await setter.sees("No doubt is left");
  const saved = await setter.download("Save the decisions");
  await choose(setter, setter.page.getByRole("button", { name: "Forget all 10 decisions" }));
  await setter.sees("doubts are left");
  const load = (name) => answered(setter, () => setter.fill({ "Load decisions": name }));
  await load(file("wrong.json", ["[]"]));
  await setter.sees("no file of decisions", "[role=alert]");
  await load(file("stale.json", [readFileSync(saved, "utf8").replace("[", '[{"line":"0123456789abcdef","is":"option"},')]));
  await setter.sees("1 doubt is left");
  await choose(setter, setter.page.getByRole("button", { name: "Forget those decisions" }));
  await setter.sees("No doubt is left");
  return saved;
}

/** The questions of a proof, in the form of `MEANT`. */
function questionsOf(html) {
  const proof = new DOMParser().parseFromString(html.replaceAll(/<br>|<\/p>/gu, " $&"), "text/html");
  const keys = [...proof.querySelectorAll(".key tr")].map(({ cells }) => cells[1].textContent || cells[2].textContent.split(" (")[0]);
  const found = [];
  let section = "";
  for (const part of proof.querySelectorAll("body > :is(h2, article)")) {
    const texts = [...part.querySelectorAll("td")].map((cell) => cell.textContent.trim());
    if (part.matches("h2")) section = part.textContent;
    else found.push(`${[section, ...texts].join(" | ")} = ${keys[found.length]}`);
  }
  return found;
}

async function theCommandLine(setter, sealed, saved) {
  const run = (...words) => local("ctl", "paper", ...words).then(() => 0, ({ code }) => code);
  const decided = [PAPER, "--decisions", saved];
  assert.deepEqual([await run("check", PAPER), await run("check", ...decided), await run("compare", sealed, ...decided)], [5, 0, 0]);
  const { paper } = await ctl("paper", "import", ...decided, "--title", "Again");
  assert.equal(await run("compare", paper, ...decided), 0);
  await ctl("paper", "proof", ...decided, "--out", path("settled.html"));
  const proof = readFileSync(path("settled.html"), "utf8").replace(/<style>[^]*<\/style>/u, "");
  assert.deepEqual(await setter.page.evaluate(questionsOf, proof), MEANT);
  // Without any one decision, the file is refused or another paper.
  const { decisions, ...head } = JSON.parse(readFileSync(saved, "utf8"));
  for (const missing of decisions) {
    writeFileSync(path("nine.json"), JSON.stringify({ ...head, decisions: decisions.filter((one) => one !== missing) }));
    assert.ok([5, 7].includes(await run("compare", sealed, PAPER, "--decisions", path("nine.json"))), `${missing.is} is not needed`);
  }
}

export async function aPaperIsSettled(setter) {
  await setter.go("Papers");
  await check(setter);
  await setter.look("settle-first");
  assert.equal(await setter.page.getByRole("button", { name: "Seal the paper" }).count(), 0);
  await aMistakeIsUndone(setter);
  await theTenFlaws(setter);
  const saved = await theDecisionsAreKept(setter);
  await setter.look("settled");
  await setter.press("Go to the end");
  await setter.follow("Seal the paper");
  await theCommandLine(setter, setter.page.url().split("/").at(-1), saved);
}

/** The next person at this computer finds nothing of them. */
export async function signingOutForgetsDecisions(setter) {
  assert.match(await stored(setter), /pariksha_decisions/u);
  await setter.press(/./u, "#bar .menu");
  await setter.follow("Sign out", "#bar");
  assert.equal(await stored(setter), "");
}
