// What has changed and why, at 360 px in Marathi and in Urdu. The exam is in tests/system/browser/portal/changes.rs.
// Settings: see phone.mjs.
import assert from "node:assert/strict";
import { PEOPLE, inStep, onPhone } from "./phone.mjs";

const signedIn = (person, use) => () => onPhone(person.medium, async (phone) => {
  await phone.opens();
  await phone.signsIn(person);
  await use(phone);
});

/** The open part of "What has changed": each row's was, is and cause. */
const changes = ({ page }) => page.locator(".changes > [data-revision] [data-change]").evaluateAll((rows) => Object.fromEntries(
  rows.map((row) => [row.dataset.change, [...row.querySelectorAll("[data-when], .cause")].map((one) => one.textContent)])));

/** Checks the screen, which has none of the staff's words. */
async function reads(phone, name) {
  await phone.looks(name);
  // The board's key and a list's hash are random, and can contain "2v1" or "/am+".
  const random = await phone.page.locator("main .long-facts .code").allTextContents();
  const words = random.reduce((text, value) => text.replace(value, ""), await phone.page.locator("main").innerText());
  assert.doesNotMatch(words, /\dv\d|\b(IST|[ap]m|root|relaxation|disability|undefined|null)\b|\.\d{5}/u);
}

inStep("withheld", "a provisional key says that he is withheld, and adds up no total", signedIn(PEOPLE[2], async (phone) => {
  await phone.page.locator(".outcome", { hasText: phone.say("your.withheld") }).getByText("Documents").waitFor();
  await reads(phone, "held");
  await phone.taps("sheet");
  await phone.page.locator("article.asked").first().waitFor();
  await phone.shows("exam.noTotal");
  assert.equal(await phone.page.locator(".total, .by-section").count(), 0);
}));

for (const person of PEOPLE.slice(0, 2)) {
  inStep("revised", `in ${person.medium} she fails by the other paper's key`, signedIn(person, async (phone) => {
    const { say } = phone;
    assert.deepEqual(await changes(phone), {
      "change.status": [say("status.qualified"), say("status.not-qualified"), say("cause.other-key")],
      "result.counted": ["6 / 10", "5.3333 / 10", say("change.sameCause")],
      "result.raw": ["7 / 10", "7 / 10", say("change.none")],
    });
    assert.deepEqual(await phone.page.locator(".outcome .out-of").allInnerTexts(), ["5.3333 / 10", "7 / 10", "5.3333 / 10"]);
    await phone.shows("yourCertificate.cancelled");
    await phone.shows("result.rankOf", { rank: "3", count: "7" });
    await phone.page.locator("main .contact a[href^=tel]").waitFor();
    await reads(phone, "changed-by-other-key");
  }));
}

for (const person of PEOPLE.slice(2, 4)) {
  inStep("revised", `in ${person.medium} he fails by his category, and not by the key`, signedIn(person, async (phone) => {
    const { say } = phone;
    assert.deepEqual(await changes(phone), {
      "change.status": [say("status.qualified"), say("status.not-qualified"), say("cause.category")],
      "public.passMarks": ["5", "6", say("change.sameCause")],
      "person.category": ["SC", "Open", say("cause.details")],
    });
    await reads(phone, "changed-by-category");
  }));
}

inStep("orders", "her award stands apart, and the public sees how many qualify by one", signedIn(PEOPLE[0], async (phone) => {
  const { page, say } = phone;
  assert.deepEqual((await changes(phone))["change.status"], [say("status.not-qualified"), say("status.qualified"), say("cause.awarded")]);
  assert.deepEqual([await phone.total(), await page.locator("[data-awarded]").innerText()], ["6.3333 / 10", "+1"]);
  assert.deepEqual(await page.locator("[data-order] .quoted").allInnerTexts(), ["Judgment", "Petition", "Appeal"]);
  await reads(phone, "awarded");
  await phone.taps("public");
  await phone.taps("publication");
  assert.equal(await page.locator("[data-by-award]").innerText(), "2");
  await phone.taps("signed");
  await reads(phone, "summary-with-awards");
}));

inStep("orders", "he reads that his sitting was annulled, and why", signedIn(PEOPLE[3], async (phone) => {
  await phone.page.locator(".outcome", { hasText: phone.say("your.annulled") }).getByText("Leak").waitFor();
  assert.equal((await changes(phone))["change.status"][2], phone.say("cause.annulled"));
  await phone.taps("earlier-changes");
  await phone.shows("cause.category");
  await reads(phone, "annulled");
}));
