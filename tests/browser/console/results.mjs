// Two officers take two exams from the closing to the final result, and reckoning.mjs comes to the same lists.
// Commands only set the exams up, wait for the districts, and play the auditor.
//
// Each closing and each publication takes a fresh code, and an app shows one in 30 seconds. That sets the pace, so the second exam has the
// whole cycle only in the long form. The short form keeps what the first exam lacks: rules before the closing, absentees, and no rounding.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { FULL } from "../drivers/full.mjs";
import { withDevices } from "../drivers/page.mjs";
import { afterTheClosing, afterTheOrders, beforeTheClosing, inTheHall } from "./cases.mjs";
import { theDebarred } from "./debarred.mjs";
import { MARKUP, findings } from "./desk.mjs";
import { firstOfficers, giveCode } from "./people.mjs";
import { reckon } from "./reckoning.mjs";
import { anExamWithCopying, theScreening } from "./screening.mjs";
import { theShifts } from "./shifts.mjs";
import { Candidate, DISTRICTS, ctl, eventually, file, inIndia, local, nodeOf, path, workbook } from "./system.mjs";

const MINUTE = 60_000;
const [PEOPLE, QUESTIONS] = [40, 20];
/** Candidates are dealt to these in turn. cases.mjs needs every fifth in Mumbai. */
const HOMES = FULL ? DISTRICTS : ["Mumbai", "Pune", "Pune", "Pune", "Pune"];
const CATEGORIES = ["OPEN", "SC", "OPEN", "OBC", "ST", "OPEN", "EWS"];
const ROUNDINGS = { "marks-down": "Yes: the marks needed are rounded down", exact: "No: nothing is rounded" };
const RELAXED = [{ pass: 55, categories: ["SC", "ST", "OBC"], disability: true }, { pass: 50, categories: ["ST"] }];

/** A resit, and the closing of an exam with absentees, must wait for the end of the sitting. So that comes after two to three minutes. */
const EXAMS = [
  { name: "tet-1", title: `First TET ${MARKUP}`, first: 700_001, rounding: "marks-down", section: "Pedagogy", absent: 0 },
  { name: "tet-2", title: "Second TET", first: 800_001, rounding: "exact", section: "Language", absent: 2 },
].map(({ rounding, section, ...exam }) => ({ ...exam, rules: { pass: 60, relaxed: RELAXED, rounding, section }, orders: new Map() }));

/** Pages are looked at in the first exam. */
const look = (desk, exam, name) => exam === EXAMS[0] && desk.look(name);

function csv(name) {
  const cells = (line) => [...`${line},`.matchAll(/(?:"((?:[^"]|"")*)"|([^,]*)),/gu)].map(([, quoted, plain]) => plain ?? quoted.replaceAll('""', '"'));
  const [header, ...rows] = readFileSync(name, "utf8").trim().split(/\r?\n/u).map(cells);
  return rows.map((row) => Object.fromEntries(header.map((column, place) => [column, row[place]])));
}

async function aPaper(seed) {
  const questions = Array.from({ length: QUESTIONS }, (_, n) => ({ section: n < QUESTIONS / 2 ? "Pedagogy" : "Language", key: 1 + ((n * n + n * seed + seed) % 3) }));
  const options = "red,लाल,سرخ,green,हिरवा,سبز,blue,निळा,نیلا";
  const rows = questions.map(({ section, key }, n) => `${section},${"ABC"[key - 1]},Colour ${seed}${n}?,रंग ${seed}${n}?,رنگ ${seed}${n}؟,${options}`);
  const header = ["section,key", ...["stem", "a", "b", "c"].map((column) => `${column},${column}_mr,${column}_ur`)].join();
  const { paper: id } = await ctl("paper", "import", file(`paper-${seed}.csv`, [header, ...rows]), "--title", `Colours ${seed}`);
  return { id, questions, corrections: [] };
}

async function anExam(exam, index) {
  const { name, first } = exam;
  exam.people = Array.from({ length: PEOPLE }, (_, n) => ({
    number: first + n,
    name: n === 1 ? `Asha ${MARKUP}` : `Teacher ${first + n}`,
    district: HOMES[n % 5],
    category: CATEGORIES[n % 7],
    disability: n % 12 === 5,
    medium: ["en", "mr", "ur"][n % 3],
    born: `199${n % 4}-05-17`,
    attempts: [],
  }));
  const rows = exam.people.map((one) => [one.number, one.name, one.district, one.category, one.disability ? "yes" : "no", one.medium, one.born].join());
  await ctl("exam", "create", name, "--title", exam.title, "--board", "State Council of Examination");
  const list = file(`${name}.csv`, ["number,name,district,category,disability,medium,date_of_birth", ...rows]);
  await ctl("candidate", "import", list, "--exam", name, "--codes", path(`${name}-codes.csv`));
  for (const { number, access_code: code } of csv(path(`${name}-codes.csv`))) exam.people[number - first].code = code;
  [exam.paper, exam.spare] = [await aPaper(2 * index + 1), await aPaper(2 * index + 2)];
  const closes = (exam.closes = Math.ceil(Date.now() / MINUTE + 2) * MINUTE);
  const times = ["--opens", new Date(closes - 30 * MINUTE).toISOString(), "--closes", new Date(closes).toISOString(), "--duration", "30m"];
  exam.sitting = (await ctl("sitting", "create", "--exam", name, "--paper", exam.paper.id, "--title", "Morning", ...times)).id;
  await ctl("paper", "release", exam.paper.id);
}

/** They know from a third to nearly all of the answers, and some leave the last questions out. */
function sit(people, sitting, paper) {
  return Promise.all(people.map(async (person) => {
    const n = person.number % 100;
    const answer = ({ key }, item) => ((7 * n + 11 * item + n * item) % 23 < 8 + ((5 * n) % 14) ? key : 1 + ((key + ((n + item) % 2)) % 3));
    const answers = paper.questions.map(answer).slice(0, QUESTIONS - (n % 4));
    const candidate = new Candidate(nodeOf(person.district), person.number, person.code);
    await candidate.begin(sitting, answers.map((choice) => ({ choice })));
    await candidate.handIn();
    person.attempts.push({ paper, answers });
  }));
}

/** From a preview to the approval. The second officer must read the same words. */
async function decide([first, second], exam, { words, name, needsCode }) {
  for (const text of words) await first.sees(text, "#page");
  if (name) await look(first, exam, name);
  if (needsCode) await giveCode(first);
  await first.follow("Ask a second officer");
  await second.follow("Decide…");
  for (const text of words) await second.sees(text, "#page");
  if (name) await look(second, exam, `request-${name}`);
  if (needsCode) await giveCode(second);
  await second.follow("Approve");
}

async function close(officers, exam, edition) {
  await eventually(async () => assert.equal((await ctl("exam", "close", exam.name, "--dry-run")).refusal ?? null, null));
  await officers[0].page.goto(`/exams/${exam.name}/closing`);
  await decide(officers, exam, { words: ["Everybody who began has handed in"], needsCode: true });
  await officers[1].sees("signed", `#signed-${edition}`);
}

/** The second exam's are set before its closing. */
async function theRules(officers, exam, words) {
  const [first] = officers;
  const { pass, relaxed, rounding, section } = exam.rules;
  const tick = (within, label) => within.getByLabel(label, { exact: true }).check();
  await first.page.goto(`/exams/${exam.name}/rules`);
  await first.fill({ "Pass mark, in per cent": pass, [ROUNDINGS[rounding]]: true, "Tie-break 1": "section", "Section of tie-break 1": section, "Tie-break 2": "older" });
  await tick(first.page.getByRole("group", { name: "Tick each category" }), "OPEN");
  for (const [index, rule] of relaxed.entries()) {
    const row = first.page.locator(`#relaxed-${index + 1}`);
    if (index > 0) await first.press(`Lower pass mark ${index + 1}`);
    await row.getByLabel("Per cent").fill(String(rule.pass));
    for (const label of [...rule.categories, ...(rule.disability ? ["A disability"] : [])]) await tick(row, label);
  }
  await first.press("Show what would change");
  await decide(officers, exam, { words: ["never mention the category EWS", words], name: "rules" });
}

async function publish(officers, exam, stage, words = []) {
  const [first, second] = officers;
  const number = (exam.published = (exam.published ?? 0) + 1);
  await first.page.goto(`/exams/${exam.name}/publications`);
  await first.fill({ [stage]: true, Note: `Notice ${MARKUP}` });
  await first.press("Show what would be published");
  const heading = `Publication ${number}: ${stage}`;
  await decide(officers, exam, { words: [heading, ...words], name: stage === "Final result" && "publish", needsCode: true });
  // The first officer has not loaded the page again.
  for (const officer of [second, first]) await officer.sees(heading, "#publications");
  return number;
}

/** Marathi's is typed, and Urdu's come as a file. */
async function theCorrections(officers, exam) {
  const [first, second] = officers;
  const also = 1 + (exam.paper.questions[11].key % 3);
  const urdu = ["item,also,dropped,bonus,mediums", "5,,yes,,ur", "14,,yes,,ur", "19,,,yes,ur", `12,${"ABC"[also - 1]},,,ur`];
  const forms = [
    { "The question counts for nobody": true, "For which medium": "mr" },
    { "I have a file of key corrections": true, File: file(`${exam.name}-urdu.csv`, urdu) },
  ];
  for (const [index, fields] of forms.entries()) {
    await first.page.goto(`/exams/${exam.name}/analysis`);
    await first.sees("Distribution of marks");
    if (index === 0) await look(first, exam, "exam-analysis");
    await (index === 0 ? first.follow("Correct…", "tr:has(b:text-is('3.'))") : first.follow("Correct the key…"));
    await first.fill(fields);
    await first.press("Show who gains and loses");
    await decide(officers, exam, { words: [/\d+ gains?, \d+ lose/u], name: index === 0 && "key-by-medium" });
    await second.sees("The key is corrected, and the exam's result has it");
  }
  const inUrdu = [{ item: 5, dropped: true }, { item: 14, dropped: true }, { item: 19, bonus: true }, { item: 12, also }];
  exam.paper.corrections.push({ item: 3, dropped: true, medium: "mr" }, ...inUrdu.map((one) => ({ ...one, medium: "ur" })));
}

async function order(officers, exam, kind, people) {
  const [first, second] = officers;
  const numbers = people.map(({ number }) => number);
  const whom = kind === "Withhold" ? { "I have a file": true, File: file(`${exam.name}-withheld.csv`, ["number", ...numbers]) } : { "Candidate numbers": numbers.join(", ") };
  await first.page.goto(`/exams/${exam.name}/orders`);
  await first.fill({ [kind]: true, ...whom, Reason: `Documents ${MARKUP}` });
  await first.press("Show what would change");
  const heading = `${kind}: ${numbers.length} candidate`;
  await decide(officers, exam, { words: [heading], name: kind === "Withhold" && "order" });
  await second.sees(heading, "#orders");
  for (const number of numbers) {
    if (kind === "Reinstate") exam.orders.delete(number);
    else exam.orders.set(number, kind === "Withhold" ? "withheld" : "disqualified");
  }
}

/** Each order is revoked again, so the final list must be as without them. */
async function theCourt(officers, exam) {
  const [first, second] = officers;
  const [one, other] = exam.people.slice(1, 3).map(({ number }) => number);
  const orders = [
    ["annul", "Annul attempts…", { "I type their numbers": true, "Candidate numbers": `${one} ${other}` }, `Annulment of sitting ${exam.sitting}: 2 candidates`],
    ["award", "Award marks…", { "I have a file": true, File: file("petitioners.csv", ["number,marks", `${one},1`, `${other},2.5`]) }, "Award of 1 to 2.5 marks: 2 candidates"],
  ];
  for (const [index, [name, link, whom, heading]] of orders.entries()) {
    await first.page.goto(`/exams/${exam.name}/orders`);
    await first.follow(link);
    await first.fill({ ...whom, Reason: `High Court ${MARKUP}` });
    await first.press("Show what would change");
    await decide(officers, exam, { words: [heading], name });
    await first.page.goto(`/exams/${exam.name}/orders`);
    await first.follow(`Revoke order ${2 * index + 1}…`);
    await first.fill({ Reason: "Set aside" });
    await first.press("Show what would change");
    await decide(officers, exam, { words: [`Revocation of order ${2 * index + 1}`], name: index === 0 && "revoke" });
    await second.sees("It is revoked.", "#orders");
  }
}

/** Three are too few to equate, so nothing can be published until the rules say how their paper counts. */
async function theResit(officers, exam) {
  const [first, second] = officers;
  const [people, paper] = [[exam.people[0], exam.people[4], exam.people.at(-1)], exam.spare];
  const times = { Opens: inIndia(exam.closes), Ends: inIndia(Date.now() + 40 * MINUTE) };
  await first.page.goto(`/sittings/${exam.sitting}/trouble`);
  await first.fill({ "Candidate numbers": people.map(({ number }) => number).join(" "), Paper: paper.id, ...times, Reason: "No power" });
  await first.press("Show what would change");
  await decide(officers, exam, { words: [String(people[0].number), "a first attempt still counts", "Annul the first attempts"] });
  await ctl("venue", "import", file("resit-venues.csv", ["district,venue,hall,seats,accessible", "Mumbai,Harbour School,Lab,10,yes"]));
  await first.page.goto(`/exams/${exam.name}`);
  await first.follow("Draw seats for Morning (resit)…", "#page");
  await first.fill({ "Harbour School": true });
  await first.press("Show the draw");
  await first.sees("Harbour School", ".result");
  await look(first, exam, "resit-seats");
  await first.follow("Draw 1 seat");
  await first.page.goto(`/exams/${exam.name}`);
  await first.follow("Admit cards for Morning (resit)…", "#page");
  await first.fill({ "Files of access codes": path(`${exam.name}-codes.csv`) });
  await first.press("Show the cards");
  await first.sees("Cards 1 to 3 of 3");
  await first.sees("Harbour School");
  await first.page.goto(`/papers/${paper.id}`);
  await first.press("Release it now…");
  await first.follow("Ask to release it now");
  await second.approve(paper.id);
  await sleep(Math.max(0, exam.closes - Date.now()));
  await sit(people, (await ctl("sitting", "list")).find((row) => row.resit_of === exam.sitting).id, paper);
  await close(officers, exam, 2);

  await first.page.goto(`/exams/${exam.name}/publications`);
  await first.fill({ "Final result": true });
  await first.press("Show what would be published");
  await first.sees("This cannot be published yet");
  assert.equal(await first.page.locator("[name=confirmed]").count(), 0);
  await first.follow(/^Result$/u, ".tabs");
  await first.sees(`(paper ${paper.id}), and only shifts of`);
  await look(first, exam, "result-blocked");
  await first.follow("Change the rules", ".note.bad");
  await first.fill({ [`Paper ${paper.id}`]: "equate" });
  await first.press("Show what would change");
  for (const words of ["is normalised although 3 count on it", "Largest loss", "Fail only by normalisation"]) await first.sees(words, ".result");
  await look(first, exam, "rules-equating");
  // The form has all the other rules, which the final list shows.
  await first.fill({ [`Paper ${paper.id}`]: "as-scored" });
  await first.press("Show what would change");
  await decide(officers, exam, { words: [`${paper.id} (`, "is not normalised"] });
}

const reckoned = (exam) => reckon(exam.people, exam.rules, exam.orders);

/** Leaves the officer at that publication's result. */
async function hasTheList(officer, exam, number, expected) {
  for (const status of ["qualified", "not-qualified"]) assert.ok(expected.some((row) => row.status === status), status);
  await officer.page.goto(`/exams/${exam.name}/publications`);
  await officer.follow("The declared list", `#publication-${number}`);
  const declared = csv(await officer.download("CSV"));
  assert.deepEqual(declared.map((row) => Object.fromEntries(Object.keys(expected[0]).map((column) => [column, row[column]]))), expected);
}

async function theBoardsFiles(officer, exam) {
  await look(officer, exam, "result");
  assert.ok(workbook(await officer.download("Excel")).length > 0);
  await officer.fill({ "A page to print for": "Pune", "Without names": true });
  const page = readFileSync(await officer.download("Download the page"), "utf8");
  assert.ok(page.includes("<th>Number</th><th>Exam centre</th><th>Medium</th>"));
  assert.match(readFileSync(await officer.download("Counts to print"), "utf8"), /<td>Mumbai: Harbour School<\/td><td>1<\/td>/u);
  for (const { number, district } of exam.people.slice(5, 15)) assert.equal(page.includes(String(number)), district === "Pune", `${number} of ${district}`);
}

async function theRanking(officer, exam, expected) {
  const column = (place) => officer.page.locator(`#page tbody tr > :nth-child(${place})`).allInnerTexts();
  await officer.follow("See each candidate");
  assert.deepEqual((await column(1)).filter(Boolean), expected.map(({ rank }) => rank).filter(Boolean).sort((one, other) => one - other));
  await look(officer, exam, "ranking");
  await officer.fill({ Status: "withheld" });
  await officer.follow(/^Show$/u);
  assert.deepEqual(await column(3), expected.filter(({ status }) => status === "withheld").map(({ number }) => number));
  // Her medium is Marathi.
  await officer.page.goto(`/candidates/${exam.people[1].number}`);
  await officer.follow("The result, and how it came about");
  await officer.sees(`${expected[1].total} of ${QUESTIONS - 1}`);
  await officer.sees("Dropped", "tbody tr:nth-child(3)");
  await look(officer, exam, "explanation");
}

async function theAuditor(officer, exam, number) {
  const [folder, closing] = [path(`${exam.name}-set`), path(`${exam.name}-closing`)];
  mkdirSync(closing);
  for (const [part, name] of [["proof", "1.tlog-proof"], ["sheets", "1-sheets.jsonl"], ["names", "1-names.jsonl"]]) {
    writeFileSync(`${closing}/${name}`, await (await officer.page.request.get(`/exams/${exam.name}/editions/1/${part}`)).body());
  }
  await officer.page.goto(`/exams/${exam.name}/publications`);
  await look(officer, exam, "publications");
  execFileSync("unzip", ["-q", await officer.download("The auditor's set", `#publication-${number}`), "-d", folder]);
  await local("ctl", "verify", folder, "--closing", closing);
  await officer.fill({ "Candidate.*number": exam.people[1].number });
  await local("ctl", "verify", await officer.download("Download their file", `#publication-${number}`), "--closing", closing);
}

/** The menu and the trail put a sitting's pages under its exam. */
async function allIsUnderTheExam(officer, { name, title, sitting, spare }) {
  const { page } = officer;
  assert.deepEqual(await page.locator("#bar nav a").allInnerTexts(), ["Today", "Exams", "Candidates", "Papers", "Machines", "People"]);
  for (const step of ["analysis", "key"]) {
    await page.goto(`/exams/${name}/${step}?sitting=${sitting}`);
    await officer.isUnder("Exams", title);
  }
  await officer.follow(`paper ${spare.id}`, "#page");
  await officer.sees(`Correct the key of paper ${spare.id}`);
  await page.goto(`/marking/${sitting}`);
  await officer.sees("No answer waits for a decision", `#sitting-${sitting}`);
  await officer.look("exam-marking");
  for (const address of [`/results/${sitting}/arrived`, `/sittings/${sitting}/attendance`, `/cases?sitting=${sitting}&all=true`]) {
    await page.goto(address);
    await officer.isUnder("Exams", title, "Morning");
  }
  await officer.follow("Unfair means", "#page");
  await officer.isUnder("Exams", title, "Morning");
}

async function theCycle(officers, exam) {
  const [first, second] = officers;
  if (exam === EXAMS[0]) await beforeTheClosing(officers, exam);
  await close(officers, exam, 1);
  if (exam === EXAMS[0]) await afterTheClosing(officers, exam);
  await publish(officers, exam, "Provisional key");
  await theCorrections(officers, exam);
  if (exam === EXAMS[0]) await theRules(officers, exam, "Reach it");
  const interim = [await publish(officers, exam, "Interim result", ["Changes and exceptions that it lists"]), reckoned(exam)];
  await order(officers, exam, "Withhold", exam.people.slice(10, 30));
  await order(officers, exam, "Reinstate", exam.people.slice(10, 25));
  await order(officers, exam, "Disqualify", [exam.people[7]]);
  if (exam === EXAMS[0]) await theCourt(officers, exam);
  await look(second, exam, "orders");
  if (exam === EXAMS[0]) await afterTheOrders(officers, exam);
  await theResit(officers, exam);
  const [final, expected] = [await publish(officers, exam, "Final result", [`Compared with publication ${interim[0]}`]), reckoned(exam)];

  // What was decided since has not changed the interim list.
  await hasTheList(first, exam, ...interim);
  await hasTheList(first, exam, final, expected);
  await theBoardsFiles(first, exam);
  await theRanking(first, exam, expected);
  await theAuditor(second, exam, final);
}

/** The corrections drop questions. Without them, every pass mark would be a whole number. */
async function theShortCycle(officers, exam) {
  await close(officers, exam, 1);
  await theCorrections(officers, exam);
  await hasTheList(officers[0], exam, await publish(officers, exam, "Final result"), reckoned(exam));
}

test("two officers declare the results of two exams, and another program comes to the same lists", () => withDevices(async ({ device }) => {
  for (const name of new Set(HOMES)) await ctl("district", "rename", name.toLowerCase(), name);
  await anExamWithCopying();
  for (const [index, exam] of EXAMS.entries()) await anExam(exam, index);
  await inTheHall(EXAMS[0]);
  for (const { people, absent, sitting, paper } of EXAMS.toReversed()) await sit(people.slice(0, PEOPLE - absent), sitting, paper);
  const officers = await firstOfficers(device);
  await theCycle(officers, EXAMS[0]);
  await theRules(officers, EXAMS[1], "once the exam is closed");
  await (FULL ? theCycle : theShortCycle)(officers, EXAMS[1]);
  await allIsUnderTheExam(officers[0], EXAMS[0]);
  await theScreening(officers);
  await theDebarred(officers);
  await theShifts(officers);
}));

test("every page passes axe, shows markup as text, and fits a phone", () => {
  assert.deepEqual([...findings].filter(([, found]) => found.length > 0), []);
});
