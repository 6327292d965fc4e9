// What Mumbai's hall writes down in an exam of results.mjs, and what the officers do about it. The hall acts by the node's API.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { MARKUP } from "./desk.mjs";
import { avoidMidnight, ctl, eventually, nodeOf } from "./system.mjs";

const STORY = `पहिल्या तासात त्यांच्या बाकाखाली मोबाईल सापडला. ${MARKUP}\n${"I saw the phone light up under the desk, and called the centre head. ".repeat(12)}The end.`;

async function post(address, body, token) {
  const headers = { "Content-Type": "application/json", ...(token && { Authorization: `Bearer ${token}` }) };
  const response = await fetch(`${nodeOf("Mumbai")}/hall/${address}?id=${randomBytes(6).toString("hex")}`, { method: "POST", headers, body: JSON.stringify(body) });
  const text = await response.text();
  assert.ok(response.ok, `${address}: ${text}`);
  return text && JSON.parse(text);
}

const signIn = (code) => post("sign-in", { name: "Meera Kale", code });
const todaysCode = async () => (await ctl("hall", "sheet", "--district", "Mumbai", "--day", "today"))[0].code;

/** Before anybody begins. Every fifth candidate sits in Mumbai. The tenth gets another medium, which the result must follow. */
export async function inTheHall({ people, sitting }) {
  const { token } = await eventually(async () => signIn(await todaysCode()));
  const record = (places, act) => post("api/record", { sitting, candidates: places.map((place) => people[place].number), ...act }, token);
  await eventually(() => record([0, 5, 10, 15, 20, 25], { act: "present" }));
  await record([30], { act: "absent" });
  await eventually(() => post("api/correct", { sitting, candidate: people[10].number, medium: "ur", seat: "B7" }, token));
  people[10].medium = "ur";
  const report = { found: "A phone, switched on", statement: "I forgot that it was there.", witnesses: ["S. Patil, centre head", `R. Shaikh ${MARKUP}`] };
  await record([25], { act: "incident", kind: "conduct", text: STORY, report });
  await record([15], { act: "incident", kind: "conduct", text: "A scrap of paper", report: { witnesses: [] } });
  await record([5], { act: "incident", kind: "illness", text: "Felt faint, and rested for ten minutes." });
  await record([0, 5, 10, 15, 20, 25], { act: "incident", kind: "power", text: "No power for four minutes." });
  await record([20], { act: "incident", kind: "computer" });
}

async function theList([first, second], { people }) {
  await first.go("Today");
  await first.sees("Unfair means: 2 · Illness: 1 · Power cut: 1");
  await first.look("cases-today");
  await first.follow("See 4 cases");
  await first.sees("The end.");
  await first.look("cases");
  assert.ok(await first.page.getByLabel("Withhold the result").isEnabled(), "an order need not wait for the closing");
  await first.fill({ Illness: true, "Power cut": true, "A resit": true });
  await first.follow("Go on");
  const numbers = [0, 5, 10, 15, 20, 25].map((place) => people[place].number).join(" ");
  assert.equal(await first.page.locator("textarea[name=candidates]").inputValue(), numbers);
  await first.look("cases-resit");
  await first.page.goto("/cases");
  await first.fill({ Illness: true, Nothing: true, Reason: `Finished in time ${MARKUP}` });
  await first.follow("Go on");
  await first.sees("3 open cases");
  await first.follow(`Unfair means: ${people[15].name}`);
  await first.fill({ Nothing: true, Reason: "It was the admit card" });
  await first.follow("Go on");
  await first.sees("Unfair means: open");
  await second.approve("a report of unfair means", "cases-request");
  await first.page.reload();
  await first.sees("The board's decision: Nothing follows");
}

async function theDoor(officer, { people, sitting }) {
  await officer.page.goto(`/sittings/${sitting}`);
  await officer.sees("2 began without being marked present");
  await officer.look("cases-sitting");
  await officer.follow("Attendance and changes of details");
  for (const text of ["Began, although marked absent", "Began without a mark", "Medium ur instead of mr; seat B7"]) await officer.sees(text);
  await officer.look("cases-attendance");
  assert.match(readFileSync(await officer.download("Everybody's attendance"), "utf8"), /^\uFEFFnumber,.*absent,yes,"began, although marked absent"/su);
  await officer.follow(people[10].name);
  await officer.sees("Medium ur instead of mr");
  await officer.look("cases-candidate");
}

async function aNewCode(officer, { sitting }) {
  await avoidMidnight();
  const leaked = await todaysCode();
  await officer.page.goto(`/sittings/${sitting}/halls?district=Mumbai`);
  await officer.look("cases-halls");
  await officer.follow("Replace…");
  await officer.fill({ Day: "", Reason: "It was on the door" });
  await officer.press("Replace the code");
  await officer.sees("The code is replaced");
  await officer.look("cases-code");
  await eventually(() => assert.rejects(signIn(leaked)));
  await eventually(async () => signIn(await officer.page.locator(".secret").innerText()));
}

export async function beforeTheClosing(officers, exam) {
  await theList(officers, exam);
  await theDoor(officers[0], exam);
  await aNewCode(officers[0], exam);
}

/** It stops at the preview: results.mjs gives the orders. */
export async function afterTheClosing([officer], { name, people }) {
  await officer.page.goto(`/exams/${name}`);
  await officer.follow("Open cases");
  await officer.follow(`Unfair means: ${people[25].name}`);
  for (const text of ["The end.", "I forgot that it was there.", "S. Patil, centre head"]) await officer.sees(text);
  await officer.look("cases-report");
  assert.equal((await officer.page.pdf({ format: "A4" })).toString("latin1").match(/\/Type \/Page\b/gu).length, 1);
  await officer.fill({ "Withhold the result": true });
  await officer.follow("Go on");
  await officer.press("Show what would change");
  await officer.sees("Withhold: 1 candidate");
  await officer.sees("This order decides the case");
  await officer.look("cases-withhold");
}

export async function afterTheOrders([officer], { name }) {
  await officer.page.goto(`/exams/${name}/cases?all=true`);
  await officer.sees("Withheld", ".cases");
  await officer.look("cases-decided");
}
