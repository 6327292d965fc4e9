// What a candidate sees of the board's changes: a late start, the reserve paper, a notice, more time, a cancellation. Plans its own exam.
import assert from "node:assert/strict";
import { test } from "node:test";
import { DISTRICT, NODE, addressOf, board, fileWith, register } from "../../drivers/hall.mjs";
import { question, telling, withDevices } from "../../drivers/page.mjs";
import { Person } from "../../drivers/person.mjs";
import { eventually, learns, looksOften } from "../../drivers/waiting.mjs";

const WHO = { candidate: 910_001, code: "7K2M-9QXD-4HTB-6WRC", url: addressOf(NODE) };
const TEXT = "read <b>50</b>, not 500";

async function paperOf(title) {
  const rows = [1, 2, 3, 4, 5, 6].map((number) => `A,${title} ${number}?,yes,no\n`);
  return (await board("paper", "import", fileWith(`${title}.csv`, `key,stem,a,b\n${rows.join("")}`), "--title", title)).paper;
}

test("the page follows the board's changes, and a notice stands at its question", async () => {
  await register("changed", "Eligibility Test", ["number,name,district,access_code", `${WHO.candidate},Om,${DISTRICT},${WHO.code}`]);
  const [first, reserve] = [await paperOf("Leaked"), await paperOf("Reserve")];
  const plan = ["--opens", "now", "--closes", "+1h", "--duration", "60m", "--districts", DISTRICT, "--exam", "changed"];
  const { id } = await board("sitting", "create", "--paper", first, "--reserve", reserve, "--title", "Science", ...plan);
  const change = (...words) => board("sitting", "change", String(id), ...words);
  await change("--start-late", "1h", "--reason", "No power");
  await withDevices(async ({ device }) => {
    const context = await device();
    await looksOften(context);
    const person = await Person.at(context, WHO);
    const { page } = person;
    const shows = (text) => learns(page.locator("main").getByText(text));
    await telling(page, async () => {
      await person.until("instructions");
      await shows("This exam starts late. Reason: No power");
      await page.locator("#has-read").check();
      await page.locator("[data-do=begin]").click();
      await change("--paper", reserve);
      await board("paper", "release", reserve);
      await question(page).getByText(/Reserve \d/u).waitFor();

      await person.opens(3);
      const item = await person.item();
      await person.opens(1);
      await change("--more-time", "15m");
      await board("sitting", "notice", String(id + 1), `Question ${item}: ${TEXT}`, "--mr", "५०० ऐवजी ५० वाचा");
      await shows(`about question 3: ${TEXT}`);
      await shows("has added 15 min");
      for (let unread = 2; unread > 0; unread -= 1) await page.locator("[data-do=notice-read]").first().click();
      assert.equal(await page.locator(".board").count(), 0);
      await person.opens(3);
      await shows(TEXT);
      await change("--cancel", "--reason", "Flood");
      await shows(/has cancelled this exam.*Reason: Flood/u);
    });
    // The record of it is on its way to the centre.
    const notices = await eventually("the centre knows that the notice was shown", async () => {
      const shown = await board("sitting", "show", String(id));
      return shown.notices[0].reached && shown.notices;
    });
    assert.deepEqual(notices.map((notice) => [notice.reached, notice.not_reached]), [[1, []]]);
  });
});
