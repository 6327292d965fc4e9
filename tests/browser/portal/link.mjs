// Teachers who tap the link of their slip. Settings: see phone.mjs, where each person also has a `link`, and
//
// PARIKSHA_SERVERS    JSON: [{"host": "…", "port": 1}, …] of Mumbai's two exam servers, and then Pune's
import assert from "node:assert/strict";
import { setting, telling, withBrowser } from "../drivers/page.mjs";
import { Relay } from "../drivers/relay.mjs";
import { PEOPLE, PHONE, PORTAL, Phone, inStep } from "./phone.mjs";

const SERVERS = JSON.parse(setting("PARIKSHA_SERVERS"));
const [DEAD, WORKING] = SERVERS;
/** Asha has her marks of Pune's test. Sita has yet to sit Mumbai's. */
const [ASHA, , , SITA] = PEOPLE;
const BOARDS_WORDS = /admit card|\bboard\b|\bhall\b/iu;

const inLanguage = ({ link }, language) => `${link.replace(/&l=\w+/u, "")}&l=${language}`;

async function reachesHerTest({ page }, person, title) {
  await page.goto(inLanguage(person, "en"));
  await page.locator("[data-view=test] h1", { hasText: title }).waitFor();
  assert.equal(page.url(), `https://${WORKING.host}/`);
}

async function findsNoServer(phone) {
  const { page } = phone;
  await page.route("**/ready", (route) => route.abort());
  await page.goto(inLanguage(SITA, phone.language));
  const marks = page.locator(`main[lang=${phone.language}] [data-do=marks]`);
  await marks.waitFor();
  assert.equal(page.url(), `${PORTAL}/go`);
  await marks.tap();
  await phone.shows("link.waiting");
  await phone.looks("no-marks-yet");
}

async function hasAnOldCode(phone) {
  await phone.page.goto(inLanguage({ link: SITA.link.replace(/c=\w+/u, `c=${ASHA.code.replaceAll("-", "")}`) }, phone.language));
  await phone.shows("link.refused");
}

async function seesHerMarks(phone) {
  const { page } = phone;
  await page.goto(inLanguage(ASHA, "en"));
  await phone.total();
  assert.equal(page.url(), `${PORTAL}/`);
  assert.doesNotMatch(await page.locator("body").textContent(), BOARDS_WORDS);
  await phone.taps("sign-out");
  await page.locator("#code").waitFor();
  assert.doesNotMatch(await page.locator("body").textContent(), BOARDS_WORDS);
}

/** Runs each story on a new phone, and checks that no code is left in the tab's history, or was sent in an address or a referrer. */
async function tell(stories) {
  const silent = await Relay.before(DEAD.port);
  silent.swallow();
  const rules = SERVERS.map(({ host, port }) => `MAP ${host} 127.0.0.1:${host === DEAD.host ? silent.port : port}`);
  const args = [`--host-resolver-rules=${rules},MAP * ~NOTFOUND,EXCLUDE 127.0.0.1`, "--no-proxy-server", "--ignore-certificate-errors"];
  await withBrowser(args, async ({ device }) => {
    for (const [language, story] of stories) {
      const context = await device(PHONE);
      const [phone, seen] = [new Phone(await context.newPage(), language), []];
      context.on("request", (request) => seen.push(request.url().split("#")[0], request.headers().referer ?? ""));
      await telling(phone.page, () => story(phone));
      const { entries } = await (await context.newCDPSession(phone.page)).send("Page.getNavigationHistory");
      assert.equal(entries.length, 2, "Back leads to where she was before the link");
      seen.push(...entries.map(({ url }) => url), await phone.page.evaluate(() => document.referrer));
      for (const { code } of [ASHA, SITA]) assert.deepEqual(seen.filter((text) => text.includes(code.replaceAll("-", ""))), []);
      assert.deepEqual(phone.findings, []);
      await context.close();
    }
  });
  await silent.close();
}

inStep("before", "a link leads past a dead server to her test, or to her marks", () => tell([
  ["en", (phone) => reachesHerTest(phone, SITA, "Training-mumbai")], ["ur", findsNoServer], ["mr", hasAnOldCode], ["en", seesHerMarks],
]));

inStep("moved", "her old link leads to her new district", () => tell([["en", (phone) => reachesHerTest(phone, ASHA, "Training-moved")]]));
