// A candidate who cannot see sits a test and a whole exam with Orca, by keys alone. She finds each control by what Orca says, and the script
// judges what was spoken. The page is only asked when a screen has come. `tests/run ear` runs it. Plans its own exams.
// Settings: see drivers/hall.mjs.
import { test } from "node:test";
import { DISTRICT, NODE, addressOf, board, fileWith, killNode, register, startNode, tellOfNobody } from "../drivers/hall.mjs";
import { withOrca } from "../drivers/orca.mjs";
import { plansTest } from "../drivers/unsupervised.mjs";
import { eventually } from "../drivers/waiting.mjs";

const WHO = { candidate: "920001", code: "7K2M-9QXD-4HTB-6WRC" };
/** The warning of ten minutes comes soon after the start. */
const DURATION = "615s";
const PAPER = `key,stem,a,b
A,Which river flows through Nashik?,Godavari,Krishna
A,What is $x^2 + 1$ if x is 3?,ten,seven
A,Which gas do leaves give off by day?,Oxygen,Helium
`;
const TEST_PAPER = `section,key,stem,a,b
Rivers,A,Which river flows through Nashik?,Godavari,Krishna
Air,A,Which gas do leaves give off by day?,Oxygen,Helium
`;

async function plansExam() {
  await register("ear", "Eligibility Test", ["number,name,district,access_code", `${WHO.candidate},Asha Patil,${DISTRICT},${WHO.code}`]);
  const { paper } = await board("paper", "import", fileWith("ear.csv", PAPER), "--title", "Science", "--keep-order", "all");
  const plan = ["--opens", "now", "--closes", "+1h", "--duration", DURATION, "--districts", DISTRICT, "--exam", "ear"];
  await board("sitting", "create", "--paper", paper, "--title", "Science", ...plan);
  await board("paper", "release", paper);
  await eventually("the node offers the exam", async () => {
    const body = JSON.stringify({ candidate: Number(WHO.candidate), access_code: WHO.code });
    const response = await fetch(`${addressOf(NODE)}api/v1/sign-in`, { method: "POST", headers: { "Content-Type": "application/json" }, body });
    return (await response.json()).sittings.length > 0;
  }, 2_000);
}

/** Tabs to a button and presses it. The screen with the text `shown` must come, and Orca must speak that text. */
async function presses({ page, listener }, name, shown) {
  listener.step(`Tabs to "${name}"`);
  await listener.pressUntil("Tab", new RegExp(`${name}.* push button`, "u"));
  listener.step(`Presses "${name}"`);
  await listener.press("Return");
  await page.getByText(shown).first().waitFor();
  await listener.hears(shown);
}

async function signsIn({ page, listener }) {
  listener.step("Opens the page");
  await page.goto(addressOf(NODE));
  // The focus begins in the address bar.
  await page.bringToFront();
  await page.locator("[data-do=check]").waitFor();
  // On a slow line Orca also names the field of the form that comes with the document. The pattern takes both as one.
  await listener.hears(/Candidate number entry.*/u);
  listener.step("Types her number, and half of her code");
  await listener.type(WHO.candidate);
  await listener.pressUntil("Tab", /Access code/u);
  await listener.type(WHO.code.slice(0, 9));
  listener.step("Presses Enter");
  await listener.press("Return");
  await listener.hears(await page.locator("#sign-in-error:visible").innerText());
  listener.step("Types the rest, and presses Enter");
  await listener.type(WHO.code.slice(9));
  await listener.press("Return");
  await page.locator("[data-do=confirm]").waitFor();
  await listener.hears("Is this you?");
  await reads(listener, /Asha Patil/u);
}

/** Reads on, line by line, as far as `wanted`. */
async function reads(listener, wanted) {
  listener.step("Reads on with Down");
  await listener.pressUntil("Down", wanted);
}

async function begins(desk) {
  const { listener } = desk;
  await presses(desk, "This is me", "Welcome, Asha Patil");
  await presses(desk, "Start the exam", "Instructions");
  listener.step("Ticks the box");
  await listener.pressUntil("Tab", /check box/u);
  await listener.press("space");
  await presses(desk, "I am ready to begin", "Question 1 of 3");
}

async function isWarnedOfTime({ page, listener }) {
  await page.getByRole("timer").getByText(/^0?9:/u).waitFor();
  await listener.hears("Minutes left: 10");
}

async function answers({ page, listener }, option, saved) {
  listener.step(`Tabs to "${option}"`);
  await listener.pressUntil("Tab", new RegExp(`${option}.*radio button`, "u"));
  listener.step("Chooses it");
  await listener.press("space");
  await page.getByRole("status").getByText(saved).waitFor();
  await listener.hears(saved);
}

async function answersWithoutConnection(desk) {
  const { page, listener } = desk;
  listener.step("The exam server stops");
  await killNode(NODE);
  await answers(desk, "Oxygen", "Saved on this computer");
  await page.locator("[data-connection=lost]").waitFor();
  await listener.hears("No connection. Keep answering.");
  listener.step("The exam server is back");
  await startNode(NODE);
  await page.locator("[data-connection=back]").waitFor();
  await listener.hears("Connected to the exam server again.");
}

async function submits(desk) {
  const { page, listener } = desk;
  await presses(desk, "Review and submit", "Review before you submit");
  await reads(listener, /3 answered|answered\D{0,3}3/u);
  await presses(desk, "Question 2, answered", "Question 2 of 3");
  await presses(desk, "Review and submit", "Review before you submit");
  await presses(desk, "Submit the exam", "Submit now?");
  await listener.hears("You have answered 3 of 3.");
  await presses(desk, "Yes, submit", /\bReceipt\b/u);
  await reads(listener, /Your exam is submitted/u);
  await reads(listener, new RegExp(await page.locator("[data-reference]").innerText(), "u"));
}

/** Tabs to the first option, reads on to the second, and chooses that. Returns its text, because a test shuffles its options. */
async function choosesTheSecond({ page, listener }) {
  const option = (await page.locator("label:has([type=radio])").nth(1).innerText()).trim();
  listener.step(`Chooses "${option}"`);
  await listener.pressUntil("Tab", /radio button/u);
  await listener.pressUntil("Down", new RegExp(option, "u"));
  await listener.press("space");
  await page.getByRole("status").getByText("Saved", { exact: true }).waitFor();
  await listener.hears("Saved");
  return option;
}

async function marksInTheMenu({ listener }) {
  listener.step("Goes back to the menu, and opens it");
  await listener.pressUntil("shift+Tab", /Menu/u);
  await listener.press("Return");
  await listener.pressUntil("Tab", /Mark for review.* push button/u);
  listener.step("Marks the question");
  await listener.press("Return");
  await listener.hears("Marked for review");
}

async function sitsTest(desk, link) {
  const { page, listener } = desk;
  listener.step("Opens her link");
  await page.goto(link);
  await page.bringToFront();
  await page.locator("[data-do=begin]").waitFor();
  await listener.hears(/Science.*/u);
  await presses(desk, "Start", "Question 1 of 2");
  await reads(listener, /Which river flows through Nashik/u);
  const marks = (await choosesTheSecond(desk)) === "Godavari" ? 1 : 0;
  await marksInTheMenu(desk);
  await presses(desk, "Next", "Question 2 of 2");
  await presses(desk, "Finish", "Submit your test?");
  await reads(listener, /Questions without an answer: 2/u);
  await reads(listener, /This is final/u);
  await presses(desk, "Submit", "Your test is submitted");
  await page.locator("[data-total=ready]").waitFor();
  await listener.hears(`Your provisional total ${marks} out of 2`);
}

test("a test is sat by ear, from the link to the total", async () => {
  const link = await plansTest("by-ear", "Meera Kale", TEST_PAPER);
  await withOrca((desk) => sitsTest(desk, link));
});

test("a whole exam is sat by ear", async () => {
  await plansExam();
  await withOrca(async (desk) => {
    await signsIn(desk);
    await begins(desk);
    await isWarnedOfTime(desk);
    await reads(desk.listener, /Which river flows through Nashik/u);
    await answers(desk, "Godavari", "Saved on the exam server");
    await presses(desk, "Save & Next", "Question 2 of 3");
    await reads(desk.listener, /What is x squared plus 1/u);
    await answers(desk, "ten", "Saved on the exam server");
    await presses(desk, "Save & Next", "Question 3 of 3");
    await reads(desk.listener, /Which gas do leaves give off/u);
    await answersWithoutConnection(desk);
    await submits(desk);
  });
  tellOfNobody();
});
