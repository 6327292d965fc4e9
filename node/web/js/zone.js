// The installation's time zone, in which the pages show every time, whatever zone the device is set to. Servers give its name and its
// offsets in two headers of their responses, unless it is India's. The browser's own rules are never used: they may be years old.

const INDIA = "Asia/Kolkata";
export const INDIAS_OFFSETS = "0:19800";
/** The name in `localStorage`, from which a page that is reloaded without a server reads the zone. */
const KEPT = "zone-offsets";

let [zone, offsets] = [INDIA, INDIAS_OFFSETS];
try {
  [zone, offsets] = localStorage.getItem(KEPT)?.split(" ") ?? [zone, offsets];
} catch {
  // The browser blocks site data. The first response gives the zone.
}

/** @param {Headers} headers of a successful response */
export function noteZone(headers) {
  const named = headers.get("Pariksha-Zone") ?? INDIA;
  const listed = named === INDIA ? INDIAS_OFFSETS : headers.get("Pariksha-Offsets");
  // The other node of a pair gives no offsets until it is upgraded.
  if (!listed || (named === zone && listed === offsets)) return;
  [zone, offsets] = [named, listed];
  try {
    localStorage.setItem(KEPT, `${zone} ${offsets}`);
  } catch {
    // The zone then lasts until the page is reloaded.
  }
}

/**
 * A date whose time in UTC is what the zone's clocks show at an instant. Format it with `timeZone: "UTC"`.
 * @param {number} ms
 * @param {string} [listed] another zone's offsets
 */
export function wallClock(ms, listed = offsets) {
  const changes = listed.split(",").map((change) => change.split(":").map(Number)).reverse();
  const [, seconds] = changes.find(([since]) => since * 1000 <= ms) ?? changes[0];
  return new Date(ms + seconds * 1000);
}

export const isIndia = () => zone === INDIA;

/** What follows a time outside India, such as "(Europe/Berlin)". */
export const zoneLabel = () => `(${zone.replaceAll("_", " ")})`;
