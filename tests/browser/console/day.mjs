// A whole exam from the console, beside a second one. Commands only plan that one, play the districts, and check what the console said.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { withDevices } from "../drivers/page.mjs";
import { Desk, MARKUP, findings } from "./desk.mjs";
import { PASSWORD, addByCommand, eachRoleTriesWhatItMayNot, giveCode, invite, officersWithSessions } from "./people.mjs";
import { aPaperIsSettled, signingOutForgetsDecisions } from "./settle.mjs";
import { Candidate, DISTRICTS, atNode, ctl, eventually, file, inIndia, linkOf, local, nodeOf, path, workbook } from "./system.mjs";

const TITLE = `TET ${MARKUP}`;
/** They follow those of `theSecondExam`. */
const [PAPER, SITTING] = ["4v1", 3];
const DARK = ["Pune", "Nagpur"];
const FAULTS = [
  "choice,1,Z,?,yes,no", "choice,1,,?,yes,no", "choice,many,A,?,yes,no", "riddle,1,A,?,yes,no", "choice,1,A,,yes,no",
  "choice,1,A,?,yes,", "number,1,seven,?,,", "choice,-1,A,?,yes,no", "choice,1,C,?,yes,no", "order,1,A;A,?,yes,no",
];

/** Its sitting is tomorrow, and has a reserve. The third paper is left for a resit. */
async function theSecondExam() {
  const rows = DISTRICTS.map((district, n) => `${n + 1}00001,Om Ranekar,${district},Model College,Hall 1,A1`);
  await ctl("exam", "create", "second", "--title", "Second TET");
  await ctl("candidate", "import", file("second.csv", ["number,name,district,venue,hall,seat", ...rows]), "--exam", "second", "--codes", path("second-codes.csv"));
  for (const title of ["Second", "Reserve", "Resit"]) {
    await ctl("paper", "import", file("second-paper.csv", ["key,stem,a,b", `A,${title} 1?,yes,no`, `A,${title} 2?,yes,no`]), "--title", title);
  }
  const times = ["--opens", "+24h", "--closes", "+2h", "--duration", "60m"];
  await ctl("sitting", "create", "--exam", "second", "--paper", "1v1", "--reserve", "2v1", "--title", "Morning", ...times);
}

/** Gives the file of access codes. Ten candidates sit, and 600 for the second exam make the import take two steps. */
async function theApplicants(officer) {
  const rows = Array.from({ length: 610 }, (_, n) => `${900_000 + n},Asha ${n} ${MARKUP},${DISTRICTS[n % 5]},${n < 10 ? "tet" : "second"}`);
  await officer.go("Exams", TITLE, "Import applications…");
  await officer.fill({ "Second TET": true, "List of applicants": file("faulty-list.csv", ["number,name,district,exam", rows[0], `${MARKUP},Om,Pune,tet`]) });
  await officer.press("Check the file");
  await officer.sees("1 thing to mend");
  assert.deepEqual(await officer.page.locator("tbody th").allInnerTexts(), ["3"]);
  await officer.look("applicants-errors");
  await officer.fill({ "List of applicants": file("applicants.csv", ["Candidate No,Name of Teacher,District,Gat", ...rows]) });
  await officer.press("Check the file");
  await officer.sees("What are these columns?");
  await officer.fill({ Gat: "exam" });
  await officer.look("applicants-columns");
  await officer.press("Check with these columns");
  await officer.press("Next: make 610 access codes");
  const codes = await officer.download("Download the access codes");
  await officer.fill({ "I have saved": true });
  await officer.follow("Import 610 candidates");
  assert.deepEqual([(await ctl("exam", "show", "tet")).registered, (await ctl("exam", "show", "second")).registered], [10, 605]);
  return codes;
}

async function aPaperInWord(officer) {
  await officer.go("Papers");
  const example = await officer.download("Example in Word");
  await officer.fill({ "File of questions": example, Title: "From Word" });
  await officer.press("Check the file");
  await officer.sees("How many goats");
  const copy = (name) => ({ name, mimeType: "application/octet-stream", buffer: readFileSync(example) });
  await officer.fill({ "File of questions": ["paper-en.docx", "paper-kn.docx"].map(copy) });
  await officer.press("Check the file");
  await officer.sees("en, kn");
  await officer.look("paper-word");
}

async function thePaper([first, second]) {
  const paper = (name, rows, header = "kind,marks,key,stem,a,b") => file(name, [header, ...rows.map((row, n) => row.replace("?", `Is ${n} < ${n + 1}?`)), "long,10,,Write about reading.,,"]);
  await first.go("Papers");
  await first.fill({ "File of questions": paper("faulty.csv", FAULTS), Title: TITLE });
  await first.press("Check the file");
  await first.sees("things to mend");
  const named = await first.page.locator(".result table").first().locator("tbody th").allInnerTexts();
  assert.deepEqual([...new Set(named)].map(Number), [2, 3, 4, 5, 6, 7, 8, 9, 10, 11]);
  await first.look("paper-errors");
  // The key of the first question stays wrong.
  await first.fill({ "File of questions": paper("mended.csv", FAULTS.map((_, n) => `choice,1,${n === 0 ? "B" : "A"},?,yes,no`), `${MARKUP},Marks,Uttar,Prashna,OptionA,OptionB`) });
  await first.press("Check the file");
  await first.sees("Is 1 < 2?");
  await first.page.getByLabel(MARKUP).first().selectOption("kind");
  await first.fill({ Uttar: "stem", Prashna: "stem", "Language of Prashna": "en" });
  await first.press("Check with these columns");
  await first.sees("stands twice");
  await first.fill({ Uttar: "key" });
  await first.look("paper-columns");
  await first.press("Check with these columns");
  await first.sees("The file is all right");
  const [preview] = await Promise.all([first.page.waitForEvent("popup"), first.press("See it as candidates will")]);
  await preview.getByText("Is 9 < 10?").waitFor();
  await preview.close();
  assert.equal((await ctl("paper", "list")).length, 3, "the preview comes before the seal");
  await first.look("paper-checked");
  await first.follow("Seal the paper");
  await first.press("Release it now…");
  await first.sees("no coming sitting needs paper", ".result");
  await first.look("paper");
  await first.follow("Ask to release it now");
  assert.equal((await ctl("paper", "list"))[3].released, false);
  await second.approve(PAPER);
  await first.sees("The paper is released");
}

/** Gives the close. It opened a quarter of an hour ago, so a district where nobody begins is a problem at once. */
async function theSitting(officer) {
  await officer.go("Today");
  await officer.look("today");
  await officer.follow("All sittings", "#page");
  await officer.look("sittings");
  await officer.go("Exams", TITLE, "Plan a sitting…");
  await officer.look("plan");
  await officer.fill({ Title: TITLE, Paper: PAPER, Minutes: 30 });
  const closes = Math.ceil(Date.now() / 60_000 + 1.5) * 60_000;
  await officer.fill({ Opens: inIndia(Date.now() - 900_000), Ends: inIndia(closes) });
  await officer.press("Plan the sitting");
  await officer.sees("Its opening is in the past");
  await officer.follow("Plan it all the same");
  await officer.sees("planned for 10 candidates");
  return closes;
}

/** Candidate n gives the right answer to n questions, from the last. The better half also has the first one right. */
async function sit(rows) {
  const one = async ({ number, district, access_code: code }) => {
    const [candidate, n] = [new Candidate(nodeOf(district), Number(number), code), number % 10];
    const choices = FAULTS.map((_, item) => ({ choice: (item === 0 ? n >= 5 : item >= 10 - n) ? 1 : 2 }));
    const ms = await candidate.begin(SITTING, [...choices, { text: `Essay ${n}. ${MARKUP}\nवाचन महत्त्वाचे आहे.` }]);
    await candidate.handIn();
    return ms;
  };
  return Promise.all(rows.map(one));
}

async function twoDistrictsLosePower([first, second]) {
  await eventually(async () => assert.ok((await ctl("status")).districts.every(({ nodes }) => !nodes[0].missing_sittings)));
  await local("wan", "cut", "pune");
  for (const node of ["pune-1", "nagpur-1"]) await local("kill", node);
  for (const officer of [first, second]) await officer.go("Today");
  for (const district of DARK) await first.sees(`${district}: not known since`);
  await first.sees("Call Pune first");
  await eventually(async () => assert.equal(await first.page.locator(`#sitting-${SITTING} dd`).last().innerText(), "4"));
  await first.follow("I am on it");
  await second.sees("Call Nagpur first");
  await second.look("today-problems");
}

async function theyStartLate([first, second], rows) {
  for (const node of ["pune-1", "nagpur-1"]) {
    await local("start", node);
    await eventually(() => atNode(node, "clock", "confirm", "--yes"));
  }
  await first.go("Today");
  await first.follow("Start late…", ".problems li:has(h3:has-text('Pune'))");
  await first.fill({ Nagpur: true, "Minutes late": 29, Reason: `No power ${MARKUP}` });
  await first.press("Show what would change");
  await first.sees("of the full time");
  await first.fill({ "Minutes late": 120 });
  assert.equal(await first.page.locator("[name=confirmed]").count(), 0, "an edit takes the old preview away");
  await first.press("Show what would change");
  await first.sees("2 h late");
  await first.look("change");
  await first.follow("Ask a second officer");
  await second.approve("Pune", "request");
  await first.sees("Approved by officer Secretary");
  await second.sees("Pune is cut off");
  await second.go("Today", "Read code…");
  await second.look("codes");
  await atNode("pune-1", "sitting", "code", await second.page.locator("tr:has-text('Pune') code").innerText());
  assert.deepEqual(await sit(rows), rows.map(() => 1_800_000));
  await atNode("pune-1", "log", "export", "--out", path("pune.export"));
  await second.go("Machines");
  await second.fill({ "Bundle for": "Pune" });
  await atNode("pune-1", "feed", "import", await second.download("Download the bundle"));
  await second.fill({ "File of answers": path("pune.export") });
  await second.follow("Upload the answers");
  await first.sees("all have handed in");
  await first.look("sitting");
  await local("wan", "heal", "pune");
}

async function oneCandidate(officer) {
  await officer.go("Candidates");
  await officer.fill({ "Candidate number": "900003" });
  await officer.follow("Find");
  await officer.look("candidates");
  await officer.follow("Asha 3");
  await officer.sees("has answers to 11 questions");
  await officer.press("Give a new code…");
  await officer.press("Make a new code");
  const code = await officer.page.locator(".secret").innerText();
  await officer.press("Correct…");
  await officer.fill({ Name: `Usha ${MARKUP}` });
  await officer.press("Show what would change");
  await officer.sees("Save the details");
  await officer.look("candidate");
  await officer.follow("Save the details");
  await eventually(() => new Candidate(nodeOf("Nashik"), 900_003, code).signIn());
}

async function theClosing([first, second]) {
  await first.page.goto(`/sittings/${SITTING}`);
  await first.follow(/arrived/u, "#state");
  await first.sees("To look into");
  await first.look("arrived");
  await first.follow(/^Next: close/u);
  await giveCode(first);
  await first.follow("Ask a second officer");
  await second.follow("Decide…");
  await giveCode(second);
  await second.follow("Approve");
  await first.sees("10 answer sheets are signed");
}

async function anOfficerOverrulesBothMarkers([first, second]) {
  await first.go("Exams", TITLE, /^Marking$/u, "Moderate 1");
  await first.page.locator("[name=marks]:focus").fill("3");
  await first.page.keyboard.press("Enter");
  await second.sees("under the name", "#notes");
  await second.follow("Decide…");
  for (const text of ["Essay 9", "4/10, 10/10", "3/10"]) await second.sees(text);
  await second.look("request-mark");
  await second.page.locator("summary", { hasText: "Reject" }).click();
  await second.page.locator("[name=reason]").fill("Too strict");
  await second.follow("Reject the request");
}

async function theMarking(markers, officers) {
  const marks = [() => 4, (n) => (n === 9 ? 10 : 4), () => 7];
  for (const [index, marker] of markers.entries()) {
    if (index === 2) await anOfficerOverrulesBothMarkers(officers);
    await marker.go("Exams", TITLE, /^Marking$/u);
    if (index === 2) await marker.look("marking");
    await marker.follow(index < 2 ? "Mark answers" : "Moderate 1");
    if (index === 2) await marker.sees("The markers gave 4 and 10");
    if (index !== 1) await marker.look(`mark-${index}`);
    const give = async (mark) => {
      await marker.page.locator("[name=marks]:focus").fill(String(mark));
      await Promise.all([marker.page.waitForEvent("load"), marker.page.keyboard.press("Enter")]);
    };
    await give("५");
    await marker.follow(index === 0 ? "Your marks" : "Change the last mark");
    if (index === 0) await marker.look("marked").then(() => marker.follow("Essay"));
    await marker.sees("You gave this one 5 before");
    for (let left = index < 2 ? 10 : 1; left > 0; left -= 1) {
      const text = await marker.page.locator("#page").innerText();
      assert.ok(text.includes(MARKUP) && !/Asha|90000/u.test(text), text);
      await give(marks[index](Number(/Essay (\d)/u.exec(text)[1])));
    }
    await marker.sees("No answer is left for you");
  }
}

async function theResults([first, second]) {
  await first.go("Exams", TITLE, /^Marking$/u, "Question analysis");
  await first.look("analysis");
  await first.follow("Correct…", "tr:has(b:text-is('1.'))");
  await first.fill({ "Right answer": "A" });
  await first.press("Show who gains and loses");
  await first.sees("5 gain, 5 lose");
  await first.press("Who they are");
  await first.look("key");
  await first.follow("Ask a second officer");
  await second.approve("key", "request-key");
  await second.go("Exams", TITLE, "Ranking");
  await second.sees(`Asha 9 ${MARKUP}`);
  await second.look("ranking");
  await second.follow(/^Result$/u, ".tabs");
  await ctl("exam", "results", "tet", "--out", path("by-command.xlsx"));
  for (const name of [path("by-command.xlsx"), await second.download("Excel")]) {
    assert.deepEqual(workbook(name).map(({ total }) => Number(total)), [4, 5, 6, 7, 8, 10, 11, 12, 13, 17]);
  }
}

async function theResit([first, second], codes) {
  await first.page.goto("/candidates/900003");
  await first.follow("Plan a resit…");
  await first.sees("6 candidates were hit by trouble");
  await first.fill({ 900004: true, Paper: "3v1", Opens: inIndia(Date.now() + 4e8), Ends: inIndia(Date.now() + 4.1e8), Reason: MARKUP });
  await first.press("Show what would change");
  await first.sees("900003, 900004");
  await first.look("resit");
  await first.follow("Ask a second officer");
  await second.approve("resit");
  await second.sees("(resit)");
  await first.go("Exams", TITLE, "Admit cards for");
  await first.fill({ "Files of access codes": codes, Language: "mr" });
  await first.press("Show the cards");
  for (const text of ["Cards 1 to 1 of 1", /newer code than these files.\s*900003 Usha/u]) await first.sees(text);
  await first.look("cards");
  await second.go("People", "Who did what");
  await second.sees("candidate 900003: name: changed");
  assert.doesNotMatch(await second.page.locator("main").innerText(), /Usha/u, "the audit log names candidates by number");
  await second.look("audit");
}

/** The other changes, to the second exam's sitting. */
async function theOtherChanges([first, second]) {
  const changes = [
    [{ "Change times": true, "Some districts": true, Pune: true, "New opening": inIndia(Date.now() + 2e8), Reason: "Rain" }, "Rain"],
    [{ "More time": true, "Minutes more": 15, Reason: "Heat" }, "15 min more"],
    [{ "Send a notice": true, Question: 2, Text: MARKUP }, "Shown to 0"],
    [{ "Another paper": true, "New paper": "2v1", Reason: "Leak" }, "Paper 2v1"],
    [{ "Cancel the sitting": true, Reason: MARKUP }, `Cancelled: ${MARKUP}`],
  ];
  await first.go("Exams", "Second TET", "Morning");
  for (const [fields, shown] of changes) {
    await first.fill(fields);
    await first.press("Show what would change");
    await first.follow("Ask a second officer");
    await second.approve("asks you");
    await first.sees(shown, "#details");
  }
  await first.look("cancelled");
}

async function withoutALeader(device, second) {
  for (const name of ["coordinator-2", "coordinator-3"]) await local("kill", name);
  await second.sees("This page is not being updated");
  await second.look("not-live");
  const viewer = await Desk.open(device);
  await viewer.fill({ Name: "viewer", Password: PASSWORD });
  await viewer.follow("Sign in");
  for (const text of ["nobody can approve", "1 of 3 machines answers", "Call the engineer first"]) await viewer.sees(text);
  await viewer.look("no-leader");
}

test("the board runs an exam from the applicants to the results", () => withDevices(async ({ device }) => {
  for (const name of DISTRICTS) await ctl("district", "rename", name.toLowerCase(), name);
  await theSecondExam();
  await ctl("exam", "create", "tet", "--title", TITLE);
  const officers = await officersWithSessions(device);
  // The second officer works at another coordinator, which the last step kills.
  await officers[1].page.close();
  officers[1].page = (await Desk.open(device, linkOf("secretary", 1))).page;
  const codes = await theApplicants(officers[0]);
  const rows = workbook(codes).slice(0, 10).map((row) => ({ ...row, district: DISTRICTS[row.number % 5] }));
  await thePaper(officers);
  const closes = await theSitting(officers[0]);
  await sit(rows.filter(({ district }) => !DARK.includes(district)));
  await twoDistrictsLosePower(officers);
  // What needs no sitting fills the time until this one closes.
  await aPaperInWord(officers[0]);
  await aPaperIsSettled(officers[0]);
  const markers = [await invite(device, officers, "marker", 1), await addByCommand(device, `marker 2 ${MARKUP}`, "marker"), await invite(device, officers, "officer", 3)];
  const refusals = await eachRoleTriesWhatItMayNot(device, { marker: markers[0], officer: markers[2] });
  await theOtherChanges(officers);
  await sleep(Math.max(0, closes - Date.now()));
  await theyStartLate(officers, rows.filter(({ district }) => DARK.includes(district)));
  await oneCandidate(officers[0]);
  await theClosing(officers);
  await theMarking(markers, officers);
  await theResults(officers);
  await theResit(officers, codes);
  await signingOutForgetsDecisions(officers[0]);
  await withoutALeader(device, officers[1]);
  console.log(`${refusals} requests were refused and audited; axe looked at ${findings.size} pages`);
}));

test("every page passes axe, shows markup as text, and fits a phone", () => {
  assert.deepEqual([...findings].filter(([, found]) => found.length > 0), []);
});
