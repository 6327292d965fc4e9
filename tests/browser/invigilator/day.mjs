// A hall of 60 through a whole day on a tablet, with the line cut from before the sign-in until after the end. After most steps, one of
// the two nodes is killed; in the long form, one after the other.
//
// Known gap: the camera is a video file. No test uses the hall page with a real camera or with `BarcodeDetector`.
import assert from "node:assert/strict";
import { readFileSync, rmSync } from "node:fs";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Desk, MARKUP } from "../console/desk.mjs";
import { closeExam } from "../console/people.mjs";
import { Candidate, asOfficer, atNode, avoidMidnight, both, ctl, eventually, linkOf, local, path } from "../console/system.mjs";
import { FULL, inTurn } from "../drivers/full.mjs";
import { WHOLE, withBrowser, withDevices } from "../drivers/page.mjs";
import { Person } from "../drivers/person.mjs";
import { learns } from "../drivers/waiting.mjs";
import { CODE, LATER, NAMES, NODES, SHORT, SITTING, ask, beating, bothCopy, codeOf, filmCard, neighbour, prepare, seats } from "./district.mjs";
import { Tablet, findings } from "./tablet.mjs";

const { A1, A2, A6, B6, C1, C2, C5, D7, F3 } = seats;
const ROW_E = Object.values(seats).filter(({ seat }) => seat.startsWith("E"));
const ANSWERS = [{ choice: 1 }, { choice: 2 }];
/** What the steps share. */
const day = { kills: 0 };
const entriesAt = async (node) => (await ask(node, day.token, `entries/${SITTING}`)).value;

const nextToDie = inTurn([0, 1]);
const killNext = (tablet) => kill(tablet, nextToDie(), () => {});
const killEach = (tablet, meanwhile) => kill(tablet, [0, 1], meanwhile);

/** No node's death loses an entry or the sign-in. `meanwhile` is done with one node dead. */
async function kill(tablet, indices, meanwhile) {
  for (const index of indices) {
    const name = NAMES[index];
    await bothCopy();
    const before = await entriesAt(NODES[index]);
    const holdsAll = async (node) => {
      const after = (await entriesAt(node)).map((entry) => JSON.stringify(entry));
      assert.deepEqual(before.filter((entry) => entry.by && !after.includes(JSON.stringify(entry))), []);
    };
    await local("kill", name);
    await holdsAll(NODES[1 - index]);
    await tablet.page.waitForResponse((response) => response.ok() && response.url().startsWith(`${NODES[1 - index]}/hall/api/view`));
    await meanwhile(index);
    assert.equal(await tablet.page.locator(".who").innerText(), "Meera Kale ▾");
    await local("start", name);
    await eventually(() => holdsAll(NODES[index]));
    day.kills += 1;
  }
  await bothCopy();
}

async function confirmsTheClock(tablet) {
  for (const name of NAMES) {
    await local("kill", name);
    // As after a restart of the machine.
    rmSync(path(`${name}/district-time.same-start`));
  }
  await local("start", NAMES[0]);
  await eventually(() => fetch(NODES[0]));
  const later = (await ctl("hall", "sheet", "--district", "mumbai")).findLast(({ hall }) => hall === "Hall 3").code;
  const { token } = (await ask(NODES[0], "", "../sign-in", { name: "Early", code: later })).value;
  assert.equal((await ask(NODES[0], token, "view")).value.kind, "clock");
  await tablet.signIn("Early", later);
  await tablet.sees("Yes, date and time are right");
  await tablet.look("clock");
  await tablet.tap("Yes, date and time are right");
  await tablet.sees("Sign in as invigilator");
  assert.equal((await ask(NODES[0], token, "view")).status, 401);
  await local("start", NAMES[1]);
}

/** This counts from the test's start, because the code of a sitting's day stays valid past midnight while that sitting runs. */
const YESTERDAY = Date.now() - 86_400_000;

/** A code ends at midnight in India, also one that was fetched a moment ago. */
async function todaysCode(hall) {
  await avoidMidnight();
  return codeOf(hall);
}

async function signsIn(tablet) {
  await tablet.signIn("Meera Kale", await codeOf("Hall 3", YESTERDAY));
  await tablet.sees("This is not today's code.");
  await tablet.look("sign-in");
  await tablet.signIn("Meera Kale", (await todaysCode("Hall 3")).replaceAll("-", " "));
  await tablet.sees("Ruia College, Hall 3", "Cut since", "Here, still sealed");
  day.token = await tablet.page.evaluate(() => JSON.parse(localStorage.hall).token);
  await eventually(async () => assert.deepEqual(await entriesAt(NODES[1]), []));
  const isKept = async () => Boolean((await navigator.serviceWorker.getRegistration())?.active && await caches.match("/hall"));
  await eventually(async () => assert.ok(await tablet.page.evaluate(isKept)));
  await killEach(tablet, async (index) => {
    await tablet.page.reload();
    await tablet.sees(`Server ${NAMES[index]}`);
    if (index) await tablet.look("before");
  });
}

async function preparesTheServers(tablet) {
  const buffer = await tablet.page.locator(".plan .seat").first().screenshot();
  await tablet.tap("Servers");
  await tablet.choose("Choose photos…", [B6.candidate, D7.candidate, 200_001].map((number) => ({ name: `${number}.png`, mimeType: "image/png", buffer })));
  await tablet.sees("mumbai-1: 2 of 3", "mumbai-2: 2 of 3", "200001.png: Nobody on this server has this number.");
  await tablet.tap("Close");
  for (const index of [0, 1]) await tablet.page.locator(".halves section").nth(index).getByText("certificate").first().waitFor();
  await tablet.look("servers");
  await ctl("district", "bundle", "mumbai", "--out", path("mumbai.bundle"));
  await tablet.tap("From the board");
  await tablet.look("no-line");
  await tablet.choose("Choose the file…", path("mumbai.bundle"));
  await tablet.sees("The bundle is taken");
  await tablet.tap("Close", "Enter the words…");
  for (const n of [1, 2]) await tablet.type(`Words of officer ${n}`, readFileSync(path(`shares/paper-1v1-share-${n}.txt`), "utf8").split("\n\n")[1]);
  await tablet.look("shares");
  await tablet.tap("Release the paper");
  await tablet.sees("The paper is released");
  await both("sitting", "change", SITTING, "--more-time", "10m", "--districts", "mumbai", "--reason", "A misprint");
  await tablet.tap("Close", "Enter the code…");
  await tablet.type("The 16 digits", (await asOfficer("sitting", "codes", SITTING))[0].code);
  await tablet.tap("Follow the code");
  await tablet.sees("lasts 10 min longer");
  await tablet.tap("Close", /^Seats/u, "Tell the board: the hall is ready");
  await tablet.sees("Hall reported ready", "The hall is all right.");
}

async function takesAttendance(tablet) {
  await tablet.tap("Attendance", "Scan admit cards");
  await tablet.sees(`Is this ${B6.name}?`);
  await tablet.front.getByRole("img", { name: B6.name }).waitFor();
  await tablet.look("attendance");
  await tablet.tap("Stop the camera", "Yes, present");
  await killEach(tablet, async (index) => {
    await tablet.type("Number, seat or name", [`${A1.candidate}`, "mum-2002"][index]);
    await tablet.sees(`Is this ${[A1, A2][index].name}?`);
    await tablet.tap("Yes, present");
  });
  const others = Object.values(seats).filter((one) => ![A1, A2, B6, A6, F3].includes(one));
  for (const [index, { seat }] of others.splice(0, FULL ? others.length : 3).entries()) {
    // The list has moved up by then.
    await tablet.sees(`${index + 3} of 60 are marked present.`);
    await tablet.tap(new RegExp(`^${seat} `, "u"), "Yes, present");
  }
  for (const { candidate } of others) {
    assert.equal((await ask(NODES[0], day.token, "record", { sitting: SITTING, candidates: [candidate], act: "present" })).status, 200);
  }
  await tablet.sees("58 of 60 are marked present.");
  await tablet.tap("Mark the rest absent…");
  await tablet.sees("2 candidates will be marked absent");
  await tablet.tap("Mark absent", /^F3 .*Absent/u, "Yes, present", /^Attendance sheet/u);
  await tablet.page.locator("tr", { hasText: /F3.*Absent.*Present/u }).waitFor();
  await tablet.look("attendance-sheet");
  assert.equal((await tablet.page.pdf({ format: "A4" })).toString("latin1").match(/\/Type \/Page\b/gu).length, 2);
}

async function helpsWithALostCard(tablet) {
  await tablet.tap(/^Seats/u);
  await tablet.type("Number, seat or name", "kavita wagh");
  await tablet.tap(/Kavita WaghMUM/u, "Admit card is lost…");
  await tablet.look("lost-card");
  await tablet.tap("Yes, show the code");
  F3.code = await tablet.front.locator(".code").last().innerText();
  await tablet.look("code");
  await tablet.tap("Close");
  await killNext(tablet);
  await assert.rejects(new Candidate(NODES[0], A1.candidate, F3.code).signIn(), /sign-in-refused/u);
  await F3.signIn();
  await bothCopy();
  for (const node of NODES) await assert.rejects(new Candidate(node, F3.candidate, F3.code).signIn(), /sign-in-refused/u);
}

async function beginsTheExam(tablet, device) {
  const byApi = Object.values(seats).filter((one) => ![A6, D7, seats.E9].includes(one));
  await Promise.all(byApi.map((one) => one.begin(SITTING, ANSWERS).then(() => beating.add(one))));
  await neighbour.begin(SHORT, ANSWERS);
  for (const seat of ["D7", "E9"]) {
    day[seat] = await Person.at(await device(), seats[seat]);
    await day[seat].until("item");
  }
  await day.D7.answers();
  await day.D7.isAtDistrict();
  await day.E9.page.route("**/attempt/responses*", (route) => route.abort());
  await day.E9.answers();
  await tablet.tap(/^Seats/u);
  await tablet.sees("1 answer on this computer only");
  await eventually(async () => assert.deepEqual(...await Promise.all(NODES.map(async (node) => (await ask(node, day.token, "view")).value.seats))));
}

async function replacesABrokenComputer(tablet, device) {
  await day.D7.context.close();
  ROW_E.forEach((one) => beating.delete(one));
  await day.E9.context.setOffline(true);
  const cutAt = Date.now();
  await tablet.sees("Row E", "10 computers silent", "Go there.");
  day.silentAt = Date.now();
  console.log(`eleven silent seats showed after ${day.silentAt - cutAt} ms`);
  await tablet.seat(D7);
  await tablet.tap("Hand in for them…");
  await tablet.sees("Their computer is silent");
  await tablet.tap("Cancel", /^Seats/u);
  const { given } = day.D7;
  day.D7 = await Person.at(await device(), { ...D7, url: `${NODES[1]}/` });
  await day.D7.movesHere(async () => {
    await tablet.sees("Compare and allow");
    await tablet.look("hall");
    assert.ok(await tablet.page.evaluate(() => document.documentElement.scrollHeight <= innerHeight), "60 seats fit on the tablet");
    await tablet.tap(/Compare and allow/u);
    const [number] = /\d{4}(?=\))/u.exec(await day.D7.page.locator("main").innerText());
    await tablet.sees(`(${number})`);
    await tablet.look("candidate");
    await tablet.tap(/^Yes, allow/u);
    await tablet.look("allowed");
    await tablet.tap("A6");
  });
  await Object.assign(day.D7, { given }).seesAllGiven();
  // A leave that is not used yet outlasts both nodes, whether the page or the command gave it.
  await tablet.seat(C1);
  await tablet.tap("Another computer…", /^Yes, allow/u, "Close");
  await atNode(NAMES[0], "attempt", "unlock", C2.candidate);
  await killNext(tablet);
  for (const one of [C1, C2]) {
    const [next, third] = [NODES[1], NODES[0]].map((node) => new Candidate(node, one.candidate, CODE));
    const move = (other) => other.signIn().then(() => other.call(`sittings/${SITTING}/start`, { move: true }));
    one.token = (await move(next)).token;
    await bothCopy();
    await assert.rejects(move(third), /unlock-needed/u);
  }
}

async function givesARowItsTime(tablet) {
  // A node shows a silence from 25 s on, and records it from 60 s on.
  await sleep(Math.max(0, day.silentAt + 36_000 - Date.now()));
  await day.E9.page.unrouteAll();
  await day.E9.context.setOffline(false);
  ROW_E.filter((one) => one.token).forEach((one) => beating.add(one));
  await eventually(async () => {
    const silent = (await entriesAt(NODES[0])).filter(({ act }) => act === "silence").map(({ candidate }) => candidate);
    assert.ok(ROW_E.every(({ candidate }) => silent.includes(candidate)), `${silent}`);
  });
  await tablet.tap(/^Seats/u);
  await tablet.sees(/1\d computers were silent for a while/u);
  await tablet.tap("More time…", "E", "Network");
  await tablet.sees("10 candidates will have until", "Nothing came for about");
  await tablet.look("more-time");
  await tablet.tap(/^Add ([2-9]|\d\d) min for 10/u);
  await tablet.sees("10 candidates have until");
  await learns(day.E9.page.getByText(/time was extended/u));
  await tablet.tap("Close", "Incident…", "E", "Network");
  await tablet.look("incident");
  await tablet.tap("Write it down for 10", "Close");
  await killNext(tablet);
}

async function handsInForSomebody(tablet) {
  await tablet.seat(C5);
  await tablet.sees(MARKUP);
  await tablet.tap("Conduct", "Write it down", "Wrong, cross it out");
  // The node writes this one and its reply is lost, so the page sends it to the other node too.
  await tablet.page.route("**/hall/api/record*", (route) => route.fetch().then(bothCopy).then(() => route.abort()), { times: 1 });
  await tablet.tap("Illness", "Write it down");
  await tablet.sees("Incident written down");
  await tablet.look("slip");
  await tablet.tap("Close");
  await tablet.choose("Bring in an answers file…", (day.file = await C5.answersFile(SITTING)));
  await tablet.sees("New answers: 1, of which late: 0.");
  await tablet.tap("Close", "Hand in for them…");
  await tablet.sees("3 answers are received.");
  await tablet.look("hand-in");
  await tablet.tap("Hand in now");
  await tablet.sees(/Reference: \w{4}-\w{4}/u);
  await tablet.tap("Close");
  await tablet.look("written");
  await A1.handIn();
  await tablet.seat(A1);
  await tablet.tap("Open the exam again…");
  await tablet.type("Why", "had a fit");
  await tablet.look("reopen");
  await tablet.tap("Open it again", "Close");
  await atNode(NAMES[1], "attempt", "extend", A1.candidate, "--minutes", 3, "--reason", "had a fit");
  await killNext(tablet);
  await tablet.sees("Opened again", "+ 3 min for lost time");
  await tablet.tap("More time…", "Computer");
  await tablet.type("Minutes to add", "2");
  await tablet.sees("+ 5 min for lost time", "Add 2 min");
  await tablet.look("more-time-again");
  await tablet.tap("Cancel");
  for (const name of NAMES) assert.doesNotMatch(readFileSync(path(`${name}.log`), "utf8"), /had a fit/u);
}

async function keepsOthersOut(_, device) {
  day.next = await Tablet.open(device, NODES[1]);
  await day.next.signIn("Next Door", await todaysCode("Hall 4"));
  const other = await day.next.page.evaluate(() => JSON.parse(localStorage.hall).token);
  const key = { sitting: SITTING, candidate: B6.candidate };
  const [time, several] = [{ minutes: 5, why: "x" }, { sitting: SITTING, candidates: [B6.candidate] }];
  const aboutOurs = [[`candidate?${new URLSearchParams(key)}`], [`photos/${B6.candidate}`], [`photos/${B6.candidate}`, Buffer.from("ffd8ff", "hex")],
    ["record", { ...several, act: "absent" }], ["hand-in", key], ["spare-code", key], ["unlock", key], ["correct", { ...key, seat: "G1" }], ["reopen", { ...key, ...time }],
    ["extend", { ...several, ...time }], ["extend", { ...several, ...time, candidates: [] }], ["answers", day.file.buffer]];
  const rest = [...["view", `entries/${SITTING}`, "day-end", "findings"].map((address) => [address]),
    ...[`ready/${SITTING}`, "telephone", "shares/1v1", "clock", "sign-out", "scan", "bundle", "export"].map((address) => [address, {}])];
  const forged = `${day.token.split(".")[0]}.${other.split(".")[1]}`;
  for (const node of NODES) {
    for (const request of aboutOurs) assert.equal((await ask(node, other, ...request)).status, 403, request[0]);
    for (const token of ["", B6.token, forged]) {
      for (const request of [...aboutOurs, ...rest]) assert.equal((await ask(node, token, ...request)).status, 401, request[0]);
    }
    for (const address of [`view?exam=${SITTING}`, `entries/${SITTING}`, "day-end"]) assert.doesNotMatch(JSON.stringify(await ask(node, other, address)), /Shaikh|\b7000\d\d\b/u);
    assert.equal((await ask(node, day.token, "spare-code", { ...key, sitting: LATER })).value.kind, "other-day");
    assert.equal((await ask(node, day.token, "record", { ...several, act: "code-given" })).status, 409);
  }
  assert.equal((await ask(NODES[1].replace(/\d+$/u, (port) => Number(port) + 1), day.token, "view")).status, 401, "another district");
  const codes = [await codeOf("Hall 3", YESTERDAY), await codeOf("Hall 3", Date.now() + 3 * 86_400_000), CODE, ...Array(7).fill("0000-0000-0000"), await codeOf("Hall 3")];
  const statuses = [];
  for (const code of codes) statuses.push((await ask(NODES[0], "", "../sign-in", { name: "Guess", code })).status);
  assert.deepEqual(statuses, [...Array(10).fill(401), 429]);
}

async function endsTheDay(tablet) {
  await tablet.tap("End of the day");
  await tablet.sees("Do not switch off yet.", "Still in the exam: 58");
  await tablet.page.evaluate(() => new MutationObserver(() => (globalThis.wasDone ||= document.body.textContent.includes("You may switch off")))
    .observe(document.body, { subtree: true, childList: true }));
  await Promise.all([...beating].map((one) => one.handIn()));
  beating.clear();
  for (const seat of ["D7", "E9"]) await day[seat].until("receipt").then(() => day[seat].context.close());
  await tablet.sees("Handed in: 59", "Do not switch off yet.", "Ruia College, Hall 4");
  await day.next.tap("End of the day");
  await day.next.sees("answers may still be on the computer");
  await day.next.look("end-not-yet");
  await day.next.tap(/Anil Gawade/u, "Stop waiting for it…", "I have checked it");
  await day.next.tap("End of the day");
  await day.next.sees("Attendance: 1 not marked yet");
  await tablet.sees("Safe here, but");
  await killNext(tablet);
  await tablet.look("end-safe-here");
  const [download] = await Promise.all([tablet.page.waitForEvent("download"), tablet.tap("Take the file for the board")]);
  await tablet.tap("Close");
  await ctl("log", "import", await download.path());
  assert.equal(await tablet.page.evaluate(() => globalThis.wasDone), false);
  await local("wan", "heal", "mumbai");
  await tablet.sees("You may switch off.", "Print the sheets first");
  await tablet.look("end-done");
  await tablet.tap(/^List of incidents/u);
  await tablet.sees("Illness");
  await tablet.look("incident-sheet");
}

async function theCentreHasEachRecordOnce(tablet, device) {
  // Until the closing nobody has a result, so the command fails with that difference alone.
  const report = JSON.parse(await ctl("sitting", "reconcile", SITTING).then(JSON.stringify, (failure) => failure.stdout));
  const [{ submitted, absent, differences }] = report.districts;
  assert.deepEqual([submitted, absent, differences.filter((one) => !one.needs_scoring)], [59, 1, []]);
  assert.match(JSON.stringify(await asOfficer("candidate", "show", C5.candidate)), /handed in for the candidate, by Meera Kale/u);
  const officer = await Desk.open(device, linkOf("controller"));
  await officer.page.goto(`/sittings/${SITTING}`);
  await officer.sees("1 of 1 hall ready");
  await officer.sees("59 present, 1 absent, 0 not marked");
  // The events are sealed until the closing, which would wait for the absentee unless the sittings are cancelled.
  for (const sitting of [SITTING, SHORT]) await both("sitting", "change", sitting, "--cancel", "--reason", "The day is over");
  await eventually(async () => assert.equal((await ctl("exam", "close", "tet", "--dry-run")).refusal ?? null, null));
  await closeExam(day.officers, "tet");
  await ctl("sitting", "export", SITTING, "--out", path("results"));
  const events = readFileSync(path("results/events.csv"), "utf8").split("\n");
  const entries = await entriesAt(NODES[0]);
  for (const { id, candidate, act, by } of entries) {
    const rows = events.filter((row) => row.includes(`,${candidate},incident,`) && row.includes(`grant ${BigInt(`0x4841${id}`)}:`));
    assert.deepEqual([act, rows.length, rows[0].includes(by)], [act, 1, true]);
  }
  assert.equal(new Set(entries.filter(({ act }) => act === "computer-used").map(({ candidate }) => candidate)).size, 59);
  const counts = {};
  for (const { act } of entries.filter((entry) => !["silence", "computer-used"].includes(entry.act))) counts[act] = (counts[act] ?? 0) + 1;
  assert.deepEqual(counts, { present: 59, absent: 2, "code-given": 1, "code-used": 1, unlocked: 3, corrected: 1, "more-time": 11, incident: 12, "crossed-out": 1, "answers-file": 1, "handed-in": 1, reopened: 1 });
  for (const text of ["signed in to the hall", "hall reported ready", "photos imported", "bundle imported", "released at this exam server", "telephone code"]) {
    assert.equal(events.filter((row) => row.includes(text) && row.includes("by Meera Kale")).length, 1, text);
  }
  await tablet.tap(/Meera Kale/u, "Sign out");
  await bothCopy();
  for (const node of NODES) await eventually(async () => assert.equal((await ask(node, day.token, "view")).status, 401));
  console.log(`${entries.length} entries, each once at the centre; ${day.kills} kills; ${findings.size} screens`);
  assert.deepEqual([...findings].filter(([, found]) => found.length), []);
}

const STEPS = [confirmsTheClock, signsIn, preparesTheServers, takesAttendance, helpsWithALostCard, beginsTheExam, replacesABrokenComputer,
  givesARowItsTime, handsInForSomebody, keepsOthersOut, endsTheDay, theCentreHasEachRecordOnce];

test("an invigilator runs a hall through a day without a line", async () => {
  await withDevices(async ({ device }) => {
    day.officers = await prepare(device);
    await filmCard(day.officers[0], B6);
  });
  // Only the tablet needs the whole browser, for its camera.
  const camera = ["--use-fake-device-for-media-stream", `--use-file-for-fake-video-capture=${path("card.mjpeg")}`];
  await withBrowser(camera, async (whole) => {
    const tablet = await Tablet.open(whole.device, NODES[0]);
    await withDevices(({ device }) => tablet.walks(STEPS, device));
  }, WHOLE);
});
