// Somebody types without a pause: while the node lives, while it is dead, and while the invigilator hands in for them. The page calls
// nothing saved that is not, and every word arrives. Settings as in exam.mjs, at a paper with every kind of question, and:
//
// PARIKSHA_PROGRAM, PARIKSHA_LOCAL_DATA   the program and the data of the running system, in which the candidate sits alone at pune-1
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { test } from "node:test";
import { promisify } from "node:util";
import { allSaved, isAtDistrict, question, setting, somebody, telling, withDevices } from "../../drivers/page.mjs";
import { Person } from "../../drivers/person.mjs";
import { Tablet } from "../../invigilator/tablet.mjs";

const NODE = "pune-1";
const ESSAY = "textarea:not(.part textarea)";
/** Each kind of typed answer, with the key that is typed into it again and again. */
const FIELDS = [
  [ESSAY, "e"],
  ["fieldset:not(:has([data-number])) input[data-text]", "s"],
  ["fieldset:has([data-number]) input[data-text]", "g"],
  ["[data-part] [data-number]", "1"],
];
/** Enough keys for the field to give its text in between. */
const KEYS = 14;

/** Where each of the fields was found. */
const places = new Map();

const local = async (...words) => (await promisify(execFile)(setting("PARIKSHA_PROGRAM"), words)).stdout;

/**
 * Runs in the page. After every key and every change of the document, it compares what the page says of the question with what a node
 * has acknowledged and what the disk has taken.
 */
function witness() {
  const seen = { looks: 0, untrue: [], acknowledged: 0, atLastLook: "" };
  const held = { server: new Map(), disk: new Map() };
  window.seen = seen;
  const { fetch } = window;
  window.fetch = async (url, options) => {
    if (/\/attempt(\?|$)/u.test(url)) seen.atLastLook = document.querySelector("article textarea")?.value ?? seen.atLastLook;
    const reply = await fetch(url, options);
    if (reply.ok && String(url).includes("attempt/responses")) {
      for (const { item, response } of JSON.parse(options.body).responses) held.server.set(item, JSON.stringify(response));
      seen.acknowledged += 1;
    }
    return reply;
  };
  const [{ transaction }, { put }] = [IDBDatabase.prototype, IDBObjectStore.prototype];
  // This listener must be the first, because the page speaks as soon as its own is called.
  IDBDatabase.prototype.transaction = function openAndWatch(...how) {
    const opened = Object.assign(transaction.apply(this, how), { answers: [] });
    opened.addEventListener("complete", () => opened.answers.forEach(({ item, response }) => held.disk.set(item, JSON.stringify(response))));
    return opened;
  };
  IDBObjectStore.prototype.put = function putAndNote(row, ...rest) {
    if (this.name === "answers") this.transaction.answers.push(row);
    return put.call(this, row, ...rest);
  };
  // Observers also run between the listeners of one key, where nothing can be drawn or spoken.
  let isWithinKey = false;
  const look = () => {
    const field = document.querySelector("article fieldset[data-item]");
    const typed = [...field?.querySelectorAll("[data-text], [data-number]") ?? []].map(({ value }) => value).filter(Boolean);
    if (isWithinKey || typed.length === 0) return;
    const has = (where) => typed.every((value) => held[where].get(Number(field.dataset.item))?.includes(JSON.stringify(value)));
    const [line, cell] = ["article .safety", `.palette [data-item="${field.dataset.item}"]`].map((each) => document.querySelector(each));
    const isAtServer = ({ dataset }) => ["node", "district", "centre"].includes(dataset.safety);
    const sum = document.querySelector("nav .sum");
    const untrue = (words) => seen.untrue.push(`"${words}" of ${typed.join(", ")}`);
    seen.looks += 1;
    if (line.dataset.safety === "device" && !has("disk")) untrue(line.textContent);
    if (has("server")) return;
    if (isAtServer(line)) untrue(line.textContent);
    if (isAtServer(cell)) untrue(cell.ariaLabel);
    if (sum.dataset.device === "0" && cell.dataset.safety !== "none") untrue(sum.textContent);
  };
  addEventListener("input", () => (isWithinKey = true), true);
  addEventListener("input", () => {
    isWithinKey = false;
    look();
  });
  new MutationObserver(look).observe(document, { subtree: true, childList: true, characterData: true, attributes: true });
}

/** Opens the question that has what `selector` finds, and puts the caret at the end of that. */
async function opens(person, selector) {
  const { page } = person;
  const found = question(page).locator(selector).first();
  for (let place = places.get(selector) ?? 1; (await found.count()) === 0; place += 1) await person.opens(place);
  places.set(selector, await person.place());
  await found.press("End");
  return found;
}

/** From now on a key comes every 80 ms. The page's own timer presses it, so that a slow test makes no pause. */
const typesOn = (page) => page.evaluate(() => {
  window.typist = setInterval(() => document.execCommand("insertText", false, "w"), 80);
});

async function saidNothingUntrue(page) {
  const { looks, untrue } = await page.evaluate(() => window.seen);
  assert.deepEqual(untrue.slice(0, 5), [], `${untrue.length} untrue words in ${looks} looks`);
  assert.ok(looks > FIELDS.length * KEYS);
}

/** Gives the responses of the questions, as their fields show them. */
async function typesAtDeadNode(person) {
  const { page } = person;
  for (const [selector, key] of FIELDS) {
    await (await opens(person, selector)).press(key);
    await isAtDistrict(page);
  }
  await local("kill", NODE);
  const responses = {};
  for (const [selector, key] of FIELDS) {
    const field = await opens(person, selector);
    await field.pressSequentially(key.repeat(KEYS), { delay: 60 });
    await question(page).locator("[data-safety=device]").waitFor();
    const [item, value] = [await person.item(), await field.inputValue()];
    const part = await field.evaluate((input) => input.closest("[data-part]")?.dataset.part);
    const response = key === "1" ? { number: value } : { text: value };
    responses[item] = part ? { parts: { ...responses[item]?.parts, [part]: response } } : response;
  }
  await local("start", NODE);
  await allSaved(page);
  await saidNothingUntrue(page);
  return responses;
}

async function invigilator(device, { url, candidate }) {
  const [{ code }] = JSON.parse(await local("ctl", "--json", "hall", "sheet", "--district", "pune"));
  const tablet = await Tablet.open(device, url);
  await tablet.signIn("Meera Joshi", code);
  await tablet.seat({ candidate });
  return tablet;
}

/** Gives the essay as it counts in the end. */
async function isHandedInWhileTyping(person, tablet) {
  const { page } = person;
  const essay = await opens(person, ESSAY);
  const before = await page.evaluate(() => window.seen.acknowledged);
  await typesOn(page);
  await page.waitForFunction((count) => window.seen.acknowledged > count, before);
  await tablet.tap("Hand in for them…");
  await tablet.sees("may be writing words that no server has yet");
  await tablet.tap("Hand in now", "Close");
  await page.getByText("these answers came from this computer after the exam was submitted").waitFor();
  await page.getByText("Answers on this computer only").waitFor({ state: "hidden" });
  await saidNothingUntrue(page);
  const typed = await page.evaluate(() => window.seen.atLastLook);
  await tablet.sees("Handed in, and 1 answer came after that", "open the exam again now");
  await tablet.tap("Open the exam again…");
  await tablet.front.locator("[name=why]").fill("She had not finished.");
  await tablet.tap("Open it again");
  await page.reload();
  await person.until("item");
  await opens(person, ESSAY);
  const text = await essay.inputValue();
  assert.ok(text.startsWith(typed), `${typed.length} letters were typed before the page knew of the hand-in, and ${text.length} are left`);
  await question(page).getByText(/^(Saved on the exam server|Delivered to the main server)$/u).waitFor();
  return text;
}

test("words that no server has are never called saved, and a hand-in loses none", () => withDevices(async ({ device }) => {
  const context = await device();
  await context.addInitScript(witness);
  const person = await Person.on(await context.newPage(), somebody());
  await telling(person.page, async () => {
    await person.until("item");
    const responses = await typesAtDeadNode(person);
    const text = await isHandedInWhileTyping(person, await invigilator(device, somebody()));
    responses[await person.item()] = { text };
    writeFileSync(setting("PARIKSHA_ANSWERS"), JSON.stringify({ responses }, null, 1));
  });
}));
