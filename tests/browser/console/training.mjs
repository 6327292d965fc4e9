// Two officers share a bank once. Then the examiners of two districts each hold a pre-test and a post-test for two batches, one of them
// behind a cut line, and a teacher sees her marks. No officer acts after the first step.
//
// PARIKSHA_PORTAL   the address of a portal that the main server knows
import assert from "node:assert/strict";
import { test } from "node:test";
import { go, isAtDistrict, question, setting, telling, withDevices } from "../drivers/page.mjs";
import { Person } from "../drivers/person.mjs";
import { Tablet } from "../invigilator/tablet.mjs";
import { CREATE, slipsOf } from "./class.mjs";
import { findings } from "./desk.mjs";
import { Examiner, addsExaminer, questions } from "./examiner.mjs";
import { firstOfficers } from "./people.mjs";
import { Candidate, ctl, eventually, file, inIndia, local } from "./system.mjs";

/** The presses and fields from signing in to the shown marks, and from there to those of the post-test. */
const [PRE_TEST_MAX, POST_TEST_MAX] = [12, 6];
const BANK = "Reading skills";
const EXAMINERS = { Mumbai: "Esha Naik", Pune: "Farid Khan" };
const TEACHERS = { Mumbai: ["Asha Patil", "Ravi Joshi"], Pune: ["Sana Shaikh", "Vijay Kale"] };

const auditLog = () => ctl("audit", "list", "--limit", 1000);

/** Returns the number of the audit log's last entry. */
async function officersPrepare(device) {
  for (const name of Object.keys(EXAMINERS)) await ctl("district", "rename", name.toLowerCase(), name);
  await ctl("board", "set", "--name", "State Council", "--telephone", "020 0000 0000", "--email", "help@council.example", "--privacy-en", "Only for these tests.");
  const [first, second] = await firstOfficers(device);
  await first.go("Papers", "Shared banks");
  await first.fill({ "File of": file("reading.csv", questions("reading")), Title: BANK });
  await first.press("Check the file");
  await first.follow("Ask to share it");
  await second.approve(BANK);
  for (const [district, name] of Object.entries(EXAMINERS)) {
    await addsExaminer(device, first, { Name: name, [district]: true }, async () => {
      await first.follow("Ask a second officer");
      await second.approve(name);
      return second;
    });
  }
  await first.go("Tests");
  await first.look("tests-of-officer");
  for (const { page } of [first, second]) await page.context().close();
  return Math.max(...(await auditLog()).map(({ number }) => number));
}

/** The form is filled in. Returns the slips. The list has one teacher for each batch, in the order of the batches. */
async function creates(examiner) {
  await examiner.fill({ Start: inIndia(Date.now()) });
  await examiner.press("Check names and paper");
  await examiner.follow(CREATE);
  return slipsOf(examiner);
}

/** The second batch is planned for the end of the first, and the story does not wait for that. Returns both sittings. */
async function startsSecondBatch(examiner) {
  await examiner.follow("Go to the test");
  await examiner.follow("Start now: Batch B");
  const links = await examiner.page.locator("#step-day a[href^='/sittings/']").evaluateAll((all) => all.map(({ href }) => href));
  return links.map((link) => Number(link.split("/").at(-1)));
}

/** Returns what makes the teacher hand in. */
async function begins({ address, candidate, code }, sitting, choices) {
  const teacher = new Candidate(address, candidate, code);
  await teacher.begin(sitting, choices.map((choice) => ({ choice })));
  return () => teacher.handIn();
}

/** The same in a browser. She answers only afterwards, and has one of two right. */
async function beginsInBrowser(device, slip, sitting) {
  const holder = new Candidate(slip.address, slip.candidate, slip.code);
  await eventually(async () => assert.ok((await holder.startable()).includes(sitting)));
  const person = await Person.on(await (await device()).newPage(), { ...slip, url: slip.address });
  await telling(person.page, () => person.until("item"));
  return () => telling(person.page, async () => {
    for (const place of [0, 1]) {
      if (place > 0) await go(person.page, "next");
      await question(person.page).getByRole("radio", { name: /Practice|Bell/u }).check();
      await isAtDistrict(person.page);
    }
    await person.until("receipt");
    await person.context.close();
  });
}

async function handInBehindCutLine(examiner, handIns) {
  await local("wan", "cut", "pune");
  for (const handIn of handIns) await handIn();
  await examiner.sees("pune-1", "#waiting");
  await examiner.sees("these names may be out of date", "#who-sits");
  await examiner.look("test-waiting");
  assert.equal(await examiner.page.locator("#next.good").count(), 0);
  await local("wan", "heal", "pune");
}

/** The closing withdraws the paper, and that is no trouble. */
async function hallIsCalm(device, { address }, code) {
  const tablet = await Tablet.open(device, new URL(address).origin);
  await telling(tablet.page, async () => {
    await tablet.signIn("Meera Joshi", code);
    await tablet.sees("This exam is over and closed.");
    assert.doesNotMatch(await tablet.front.innerText(), /does not take place|Stopped/u);
  });
  await tablet.page.context().close();
}

async function holdsBothTests(device, district) {
  const examiner = await Examiner.signsIn(device, EXAMINERS[district]);
  assert.deepEqual(await examiner.page.locator("#bar nav a").allInnerTexts(), ["Tests", "Banks", "Marks", "Report"]);
  await examiner.follow("New test…");
  const rows = TEACHERS[district].map((name, index) => `T${index + 1},${name},${"AB"[index]}`);
  await examiner.fill({ "Class list": file(`${district}.csv`, ["ID,Name,Batch", ...rows]) });
  const slips = await creates(examiner);
  await examiner.sees("For the invigilator");
  const hallCode = await examiner.page.locator("#invigilator dd").nth(1).innerText();
  await examiner.press("Print");
  const [early, late] = await startsSecondBatch(examiner);
  const isCut = district === "Pune";
  const handIns = [await (isCut ? beginsInBrowser(device, slips[0], early) : begins(slips[0], early, [1, 2])), await begins(slips[1], late, [2, 2])];
  if (isCut) await handInBehindCutLine(examiner, handIns);
  else for (const handIn of handIns) await handIn();
  await examiner.seesMarksShown();
  examiner.counts("from signing in to the shown marks", PRE_TEST_MAX);
  if (!isCut) await hallIsCalm(device, slips[0], hallCode);

  await examiner.follow("Post-test…");
  assert.deepEqual(await creates(examiner), slips, "the slips stay the same");
  for (const [index, sitting] of (await startsSecondBatch(examiner)).entries()) await (await begins(slips[index], sitting, [1, 1]))();
  await examiner.seesMarksShown();
  examiner.counts("the post-test", POST_TEST_MAX);
  return { examiner, slips };
}

async function seesHerMarks(device, { candidate, code }) {
  const page = await (await device()).newPage();
  await telling(page, async () => {
    await page.goto(setting("PARIKSHA_PORTAL"));
    await page.locator("[data-do=language-en]").click();
    assert.ok(!(await page.locator("body").innerText()).includes(BANK), "tests are in no public list");
    await page.fill("#candidate", String(candidate));
    await page.fill("#code", code);
    await page.locator("button[type=submit]").click();
    const tests = page.locator("[data-do=exam]");
    assert.match(await tests.filter({ hasNotText: "post-test" }).locator(".out-of").innerText(), /^1\D+2/u);
    await tests.filter({ hasText: "post-test" }).click();
    assert.match(await page.locator(".total .out-of").innerText(), /^2\D+2/u);
    assert.equal(await page.locator("[data-do=sheet], [data-do=certificate]").count(), 0);
  });
}

async function looksAround(examiner) {
  await examiner.look("test");
  await examiner.follow("Batch A", "#step-day");
  await examiner.look("test-batch");
  await examiner.go("Tests");
  assert.equal(await examiner.page.locator(".exams > li").count(), 2);
  await examiner.look("tests");
  await examiner.opensEveryLink();
  await examiner.go("Report");
  await examiner.fill({ "Show the gain": true });
  await examiner.follow("Show the report");
  assert.match(await examiner.page.locator(".report .everybody").innerText(), /100 %\*\s+was 25 %, \+75\s+2 people, 2 qu/u);
  await examiner.look("report");
  assert.match(await examiner.download("Download the report"), /report\.xlsx$/u);
}

test("two districts hold a pre-test and a post-test without an officer", () => withDevices(async ({ device }) => {
  const prepared = await officersPrepare(device);
  const [, pune] = await Promise.all(Object.keys(EXAMINERS).map((district) => holdsBothTests(device, district)));
  await seesHerMarks(device, pune.slips[0]);
  await looksAround(pune.examiner);
  const later = (await auditLog()).filter(({ number }) => number > prepared);
  assert.deepEqual(later.filter(({ by, outcome }) => by.startsWith("officer ") || outcome === "requested"), []);
  for (const name of Object.values(EXAMINERS)) assert.ok(later.some(({ by }) => by === `examiner ${name}`), name);
  assert.deepEqual([...findings].filter(([, found]) => found.length > 0), []);
}));
