// A person across exams: debarred, named at the next import, and disqualified in two exams. It follows the exam of screening.mjs.
import assert from "node:assert/strict";
import { MARKUP } from "./desk.mjs";
import { ctl, file, path, workbook } from "./system.mjs";

const [EARLIER, NEXT, CHEAT] = ["tet-0", "tet-next", 600_005];

async function ask(officer, form, preview) {
  await officer.press("Show what would change", form);
  await officer.sees(preview, ".result");
}

export async function theDebarred([first, second]) {
  await first.go("Candidates", "Debarred people");
  const list = file("debarred.csv", ["number,name,date of birth,until", `${CHEAT},,,`, ",Patil Asha,16/05/1988,31/12/2098"]);
  await first.fill({ "Everybody in a file": true, File: list, Reason: `Forgery ${MARKUP}` });
  await ask(first, "#debar", "This debars 2 people");
  await first.look("debarred-preview");
  await first.follow("Ask a second officer");
  await second.approve(/debarment of 2 people/u);
  await second.look("debarred");
  assert.deepEqual(workbook(await second.download("Download the list")).map(({ name }) => name), [`Teacher ${CHEAT}`, "Patil Asha"]);

  const rows = [`${CHEAT},Teacher ${CHEAT},,Mumbai`, "610001,Asha Patil,16/05/1988,Pune", "610002,ASHA PATIL,16/05/1988,Mumbai"];
  const applicants = file("next.csv", ["number,name,date of birth,district", ...rows]);
  await ctl("exam", "create", NEXT, "--title", "The next test");
  await first.page.goto(`/applications?exam=${NEXT}`);
  await first.page.locator("input[type=file]").setInputFiles(applicants);
  await first.press("Check the file");
  await first.sees("same name and date of birth as 610002 (line 4)");
  await first.look("applications-matches");
  const imported = await ctl("candidate", "import", applicants, "--exam", NEXT, "--codes", path("next-codes.csv"));
  assert.deepEqual([imported.imported, imported.sanctioned.length, imported.applied_twice.length], [3, 3, 1]);
  await first.page.goto(`/exams/${NEXT}`);
  await first.sees("3 matches", "#sanctioned");
  await first.sees("610002", "#applied-twice");
  await first.look("exam-matches");

  await first.page.goto(`/exams/${EARLIER}/orders`);
  await first.fill({ Disqualify: true, "Candidate numbers": CHEAT, Reason: "Impersonation" });
  await ask(first, "main", "Also in The next test");
  await first.fill({ "Do the same in The next test": true });
  await first.look("order-other-exams");
  await first.follow("Ask a second officer");
  for (const { id } of await ctl("approval", "list")) {
    await second.page.goto(`/requests/${id}`);
    await second.follow("Approve");
  }

  await first.page.goto("/candidates/debarred?q=asha");
  await first.fill({ 2: true, Reason: "High Court" });
  await ask(first, "#lift", "This lifts 1 debarment");
  await first.follow("Ask a second officer");
  await second.approve(/ifting the debarment/u);
  assert.deepEqual((await ctl("exam", "show", NEXT)).people.sanctioned, []);
}
