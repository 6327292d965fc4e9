// A lecturer's term, as a part of one_pc.mjs: a test in two batches, a corrected key, a make-up, marks that a student sees, a second test
// with the same slips, and the term's workbook. Students take turns at one computer.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { go, isAtDistrict, question, telling } from "../drivers/page.mjs";
import { CREATE, slipsOf } from "./class.mjs";
import { eventually, file, inIndia, path, workbook } from "./system.mjs";
import { ADDRESS, actions, makesAccount, sitsDown } from "./teacher.mjs";

const HOUR = 3_600_000;
const CLASS = ["Roll No,Name,Batch,Extra minutes per hour", "9,Asha Patil,A,", "10,रवी जोशी,A,", "11,Sana Shaikh,B,", "12,Vijay Kale,B,20"];
/** Its first key is wrong. */
const FIRST = ["Instructions:", "Use no notes.", "", "1. Which serves the oldest element first?", "(a) Stack", "(b) Queue", "(c) Heap", "Ans: a", "",
  "2. Which clause filters groups?", "(a) WHERE", "(b) HAVING", "(c) LIMIT", "Ans: b"];
const SECOND = ["1. Which resolves names?", "(a) DNS", "(b) FTP", "(c) ARP", "Ans: a", "", "2. Which is reliable?", "(a) UDP", "(b) TCP", "(c) IP", "Ans: b"];
const BOARD_WORDS = /admit card|\bboard\b|main server|applica|district|mother|publication|portal|interim|\borders\b/iu;

async function counted(what, most, work) {
  const from = actions.length;
  const result = await work();
  console.log(`${what}: ${actions.length - from} actions: ${actions.slice(from).join("; ")}`);
  assert.ok(actions.length - from <= most, what);
  return result;
}

const hasClassWords = async (page, within = "body") => assert.doesNotMatch((await page.locator(within).innerText()).replace("notice board", ""), BOARD_WORDS);

async function looks(teacher, name) {
  await teacher.look(name);
  await hasClassWords(teacher.page, "#page");
}

/** Asks the portal through the exam page's address, as anybody in the lab can. */
const ask = ({ page }, route, slip) => page.request.get(`https://${ADDRESS}/marks/${route}`, {
  headers: slip ? { Authorization: `Candidate ${slip.candidate} ${slip.code.replaceAll("-", "")}` } : {},
});
const answersWith = (lab, status, ...asked) => eventually(async () => assert.equal((await ask(lab, ...asked)).status(), status));

/** The student finds the sign-in form that the last one left. Returns the texts of both questions. */
export const sits = (lab, slip, options, meanwhile) => telling(lab.page, async () => {
  const { page } = lab;
  // Otherwise the page would take up to a minute to hear of the sitting.
  const open = await eventually(async () => {
    const reply = await page.request.post(`https://${ADDRESS}/api/v1/sign-in`, { data: { candidate: slip.candidate, access_code: slip.code } });
    return (await reply.json()).sittings.find((one) => one.state === "open" && one.released).id;
  });
  const student = lab.followedBy(slip);
  await student.until("start");
  await hasClassWords(page);
  await page.locator(`button[data-sitting="${open}"]`).click();
  await student.until("item");
  await meanwhile?.();
  const asked = [];
  for (const place of [0, 1]) {
    if (place > 0) await go(page, "next");
    asked.push(await question(page).innerText());
    await question(page).getByRole("radio", { name: options }).check();
    await isAtDistrict(page);
  }
  await student.until("receipt");
  await page.locator("[data-delivered=true]").waitFor();
  await hasClassWords(page);
  await page.getByRole("button", { name: "Sign out" }).click();
  await page.locator("#candidate").waitFor();
  return asked;
});

export async function closes(teacher) {
  await teacher.page.reload();
  await teacher.follow("Close the exam…");
  await teacher.follow("Close it and show the results");
  await teacher.sees("Keep and print");
}

async function plansTwoBatches(teacher) {
  await teacher.go("Exams", "New exam…");
  await teacher.press("Negative marks");
  await teacher.fill({
    Title: "Unit 1", "Class list": file("term.csv", CLASS), "File of": file("first.txt", FIRST), "Negative marks": "0.25", Start: inIndia(Date.now() + HOUR),
  });
  await teacher.press("Check names and paper");
  await teacher.sees("Batch B");
  await teacher.look("class-batches");
  await teacher.follow(CREATE);
  const times = (await teacher.page.locator(".slip").allInnerTexts()).map((slip) => /\d\d:\d\d/u.exec(slip)[0]);
  assert.deepEqual(times.map((time) => time === times[0]), [true, true, false, false]);
  await teacher.sees("For the invigilator");
  return slipsOf(teacher);
}

async function holdsBothBatches(teacher, lab, [asha, , sana]) {
  await teacher.follow("Who comes when");
  assert.deepEqual(await teacher.page.locator(".timetable ul").allInnerTexts(), ["9 Asha Patil\n10 रवी जोशी", "11 Sana Shaikh\n12 Vijay Kale"]);
  await looks(teacher, "class-timetable");
  await teacher.follow("Unit 1", "#trail");
  assert.equal(await teacher.page.locator(".steps > li").count(), 4);
  await looks(teacher, "class-steps");
  await teacher.follow("Start now: Batch A");
  await sits(lab, asha, /Queue|HAVING/u, () => lab.page.getByText("Use no notes.").waitFor());
  await teacher.follow("Start now: Batch B");
  await sits(lab, sana, /Stack|WHERE/u);
  await closes(teacher);
}

async function correctsKey(teacher, fields) {
  await teacher.follow("Question analysis");
  await teacher.follow("Correct the key…");
  await teacher.fill(fields);
  await teacher.press("Show who gains");
  await teacher.follow("Confirm");
}

const marksOn = async ({ page }) => (await page.locator("tbody td:nth-child(3)").allInnerTexts()).map((text) => text.replace(" of 2", ""));

async function holdsMakeUp(teacher, lab, [, ravi, , vijay]) {
  await teacher.fill({ "With the answers": true });
  await teacher.sees("2 were absent");
  await looks(teacher, "class-marks");
  await counted("a make-up for two, with its closing", 6, async () => {
    await teacher.follow("Make-up…");
    await looks(teacher, "class-make-up");
    await teacher.follow("Plan the make-up");
    assert.equal(await teacher.page.getByText("to mend").count(), 0);
    await teacher.page.goto("/exams/unit-1/ranking");
    await teacher.page.getByLabel("With the answers").check();
    await teacher.sees("“Unit 1: Make-up” is not over");
    await teacher.page.goBack();
    await sits(lab, ravi, /Queue|WHERE/u);
    await sits(lab, vijay, /Heap|HAVING/u);
    await closes(teacher);
  });
  assert.deepEqual(await marksOn(teacher), ["2", "0.75", "-0.5", "0.75"]);
}

/** Vijay and Ravi have equal marks. */
async function sortsAndAnalyses(teacher) {
  const firstNames = async () => (await teacher.page.locator("#marks tbody th a").allInnerTexts()).map((name) => name.split(" ")[0]).join();
  await teacher.sees("Mean: 0.75 of 2");
  for (const [column, names] of [["Marks", "Asha,रवी,Vijay,Sana"], ["Marks", "Sana,Vijay,रवी,Asha"], ["Name", "Asha,Sana,Vijay,रवी"]]) {
    await teacher.follow(column, "#marks thead");
    assert.equal(await firstNames(), names);
  }
  await teacher.follow("Sana Shaikh");
  await teacher.look("class-student");
  await teacher.go("Exams", "Unit 1", "Question analysis");
  await teacher.sees("4 candidates, by their total");
  assert.equal(await teacher.page.locator("[aria-labelledby=questions] tbody tr").count(), 2, "three papers have the same two questions");
  await teacher.look("class-analysis");
  await teacher.go("Report");
  await teacher.look("class-report");
  await teacher.page.goto("/exams/unit-1/ranking");
}

async function showsMarks(teacher, lab, [asha, ravi]) {
  const [, paper] = /papers\/(\w+)/u.exec(await teacher.page.getByText("The paper with its key").first().getAttribute("href"));
  const key = `api/v1/exams/unit-1/1/keys/${paper}`;
  await answersWith(lab, 404, key);
  await answersWith(lab, 401, "api/v1/me/unit-1/sheet", asha);
  assert.equal(await teacher.page.locator("[name=what]:checked").inputValue(), "marks");
  await counted("showing the marks with the answers", 3, async () => {
    await teacher.fill({ "With the answers": true });
    await teacher.follow("Show them their marks");
  });
  await teacher.sees("can see their marks");
  await answersWith(lab, 200, key, ravi);
  await answersWith(lab, 404, key);
  await answersWith(lab, 200, "api/v1/me/unit-1/sheet", ravi);
  await answersWith(lab, 401, "api/v1/me/unit-1/sheet", { ...asha, code: ravi.code });
  await answersWith(lab, 404, "centre/v1/status");
  return key;
}

const seesMarks = ({ page }, slip) => telling(page, async () => {
  await page.getByRole("button", { name: "See your marks" }).click();
  await page.getByText("Sign in with your slip").waitFor();
  await page.locator("#candidate").fill(String(slip.candidate));
  await page.locator("#code").fill(slip.code);
  await page.keyboard.press("Enter");
  assert.match(await page.locator(".total").innerText(), /0\.75\D+2/u);
  assert.equal(await page.locator("[data-do=object]").count(), 0);
  await hasClassWords(page);
  await page.locator("[data-do=sheet]").click();
  await page.getByText("Which clause filters groups?").waitFor();
  await hasClassWords(page);
  assert.equal(new URL(page.url()).host, ADDRESS);
  await page.getByRole("link", { name: "Sit a test" }).click();
  await page.locator("#bar", { hasText: "Modern" }).waitFor();
});

/** Nobody signs out, and nobody finds the session of the student before: neither in the same tab nor in another. */
const sharesTheBrowser = (lab, [asha, ravi]) => telling(lab.page, async () => {
  const { page } = lab;
  const marks = `https://${ADDRESS}/marks/`;
  const asksForSlip = (tab) => tab.getByText("Sign in with your slip").waitFor();
  const readsMarks = async (tab, slip) => {
    await asksForSlip(tab);
    await tab.locator("#candidate").fill(String(slip.candidate));
    await tab.locator("#code").fill(slip.code);
    await tab.keyboard.press("Enter");
    await tab.locator(".total").waitFor();
  };
  const seeMarks = () => page.getByRole("button", { name: "See your marks" }).click();
  await seeMarks();
  await readsMarks(page, ravi);
  await page.goto(`https://${ADDRESS}/`);
  await lab.followedBy(asha).until("start");
  await seeMarks();
  await page.locator(".lead", { hasText: "Asha Patil" }).waitFor();
  await page.goto(`https://${ADDRESS}/`);
  await seeMarks();
  await asksForSlip(page);

  const other = await page.context().newPage();
  await other.goto(marks);
  await readsMarks(other, ravi);
  await page.goto(`https://${ADDRESS}/`);
  await lab.followedBy(asha).until("start");
  await readsMarks(other, ravi);
  await page.getByText("Please sign in again").waitFor();
  await other.reload();
  await other.locator(".total").waitFor();
  await other.close();
});

async function correctsBothKeys(teacher, lab, [, ravi]) {
  await correctsKey(teacher, { "A second answer": true, "Question number": 2, "Right answer": "WHERE" });
  await eventually(async () => assert.equal((await (await ask(lab, "api/v1/me", ravi)).json())[0].result.marks.counted.total, "2"));
  await teacher.page.reload();
  await teacher.sees("can see their marks");
}

async function prints(teacher) {
  const { page } = teacher;
  const book = await teacher.download("Download the workbook");
  const rows = workbook(book);
  assert.deepEqual(rows.slice(0, 5).map((row) => [row.Name, row.Batch, row.Marks].join()),
    ["Asha Patil,Batch A,2", "रवी जोशी,Batch A,2", "Sana Shaikh,Batch B,0.75", "Vijay Kale,Batch B,0.75", "Mean,,1.375"]);
  assert.deepEqual(Object.values(rows.at(-1)), ["The candidates can see these marks."]);
  assert.deepEqual(workbook(book, 2).at(-2), { "Roll number": "12", Name: "Vijay Kale", Total: "0.75", Q1: "-0.25", Q2: "1" });
  assert.match(readFileSync(await teacher.download("The paper with its key"), "utf8"), /Use no notes.*LIMIT.*Queue/su);
  await teacher.follow("Print all marked sheets…");
  assert.match(await page.locator(".marked-sheet").last().innerText(), /Roll number 12.*✗ Wrong.*✓ Right/su);
  await looks(teacher, "class-sheets");
  assert.equal((await page.pdf({ format: "A4", path: path("sheets.pdf") })).toString("latin1").match(/\/Type \/Page\b/gu).length, 4);
}

/** The wrong file goes in first. */
async function holdsSecondTest(teacher, lab, slips, key) {
  await counted("a second test with the same slips", 8, async () => {
    await teacher.go("Exams", "New exam…");
    await teacher.fill({ Title: "Unit 2", "Who sits it": "unit-1", "File of": path("first.txt"), Start: inIndia(Date.now()) });
    await teacher.press("Check names and paper");
    await teacher.follow(CREATE);
  });
  assert.deepEqual(await slipsOf(teacher), slips);
  await teacher.fill({ "Who moves": String(slips[3].candidate) });
  await teacher.follow("Move them");
  await teacher.follow("Go to the exam");
  await teacher.follow("Replace the paper…");
  await teacher.fill({ "File of": file("second.txt", SECOND) });
  await teacher.press("Check the paper");
  await teacher.follow("Use this paper");
  await teacher.sees("3 candidates");
  await teacher.follow("Start now: Batch B");
  await sits(lab, slips[3], /DNS|UDP/u, async () => {
    assert.match(await lab.page.getByRole("timer").innerText(), /^0?1:[12]\d:/u, "the extra time came along");
    for (const blocked of [key, "api/v1/me/unit-1/sheet", "api/v1/me/unit-1/proof"]) await answersWith(lab, 423, blocked, slips[1]);
    assert.equal((await (await ask(lab, "api/v1/me", slips[1])).json())[0].result.marks.counted.total, "2");
  });
  await closes(teacher);
  await answersWith(lab, 200, key, slips[1]);
}

async function takesTermWorkbook(teacher) {
  await teacher.follow("Marks of several tests…");
  await teacher.fill({ "Unit 1": true, "Unit 2": true });
  await looks(teacher, "class-term");
  const rows = workbook(await teacher.download("Download the workbook"));
  assert.deepEqual(Object.keys(rows[0]).slice(0, 5), ["Roll number", "Name", "Unit 1 (of 2)", "Unit 2 (of 2)", "Total"]);
  assert.deepEqual(rows.map((row) => Object.values(row).slice(0, 5).join()),
    ["9,Asha Patil,2,absent,50", "10,रवी जोशी,2,absent,50", "11,Sana Shaikh,0.75,absent,18.75", "12,Vijay Kale,0.75,1,43.75"]);
}

async function hidesOne(teacher) {
  const listed = () => teacher.page.locator(".exams").getByText("Unit 2").count();
  await teacher.go("Exams", "Unit 2", "Hide it from the lists");
  assert.equal(await listed(), 0);
  await looks(teacher, "class-list");
  await teacher.press("1 hidden exam");
  await teacher.follow("Unit 2");
  await teacher.follow("Show it in the lists again");
  assert.equal(await listed(), 1);
}

export async function wholeTerm(device) {
  const teacher = await makesAccount(device);
  const slips = await counted("a test in two batches, with negative marks", 10, () => plansTwoBatches(teacher));
  const lab = await sitsDown(device, slips[0]);
  await counted("the notice, both starts and the closing", 6, () => holdsBothBatches(teacher, lab, slips));
  await counted("a corrected key", 6, () => correctsKey(teacher, { "Question number": 1, "Right answer": "Queue" }));
  await holdsMakeUp(teacher, lab, slips);
  await sortsAndAnalyses(teacher);
  const key = await showsMarks(teacher, lab, slips);
  await seesMarks(lab, slips[1]);
  await sharesTheBrowser(lab, slips);
  await correctsBothKeys(teacher, lab, slips);
  await prints(teacher);
  await holdsSecondTest(teacher, lab, slips, key);
  await counted("the term's workbook", 4, () => takesTermWorkbook(teacher));
  await hidesOne(teacher);
}
