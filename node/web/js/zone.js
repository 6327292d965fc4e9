// The installation's time zone, in which the pages show every time, whatever zone the device is set to. Servers name it in a header of
// their responses, unless it is India's.

export const INDIA = "Asia/Kolkata";
/** The name in `localStorage`, from which a page that is reloaded without a server reads the zone. */
const KEPT = "zone";

let zone = INDIA;
try {
  zone = localStorage.getItem(KEPT) ?? INDIA;
} catch {
  // The browser blocks site data. The first response names the zone.
}

/** @param {Headers} headers of a successful response */
export function noteZone(headers) {
  const named = headers.get("Pariksha-Zone") ?? INDIA;
  if (named === zone) return;
  zone = named;
  try {
    localStorage.setItem(KEPT, zone);
  } catch {
    // The zone then lasts until the page is reloaded.
  }
}

/** The zone's IANA name, or UTC if this browser is too old to know it. */
export function timeZone(name = zone) {
  try {
    new Intl.DateTimeFormat("en", { timeZone: name }).format();
    return name;
  } catch {
    return "UTC";
  }
}

/** What follows a time outside India, such as "(Europe/Berlin)". */
export const zoneLabel = () => `(${timeZone().replaceAll("_", " ")})`;
