// An exam that needs locked computers, planned here in Mumbai. A stand-in does what Safe Exam Browser (SEB) does with the board's file.
// Settings: see drivers/hall.mjs and tablet.mjs.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { addressOf, board, fileWith, killNode } from "../drivers/hall.mjs";
import { telling, withDevices } from "../drivers/page.mjs";
import { Person } from "../drivers/person.mjs";
import { eventually } from "../drivers/waiting.mjs";
import { Phone, findings } from "./tablet.mjs";

const CODE = "7K2M-9QXD-4HTB-6WRC";
const NODES = ["mumbai-1", "mumbai-2"];
const NAMES = ["Asha Patil", "Imran Shaikh", "Kavita Mane", "Prakash Shinde", "Swati Jadhav", "Nilesh Wagh", "Rohini Kale", "Hemant More"];
const [PRESENT, LATE, WRONG, MISSING, ASKED, STICK, COPY, WAITS] = NAMES.map((_, n) => ({ candidate: 930_001 + n, code: CODE, url: addressOf(NODES[0]) }));
const SEB_AGENT = "Mozilla/5.0 (Windows NT 10.0) Chrome/120.0 SEB/3.7.1 (x64)";

const sha256 = (text) => createHash("sha256").update(text).digest("hex");

/** Gives the first node's file, once both nodes have the exam. */
async function plan() {
  await board("exam", "create", "tet", "--title", "TET 2027");
  const rows = NAMES.map((name, n) => `${PRESENT.candidate + n},${name},mumbai,${CODE},Ruia College,Hall 3,A${n + 1}`);
  await board("candidate", "import", fileWith("tet.csv", ["number,name,district,access_code,venue,hall,seat", ...rows].join("\n")), "--exam", "tet");
  const questions = ["Which river flows through Nashik?,Godavari,Krishna,Tapi,Bhima", "Which peak is the highest?,Kalsubai,Salher,Torna,Rajgad"];
  const { paper } = await board("paper", "import", fileWith("paper.csv", ["key,stem,a,b,c,d", ...questions.map((row) => `A,${row}`)].join("\n")), "--title", "Paper I");
  const times = ["--opens", "now", "--closes", "+3h", "--duration", "150m"];
  await board("sitting", "create", "--exam", "tet", "--paper", paper, "--title", "Morning", "--districts", "mumbai", ...times);
  await board("exam", "set", "tet", "--lock", "yes");
  // Last: the feed comes in order, so a node that has the key has the lock.
  await board("paper", "release", paper);
  await Promise.all(NODES.map(untilReleased));
  const files = await board("exam", "seb", "tet", "--out", fileWith("seb"));
  assert.deepEqual(files.map(({ node }) => node), NODES);
  return readFileSync(`${fileWith("seb")}/${files[0].name}`, "utf8");
}

async function untilReleased(node) {
  const body = JSON.stringify({ candidate: PRESENT.candidate, access_code: CODE });
  const signIn = async () => (await fetch(`${addressOf(node)}api/v1/sign-in`, { method: "POST", body })).json();
  await eventually(`the paper reaches ${node}`, async () => (await signIn()).sittings[0].released, 500);
}

/** In a page: the text that SEB hashes of a file. It shares no code with the nodes. */
function readSeb(file) {
  const list = new DOMParser().parseFromString(file, "application/xml");
  const json = (element) => {
    const inner = [...element.children];
    if (element.tagName === "array") return `[${inner.map(json)}]`;
    if (element.tagName !== "dict") return { string: `"${element.textContent}"`, integer: element.textContent }[element.tagName] ?? element.tagName;
    const keys = inner.filter(({ tagName }) => tagName === "key").sort((one, other) => one.textContent.localeCompare(other.textContent, "en"));
    return `{${keys.map((key) => `"${key.textContent}":${json(key.nextElementSibling)}`)}}`;
  };
  return json(list.querySelector("dict"));
}

/** In a page, before its own scripts. Windows gives the value at once, or late; macOS when it is asked, and calls back by name. */
function standIn({ hash, when }) {
  const security = { configKey: when === "asked" ? "" : hash };
  security.updateKeys = ({ name }) => setTimeout(() => {
    security.configKey = hash;
    globalThis[name]();
  });
  globalThis.addSeb = () => Object.assign(globalThis, { SafeExamBrowser: { security } });
  if (when !== "late") globalThis.addSeb();
}

async function inSeb(device, who, file, when = "at once") {
  const context = await device({ userAgent: SEB_AGENT });
  const blank = await context.newPage();
  const text = await blank.evaluate(readSeb, file);
  await blank.close();
  const { startURL, quitURL } = JSON.parse(text);
  // The sign-in takes the query away, and the value stays that of the address with it.
  const url = `${startURL}?from=seb`;
  await context.addInitScript(standIn, { hash: sha256(url + sha256(text)), when });
  return Object.assign(await Person.at(context, { ...who, url: `${url}#c=${who.candidate}` }), { quitURL });
}

const does = (person, act) => telling(person.page, () => act(person));

/** Gives the number that the screen shows. */
const isRefused = (one) => does(one, async (person) => {
  await person.until("instructions");
  await person.begins();
  const words = await person.page.locator("main").getByText("is not set up for this exam").innerText();
  return /number (\d{4})/u.exec(words)[1];
});

const answers = (one) => does(one, async (person) => {
  await person.until("item");
  await person.answers();
  await person.isAtDistrict();
});

async function picture(person, name) {
  const folder = process.env.PARIKSHA_HALL_SCREENS;
  if (!folder) return;
  for (const [language, colorScheme] of [["mr", "dark"], ["mr", "light"], ["en", "light"]]) {
    await person.page.emulateMedia({ colorScheme });
    await person.page.locator("#language").selectOption(language);
    await person.page.locator(`html[lang=${language}]`).waitFor();
    await person.page.waitForTimeout(1_500);
    await person.page.screenshot({ path: `${folder}/${name}-${language}-${colorScheme}.png` });
  }
}

/** What the main server has of their computers. */
const recorded = async ({ candidate }) => (await board("candidate", "show", String(candidate))).exams[0].hall_entries.map(({ what }) => what);

test("SEB's value is present, late, wrong or missing, and an exam goes on at the second node", async () => {
  const file = await plan();
  await withDevices(async ({ device }) => {
    const present = await inSeb(device, PRESENT, file);
    await answers(present);
    assert.equal(new URL(present.page.url()).search, "");
    assert.match(await present.page.locator(".exam").evaluate((exam) => getComputedStyle(exam).backgroundImage), /930001/u);
    assert.equal(await present.page.locator("[data-do=quit-seb]").count(), 0);
    await picture(present, "watermark");
    await present.page.evaluate(() => dispatchEvent(new Event("blur")));

    const asked = await inSeb(device, ASKED, file, "asked");
    await answers(asked);
    await asked.until("receipt");
    await picture(asked, "receipt");
    await asked.context.route(asked.quitURL, (route) => route.fulfill({ contentType: "text/html", body: "SEB ends here" }));
    await asked.press("[data-do=quit-seb]");
    await asked.page.waitForURL(asked.quitURL);
    assert.equal(await asked.page.evaluate(() => localStorage.getItem("pariksha-signed-in")), null);
    await asked.context.close();

    const late = await inSeb(device, LATE, file, "late");
    await isRefused(late);
    await late.page.evaluate(() => globalThis.addSeb());
    await late.page.locator(".exam").waitFor();

    const edited = file.replace("<key>allowVirtualMachine</key><false/>", "<key>allowVirtualMachine</key><true/>");
    await isRefused(await inSeb(device, WRONG, edited));
    const missing = await Person.at(await device(), MISSING);
    const digits = await isRefused(missing);
    assert.equal(await missing.page.locator(".standing:visible").count(), 0);
    await picture(missing, "refused");
    for (const who of [STICK, COPY]) await answers(await Person.at(await device({ userAgent: "Mozilla/5.0 Chrome ParikshaStick/0A1B2C3D4E5F" }), who));

    // At the other node, so that all of it must have come there.
    const phone = await Phone.open(device, addressOf(NODES[1]).slice(0, -1));
    await phone.signIn("Meera Kale", (await board("hall", "sheet", "--district", "mumbai")).find(({ hall }) => hall === "Hall 3").code);
    await telling(phone.page, async () => {
      await phone.sees("Allow 2 computers without a lock…", "Same computer as A6", "Page was out of view");
      await phone.look("lock-seats");
      await phone.seat(WRONG);
      await phone.sees("Safe Exam Browser without this exam's file");
      await phone.seat(PRESENT);
      await phone.sees("so it proves nothing");
      await phone.look("lock-left");
      await phone.seat(MISSING);
      await phone.hasInView("lock-candidate", ".actions .primary");
      await phone.tap(new RegExp(`Allow without a lock \\(${digits}\\)`, "u"));
      await phone.type("Why", "The stick does not boot");
      await phone.hasInView("lock-waive", ".primary");
      await phone.tap("Allow");
      await phone.sees("This computer was allowed without a lock.");
    });
    await answers(missing);
    assert.deepEqual([...findings.values()].flat(), []);

    const waits = await inSeb(device, WAITS, file);
    await waits.until("instructions");
    await waits.hasThePage();
    await killNode(NODES[0]);
    for (const person of [present, missing]) {
      await person.goes("next");
      await answers(person);
    }
    // It begins at the second node, with the value of the first one's address.
    await answers(waits);
    await eventually("the main server has the entries", async () => (await recorded(MISSING)).length === 3);
    assert.deepEqual((await recorded(MISSING)).map((what) => what.replace(/127\.0\.0\.1|::1/u, "here")), [
      "not let in at computer here, not locked",
      "computer without a lock allowed (The stick does not boot), by Meera Kale",
      "at computer here, not locked",
    ]);
    const { cases } = await board("case", "list", "--exam", "tet");
    assert.deepEqual(cases.map(({ kind, text, by, candidates }) => [kind, text, by, candidates]),
      [["unlocked", "The stick does not boot", "Meera Kale", [MISSING.candidate]]]);
    assert.deepEqual((await recorded(PRESENT)).filter((what) => what.includes("computer")).map((what) => what.split(", ")[1]), ["Safe Exam Browser"]);
  });
});
