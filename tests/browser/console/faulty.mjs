// A part of one_pc.mjs: files with three bad questions of a hundred become tests without editing, and the Word file also goes round
// through the workbook to correct. `offices/faulty_papers.rs` writes the files, and mends that workbook between the two parts.
import assert from "node:assert/strict";
import { CREATE, slipsOf } from "./class.mjs";
import { inIndia, path } from "./system.mjs";
import { makesAccount, signsIn } from "./teacher.mjs";

const GO_ON = "Go on with the 97 readable questions";
const DOWNLOAD = "Download the workbook to correct";

const shown = ({ page }) => page.locator(".result").innerText();

async function checks(teacher, title, name) {
  await teacher.go("Exams", "New exam…");
  await teacher.fill({ Title: title, "Or type": "Lata More", "File of": path(name), Start: inIndia(Date.now() + 3_600_000) });
  await teacher.press("Check names and paper");
}

async function goesOn(teacher, name) {
  await teacher.sees("97 of 100 questions are readable");
  assert.doesNotMatch(await shown(teacher), /all right|Create it/u);
  await teacher.look(`faulty-${name}`);
  await teacher.press(GO_ON);
  await teacher.sees("3 questions are left out");
  assert.equal(await teacher.page.locator(":focus").innerText(), "97 of 100 questions are readable");
  assert.doesNotMatch(await shown(teacher), /all right/u);
  await teacher.look(`faulty-${name}-taken`);
}

/** The number of questions in the sealed paper with this title. */
async function sealedCount(teacher, title) {
  await teacher.go("Papers");
  return Number(await teacher.page.locator("#papers tr", { hasText: title }).first().locator(".number").innerText());
}

async function creates(teacher, title, count) {
  await teacher.follow(CREATE);
  assert.equal((await slipsOf(teacher)).length, 1);
  assert.equal(await sealedCount(teacher, title), count);
}

/** The workbook also has two columns that Pariksha does not know, and one of them is the marks. */
async function aWorkbook(teacher) {
  await checks(teacher, "From Excel", "hundred.xlsx");
  await teacher.sees("“Weightage” may be the marks");
  await teacher.sees("Shelf 1 · Shelf 2 · Shelf 3");
  await teacher.look("faulty-columns");
  await teacher.press("Leave them out and go on");
  await goesOn(teacher, "workbook");
  await creates(teacher, "From Excel", 97);

  await teacher.fill({ "File of": path("hundred.xlsx"), Title: "Weighed" });
  await teacher.press("Check the file");
  await teacher.fill({ Weightage: "marks" });
  await teacher.press("Check with these columns");
  await teacher.press(GO_ON);
  await teacher.sees("194", ".counts");
  await teacher.look("faulty-papers");
  // Going on holds for one file only.
  await teacher.fill({ "File of": path("hundred.gift") });
  await teacher.press("Check the file");
  await teacher.press(GO_ON);
  await teacher.follow("Seal the paper");
  assert.equal(await sealedCount(teacher, "Weighed"), 97);
}

async function theOtherForms(teacher) {
  await teacher.go("Exams", "From GIFT", "Replace the paper…");
  await teacher.fill({ "File of": path("hundred.docx") });
  await teacher.page.locator("#upload button.main").press("Enter");
  await teacher.press(GO_ON);
  await teacher.sees("3 questions are left out");
  await Promise.all([teacher.page.waitForEvent("load"), teacher.page.locator("[name=confirmed]").press("Enter")]);
  await teacher.sees(/paper is replaced/u, "body");

  await teacher.go("Papers", "Banks");
  await teacher.fill({ "File of": path("hundred.gift"), Title: "Counting" });
  await teacher.press("Check the file");
  await teacher.press(GO_ON);
  await teacher.sees("3 questions are left out");
  await Promise.all([teacher.page.waitForEvent("load"), teacher.page.locator("[name=confirmed]").press("Enter")]);
  await teacher.go("Papers", "Banks");
  await teacher.sees("97", "#banks");
}

export async function goesOnWithoutEditing(device) {
  const teacher = await makesAccount(device);
  await aWorkbook(teacher);
  await checks(teacher, "From GIFT", "hundred.gift");
  await goesOn(teacher, "gift");
  await creates(teacher, "From GIFT", 97);
  await checks(teacher, "From Word", "hundred.docx");
  assert.equal(await teacher.download(DOWNLOAD), path("hundred-to-correct.xlsx"));
  await goesOn(teacher, "word");
  await creates(teacher, "From Word", 97);
  // Until its rows are mended, the workbook gives what the Word file gave.
  await checks(teacher, "Unmended", "hundred-to-correct.xlsx");
  await teacher.sees(GO_ON);
}

export async function givesMendedWorkbook(device) {
  const teacher = await signsIn(device);
  await checks(teacher, "Mended", "mended.xlsx");
  await teacher.sees("The file is all right");
  await teacher.look("faulty-mended");
  await creates(teacher, "Mended", 100);
  await theOtherForms(teacher);
}
