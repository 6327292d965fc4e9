// Shifts are planned in one table, seated at the exam's own centre, and released by one approval. The long form has 40.
import assert from "node:assert/strict";
import { FULL } from "../drivers/full.mjs";
import { MARKUP } from "./desk.mjs";
import { ctl, file, inIndia, path } from "./system.mjs";

const [EXAM, SHIFTS, HOUR] = ["shifts", FULL ? 40 : 3, 3_600_000];

async function prepare() {
  await ctl("exam", "create", EXAM, "--title", "The test in shifts");
  const people = Array.from({ length: 6 }, (_, index) => `${620_001 + index},Teacher ${index},Pune`);
  await ctl("candidate", "import", file("shifts.csv", ["number,name,district", ...people]), "--exam", EXAM, "--codes", path("shifts-codes.csv"));
  await ctl("venue", "import", file("hired.csv", ["district,venue,hall,seats", "Pune,Another School,Lab,9", "Pune,Hired College,Lab,9"]));
  for (let set = 1; set <= SHIFTS; set += 1) {
    await ctl("paper", "import", file("set.csv", ["key,stem,a,b", `A,What is twice ${set}?,${2 * set},0`]), "--title", `Set ${set}`);
  }
}

export async function theShifts([first, second]) {
  await prepare();
  const day = inIndia(Date.now() + 240 * HOUR).slice(0, 10);
  await first.page.goto(`/exams/${EXAM}`);
  await first.follow("Plan several shifts");
  await first.fill({ "Number of shifts": SHIFTS, "First day": day, "Openings on each day": "9:00, 14:00", "Minutes that each stays open": 180 });
  await first.follow("Fill the table");
  await first.fill({ "Minutes for each": 150, "Title of row 1$": `Morning ${MARKUP}`, "Opens of row 2$": `${day}T11:00` });
  await first.press("Plan these shifts");
  await first.sees(`Shift 2: It overlaps Morning ${MARKUP}`);
  await first.look("shifts-plan");
  await first.fill({ "Opens of row 2$": `${day}T14:00` });
  await first.follow("Plan these shifts");

  await first.follow("Draw seats");
  await first.press("Use only some exam centres");
  await first.fill({ "This exam.s own": "Hired College" });
  await first.press("Show the draw");
  await first.follow(/Draw.* 6 seats/u);

  await first.follow("Release all papers");
  await first.press("Show what would change");
  await first.sees("Shift 3", ".result");
  await first.look("shifts-release");
  await first.follow("Ask a second officer");
  await second.approve("times of release", "request-releases");
  await second.page.goto(`/exams/${EXAM}`);
  await second.look("exam-in-shifts");

  const [{ sittings, venues }, papers] = [await ctl("exam", "show", EXAM), await ctl("paper", "list")];
  assert.deepEqual([...new Set(venues.map(({ venue }) => venue))], ["Hired College"]);
  assert.deepEqual(sittings.slice(0, 3).map(({ opens }) => (opens - sittings[0].opens) / HOUR), [0, 5, 24]);
  const leads = sittings.map(({ opens, paper }) => opens - papers.find((one) => one.paper === paper).release_at);
  assert.deepEqual(leads, Array(SHIFTS).fill(HOUR / 2));
}
