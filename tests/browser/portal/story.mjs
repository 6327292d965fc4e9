// From the provisional key to a cancelled certificate, at 360 px in Marathi and in Urdu. axe-core looks at every screen.
// The exam is tests/src/portal/sample.rs. Settings: see phone.mjs.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { setting } from "../drivers/page.mjs";
import { PEOPLE, PORTAL, inStep, note, notes, onPhone } from "./phone.mjs";
import { linesIn } from "./print.mjs";
import "./papers.mjs";

const FIRST_VISIT_BYTES_MAX = 60_000;
const EVIDENCE_BYTES_MAX = 2 << 20;
const DISPUTED = 3;
const WORDS = {
  mr: { right: "गोदावरी", key: "कृष्णा", zero: 0x966, text: "इयत्ता नववी भूगोल, पान ४२. <b>गोदावरी</b>" },
  ur: { right: "گوداوری", key: "کرشنا", zero: 0x6f0, text: "نویں جماعت کا جغرافیہ، صفحہ ۴۲۔ <b>گوداوری</b>" },
};
const OBJECTIONS = "**/objections/*/*";
const [, , OM, RAVI, ILA] = PEOPLE;

const cardOf = (page, item) => page.locator("article.asked", { has: page.locator(`fieldset[data-item="${item}"]`) });
const heading = (page) => page.locator("main h1").innerText();
const goes = (page, hash) => page.evaluate((to) => location.assign(to), hash);
/** Changes the portal's next reply at an address into a case that the sample exam lacks. */
const amends = (page, address, change) => page.route(address, async (route) => {
  const json = await (await route.fetch()).json();
  change(json);
  await route.fulfill({ json });
}, { times: 1 });

for (const person of PEOPLE.slice(0, 2)) {
  const { medium } = person;

  inStep("provisional", `in ${medium} she reads her sheet and objects`, () => onPhone(medium, async (phone) => {
    await signsInAsSheTypes(phone, person);
    const no = await readsHerSheet(phone);
    await objects(phone, no);
    await phone.page.goBack();
    await phone.page.locator(`#place-${no}:focus`).waitFor();
    await cardOf(phone.page, DISPUTED).locator("[data-do=slip]").waitFor();
    await phone.taps("sign-out");
    await phone.shows("home.lead");
    assert.equal(await phone.page.evaluate(() => sessionStorage.length), 0);
    const { "pariksha-last-sign-in": last, ...others } = await phone.page.evaluate(() => ({ ...localStorage }));
    assert.deepEqual([JSON.parse(last).person, Object.values(others)], [null, [medium]]);
  }));

  inStep("interim", `in ${medium} she is upheld, and qualifies by it`, () => onPhone(medium, async (phone) => {
    const { page } = phone;
    const { no, slip } = notes()[medium];
    await visitsFirst(phone, person);
    await phone.shows("your.qualified");
    assert.equal(await phone.total(), "6 / 10");
    await phone.shows("result.needed", { marks: "6" });
    assert.deepEqual(await page.locator("[data-when], .cause").allInnerTexts(), ["5 / 10", "6 / 10", phone.say("cause.key")]);
    assert.equal(await page.locator("[data-do=certificate]").count(), 0);
    await phone.taps("person");
    await phone.taps("proof");
    await page.locator("[data-ended-early]").waitFor();
    await phone.looks("interim");
    assert.match(await downloads(phone), /tlog-proof/u);

    await phone.taps("changes");
    await phone.shows("sheet.marksChanged", { before: "0", now: "1" });
    assert.deepEqual(await page.locator("article.asked").evaluateAll((all) => all.map(({ dataset }) => [dataset.no, dataset.verdict])), [[no, "right"]]);
    await page.locator(".change", { hasText: WORDS[medium].key }).waitFor();
    await phone.looks("changes");
    await page.goBack();
    await phone.taps("objections");
    await page.locator("[data-answer=accepted]", { hasText: "Godavari is right. The key is corrected." }).waitFor();
    await phone.shows("object.question", { no: Number(no) });
    await phone.looks("objections");
    await phone.taps("slip");
    assert.equal(await page.locator("[data-slip]").innerText(), slip);
    assert.equal(await page.locator("[data-do=change]").count(), 0);
    await phone.looks("answered");

    await goes(page, `#object/tet/${no}`);
    await phone.shows("object.keyClosed");
    await phone.looks("key-closed");
    await phone.taps("object");
    await page.locator("#ground-marks").waitFor();
  }));

  inStep("final", `in ${medium} she prints her certificate, and a school checks it`, async () => {
    await onPhone(medium, async (phone) => {
      await phone.opens();
      await phone.signsIn(person);
      await phone.looks("final");
      await phone.taps("certificate");
      await phone.page.locator(".holder", { hasText: person.name }).waitFor();
      await phone.looks("certificate");
      note(medium, await prints(phone));
    });
    await onPhone(medium, async (school) => {
      const { number, code, address } = notes()[medium];
      await school.opens();
      await school.taps("check");
      await school.shows("check.lead");
      await school.looks("check");
      await checksInPart(school, number, code);
      await checks(school, number, "AAAA-AAAA-AAAA-AAAA", "unknown");
      assert.equal(await school.page.getByText(person.name).count(), 0);
      await checks(school, ` ${number.toLowerCase()} `, code.toLowerCase().replaceAll("-", " "), "stands");
      await school.page.goto("about:blank");
      await school.page.goto(address);
      await school.shows("checked.stands");
      await school.page.getByText(person.name).waitFor();
      assert.equal(await school.page.locator(".earlier-paper, [data-changed]").count(), 0);
    });
  });

  inStep("cancelled", `in ${medium} the check says that the certificate is cancelled`, () => onPhone(medium, async (phone) => {
    await phone.opens();
    await phone.page.goto(notes()[medium].address);
    await phone.shows("checked.cancelled");
    assert.equal(await phone.page.locator("[data-current]").getByText(phone.say("check.marks"), { exact: true }).count(), 0);
    await phone.looks("check-cancelled");
    await phone.taps("home");
    await phone.signsIn(person);
    await phone.shows("your.disqualified");
    await phone.shows("yourCertificate.cancelled");
    assert.equal(await phone.page.locator("[data-do=certificate], .total").count(), 0);
    await phone.looks("disqualified");
    await goes(phone.page, "#certificate/tet");
    await phone.page.waitForURL("**/#exam/tet");
    await phone.shows("yourCertificate.cancelled");
  }));
}

inStep("provisional", "the right code gets in after many wrong ones, through a crowd and a lost connection", () => onPhone("hi", async (phone) => {
  const { page } = phone;
  const tries = (code) => fetch(`${PORTAL}/api/v1/me`, { headers: { Authorization: `Candidate ${OM.candidate} ${code}` } });
  for (let count = 0; (await tries("A".repeat(16))).status !== 429; count += 1) assert.ok(count < 50, "guessing is not limited");
  await phone.opens();
  await page.route("**/api/v1/me", (route) => route.fulfill({ status: 503, json: { error: "busy", retry_after_seconds: 1 } }), { times: 1 });
  const stamps = [];
  page.on("request", (request) => stamps.push(request.headers()["pariksha-stamp"]));
  await page.evaluate(() => new MutationObserver(() => (globalThis.waits ??= new Set()).add(document.querySelector(".waiting")?.dataset.wait))
    .observe(document.body, { subtree: true, childList: true }));
  await phone.signsIn(OM);
  assert.deepEqual(await page.evaluate(() => [...globalThis.waits].filter(Boolean).sort()), ["wait.busy", "wait.moment", "wait.work"]);
  assert.ok(stamps.some(Boolean));
  await page.context().setOffline(true);
  await phone.taps("sheet");
  await phone.shows("refused.offline");
  await phone.looks("offline");
  await page.context().setOffline(false);
  await phone.shows("sheet.total");
}));

inStep("interim", "a withheld result says why, and an objection to it is changed and withdrawn", () => onPhone("en", async (phone) => {
  const { page } = phone;
  await phone.opens();
  await phone.signsIn(ILA);
  await page.locator("[data-status=withheld]", { hasText: "Documents missing" }).waitFor();
  await phone.shows("advice.withheld");
  assert.equal(await page.locator(".total").count(), 0);
  for (const place of [".outcome", "#foot"]) await page.locator(`${place} a[href="tel:02000000000"]`).waitFor();
  assert.match(await page.locator("#foot").textContent(), /Only for this exam\..*help@council\.example/u);
  assert.equal(await page.locator(".board-name").textContent(), "State Council of Examination");
  await phone.looks("withheld");
  await phone.taps("object");
  await page.locator("#ground-status").tap();
  await page.fill("#text", "I have sent them.");
  await attaches(phone, "notes.txt", Buffer.from("no evidence"));
  await phone.shows("refused.evidence-kind");
  await attaches(phone, "book.pdf", Buffer.from("%PDF-".padEnd(EVIDENCE_BYTES_MAX + 1)));
  await phone.shows("refused.too-large");
  await attaches(phone, "receipt.pdf", Buffer.from("%PDF-1.4"));
  await page.getByText("receipt.pdf").waitFor();
  await phone.looks("object-result");
  await phone.submits();
  await phone.taps("change");
  await page.fill("#text", "I sent them on Monday.");
  await phone.submits();
  await page.locator(".slip", { hasText: /PDF, 1 KB.*I sent them on Monday\./u }).waitFor();
  await phone.taps("withdraw");
  await phone.taps("withdraw-yes");
  await phone.shows("slip.withdrawnNext");
  await phone.looks("withdrawn");
  await phone.taps("done");
  await page.locator("[data-do=object]").waitFor();
  assert.equal(await page.locator("[data-do=objections]").count(), 0);
}));

inStep("final", "anybody reads the summary and the key, and a candidate's medium becomes the page's language", () => onPhone("mr", async (phone) => {
  const { page } = phone;
  await page.goto(PORTAL);
  await phone.signsIn(RAVI);
  await phone.shows("your.not-qualified");
  await phone.looks("not-qualified");
  await phone.taps("sign-out");
  await phone.taps("public");
  await page.locator("[data-do=publication]").nth(2).waitFor();
  await phone.looks("public");
  await amends(page, "**/exams/tet/3", ({ pass_marks: all, districts, counts }) => {
    all.push({ ...all[0], max: "9" });
    // The story's own districts are so small that the portal may leave them all out.
    districts.Latur = counts;
  });
  await phone.taps("publication");
  await phone.shows("public.maxima");
  await phone.shows("public.everybody");
  await phone.taps("districts");
  await phone.taps("signed");
  await phone.looks("publication");
  assert.match(await downloads(phone), /tlog-proof/u);
  await phone.taps("key");
  const key = cardOf(page, DISPUTED).locator(".option", { has: page.locator("[data-tag=key]") });
  await key.getByText(WORDS.mr.right).waitFor();
  await phone.looks("key");
  await page.selectOption("[data-do=view-in]", "ur");
  await key.getByText(WORDS.ur.right).waitFor();
}));

inStep("final", "a dropped question and a bonus name the candidate's answer once", () => onPhone("en", async (phone) => {
  const { page } = phone;
  const marked = new Map();
  await amends(page, "**/me/tet/sheet", ({ questions }) => {
    const answered = questions.filter(({ answers }) => answers[0]);
    for (const [at, status] of ["dropped", "bonus"].entries()) {
      answered[at].key.status = answered[at].verdict = status;
      marked.set(status, answered[at].key.item);
    }
  });
  await phone.opens();
  await phone.signsIn(PEOPLE[0]);
  await phone.taps("sheet");
  await phone.shows("sheet.total");
  for (const status of ["dropped", "bonus"]) {
    const card = cardOf(page, marked.get(status));
    await card.getByText(phone.say(`key.${status}`)).waitFor();
    assert.equal(await card.getByText(phone.say("sheet.yours")).count(), 1);
  }
}));

/** With her own digits, small letters and spaces; and at first with a wrong code. */
async function signsInAsSheTypes(phone, person) {
  const ownDigits = (text) => String(text).replace(/\d/gu, (digit) => String.fromCodePoint(WORDS[phone.language].zero + Number(digit)));
  await phone.opens();
  await phone.page.locator(`[data-news] .quoted[lang=${phone.language}]`).waitFor();
  assert.equal(await phone.page.locator("html").getAttribute("dir"), phone.language === "ur" ? "rtl" : "ltr");
  await phone.looks("home");
  await phone.types({ ...person, code: "AAAA-AAAA-AAAA-AAAA" });
  await phone.shows("home.refused");
  await phone.taps("lost");
  await phone.looks("refused");
  await phone.signsIn({ ...person, candidate: ownDigits(person.candidate), code: ownDigits(person.code.toLowerCase().replaceAll("-", " ")) });
  await phone.looks("provisional");
}

/** Gives her number of the disputed question. */
async function readsHerSheet(phone) {
  const { page } = phone;
  const { right, key } = WORDS[phone.language];
  await phone.taps("sheet");
  await phone.shows("sheet.total");
  assert.equal(await phone.total(), "5 / 10");
  assert.equal(await page.title(), `${phone.say("sheet.title")} · ${await page.locator(".board-name").textContent()}`);
  const card = cardOf(page, DISPUTED);
  const tagged = (tag) => card.locator(".option", { has: page.locator(`[data-tag=${tag}]`) }).locator("input + span").innerText();
  assert.deepEqual([await tagged("mine"), await tagged("key"), await card.getAttribute("data-verdict")], [right, key, "wrong"]);
  await phone.looks("sheet");
  await phone.taps("sections");
  await phone.taps("overview");
  await phone.looks("overview");
  for (const [filter, count] of [["unanswered", 1], ["wrong", 4]]) {
    await phone.taps(`filter-${filter}`);
    await page.locator(`[data-do=filter-${filter}][aria-current]`).waitFor();
    assert.equal(await page.locator("article.asked").count(), count);
  }
  return card.getAttribute("data-no");
}

/** Her photo is too large, the page is reloaded, and the portal's first reply is lost. */
async function objects(phone, no) {
  const { page, language } = phone;
  const { right, text } = WORDS[language];
  const stem = await cardOf(page, DISPUTED).locator(".stem").innerText();
  await phone.taps("object", cardOf(page, DISPUTED));
  await page.locator("#ground-wrong-key").tap();
  assert.equal(await heading(page), phone.say("object.question", { no }));
  await phone.submits();
  await phone.shows("form.proposedNeeded");
  await page.locator("[data-proposal] .option", { hasText: right }).tap();
  await page.fill("#text", text);
  await attaches(phone, "page.png", await largePhoto(page));
  await page.locator(".attached img").waitFor();
  await page.reload();
  await page.locator(".attached img").waitFor();
  assert.equal(await page.inputValue("#text"), text);
  await phone.looks("object");
  await page.route(OBJECTIONS, (route) => route.fetch().then(() => route.abort()), { times: 1 });
  await phone.submits();
  await phone.shows("form.offline");
  await phone.submits();
  await phone.shows("slip.received");
  assert.equal(await page.locator(".slip .quoted").innerText(), text);
  assert.equal(await page.locator(".slip [data-beginning]").innerText(), stem.trim());
  await page.locator(".slip [data-kind=words]", { hasText: right }).waitFor();
  await page.locator(".slip dt", { hasText: phone.say("slip.evidence") }).waitFor();
  await phone.shows("upload.done");
  await phone.looks("slip");
  assert.equal(pagesOf(await page.pdf({ preferCSSPageSize: true })), 1);
  note(language, { no, slip: await page.locator("[data-slip]").innerText() });
}

async function attaches(phone, name, buffer) {
  const [chooser] = await Promise.all([phone.page.waitForEvent("filechooser"), phone.taps("attach")]);
  await chooser.setFiles({ name, mimeType: "application/octet-stream", buffer });
}

/** A PNG of noise, which does not compress. */
async function largePhoto(page) {
  const url = await page.evaluate(() => {
    const canvas = Object.assign(document.createElement("canvas"), { width: 1000, height: 800 });
    const noise = new ImageData(1000, 800);
    noise.data.forEach((_, at) => (noise.data[at] = at % 4 === 3 ? 255 : Math.random() * 256));
    canvas.getContext("2d").putImageData(noise, 0, 0);
    return canvas.toDataURL();
  });
  const photo = Buffer.from(url.split(",")[1], "base64");
  assert.ok(photo.length > EVIDENCE_BYTES_MAX);
  return photo;
}

/** The page opens in English and changes to her medium, so two languages are loaded: the most that a first visit needs. */
async function visitsFirst(phone, person) {
  const requests = [];
  phone.page.on("request", (request) => requests.push(request));
  await phone.page.goto(PORTAL);
  await phone.signsIn(person);
  const visit = [...requests];
  const sizes = await Promise.all(visit.map((request) => request.sizes()));
  const bytes = sizes.reduce((sum, { responseHeadersSize, responseBodySize }) => sum + responseHeadersSize + responseBodySize, 0);
  const names = visit.map((request) => request.url().split("/").pop());
  console.log(`a first visit: ${bytes} bytes: ${names.map((name, at) => `${name || "/"} ${sizes[at].responseBodySize}`).join(", ")}`);
  assert.deepEqual(names.sort(), ["", "app.css", "app.js", "board", "en.json", "me", `${person.medium}.json`].sort());
  assert.ok(bytes <= FIRST_VISIT_BYTES_MAX, `${bytes} bytes`);
}

async function downloads(phone) {
  const [download] = await Promise.all([phone.page.waitForEvent("download"), phone.taps("download")]);
  assert.match(download.suggestedFilename(), /^tet-.*\.tlog-proof$/u);
  return readFileSync(await download.path(), "utf8");
}

const pagesOf = (pdf) => pdf.toString("latin1").match(/\/Type \/Page\b/gu).length;

/** Gives what stands on the paper. Its QR code is read where `zbarimg` is installed. */
async function prints({ page }) {
  await page.evaluate(() => (globalThis.print = () => (globalThis.isPrinted = true)));
  await page.locator("[data-do=print]").tap();
  assert.ok(await page.evaluate(() => globalThis.isPrinted));
  const pdf = await page.pdf({ preferCSSPageSize: true });
  assert.equal(pagesOf(pdf), 1);
  assert.match(pdf.toString("latin1"), /\/MediaBox \[0 0 59[45]\.?\d* 84[12]\.?\d*\]/u);
  const [number, code] = await Promise.all(["number", "code"].map((name) => page.locator(`[data-${name}]`).innerText()));
  const address = `${PORTAL}/#check/${number}/${code}`;
  const picture = `${setting("PARIKSHA_NOTES")}.png`;
  await page.emulateMedia({ media: "print" });
  await page.setViewportSize({ width: 703, height: 1032 });
  assert.ok(await page.locator(".certificate").evaluate((one) => one.scrollHeight <= one.clientHeight), "the certificate is cut off");
  writeFileSync(picture, await page.locator(".verify svg").screenshot());
  const scanned = spawnSync("zbarimg", ["--quiet", "--raw", picture], { encoding: "utf8" });
  if (scanned.error) console.log("zbarimg is missing, so the QR code was not read");
  else assert.equal(scanned.stdout.trim(), address);
  return { number, code, address, lines: await linesIn(page.locator(".certificate")) };
}

/** Something is missing, in an address and then in what is typed. That is no verdict on the certificate. */
async function checksInPart(school, number, code) {
  await goes(school.page, `#check/${number}/${code.slice(0, -1)}`);
  await school.shows("check.codeNeeded");
  await school.page.fill("#certificate", number.slice(0, -1));
  await school.submits();
  await school.shows("check.digitsNeeded");
  assert.equal(await school.page.locator("[data-check]").count(), 0);
}

async function checks(school, number, code, status) {
  await school.page.fill("#certificate", number);
  await school.page.fill("#check-code", code);
  await school.submits();
  await school.page.locator(`[data-check=${status}]`).waitFor();
  if (status !== "unknown") await school.taps("how");
  await school.looks(`check-${status}`);
}
