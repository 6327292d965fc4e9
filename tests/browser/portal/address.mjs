// Teachers on phones, who have only the portal's address. Settings: see phone.mjs, and
//
// PARIKSHA_SERVERS    JSON: [{"host": "…", "port": 1, "operator": 2}, …] of Mumbai's two exam servers, and then Pune's
// PARIKSHA_SHEET      JSON: the invigilator's sheet for Pune's test
import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { MOUSE } from "../drivers/hands.mjs";
import { isAtDistrict, setting, telling, withBrowser } from "../drivers/page.mjs";
import { Person } from "../drivers/person.mjs";
import { Relay } from "../drivers/relay.mjs";
import { PEOPLE, PHONE, Phone, note } from "./phone.mjs";

const SERVERS = JSON.parse(setting("PARIKSHA_SERVERS"));
const [MUMBAI, SECOND, PUNE] = SERVERS;
const [ASHA, MEERA, RAVI] = PEOPLE;
/** The exam page ignores a second tap at the same place within 400 ms, and its link appears where its button was. */
const AFTER_TAP_MS = 500;
const urlOf = ({ host }) => `https://${host}/`;

/** The address from which the exam server last saw a browser come. */
async function lastVisitor({ operator }) {
  return (await (await fetch(`http://127.0.0.1:${operator}/care`)).json()).last_visitor;
}

/** The teacher's phone is on a page already, which need not be the exam's. */
const teacherAt = ({ page }, who) => Object.assign(new Person(who, MOUSE), { page, context: page.context() });

async function choosesDistrict(phone, name, server) {
  await phone.opens();
  const link = phone.page.getByRole("link", { name });
  await link.waitFor();
  await phone.looks("districts");
  await link.tap();
  await phone.page.waitForURL(`${urlOf(server)}#lang=${phone.language}`);
  await phone.page.locator(`html[lang=${phone.language}] [data-do=check]`).waitFor();
}

async function changesHerAddress(phone, carrier) {
  await choosesDistrict(phone, /pune/iu, PUNE);
  const asha = teacherAt(phone, ASHA);
  await asha.until("item");
  await asha.answers();
  await isAtDistrict(phone.page);
  assert.equal(await lastVisitor(PUNE), "127.0.0.2");

  // The old address goes silent with an answer on its way, and the carrier gives her another.
  await asha.goes("next");
  carrier.swallow();
  await asha.answers();
  await phone.page.locator("article [data-safety=device]").waitFor();
  await asha.goes("next");
  carrier.source = "127.0.0.3";
  await carrier.heal();
  await asha.answers();
  await isAtDistrict(phone.page);
  assert.equal(await lastVisitor(PUNE), "127.0.0.3");

  await asha.seesAllGiven();
  await asha.hasReceipt();
  note("moved", asha.account());
}

async function triesThePortalsSignIn(phone) {
  await phone.opens();
  await phone.taps("second");
  const links = await phone.page.locator(".districts a").evaluateAll((all) => all.map((link) => link.href));
  assert.deepEqual(links, [MUMBAI, PUNE, SECOND].map((server) => `${urlOf(server)}#lang=${phone.language}`));
  await phone.types(MEERA);
  await phone.shows("districts.above");
  await phone.looks("districts-refused");
  await choosesDistrict(phone, /mumbai/iu, MUMBAI);
  await teacherAt(phone, MEERA).until("item");
}

async function comesToTheWrongServer(phone) {
  const { page } = phone;
  const asked = new Set();
  page.on("request", (request) => asked.add(new URL(request.url()).host));
  const policy = (await page.goto(urlOf(PUNE))).headers()["content-security-policy"];
  assert.doesNotMatch(policy, /mumbai/u);
  await page.locator("[data-do=check]").waitFor();
  const link = page.locator("[data-do=to-exam]");
  await phone.types({ ...RAVI, code: MEERA.code });
  await page.locator("#code[aria-invalid]").waitFor();
  assert.equal(await link.count(), 0, "a wrong code gets no link");
  await pause(AFTER_TAP_MS);
  await phone.types(RAVI);
  const right = `${urlOf([MUMBAI, SECOND][RAVI.candidate % 2])}#c=${RAVI.candidate}&lang=${phone.language}`;
  assert.equal(await link.getAttribute("href"), right);
  await phone.looks("wrong-server");
  assert.deepEqual([...asked], [PUNE.host], "the page does not try the link");
  await pause(AFTER_TAP_MS);
  await link.tap();
  await page.waitForURL(right);
  await teacherAt(phone, RAVI).until(phone.language === "en" ? "item" : "start");
}

/** The invigilator comes from the address at which a stranger guesses. */
async function isNotLockedOut(phone) {
  const { page } = phone;
  const { code, extra_digits: extra } = JSON.parse(setting("PARIKSHA_SHEET"));
  await page.goto(`${urlOf(PUNE)}hall`);
  await page.fill("[name=name]", "Balu");
  await page.fill("[name=code]", code);
  // The limit is for a minute, which a slow machine may outlast: so the stranger guesses just before each of her tries.
  await page.route("**/hall/sign-in*", async (route) => {
    await page.evaluate(async () => {
      const guess = { method: "POST", headers: { "content-type": "application/json" }, body: '{"name": "Stranger", "code": "0000-0000-0000"}' };
      while ((await fetch("/hall/sign-in?stranger", guess)).status === 401);
    });
    await route.continue();
  });
  await page.route("**/hall/sign-in?stranger", (route) => route.continue());
  await page.locator("button.primary").tap();
  await page.locator(".bad", { hasText: "8" }).waitFor();
  await phone.looks("hall-limited");
  await page.fill("[name=code]", `${code} ${extra}`);
  await page.locator("button.primary").tap();
  await page.locator("[name=code]").waitFor({ state: "detached" });
}

test("one address leads each teacher to her exam", async () => {
  const carrier = await Relay.before(PUNE.port);
  carrier.source = "127.0.0.2";
  const rules = SERVERS.map(({ host, port }) => `MAP ${host} 127.0.0.1:${host === PUNE.host ? carrier.port : port}`);
  const args = [`--host-resolver-rules=${rules},MAP * ~NOTFOUND,EXCLUDE 127.0.0.1`, "--no-proxy-server", "--ignore-certificate-errors"];
  await withBrowser(args, async ({ device }) => {
    for (const [language, story] of [
      ["mr", triesThePortalsSignIn], ["mr", comesToTheWrongServer], ["en", comesToTheWrongServer], ["en", isNotLockedOut],
      ["en", (phone) => changesHerAddress(phone, carrier)],
    ]) {
      const context = await device({ ...PHONE, locale: `${language}-IN` });
      const phone = new Phone(await context.newPage(), language);
      await telling(phone.page, () => story(phone));
      assert.deepEqual(phone.findings, []);
      await context.close();
    }
  });
  await carrier.close();
});
