// Calls the district's nodes: the one that answered last, then the others.
import { noteZone } from "./texts.js";

const ANSWER_WITHIN_MS = 4_000;
/** After so long without any reply, the page suspects the certificate. */
const FAILING_MS = 15_000;
/** For a file, and for the doctor. */
export const SLOW_MS = 300_000;

/** Outlives a reload. `home` names the node that the page came from. @type {{ token: string, name: string, home: string, others: string[] }} */
export const session = { token: "", name: "", home: "", others: [], ...JSON.parse(localStorage.getItem("hall") ?? "{}") };
let current = location.origin;
let failingSince = Infinity;
/** The ids of requests that no node has answered. For five minutes, a second press is the same request. @type {Map<string, string>} */
const unanswered = new Map();

export class Refusal extends Error {
  /** @param {string} kind as in `node/src/http/hall/reply.rs`, or `unreachable` */
  constructor(kind, detail = "", node = "") {
    super(detail);
    this.kind = kind;
    this.node = node;
  }
}

/** @param {Partial<typeof session>} change */
export const remember = (change) => localStorage.setItem("hall", JSON.stringify(Object.assign(session, change)));
export const nodes = () => [...new Set([current, location.origin, ...session.others])];
export const newId = () => [...crypto.getRandomValues(new Uint8Array(6))].map((byte) => byte.toString(16).padStart(2, "0")).join("");
/** The hall may know the page's own node by another address than the directory does. @param {{ name: string, url: string }} server */
export const addressOf = ({ name, url }) => (name === session.home ? location.origin : new URL(url).origin);

/** @param {{ name: string, url: string }[]} servers the one that answered first */
export function learn(servers) {
  if (!session.home && current === location.origin) session.home = servers[0]?.name;
  remember({ others: servers.map(addressOf) });
}

/** The nodes whose certificate the browser may be refusing. The exam page's `district/certificate.js` has the reasons. */
export function nodesToAccept() {
  if (performance.now() - failingSince < FAILING_MS || !navigator.onLine) return [];
  const mayWarn = navigator.serviceWorker?.controller ? /^https:\/\/(?:[\d.:]+$|\[)/u : /^https:/u;
  return nodes().filter((node) => mayWarn.test(node));
}

/**
 * A request with a body is a POST. Gives the JSON of the reply, a Blob, or null.
 * @param {string} path below `/hall/api/`
 * @param {object} [body]
 * @param {{ node?: string, id?: string, withinMs?: number }} options with `node`, no other is asked
 * @returns {Promise<any>}
 */
export async function call(path, body, { node, id, withinMs = body ? 2 * ANSWER_WITHIN_MS : ANSWER_WITHIN_MS } = {}) {
  const payload = body instanceof Blob ? body : JSON.stringify(body);
  const key = `${path} ${payload}`;
  const request = id ?? unanswered.get(key) ?? newId();
  const headers = { Authorization: `Bearer ${session.token}`, ...(typeof payload === "string" && { "Content-Type": "application/json" }) };
  let failure = new Refusal("unreachable");
  for (const origin of node ? [node] : nodes()) {
    const url = new URL(path, `${origin}/hall/api/`);
    // The id also keeps a school's filter from giving an old reply.
    url.searchParams.set("id", request);
    const reply = await exchange(url, { method: body ? "POST" : "GET", headers, body: payload, signal: AbortSignal.timeout(withinMs) }).catch(() => null);
    if (!reply) continue;
    failingSince = Infinity;
    failure = new Refusal(reply.value?.kind ?? (reply.status === 413 ? "too-large" : "other"), reply.value?.detail ?? `HTTP ${reply.status}`, origin);
    if (reply.status >= 500) continue;
    if (typeof payload === "string") unanswered.clear();
    if (!node) current = origin;
    if (reply.status >= 400) throw failure;
    return reply.value;
  }
  if (!node && failure.kind === "unreachable") failingSince = Math.min(failingSince, performance.now());
  if (typeof payload === "string") {
    unanswered.set(key, request);
    setTimeout(() => unanswered.delete(key), SLOW_MS);
  }
  throw failure;
}

/**
 * @param {URL} url
 * @param {RequestInit} init
 */
async function exchange(url, init) {
  const response = await fetch(url, init);
  const { status, headers } = response;
  // A Wi-Fi portal answers in the node's place.
  if (headers.get("Content-Type")?.includes("html")) return null;
  if (response.ok) noteZone(headers);
  return { status, value: status === 204 ? null : await (headers.get("Content-Type")?.includes("json") ? response.json() : response.blob()) };
}
