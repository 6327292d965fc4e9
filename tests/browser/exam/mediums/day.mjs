// Mediums and electives, from the setter's files to the results. Plans its own exams in Mumbai. Settings: see drivers/hall.mjs and glyphs.mjs.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { FULL } from "../../drivers/full.mjs";
import { addressOf, board, fileWith, register, unlock } from "../../drivers/hall.mjs";
import { allSaved, question, telling, withBrowser, withDevices } from "../../drivers/page.mjs";
import { Person } from "../../drivers/person.mjs";
import { eventually, learns } from "../../drivers/waiting.mjs";
import { isDrawn, isGoodInUrdu, isLeftOf, picture } from "./glyphs.mjs";
import { ENGLISH_ONLY, MEDIUMS, OPTIONS, URDU_ONLY, digits, nineMediumsCsv, stemOf } from "./nine.mjs";
import { LANGUAGES, QUESTIONS, sectionsIn, writePaperTwo } from "./paper_two.mjs";

const CODE = "7K2M-9QXD-4HTB-6WRC";
const NODES = ["mumbai-1", "mumbai-2"];
let lastNumber = 920_000;

/** Registers people for an exam and opens a paper for them; resolves once both nodes have it. */
async function open(exam, file, order, choices) {
  const people = choices.map((each) => ({ medium: "", electives: [], ...each, candidate: ++lastNumber, code: CODE, url: addressOf(NODES[0]) }));
  const rows = people.map(({ candidate, medium, electives }) => `${candidate},Sana Patel,mumbai,${CODE},${medium},"${electives}"`);
  await register(exam, "TET", ["number,name,district,access_code,medium,electives", ...rows]);
  const { paper } = await board("paper", "import", file, "--title", exam, "--keep-order", order);
  const plan = ["--opens", "now", "--closes", "+3h", "--duration", "150m", "--districts", "mumbai", "--exam", exam];
  await board("sitting", "create", "--paper", paper, "--title", "Eligibility Test (2027)", ...plan);
  await board("paper", "release", paper);
  await Promise.all(NODES.map((node) => untilReleased(node, people.at(-1))));
  return people;
}

async function untilReleased(node, { candidate }) {
  const ask = async (path, how) => (await fetch(`${addressOf(node)}api/v1/${path}`, how)).json();
  const body = JSON.stringify({ candidate, access_code: CODE });
  let token;
  await eventually(`the paper reaches ${node}`, async () => {
    token ??= (await ask("sign-in", { method: "POST", headers: { "content-type": "application/json" }, body })).token;
    return token && (await ask("sittings", { headers: { authorization: `Bearer ${token}` } })).sittings[0]?.released;
  }, 250);
}

/** Closes the exam, and gives the number, total and rank of each row of its results. */
async function results(exam) {
  const file = fileWith(`${exam}-results.csv`);
  await board("exam", "rules", exam, fileWith("rules.toml", 'pass = "1%"\nrounding = "exact"\n'));
  await eventually("the exam closes", () => board("exam", "close", exam), 1_000);
  await board("exam", "results", exam, "--out", file);
  const [header, ...rows] = readFileSync(file, "utf8").trim().split(/\r?\n/u).map((line) => line.split(","));
  return rows.map((row) => ["number", "total", "rank"].map((name) => Number(row[header.indexOf(name)])));
}

const sitsAt = async (device, who) => Person.on(await (await device({ reducedMotion: "reduce" })).newPage(), who);
const stem = ({ page }) => question(page).locator(".stem");
const viewIn = ({ page }) => page.locator("[data-do=view-in]");
const reads = ({ page }, language) => question(page).locator(`.stem[lang=${language}]`).waitFor();

async function handsIn(person) {
  await person.until("receipt");
  await learns(person.page.locator("[data-delivered=true]"));
}

/** Answers the five questions, with the medium's own digits. */
async function answersIn(person, medium) {
  const { page } = person;
  const direction = ["ur", "sd"].includes(medium) ? "rtl" : "ltr";
  const shows = async (formula) => {
    await reads(person, medium);
    assert.ok((await stem(person).textContent()).endsWith(MEDIUMS[medium][3]));
    await isDrawn(stem(person), direction, direction === "rtl" ? stemOf(medium, formula) : [formula]);
  };
  const chooses = async (wanted, name) => {
    const parts = [page.locator(".option input"), page.locator(".option > span")];
    await isLeftOf(...(wanted === "rtl" ? parts.toReversed() : parts));
    await page.locator("[data-option='1']").check();
    await picture(page, `nine-${medium}-${name}`);
  };
  assert.deepEqual((await viewIn(person).locator("option").allTextContents()).sort(), Object.values(MEDIUMS).map(([name]) => name).sort());
  await shows("15 - 3");
  for (const [at, option] of OPTIONS.entries()) await isDrawn(page.locator(".option").nth(at), direction, [option]);
  await chooses(direction, "choice");
  for (const [formula, typed] of [[`${digits(medium, 15)} - ${digits(medium, 3)}`, 12], ["-30 + (2 + 3)²", -5]]) {
    await person.goes("next");
    await shows(formula);
    await page.locator("[data-number]").fill(digits(medium, typed));
    if (medium === "ur") await isDrawn(page.locator("#response-error"), "rtl", ["جواب", String(typed)]);
    await picture(page, `nine-${medium}-number${typed}`);
  }
  for (const [language, wanted, pieces] of [["en", "ltr", ENGLISH_ONLY], ["ur", "rtl", URDU_ONLY]]) {
    await person.goes("next");
    await reads(person, language);
    await isDrawn(stem(person), wanted, pieces);
    await chooses(wanted, `only-${language}`);
  }
}

/** Every screen up to the first question. */
async function beginsInUrdu(person) {
  const { page } = person;
  for (const screen of ["confirm", "lobby"]) await isGoodInUrdu(page, await person.until(screen));
  await person.press("[data-do=check]");
  await page.locator("[data-check=checkFonts][data-judged=ok]").waitFor();
  await isGoodInUrdu(page, "check");
  await person.press("[data-do=practice]");
  await reads(person, "ur");
  for (const place of [5, 6, 7]) {
    await person.opens(place);
    await isGoodInUrdu(page, `practice-${place}`);
  }
  await person.press("[data-do=end-practice]");
  await person.press("[data-do=back]");
  for (const screen of ["instructions", "item"]) await isGoodInUrdu(page, await person.until(screen));
  await isLeftOf(page.locator(".palette"), stem(person));
  await isLeftOf(page.locator("[data-do=previous]"), page.locator("[data-do=next]"));
  await isDrawn(page.locator("#timer [role=timer]"), "ltr", ["2:"]);
  const wide = page.viewportSize();
  await page.setViewportSize({ width: 360, height: 740 });
  await isGoodInUrdu(page, "phone");
  await page.setViewportSize(wide);
}

async function endsInUrdu(person) {
  const { page } = person;
  await person.press("[data-do=read-paper]");
  await page.locator("[data-reading=paper]").waitFor();
  await isGoodInUrdu(page, "paper");
  await person.press("[data-do=back]");
  for (const screen of ["review", "receipt"]) await isGoodInUrdu(page, await person.until(screen));
  await isDrawn(page.locator("[data-reference]"), "ltr", [await page.locator("[data-reference]").textContent()]);
}

test("mediums follow each other at one computer", async () => {
  const mediums = (FULL ? Object.keys(MEDIUMS) : ["mr", "ur", "sd", "te"]).map((medium) => ({ medium }));
  const people = await open("nine", fileWith("nine.csv", nineMediumsCsv()), "all", mediums);
  await withDevices(async ({ device }) => {
    const first = await sitsAt(device, people[0]);
    const { page } = first;
    await telling(page, async () => {
      for (const who of people) {
        const person = first.followedBy(who);
        if (who.medium === "ur") await beginsInUrdu(person);
        await person.until("item");
        await answersIn(person, who.medium);
        if (who.medium === "ur") await endsInUrdu(person);
        await (who === people.at(-1) ? handsIn(person) : person.until("receipt"));
        await person.press("[data-do=to-list]");
        await person.press("[data-do=sign-out]");
        await page.locator("html[lang=en][dir=ltr] #candidate").waitFor();
      }
      await page.locator("#language").selectOption("ur");
      await page.getByLabel("رسائی کوڈ").fill(CODE);
      await isGoodInUrdu(page, "sign-in");
    });
  });
  assert.deepEqual(await results("nine"), people.map(({ candidate }) => [candidate, 5, 1]));
});

test("questions stay in the medium, or in the language that was chosen for all", async () => {
  const people = await open("stay", fileWith("nine.csv", nineMediumsCsv()), "all", [{ medium: "sd" }, { medium: "ta" }]);
  await withDevices(async ({ device }) => {
    const looksIn = async (person, { opens, other, next }) => {
      await person.until("item");
      await reads(person, opens);
      await viewIn(person).selectOption(other);
      await reads(person, other);
      await picture(person.page, `view-${opens}-in-${other}`);
      await person.goes("next");
      await reads(person, next);
      await person.page.locator("[data-number]").fill("12");
      await allSaved(person.page);
      await person.page.reload();
      await reads(person, next);
    };
    await looksIn(await sitsAt(device, people[0]), { opens: "sd", other: "en", next: "sd" });
    // The paper has no Tamil.
    await looksIn(await sitsAt(device, people[1]), { opens: "en", other: "gu", next: "gu" });
    const moved = await sitsAt(device, { ...people[0], url: addressOf(NODES[1]) });
    await moved.movesHere(() => unlock(NODES[1], moved.candidate));
    await reads(moved, "sd");
    await viewIn(moved).selectOption("hi");
    await moved.press("[data-do=view-all]");
    await moved.goes("next");
    await reads(moved, "hi");
  });
});

test("a computer without fonts says so, in a language that it can show", async (t) => {
  const people = await open("fonts", fileWith("nine.csv", nineMediumsCsv()), "all", [{ medium: "ur" }]);
  const accepted = ["NotoSans-", "NotoSansGujarati-"].map((name) => `<glob>*/${name}*</glob>`).join("");
  process.env.FONTCONFIG_FILE = fileWith("fonts.conf", `<fontconfig><dir>/usr/share/fonts/truetype/noto</dir><cachedir>${fileWith("fonts")}</cachedir>
    <selectfont><acceptfont>${accepted}</acceptfont><rejectfont><glob>*.ttf</glob></rejectfont></selectfont></fontconfig>`);
  t.after(() => delete process.env.FONTCONFIG_FILE);
  await withBrowser([], async ({ device }) => {
    const person = await sitsAt(device, people[0]);
    const { page } = person;
    await telling(page, async () => {
      await page.locator("[data-do=check]").click();
      await page.locator("[data-judged=note]").getByText(/no font for: Urdu, B\w+, Sindhi, Kannada, Telugu\./u).waitFor();
      await person.press("[data-do=back]");
      await person.until("lobby");
      await page.getByText("no font for your medium, Urdu").waitFor();
      await picture(page, "no-font");
      await person.press("[data-do=check]");
      await page.locator("[data-check=checkFonts][data-judged=problem]").waitFor();
    });
  });
});

/** The letters and digits of Markdown or of what is shown. */
const signature = (text) => text.normalize().replace(/!\[.*\)|\\[a-z]+|\{\.underline\}|[^\p{L}\p{M}\p{N}]/gu, "");

/** Runs in the page. */
function readQuestion() {
  const field = document.querySelector("article fieldset").cloneNode(true);
  for (const extra of field.querySelectorAll(".unseen, button")) extra.remove();
  const texts = (selector) => [...field.querySelectorAll(selector)].map((each) => each.textContent);
  return {
    stem: texts(".stem")[0], options: texts(".option"), passage: texts(".stimulus").join(), language: field.querySelector(".stem").lang,
    formulas: texts("math").length, pictures: texts("img").length, underlined: texts("u").length,
  };
}

/** Runs in the page. A pointer would take a minute more for 450 questions. */
function chooseAndGoOn(at) {
  document.querySelectorAll(".option input")[at].click();
  document.querySelector("[data-do=next]").click();
}

/** Compares each question with what was written, and answers it by its text. */
async function sitsPaperTwo(person, { medium, electives, wrongEvery }) {
  const { page } = person;
  const all = LANGUAGES.flatMap(sectionsIn).filter(({ language, isOnly }) => isOnly || language === medium);
  const sections = [undefined, ...electives].map((own) => all.find(({ elective }) => elective === own));
  await person.until("lobby");
  for (const elective of electives) await page.locator("[data-choices]").getByText(elective).waitFor();
  await picture(page, `two-${medium}-lobby`);
  await person.until("item");
  assert.equal(await person.count(), QUESTIONS);
  assert.deepEqual(await page.locator(".sections button > :first-child").allTextContents(), sections.map(({ name }) => name));
  for (const [at, written] of sections.flatMap(({ questions }) => questions).entries()) {
    const seen = await page.evaluate(readQuestion);
    const summary = (each) => [signature(each.stem), each.options.map(signature).sort(), each.language, each.passage !== ""];
    const count = (pattern) => [written.stem, ...written.options].join().match(pattern)?.length ?? 0;
    assert.deepEqual([...summary(seen), seen.formulas, seen.pictures], [...summary(written), count(/\$.*?\$/gu), count(/!\[/gu)]);
    assert.equal(seen.underlined, count(/underline/gu));
    assert.ok(seen.passage.includes(written.passage), seen.passage);
    if (seen.pictures > 0) await stem(person).locator("img").evaluate((image) => image.decode());
    if (medium === "ur" && written.drawn) await isDrawn(stem(person), "rtl", written.drawn);
    if ([0, 2, 30, 60, 90, 91, 92, 93, 94].includes(at)) await picture(page, `two-${medium}-${at + 1}`);
    await page.evaluate(chooseAndGoOn, seen.options.map(signature).indexOf(signature(written.options[at % wrongEvery === 0 ? 1 : 0])));
  }
  await allSaved(page);
  await person.until("review");
  await picture(page, `two-${medium}-review`);
  await handsIn(person);
}

test("candidates sit Paper II from Word files, and get the key's scores in one ranking", async () => {
  await withDevices(async ({ device }) => {
    const folder = fileWith("paper-two");
    await writePaperTwo(folder, await (await device()).newPage());
    const choices = [
      { medium: "ur", electives: ["lang1-urdu", "lang2-english", "science"], wrongEvery: 10, total: FULL ? 135 : 27 },
      { medium: "mr", electives: ["lang1-marathi", "lang2-urdu", "social"], wrongEvery: 5, total: FULL ? 120 : 24 },
      { medium: "en", electives: ["lang1-english", "lang2-marathi", "science"], wrongEvery: 3, total: 100 },
    ];
    const people = await open("two", folder, "questions", FULL ? choices : choices.slice(0, 2));
    for (const who of people) {
      const person = await sitsAt(device, who);
      await telling(person.page, () => sitsPaperTwo(person, who));
      await person.context.close();
    }
    assert.deepEqual(await results("two"), people.map(({ candidate, total }, at) => [candidate, total, at + 1]));
  });
});

test("a paper of 1,000 questions is shown to its end, and scored", async () => {
  const answers = FULL ? 20 : 3;
  const rows = Array.from({ length: 1_000 }, (_, at) => `A,What is twice ${at + 1}?,${2 * at + 2},${2 * at + 3}`);
  const people = await open("long", fileWith("long.csv", ["key,stem,a,b", ...rows].join("\n")), "all", [{}]);
  await withDevices(async ({ device }) => {
    const person = await sitsAt(device, people[0]);
    const { page } = person;
    await person.until("item");
    await person.press("[data-do=read-paper]");
    await page.locator("[data-do=to-question]").nth(1_000 - answers).click();
    const begun = performance.now();
    for (let left = answers; left > 0; left -= 1) await page.evaluate(chooseAndGoOn, 0);
    console.log(`an answer and the next of 1,000 questions take ${Math.round((performance.now() - begun) / answers)} ms`);
    await allSaved(page);
    await handsIn(person);
  });
  assert.deepEqual(await results("long"), [[people[0].candidate, answers, 1]]);
});
