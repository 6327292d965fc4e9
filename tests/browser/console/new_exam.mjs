// A board with two officers and two districts holds a class test, and makes the mistakes that people make.
import assert from "node:assert/strict";
import { test } from "node:test";
import { withDevices } from "../drivers/page.mjs";
import { CREATE, PAPER, checkAndSettle, resultsOf, slipsOf } from "./class.mjs";
import { MARKUP, findings } from "./desk.mjs";
import { firstOfficers, giveCode } from "./people.mjs";
import { Candidate, ctl, eventually, file, inIndia } from "./system.mjs";

const DAY = 86_400_000;
const TITLE = `Geography ${MARKUP}`;
const NAMES = ["Asha Patil", "रवी जोशी", "Asha Patil", "Uma <u id=x>"];

const made = async () => [(await ctl("exam", "list")).length, (await ctl("paper", "list")).length, (await ctl("sitting", "list")).length];
const holderOf = ({ address, candidate, code }) => new Candidate(address, candidate, code);

/** Sends a form as its last button would, and gives the status. The page stays as it is, as if the answer were lost. */
const send = ({ page }, selector) => page.locator(selector).evaluate(async (form) => {
  const body = new FormData(form, [...form.querySelectorAll("button")].at(-1));
  return (await fetch(form.action, { method: "POST", headers: { "Pariksha-Console": "form" }, body })).status;
});

async function begin(officer, fields) {
  await officer.go("Exams", "New exam…");
  await officer.fill({ Now: true, District: { index: 1 }, "File of": PAPER, ...fields });
}

async function isRefused(officer, fields, words) {
  await officer.fill(fields);
  await officer.press("Check names and paper");
  await officer.sees(words);
  assert.equal(await officer.page.getByText(CREATE).count(), 0);
}

async function mistakesMakeNothing(officer) {
  await begin(officer, { Title: TITLE });
  await isRefused(officer, {}, "Choose a class list, or type the names");
  await isRefused(officer, { "Or type": "Asha Patil", Start: inIndia(Date.now() - DAY) }, "The start has passed");
  await officer.fill({ "Or type": "Asha Patil\n17", Start: inIndia(Date.now() + DAY) });
  await checkAndSettle(officer);
  await isRefused(officer, {}, "Mend the list of names");
  await officer.look("new-exam-refused");
  await officer.fill({ "Or type": NAMES.join("\n"), Start: inIndia(Date.now()) });
  await officer.press("Check names and paper");
  await officer.sees("More than once on the list: Asha Patil");
  await officer.look("new-exam-namesakes");
  assert.deepEqual(await made(), [0, 0, 0]);
}

async function threeRequestsMakeOneExam(officer) {
  assert.deepEqual(await Promise.all([send(officer, "#upload"), send(officer, "#upload")]), [200, 200]);
  await officer.follow(CREATE);
  assert.deepEqual(await made(), [1, 1, 1]);
  const slips = await slipsOf(officer);
  assert.deepEqual(slips.map(({ name }) => name), NAMES);
  assert.equal(new Set(slips.map(({ code }) => code)).size, NAMES.length);
  await officer.look("slips-with-request");
  return slips;
}

/** Another officer, at another browser, gets the same slip. A replaced code is printed too. */
async function aSlipIsLost(officer, slips) {
  await officer.go("Exams", TITLE);
  assert.doesNotMatch(await officer.page.locator("#page").innerText(), /seat|exam centre|admit card/iu);
  await officer.follow("Print slips…");
  await officer.fill({ "Whose slip": String(slips[2].candidate) });
  await officer.follow("Show");
  assert.deepEqual(await slipsOf(officer), [slips[2]]);
  await officer.follow("Give this candidate a new access code");
  await officer.press("Give a new code…");
  await officer.follow("Make a new code");
  await officer.page.reload();
  const [renewed] = await slipsOf(officer);
  await eventually(() => holderOf(renewed).signIn());
  await eventually(() => assert.rejects(holderOf(slips[2]).signIn()));
}

async function aLatecomer(officer, other) {
  for (const desk of [officer, other]) await desk.fill({ "Further names": "61 Meera Kale" });
  await officer.follow("Add them");
  await other.press("Add them");
  await other.sees("The list has changed");
  const [slip, ...more] = await slipsOf(officer);
  assert.deepEqual([slip.name, more], ["Meera Kale", []]);
  return slip;
}

async function theClassFinishesEarly([first, second], sitter) {
  await first.go("Exams", TITLE, "Close the exam…");
  await first.sees("still runs");
  await sitter.handIn();
  await eventually(async () => {
    await first.page.reload();
    await first.page.locator("[data-load]").waitFor({ state: "detached" });
    assert.match(await first.page.locator("#page").innerText(), /4 candidates have not begun/u);
  });
  await first.follow("Ask a second officer to end it now");
  await second.approve("the withdrawal of paper 1v1");
  await first.go("Exams", "Close the exam…");
  await giveCode(first);
  await first.follow("Ask a second officer");
  await second.follow("Decide…");
  await giveCode(second);
  await second.follow("Approve");
  await first.follow("See the results");
  const results = await resultsOf(first);
  assert.deepEqual([results.size, results.get(sitter.candidate).Marks], [5, "3"]);
}

/** Its paper is a table with a column that must be explained. */
async function aTestForTomorrow([first, second]) {
  const start = inIndia(Date.now() + DAY);
  const fields = { Title: "Sums", "Class list": file("names.txt", ["Asha Patil"]), "File of": file("sums.csv", ["stem,a,b,key,Zxq", "One and one?,2,3,A,x"]), Start: start };
  await begin(first, fields);
  await first.press("Check names and paper");
  await first.press("Leave it out and go on");
  await first.follow(CREATE);
  await second.approve("2v1");
  const { released, release_at: at } = (await ctl("paper", "list")).at(-1);
  assert.deepEqual([released, inIndia(at)], [false, start]);
  assert.equal((await ctl("exam", "show", "sums")).step, "ready");
  await begin(first, fields);
  await isRefused(first, {}, "There is an exam “Sums” already");
}

test("two officers hold a class test from one page", () => withDevices(async ({ device }) => {
  const officers = await firstOfficers(device);
  const [first, second] = officers;
  await mistakesMakeNothing(first);
  const slips = await threeRequestsMakeOneExam(first);
  assert.equal((await ctl("paper", "list"))[0].released, false);
  await second.approve("1v1");
  await eventually(() => holderOf(slips[2]).signIn());
  await aSlipIsLost(second, slips);
  const sitter = holderOf(await aLatecomer(first, second));
  await sitter.begin(1, [2, 1, 2].map((choice) => ({ choice })));
  await theClassFinishesEarly(officers, sitter);
  await aTestForTomorrow(officers);
  assert.deepEqual([...findings].filter(([, found]) => found.length > 0), []);
}));
