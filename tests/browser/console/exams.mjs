// An application site's export becomes two exams, seats and admit cards in the console. Somebody who applied for both then sits both, in a
// district whose line is cut. Two officers close the first exam, and admit a corrected name. cycle.mjs has the plain way; this has the slips.
// Commands only set the system up, play the district, and check what the centre has.
//
// PARIKSHA_APPLICATIONS   the export: 87 applicants for Paper I, 97 for Paper II and 116 for both, 60 from each district
// PARIKSHA_FAKETIME       libfaketime, which the system was started with
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename } from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";
import { question, setting, telling, withDevices } from "../drivers/page.mjs";
import { Person } from "../drivers/person.mjs";
import { MARKUP, findings } from "./desk.mjs";
import { PASSWORD, firstOfficers, totp } from "./people.mjs";
import { Candidate, DISTRICTS, PROGRAM, ctl, eventually, file, inIndia, local, nodeOf, path, workbook } from "./system.mjs";

const MINUTE = 60_000;
const EXAMS = [{ name: "tet-1", title: "TET 2027, Paper I", count: 203 }, { name: "tet-2", title: "TET 2027, Paper II", count: 213 }];
/** Both sittings are this long, and open for longer than the test may take. Paper II opens when all extra time of Paper I is over. */
const [DURATION, WINDOW, SECOND_OPENS] = [30, 40, 55];
/** How many seconds clocks are put forward, to a minute after that. */
const LATER = (SECOND_OPENS + 1) * 60;
const VENUE = "Modern College";

/** "Paper I" is also the beginning of "Paper II". */
const exactly = (title) => new RegExp(`${title}(?!I)`, "u");

async function thePapers(officer) {
  const header = "section,elective,key,stem,stem_mr,a,a_mr,b,b_mr";
  const row = (section, elective, english, marathi) => `${section},${elective},A,${english},${marathi},yes,होय,no,नाही`;
  const common = row("Pedagogy", "", "Do children learn by play?", "मुले खेळातून शिकतात का?");
  const papers = [
    [common, row("Language", "", "Is a noun a word?", "नाम हा शब्द आहे का?")],
    [common, row("Science", "science", "Is water wet?", "पाणी ओले असते का?"), row("Social studies", "social", "Is Pune a city?", "पुणे शहर आहे का?")],
  ];
  const [first, second] = papers.map((rows, index) => file(`paper-${index}.csv`, [header, ...rows]));
  await ctl("paper", "import", first, "--title", EXAMS[0].title);
  await officer.go("Papers");
  await officer.fill({ "File of questions": second, Title: EXAMS[1].title });
  await officer.press("Check the file");
  await officer.sees("Seal the paper");
  assert.equal(await officer.page.locator(".counts div:has(dt:text-is('marks')) dd").innerText(), "2", "everybody can reach two marks");
  await officer.follow("Seal the paper");
}

/** The session ends while the first form is being filled in. */
async function theExams(officer) {
  await officer.go("Exams");
  await officer.look("exams-empty");
  await officer.follow("New exam…");
  await officer.fill({ Title: EXAMS[0].title, "Short name": EXAMS[0].name, "The board": `State Council of Examination ${MARKUP}` });
  await officer.page.context().clearCookies();
  const dialog = officer.page.getByRole("dialog");
  await dialog.getByLabel("Password").fill(PASSWORD);
  await officer.look("session-ended");
  await dialog.getByRole("button").click();
  await dialog.getByLabel("The six digits").fill(totp(officer.key, 1));
  await dialog.getByRole("button").click();
  await officer.sees("What you typed is still here");
  await officer.follow("Create the exam");
  await ctl("exam", "create", EXAMS[1].name, "--title", EXAMS[1].title);
}

/**
 * Both are planned at night by a slip. So they share a day for the draw, whenever the test runs.
 * Paper II's plan gives the import the names of its electives.
 */
async function theSittings(officer) {
  const day = inIndia(Date.now() + 3 * 1440 * MINUTE).slice(0, 10);
  for (const [index, hour] of ["01:30", "02:30"].entries()) {
    const opens = Date.parse(`${day}T${hour}+05:30`);
    await officer.go("Exams", exactly(EXAMS[index].title), "Plan a sitting…");
    await officer.fill({ Title: "Shift 1", Paper: `${index + 1}v1`, Minutes: DURATION, Opens: inIndia(opens), Ends: inIndia(opens + WINDOW * MINUTE) });
    await officer.press("Plan the sitting");
    await officer.sees("It opens at night");
    if (index === 1) await officer.look("exam-plan");
    await officer.follow("Plan it all the same");
  }
}

/** Everybody keeps their seat when the sittings move. */
async function theRightTimes(officer) {
  const start = Date.now();
  await officer.page.goto("/sittings/1");
  await officer.fill({ "Change times": true, "New opening": inIndia(start - 6 * MINUTE) });
  await officer.press("Show what would change");
  await officer.follow("Plan it so");
  await officer.page.goto("/sittings/2");
  // New times for one district take a second officer, and for the whole sitting they do not yet.
  await officer.fill({ "Change times": true, "New opening": inIndia(start + SECOND_OPENS * MINUTE), "Some districts": true, Pune: true, Reason: "Rain" });
  await officer.press("Show what would change");
  await officer.sees("Ask a second officer");
  await officer.fill({ "All districts": true });
  await officer.press("Show what would change");
  await officer.sees("Plan it so");
  await officer.look("exam-replan");
  await officer.follow("Plan it so");
  await officer.go("Today");
  for (const { title } of EXAMS) await officer.sees(new RegExp(`${title}\\W+Shift 1`, "u"));
}

/** Each answer must last through the steps after it. Nothing is imported. */
async function aDoubtfulList(officer) {
  await officer.go("Exams", "Import applications…");
  const rows = ["D1,Asha Kale,OBC,no,Paid,x,y", "D2,Ravi More,O.B.C.,no,Paid,x,y", "D3,Uma Rao,OBC,HI,Failed,x,y"];
  await officer.fill({ "List of applicants": file("doubtful.csv", ["Application No,Naam,Category,PwD,Fee Status,Zone,Vendor", ...rows]) });
  await officer.press("Check the file");
  await officer.fill({ Naam: "name" });
  await officer.picture("doubtful-columns");
  await officer.press("Leave out all the others");
  await officer.sees("As the category, in 1 row");
  await officer.sees("As whether they have a disability, in 1 row");
  await officer.picture("doubtful-meanings");
  await officer.press("Check with these meanings");
  await officer.sees("Next: make 3 access codes");
  await officer.look("doubtful-rows");
  await officer.press("Take only the rows that say: Paid");
  await officer.sees("Next: make 2 access codes");
  assert.equal(await officer.page.locator("input[name=where]").inputValue(), "Fee Status=Paid");
}

/** Gives the file of access codes. */
async function theApplications(officer) {
  await officer.go("Exams", "Import applications…");
  await officer.fill({ "List of applicants": setting("PARIKSHA_APPLICATIONS") });
  await officer.press("Check the file");
  await officer.press("Change how the columns are read…");
  await officer.fill({ "Exams that Subject holds for": "tet-2" });
  await officer.look("applications-columns");
  await officer.press("Check with these columns");
  await officer.sees("What do these words mean?");
  const proposed = await officer.page.locator(".meaning select").evaluateAll((all) => all.map(({ value }) => value.split(",").sort().join()));
  for (const means of ["tet-1,tet-2", "science", "social"]) assert.ok(proposed.includes(means), proposed.join(" "));
  await officer.look("applications-meanings");
  await officer.press("Check with these meanings");
  await officer.sees("The file is all right");
  await officer.picture("applications-checked");
  await officer.press("Next: make 300 access codes");
  const codes = await officer.download("Download the access codes");
  await officer.look("applications");
  await officer.fill({ "I have saved": true });
  await officer.follow("Import 300 candidates");
  for (const { count } of EXAMS) await officer.sees(`${count} candidates have no seat`);
  await officer.look("exams");
  // The words are remembered, and the same list changes nothing.
  await officer.go("Exams", exactly(EXAMS[1].title), "Import applications…");
  await officer.fill({ [`${EXAMS[0].title}$`]: true, "List of applicants": setting("PARIKSHA_APPLICATIONS") });
  await officer.press("Check the file");
  await officer.sees("Nothing would change");
  return codes;
}

/** Aurangabad's venue is too small at first. */
async function theSeats(officer) {
  const halls = (district, venue, seats) => [1, 2].map((hall) => `${district},${venue},"12 Station Road, ${district}",Hall ${hall},${seats},${hall === 1 ? "yes" : "no"}`);
  const importVenues = async (name, rows, step) => {
    await officer.fill({ "List of exam centres": file(name, ["district,venue,address,hall,seats,accessible", ...rows]) });
    await officer.press("Check the file");
    if (step) await officer.press(step);
    await officer.sees("of them are in accessible halls");
    if (rows.length > 2) await officer.look("venues-checked");
    await officer.follow(/Import \d exam centre/u);
  };
  await officer.go("Exams", "Draw seats…", "Import exam centres…");
  await importVenues("venues.csv", DISTRICTS.flatMap((name) => halls(name, name === "Pune" ? VENUE : `${name} High School`, name === "Aurangabad" ? 10 : 40)));
  await officer.press("Show the draw");
  await officer.sees("would have no seat");
  await officer.look("draw");
  await officer.follow("Add exam centres");
  await importVenues("more-venues.csv", halls("Aurangabad", `Polytechnic ${MARKUP}`, 40));
  await officer.follow("Exam centres", "#page");
  await importVenues("marathi-venues.csv", halls("पुणे", "Old School", 5), "Check with these meanings");
  await officer.follow("Exam centres", "#page");
  await officer.press("Remove an exam centre…");
  await officer.fill({ "Exam centre to remove": { label: "Old School" } });
  await officer.look("venues");
  await officer.follow("Remove the exam centre");
  await officer.go("Exams", exactly(EXAMS[1].title), "Draw seats…");
  await officer.press("Show the draw");
  await officer.sees("Everybody gets a seat");
  await officer.follow(`Draw ${EXAMS[0].count + EXAMS[1].count} seats`);
  await officer.look("exam");
  const listed = workbook(await officer.download("Registrations (Excel)"));
  assert.equal(new Set(listed.map(({ venue, hall, seat }) => [venue, hall, seat].join())).size, EXAMS[1].count);
  await officer.follow("By exam centre");
  await officer.press("Take seats back…");
  await officer.look("seats");
  const plan = await officer.download("Seating plan (Excel)", `tr:has-text('${VENUE}')`);
  assert.ok(workbook(plan).length > 0);
  await officer.fill({ "Whose seats": "Nashik" });
  await officer.follow("Take these seats back");
  await officer.press("Show the draw");
  await officer.follow(`Draw ${listed.filter(({ district }) => district === "Nashik").length} seats`);
}

/** Gives what the cards of two people say who sit both exams in Marathi, and science in the second. */
async function theCards(officer, codes) {
  const { page } = officer;
  await officer.go("Exams", exactly(EXAMS[0].title), "Print admit cards…");
  await officer.fill({ "Exam centre": { label: VENUE }, "Files of access codes": codes });
  await officer.press("Show the cards");
  await officer.sees("Cards 1 to 60 of 60");
  const pdf = await page.pdf({ format: "A4" });
  assert.equal(pdf.toString("latin1").match(/\/Type \/Page\b/gu).length, 60);
  if (process.env.PARIKSHA_CONSOLE_SCREENS) writeFileSync(`${process.env.PARIKSHA_CONSOLE_SCREENS}/cards.pdf`, pdf);
  const both = page.locator(".card").filter({ hasText: /Paper I(?!I).*Paper II.*Marathi.*science/su }).filter({ hasNotText: "extra time" });
  const secrets = await both.locator(".secret").allInnerTexts();
  const [who, other] = [0, 2].map((at) => ({ candidate: secrets[at], code: secrets[at + 1], url: nodeOf("Pune") }));
  assert.match(await both.first().innerText(), /State Council.*Report by.*12 Station Road, Pune/su);
  await officer.fill({ "Exam centre": "*" });
  await officer.press("Show the cards");
  await officer.sees("Cards 1 to 300 of 300");
  await officer.press("Print");
  await officer.sees("They count as made.");
  await officer.fill({ "Only these": who.candidate });
  await officer.press("Show the cards");
  await officer.sees("Cards 1 to 1 of 1");
  await thePhotos(officer, [0, 2, 4].map((at) => secrets[at]));
  await officer.look("exam-cards");
  return [who, other];
}

async function thePhotos(officer, [good, damaged, missing]) {
  const { page } = officer;
  mkdirSync(path("photos"));
  writeFileSync(path(`photos/${good}.PNG`), await page.screenshot());
  writeFileSync(path(`photos/${damaged}.jpg`), "no picture");
  await officer.fill({ "Only these": `${good} ${damaged} ${missing}`, "Folder of photos": path("photos") });
  await officer.press("Show the cards");
  await officer.sees(new RegExp(`has no photo of.*${missing}.*are damaged.*${damaged}\\.jpg`, "su"));
  const photos = await page.locator(".photo img").evaluateAll((all) => Promise.all(all.map((one) => one.decode().then(() => [one.alt.split(" ")[0], one.naturalWidth]))));
  assert.deepEqual(photos, [[good, 300]]);
  assert.equal((await page.pdf({ format: "A4" })).toString("latin1").match(/\/Type \/Page\b/gu).length, 3);
}

async function aCorrection(officer, { candidate }) {
  const second = officer.page.locator("#in-tet-2");
  await officer.page.goto(`/candidates/${candidate}`);
  await officer.press("Correct…", "#in-tet-2");
  await officer.fill({ Name: `Asha ${MARKUP}`, Seat: 40, science: true, social: true });
  await officer.press("Show what would change");
  await officer.sees("The admit card will be wrong");
  await officer.look("registration");
  await officer.follow("Save the details");
  for (const text of ["The admit card is now wrong", "seat 40", "social"]) await officer.sees(text, "#in-tet-2");
  await officer.press("Remove from this exam…", "#in-tet-2");
  await officer.fill({ Reason: "Fee not paid" });
  await officer.follow("Take out of this exam");
  assert.doesNotMatch(await officer.page.locator("#in-tet-1").innerText(), /Fee not paid/u);
  await officer.follow("Put back into this exam");
  await officer.press("Give a new code…");
  await officer.press("Make a new code");
  const code = await officer.page.locator(".secret").innerText();
  await eventually(() => new Candidate(nodeOf("Pune"), Number(candidate), code).signIn());
  await second.getByRole("link", { name: EXAMS[1].title }).click();
  await officer.sees(candidate, ".note.warn");
  await officer.look("exam-problem");
}

/** It is taken off again: the candidate below has an ordinary browser. */
async function theLock([officer, second]) {
  await officer.go("Exams", exactly(EXAMS[0].title), "Require locked computers…");
  await officer.follow("Require locked computers");
  await officer.sees("Quit password");
  await officer.look("exam-lock");
  assert.match(readFileSync(await officer.download("tet-1-pune-1.seb"), "utf8"), /<key>startURL<\/key>/u);
  assert.match(readFileSync(await officer.download("Screen reader file of pune-1"), "utf8"), /<key>killExplorerShell<\/key><true/u);
  const all = readFileSync(await officer.download("All files"));
  assert.ok(all.includes("tet-1-nagpur-1.seb") && all.includes("tet-1-nagpur-1-screen-reader.seb"));
  await officer.go("Exams", "Locked computers only");
  await officer.press("Allow any computer");
  await second.approve(/take the lock off/iu);
  await officer.page.reload();
  await officer.sees(/^Any computer$/u);
}

async function thePapersOpen([first, second]) {
  for (const [index, { title }] of EXAMS.entries()) {
    await first.go("Exams", exactly(title), `Paper ${index + 1}v1`);
    await first.press("Release it now…");
    await first.follow("Ask to release it now");
    await second.approve(`${index + 1}v1`);
  }
  await first.go("Today");
  // One has signed in, to try a new code.
  await first.sees(String(EXAMS[0].count - 1), "#sitting-1 .counts div:has-text('not begun')");
  assert.doesNotMatch(await first.page.locator("#sitting-1").innerText(), /absent/u);
  await first.look("exam-today");
}

/** Gives the text of each question. */
async function sit(device, who, sitting) {
  const person = await Person.at(await device(), who);
  return telling(person.page, async () => {
    await person.until("lobby");
    for (const { title } of EXAMS) await person.page.getByText(exactly(title)).first().waitFor();
    await person.page.locator(`button[data-sitting="${sitting}"]`).click();
    await person.page.locator("[data-do=begin]").waitFor();
    await person.until("item");
    const texts = [];
    for (let place = 1, count = await person.count(); place <= count; place += 1) {
      if (place > 1) await person.goes("next");
      texts.push(await question(person.page).innerText());
      await person.answers();
      await person.isAtDistrict();
    }
    await person.until("receipt");
    await person.context.close();
    return texts.join("\n");
  });
}

/** The district's server is off during the break, so no time has to pass: it comes back with a later clock, which its staff confirm. */
async function theBreak() {
  const later = `+${LATER}`;
  await local("kill", "pune-1");
  // As after a reboot, nothing tells the node how long it was off.
  rmSync(path("pune-1/district-time.same-start"), { force: true });
  writeFileSync(path("pune-1.clock"), later);
  await local("start", "pune-1");
  // The command confirms the time that it sees itself.
  const env = { ...process.env, LD_PRELOAD: setting("PARIKSHA_FAKETIME"), FAKETIME: later, FAKETIME_DONT_FAKE_MONOTONIC: "1" };
  await eventually(() => promisify(execFile)(PROGRAM, ["as-node", "clock", "confirm", "--yes", "--data", path("pune-1")], { env }));
}

async function bothExamsWithoutALine(device, officer, who) {
  const atTheNode = new Candidate(who.url, Number(who.candidate), who.code);
  await eventually(async () => assert.deepEqual(await atTheNode.startable(), [1, 2]));
  await local("wan", "cut", "pune");
  assert.match(await sit(device, who, 1), /नाम हा शब्द/u);
  await theBreak();
  const second = await sit(device, who, 2);
  assert.match(second, /पाणी ओले/u);
  assert.doesNotMatch(second, /पुणे शहर/u);
  await officer.page.goto(`/candidates/${who.candidate}`);
  assert.doesNotMatch(await officer.page.locator("#exams").innerText(), /handed in/iu);
  await local("wan", "heal", "pune");
  for (const { title } of EXAMS) await officer.sees(new RegExp(`${title}\\W+Shift 1:\\s+handed in`, "u"));
  assert.equal(await officer.page.getByText("The main server has answers to 2 questions.").count(), 2);
  await officer.look("candidate-of-both");
  const data = JSON.parse(readFileSync(await officer.download("Download all their data"), "utf8"));
  assert.deepEqual(data.sittings.map(({ attempt }) => attempt), [null, null]);
}

/** While Paper I runs, one officer alone can neither mark it, nor plan its paper again, nor change a name unnoticed. */
async function beforeTheClosing([first, second], { candidate }) {
  await first.press("Correct…", "#in-tet-1");
  await first.fill({ Name: "Usha Patil" });
  await first.press("Show what would change");
  await first.follow("Save the details");
  await second.go("Today");
  await second.sees(`alone changed the registrations of ${candidate}`);
  await second.look("irregularity");
  await second.follow("Mark as seen");
  await second.sees("It is marked as seen");

  const night = Date.parse(`${inIndia(Date.now() + 3 * 1440 * MINUTE).slice(0, 10)}T02:30+05:30`);
  await first.page.goto("/sittings/new?exam=tet-1");
  await first.fill({ Title: "Shift 2", Paper: "1v1", Minutes: DURATION, Opens: inIndia(night), Ends: inIndia(night + WINDOW * MINUTE) });
  await first.press("Plan the sitting");
  await first.press("Plan it all the same");
  await first.sees("Your approval is the first of two");
  await first.look("first-approval");
  await first.follow("See the requests");
  await first.look("requests");
  await first.follow("Shift 2", "#page");
  await first.press("Take it back…");
  await first.fill({ "Why not": "A slip" });
  await first.follow("Reject the request");

  await first.page.goto("/exams/tet-1/marking");
  await first.sees("The exam is not closed yet");
  await first.look("results-sealed");
  await first.follow("Back to the exam");
  assert.doesNotMatch(await first.page.locator("#page").innerText(), /Close the exam…/u);
  await first.page.goto("/exams/tet-1/closing");
  await first.sees("Sitting 1 still runs");
  await first.look("closing-refused");
}

/** The code of an officer's app by the centre's later clock. Each step works once, and the next is accepted early. */
const laterCode = (officer, step) => totp(officer.key, LATER / 30 + step);

/** The centre comes back with the district's clock, so Paper I is over. By then the officers' sessions have been idle for too long. */
async function anHourLater(officers) {
  for (const { page } of officers) await page.goto("about:blank");
  await local("kill", "coordinator-1");
  writeFileSync(path("coordinator-1.clock"), `+${LATER}`);
  await local("start", "coordinator-1");
  await eventually(async () => assert.equal((await ctl("status")).leader, 1));
  await Promise.all(officers.map(async (officer) => {
    await officer.page.context().clearCookies();
    await officer.page.goto("/sign-in");
    await officer.fill({ Name: officer.name, Password: PASSWORD });
    await officer.press("Sign in");
    await officer.fill({ "The six digits": laterCode(officer, 0) });
    await officer.follow("Sign in");
  }));
}

async function theClosing([first, second], { candidate }) {
  await first.go("Exams", exactly(EXAMS[0].title), "Close the exam…");
  for (const text of ["Everybody who began has handed in", `alone changed the registrations of ${candidate}`]) await first.sees(text);
  await first.press("Ask a second officer");
  await first.sees("This needs a fresh code");
  await first.fill({ "The six digits": laterCode(first, 1) });
  await first.look("closing");
  await first.follow("Ask a second officer");
  await first.sees("Controller has asked to close it");
  await second.follow("Decide…");
  await second.sees("What the closing would find");
  for (const text of ["1 change after the candidate had begun", "→ Usha Patil"]) await second.sees(text, "#differences");
  await second.look("request-closing");
  await second.fill({ "The six digits": laterCode(second, 1) });
  await second.follow("Approve");

  // The first officer has not loaded the page again.
  await first.sees(`${EXAMS[0].count} answer sheets are signed`);
  assert.equal(await first.page.getByLabel("The six digits").isVisible(), false);
  await first.look("closed");
  const files = [];
  for (const name of ["observer's file", "changes", "answer sheets", "names"]) files.push(await first.download(`Download the ${name}`));
  assert.deepEqual(files.map((one) => basename(one)), ["1.tlog-proof", "1-differences.jsonl", "1-sheets.jsonl", "1-names.jsonl"]);
  const [proof, changes, ...lists] = files.map((one) => readFileSync(one, "utf8"));
  assert.notEqual(proof, "");
  assert.ok(changes.includes(`"candidate":${candidate}`) && !changes.includes("Usha"), changes);
  for (const list of lists) assert.equal(list.trimEnd().split("\n").length, EXAMS[0].count);

  await first.follow("Open the page to print");
  const record = await first.page.locator(".record").innerText();
  for (const text of ["State Council", EXAMS[0].title, "Controller", "Secretary", String(EXAMS[0].count)]) assert.ok(record.includes(text), record);
  assert.equal(record.match(/(?:[0-9a-f]{8}\s){8}/gu).length, 2, "the root and the audit log's head");
  await first.look("closing-record");
  const pdf = await first.page.pdf({ format: "A4" });
  assert.equal(pdf.toString("latin1").match(/\/Type \/Page\b/gu).length, 1);
  if (process.env.PARIKSHA_CONSOLE_SCREENS) writeFileSync(`${process.env.PARIKSHA_CONSOLE_SCREENS}/closing-record.pdf`, pdf);
}

async function anException([first, second], { candidate }) {
  const name = `Asha Patil ${MARKUP}`;
  await first.page.goto(`/candidates/${candidate}`);
  assert.doesNotMatch(await first.page.locator("#in-tet-1").innerText(), /Correct…|Remove from/u);
  await first.follow("Correct by an exception…", "#in-tet-1");
  await first.sees("Every answer that has arrived is on its sheet");
  await first.fill({ Name: name, Reason: `Misspelt ${MARKUP}` });
  await first.press("Show what would change");
  await first.sees("1 answer sheet changes");
  await first.look("exception");
  await first.follow("Ask a second officer");
  await second.approve(`personal details of ${candidate}`, "request-exception");
  await second.sees("Observer's file", "#edition-2");
  await second.look("exceptions");
  await second.follow(EXAMS[0].title, "#trail");
  await second.look("exam-closed");
  await second.follow("Shift 1", "#step-paper");
  assert.deepEqual(await second.page.locator("#change .tabs label:visible").allInnerTexts(), ["Cancel the sitting"]);
  await second.go("Exams", exactly(EXAMS[0].title), "Ranking");
  await second.sees(name);
}

test("an application site's export becomes two exams, somebody sits both without a line, and two officers close one", () => withDevices(async ({ device }) => {
  for (const name of DISTRICTS) await ctl("district", "rename", name.toLowerCase(), name);
  const officers = await firstOfficers(device);
  await thePapers(officers[0]);
  await theExams(officers[0]);
  await theSittings(officers[0]);
  await aDoubtfulList(officers[0]);
  const codes = await theApplications(officers[0]);
  await theSeats(officers[0]);
  await theRightTimes(officers[0]);
  const [who, other] = await theCards(officers[0], codes);
  await aCorrection(officers[0], other);
  await theLock(officers);
  await thePapersOpen(officers);
  await bothExamsWithoutALine(device, officers[0], who);
  await beforeTheClosing(officers, who);
  await anHourLater(officers);
  await theClosing(officers, who);
  await anException(officers, who);
}));

test("every page passes axe, shows markup as text, and fits a phone", () => {
  assert.deepEqual([...findings].filter(([, found]) => found.length > 0), []);
});
