// Talks to the district's nodes: one request at a time has one node; which one that is changes when it has not answered
// for a while. It knows addresses, time limits and the clock, nothing of an exam.
import { Connection } from "./connection.js";
import { Exchange } from "./exchange.js";
import { problemOf, reaction } from "./problems.js";
import { DistrictClock } from "./timer.js";

/**
 * A node that has not answered for so long is left for another, in milliseconds: early enough that the other answers before
 * the candidate is told of a lost connection (connection.js).
 */
export const SILENCE_MS = 4_000;
/** A node that says so often in a row that it has too much to do is left for one that it names. */
const BUSY_TRIES = 2;
/** More nodes are not kept in mind than a page could ask in time. */
const NODES_MAX = 8;
/** A sealed paper may take longer than an ordinary answer. */
const PAPER_MS = 60_000;

/**
 * @typedef {import("./problems.js").Problem} Problem
 * @typedef {import("./exchange.js").Asked} Asked
 */

/**
 * The origin of an address; nothing where it is none.
 * @param {string} url
 */
function originsOf(url) {
  try {
    return [new URL(url).origin];
  } catch {
    return [];
  }
}

export class Client {
  /** Since when no node answers. */
  connection = new Connection();
  #clock;
  #bases;
  #exchange;
  #current = 0;
  /** @type {number | null} */
  #silentSince = null;
  #busy = 0;

  /**
   * @param {DistrictClock} clock
   * @param {string[]} bases the addresses of the nodes, the preferred one first
   */
  constructor(clock, bases = [location.origin], exchange = new Exchange()) {
    this.#clock = clock;
    this.#bases = bases;
    this.#exchange = exchange;
  }

  /** The address of the node in use. */
  get base() {
    return this.#bases[this.#current];
  }

  /** The addresses of all nodes to choose from. */
  get nodes() {
    return this.#bases;
  }

  /**
   * Sets the nodes to choose from, the one to be used first.
   * @param {string[]} urls
   */
  setNodes(urls) {
    this.#bases = [...new Set(urls.flatMap(originsOf))].slice(0, NODES_MAX);
    this.#current = 0;
  }

  /**
   * A client for each node, the one in use first: to fetch what any of them may have. How they answer says nothing of the node in
   * use, nor of the time.
   */
  each() {
    const nodes = [...this.#bases.slice(this.#current), ...this.#bases.slice(0, this.#current)];
    return nodes.map((node) => new Client(new DistrictClock(), [node], this.#exchange));
  }

  /**
   * Whether the node in use has been silent, or cannot serve, so that another should be asked. Moves on if there is one.
   * @param {Problem} problem
   */
  moveOn(problem, now = performance.now()) {
    // Another request has left that node already.
    if (problem.base !== undefined && problem.base !== this.base) return true;
    if (problem.slug === "unreachable") this.#silentSince ??= now - problem.waitedMs;
    const isSilent = this.#silentSince !== null && now - this.#silentSince >= SILENCE_MS;
    const named = this.#named(problem);
    const mustMove = isSilent || reaction(problem) === "other-node";
    // A node that has too much to do names another. It is asked once more, for a crowd may be short; where it names none
    // that is known it is asked for as long as it takes.
    this.#busy = problem.slug === "busy" ? this.#busy + 1 : 0;
    const mayMove = this.#busy >= BUSY_TRIES && named !== undefined;
    if (this.#bases.length < 2 || !(mustMove || mayMove)) return false;
    this.#current = named ?? (this.#current + 1) % this.#bases.length;
    this.#silentSince = null;
    this.#busy = 0;
    return true;
  }

  /**
   * The first known node that the problem names: the least loaded.
   * @param {Problem} problem
   * @returns {number | undefined}
   */
  #named(problem) {
    /** @type {string[]} */
    const named = Array.isArray(problem.body?.nodes) ? problem.body.nodes : [];
    return named
      .flatMap(originsOf)
      .map((origin) => this.#bases.indexOf(origin))
      .find((index) => index >= 0 && index !== this.#current);
  }

  /** Milliseconds until the silent node in use is left for another; Infinity where there is none or it is not silent. */
  patienceLeft(now = performance.now()) {
    if (this.#bases.length < 2 || this.#silentSince === null) return Infinity;
    return Math.max(0, this.#silentSince + SILENCE_MS - now);
  }

  /**
   * A JSON request under /api/v1; gives the JSON of the answer or throws a Problem.
   * @param {"GET" | "POST"} method
   * @param {string} path
   * @param {{token?: string, body?: unknown, limitMs?: number}} [sent]
   * @returns {Promise<any>}
   */
  async json(method, path, { token, body, limitMs = SILENCE_MS } = {}) {
    const response = await this.#fetch(method, `/api/v1/${path}`, { token, body, limitMs });
    return response.body;
  }

  /**
   * The sittings, unless they are still what `tag` stands for: then `body` is null. `lookAgainMs`: when the node wants to
   * be asked again.
   * @param {string} token
   * @param {string | null} tag
   */
  async look(token, tag) {
    const { body, headers } = await this.#fetch("GET", "/api/v1/sittings", { token, tag, limitMs: SILENCE_MS });
    const lookAgainMs = body?.look_again_ms ?? Number(headers.get("Look-Again-Ms"));
    return { body, tag: headers.get("ETag") ?? tag, lookAgainMs };
  }

  /**
   * What is at `url`, as bytes: the candidate's own, or what is the same for all and known by its hash.
   * @param {string} url
   * @param {string} token
   * @param {"own" | "shared"} bytes
   * @returns {Promise<Uint8Array<ArrayBuffer>>}
   */
  async bytes(url, token, bytes) {
    const response = await this.#fetch("GET", url, { token, limitMs: PAPER_MS, bytes });
    return response.body;
  }

  /**
   * Asks the node in use. A problem names it: by the time that it is heard of, another request may have gone elsewhere.
   * @param {string} method
   * @param {string} path
   * @param {Asked} asked
   */
  async #fetch(method, path, asked) {
    const { base } = this;
    try {
      return await this.#answered(method, path, asked);
    } catch (/** @type {any} */ problem) {
      throw Object.assign(problem, { base });
    }
  }

  /**
   * @param {string} method
   * @param {string} path
   * @param {Asked} asked
   */
  async #answered(method, path, asked) {
    const { base } = this;
    const sent = performance.now();
    const { status, headers, content } = await this.#exchange.ask(base, method, path, asked).catch((problem) => {
      this.connection.failed(sent, problem);
      throw problem;
    });
    const received = performance.now();
    this.#silentSince = null;
    // A node that cannot take anything leaves the answers on the device, as one that is silent does.
    if (status >= 500) this.connection.failed(sent);
    else this.connection.answered(received);
    const serverTime = status === 304 ? Number(headers.get("Server-Time-Ms") ?? NaN) : content.server_time;
    // What a node says that was left meanwhile is no measure for the one in use.
    if (serverTime !== undefined && base === this.base) this.#clock.observe(serverTime, sent, received, base);
    if (status >= 400) throw problemOf(status, content, headers.get("Retry-After"));
    this.#busy = 0;
    return { body: content, headers };
  }
}
