// The page behind a school's filter, which answers in the node's place, cuts what it sends, and loses some of it. Settings: see drivers/hall.mjs.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Filter, halved, ownPage } from "../../drivers/filter.mjs";
import { NODE, portOf, somebodyAt, tell } from "../../drivers/hall.mjs";
import { telling, withBrowser } from "../../drivers/page.mjs";
import { Person } from "../../drivers/person.mjs";
import { mapped } from "../../drivers/relay.mjs";

// Files that a script is tried out with (drivers/source.mjs) pass no filter.
delete process.env.PARIKSHA_PAGE_SOURCE;

/** One file of so many is lost, one replaced, and one cut. */
const EVERY = 10;
const KINDS = "/js/question/kinds/question.js";

/** What a filter does to a file; a browser keeps what comes for as long as it would keep the file. */
const HARMS = {
  page: async (ask) => {
    const { headers } = await ask();
    return { ...ownPage(200), headers: { ...headers, "content-type": "text/html" } };
  },
  cut: async (ask) => halved(await ask()),
  lose: () => Promise.reject(new Error("lost")),
};

/** Runs `sit(device, asked)` in a browser that reaches the node through a filter, which does to a path what `harmOf` says; `asked` has the paths. */
async function filtered(harmOf, sit) {
  const filter = await Filter.before(portOf(NODE));
  const asked = [];
  filter.behind = ({ url }, ask) => {
    const [path] = url.split("?");
    asked.push(path);
    const harm = harmOf(path);
    return harm ? HARMS[harm](ask) : ask();
  };
  try {
    await withBrowser(mapped([[portOf(NODE), filter]]), ({ device }) => sit(device, asked));
  } finally {
    await filter.close();
  }
}

test("a filter damages three of ten files once: the page comes up, and the exam begins when all of it is there", async () => {
  const seen = new Set();
  let isKindsHeld = true;
  const harmOf = (path) => {
    if (!path.startsWith("/v/")) return undefined;
    if (path.endsWith(KINDS) && isKindsHeld) return "page";
    const isAgain = seen.has(path);
    seen.add(path);
    // The second copy of the script that mends the rest is the one that comes.
    if (isAgain || path.includes("~")) return undefined;
    // That script has no hash, so a browser would run half of it and report a syntax error.
    return path.endsWith("/first.js") ? "lose" : Object.keys(HARMS)[seen.size % EVERY];
  };
  await filtered(harmOf, async (device, asked) => {
    const person = await Person.at(await device(), somebodyAt(NODE));
    const { page } = person;
    await telling(page, async () => {
      await person.until("lobby");
      await page.getByText("Files of this page that are still missing: 1.").waitFor();
      await person.until("instructions");
      await person.begins();
      await page.locator("[role=status]").getByText("still missing: 1.").waitFor();
      assert.ok(!asked.some((path) => path.endsWith("/start")), "the time runs, and the exam cannot be shown");
      isKindsHeld = false;
      await person.until("item");
      await person.answers();
      await person.isAtDistrict();
      await page.reload();
      await person.until("item");
      await person.seesAllGiven();
      await person.hasReceipt();
    });
    tell(person);
  });
});

test("a filter that keeps what it damaged is passed by", async () => {
  const harmOf = (path) => (/\/v\/\w+\/js\/parts\.js/u.test(path) ? "cut" : undefined);
  await filtered(harmOf, async (device) => {
    const person = await Person.at(await device(), somebodyAt(NODE));
    await telling(person.page, async () => {
      await person.until("item");
      await person.answers();
      await person.hasReceipt();
    });
    tell(person);
  });
});
