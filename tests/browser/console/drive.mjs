// The automatic backup of one PC: choosing a USB drive, closing a test on the new PC, and the second officer who stops that backup.
import { readFileSync } from "node:fs";
import { activateAtThePage } from "./people.mjs";
import { path } from "./system.mjs";
import { makesAccount, signsIn } from "./teacher.mjs";

const BACKED_UP = /Backed up \d+ seconds? ago/u;

async function choose(teacher) {
  await teacher.page.goto("/today");
  await teacher.sees("the backup goes to the same disk");
  await teacher.follow("Choose a drive");
  await teacher.look("backup-drives");
  await teacher.follow("Back up to this drive");
  await teacher.sees(BACKED_UP);
}

export async function choosesDrive(device) {
  const teacher = await makesAccount(device);
  await choose(teacher);
  await teacher.sees("Last checked");
  await teacher.look("backup-current");
  await teacher.page.goto("/today");
  await teacher.sees(BACKED_UP);
}

export async function closesOnNewPc(device) {
  const teacher = await signsIn(device);
  await choose(teacher);
  await teacher.page.goto("/exams/unit/closing");
  await teacher.sees("the old disk of pc-1 is needed");
  await teacher.look("backup-closing");
  await teacher.follow("Confirm");
}

export async function addsOfficer(device) {
  const second = await activateAtThePage(device, "Ravi", readFileSync(path("invitation.txt"), "utf8"));
  await second.page.goto("/today");
  await second.sees("there are two officers now");
  await second.look("backup-alarm");
  await second.page.goto("/one-pc");
  await second.sees("is named on the PC itself");
  await second.look("backup-stopped");
}
