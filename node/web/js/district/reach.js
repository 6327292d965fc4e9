// Which of the district's nodes this browser can talk to. Where a certificate warning was accepted for one node, the browser refuses the
// other without a word; that must show before the exam needs it.
import { jittered } from "../waiting.js";

/** @import {Client} from "./client.js" */

/** A node that did not answer is tried again after at most so long, in milliseconds. */
const AGAIN_MS = 10_000;

/**
 * Whether a node answers at one of two tries. That it refuses, for want of a token, is an answer.
 * @param {Client} node
 */
async function answers(node) {
  const once = () => node.look("", null).then(() => true, ({ slug }) => slug !== "unreachable");
  return (await once()) || once();
}

/**
 * The addresses of those that do not answer.
 * @param {Client[]} nodes a client for each
 */
export async function unreached(nodes) {
  const found = await Promise.all(nodes.map(answers));
  return nodes.filter((_, at) => !found[at]).map(({ base }) => base);
}

/** The same for one visit: each node is tried until it has answered once. */
export class Reach {
  /** The addresses of nodes that never answered while another does. @type {string[]} */
  missing = [];
  #client;
  /** @type {Set<string>} */
  #answered = new Set();
  /** By the monotonic clock. */
  #dueAt = 0;

  /** @param {Client} client */
  constructor(client) {
    this.#client = client;
  }

  /** Tries them if it is time to. The one in use too: the page may have changed to it in a moment without a network. */
  async look(now = performance.now()) {
    if (now < this.#dueAt) return;
    this.#dueAt = Infinity;
    const nodes = this.#client.each();
    if (nodes.length < 2) return;
    const silent = await unreached(nodes);
    for (const { base } of nodes) if (!silent.includes(base)) this.#answered.add(base);
    const never = silent.filter((base) => !this.#answered.has(base));
    // Without any node it is the network, and the lobby says so.
    this.missing = silent.length < nodes.length ? never : [];
    if (never.length > 0) this.#dueAt = performance.now() + jittered(AGAIN_MS);
  }
}
