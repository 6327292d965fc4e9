// Fetches the page's files into the browser's cache while there is a connection: what is imported later comes from there,
// also when the LAN is down. The files' addresses hold their version, so a copy never ages.
//
// A module that failed to come is never asked for again by a browser until the page is loaded anew; so whatever is imported
// after the start is fetched here first, as often as it takes, and compared with its hash: a filter may have put a page of its own in its
// place, or cut it, and a browser would keep that for good.
//
// Known gap: a browser that does not trust the node's certificate caches nothing, so it loads these files twice, and again after each
// reload. After a link, first.js therefore loads the exam's script once, and has the browser check it.
import { unreachable } from "../district/problems.js";
import { toHex } from "../hex.js";
import { jittered, wait } from "../waiting.js";

/** Requests at a time: a hall of devices does this at once. */
const AT_ONCE = 4;
/** What hangs is asked for anew. */
const LIMIT_MS = 15_000;
/** Pauses grow to so long, with jitter: 40,000 devices that lack a file ask each for little. */
const RETRY_MIN_MS = 1_000;
const RETRY_MAX_MS = 15_000;
/** So long a screen waits for what it needs. */
const SOON_MS = 5_000;
/** What comes damaged so often is kept so by something on the way. */
const STUBBORN = 2;
/** A page that must be loaded anew waits so long before. */
const ANEW_MS = 5_000;
/** Bytes of a file's hash that are in the list. */
const HASH_BYTES = 4;
const LIST = "files.json";
/** What the page needs from the sign-in on. All files that are loaded later build on it. */
const PARTS = "js/parts.js";
/** The folder of this version of the page. */
const HOME = new URL("../../", import.meta.url);

/**
 * The files of this version, with the beginnings of their hashes.
 * @type {Promise<{all: Record<string, string>}> | null}
 */
let list = null;
/** @type {Map<string, Promise<void>>} The files that came or are coming. */
const here = new Map();
/** @type {Set<string>} The files that are still to come. */
const missing = new Set();

/** How many files of the page this device still lacks, as far as they are known. */
export const missingCount = () => missing.size;

/**
 * Resolves once everything of the page is on this device; a file that does not come is asked for until it does. Rejects
 * where the node serves another version of the page by now: then it is loaded anew or goes on with what it has.
 */
export async function bringAll() {
  const { all } = await files();
  await fetchAll(Object.keys(all));
}

/**
 * Resolves once a file and what it builds on are on this device; throws `unreachable` where they do not come soon.
 * @param {string} name
 */
export const bring = (name) => soon(fetchAll([PARTS, name]));

/** What makes the answers file. */
export const lastResort = () => bring("js/device/answers_file.js").then(() => import("./answers_file.js"));

/**
 * @template Result
 * @param {Promise<Result>} coming
 * @returns {Promise<Result>}
 */
function soon(coming) {
  const tooLong = new Promise((_resolve, reject) => {
    setTimeout(() => reject(unreachable()), SOON_MS);
  });
  return Promise.race([coming, tooLong]);
}

/** Resolves with what the page needs from the sign-in on. */
export async function loadParts() {
  const isComing = document.querySelector(`script[src="${new URL(PARTS, HOME)}"]`) !== null;
  const checked = isComing && (await import("../parts.js").catch(() => null));
  if (checked) {
    here.set(PARTS, Promise.resolve());
    return checked;
  }
  // The list, by which the other is judged, comes at the same time.
  await Promise.all([files(), once(PARTS)]);
  return import("../parts.js").catch(loadAnew);
}

/**
 * A module that did not come to an import never comes to this page: it is loaded anew after a while, once the node answers. Never
 * resolves.
 * @returns {Promise<never>}
 */
export async function loadAnew() {
  do await wait(jittered(ANEW_MS));
  while (!(await fetch("/", { cache: "no-store" }).catch(() => null))?.ok);
  location.reload();
  return new Promise(() => {});
}

function files() {
  list ??= fetched(LIST).then((text) => {
    const told = JSON.parse(text);
    for (const name of Object.keys(told.all)) missing.add(name);
    return told;
  });
  return list;
}

/**
 * Resolves once the files are on this device, however long that takes.
 * @param {string[]} names
 */
export async function fetchAll(names) {
  const waiting = [...names];
  const takeTurns = async () => {
    for (let name = waiting.shift(); name !== undefined; name = waiting.shift()) {
      await once(name);
      missing.delete(name);
    }
  };
  await Promise.all(Array.from({ length: AT_ONCE }, takeTurns));
}

/** @param {string} name */
function once(name) {
  const coming = here.get(name) ?? fetched(name).then(() => {});
  here.set(name, coming);
  return coming;
}

/**
 * @param {string} name
 * @returns {Promise<string>}
 */
async function fetched(name) {
  for (let tries = 0; ; tries += 1) {
    const text = await tried(name, tries === 0 ? "default" : "reload");
    if (text !== null) {
      missing.delete(name);
      return text;
    }
    // The service worker asks at addresses that no cache has seen, and gives what it has to the imports too.
    if (tries === STUBBORN) navigator.serviceWorker?.register("/sw.js", { updateViaCache: "none" }).catch(() => {});
    await wait(jittered(Math.min(RETRY_MAX_MS, RETRY_MIN_MS * 2 ** tries)));
  }
}

/**
 * A file's text; null where it did not come as it is.
 * @param {string} name
 * @param {RequestCache} cache
 */
async function tried(name, cache) {
  const response = await fetch(new URL(name, HOME), { cache, signal: AbortSignal.timeout(LIMIT_MS) }).catch(() => null);
  // Anybody can answer in a node's place, but not with its words: it serves another version of the page by now.
  if (response?.status === 404 && response.headers.get("Content-Type")?.includes("problem+json")) throw new Error(`${name}: status 404`);
  const bytes = response?.ok ? await response.arrayBuffer().catch(() => null) : null;
  return bytes && (await isWhole(name, bytes)) ? new TextDecoder().decode(bytes) : null;
}

/**
 * Whether a file is what it must be. The list of all has no hash: it can be read only if it is whole.
 * @param {string} name
 * @param {ArrayBuffer} bytes
 */
async function isWhole(name, bytes) {
  if (name === LIST) return isList(new TextDecoder().decode(bytes));
  const hash = new Uint8Array(await crypto.subtle.digest("SHA-256", bytes), 0, HASH_BYTES);
  const { all } = await files();
  return toHex(hash) === all[name];
}

/** @param {string} text */
function isList(text) {
  try {
    return Boolean(JSON.parse(text).all);
  } catch {
    return false;
  }
}
