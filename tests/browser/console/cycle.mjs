// Two officers take two exams from an empty system to certificates on the portal. They type no address, and do what each exam's page names
// as its next step. The story counts their actions and kinds of page, and checks the words of every page that anybody sees.
// Commands only name the districts and the board, invite the two officers, and wait for the portal.
//
// PARIKSHA_PORTAL            the address of a portal that the main server knows
// PARIKSHA_CONSOLE_SCREENS   a folder for the manual's screenshots
import assert from "node:assert/strict";
import { test } from "node:test";
import { setting, telling, withDevices } from "../drivers/page.mjs";
import { Person } from "../drivers/person.mjs";
import { Desk } from "./desk.mjs";
import { activateAtThePage, firstOfficers, giveCode } from "./people.mjs";
import { Candidate, ctl, file, inIndia, nodeOf } from "./system.mjs";
import { retiredIn, retiredOn } from "./words.mjs";

/** For both exams and both officers together. An action is a press, or a field that is filled in. Raise these only for a good reason. */
const [ACTIONS_MAX, KINDS_MAX] = [130, 17];
const EXAMS = [{ name: "tet-1", title: "TET 2027, Paper I" }, { name: "tet-2", title: "TET 2027, Paper II" }];
const NAMES = ["Asha Patil", "Ravi Kale", "Sana Shaikh", "Vijay Jadhav", "Meera Joshi", "Anil Gaikwad", "Kavita More", "Imran Pathan",
  "Sunita Pawar", "Rahul Deshmukh", "Lata Kamble", "Nitin Shinde", "Pooja Kulkarni", "Ganesh Chavan", "Neha Sawant", "Joseph Fernandes"];
/** The first half applies for Paper I, and the second for Paper II. */
const PEOPLE = NAMES.map((name, index) => ({ name, index, paper: index < NAMES.length / 2 ? 1 : 2, district: index % 2 ? "Mumbai" : "Pune" }));
const KEY = [1, 2, 3, 1];
const QUESTIONS = [[
  "Pedagogy,,A,Who described four stages of cognitive development?,Piaget,Skinner,Pavlov",
  "Pedagogy,,B,Which assessment guides teaching during the term?,Summative,Formative,Final",
  "Language,,C,Which word is a verb?,River,Green,Write",
  "Mathematics,,A,How many sides has a hexagon?,Six,Five,Eight",
], [
  "Pedagogy,,A,Who wrote about the zone of proximal development?,Vygotsky,Thorndike,Watson",
  "Pedagogy,,B,Which motivation comes from interest in the task?,Extrinsic,Intrinsic,Social",
  "Language,,C,Which word means the opposite of scarce?,Rare,Thin,Plentiful",
  "Language,,A,Which word is an adverb?,Quickly,Quick,Quicken",
  "Science,science,B,Which gas do plants take in for photosynthesis?,Oxygen,Carbon dioxide,Nitrogen",
  "Social studies,social,C,Which river flows through Nashik?,Krishna,Tapi,Godavari",
]];

const tally = { actions: 0, kinds: new Set(), retired: new Set(), pictures: new Set() };
const kindOf = (address) => new URL(address).pathname.replaceAll(/\/[^/]*\d[^/]*|(?<=requests)\/.+/gu, "/*");

async function checkWords(page) {
  await page.waitForFunction(() => !document.querySelector("[data-load]"));
  for (const found of await retiredOn(page)) tally.retired.add(`${kindOf(page.url())}: ${found}`);
}

/** Checks a page's words. The first page of each name is a screenshot too. */
async function stage(page, name) {
  await checkWords(page);
  const folder = process.env.PARIKSHA_CONSOLE_SCREENS;
  if (!folder || tally.pictures.has(name)) return;
  tally.pictures.add(name);
  await page.evaluate(() => scrollTo(0, 0));
  await page.screenshot({ path: `${folder}/${String(tally.pictures.size).padStart(2, "0")}-${name}.png`, fullPage: true });
}

/** An officer with a mouse, whose actions are counted. Each page is read just before something on it is pressed. */
class Officer extends Desk {
  async press(name, within = "main") {
    const control = await this.reach(this.page.locator(within).locator("a, button, summary").filter({ hasText: name }));
    await checkWords(this.page);
    tally.kinds.add(kindOf(this.page.url()));
    tally.actions += 1;
    await control.click();
  }

  async reach(controls) {
    await this.unfold(controls);
    const control = controls.filter({ visible: true }).first();
    await control.waitFor().catch((error) => this.fail(error));
    return control;
  }

  fill(values) {
    tally.actions += Object.keys(values).length;
    return super.fill(values);
  }

  async shows(text, name) {
    await this.sees(text);
    await stage(this.page, name);
  }

  opens({ title }) {
    return this.go("Exams", new RegExp(`${title}$`, "u"));
  }

  /** Fails unless they are on an exam's page, and this is its next step. */
  next(label) {
    return this.follow(label, "#next");
  }
}

/** Opens each page that the exam's page links to, beside the officer's way. None may be an error. Gives the labels of its buttons. */
async function everyOffer({ page }) {
  const addresses = await page.locator("#page a:not([data-attachment])").evaluateAll((all) => all.map(({ href }) => href));
  const tab = await page.context().newPage();
  for (const address of new Set(addresses)) {
    assert.ok((await tab.goto(address)).ok(), address);
    await stage(tab, `page${kindOf(address).replaceAll("/*", "").replaceAll("/", "-")}`);
    assert.deepEqual(await tab.locator("#page [role=alert]").allInnerTexts(), [], address);
  }
  await tab.close();
  return page.locator("#steps .button").allTextContents();
}

async function theExams(officer) {
  await officer.go("Exams", "New exam…");
  await officer.fill({ Title: EXAMS[0].title, "Short name": EXAMS[0].name });
  await stage(officer.page, "new-exam");
  await officer.follow("Create the exam");
  await officer.shows("Nobody is registered yet", "exam-empty");
  assert.deepEqual(await everyOffer(officer), ["Import applications…", "Upload a paper…", "Import exam centres…", "Set the rules…"]);
  await officer.go("Exams", "New exam…");
  await officer.fill({ Title: EXAMS[1].title, "Short name": EXAMS[1].name });
  await officer.follow("Create the exam");
}

/** One list is for both exams, and comes before their papers. Gives the file of access codes. */
async function theApplicants(officer) {
  const row = ({ name, index, paper, district }) => {
    const subject = ["Maths & Science", "Social Studies"][index % 2];
    return [`MH27${41001 + index}`, name, district, ...(paper === 1 ? ["Paper I", ""] : ["Paper II", subject]), index === 9 ? "Urdu" : "English"].join();
  };
  await officer.next("Import applications…");
  await officer.fill({ "List of applicants": file("applicants.csv", ["Application No,Name,District,Paper,Subject,Medium", ...PEOPLE.map(row)]) });
  await officer.press("Check the file");
  await officer.press(`Next: make ${PEOPLE.length} access codes`);
  const codes = await officer.download("Download the access codes");
  await officer.fill({ "I have saved": true });
  await stage(officer.page, "applicants");
  await officer.follow(`Import ${PEOPLE.length} candidates`);
  return codes;
}

/** Stops before the plan is sent. */
async function thePaper(officer, questions) {
  await officer.next("Upload a paper…");
  await officer.fill({ "File of questions": file("questions.csv", ["section,elective,key,stem,a,b,c", ...questions]) });
  await officer.press("Check the file");
  await officer.shows("Seal the paper", "paper");
  await officer.follow("Seal the paper");
  await officer.fill({ Opens: inIndia(Date.now()), Ends: inIndia(Date.now() + 180 * 60_000), Minutes: 150 });
  await stage(officer.page, "plan");
}

async function theMatching(officer) {
  await officer.press("Plan the sitting");
  await officer.sees("The exam's page then asks");
  await officer.follow("Plan it all the same");
  await officer.shows("Match the applicants' electives to the paper", "exam-match");
  assert.deepEqual(await officer.page.locator("#match option:checked").allInnerTexts(), ["science", "social", "Leave it as it is"]);
  await officer.fill({ "Medium Urdu": { label: "English" } });
  await officer.follow("Match them");
  await officer.sees("8 registrations are changed");
}

async function theExamCentres(officer) {
  const halls = ['Pune,Modern College,"Shivajinagar, Pune",Lab 1,30,yes', 'Mumbai,Ruia College,"Matunga, Mumbai",Lab 1,30,yes'];
  await officer.next("Import exam centres…");
  await officer.fill({ "List of exam centres": file("exam-centres.csv", ["district,exam centre,address,hall,seats,accessible", ...halls]) });
  await officer.press("Check the file");
  await officer.shows("Import 2 exam centres", "exam-centres");
  await officer.follow("Import 2 exam centres");
}

async function theDraw(officer) {
  await officer.press("Show the draw");
  await officer.shows("Everybody gets a seat", "draw");
  await officer.follow("Draw 8 seats");
}

/** One run prints the cards of both exams. Everybody reads their number and code from theirs. */
async function theCards(officer, codes) {
  await officer.shows("have no admit card", "exam-preparing");
  await officer.next("Print admit cards…");
  await officer.fill({ "Files of access codes": codes });
  await officer.press("Show the cards");
  await officer.shows("Cards 1 to 16 of 16", "cards");
  for (const person of PEOPLE) [person.candidate, person.code] = await officer.page.locator(".card", { hasText: person.name }).locator(".secret").allInnerTexts();
  await officer.press("Print");
  await officer.follow("Back to the exam");
  await officer.follow("Print hall sheets…");
  await officer.press("Show the sheets");
  await officer.shows("Back to the exam", "hall-sheets");
  await officer.press("Print");
  await officer.follow("Back to the exam");
}

async function theRelease([first, second]) {
  await first.next("Release the paper…");
  await first.press("Release it now…");
  await stage(first.page, "release");
  await first.follow("Ask to release it now");
  await first.sees("A second officer must approve", "#next");
  await second.follow("Decide…");
  await stage(second.page, "release-request");
  await second.follow("Approve");
  await first.sees("Under way", "#next");
}

/** The last applicant sits in a browser. The others answer by the API, and each fourth of them knows everything. */
async function theDay(device, officer) {
  await officer.next("Watch the day");
  await Promise.all(PEOPLE.slice(0, -1).map(async ({ index, district, candidate, code, paper }) => {
    const one = new Candidate(nodeOf(district), Number(candidate), code);
    // Paper II was planned first.
    await one.begin(3 - paper, KEY.map((right, place) => ({ choice: place < index % 4 ? 1 + (right % 3) : right })));
    await one.handIn();
  }));
  const last = PEOPLE.at(-1);
  const person = await Person.at(await device(), { ...last, url: nodeOf(last.district) });
  await telling(person.page, async () => {
    for (const screen of ["sign-in", "confirm", "instructions", "item", "review", "receipt"]) {
      await person.until(screen);
      if (screen === "item") {
        assert.equal(await person.count(), 5, "the matched elective gives its question");
        await person.answers();
        await officer.shows("All have handed in", "today");
      }
      await stage(person.page, `candidate-${screen}`);
    }
  });
  await person.context.close();
  await officer.sees("All have handed in", "#sitting-1");
}

async function withCodes([first, second], name) {
  await giveCode(first);
  await stage(first.page, name);
  await first.follow("Ask a second officer");
  await second.follow("Decide…");
  await giveCode(second);
  await stage(second.page, `${name}-request`);
  await second.follow("Approve");
}

async function theResult(officers, exam) {
  const [first, second] = officers;
  await first.opens(exam);
  await first.next("Close the exam…");
  await withCodes(officers, "closing");
  await first.download("Download the observer's file");
  await stage(first.page, "closed");
  await first.follow("Back to the exam");
  await stage(first.page, "exam-closed");
  await first.next("Set the rules…");
  await first.fill({ "Pass mark": 60, "No: nothing is rounded": true });
  await first.press("Show what would change");
  await first.shows("Ask a second officer", "rules");
  await first.follow("Ask a second officer");
  await second.approve("asks you");
  await first.next("Publish…");
  await first.fill({ "Final result": true });
  await first.press("Show what would be published");
  await withCodes(officers, "publish");
  await first.follow("Put it on the portal…");
  await first.fill({ Now: true, No$: true });
  await stage(first.page, "portal-times");
  await first.follow("Put it on the portal");
  await first.shows("The final result is published", "exam-published");
}

async function aCertificate(device, { candidate, code, name, paper }) {
  const page = await (await device()).newPage();
  await telling(page, async () => {
    await page.goto(setting("PARIKSHA_PORTAL"));
    await page.locator("[data-do=language-en]").click();
    await page.fill("#candidate", candidate);
    await page.fill("#code", code);
    await stage(page, "portal");
    await page.locator("button[type=submit]").click();
    await page.locator("[data-do=certificate]").waitFor();
    await stage(page, "portal-result");
    await page.locator("[data-do=certificate]").click();
    await page.locator(".holder", { hasText: name }).waitFor();
    assert.match(await page.locator(".certificate").innerText(), new RegExp(`State Council of Examination.*${EXAMS[paper - 1].title}\\b`, "su"));
    await stage(page, "certificate");
  });
}

test("two exams go from an empty system to certificates by their next steps", () => withDevices(async ({ device }) => {
  for (const name of ["Mumbai", "Pune"]) await ctl("district", "rename", name.toLowerCase(), name);
  await ctl("board", "set", "--name", "State Council of Examination", "--telephone", "020 0000 0000", "--email", "help@council.example", "--privacy-en", "Only for this exam.");
  const officers = (await firstOfficers(device, activateAtThePage)).map((desk) => Object.assign(new Officer(), desk));
  const [first] = officers;
  await theExams(first);
  const codes = await theApplicants(first);
  await thePaper(first, QUESTIONS[1]);
  await theMatching(first);
  await theExamCentres(first);
  await theDraw(first);
  await first.opens(EXAMS[0]);
  await thePaper(first, QUESTIONS[0]);
  await first.follow("Plan the sitting");
  await first.next("Draw seats…");
  await theDraw(first);
  await theCards(first, codes);
  await theRelease(officers);
  assert.ok(!(await everyOffer(first)).includes("Close the exam…"));
  await first.opens(EXAMS[1]);
  await theRelease(officers);
  await theDay(device, first);
  await theResult(officers, EXAMS[0]);
  assert.deepEqual(await everyOffer(first), ["Change the rules…", "Publish…"]);
  assert.doesNotMatch(await first.page.locator("#page").innerText(), /locked computers…/u);
  await theResult(officers, EXAMS[1]);
  await ctl("portal", "status", "--wait", "--timeout", "2m");
  for (const person of [PEOPLE[0], PEOPLE[8]]) await aCertificate(device, person);
}));

test("it takes few actions, on few kinds of page", () => {
  console.log(`two exams took ${tally.actions} actions on ${tally.kinds.size} kinds of page: ${[...tally.kinds].join(" ")}`);
  assert.ok(tally.actions <= ACTIONS_MAX && tally.kinds.size <= KINDS_MAX);
});

test("no page on the way has a retired word", () => {
  assert.deepEqual([...tally.retired], []);
});

test("the check of words finds each retired word, also where it is folded away or only read out", () => withDevices(async ({ device }) => {
  const wrong = ["The centre", "cluster", "Coordinator 2", "nodes", "Venue", "site", "roster", "batches", "Roll number", "item 3",
    "The paper is approved", "open the paper", "Sitting 2 closes", "a correction", "on a stick"];
  assert.deepEqual(wrong.filter((text) => retiredIn(text).length !== 1), []);
  assert.deepEqual(retiredIn("Exam centres, a key correction, the exam stick. The exam is closed, and the sitting opens."), []);
  const page = await (await device()).newPage();
  await page.setContent("<h1>Exam</h1><p>Centre</p><details>Batch</details><input aria-label='Venue'><p>exam <b>centre</b> <code>node</code></p>");
  assert.deepEqual((await retiredOn(page)).map((found) => found.split('"')[1]), ["Centre", "Venue", "Batch"]);
}));
