// A programme's story. Officers approve it and its certificate once. Its manager imports the list, and holds two rounds in two districts,
// one of them behind a cut line. A teacher moves between the rounds, a trainer sees her own group, and a teacher opens her certificate.
// The institute's own system then holds a third round.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { go, isAtDistrict, question, setting, telling } from "../drivers/page.mjs";
import { Person } from "../drivers/person.mjs";
import { slipsOf } from "./class.mjs";
import { OwnSystem, generatesClient } from "./connect.mjs";
import { Examiner, begins, questions } from "./examiner.mjs";
import { activate } from "./people.mjs";
import { Candidate, avoidMidnight, ctl, eventually, file, local } from "./system.mjs";

/** The presses and fields from the first sign-in to a planned round, and from a round's page to the next round. */
const [FIRST_ROUND_MAX, NEXT_ROUND_MAX] = [15, 5];
const TITLE = "Early numeracy";
const CERTIFICATE = "Teaching early numeracy";
export const MANAGER = "Farid Khan";
const TRAINERS = { Mumbai: "Lata More", Pune: "Imran Sayyed" };
const [ASHA, MOVER, SANA] = ["Asha Kamble", "Vijay Kale", "Sana Shaikh"];

/** Everybody but the teacher who moves stays in one district. */
function list(moversDistrict) {
  const people = [[ASHA, "Mumbai"], [MOVER, moversDistrict], [SANA, "Pune"]];
  const rows = people.map(([name, district], index) => `MH${index + 1},${name},${district},${TRAINERS[district]},Morning`);
  return file(`teachers-${moversDistrict}.csv`, ["ID,Name,District,Trainer,Batch", ...rows]);
}

export async function officersApprove(device, first, second) {
  await first.page.goto("/programmes");
  await first.fill({ Title: TITLE, Managers: MANAGER });
  await first.follow("Ask a second officer");
  await second.approve(TITLE);
  await second.press("Show the invitation");
  await (await activate(device, MANAGER, await second.page.locator(".secret").innerText())).page.context().close();
  await second.follow(TITLE);
  await second.follow("Certificates");
  await second.fill({ "What people have completed": CERTIFICATE, Hours: 30 });
  await second.press("Show what would change");
  await second.sees("has at least 70 % in round 2");
  await second.follow("Ask a second officer");
  await first.approve("the rule for the certificates", "certificate-rule");
}

async function imports(manager, moversDistrict, preview) {
  await manager.fill({ "File with one person": list(moversDistrict) });
  await manager.sees(preview);
  await manager.look(`programme-list-${moversDistrict}`);
  await manager.follow("Import the list");
}

/** The form is open. A real round would keep the proposed day, but the story cannot wait for that. */
async function plans(manager) {
  await manager.fill({ Start: "true" });
  await manager.press("Check the round");
  await manager.sees("Plan the round");
  await manager.look("round-new");
  await manager.follow("Plan the round");
  await manager.sees("Print the slips");
  await manager.sees("2 tests");
}

/** Returns the slips by their teachers' names, and goes back to the round. */
async function printsSlips(manager) {
  await manager.follow("Print the slips");
  const slips = await slipsOf(manager);
  await manager.follow("Go to the round");
  return Object.fromEntries(slips.map((slip) => [slip.name, slip]));
}

/** Waits until the teacher's exam server has a test for her besides `earlier`, and returns its sitting. */
async function sittingOf({ address, candidate, code }, earlier = []) {
  return eventually(async () => {
    const [sitting] = (await new Candidate(address, candidate, code).startable()).filter((one) => !earlier.includes(one));
    assert.ok(sitting);
    return sitting;
  });
}

/** Returns what makes her answer, one of two right, and hand in. */
async function beginsInBrowser(device, slip) {
  const person = await Person.on(await (await device()).newPage(), { ...slip, url: slip.address });
  await telling(person.page, () => person.until("item"));
  return () => telling(person.page, async () => {
    for (const place of [0, 1]) {
      if (place > 0) await go(person.page, "next");
      await question(person.page).getByRole("radio", { name: /Practice|Bell/u }).check();
      await isAtDistrict(person.page);
    }
    await person.until("receipt");
    await person.context.close();
  });
}

/** Mumbai's marks come while Pune's line is cut. Returns the round's sittings. */
async function firstRoundIsSat(device, manager, slips) {
  const [mumbai, pune] = [await sittingOf(slips[ASHA]), await sittingOf(slips[SANA])];
  const handIns = [await beginsInBrowser(device, slips[SANA]), await begins(slips[ASHA], mumbai, [1, 2]), await begins(slips[MOVER], mumbai, [2, 2])];
  await local("wan", "cut", "pune");
  for (const handIn of handIns) await handIn();
  await manager.sees("Marks are shown in 1 of 2 tests");
  await manager.sees("Pune", "#needs");
  assert.equal(await manager.page.locator("#move, #cancel").count(), 0, "all its tests have opened");
  await manager.look("round");
  const round = manager.page.url();
  await manager.follow(TRAINERS.Pune, "#groups");
  await manager.sees(`${TITLE} holds it in Pune`);
  await manager.sees("pune-1", "#waiting");
  await manager.sees("these names may be out of date", "#who-sits");
  await manager.look("test-waiting");
  await manager.page.goto(round);
  await local("wan", "heal", "pune");
  await manager.sees("Marks are shown in 2 of 2 tests");
  return [mumbai, pune];
}

async function trainerSeesHerOwn(device, manager) {
  await manager.follow("Get the invitations");
  await manager.press("Make the file");
  const invitations = readFileSync(await manager.download("Download it"), "utf8").split("\n");
  const [, , invitation] = invitations.find((line) => line.includes(TRAINERS.Pune)).split(",");
  await (await activate(device, TRAINERS.Pune, invitation)).page.context().close();
  const trainer = await Examiner.signsIn(device, TRAINERS.Pune);
  await trainer.sees("Morning, Pune");
  await trainer.look("programme-of-trainer");
  let pages = "";
  await trainer.opensEveryLink("/", (html) => { pages += html; });
  assert.ok(pages.includes(SANA) && pages.includes(MOVER) && !pages.includes(ASHA), "she sees only her own teachers");
  await trainer.page.context().close();
}

async function opensHerCertificate(device, { candidate, code }) {
  const page = await (await device()).newPage();
  await telling(page, async () => {
    await eventually(async () => {
      await page.goto(setting("PARIKSHA_PORTAL"));
      await page.evaluate(() => sessionStorage.clear());
      await page.reload();
      await page.locator("[data-do=language-en]").click();
      assert.ok(!(await page.locator("body").innerText()).includes(TITLE), "tests are in no public list");
      await page.fill("#candidate", String(candidate));
      await page.fill("#code", code);
      await page.locator("button[type=submit]").click();
      await page.locator("[data-do=exam]").first().waitFor();
      assert.equal(await page.locator("[data-do=completion]").count(), 1);
    });
    const tests = page.locator("[data-do=exam]");
    assert.match(await tests.filter({ hasNotText: "post-test" }).locator(".out-of").innerText(), /^0\D+2/u);
    assert.match(await tests.filter({ hasText: "post-test" }).locator(".out-of").innerText(), /^2\D+2/u);
    await page.locator("[data-do=completion]").click();
    const printed = await page.locator(".certificate").innerText();
    for (const words of [MOVER, CERTIFICATE, "30"]) assert.ok(printed.includes(words), printed);
    assert.doesNotMatch(printed, /qualified/iu);
  });
}

/** Whatever the teacher's device sends afterwards is a late answer. */
async function invigilatorHandsIn({ node, candidate }, sitting, code) {
  const post = async (address, body, token) => {
    const headers = { "Content-Type": "application/json", ...(token && { Authorization: `Bearer ${token}` }) };
    const response = await fetch(new URL(address, node), { method: "POST", headers, body: JSON.stringify(body) });
    const answer = await response.json();
    assert.ok(response.ok, JSON.stringify(answer));
    return answer;
  };
  const { token } = await post("/hall/sign-in", { name: TRAINERS.Mumbai, code });
  await post("/hall/api/hand-in", { sitting, candidate: Number(candidate) }, token);
}

/** Asha enters by the script's link alone. Returns the device of the teacher who has moved back to her district. */
async function thirdRoundIsSat(device, system, slips, earlier) {
  assert.equal(await system.script("people", list("Mumbai")), "3");
  await avoidMidnight();
  assert.equal(await system.script("plan", "now"), "3");
  const [mumbai, pune] = [await sittingOf(slips[ASHA], earlier), await sittingOf(slips[SANA], earlier)];
  await (await beginsInBrowser(device, { address: await system.script("link", "3", "MH1") }))();
  await (await begins(slips[SANA], pune, [2, 2]))();
  const mover = new Candidate(slips[ASHA].address, slips[MOVER].candidate, slips[MOVER].code);
  await mover.begin(mumbai, [{ choice: 1 }, { choice: 1 }]);
  const { groups } = await system.asManager("round", "slips", system.programme, 3);
  await invigilatorHandsIn(mover, mumbai, groups.find(({ district }) => district === "Mumbai").sheets[0].code);
  return mover;
}

async function ownSystemFollows(device, slips, earlier) {
  await generatesClient();
  const [{ name: programme }] = await ctl("programme", "list");
  const system = await OwnSystem.connects(programme, MANAGER);
  const mover = await thirdRoundIsSat(device, system, slips, earlier);
  const first = await system.copies({ MH1: ["1/2", "2/2", "1/2"], MH2: ["0/2", "2/2", "2/2"], MH3: ["1/2", "1/2", "0/2"] });
  assert.deepEqual(first.certificates.map(({ id }) => id), ["MH1", "MH2"]);

  // The ruling makes the second option right in all six tests, and gives Sana her certificate. The late answer chooses it too.
  const { paper, item } = (await system.asManager("round", "questions", programme)).questions.find((one) => one.question.startsWith("Who leads"));
  await system.asManager("paper", "key", "correct", paper, file("key.csv", ["item,key", `${item},B`]), "--yes");
  // His exam server refuses an answer after the hand-in, but keeps it for the manager's decision.
  const late = { item, seq: 9, response: { choice: 2 }, marked: false };
  await assert.rejects(mover.call("attempt/responses", { responses: [late] }), /problem:submitted/u);
  const ruled = { MH1: ["2/2", "1/2", "2/2"], MH3: ["2/2", "2/2", "1/2"] };
  const { marks } = await system.copies({ ...ruled, MH2: ["1/2", "1/2", "held-back"] });

  await system.asManager("test", "decide", marks.find(({ status }) => status === "held-back").test, "--count", "--despite-warning");
  await eventually(async () => assert.equal((await system.asManager("programme", "certificates", "show", programme)).counts.valid, 3));
  const last = await system.copies({ ...ruled, MH2: ["1/2", "1/2", "2/2"] });
  assert.deepEqual(last.certificates.map(({ id }) => id), ["MH1", "MH2", "MH3"]);
}

export async function holdsRounds(device) {
  const manager = await Examiner.signsIn(device, MANAGER);
  await manager.follow("Import the list…");
  await imports(manager, "Mumbai", "3 added");
  await manager.follow("Plan a round…");
  await manager.fill({ "Questions from": "A new file", "File of": file("numeracy.csv", questions("numeracy")) });
  await plans(manager);
  manager.counts("from the first sign-in to a planned round", FIRST_ROUND_MAX);
  const before = await printsSlips(manager);
  const sittings = await firstRoundIsSat(device, manager, before);

  await manager.page.goto("/");
  await manager.follow("Import the list again…");
  await imports(manager, "Pune", "1 moved");
  manager.actions.length = 0;
  await manager.follow("Next round…");
  await plans(manager);
  manager.counts("the next round", NEXT_ROUND_MAX);
  const after = await printsSlips(manager);
  assert.deepEqual(after[MOVER], { ...before[MOVER], address: before[SANA].address }, "he keeps his slip, and sits in Pune");
  const held = [...sittings];
  for (const [name, choices] of [[ASHA, [1, 1]], [MOVER, [1, 1]], [SANA, [1, 2]]]) {
    held.push(await sittingOf(after[name], sittings));
    await (await begins(after[name], held.at(-1), choices))();
  }
  await manager.sees("Marks are shown in 2 of 2 tests");

  await manager.page.goto("/");
  await manager.look("programme");
  await manager.follow("Report", "main nav");
  assert.match(await manager.page.locator(".report .everybody").innerText(), /83 %\*\s+was 33 %, \+50\s+3 people/u);
  assert.match(await manager.page.locator(".report tr", { hasText: "Pune" }).innerText(), /75 %\*\s+was 25 %, \+50\s+2 people/u);
  await manager.look("programme-report");
  await manager.page.goto("/");
  await manager.follow("Certificates");
  await manager.sees("2 of 3 have a certificate");
  await manager.look("programme-certificates");
  await manager.page.goto("/");
  await trainerSeesHerOwn(device, manager);
  await opensHerCertificate(device, after[MOVER]);
  await ownSystemFollows(device, after, held);
}
