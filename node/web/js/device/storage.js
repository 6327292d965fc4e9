// What this device keeps: the session, sealed papers, attempts, answers and the outbox. Answers and outbox rows change in one
// transaction. A device that keeps nothing stops nobody: what its disk does not take is held until the page goes, and whoever writes
// an answer is told, so that the candidate knows.
import { Database } from "./database.js";
import { Unwritten } from "./unwritten.js";

/** Greater than every item number and seq. */
const LAST = Number.MAX_SAFE_INTEGER;

/**
 * @typedef {import("../attempt/outbox.js").Answer} Answer
 * @typedef {import("../attempt/outbox.js").Row} Row
 * @typedef {import("../attempt/record.js").AttemptRecord} AttemptRecord
 * @typedef {import("./unwritten.js").Change} Change
 */

/** Whether the browser keeps nothing of this address: its settings or a policy say so. */
export function isBlocked() {
  try {
    localStorage.getItem("");
    return false;
  } catch {
    return true;
  }
}

export class Storage {
  #database = new Database();
  #unwritten = new Unwritten();
  /** Whether the disk is left alone: what lies there could not be read, or another tab may write it. */
  #isLeftAlone = false;
  /** Whether the last write failed. */
  #isFailing = false;

  /** Why nothing is kept here, as the name of what is told; null where all is well. */
  get trouble() {
    if (!this.#isLeftAlone && !this.#isFailing) return null;
    return isBlocked() ? "siteDataBlocked" : "savesNothing";
  }

  /** From now on all is held in the page. */
  leaveAlone() {
    this.#isLeftAlone = true;
  }

  /**
   * What the disk has; undefined where it cannot be read.
   * @param {string} store
   * @param {(store: IDBObjectStore) => IDBRequest<any>} ask
   * @returns {Promise<any>}
   */
  async #read(store, ask) {
    if (this.#isLeftAlone) return undefined;
    try {
      return await this.#database.read(store, ask);
    } catch (error) {
      console.error(error);
      this.leaveAlone();
      return undefined;
    }
  }

  /**
   * @param {string} store
   * @param {string} key
   */
  async #get(store, key) {
    const held = this.#unwritten.find(store, key);
    return held ? held.value : this.#read(store, (place) => place.get(key));
  }

  /**
   * All that a store has of an attempt.
   * @param {string} store
   * @param {string} attempt
   * @param {"item" | "seq"} by
   * @returns {Promise<any[]>}
   */
  async #all(store, attempt, by) {
    const kept = await this.#read(store, (place) => place.getAll(IDBKeyRange.bound([attempt, 0], [attempt, LAST])));
    return this.#unwritten.over(store, kept ?? [], (value) => [attempt, value[by]], ([owner]) => owner === attempt);
  }

  /**
   * Resolves once the disk has the changes; rejects where it does not take them, and they are held.
   * @param {Change[]} changes
   */
  async #write(changes) {
    const held = this.#unwritten.take(changes);
    if (this.#isLeftAlone) throw new Error("nothing is kept on this device");
    try {
      await this.#database.write(changes);
    } catch (error) {
      this.#isFailing = true;
      throw error;
    }
    this.#isFailing = false;
    this.#unwritten.drop(held);
  }

  /**
   * Writes what is as good in the page.
   * @param {Change[]} changes
   */
  #writeOrHold(changes) {
    return this.#write(changes).catch((error) => console.error(error));
  }

  /**
   * A setting of this device (`session`, `active`, preferences).
   * @param {string} name
   */
  setting(name) {
    return this.#get("settings", name);
  }

  /**
   * @param {string} name
   * @param {unknown} value
   */
  setSetting(name, value) {
    return this.#writeOrHold([{ store: "settings", key: name, value }]);
  }

  /** @param {string[]} names */
  removeSettings(names) {
    return this.#writeOrHold(names.map((key) => ({ store: "settings", key })));
  }

  /**
   * Writes a sample and reads it back; throws where the device keeps nothing.
   * @param {Uint8Array} sample
   * @returns {Promise<Uint8Array>}
   */
  async tryOut(sample) {
    const place = { store: "settings", key: "check" };
    await this.#database.write([{ ...place, value: sample }]);
    const kept = await this.#database.read(place.store, (store) => store.get(place.key));
    await this.#database.write([place]);
    return kept;
  }

  /**
   * A sealed paper's bytes, by the hash of its blob.
   * @param {string} hash
   */
  async sealed(hash) {
    const held = this.#unwritten.find("papers", hash);
    if (held || this.#isLeftAlone) return held?.value;
    // A paper that cannot be read is fetched again; it says nothing of the rest.
    return this.#database.read("papers", (store) => store.get(hash)).catch(() => undefined);
  }

  /**
   * @param {string} hash
   * @param {Uint8Array} bytes
   */
  keepSealed(hash, bytes) {
    return this.#writeOrHold([{ store: "papers", key: hash, value: bytes }]);
  }

  /**
   * The hashes of the sealed papers on the disk.
   * @returns {Promise<string[]>}
   */
  async sealedHashes() {
    if (this.#isLeftAlone) return [];
    const keys = await this.#database.read("papers", (store) => store.getAllKeys()).catch(() => []);
    return keys.map(String);
  }

  /** @param {string[]} hashes */
  forgetSealed(hashes) {
    return this.#writeOrHold(hashes.map((key) => ({ store: "papers", key })));
  }

  /**
   * All attempts that this device knows.
   * @returns {Promise<AttemptRecord[]>}
   */
  async attempts() {
    const kept = await this.#read("attempts", (store) => store.getAll());
    return this.#unwritten.over("attempts", kept ?? [], ({ candidate, sitting }) => `${candidate}/${sitting}`);
  }

  /**
   * An attempt, by its key "candidate/sitting".
   * @param {string} key
   * @returns {Promise<AttemptRecord | undefined>}
   */
  attempt(key) {
    return this.#get("attempts", key);
  }

  /**
   * @param {string} key
   * @param {AttemptRecord} attempt
   */
  keepAttempt(key, attempt) {
    return this.#write([{ store: "attempts", key, value: attempt }]);
  }

  /**
   * @param {string} key
   * @returns {Promise<Answer[]>}
   */
  async answers(key) {
    const answers = await this.#all("answers", key, "item");
    return answers.map((answer) => ({ ...answer, isUnkept: Boolean(this.#unwritten.find("answers", [key, answer.item])) }));
  }

  /**
   * @param {string} key
   * @returns {Promise<Row[]>} in the order of seq
   */
  async rows(key) {
    const rows = await this.#all("outbox", key, "seq");
    return rows.sort((one, other) => one.seq - other.seq);
  }

  /**
   * Changes answers and outbox of one attempt, all or nothing.
   * @param {string} key
   * @param {{answers?: Answer[], rows?: Row[], remove?: number[]}} change
   */
  change(key, { answers = [], rows = [], remove = [] }) {
    return this.#write([
      ...remove.map((seq) => ({ store: "outbox", key: [key, seq] })),
      ...rows.map((row) => ({ store: "outbox", key: [key, row.seq], value: row })),
      ...answers.map((answer) => ({ store: "answers", key: [key, answer.item], value: answer })),
    ]);
  }

  /**
   * Forgets an attempt that is over and whose answers are all at the district.
   * @param {string} key
   */
  async forgetAttempt(key) {
    const [answers, rows] = await Promise.all([this.answers(key), this.rows(key)]);
    await this.#write([
      { store: "attempts", key },
      ...answers.map(({ item }) => ({ store: "answers", key: [key, item] })),
      ...rows.map(({ seq }) => ({ store: "outbox", key: [key, seq] })),
    ]);
  }
}
