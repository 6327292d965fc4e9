// The README's tour through the sample, with nothing but what the start prints. tests/system/tour.rs takes its last step, at the portal.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { Tablet } from "../invigilator/tablet.mjs";
import { withDevices } from "../drivers/page.mjs";
import { Person } from "../drivers/person.mjs";
import { Desk } from "./desk.mjs";
import { LINKS, eventually, local, path } from "./system.mjs";

const WELCOME = readFileSync(path("system.log"), "utf8");
const [WINTER, RUNNING, ESSAY] = ["Teacher Eligibility Test, winter", "Teaching Aptitude Test", "Head Teachers' Essay Exam"];
const printed = (pattern) => WELCOME.match(pattern).slice(1);

async function lookAround(officer) {
  assert.doesNotMatch(WELCOME, /\b(batch|roster|node|cluster)/iu);
  for (const section of ["Today", "Candidates", "Exams"]) {
    await officer.go(section);
    assert.doesNotMatch(await officer.page.locator("body").innerText(), /batch|roster/iu);
  }
  for (const title of [WINTER, RUNNING, ESSAY]) await officer.sees(title);
}

async function prepare(officer) {
  await officer.go("Exams", WINTER, "Draw seats…");
  await officer.press("Show the draw");
  await officer.follow("Draw 60 seats");
  await officer.follow("Print admit cards…");
  await officer.fill({ "Files of access codes": path("exam-codes.csv") });
  await officer.press("Show the cards");
  await officer.sees("Station Road School", ".card");
}

async function sitAndInvigilate(device) {
  const [[url], [candidate, code]] = [printed(/mumbai-1 +(http\S+)/u), printed(/^ +mumbai +(\d+) +(\S+)/mu)];
  const person = await Person.at(await device(), { candidate, code, url });
  await person.until("item");
  const [node, hallCode] = printed(/(http\S+)\/hall +(\S+)/u);
  const tablet = await Tablet.open(device, node);
  await tablet.signIn("Meera", hallCode);
  await tablet.seat(person);
  await tablet.page.close();
  return person;
}

async function cutTheLine(officer, person) {
  const problem = officer.page.locator(".problems h3", { hasText: "Mumbai" }).first();
  await local("wan", "cut", "mumbai");
  await person.answers();
  await person.until("receipt");
  await officer.go("Today");
  await problem.waitFor();
  await officer.picture("today");
  await local("wan", "heal", "mumbai");
  await problem.waitFor({ state: "detached" });
  await eventually(async () => {
    const attempts = (await local("ctl", "--json", "--token-file", path("controller.token"), "attempt", "list", 1)).trim().split("\n").map((line) => JSON.parse(line));
    assert.ok(attempts.find(({ candidate }) => candidate === Number(person.candidate)).submission);
  });
}

async function mark([first, second]) {
  await first.go("Exams", ESSAY, /^Marking$/u, "Mark answers");
  for (let left = 3; left > 0; left -= 1) {
    // The first marker gave a mark for each sentence, so no moderator is needed.
    const sentences = (await first.page.getByText("I would give the pupil").innerText()).split(". ");
    await first.page.locator("[name=marks]:focus").fill(String(sentences.length));
    await Promise.all([first.page.waitForEvent("load"), first.page.keyboard.press("Enter")]);
  }
  await first.go("Exams", ESSAY, /^Marking$/u, "Question analysis");
  await first.follow("Correct…", "tr[data-state=look]:has-text('capital of Maharashtra')");
  await first.sees("Which city is the capital of Maharashtra?", "#question");
  await first.press(/^B$/u, "#question");
  await first.press("Show who gains and loses");
  await first.follow("Ask a second officer");
  await second.approve("key");
}

async function publish([first, second]) {
  const giveCode = async (officer, name) => officer.fill({ "The six digits": (await local("console")).match(`code of ${name} +(\\d+)`)[1] });
  await first.go("Exams", ESSAY, "Publish…");
  await first.fill({ "Final result": true });
  await first.press("Show what would be published");
  await first.sees("Publication 1: Final result");
  await giveCode(first, "Controller");
  await first.follow("Ask a second officer");
  await second.follow("Decide…");
  await giveCode(second, "Secretary");
  await second.follow("Approve");
  await second.sees("Publication 1: Final result", "#publications");
}

test("a newcomer prepares, sits, marks and publishes the sample's exams", () => withDevices(async ({ device }) => {
  const officers = await Promise.all(LINKS.slice(0, 2).map((link) => Desk.open(device, link)));
  await lookAround(officers[0]);
  await prepare(officers[0]);
  await cutTheLine(officers[0], await sitAndInvigilate(device));
  await mark(officers);
  await publish(officers);
}));
