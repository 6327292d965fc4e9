// Requests to the portal. It does the work that is asked for and waits out a crowd; every other refusal is thrown. Each request of the
// API may be sent twice.
import { wait } from "../../../../node/web/js/waiting.js";
import { CLASS_WORDS } from "../../../../node/web/js/words.js";
import { noteZone } from "../../../../node/web/js/zone.js";
import { stampFor } from "./stamp.js";

/**
 * @typedef {object} Asking
 * @property {string} [method]
 * @property {unknown} [body]
 * @property {Uint8Array<ArrayBuffer>} [bytes] a body that is not JSON
 * @property {{number: number, code: string}} [who]
 * @property {boolean} [isFile] whether the reply is to be saved, and not read
 *
 * `tell` gets the name of a text on what the request is waiting for, and the seconds that are left.
 * @typedef {{signal: AbortSignal, tell: (name: string, seconds?: number) => void}} Watcher
 */

/** After so many tries the candidate decides whether to go on. */
const TRIES = 6;
/** How long a reply may take to begin, and how much longer for each character that is sent: a weak signal carries 5 KB a second. */
const PATIENCE_MS = 30_000;
const PATIENCE_PER_CHAR_MS = 0.2;
/** For a proxy that does not say how long to wait. */
const BUSY_SECONDS = 10;
const BUSY_STATUSES = [429, 502, 503, 504];
const REFUSALS = ["sign-in", "not-found", "closed", "changed", "invalid", "evidence-kind", "too-large", "too-many", "busy", "storage"];

/** What the page has words for: the API's refusals, `offline`, and what is wrong with a file. */
export class Refused extends Error {
  /** @param {string} reason */
  constructor(reason) {
    super(reason);
    this.reason = reason;
  }
}

/**
 * @param {unknown} error
 * @param {string} reason
 */
export const isRefused = (error, reason) => error instanceof Refused && error.reason === reason;

/** The last stamp, with whose it is. */
let stamped = { subject: "", stamp: "" };

/**
 * The reply's JSON, or its file.
 * @param {string} path below /api/v1/
 * @param {Asking} asking
 * @param {Watcher} watcher
 * @returns {Promise<any>}
 */
export async function request(path, { method = "GET", body, bytes, who, isFile }, { signal, tell }) {
  const text = body === undefined ? undefined : JSON.stringify(body);
  /** @type {Record<string, string>} */
  const headers = text ? { "Content-Type": "application/json" } : {};
  if (who) headers.Authorization = `Candidate ${who.number} ${who.code}`;
  const subject = headers.Authorization ?? text ?? path;
  for (let tries = 1; ; tries += 1) {
    if (stamped.subject === subject) headers["Pariksha-Stamp"] = stamped.stamp;
    const response = await send(`${CLASS_WORDS ? "." : ""}/api/v1/${path}`, { method, headers, body: bytes ?? text }, signal);
    if (response.ok) return read(response, isFile || method === "DELETE");
    const refusal = await refusalOf(response);
    if (refusal.error !== "work" && refusal.error !== "busy") throw new Refused(refusal.error);
    if (tries === TRIES) throw new Refused("busy");
    if (refusal.error === "work") {
      tell("wait.work");
      stamped = { subject, stamp: await stampFor(refusal.challenge, refusal.bits, signal) };
    } else {
      await countDown(refusal.retry_after_seconds, { signal, tell });
    }
    tell("wait.moment");
  }
}

/**
 * @param {string} url
 * @param {RequestInit & {body?: string | Uint8Array<ArrayBuffer>}} init
 * @param {AbortSignal} signal
 */
async function send(url, init, signal) {
  signal.throwIfAborted();
  const own = new AbortController();
  const abort = () => own.abort();
  signal.addEventListener("abort", abort);
  const timer = setTimeout(abort, PATIENCE_MS + (init.body?.length ?? 0) * PATIENCE_PER_CHAR_MS);
  try {
    return await fetch(url, { ...init, signal: own.signal });
  } catch {
    throw new Refused("offline");
  } finally {
    clearTimeout(timer);
  }
}

/**
 * A reply that breaks off, or that is a Wi-Fi's login page, counts as none.
 * @param {Response} response
 * @param {boolean} isBlob
 */
async function read(response, isBlob) {
  const isForeign = response.headers.get("Content-Type")?.startsWith("text/html");
  const content = isForeign ? undefined : await (isBlob ? response.blob() : response.json()).catch(() => undefined);
  if (content === undefined) throw new Refused("offline");
  noteZone(response.headers);
  return content;
}

/**
 * What the portal said, or else what the status of a proxy before it means.
 * @param {Response} response
 */
async function refusalOf(response) {
  const told = await response.json().catch(() => null);
  if (told?.error === "work" || REFUSALS.includes(told?.error)) return told;
  if (response.status === 423) return { error: "test-runs" };
  if (response.status === 413) return { error: "too-large" };
  if (!BUSY_STATUSES.includes(response.status)) return { error: "storage" };
  return { error: "busy", retry_after_seconds: Number(response.headers.get("Retry-After")) || BUSY_SECONDS };
}

/**
 * Waits so long and up to half as long again, so that a crowd does not come back in one moment.
 * @param {number} seconds
 * @param {Watcher} watcher
 */
async function countDown(seconds, { signal, tell }) {
  for (let left = Math.max(1, Math.round(seconds * (1 + Math.random() / 2))); left > 0; left -= 1) {
    signal.throwIfAborted();
    tell("wait.busy", left);
    await wait(1000);
  }
}
