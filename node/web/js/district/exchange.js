// One request to one node and its whole answer. Filters of schools stand in between: some keep answers although they must not,
// answer with a page of their own, or cut one off. So every request has an address that no other ever had, a node repeats in its
// answer what was drawn for it, and anything else that comes counts as no answer at all.
import { noteZone } from "../zone.js";
import { unreachable } from "./problems.js";

/**
 * @typedef {object} Asked
 * @property {string} [token]
 * @property {string | null} [tag] what the page has already
 * @property {unknown} [body] to be sent as JSON
 * @property {number} limitMs
 * @property {"own" | "shared"} [bytes] where no JSON is asked for: whether it is of this candidate, or the same for all and known by its hash
 *
 * @typedef {object} Answer
 * @property {number} status
 * @property {Headers} headers
 * @property {any} content the bytes that were asked for, else the JSON; null where the node has nothing new
 */

/** Saves and heartbeats are many: at another origin a browser would ask leave for each new address, and no filter keeps them. */
const ONE_ADDRESS = ["/api/v1/attempt/responses", "/api/v1/attempt/heartbeat"];

export class Exchange {
  /** Nodes that repeat what was drawn for a request. Those of an older version do not. @type {Set<string>} */
  #repeating = new Set();

  /**
   * The node's own answer; throws `unreachable` where none came, with `isForeign` where something else did.
   * @param {string} node its address
   * @param {string} method
   * @param {string} path
   * @param {Asked} asked
   * @returns {Promise<Answer>}
   */
  async ask(node, method, path, { token, tag, body, limitMs, bytes }) {
    /** @type {Record<string, string>} */
    const headers = {};
    if (tag) headers["If-None-Match"] = tag;
    if (token) headers.Authorization = `Bearer ${token}`;
    if (body !== undefined) headers["Content-Type"] = "application/json";
    const drawn = ONE_ADDRESS.includes(path) ? null : crypto.randomUUID().replaceAll("-", "");
    const sent = performance.now();
    let hasCome = false;
    try {
      const response = await fetch(node + path + (drawn ? `?ask=${drawn}` : ""), {
        method, headers, body: body === undefined ? undefined : JSON.stringify(body),
        credentials: "omit", redirect: "error", signal: AbortSignal.timeout(limitMs), cache: "no-store",
      });
      hasCome = true;
      const isOwn = drawn === null || this.#isOwn(node, drawn, response.headers.get("Asked"));
      if (!isOwn && !(response.ok && bytes === "shared")) throw new TypeError("not what was asked for");
      if (drawn !== null && isOwn && response.ok) noteZone(response.headers);
      return { status: response.status, headers: response.headers, content: await contentOf(response, bytes !== undefined) };
    } catch (error) {
      throw Object.assign(unreachable(performance.now() - sent), { isForeign: hasCome, isBlocked: !hasCome && error instanceof TypeError });
    }
  }

  /**
   * Whether an answer is to this request. A node that has repeated what was drawn once does so always.
   * @param {string} node
   * @param {string} drawn
   * @param {string | null} repeated
   */
  #isOwn(node, drawn, repeated) {
    if (repeated === drawn) this.#repeating.add(node);
    return repeated === drawn || (repeated === null && !this.#repeating.has(node));
  }
}

/**
 * What a node said; throws where it cannot be a node's.
 * @param {Response} response
 * @param {boolean} isBinary
 */
async function contentOf(response, isBinary) {
  if (response.status === 304) return null;
  if (response.ok && isBinary) return new Uint8Array(await response.arrayBuffer());
  const told = await response.json();
  const isNodes = response.ok ? Object(told) === told : told.type.startsWith("urn:pariksha:");
  if (!isNodes) throw new TypeError("no node says that");
  return told;
}
