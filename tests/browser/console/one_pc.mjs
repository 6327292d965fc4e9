// One person holds a test on a PC that runs `pariksha serve`, from the first account to the results' workbook. The script gives no command.
// It counts that person's actions as cycle.mjs does, and checks the words of each page. Its argument is `first`, `renumbered` for the
// start after the PC has got another address, `restored` for a new PC that has its backup, or a part of term.mjs, bank.mjs,
// drive.mjs, faulty.mjs or lecturers.mjs.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import { Tablet } from "../invigilator/tablet.mjs";
import { go, isAtDistrict, question, telling, withDevices } from "../drivers/page.mjs";
import { drawsFromBank } from "./bank.mjs";
import { addsOfficer, choosesDrive, closesOnNewPc } from "./drive.mjs";
import { CREATE, PAPER, checkAndSettle, resultsOf, slipsOf } from "./class.mjs";
import { findings } from "./desk.mjs";
import { givesMendedWorkbook, goesOnWithoutEditing } from "./faulty.mjs";
import { twoLecturers } from "./lecturers.mjs";
import { eventually, file, inIndia, path } from "./system.mjs";
import { ADDRESS, TEACHER, actions, makesAccount, retired, signsIn, sitsDown } from "./teacher.mjs";
import { wholeTerm } from "./term.mjs";

/** An action is an address that is opened, a press, or a field that is filled in. Raise this only for a good reason. */
const ACTIONS_MAX = 21;
const FIRST_NAMES = ["Asha", "Ravi", "Sana", "Vijay", "Meera", "Anil", "Kavita", "Imran", "Lata", "Joseph"];
const SURNAMES = ["Patil", "Kale", "Shaikh", "Jadhav", "Joshi", "Gaikwad"];
const NAMES = Array.from({ length: 60 }, (_, n) => `${FIRST_NAMES[n % 10]} ${SURNAMES[(n + Math.floor(n / 30)) % 6]}`).with(3, "विजय जाधव");

/** Two of the three answers are right, in whichever order the questions come. */
const answers = (person) => telling(person.page, async () => {
  await person.until("item");
  for (const place of [0, 1, 2]) {
    if (place > 0) await go(person.page, "next");
    await question(person.page).getByRole("radio", { name: /Godavari|Nagpur|Raigad/u }).check();
    await isAtDistrict(person.page);
  }
});

async function handsIn(person) {
  await person.until("receipt");
  await person.page.locator("[data-delivered=true]").waitFor();
}

async function printsSlips(teacher) {
  const { page } = teacher;
  const slips = await slipsOf(teacher);
  assert.deepEqual(slips.map(({ name }) => name), NAMES);
  await teacher.look("slips");
  await page.reload();
  assert.deepEqual(await slipsOf(teacher), slips);
  await teacher.press("Print");
  const pdf = await page.pdf({ format: "A4", path: path("slips.pdf") });
  assert.equal(pdf.toString("latin1").match(/\/Type \/Page\b/gu).length, 7, "61 slips take seven sheets");
  return slips;
}

/** The invigilator has only their own slip. */
async function aComputerFails(device, slip, [address, code]) {
  const first = await sitsDown(device, slip);
  await answers(first);
  await first.context.close();
  const tablet = await Tablet.open(device, address.replace(/\/hall$/u, ""));
  await tablet.signIn(TEACHER, code);
  const second = await sitsDown(device, slip);
  await second.movesHere(() => telling(tablet.page, () => tablet.tap(/Compare and allow/u, /^Yes, allow/u)));
  await handsIn(second);
}

/** Today stands in a second tab, so looking at it is no action. */
async function suggestsAnotherComputer({ page }, state) {
  const today = await page.context().newPage();
  await today.goto(new URL("/today", page.url()).href);
  await today.getByText(`Try ${ADDRESS} on one of the candidates' computers`).waitFor({ state });
  await today.close();
}

/** The test's page has stood open since before the sign-in. The other pages open in a second tab. */
async function namesWhoSits(teacher) {
  const other = await teacher.page.context().newPage();
  const sitting = await teacher.page.locator("#step-day a[href^='/sittings/']").getAttribute("href");
  for (const [page, address] of [[teacher.page], [other, "/today"], [other, sitting]]) {
    if (address) await page.goto(address);
    await page.getByRole("list", { name: "Still sitting: 1" }).getByText(NAMES[0]).waitFor();
    await page.getByRole("list", { name: "Not begun: 2" }).getByText(NAMES[2]).waitFor();
    assert.doesNotMatch(await page.locator("#page").innerText(), /Telephone codes|Progress by district|out of date/u);
  }
  await other.close();
}

async function hasNoWordsOfTheBoard({ page }) {
  for (const address of ["/papers", "/papers/1v1", "/candidates?q=Patil"]) {
    assert.doesNotMatch(await (await page.request.get(address)).text(), /withdrawn|admit card/iu, address);
  }
}

async function firstStart(device) {
  const teacher = await makesAccount(device);
  await suggestsAnotherComputer(teacher, "attached");
  await teacher.follow("New exam…");
  const list = file("class.csv", ["Roll No,Name of the Student", ...NAMES.map((name, n) => `${n + 1},${name}`)]);
  await teacher.fill({ Title: "Geography, unit test 1", "Class list": list, "File of": PAPER, Start: inIndia(Date.now()) });
  await checkAndSettle(teacher);
  await teacher.look("new-exam-checked");
  await teacher.follow(CREATE);
  const slips = await printsSlips(teacher);
  assert.equal(slips[0].address, ADDRESS);
  await aComputerFails(device, slips[3], await teacher.page.locator("#invigilator dd").allInnerTexts());

  await teacher.follow("Go to the exam");
  await suggestsAnotherComputer(teacher, "detached");
  await teacher.look("class-exam");
  await teacher.follow("Close the exam…");
  await teacher.sees("59 candidates have not begun");
  assert.doesNotMatch(await teacher.page.locator("#page").innerText(), /not delivered/u);
  await teacher.look("class-closing");
  await teacher.follow("Close it and show the results");
  await teacher.sees("2 of 3");
  await teacher.look("class-results");
  const results = await resultsOf(teacher);
  const { Name: name, "Roll number": roll, Marks: total } = results.get(slips[3].candidate);
  assert.deepEqual([name, roll, total], [NAMES[3], "4", "2"]);
  assert.equal([...results.values()].filter((row) => row.Marks === "absent").length, 59);
  console.log(`from \`pariksha serve\` to the workbook: 1 command and ${actions.length} actions: ${actions.join("; ")}`);
  assert.ok(actions.length <= ACTIONS_MAX);
  await hasNoWordsOfTheBoard(teacher);
  await preparesAnother(teacher);
}

/** It starts at a full minute, at least 20 seconds from now, so its release is scheduled. */
async function preparesAnother(teacher) {
  await teacher.go("Exams", "New exam…");
  await teacher.fill({ Title: "Geography, again", "Or type": NAMES[0], "File of": PAPER, Start: inIndia(Date.now() + 80_000) });
  await teacher.press("Check names and paper");
  await teacher.follow(CREATE);
  writeFileSync(path("slips.json"), JSON.stringify(await slipsOf(teacher)));
}

async function afterRenumbering(device) {
  const teacher = await signsIn(device);
  await teacher.sees(`The address has changed to ${ADDRESS}`);
  await teacher.look("new-address");
  await teacher.follow("Print new slips…");
  const [[before], [slip]] = [JSON.parse(readFileSync(path("slips.json"), "utf8")), await slipsOf(teacher)];
  assert.deepEqual(slip, { ...before, address: ADDRESS });
  await teacher.follow("Go to the exam");
  await eventually(async () => {
    await teacher.page.reload();
    assert.match(await teacher.page.locator("#next").innerText(), /Watch the day/u);
  });
  const person = await sitsDown(device, slip);
  await answers(person);
  await handsIn(person);
  await teacher.follow("Close the exam…");
  await teacher.follow("Close it and show the results");
  await teacher.sees("2 of 3");
  await leavesOneOpen(teacher, device);
}

async function leavesOneOpen(teacher, device) {
  await teacher.go("Exams", "New exam…");
  await teacher.fill({ Title: "Rivers", "Or type": NAMES.slice(0, 3).join("\n"), "File of": PAPER, Start: inIndia(Date.now()) });
  await checkAndSettle(teacher);
  await teacher.follow(CREATE);
  const [slip] = await slipsOf(teacher);
  await teacher.follow("Go to the exam");
  const person = await sitsDown(device, slip);
  await answers(person);
  await namesWhoSits(teacher);
  await eventually(async () => {
    await teacher.page.goto("/exams/rivers/closing");
    await teacher.page.locator("[data-load]").waitFor({ state: "detached" });
    const text = await teacher.page.locator("#page").innerText();
    for (const words of ["1 candidate has begun and not handed in", `Still sitting: ${slip.candidate}`, "Hand in for them…"]) assert.ok(text.includes(words), text);
    assert.doesNotMatch(text, /has sent everything|could affect/u);
  });
  await teacher.look("class-still-sitting");
  await handsIn(person);
}

async function afterRestoring(device) {
  const teacher = await signsIn(device);
  await teacher.page.goto("/exams/rivers/closing");
  for (const words of ["disk may hold more answers", "2 candidates have no answers here"]) await teacher.sees(words);
  assert.doesNotMatch(await teacher.page.locator("#page").innerText(), /has sent everything|still runs/u);
  await teacher.look("class-old-disk");
  await teacher.follow("Close it and show the results");
  await teacher.sees("2 of 3");
  await teacher.page.goto("/sittings/3");
  await teacher.sees("Write off answers that will never come");
}

test(`one person holds a test from one PC: ${process.argv[2]}`, () => withDevices(async ({ device }) => {
  // As if the lab's computers had installed the certificate, which offices/serve.rs checks.
  const pastWarning = (options) => device({ ...options, ignoreHTTPSErrors: true });
  await {
    first: firstStart, renumbered: afterRenumbering, restored: afterRestoring, term: wholeTerm, bank: drawsFromBank,
    drive: choosesDrive, lost: closesOnNewPc, officer: addsOfficer, lecturers: twoLecturers, faulty: goesOnWithoutEditing, mended: givesMendedWorkbook,
  }[process.argv[2]](pastWarning);
  assert.deepEqual([[...retired], [...findings].filter(([, found]) => found.length > 0)], [[], []]);
}));
