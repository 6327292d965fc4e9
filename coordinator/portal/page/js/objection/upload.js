// Sends the files that stored objections have promised, one at a time and in chunks. It goes on while other screens are open, continues
// where a lost connection has stopped it, and ends at the sign-out. The tab keeps each file over a reload, if it has room.
import { jittered, wait } from "../../../../../node/web/js/waiting.js";
import { isRefused, request } from "../requests.js";
import { pathOf } from "../routes.js";
import { keep, kept } from "../storage.js";

/**
 * @import {Visit} from "../visit.js"
 * @import {Attached} from "./evidence.js"
 */

/** EVIDENCE_CHUNK_BYTES of coordinator/portal/src/api.rs. */
const CHUNK_BYTES = 16 * 1024;
const RETRY_MS = 5_000;

/** @type {Map<string, Upload>} */
const uploads = new Map();
/** Two files at once would slow each other's chunks beyond the portal's time limit. */
let queue = Promise.resolve();

/**
 * @param {string} exam
 * @param {string} blake3
 */
const nameOf = (exam, blake3) => `upload ${exam} ${blake3}`;

/** One file on its way. It tells of each step by the event `change`. */
export class Upload extends EventTarget {
  /** @type {"ready" | "sending" | "offline" | "stopped" | "done"} */
  state = "ready";
  received = 0;
  /** @type {unknown} Why it has stopped, unless the candidate stopped it. */
  error = null;
  #running = new AbortController();

  /**
   * @param {Visit} visit
   * @param {string} exam
   * @param {Attached} file
   */
  constructor(visit, exam, file) {
    super();
    this.visit = visit;
    this.who = visit.who;
    this.exam = exam;
    this.file = file;
  }

  get isRunning() {
    return this.who === this.visit.who && (this.state === "sending" || this.state === "offline");
  }

  start() {
    if (this.isRunning) return;
    this.#running = new AbortController();
    const { signal } = this.#running;
    addEventListener("beforeunload", (event) => this.isRunning && event.preventDefault(), { signal });
    this.error = null;
    this.#become("sending");
    this.save();
    queue = queue.then(() => this.#send(signal)).catch((error) => {
      if (!signal.aborted) this.stop(error);
    });
  }

  /** @param {unknown} [error] */
  stop(error = null) {
    this.#running.abort();
    this.error = error;
    this.#become("stopped");
    this.save();
  }

  /** Keeps the file for a reload, for as long as an objection may await it. Nothing is kept after a sign-out. */
  save() {
    const isNeeded = this.state !== "done" && !isRefused(this.error, "not-found");
    const saved = isNeeded ? { file: this.file, isStopped: this.state === "stopped" } : null;
    if (this.who === this.visit.who) keep(nameOf(this.exam, this.file.blake3), saved);
  }

  /** @param {Upload["state"]} state */
  #become(state) {
    this.state = state;
    this.dispatchEvent(new Event("change"));
  }

  /** @param {AbortSignal} signal */
  async #send(signal) {
    const content = Uint8Array.from(atob(this.file.base64), (sign) => sign.charCodeAt(0));
    const path = pathOf(["me", this.exam, "evidence", this.file.blake3]);
    // An empty chunk asks how much the portal has: at first, and whenever a reply was lost.
    let length = 0;
    while (this.received < content.length) {
      const { who, received } = this;
      if (!who || who !== this.visit.who) return this.stop();
      const asking = { method: "PUT", who, bytes: content.slice(received, received + length) };
      const reply = await request(`${path}?offset=${received}`, asking, { signal, tell() {} }).catch((error) => {
        if (!isRefused(error, "offline") && !isRefused(error, "busy")) throw error;
      });
      signal.throwIfAborted();
      this.received = reply?.received ?? received;
      length = reply ? CHUNK_BYTES : 0;
      this.#become(reply ? "sending" : "offline");
      if (!reply) await wait(jittered(RETRY_MS));
    }
    this.#running.abort();
    this.visit.forgetExams();
    this.#become("done");
    return this.save();
  }
}

/**
 * Takes a file that an objection promises. It is sent once `start` is called.
 * @param {Visit} visit
 * @param {string} exam
 * @param {Attached} file
 */
export function prepareUpload(visit, exam, file) {
  const name = nameOf(exam, file.blake3);
  const held = uploads.get(name);
  const upload = held?.isRunning ? held : new Upload(visit, exam, file);
  uploads.set(name, upload);
  return upload;
}

/**
 * The upload of a promised file, or null if this tab does not have the file.
 * @param {Visit} visit
 * @param {string} exam
 * @param {string} blake3
 */
export function uploadOf(visit, exam, blake3) {
  const held = uploads.get(nameOf(exam, blake3));
  if (held && held.who === visit.who) return held;
  const saved = kept(nameOf(exam, blake3));
  if (!saved) return null;
  const upload = prepareUpload(visit, exam, saved.file);
  if (saved.isStopped) upload.stop();
  return upload;
}
