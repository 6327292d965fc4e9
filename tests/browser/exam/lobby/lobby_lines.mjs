// Every line of the lobby at its moment, and the time that the node gives against the time that was promised. Plans its own exams.
import assert from "node:assert/strict";
import { test } from "node:test";
import { DISTRICT, NODE, addressOf, board, fileWith, register } from "../../drivers/hall.mjs";
import { question, telling, withDevices } from "../../drivers/page.mjs";
import { Person } from "../../drivers/person.mjs";
import { eventually, looksOften } from "../../drivers/waiting.mjs";

const MINUTE = 60_000;
const CODE = "7K2M-9QXD-4HTB-6WRC";
/** So far ahead an exam is planned that is to open before the candidate's eyes. It is brought forward once they wait for it. */
const AHEAD_MS = 30 * MINUTE;
/** Each has an exam of their own; with the extra minutes an hour. */
const PEOPLE = { early: 0, punctual: 0, extra: 20, late: 0, lateExtra: 20, last: 0, forgotten: 0, tomorrow: 20 };

const numberOf = (name) => 900_002 + Object.keys(PEOPLE).indexOf(name);
const examOf = (name) => name.toLowerCase();
const codeOf = (name) => `${CODE.slice(0, -1)}${numberOf(name) % 10}`;
const hour = (instant) => new Date(instant + 330 * MINUTE).toISOString().slice(11, 16);
const line = ({ page }, text) => page.locator(".standing", { hasText: text });

async function paperOf(title) {
  const file = fileWith(`${title}.csv`, `key,stem,a,b\nA,${title}?,yes,no\n`);
  return (await board("paper", "import", file, "--title", title)).paper;
}

async function releasedPaper({ name }) {
  const paper = await paperOf(name);
  await board("paper", "release", paper);
  return paper;
}

/** Plans an exam of an hour for somebody who waits in the lobby; gives it as their node tells it. */
async function plan(person, paper, opens, closes) {
  const times = ["--opens", opens, "--closes", closes, "--duration", "60m"];
  const sitting = await board("sitting", "create", "--paper", paper, "--title", "Science", ...times, "--districts", DISTRICT, "--exam", examOf(person.name));
  await line(person, /^(?!Wait: the exam server)/u).waitFor();
  return sitting;
}

/** Plans an exam that is open for so long, and has the person wait for its opening at the instructions. Then it opens. */
async function awaitsOpening(person, paper, openMs, look = () => {}) {
  const opens = Date.now() + AHEAD_MS;
  const { id } = await plan(person, paper, ...[opens, opens + openMs].map((ms) => new Date(ms).toISOString()));
  // An opening after midnight in India names its day.
  await line(person, new RegExp(`^Wait: it opens (at|on .*) ${hour(opens)}\\.`, "u")).waitFor();
  await look();
  await person.until("instructions");
  await person.begins();
  // The centre refuses an opening that has passed on its way there.
  const soon = () => new Date(Date.now() + 3_000).toISOString();
  await eventually("the exam is brought forward", () => board("sitting", "change", String(id), "--move", soon(), "--reason", "All are here"));
}

/** What the node answers to the start that `act` brings about. The exam's clock shows just that. */
async function started({ page }, act) {
  const answer = page.waitForResponse((response) => response.url().includes("/start") && response.ok());
  await act();
  const start = await (await answer).json();
  await question(page).waitFor();
  const [shown, now] = await page.evaluate(async () => {
    // The clock is drawn four times a second.
    await new Promise((resolve) => setTimeout(resolve, 300));
    return [document.querySelector("#timer [role=timer]").textContent, Date.now()];
  });
  const left = shown.split(":").reduce((sum, part) => sum * 60 + Number(part), 0) * 1000;
  assert.ok(Math.abs(now + left - start.deadline) < 10_000, `${shown} until ${hour(start.deadline)}`);
  return start;
}

/** Reads the promise above the button, begins, and has the minutes and the end that were promised. */
async function getsWhatIsPromised(person, promise) {
  await line(person, promise).waitFor();
  await person.until("instructions");
  const read = Date.now() - 3_000;
  const words = await line(person, promise).innerText();
  const { deadline, server_time: begun } = await started(person, () => person.begins());
  const [, minutes, end] = /(\d+) minutes.*until (\d\d:\d\d)\.$/u.exec(words);
  // Between reading and pressing, a late candidate's time runs and everybody else's end moves.
  const [given, pressing] = [deadline - begun, begun - read];
  assert.ok([deadline, deadline - pressing].map(hour).includes(end), `${words} ${hour(deadline)}`);
  if (words.includes("Less than")) assert.ok(given < minutes * MINUTE);
  else assert.ok(given + pressing >= minutes * MINUTE && given < (Number(minutes) + 1) * MINUTE, `${words} ${given}`);
  console.log(`${person.name}: "${words}" The node gave ${(given / MINUTE).toFixed(2)} minutes, until ${hour(deadline)}.`);
}

const begins = (closes, promise) => async (person) => {
  await plan(person, await releasedPaper(person), "now", closes);
  await getsWhatIsPromised(person, promise);
};

const DAYS = {
  async early(person) {
    const paper = await paperOf("Early");
    await awaitsOpening(person, paper, 180 * MINUTE, () => person.page.getByText("You will have 60 minutes.").waitFor());
    await line(person, "Wait: the paper has not been released. It starts by itself.").waitFor();
    const { deadline, server_time: begun } = await started(person, () => board("paper", "release", paper));
    assert.equal(Math.round((deadline - begun) / MINUTE), 60);
  },
  async forgotten(person) {
    await awaitsOpening(person, await paperOf("Forgotten"), 5_000);
    await line(person, "It is over.").waitFor();
    assert.deepEqual(await person.page.locator("main button:visible").allInnerTexts(), ["Back to your exams"]);
    assert.doesNotMatch(await person.page.locator("main").innerText(), /starts? by itself/u);
    await person.press("[data-do=back]");
    await person.page.locator(".card").getByText("It is over.").waitFor();
    assert.equal(await person.page.locator(".card button:visible").count(), 0);
  },
  async punctual(person) {
    const paper = await paperOf("Punctual");
    await plan(person, paper, "now", "+3h");
    await line(person, "Wait: the paper has not been released.").waitFor();
    await board("paper", "release", paper);
    await getsWhatIsPromised(person, /^Begin now\. You have 60 minutes/u);
  },
  extra: begins("+3h", /^Begin now\. You have 80 minutes/u),
  late: begins("+13m", /^Begin now\. Only 1[0-2] minutes are left/u),
  lateExtra: begins("+13m", /^Begin now\. Only 3[0-3] minutes are left/u),
  last: begins("+2m", /^Begin now\. Less than 2 minutes/u),
  async tomorrow(person) {
    const { page } = person;
    const { opens } = await plan(person, await releasedPaper(person), "+25h", "+28h");
    await line(person, new RegExp(`^Wait: it opens on \\d+ \\w+.*${hour(opens)} IST`, "u")).waitFor();
    await page.getByText("You will have 80 minutes. This includes your extra time of 20 min.").waitFor();
    assert.doesNotMatch(await page.locator("body").innerText(), /Admit card/u);
    await board("candidate", "correct", String(person.candidate), "--name", "Corrected name");
    await page.getByRole("heading", { name: "Welcome, Corrected name" }).waitFor();
    await page.locator("#bar").getByText("Corrected name").waitFor();
  },
};

test("the lobby says where things stand, and its minutes are those that are given", async () => {
  for (const [name, extra] of Object.entries(PEOPLE)) {
    const row = [numberOf(name), name, DISTRICT, extra, codeOf(name)].join();
    await register(examOf(name), "Eligibility Test", ["number,name,district,extra_minutes_per_hour,access_code", row]);
  }
  await withDevices(async ({ device }) => {
    const sits = async (name) => {
      const context = await device({ timezoneId: name === "tomorrow" ? "America/Los_Angeles" : "Asia/Kolkata" });
      await looksOften(context);
      const who = { candidate: numberOf(name), code: codeOf(name), url: addressOf(NODE) };
      const person = Object.assign(await Person.at(context, who), { name });
      await telling(person.page, async () => {
        await person.until("confirm");
        await person.press("[data-do=confirm]");
        await person.page.getByText("No exam is scheduled").waitFor();
        await DAYS[name](person);
      });
      await context.close();
    };
    const inTurn = async (...names) => {
      for (const name of names) await sits(name);
    };
    await Promise.all([sits("early"), sits("forgotten"), inTurn("punctual", "extra", "late", "lateExtra", "last", "tomorrow")]);
  });
});
