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

/** The same for one visit: each other node is tried until it has answered once. */
export class Reach {
  /** The addresses of other nodes that do not answer while the one in use does. @type {string[]} */
  missing = [];
  #client;
  /** By the monotonic clock. */
  #dueAt = 0;

  /** @param {Client} client */
  constructor(client) {
    this.#client = client;
  }

  /** Tries them if it is time to. */
  async look() {
    if (performance.now() < this.#dueAt) return;
    this.#dueAt = Infinity;
    const [used, ...others] = this.#client.each();
    const missing = await unreached(others);
    // Without any node it is the network, and the lobby says so.
    this.missing = missing.length > 0 && (await answers(used)) ? missing : [];
    if (missing.length > 0) this.#dueAt = performance.now() + jittered(AGAIN_MS);
  }
}
