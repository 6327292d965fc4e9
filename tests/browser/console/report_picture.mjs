// Takes the manual's picture of the report from an empty local system. Simulated teachers of five districts sit a pre-test and a
// post-test. docs/screens/README.md says how to run it.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { writeFileSync } from "node:fs";
import { test } from "node:test";
import { withDevices } from "../drivers/page.mjs";
import { PASSWORD, activate } from "./people.mjs";
import { Candidate, DISTRICTS, PROGRAM, ctl, eventually, file, nodeOf, path } from "./system.mjs";

const [TEACHERS, QUESTIONS_PER_TOPIC, WIDTH] = [16, 4, 1180];
const TOPICS = ["Assessment", "Fractions", "Inclusion", "Reading", "Science"];
/** The chance of a right answer after the training, in per cent, by district and topic. Before it, the chance is two thirds of that. */
const CHANCES = {
  Mumbai: [80, 75, 60, 88, 78],
  Pune: [78, 32, 76, 85, 74],
  Nagpur: [58, 70, 75, 82, 72],
  Nashik: [72, 66, 80, 84, 62],
  Aurangabad: [70, 62, 74, 78, 76],
};
const TOPIC_OF = TOPICS.flatMap((_, topic) => Array(QUESTIONS_PER_TOPIC).fill(topic));

const asTrainer = (...words) => ctl("--token-file", path("trainer.token"), ...words);
/** Returns a number below 100 that depends only on the arguments. */
const roll = (...seed) => createHash("sha256").update(seed.join()).digest().readUInt32BE() % 100;

async function hold(district, name, share, flags) {
  await asTrainer("test", "create", "--name", name, "--district", district, "--opens=now", ...flags);
  const [{ sitting }] = (await asTrainer("test", "show", name)).batches;
  for (const [index, slip] of (await asTrainer("test", "slips", name)).entries()) {
    const teacher = new Candidate(nodeOf(district), slip.number, slip.access_code);
    const isRight = (topic, item) => roll(name, index, item) < share * CHANCES[district][topic];
    await teacher.begin(sitting, TOPIC_OF.map((topic, item) => ({ choice: isRight(topic, item) ? 1 : 2 })));
    await teacher.handIn();
  }
  // The test closes by itself. An empty system has no portal to show the marks on.
  await eventually(async () => assert.equal((await asTrainer("test", "show", name)).ending.step, "show"));
}

test("report", () => withDevices(async ({ device }) => {
  for (const name of DISTRICTS) await ctl("district", "rename", name.toLowerCase(), name);
  await ctl("account", "add", "Trainer", "--examiner");
  const desk = await activate(device, "Trainer", (await ctl("account", "invitation", "Trainer")).code);
  execFileSync(PROGRAM, ["ctl", "--token-file", path("trainer.token"), "login", "Trainer"], { input: `${PASSWORD}\n` });
  const questions = TOPIC_OF.map((topic, item) => `${TOPICS[topic]},Which is right in case ${item + 1}?,This one,That one,A`);
  const paper = file("training.csv", ["Topic,stem,a,b,key", ...questions]);
  await Promise.all(DISTRICTS.map(async (district) => {
    const rows = Array.from({ length: TEACHERS }, (_, index) => `${district}-${index},Teacher ${index + 1} of ${district}`);
    const [name, list] = [`test-${district.toLowerCase()}`, file(`${district}.csv`, ["ID,Name", ...rows])];
    await hold(district, name, 2 / 3, ["--title", "Training", "--names", list, "--file", paper]);
    await hold(district, `${name}-after`, 1, ["--again", name]);
  }));

  const { page } = desk;
  await page.setViewportSize({ width: WIDTH, height: 1200 });
  await page.goto("/report?show=1&gain=1");
  assert.match(await page.locator("tr", { hasText: "Pune" }).locator("td").first().innerText(), /Fractions/u);
  const end = await page.locator(".report + p").boundingBox();
  const clip = { x: 0, y: 0, width: WIDTH, height: end.y + end.height + 16, scale: 1 };
  const session = await page.context().newCDPSession(page);
  const { data } = await session.send("Page.captureScreenshot", { format: "webp", quality: 72, clip });
  writeFileSync(new URL("../../../docs/screens/console-report.webp", import.meta.url), Buffer.from(data, "base64"));
}));
