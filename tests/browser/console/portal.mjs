// Officers put publications on a real portal, an expert answers the objections that come back, and the key is corrected by those answers.
// The exam is that of tests/src/portal/sample.rs, with a provisional key that is published and not scheduled. Candidates act by the portal's API.
//
// PARIKSHA_PORTAL          the portal's address
// PARIKSHA_SILENT_PORTAL   an address of the test's at which nothing listens
// PARIKSHA_CODES           the access codes of the exam `tet`
// PARIKSHA_OBJECTIONS      how many objections the exam `large` has
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { setting, withDevices } from "../drivers/page.mjs";
import { MARKUP, findings } from "./desk.mjs";
import { addBeforeOfficers, firstOfficers, giveCode } from "./people.mjs";
import { eventually, inIndia } from "./system.mjs";

const [PORTAL, SILENT] = [setting("PARIKSHA_PORTAL"), setting("PARIKSHA_SILENT_PORTAL")];
const [HOUR, DAY] = [3_600_000, 86_400_000];
const HOSTILE = `Line one ${MARKUP}\n</textarea><script>throw 1</script>`;
const URDU = "کتاب کے مطابق گوداوری سب سے لمبا دریا ہے۔";
/** It begins like a PDF, and a browser that sniffed would take it for a page. */
const EVIDENCE = "<html><script>throw 1</script>%PDF-1.4";
const UPHELD = `Godavari is right.\n${MARKUP}`;

const [HEADER, ...ROWS] = readFileSync(setting("PARIKSHA_CODES"), "utf8").trim().split(/\r?\n/u).map((line) => line.split(","));
const codes = new Map(ROWS.map((row) => [Number(row[0]), row[HEADER.indexOf("access_code")]]));

function asCandidate(number, address, request = {}) {
  const headers = { "Content-Type": "application/json", Authorization: `Candidate ${number} ${codes.get(number).replaceAll(/[- ]/gu, "")}` };
  return fetch(`${PORTAL}/api/v1/me${address}`, { ...request, headers });
}

async function json(request) {
  const response = await request;
  assert.ok(response.ok, `${response.status} ${await response.clone().text()}`);
  return response.json();
}

const board = () => json(fetch(`${PORTAL}/api/v1/board`));
const examOf = async (number) => (await json(asCandidate(number, "")))[0];
const object = (number, place, objection) =>
  json(asCandidate(number, `/tet/objections/${place}`, { method: "PUT", body: JSON.stringify({ ground: "wrong-key", evidence: "none", ...objection }) }));

async function thePortals(officer) {
  await officer.go("Machines", "Portals");
  await officer.sees("Has everything", "#portals");
  await officer.sees("publication 1 (Provisional key) is not on the portal");
  await officer.press("Invite a portal…");
  await officer.fill({ Address: SILENT });
  await officer.press("Make the invitation");
  await officer.sees("Keep it secret");
  const invitation = await officer.page.locator("code.whole").innerText();
  // The list has changed by itself, and the invitation has stayed.
  await officer.sees("Does not answer", "#portals");
  await officer.sees(invitation);
  await officer.look("portal-invited");
  await officer.press("Remove a portal…");
  await officer.fill({ "Portal to remove": SILENT });
  await officer.follow("Remove the portal");
  await officer.sees(`${SILENT} is removed`);
  assert.ok(!(await officer.page.content()).includes(invitation));
  assert.equal(await officer.page.locator("#portals li").count(), 1);
}

async function theNotices(officer) {
  await officer.press("Post the notice");
  await officer.sees(/notice.*empty/iu, "[role=alert]");
  await officer.fill({ "In Marathi": "उत्तरसूची उद्या प्रसिद्ध होईल.", "In English": HOSTILE, "In Urdu": URDU });
  await officer.follow("Post the notice");
  await eventually(async () => assert.equal((await board()).notices[0].text.en, HOSTILE));
  await officer.look("portal");
  assert.ok((await officer.page.locator("#bar").boundingBox()).height < 60, "an officer's menu has one line");
  await officer.follow("Remove this notice");
  await eventually(async () => assert.deepEqual((await board()).notices, []));
}

async function theBoardsDetails(officer) {
  await officer.go("Exams", "The board's details");
  await officer.fill({ Telephone: "" });
  await officer.follow("Save the details");
  await officer.page.goto("/exams/tet/publications/1/schedule");
  await officer.sees("Candidates need the board's telephone.");
  await officer.follow("Enter the board's details");
  await officer.fill({ Telephone: "ask at the office", "In Urdu": URDU });
  await officer.press("Save the details");
  await officer.sees("cannot dial", "[role=alert]");
  await officer.fill({ Telephone: "1800 000 000" });
  await officer.follow("Save the details");
  await officer.look("board");
  await eventually(async () => {
    const { telephone, privacy } = (await board()).contact;
    assert.deepEqual([telephone, Object.keys(privacy)], ["1800 000 000", ["en", "mr", "ur"]]);
  });
}

/** First for tomorrow, then at once, and then with more time to object. */
async function theSchedule(officer) {
  const within = "#publication-1";
  await officer.page.goto("/exams/tet/publications");
  await officer.sees("Not on the portal", within);
  await officer.follow("Put it on the portal…", "#unscheduled");
  await officer.fill({ "At a time": true, "Goes live at": inIndia(Date.now() + DAY), Deadline: inIndia(Date.now() + 3 * DAY) });
  await officer.look("schedule");
  await officer.follow(/^Put it on the portal$/u);
  await officer.follow("All publications");
  await officer.sees("Goes live on", within);
  await officer.sees("Has it", within);
  assert.equal((await asCandidate(1, "")).status, 401);

  await officer.follow("Change the times…");
  await officer.fill({ Now: true });
  await officer.follow(/^Put it on the portal$/u);
  await officer.follow("All publications");
  await officer.sees("Live since", within);
  await eventually(async () => assert.equal((await examOf(1)).objecting, "open"));

  const later = inIndia(Date.now() + 5 * DAY);
  await officer.follow("Extend the deadline…");
  await officer.fill({ Deadline: inIndia(Date.now() + HOUR) });
  await officer.press("Set the deadline");
  await officer.sees("can only move to a later one", "[role=alert]");
  await officer.fill({ Deadline: later });
  await officer.follow("Set the deadline");
  await officer.follow("All publications");
  await eventually(async () => assert.equal(inIndia((await examOf(1)).publication.objections_until), later));
}

async function candidatesObject(officer) {
  const [godavari, evidence] = [{ choice: 1 }, { file: Buffer.from(EVIDENCE).toString("base64") }];
  await object(1, "1/3", { proposed: godavari, text: HOSTILE, evidence });
  await object(2, "1/3", { proposed: godavari, text: URDU });
  await object(3, "1/3", { proposed: godavari, text: `The textbook says so. ${"w".repeat(300)}` });
  for (const number of [2, 4]) await object(number, "1/7", { ground: "translation", text: URDU });
  await object(4, "1/1", { proposed: { choice: 2 }, text: "हिवाळ्यात नागपूर असते." });
  // The officer has not loaded the page again.
  await officer.sees("6 objections", "#publication-1");
}

async function theTexts(expert) {
  const texts = expert.page.locator("#texts .written");
  assert.equal(await texts.first().innerText(), HOSTILE);
  assert.equal(await texts.filter({ hasText: URDU }).evaluate((text) => getComputedStyle(text).direction), "rtl");
  const saved = await expert.download("Download the evidence");
  assert.match(saved, /evidence-[0-9a-f]{12}\.pdf$/u);
  assert.equal(readFileSync(saved, "utf8"), EVIDENCE);
  const headers = (await expert.page.request.get(await expert.page.getByText("Download the evidence").getAttribute("href"))).headers();
  const [disposition] = headers["content-disposition"].split(";");
  assert.deepEqual([headers["content-type"], headers["x-content-type-options"], disposition], ["application/octet-stream", "nosniff", "attachment"]);
  await expert.follow("Urdu", "#texts");
  assert.deepEqual(await texts.allInnerTexts(), [URDU]);
  await expert.follow("All mediums", "#texts");
}

async function theExpertAnswers(expert) {
  // The account was suspended until the officers confirmed it, and a refresh in that moment leaves a refusal on the screen.
  await expert.page.goto("/");
  await expert.go("Exams", "Teacher", /^Objections$/u);
  await expert.look("objections");
  await expert.follow("See the questions");
  await expert.sees("Published key: ");
  assert.deepEqual(await expert.page.locator("tbody a").allInnerTexts(), [3, 7, 1].map((item) => `Question ${item} of paper 1v1`));
  await expert.sees("5 gave", "#question-1v1-3");
  await expert.follow("Answer the next question");
  for (const words of ["longest river", "सर्वात लांब नदी", "سب سے لمبا دریا"]) await expert.sees(words, ".wordings");
  await theTexts(expert);
  await expert.fill({ "Another answer is right": true, "Right answer": "B", "What all who": UPHELD });
  await expert.press("Save and next");
  await expert.sees("already has that", "[role=alert]");
  await expert.fill({ "Right answer": "A" });
  await expert.look("objected-question");
  await expert.follow("Save and next");

  await expert.sees("Question 7 of paper 1v1", "header");
  await expert.fill({ "The question counts for nobody": true, "Only some mediums": true, "What all who": "The Urdu words differ." });
  await expert.press("Save and next");
  await expert.sees("Tick at least one medium", "[role=alert]");
  await expert.fill({ Urdu: true });
  await expert.follow("Save and next");

  await expert.fill({ "No, the key stands": true, "What all who": "The capital is Mumbai." });
  await expert.follow("Save the answer");
  await expert.sees("All are answered");
  await expert.sees("lacks 2 accepted answers");
  assert.equal(await expert.page.getByText("Make the key correction").count(), 0);
  for (const address of ["/exams/tet/objections?candidate=1", "/exams/tet/objections/1/results"]) {
    assert.equal((await expert.page.request.get(address)).status(), 403, address);
  }
}

/** The officer confirms only what they have seen. */
async function theCorrection([first, second], expert) {
  await first.page.goto("/exams/tet/publications");
  await first.follow("6 objections");
  await first.press("Make the key correction…");
  await first.sees("Godavari", ".result");
  await expert.follow("Question 7 of");
  await expert.fill({ "Everybody gets its marks": true });
  await expert.look("answered-question");
  await expert.follow("Save the answer");
  await first.press("Ask a second officer");
  await first.sees("An answer was changed", "[role=alert]");
  await first.page.reload();
  await first.press("Make the key correction…");
  await first.sees("only in Urdu", ".result");
  await first.sees("5 gain, 0 lose");
  await first.look("objections-correction");
  await first.follow("Ask a second officer");
  await second.approve("1v1");
  await second.sees("The key is corrected");
  await first.page.reload();
  await first.sees("The key has it", "#question-1v1-3");
  assert.equal(await first.page.getByText("Make the key correction").count(), 0);
}

/** It is no matter for the expert, and its file has not come. */
async function aDisputedAnswer(officer) {
  const evidence = { promised: { blake3: "0".repeat(64), kind: "jpeg", bytes: 250_000 } };
  await object(5, "1/3", { ground: "not-my-answer", proposed: { choice: 2 }, text: HOSTILE, evidence });
  await officer.page.goto("/exams/tet/publications");
  await officer.follow("7 objections");
  await officer.sees("Published key: ");
  await officer.look("objections-with-sheets");
  await officer.follow("Objections to answer sheets");
  assert.match(await officer.page.locator(".objection").innerText(), /sheet has: .*Godavari.*they gave: .*Krishna.*has not reached the portal/su);
  await officer.press("Answer…");
  await officer.fill({ "No, nothing changes": true, "What the candidate reads": "Your receipt matches your sheet." });
  await officer.look("objections-to-sheets");
  await officer.follow("Save the answer");
  await officer.sees("All are answered");
}

async function publish([first, second], stage) {
  await first.page.goto("/exams/tet/publications");
  await first.fill({ [stage]: true, Note: "After the objections" });
  await first.press("Show what would be published");
  await giveCode(first);
  await first.follow("Ask a second officer");
  await second.follow("Decide…");
  await giveCode(second);
  await second.follow("Approve");
}

async function theResult(officers) {
  const [first] = officers;
  await publish(officers, "Final result");
  await first.follow("Put it on the portal…", "#unscheduled");
  await first.fill({ Now: true, "Yes, until": true, Deadline: inIndia(Date.now() + DAY) });
  await first.press(/^Put it on the portal$/u);
  await first.sees("Publication 1 takes no more objections");
  await first.follow("See whether the portal has it");
  await first.sees("Has it", "#publication-2");
  await first.sees("A later publication has followed it", "#publication-1");
  const { result, objections } = await eventually(async () => {
    const exam = await examOf(1);
    assert.ok(exam.result);
    return exam;
  });
  assert.deepEqual([result.status, objections[0].answer], ["qualified", { text: UPHELD, is_accepted: true }]);

  await object(4, "2/0", { ground: "marks", text: HOSTILE });
  await object(5, "2/0", { ground: "details", text: "My name is Ila Joshi-Kale." });
  await first.follow("2 objections", "#publication-2");
  await first.follow("The result, and how it came about", "#objection-2-4");
  await first.sees("Ravi More: Not qualified");
  await first.page.goBack();
  await first.press("Answer…", "#objection-2-4");
  await first.fill({ "No, nothing changes": true, "What the candidate reads": HOSTILE });
  await first.follow("Save the answer", "#objection-2-4");
  assert.deepEqual(await first.page.locator(".objection").evaluateAll((rows) => rows.map(({ id }) => id)), ["objection-2-5", "objection-2-4"]);
  await first.press("Answer…");
  await first.look("objections-to-results");
  await eventually(async () => assert.deepEqual((await examOf(4)).objections[0].answer, { text: HOSTILE, is_accepted: false }));
}

/** Their only exam is closed. */
async function aLostCard(officer) {
  for (const number of [1, 4]) {
    await officer.page.goto(`/candidates/${number}`);
    await officer.press("Give a new code…");
    await officer.press("Make a new code");
    const code = await officer.page.locator("code.secret").innerText();
    await eventually(async () => assert.equal((await asCandidate(number, "")).status, 401));
    codes.set(number, code);
    await eventually(() => examOf(number));
  }
  await officer.follow("Their objections");
  assert.equal(await officer.page.locator(".objection").count(), 3);
  await officer.look("objections-of-candidate");
  await officer.fill({ "One candidate": 77 });
  await officer.follow(/^Find$/u, "#page");
  await officer.sees("no objection from candidate 77");
}

async function aCorrectionThatWaits(officers) {
  const [first, second] = officers;
  await first.page.goto("/exams/tet/orders");
  await first.fill({ Disqualify: true, "Candidate numbers": 3, Reason: "Impersonation" });
  await first.press("Show what would change");
  await first.follow("Ask a second officer");
  await second.approve("tet");
  await second.go("Today");
  await second.sees("result of tet has changed since it was published", ".problems");
  await second.look("today-revision");
  await second.page.goto("/exams/tet");
  await second.look("exam-revision");
  await second.sees("Publish a revised result");
  await publish(officers, "Revised result");
  await first.sees("still passes the check", "#unscheduled .bad");
  await second.look("publications-on-portal");
  await second.go("Today");
  await second.sees("revised result of tet is not on the portal", ".problems");
  await second.go("Machines", "Portals");
  await second.sees("publication 3 (Revised result) is not on the portal", ".note.bad");
  await second.follow("Put it on the portal…");
  await second.fill({ Now: true, No$: true });
  await second.press(/^Put it on the portal$/u);
  await first.sees("Has it", "#publication-3");
  assert.equal(await first.page.locator("#unscheduled .note").count(), 0);
}

async function manyObjections(expert) {
  const texts = expert.page.locator("#texts .written");
  await expert.page.goto("/exams/large/objections/1/questions");
  await expert.sees(Number(setting("PARIKSHA_OBJECTIONS")).toLocaleString("en-IN"), ".counts");
  await expert.look("objected-questions");
  await expert.follow("Answer the next question");
  await expert.sees("1 to 100 of 120");
  assert.equal(await texts.count(), 100);
  await expert.follow("Next page");
  assert.equal(await texts.count(), 20);
  await expert.look("objected-question-page-2");
  await expert.fill({ "No, the key stands": true, "What all who": "It flows north." });
  await expert.follow("Save and next");
  await expert.sees("Question 2 of paper 2v1", "header");
}

test("objections come back from the portal, are answered once, and correct the key", () => withDevices(async ({ device }) => {
  const expert = await addBeforeOfficers(device, `content 1 ${MARKUP}`, "content");
  const officers = await firstOfficers(device);
  const [first, second] = officers;
  await thePortals(first);
  await theNotices(first);
  await theBoardsDetails(first);
  await theSchedule(first);
  await candidatesObject(first);
  await theExpertAnswers(expert);
  await theCorrection(officers, expert);
  await aDisputedAnswer(first);
  await theResult(officers);
  await aLostCard(second);
  await manyObjections(expert);
  await aCorrectionThatWaits(officers);
}));

test("every page passes axe, shows markup as text, and fits a phone", () => {
  assert.deepEqual([...findings].filter(([, found]) => found.length > 0), []);
});
