// Measures what the system check judges. Each measurement stands for itself: one that fails says so and stops no other.
import { Client } from "../district/client.js";
import { Problem } from "../district/problems.js";
import { unreached } from "../district/reach.js";
import { DistrictClock } from "../district/timer.js";
import { languageName } from "../question/languages.js";
import { median } from "./check_rules.js";
import { lacksDevanagari } from "./devanagari.js";
import { OTHER_MEDIUMS, lacksFont } from "./fonts.js";
import { isBlocked } from "./storage.js";

/** @typedef {import("../app.js").App} App */

const SAMPLE_BYTES = 16_384;
const TRIPS = 5;

/** What the exam needs and a browser's settings can take away. One that is too old does not come so far: see first.js. */
const FEATURES = {
  IndexedDB: () => globalThis.indexedDB,
  "<dialog>": () => globalThis.HTMLDialogElement,
};

/**
 * All that the check looks at.
 * @param {App} app
 * @returns {Promise<import("./check_rules.js").Measured>}
 */
export async function measure(app) {
  const [storageMs, isPersistent, roomBytes, roundTripMs, others] = await Promise.all([
    storageTime(app.storage), persistence(), room(), roundTrip(app), otherNodes(app),
  ]);
  return {
    isSecure: isSecureContext, isBlocked: isBlocked(), storageMs, isPersistent, roomBytes, roundTripMs, others,
    lacking: Object.entries(FEATURES).flatMap(([name, has]) => (has() ? [] : [name])),
    showsFormulas: "MathMLElement" in globalThis, browsers: document.documentElement.dataset.browsers ?? "",
    // After the round trips: these may be the first to tell district time.
    clockOffMs: clockOff(app.clock.at(performance.now())),
    lacksDevanagari: lacksDevanagari(), fonts: missingFonts(app),
    screen: { width: innerWidth, height: innerHeight },
  };
}

/**
 * The mediums that this device cannot show, named in the page's language.
 * @param {App} app
 */
function missingFonts({ visit, language }) {
  const medium = visit?.session.candidate.medium;
  const names = (/** @type {string[]} */ mediums) => mediums.filter(lacksFont).map((each) => languageName(each, language)).join(", ");
  return { own: names(medium ? [medium] : []), others: names(OTHER_MEDIUMS) };
}

/**
 * How far the device's own clock is off.
 * @param {number | null} districtTime
 */
const clockOff = (districtTime) => (districtTime === null ? null : Date.now() - districtTime);

/**
 * How long it takes until something is on disk and read back as it was; null where it is not.
 * @param {App["storage"]} storage
 */
async function storageTime(storage) {
  const sample = crypto.getRandomValues(new Uint8Array(SAMPLE_BYTES));
  const before = performance.now();
  try {
    const kept = await storage.tryOut(sample);
    const took = Math.round(performance.now() - before);
    return kept.every((byte, at) => byte === sample[at]) ? took : null;
  } catch {
    return null;
  }
}

/** Only looks. To `persist()` Firefox answers when a person has answered its question, and that may be never. */
async function persistence() {
  const asked = await navigator.storage?.persisted?.().catch(() => null);
  return asked ?? null;
}

async function room() {
  const { quota, usage } = (await navigator.storage?.estimate?.().catch(() => null)) ?? {};
  return quota === undefined || usage === undefined ? null : quota - usage;
}

/**
 * The median of some small requests; null where the district answered to none.
 * @param {App} app
 */
async function roundTrip({ client, visit }) {
  const times = [];
  for (let trip = 0; trip < TRIPS; trip += 1) {
    const before = performance.now();
    try {
      await client.look(visit?.session.token ?? "", null);
    } catch (error) {
      // That it refuses is an answer too.
      if (!(error instanceof Problem)) throw error;
      if (error.slug === "unreachable") break;
    }
    times.push(performance.now() - before);
  }
  const middle = median(times);
  return middle === null ? null : Math.round(middle);
}

/**
 * How many other nodes the district has, and which do not answer; null where the node in use does not name them.
 * @param {App} app
 */
async function otherNodes({ client }) {
  /** @type {{nodes: {url: string}[]} | null} */
  const told = await client.json("GET", "nodes").catch(() => null);
  if (!told) return null;
  const others = new Client(new DistrictClock());
  others.setNodes(told.nodes.slice(1).map(({ url }) => url));
  const missing = await unreached(others.each());
  return { count: others.nodes.length, missing, isForbidden: missing.length > 0 && await forbidsLocalNetwork() };
}

/**
 * Chromium lets a page from a public address call a private one only with this permission, which a failed try has just asked for.
 * Other browsers, and Chromium before 145, reject the name.
 */
async function forbidsLocalNetwork() {
  const name = /** @type {PermissionName} */ ("local-network");
  const permission = isSecureContext ? await navigator.permissions?.query({ name }).catch(() => null) : null;
  return permission?.state === "denied";
}
