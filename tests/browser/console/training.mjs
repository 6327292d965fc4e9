// Two officers share a bank, add an examiner and approve a programme. The examiner then holds a pre-test and a post-test for two batches,
// while the programme of programme.mjs holds its rounds. No officer acts after the first step.
//
// PARIKSHA_PORTAL   the address of a portal that the main server knows
import assert from "node:assert/strict";
import { test } from "node:test";
import { telling, withDevices } from "../drivers/page.mjs";
import { Tablet } from "../invigilator/tablet.mjs";
import { CREATE, slipsOf } from "./class.mjs";
import { findings } from "./desk.mjs";
import { Examiner, addsExaminer, begins, questions } from "./examiner.mjs";
import { firstOfficers } from "./people.mjs";
import { MANAGER, holdsRounds, officersApprove } from "./programme.mjs";
import { ctl, file, inIndia } from "./system.mjs";

/** The presses and fields from signing in to the shown marks, and from there to those of the post-test. */
const [PRE_TEST_MAX, POST_TEST_MAX] = [12, 6];
const BANK = "Reading skills";
const EXAMINER = "Esha Naik";

const auditLog = () => ctl("audit", "list", "--limit", 1000);

/** Returns the number of the audit log's last entry. */
async function officersPrepare(device) {
  for (const name of ["Mumbai", "Pune"]) await ctl("district", "rename", name.toLowerCase(), name);
  await ctl("board", "set", "--name", "State Council", "--telephone", "020 0000 0000", "--email", "help@council.example", "--privacy-en", "Only for these tests.");
  const [first, second] = await firstOfficers(device);
  await first.go("Papers", "Shared banks");
  await first.fill({ "File of": file("reading.csv", questions("reading")), Title: BANK });
  await first.press("Check the file");
  await first.follow("Ask to share it");
  await second.approve(BANK);
  await addsExaminer(device, first, { Name: EXAMINER, Mumbai: true }, async () => {
    await first.follow("Ask a second officer");
    await second.approve(EXAMINER);
    return second;
  });
  await officersApprove(device, first, second);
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

async function holdsBothTests(device) {
  const examiner = await Examiner.signsIn(device, EXAMINER);
  assert.deepEqual(await examiner.page.locator("#bar nav a").allInnerTexts(), ["Tests", "Banks", "Marks", "Report", "People"]);
  await examiner.follow("New test…");
  await examiner.fill({ "Class list": file("class.csv", ["ID,Name,Batch", "T1,Asha Patil,A", "T2,Ravi Joshi,B"]) });
  const slips = await creates(examiner);
  await examiner.sees("For the invigilator");
  const hallCode = await examiner.page.locator("#invigilator dd").nth(1).innerText();
  await examiner.press("Print");
  const [early, late] = await startsSecondBatch(examiner);
  for (const handIn of [await begins(slips[0], early, [1, 2]), await begins(slips[1], late, [2, 2])]) await handIn();
  await examiner.seesMarksShown();
  examiner.counts("from signing in to the shown marks", PRE_TEST_MAX);
  await hallIsCalm(device, slips[0], hallCode);

  await examiner.follow("Post-test…");
  assert.deepEqual(await creates(examiner), slips, "the slips stay the same");
  for (const [index, sitting] of (await startsSecondBatch(examiner)).entries()) await (await begins(slips[index], sitting, [1, 1]))();
  await examiner.seesMarksShown();
  examiner.counts("the post-test", POST_TEST_MAX);
  return examiner;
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

test("an examiner and a programme hold a pre-test and a post-test without an officer", () => withDevices(async ({ device }) => {
  const prepared = await officersPrepare(device);
  await Promise.all([holdsBothTests(device).then(looksAround), holdsRounds(device)]);
  const later = (await auditLog()).filter(({ number }) => number > prepared);
  assert.deepEqual(later.filter(({ by, outcome }) => by.startsWith("officer ") || outcome === "requested"), []);
  for (const actor of [`examiner ${EXAMINER}`, `manager ${MANAGER}`]) assert.ok(later.some(({ by }) => by.startsWith(actor)), actor);
  assert.deepEqual([...findings].filter(([, found]) => found.length > 0), []);
}));
