// One room with several sittings, run from a phone of 360 × 740 while the line is cut. Then the line comes back, and the board looks.
//
// PARIKSHA_FAKETIME   libfaketime, if the system was started with it: the last step needs a node whose clock is past midnight
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import { promisify } from "node:util";
import { MARKUP } from "../console/desk.mjs";
import { Candidate, PROGRAM, ctl, eventually, file, inIndia, local, path } from "../console/system.mjs";
import { withDevices } from "../drivers/page.mjs";
import { CODE, NAMES, NODES, Sitter, ask, beating, bothCopy, statusOf } from "./district.mjs";
import { Phone, findings } from "./tablet.mjs";

const [MINUTE, DAY] = [60_000, 86_400_000];
const ROOM = "Hall 5";
/** Seat, name, shift, medium, subject, extra minutes an hour and room. */
const APPLICANTS = [
  ["A1", "Asha Patil", "morning", "mr", "science"], ["A2", "Imran Shaikh", "morning", "ur", "science"],
  ["A3", "Kavita Mane", "morning", "en", "social", 20], ["A4", "Swati Jadhav", "morning", "mr", "social"],
  ["A5", "Nilesh Wagh", "morning", "en", "science"], ["A6", "Hemant Gawade", "morning", "mr", "science"],
  ["B1", "रोहिणी दत्तात्रय शिंदे-देशमुख", "noon", "mr", "science"], ["B2", "Prakash More", "noon", "mr", "social"],
  ["C1", "Santosh Kamble", "early", "mr", "science"],
  ["A1", "Archana Pawar", "afternoon", "mr", "social"],
  ["A1", "Vijay Naik", "morning", "mr", "science", 0, "Hall 6"], ["A1", "Sunita Bhosale", "evening", "mr", "science", 0, "Hall 7"],
];
const people = APPLICANTS.map(([seat, name, shift], n) => Object.assign(new Sitter(NODES[n % 2], 710_001 + n, CODE), { seat, name, shift }));
const [A1, A2, A3, A4, A5, A6, B1, B2, C1, later] = people;
const PAPER = ["section,elective,key,stem,a,b,stem_mr,a_mr,b_mr", ...[["Common", ""], ["Subject", "science"], ["Subject", "social"]]
  .map(([section, elective], n) => `${section},${elective},A,Is ${n} a number?,yes,no,${n} ही संख्या आहे का?,होय,नाही`)];
/** The longest that a field takes. */
const filled = (sentence, end) => `${sentence.repeat(200).slice(0, 4_000 - end.length)}${end}`;
const REPORT = {
  "What you saw": filled("उमेदवार बाकाखाली ठेवलेल्या फोनमधून उत्तरे वाचत होता. ", "समाप्त"),
  "What was found": filled("एक फोन आणि दोन चिठ्ठ्या. ", "केंद्रप्रमुखांकडे"),
  "What the candidate says": filled("तो फोन माझा नाही. ", MARKUP),
  Witnesses: "Anil Desai, invigilator\nलता जोशी, केंद्रप्रमुख",
};
const ILLNESS = "चक्कर आली, दहा मिनिटे बाहेर बसल्या.";
/** What the steps share. */
const room = { sittings: {}, evening: inIndia(Date.now() + DAY).slice(0, 10) };

const codeOf = async (hall, day) => (await ctl("hall", "sheet", "--district", "mumbai", "--day", day)).find((one) => one.hall === hall).code;
const seatAt = async ({ candidate }) => (await ask(NODES[1], room.token, "view")).value.seats.find((seat) => seat.candidate === candidate);
const begins = (one) => one.begin(one.sitting, [{ choice: 1 }]).then(() => beating.add(one));
const tokenOf = (phone) => phone.page.evaluate(() => JSON.parse(localStorage.hall).token);
const rowOf = (phone, { name }) => phone.page.locator("tr", { hasText: name });

async function prepare() {
  const header = "number,roll,name,district,access_code,venue,hall,seat,medium,electives,extra_minutes_per_hour";
  const rows = APPLICANTS.map(([seat, name, , medium, subject, extra = 0, hall = ROOM], n) =>
    [710_001 + n, `MUM-${3001 + n}`, name, "Mumbai", CODE, "Kirti College", hall, seat, medium, subject, extra].join());
  const register = (lines) => ctl("candidate", "import", file("room.csv", lines), "--exam", "tet");
  await ctl("district", "rename", "mumbai", "Mumbai");
  await ctl("exam", "create", "tet", "--title", "TET");
  // The first sitting ends within seconds, so its candidate is registered before it is planned.
  await register([header, rows[people.indexOf(C1)]]);
  const { paper } = await ctl("paper", "import", file("room-paper.csv", PAPER), "--title", "Paper II");
  const night = Date.parse(`${room.evening}T23:30:00+05:30`);
  const plans = [["early", "Drawing", "now", "+10s", "5s"], ["morning", "Paper I", "now", "+80m", "60m"], ["noon", "Typing", "now", "+15m", "14m"],
    ["afternoon", "Paper II", "+110m", "+4h", "60m"], ["evening", "Night school", new Date(night).toISOString(), new Date(night + 120 * MINUTE).toISOString(), "60m"]];
  for (const [shift, title, opens, closes, duration] of plans) {
    room.sittings[shift] = await ctl("sitting", "create", "--exam", "tet", "--paper", paper, "--title", title, "--opens", opens, "--closes", closes, "--duration", duration);
  }
  for (const one of people) one.sitting = room.sittings[one.shift].id;
  await register([`${header},sitting`, ...rows.map((row, n) => `${row},${people[n].sitting}`)]);
  await ctl("paper", "release", paper);
  // The release came last, and the feed comes in order.
  for (const node of NODES) await eventually(async () => assert.ok((await new Candidate(node, people[10].candidate, CODE).startable()).length));
  await eventually(async () => (await Promise.all(NAMES.map(statusOf))).forEach(({ feed }) => assert.equal(feed.blobs_missing, 0)));
  room.day = inIndia(room.sittings.morning.opens).slice(0, 10);
  await local("wan", "cut", "mumbai");
}

async function signsIn(phone) {
  await phone.hasInView("sign-in", "button.primary");
  await phone.signIn("Meera Kale", (room.code = await codeOf(ROOM, room.day)));
  await phone.sees(`Kirti College, ${ROOM}`, "Cut since");
  room.token = await tokenOf(phone);
}

async function correctsAtTheDoor(phone) {
  await phone.tap("Attendance");
  await phone.type("Number, seat or name", "mum-3011");
  await phone.sees("Their place is:", /Hall 6 · Seat: A1/u);
  await phone.hasInView("wrong-room", ".door .note");
  await phone.type("Number, seat or name", "imran");
  await phone.sees(`Is this ${A2.name}?`, "The paper is not in Urdu, only in: English, Marathi.", "science");
  await phone.hasInView("door", ".photo", ".particulars", ".door h2", ".actions .primary");
  await phone.tap(/^Correct medium/u, "science", "social");
  await phone.pick("medium", "English");
  await phone.type("Seat", "a3");
  await phone.tap("Save the details");
  await phone.sees(/This seat is taken.*Kavita Mane/u);
  await phone.hasInView("correct-seat-taken", "[role=alert]", ".primary");
  await phone.type("Seat", "a9");
  await phone.tap("Save the details");
  await phone.sees("Medium: English", "Subjects: social", "A9");
  await phone.hasInView("corrected", ".actions");
  await phone.tap("Close");
  await phone.sees("English", "social", "A9");
  await phone.tap("Yes, present", new RegExp(`^A6 ${A6.name}`, "u"));
  // From far down the list, too.
  await phone.hasInView("door-from-the-list", ".photo", ".actions .primary");
  await phone.tap(/^Correct medium/u);
  await phone.pick("room", "Hall 6");
  await phone.tap("Save the details");
  await phone.sees("Send them there.");
  await phone.tap("Close");
  await phone.page.locator(".names button", { hasText: A6.name }).waitFor({ state: "detached" });
  for (const { name } of [A1, A3, A4, B1, B2]) {
    await phone.tap(new RegExp(`^\\w+ ${name}`, "u"), "Yes, present");
    await phone.page.locator(".recent", { hasText: name }).waitFor();
  }
  await phone.tap(/^Mark the rest absent.*Paper I$/u);
  await phone.sees("1 candidate will be marked absent");
  await phone.hasInView("rest-absent", ".primary");
  await phone.tap("Mark absent");
  await bothCopy();
  assert.equal((await seatAt(later)).present, null);
  await Promise.all([A1, A2, A3, A4, B1].map(begins));
  // The second question is of science, and the third of social studies.
  assert.deepEqual(A2.started.order.map(({ item }) => item).sort(), [1, 3]);
}

async function warnsBeforeAndAfterTheClose(phone) {
  await B2.signIn();
  await phone.tap(/^Seats/u);
  await phone.sees("1 candidate needs attention.", /Has not begun, sitting ends at \d\d:\d\d/u);
  await phone.hasInView("before-the-close", "h1", ".troubles li");
  await begins(B2);
  await phone.sees("The hall is all right.");
  // His sitting was too short for anybody to begin, so he is marked once it has closed.
  assert.equal((await ask(NODES[1], room.token, "record", { sitting: C1.sitting, candidates: [C1.candidate], act: "present" })).status, 200);
  await phone.tap(/Santosh Kamble.*Did not begin before the end/u);
  await phone.sees("only it can give a resit");
  await phone.hasInView("after-the-close", ".item", ".actions .primary");
  await phone.tap("Write down why…", "Computer");
  await phone.type("What happened", "The computer did not start.");
  await phone.tap("Write it down", "Close");
  await phone.sees("The board decides on a resit.");
  await phone.tap(/^Seats/u);
  await phone.sees("The hall is all right.");
}

async function showsTheWholeRoom(phone) {
  for (const { sitting, candidate } of [A1, B1, later]) await phone.page.locator(`.plan a[href="#candidate/${sitting}/${candidate}"]`).waitFor();
  await phone.hasInView("room", "h1", "nav");
  // She is not of the first sitting, and the page was not told to look at hers.
  const other = new Candidate(NODES[1], B1.candidate, CODE);
  const move = () => other.call(`sittings/${B1.sitting}/start`, { move: true });
  await other.signIn();
  await assert.rejects(move(), /unlock-needed/u);
  // A device counts as waiting for 20 seconds after it asked, so it asks again and again, as the page does.
  const asking = setInterval(() => move().then(({ token }) => Object.assign(B1, { token, hasMoved: true }), () => {}), 3_000).unref();
  await phone.sees("1 candidate needs attention.", "Waiting at another computer");
  await phone.hasInView("needs-help", "h1", ".troubles li");
  await phone.tap(/Compare and allow/u);
  await phone.hasInView("allow", ".photo", "h1", ".actions .primary");
  await phone.tap(/^Yes, allow/u);
  await phone.hasInView("allowed", ".actions");
  await phone.tap("Close");
  await eventually(() => assert.ok(B1.hasMoved));
  clearInterval(asking);
}

async function addsTime(phone) {
  const ends = async () => Promise.all([A1, A3, A4, B1].map(async (one) => (await seatAt(one)).deadline));
  const adds = async (minutes, why) => [await phone.type("Minutes to add", String(minutes)), await phone.tap(why)];
  const before = await ends();
  await phone.seat(A4);
  await phone.tap("More time…");
  await adds(10, "Computer");
  await phone.tap("Add 10 min", "Close");
  await phone.seat(A3);
  await phone.tap("More time…");
  await adds(5, /^Entitled/u);
  await phone.sees("+ 20 min for a disability, as registered", "+ 5 min for a disability, given here", "= 85 min in all");
  await phone.hasInView("time-for-one", ".primary");
  await phone.tap("Add 5 min", "Close");
  await A2.handIn().then(() => beating.delete(A2));
  await bothCopy();
  // What was typed stays, though whom it is for is chosen afterwards.
  await phone.tap(/^Seats/u, "More time…");
  await adds(9, "Power");
  await phone.tap("Whole hall");
  await phone.sees("Add 9 min for 5");
  await adds(5, "Power");
  await phone.sees("5 candidates will have until", "No time, because they have handed in: A9");
  await phone.hasInView("time-for-all", ".primary");
  // The node adds it and its reply is lost, so the page asks the other node too.
  await phone.page.route("**/hall/api/extend*", (route) => route.fetch().then(() => route.abort()), { times: 1 });
  await phone.tap("Add 5 min for 5");
  await phone.sees("5 candidates have until", "No time, because they have handed in: A9");
  assert.deepEqual((await phone.front.locator(".gains li").allTextContents()).map((line) => line.slice(0, -6)).sort(),
    [A1, A3, A4, B1, B2].map(({ seat, name }) => `${seat} ${name} + 5 min`));
  await phone.hasInView("who-gained", ".gains", ".actions");
  await phone.tap("Close");
  await bothCopy();
  assert.deepEqual((await ends()).map((end, index) => (end - before[index]) / MINUTE), [5, 10, 15, 5]);
  await phone.seat(A3);
  await phone.sees("= 90 min in all", "+ 5 min for lost time");
  await phone.hasInView("time-by-its-parts", ".sum");
}

async function findsWhoWasNotChecked(phone) {
  await begins(A5);
  await phone.tap(/^Seats/u);
  await phone.sees("Began without a check at the door");
  await phone.hasInView("unchecked", ".troubles li");
  await phone.tap(/Nilesh Wagh.*Began without/u);
  await phone.hasInView("unchecked-person", ".photo", ".actions .primary");
  await phone.tap("Attendance", /^Attendance sheet.*Paper I$/u);
  await phone.sees("Absent: 0", "Sat the exam, not checked: 1");
  await rowOf(phone, A5).locator("s", { hasText: "Absent" }).waitFor();
  await rowOf(phone, A2).filter({ hasText: /A9.*English, social/u }).waitFor();
  await phone.hasInView("attendance-sheet", ".primary");
  await phone.printed("attendance-sheet");
}

async function writesIncidents(phone) {
  await phone.seat(A1);
  await phone.tap("Illness");
  await phone.type("What happened", ILLNESS);
  await phone.hasInView("incident", "textarea", ".primary");
  await phone.tap("Write it down");
  await phone.sees("Incident written down", "चक्कर आली");
  await phone.hasInView("slip", ".actions");
  await phone.tap("Close", /^Seats/u, "Incident…", "Whole hall", "Power");
  await phone.type("What happened", "No power for five minutes.");
  await phone.hasInView("incident-for-all", ".primary");
  await phone.tap(/^Write it down for/u, "Close");
}

/** The draft outlasts a reload, a replaced code and the death of the page's node. */
async function reportsUnfairMeans(phone) {
  await phone.seat(A4);
  await phone.tap("Unfair means…");
  await phone.hasInView("report-empty", "textarea", ".primary");
  for (const [label, text] of Object.entries(REPORT)) await phone.type(label, text);
  await phone.type("What you saw", `${REPORT["What you saw"]}!`);
  await phone.tap("Send the report");
  await phone.sees("This is too long");
  await phone.tap("Close");
  await phone.type("What you saw", REPORT["What you saw"]);
  await phone.page.reload();
  await phone.hasInView("report", ".primary");
  await getsANewCode(phone);
  await bothCopy();
  await local("kill", NAMES[1]);
  // The one node that is left may stall. A report that is sent again makes no second case.
  const [sent, failed] = [phone.page.getByText("Print it, and have it signed."), phone.page.locator("dialog[open]")];
  await eventually(async () => {
    await phone.tap("Send the report");
    await sent.or(failed).first().waitFor();
    if (await failed.count()) await phone.tap("Close").then(() => assert.fail("no node answered"));
  });
  assert.deepEqual(await phone.page.locator(".written").allTextContents(), Object.values(REPORT).slice(0, 3));
  assert.deepEqual(await phone.page.locator(".signed").allTextContents(),
    ["Invigilator: Meera Kale", `Candidate: ${A4.name}`, ...REPORT.Witnesses.split("\n").map((name) => `Witness: ${name}`)]);
  await phone.hasInView("reported", ".primary");
  await phone.printed("report");
  await local("start", NAMES[1]);
}

/** The board reads the new code out by telephone, and a colleague signs in with it first. */
async function getsANewCode(phone) {
  const [{ code }] = await ctl("hall", "replace-code", "--district", "mumbai", "--hall", `Kirti College, ${ROOM}`, "--day", room.day, "--reason", "It was seen");
  assert.equal((await ask(NODES[1], "", "../sign-in", { name: "Anil Desai", code })).status, 200);
  await phone.sees("The board has replaced this hall's code.");
  await phone.hasInView("code-replaced", ".note", "button.primary");
  await phone.signIn("Meera Kale", room.code);
  await phone.page.locator("p.bad", { hasText: "replaced" }).waitFor();
  await phone.signIn("Meera Kale", code);
  await phone.sees("Report of unfair means");
  room.token = await tokenOf(phone);
}

async function theBoardSeesIt(phone) {
  await local("wan", "heal", "mumbai");
  const casesOf = async ({ sitting }) => (await ctl("case", "list", "--sitting", sitting)).cases;
  await eventually(async () => {
    const cases = await casesOf(A1);
    assert.deepEqual(cases.map(({ kind, text, candidates }) => [kind, text, candidates]), [
      ["unfair-means", REPORT["What you saw"], [A4.candidate]],
      ["illness", ILLNESS, [A1.candidate]],
      ["power", "No power for five minutes.", [A1, A3, A4, A5].map(({ candidate }) => candidate)],
    ]);
    const { found, statement, witnesses } = (await ctl("case", "show", cases[0].id)).report;
    assert.deepEqual([found, statement, witnesses.join("\n")], Object.values(REPORT).slice(1));
    assert.deepEqual((await casesOf(B1)).map(({ kind }) => kind), ["power"]);
    assert.deepEqual((await casesOf(C1)).map(({ kind, candidates }) => [kind, candidates]), [["not-begun", [C1.candidate]]]);
    const { unchecked, corrected } = await ctl("hall", "attendance", A1.sitting);
    assert.deepEqual(unchecked.map(({ number, door }) => [number, door]), [[A5.candidate, "begun-absent"]]);
    assert.deepEqual(corrected.map(({ number, hall, seat }) => [number, hall, seat]),
      [[A2.candidate, `Kirti College, ${ROOM}`, "A9"], [A6.candidate, "Kirti College, Hall 6", "A6"]]);
    assert.match(corrected[0].changes.join(), /medium en.*social/u);
  });
  await ctl("hall", "attendance", A1.sitting, "--out", path("attendance.csv"));
  assert.match(readFileSync(path("attendance.csv"), "utf8"), /Kavita Mane.*90 min = 60 min/u);
  await phone.seat(A5);
  await phone.tap("Yes, present", /^Seats/u);
  await phone.sees("The hall is all right.");
}

/** The node is off until ten past midnight, and its clock is confirmed before anybody signs in. */
async function signsInAfterMidnight(_, device) {
  if (!process.env.PARIKSHA_FAKETIME) return console.log("NOTICE: the sign-in after midnight is skipped, because libfaketime is not here");
  const [code, ahead] = [await codeOf("Hall 7", room.evening), `+${Math.round((room.sittings.evening.opens + 40 * MINUTE - Date.now()) / 1_000)}`];
  beating.clear();
  await local("wan", "cut", "mumbai");
  for (const name of NAMES) await local("kill", name);
  rmSync(path(`${NAMES[0]}/district-time.same-start`), { force: true });
  writeFileSync(path(`${NAMES[0]}.clock`), ahead);
  await local("start", NAMES[0]);
  const env = { ...process.env, LD_PRELOAD: process.env.PARIKSHA_FAKETIME, FAKETIME: ahead, FAKETIME_DONT_FAKE_MONOTONIC: "1" };
  await eventually(() => promisify(execFile)(PROGRAM, ["as-node", "clock", "confirm", "--yes", "--data", path(NAMES[0])], { env }));
  const phone = await Phone.open(device, NODES[0]);
  await phone.signIn("Night Watch", code);
  await phone.sees("Kirti College, Hall 7", /^As of 00:/u);
  await phone.tap("Attendance", /^A1 Sunita/u, "Yes, present");
  await phone.sees("1 of 1 is marked present.");
  return phone.hasInView("after-midnight", "h1");
}

const STEPS = [signsIn, correctsAtTheDoor, warnsBeforeAndAfterTheClose, showsTheWholeRoom, addsTime, findsWhoWasNotChecked, writesIncidents,
  reportsUnfairMeans, theBoardSeesIt, signsInAfterMidnight];

test("an invigilator runs a room with several sittings from a phone, without a line", async () => {
  await prepare();
  await withDevices(async ({ device }) => (await Phone.open(device, NODES[1])).walks(STEPS, device));
  assert.deepEqual([...findings].filter(([, found]) => found.length), []);
});
