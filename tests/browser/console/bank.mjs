// A part of one_pc.mjs: a lecturer's workbook, with units and a sheet for each worth, gives every batch, make-up and test its own paper.
import assert from "node:assert/strict";
import { CREATE, slipsOf } from "./class.mjs";
import { file, inIndia, path } from "./system.mjs";
import { signsIn, sitsDown } from "./teacher.mjs";
import { closes, sits } from "./term.mjs";

async function plans(teacher, fields) {
  await teacher.go("Exams", "New exam…");
  await teacher.fill({ ...fields, Start: inIndia(Date.now() + 3_600_000) });
  await teacher.press("Check names and paper");
  await teacher.fill({ "Stacks, worth 1": 1, "Trees, worth 3": 1 });
  await teacher.sees("2 · 4");
  await teacher.look("class-bank");
  await teacher.follow(CREATE);
  const slips = await slipsOf(teacher);
  await teacher.follow("Go to the exam");
  return slips;
}

async function drawsByBlueprint(teacher) {
  await teacher.go("Papers", "Draw papers…");
  await teacher.fill({ "bank.xlsx": true, Title: "Finals", Blueprint: file("blueprint.csv", ["Section,Unit,Marks,Questions", "A,Trees,1,3", "B,Stacks,3,2"]) });
  await teacher.press("Count the questions");
  await teacher.sees("row 1 (Trees, worth 1) lacks 1 of 6");
  await teacher.fill({ "Number of papers": 1 });
  await teacher.press("Count the questions");
  await teacher.sees("used before: 10");
  await teacher.look("draw-papers");
  await teacher.follow("Draw them");
  await teacher.page.locator("#draws li", { hasText: "Finals" }).getByRole("link").waitFor();
  await teacher.go("Papers", "Data 1, set 1");
  await teacher.sees("Where its questions came from");
}

/** The file comes again, as after mending it. Only used questions can fill the paper. */
async function givesFileAgain(teacher) {
  await teacher.go("Exams", "New exam…");
  await teacher.fill({ Title: "Data 3", "Or type": "Lata More", "File of": path("bank.xlsx"), Start: inIndia(Date.now() + 3_600_000) });
  await teacher.press("Check names and paper");
  await teacher.fill({ "Stacks, worth 1": await teacher.page.getByLabel("Stacks, worth 1").getAttribute("max") });
  await teacher.press(CREATE);
  await teacher.sees("There are too few questions");
  await teacher.fill({ "Allow used questions": true });
  await teacher.follow(CREATE);
  assert.equal((await slipsOf(teacher)).length, 1);
}

export async function drawsFromBank(device) {
  const teacher = await signsIn(device);
  const slips = await plans(teacher, { Title: "Data 1", "Or type": "Asha Patil\nRavi Kale\nSana Shaikh", "File of": path("bank.xlsx"), Batches: "2" });
  const [lab, seen] = [await sitsDown(device, slips[0]), new Set()];
  async function sit(slip) {
    const asked = (await sits(lab, slip, /correct one/u)).map((text) => /(Stacks|Trees) \d-\d/u.exec(text)[0]).sort();
    assert.match(asked.join(), /^Stacks 1-\d,Trees 3-\d$/u);
    for (const one of asked) seen.add(one);
  }
  async function holdBoth() {
    for (const [batch, slip] of [["A", slips[0]], ["B", slips[2]]]) {
      await teacher.follow(`Start now: Batch ${batch}`);
      await sit(slip);
    }
    await closes(teacher);
  }
  await holdBoth();
  await teacher.follow("Make-up…");
  await teacher.follow("Plan the make-up");
  await sit(slips[1]);
  await closes(teacher);
  assert.equal(await teacher.page.locator("tbody").getByText("4 of 4").count(), 3);
  await plans(teacher, { Title: "Data 2", "Who sits it": "data-1", "Questions from": { index: 1 } });
  await holdBoth();
  assert.equal(seen.size, 10, "no question stood in two of the five papers");
  await drawsByBlueprint(teacher);
  await givesFileAgain(teacher);
}
