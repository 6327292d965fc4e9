// Exams on the installed machines: the board plans them, simulated candidates sit them over HTTPS and remember what they were told, and
// what the centre holds in the end is compared with that.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { request } from "node:https";

import { digest, randomHex } from "../../node/web/js/attempt/digest.js";
import { eventually } from "./shell.mjs";

const ITEMS = 12;
const CODE_LETTERS = "23456789ABCDEFGHJKLMNPQRSTUVWXYZ";

function post(node, path, body, token) {
  return new Promise((resolve, reject) => {
    const headers = { "content-type": "application/json", ...(token && { authorization: `Bearer ${token}` }) };
    const options = { method: "POST", headers, rejectUnauthorized: false, agent: false, timeout: 8000 };
    const asked = request(`https://${node}/api/v1/${path}`, options, async (answer) => {
      const text = Buffer.concat(await answer.toArray()).toString();
      if (answer.statusCode < 300) resolve(JSON.parse(text));
      else reject(new Error(`${node} ${path}: ${answer.statusCode} ${text}`));
    });
    asked.on("timeout", () => asked.destroy(new Error(`${node} is silent`))).on("error", reject).end(JSON.stringify(body));
  });
}

export class Candidate {
  /** By sitting, what was confirmed. */
  told = new Map();

  constructor(number, code, name, nodes) {
    Object.assign(this, { number, code, name, nodes });
  }

  /** At the next node where one does not take it. */
  ask(path, body, token) {
    return eventually(() =>
      post(this.nodes[0], path, body, token).catch((error) => {
        this.nodes.push(this.nodes.shift());
        throw error;
      }), 90);
  }

  /** Signs in once in a life: a later exam is begun with the same token. */
  async begin(sitting, { again = false } = {}) {
    this.signedIn ??= (await this.ask("sign-in", { candidate: this.number, access_code: this.code })).token;
    this.token = (await this.ask(`sittings/${sitting}/start`, {}, again ? this.token : this.signedIn)).token;
    if (!again) this.told.set(sitting, this.answers = []);
  }

  async answer(count) {
    for (let left = count; left > 0; left--) {
      const item = this.answers.length + 1;
      const given = { item, seq: item, response: { choice: 1 + ((this.number + item * item) % 4) } };
      const { acknowledged } = await this.ask("attempt/responses", { responses: [given] }, this.token);
      assert.equal(acknowledged.length, 1);
      this.answers.push({ item, response: given.response });
    }
  }

  handIn = async () => this.ask("attempt/submit", { submission: randomHex(), digest: await digest(this.answers) }, this.token);
}

/** The board at the machine that `desk()` gives, with `program` for `parikshactl`. */
export class Board {
  candidates = [];
  sittings = [];
  /** Whether the program is a release that knows no exams, and plans sittings by batch. */
  byBatch = false;
  /** The command that imports applicants. Release 0.5.0 has it only as `roster import`. */
  importing = "candidate import";
  /** The exams that have a sitting and are not closed. */
  #open = [];
  #list;
  #registered;

  constructor(desk, program = "sudo parikshactl") {
    Object.assign(this, { desk, program });
  }

  ctl = async (words) => JSON.parse(await this.desk().do(`${this.program} --json ${words}`));

  /** Six candidates in each district, who know its nodes as `address:port`. They apply for the first exam. */
  async enrol(districts) {
    const rows = Object.entries(districts).flatMap(([district, nodes], place) => [1, 2, 3, 4, 5, 6].map((index) => {
      const [number, name] = [(place + 1) * 100_000 + index, `Resident${index} of${district}`];
      const code = Array.from(randomBytes(16), (byte) => CODE_LETTERS[byte % CODE_LETTERS.length]).join("").match(/.{4}/gu).join("-");
      this.candidates.push(new Candidate(number, code, name, index % 2 ? [...nodes] : nodes.toReversed()));
      return `${number},${name},R${place}${index},${district},${code}\n`;
    }));
    this.#list = `number,name,roll,district,access_code\n${rows.join("")}`;
    await this.#register();
  }

  /** Registers everybody for the next exam, and returns the flag that plans its sitting. */
  async #register() {
    const exam = this.#next();
    this.desk().write("applicants.csv", this.#list);
    if (this.byBatch) {
      await this.ctl("roster import applicants.csv");
      return "--districts all";
    }
    if (this.#registered !== exam) {
      await this.ctl(`exam create ${exam} --title ${exam}`);
      await this.ctl(`${this.importing} applicants.csv --exam ${exam}`);
      this.#registered = exam;
    }
    return `--exam ${exam}`;
  }

  #next = () => `exam-${this.sittings.length + 1}`;

  /** Withdraws the last paper. Its sitting is over then, so that another may be at the same time. */
  async endExam() {
    if (this.paper) await this.ctl(`paper withdraw ${this.paper} --reason over`);
    this.paper = undefined;
  }

  /** Everybody begins a new exam. `beforeRelease` is given the paper. */
  async beginExam(beforeRelease) {
    await this.endExam();
    const whose = await this.#register();
    const items = Array.from({ length: ITEMS }, (_, index) => `${index + 1},choice,A,What is ${index} and ${this.sittings.length}?,a,b,c,d`);
    this.desk().write("paper.csv", `item,kind,key,stem,a,b,c,d\n${items.join("\n")}\n`);
    ({ paper: this.paper } = await this.ctl("paper import paper.csv --title Paper"));
    const { id } = await this.ctl(`sitting create ${whose} --paper ${this.paper} --title Exam --opens now --closes +2h --duration 60m`);
    await beforeRelease?.(this.paper);
    await this.ctl(`paper release ${this.paper}`);
    if (!this.byBatch) this.#open.push(this.#next());
    this.sittings.push(id);
    await this.#all((one) => one.begin(id));
  }

  answer = (count) => this.#all((one) => one.answer(count));

  handIn = () => this.#all((one) => one.handIn());

  #attempts = async (sitting) => (await this.desk().do(`${this.program} attempt list ${sitting}`)).split("\n").map((line) => JSON.parse(line));

  /** Waits until the centre has everybody's hand-in of every exam. */
  async delivered() {
    for (const sitting of this.sittings) {
      await eventually(async () => assert.equal((await this.#attempts(sitting)).filter((one) => one.submission).length, this.candidates.length), 180);
    }
  }

  /** Closes the exams, because only then does the centre show their answers. It holds every confirmed answer of each, and no other. */
  async judge() {
    await this.delivered();
    for (const exam of this.#open.splice(0)) await eventually(() => this.ctl(`exam close ${exam}`));
    let count = 0;
    for (const sitting of this.sittings) {
      const told = this.candidates.map((one) => [one.number, one.told.get(sitting)]);
      const attempts = await eventually(() => this.#attempts(sitting));
      assert.deepEqual(attempts.map((one) => [one.candidate, one.responses.map(({ item, response }) => ({ item, response }))]), told);
      count += told.flatMap(([, answers]) => answers).length;
    }
    if (!this.byBatch) {
      await eventually(async () => assert.match(await this.desk().do(`${this.program} sitting reconcile ${this.sittings.at(-1)}`), /balances\s*$/u));
    }
    console.log(`  ${count} confirmed answers: all at the centre, once`);
  }

  #all = (step) => Promise.all(this.candidates.map(step));
}
