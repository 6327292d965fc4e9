// A part of one_pc.mjs: the sole officer adds two lecturers and stays alone. Each holds a test, and neither sees the other's.
import assert from "node:assert/strict";
import { CREATE, slipsOf } from "./class.mjs";
import { Examiner, addsExaminer, questions } from "./examiner.mjs";
import { file, inIndia } from "./system.mjs";
import { signsIn, sitsDown } from "./teacher.mjs";
import { sits } from "./term.mjs";

const LECTURERS = [
  { name: "Meera Kale", subject: "Algebra", student: "Imran Sayyad" },
  { name: "Anil Gaikwad", subject: "Botany", student: "Lata More" },
];
/** The addresses that show a test, its paper or its marks. */
const PRIVATE = /^\/(exams|sittings|papers|marking|results)\/(?!template\b)./u;

async function plans(device, { name, subject, student }) {
  const lecturer = await Examiner.signsIn(device, name);
  assert.equal(await lecturer.page.locator("a[href='/one-pc'], a[href='/time'], a[href='/machines']").count(), 0);
  await lecturer.follow("New test…");
  await lecturer.fill({ Title: subject, "Or type": student, "File of": file(`${subject}.csv`, questions(subject)), Start: inIndia(Date.now()) });
  await lecturer.press("Check names and paper");
  await lecturer.follow(CREATE);
  const [slip] = await slipsOf(lecturer);
  await lecturer.follow("Go to the test");
  return { lecturer, slip, subject, student };
}

/** Each address that the owner has opened is refused, and no list names the test. */
async function seesNothingOf({ lecturer, addresses: own }, { subject, student, addresses }) {
  const typed = addresses.filter((address) => PRIVATE.test(address));
  for (const part of ["/proof", "/ranking", "/slips"]) assert.ok(typed.some((address) => address.endsWith(part)), part);
  for (const address of typed) {
    const refusal = await lecturer.page.request.get(address);
    assert.ok([403, 404].includes(refusal.status()) && !(await refusal.text()).includes(subject), address);
  }
  for (const address of [...own, "/papers"]) {
    const text = await (await lecturer.page.request.get(address)).text();
    for (const words of [subject, student, "Unit 1"]) assert.ok(!text.includes(words), `${address} has ${words}`);
  }
  for (const address of ["/exams/unit-1/ranking", "/one-pc/key", "/people"]) assert.ok(!(await lecturer.page.request.get(address)).ok(), address);
}

export async function twoLecturers(device) {
  const officer = await signsIn(device);
  // The second account is made at once too, so the first has not ended her being alone.
  for (const { name } of LECTURERS) {
    await addsExaminer(device, officer, { Name: name }, async () => {
      await officer.follow("Confirm");
      return officer;
    });
  }
  const held = [];
  for (const lecturer of LECTURERS) held.push(await plans(device, lecturer));
  const lab = await sitsDown(device, held[0].slip);
  for (const { slip } of held) await sits(lab, slip, /Practice|Bell/u);
  for (const one of held) {
    await one.lecturer.seesMarksShown();
    await one.lecturer.follow("See the results");
    for (const words of [one.student, "1 of 2"]) await one.lecturer.sees(words);
    one.addresses = await one.lecturer.opensEveryLink();
  }
  await seesNothingOf(held[0], held[1]);
  await seesNothingOf(held[1], held[0]);
  await officer.go("Exams");
  assert.doesNotMatch(await officer.page.locator("#page").innerText(), /Algebra|Botany/u);
  await officer.go("Tests", "Botany");
  await officer.isUnder("Tests");
  await officer.press("Give it to…");
  await officer.fill({ "New owner": LECTURERS[0].name });
  await officer.look("test-of-officer");
  await officer.follow("Confirm");
  const { lecturer } = held[0];
  await lecturer.go("Tests", "Botany");
  // The former owner has printed the slips, so the new one is offered other codes.
  await lecturer.sees("may have its slips");
  await lecturer.look("test-with-exposed-slips");
  await lecturer.follow("Give everybody a new code");
  await lecturer.sees("1 slip has a new access code");
  assert.ok(!(await lecturer.page.locator(".slip").innerText()).includes(held[1].slip.code));
}
