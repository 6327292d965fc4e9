// A part of one_pc.mjs: a lecturer's workbook, with units and a sheet for each worth, gives every batch, make-up and test its own paper.
// Then she reads a bank, mends a key that was never drawn, and replaces the file.
import assert from "node:assert/strict";
import { CREATE, slipsOf } from "./class.mjs";
import { MARKUP } from "./desk.mjs";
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
  await teacher.fill({ "bank\\b": true, Title: "Finals", Blueprint: file("blueprint.csv", ["Section,Unit,Marks,Questions", "A,Trees,1,3", "B,Stacks,3,2"]) });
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

/** The file comes again. Only used questions can fill the paper, and the form says so before anything is sealed. */
async function givesFileAgain(teacher) {
  await teacher.go("Exams", "New exam…");
  await teacher.fill({ Title: "Data 3", "Or type": "Lata More", "File of": path("bank.xlsx"), Start: inIndia(Date.now() + 3_600_000) });
  await teacher.press("Check names and paper");
  await teacher.sees("The bank has this file already");
  await teacher.sees("15 of its 20 were used before");
  assert.equal(await teacher.page.getByLabel("Stacks, worth 1").count(), 0);
  await teacher.press("Allow used questions");
  await teacher.fill({ "Stacks, worth 1": 5 });
  await teacher.follow(CREATE);
  assert.equal((await slipsOf(teacher)).length, 1);
}

const HEADER = "Unit,Difficulty,Question,A,B,C,Answer";
const NETWORKS = [
  "Routing,easy,Which layer forwards packets between networks?,Link,the correct one,Session,B",
  "Routing,hard,Which protcol finds the shortest path inside one network?,BGP,the correct one,ARP,A",
  `Names,easy,Which service resolves the HTML ${MARKUP}?,FTP,the correct one,NTP,A`,
  "Names,easy,Which record names a mail server?,AAAA,the correct one,TXT,B",
];

const rowOf = async ({ page }, words) => (await page.locator(".bank-questions > table > tbody > tr", { hasText: words }).innerText()).replaceAll(/\s+/gu, " ");

/** A test draws both questions on routing, and its key is corrected. The wrong key under Names was never drawn. */
async function holdsFromNewBank(teacher, lab) {
  await teacher.go("Papers", "Banks");
  await teacher.fill({ "File of": file("networks.csv", [HEADER, ...NETWORKS]), Title: "Networks" });
  await teacher.press("Check the file");
  await teacher.follow("Add the bank");
  await teacher.follow("Hold a test with it");
  await teacher.fill({ Title: "Networks 1", "Or type": "Lata More", Start: inIndia(Date.now()) });
  await teacher.press("Check names and paper");
  await teacher.fill({ "Routing, worth 1": 2 });
  await teacher.follow(CREATE);
  const [slip] = await slipsOf(teacher);
  await teacher.follow("Go to the exam");
  await sits(lab, slip, /correct one/u);
  await closes(teacher);
  await teacher.follow("Question analysis");
  const number = await teacher.page.locator("tbody tr", { hasText: "protcol" }).locator("th, td").first().innerText();
  await teacher.follow("Correct the key…");
  await teacher.fill({ "Question number": parseInt(number, 10), "Right answer": "B" });
  await teacher.press("Show who gains");
  await teacher.follow("Confirm");
}

async function readsAndMendsBank(teacher) {
  await teacher.go("Papers", "Banks", "Networks");
  assert.match(await rowOf(teacher, "protcol"), /the correct one \(1 mark\) Corrected in a test. The file says: BGP .*Routing.* In 1 test/u);
  assert.match(await rowOf(teacher, "resolves"), /FTP \(1 mark\) .*Names.* Not yet/u);
  await teacher.look("bank-questions");
  await teacher.follow("Replace its file…");
  const mended = [NETWORKS[0].replace("packets", "IP packets"), NETWORKS[1], NETWORKS[2].replace(/A$/u, "B"), "Names,hard,What does a resolver cache?,Routes,the correct one,Frames,B"];
  await teacher.fill({ "File of": file("mended.csv", [HEADER, ...mended]) });
  await teacher.press("Check the file");
  for (const words of ["2 changed", "1 new", "1 gone", "Question 2 was corrected in a test", "2 of its 4 were used before"]) await teacher.sees(words);
  await teacher.press("Replace the file");
  await teacher.sees("Say first which key is right");
  await teacher.fill({ "The corrected key": true });
  await teacher.press("Replace the file");
  await teacher.sees("the bank would lose questions");
  await teacher.look("bank-replace");
  await teacher.fill({ "Remove from the bank": true });
  await teacher.follow("Replace the file");
  assert.match(await rowOf(teacher, "resolves"), /the correct one \(1 mark\) .* Not yet/u);
  assert.match(await rowOf(teacher, "IP packets"), /In 1 test/u);
  await teacher.fill({ "With the tag": "Names", "With the words": "CACHE" });
  await teacher.follow("Find");
  await teacher.sees("1 to 1 of 1");
  return mended;
}

/** The file is mended once more, and comes with a new test. */
async function givesMendedFile(teacher, rows) {
  await teacher.go("Exams", "New exam…");
  await teacher.fill({ Title: "Networks 2", "Or type": "Lata More", "File of": file("part.csv", [HEADER, ...rows.toSpliced(1, 1)]), Start: inIndia(Date.now() + 7_200_000) });
  await teacher.press("Check names and paper");
  await teacher.fill({ "Names, worth 1": 2 });
  await teacher.press(CREATE);
  await teacher.sees("the bank would lose questions");
  await teacher.look("bank-would-lose");
  const mended = file("final.csv", [HEADER, ...rows.with(1, rows[1].replace(/A$/u, "B"))]);
  await teacher.fill({ "File of": mended });
  await teacher.press("Check names and paper");
  await teacher.sees("Compared with the bank “Networks”");
  assert.equal(await teacher.page.getByLabel("Routing, worth 1").count(), 0);
  await teacher.fill({ "Names, worth 1": 2 });
  await teacher.look("bank-with-new-test");
  await teacher.follow(CREATE);
  await teacher.go("Papers");
  assert.equal(await teacher.page.locator("#papers").getByRole("link", { name: /^(Networks|final|mended)$/u }).count(), 1);
  await teacher.follow("Banks");
  assert.deepEqual(await teacher.page.locator("#banks tbody th").allInnerTexts(), ["Networks", "bank"]);
  await teacher.look("banks");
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
  await holdsFromNewBank(teacher, lab);
  await givesMendedFile(teacher, await readsAndMendsBank(teacher));
}
