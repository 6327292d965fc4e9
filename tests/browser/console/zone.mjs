// A board's exam and a class's test outside India, while the clocks go forward or India's day ends. Each shown time is compared with the
// local time that this script computes without a time zone database. The browsers' own zone is Tokyo's.
//
// PARIKSHA_ZONE       a name in ZONES
// PARIKSHA_SHIFT_MS   how far the system's clocks are ahead of this machine's
// PARIKSHA_PORTAL     the address of a portal that the main server knows
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { setting, telling, withDevices } from "../drivers/page.mjs";
import { Person } from "../drivers/person.mjs";
import { Tablet } from "../invigilator/tablet.mjs";
import { CREATE, slipsOf } from "./class.mjs";
import { findings } from "./desk.mjs";
import { Examiner, questions } from "./examiner.mjs";
import { activate, firstOfficers } from "./people.mjs";
import { Candidate, ctl, eventually, file, local, nodeOf, path } from "./system.mjs";

const [MINUTE, HOUR] = [60_000, 3_600_000];
/** The instant that the exams run across, and the hours ahead of UTC with their abbreviation before and after it. */
const ZONES = {
  "Europe/Berlin": { turn: Date.parse("2026-03-29T01:00Z"), before: [1, "CET"], after: [2, "CEST"], skipped: "2026-03-29T02:30" },
  "America/Los_Angeles": { turn: Date.parse("2026-02-02T18:30Z"), before: [-8, "PST"], after: [-8, "PST"] },
};
const ZONE = setting("PARIKSHA_ZONE");
const { turn, before, after, skipped } = ZONES[ZONE];
const LABEL = `(${ZONE.replace("_", " ")})`;
const realNow = Date.now;
Date.now = () => realNow() + Number(setting("PARIKSHA_SHIFT_MS"));

const rule = (ms) => (ms < turn ? before : after);
const wall = (ms) => new Date(ms + rule(ms)[0] * HOUR).toISOString();
const typed = (ms) => wall(ms).slice(0, 16);
const clock = (ms) => wall(ms).slice(11, 16);
const date = (ms, month) => new Date(wall(ms)).toLocaleDateString("en-GB", { timeZone: "UTC", day: "numeric", month, year: "numeric" });
const moment = (ms) => `${date(ms, "short")}, ${clock(ms)}`;
const [FIRST, SECOND] = [turn - 10 * MINUTE, turn + 5 * HOUR];

/** The minutes at which something can have happened that began at `from` and is over now. */
function minutesSince(from) {
  const first = Math.floor(from / MINUTE) - 1;
  return Array.from({ length: Math.ceil(Date.now() / MINUTE) - first + 1 }, (_, index) => (first + index) * MINUTE);
}

const shows = (text, ...wanted) => assert.ok(wanted.some((one) => text.replaceAll(/\s+/gu, " ").includes(one)), `${wanted.join(" or ")} is not in: ${text}`);

/** Plans the exam `name` in Pune by local times, and returns its sitting and its one candidate. */
async function plans(name, number, opens) {
  await ctl("exam", "create", name, "--title", name, "--board", "School Board");
  await ctl("candidate", "import", file(`${name}.csv`, ["number,name,district", `${number},Kim Lee,pune`]), "--exam", name, "--codes", path(`${name}-codes.csv`));
  const [code] = /\w{4}-\w{4}[-\w]*/u.exec(readFileSync(path(`${name}-codes.csv`), "utf8"));
  const { paper } = await ctl("paper", "import", file(`${name}-paper.csv`, questions(name)), "--title", name);
  const rest = ["--closes", clock(opens + 2 * HOUR), "--duration", "90m", "--districts", "pune"];
  const create = (at) => ctl("sitting", "create", "--exam", name, "--paper", paper, "--title", "Shift", "--opens", at, ...rest);
  if (skipped) await assert.rejects(create(skipped), /02:30 on 29 March 2026 in Europe\/Berlin does not exist/u);
  const sitting = await create(typed(opens));
  assert.deepEqual([sitting.opens, sitting.closes], [opens, opens + 2 * HOUR]);
  shows(await local("ctl", "sitting", "list"), `${clock(opens)}:00 ${rule(opens)[1]}`);
  return { sitting, paper, who: { candidate: number, code, url: nodeOf("Pune") } };
}

/** The sitting of the afternoon is on India's next day, and still on the sheet of the same day. */
async function hallCode() {
  const day = typed(SECOND).slice(0, 10);
  await local("ctl", "hall", "sheet", "--district", "pune", "--out", path("sheets.html"));
  for (const opens of [FIRST, SECOND]) shows(readFileSync(path("sheets.html"), "utf8"), `${date(opens, "long")}, ${clock(opens)} ${rule(opens)[1]}`);
  const sheets = await ctl("hall", "sheet", "--district", "pune");
  assert.deepEqual(sheets.map((sheet) => sheet.day), [day]);
  return sheets[0].code;
}

async function handsIn(person) {
  const from = Date.now();
  await telling(person.page, () => person.until("receipt"));
  // A test's receipt has these facts folded.
  const text = await person.page.locator("dl[data-view=receipt]").textContent();
  shows(text, ...minutesSince(from).map((ms) => `${date(ms, "long")} at ${clock(ms)}:`));
  shows(text, LABEL);
}

async function createsTest(device) {
  await ctl("account", "add", "Eva Berg", "--examiner", "--districts", "mumbai");
  const examiner = Object.assign(new Examiner(), await activate(device, "Eva Berg", (await ctl("account", "invitation", "Eva Berg")).code));
  await examiner.follow("New test…");
  await examiner.sees(`The time in ${ZONE}.`);
  await examiner.fill({ Title: "Unit 1", "Class list": file("class.csv", ["ID,Name", "S1,Ali Kaya"]), "File of": file("unit.csv", questions("unit")) });
  if (skipped) {
    await examiner.fill({ Start: skipped });
    await examiner.press("Check names and paper");
    await examiner.sees("does not exist, because the clocks go forward");
  }
  const opens = Date.now() + 10 * MINUTE;
  await examiner.fill({ Start: typed(opens) });
  await examiner.press("Check names and paper");
  await examiner.follow(CREATE);
  shows(await examiner.page.locator(".slip").first().innerText(), moment(opens));
  const [slip] = await slipsOf(examiner);
  const student = await Person.on(await (await device()).newPage(), { ...slip, url: slip.address });
  await telling(student.page, () => student.until("start"));
  await telling(student.page, () => student.page.getByText(`Opens: ${clock(opens)} ${LABEL}`).first().waitFor());
  await examiner.follow("Go to the test");
  await examiner.follow("Start now");
  await student.page.reload();
  await telling(student.page, () => student.until("item"));
  return { examiner, student, slip };
}

async function seesMarks(device, { candidate, code }, from) {
  const page = await (await device()).newPage();
  await telling(page, async () => {
    await page.goto(setting("PARIKSHA_PORTAL"));
    await page.locator("[data-do=language-en]").click();
    await page.fill("#candidate", String(candidate));
    await page.fill("#code", code);
    await page.locator("button[type=submit]").click();
    const twelve = (ms) => `${Number(clock(ms).slice(0, 2)) % 12 || 12}${clock(ms).slice(2)} ${clock(ms) < "12" ? "am" : "pm"}`;
    shows(await page.locator(".stage").first().innerText(), ...minutesSince(from).map((ms) => `${date(ms, "long")}, ${twelve(ms)} ${LABEL}`));
  });
}

/** Two officers change the zone to Auckland's, in which the afternoon's sitting is on another day or hour. */
async function changesZone(device, second) {
  const [controller, secretary] = await firstOfficers(device);
  const asks = async () => {
    await controller.page.goto("/zone");
    await controller.fill({ "New time zone": "auckland" });
    await controller.press("Show what changes");
  };
  await asks();
  await controller.sees(`${moment(SECOND)} ${after[1]}`);
  const there = new Date(SECOND + 13 * HOUR).toISOString().slice(11, 16);
  await controller.sees(`${there} NZDT`);
  await controller.sees("The admit cards of “afternoon” show the former times");
  await controller.look("zone");
  await controller.follow("Ask a second officer");
  assert.equal((await ctl("zone", "show")).name, ZONE, "one officer alone changes nothing");
  await secretary.approve("the time zone to Pacific/Auckland", "request-zone");
  await secretary.sees("Time zone: Pacific/Auckland");
  const row = (await ctl("sitting", "list")).find(({ id }) => id === second.sitting.id);
  assert.equal(row.opens, SECOND, "no sitting moves");
  shows(await local("ctl", "sitting", "list"), `${there}:00 NZDT`);
  const person = await Person.on(await (await device()).newPage(), second.who);
  await telling(person.page, () => person.until("lobby"));
  await telling(person.page, () => person.page.getByText(`${there} (Pacific/Auckland)`).first().waitFor());
}

test(`every time is the local one in ${ZONE}`, () => withDevices(async ({ device: anywhere }) => {
  const device = (options) => anywhere({ timezoneId: "Asia/Tokyo", ...options });
  assert.equal((await ctl("zone", "show")).name, ZONE);
  const [first, second] = [await plans("morning", 100001, FIRST), await plans("afternoon", 100002, SECOND)];
  const move = ["sitting", "change", second.sitting.id, "--move", typed(SECOND + HOUR), "--reason", "Rain", "--dry-run"];
  const moved = await local("ctl", ...move);
  shows(moved, `to ${typed(SECOND + HOUR).replace("T", " ")}:00 ${after[1]}`);
  assert.doesNotMatch(moved, /IST/u);
  await ctl("paper", "release", first.paper);
  await eventually(async () => assert.ok((await new Candidate(first.who.url, first.who.candidate, first.who.code).startable()).length));
  const candidate = await Person.on(await (await device()).newPage(), first.who);
  await telling(candidate.page, () => candidate.until("item"));
  const [code, tablet] = [await hallCode(), await Tablet.open(device, nodeOf("Pune"))];
  await tablet.signIn("Sam Roy", code);
  await tablet.sees(clock(FIRST));
  await assert.rejects(ctl("zone", "set", "Asia/Tokyo"), /sitting \d+ runs or opens within two hours/u);
  const { examiner, student, slip } = await createsTest(device);

  console.log(Date.now() < turn ? "both had begun before the turn" : "the turn had passed before both had begun");
  await eventually(() => assert.ok(Date.now() > turn));
  const from = Date.now();
  await tablet.page.reload();
  await tablet.sees(clock(FIRST));
  for (const person of [candidate, student]) await handsIn(person);
  await examiner.seesMarksShown();
  await examiner.page.reload();
  shows(await examiner.page.locator("#clock").innerText(), ...minutesSince(from).map((ms) => `${clock(ms)} ${rule(ms)[1]}`));
  await seesMarks(device, slip, from);
  await eventually(() => ctl("exam", "close", "morning", "--out", path("closing")));
  const audited = await local("ctl", "audit", "list", "--limit", 1000);
  shows(audited, `${new Date(FIRST + 5.5 * HOUR).toISOString().slice(0, 19).replace("T", " ")} IST`);

  await local("kill", "mumbai-2");
  await eventually(() => assert.rejects(ctl("zone", "set", "Asia/Tokyo", "--dry-run"), /mumbai-2 is not connected/u));
  await local("start", "mumbai-2");
  await eventually(() => ctl("zone", "set", "Asia/Tokyo", "--dry-run"));
  await changesZone(device, second);
  assert.deepEqual([...findings].filter(([, found]) => found.length > 0), []);
}));
