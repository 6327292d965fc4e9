// An exam in which two candidates gave the same answers: from the screening to the decision of its case.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { MARKUP } from "./desk.mjs";
import { Candidate, DISTRICTS, ctl, eventually, file, nodeOf, path } from "./system.mjs";

const [EXAM, FIRST, PEOPLE, QUESTIONS] = ["tet-0", 600_000, 110, 50];
const MINUTE = 60_000;

/** A is always right. The second candidate gives the answers of the first. */
function answers(n) {
  const own = n === 1 ? 0 : n;
  const draws = createHash("shake256", { outputLength: 2 * QUESTIONS }).update(String(own)).digest();
  return Array.from({ length: QUESTIONS }, (_, item) => ({ choice: draws[2 * item] < 60 + 14 * (own % 10) ? 1 : 1 + (draws[2 * item + 1] % 4) }));
}

/** Commands hold and close it, so this comes before there are officers. */
export async function anExamWithCopying() {
  const rows = Array.from({ length: PEOPLE }, (_, n) => `${FIRST + n},${n === 1 ? `Ravi ${MARKUP}` : `Teacher ${FIRST + n}`},${DISTRICTS[0]},Old School,Lab,${n + 1}`);
  const questions = Array.from({ length: QUESTIONS }, (_, n) => `A,Sum ${n} and one?,${n + 1},${n + 2},${n + 3},${n + 4}`);
  await ctl("exam", "create", EXAM, "--title", "An earlier test");
  await ctl("candidate", "import", file("copying.csv", ["number,name,district,centre,hall,seat", ...rows]), "--exam", EXAM, "--codes", path("copying-codes.csv"));
  const { paper } = await ctl("paper", "import", file("sums.csv", ["key,stem,a,b,c,d", ...questions]), "--title", "Sums");
  const times = ["--opens", new Date(Date.now() - MINUTE).toISOString(), "--closes", new Date(Date.now() + 60 * MINUTE).toISOString(), "--duration", "30m"];
  const { id } = await ctl("sitting", "create", "--exam", EXAM, "--paper", paper, "--title", "Sums", ...times);
  await ctl("paper", "release", paper);
  const [header, ...codes] = readFileSync(path("copying-codes.csv"), "utf8").trim().split(/\r?\n/u).map((line) => line.split(","));
  await Promise.all(codes.map(async (cells) => {
    const [number, code] = ["number", "access_code"].map((column) => cells[header.indexOf(column)]);
    const candidate = new Candidate(nodeOf(DISTRICTS[0]), Number(number), code);
    await candidate.begin(id, answers(number - FIRST));
    await candidate.handIn();
  }));
  await eventually(() => ctl("exam", "close", EXAM));
}

export async function theScreening([first, second]) {
  await first.page.goto(`/exams/${EXAM}/result`);
  await first.follow("Screening", "#page");
  await first.sees("1 lead");
  await first.sees(`The same answer to ${QUESTIONS} of ${QUESTIONS} questions`);
  await first.look("screening");
  const lines = readFileSync(await first.download("Download the leads"), "utf8").trim().split(/\r?\n/u);
  assert.deepEqual(lines.slice(1).map((line) => line.split(",")[6]).sort(), [String(FIRST), String(FIRST + 1)]);

  await first.follow("Their answers side by side");
  await first.sees(`${QUESTIONS} answers are the same, and ${answers(0).filter(({ choice }) => choice !== 1).length} of those are wrong`);
  for (const seat of [1, 2]) await first.sees(`Old School, Lab, seat ${seat}`);
  assert.match(await first.page.locator("tbody tr").last().locator("td").nth(3).innerText(), new RegExp(`\\b${QUESTIONS}\\b`, "u"), "the key");
  await first.look("screening-pair");

  await first.follow("Screening of");
  await first.follow("Open a case");
  await first.follow("Lead: answers agree");
  await first.sees("never a verdict");
  await first.sees("at most 1 of 1000 honest exams");
  await first.look("case-of-lead");
  await first.fill({ Nothing: true, Reason: "They sat in different rooms" });
  await first.press("Go on");
  await second.approve(/-s[0-9a-f]{12}/u);
  await first.page.goto(`/exams/${EXAM}/cases`);
  await first.sees("No case is open");
  await first.page.goto(`/exams/${EXAM}/screening`);
  await first.sees("nothing follows");
  await first.look("screening-decided");
}
