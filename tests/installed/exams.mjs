// Exams on the installed machines: the board plans them, simulated candidates sit them over HTTPS and remember what they were told, and
// what the centre holds in the end is compared with that.
import assert from "node:assert/strict";
import { request } from "node:https";

import { digest, randomHex } from "../../node/web/js/attempt/digest.js";
import { eventually } from "./shell.mjs";

const ITEMS = 12;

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

  constructor(desk, program = "sudo parikshactl") {
    Object.assign(this, { desk, program });
  }

  ctl = async (words) => JSON.parse(await this.desk().do(`${this.program} --json ${words}`));

  /** Six candidates in each district, who know its nodes as `address:port`. */
  async enrol(districts) {
    const rows = Object.keys(districts).flatMap((district, place) =>
      [1, 2, 3, 4, 5, 6].map((index) => `${(place + 1) * 100_000 + index},Resident${index} of${district},R${place}${index},${district}`));
    this.desk().write("roster.csv", `number,name,roll,district\n${rows.join("\n")}\n`);
    await this.ctl("roster import roster.csv --codes codes.csv");
    const [header, ...lines] = this.desk().read("codes.csv").toString().replace("\ufeff", "").trim().split(/\r?\n/u).map((line) => line.split(","));
    for (const [index, line] of lines.entries()) {
      const cell = (name) => line[header.indexOf(name)];
      const nodes = [...districts[cell("district")]];
      this.candidates.push(new Candidate(Number(cell("number")), cell("access_code"), cell("name"), index % 2 ? nodes.reverse() : nodes));
    }
  }

  /** Everybody begins a new exam. The one before is over by then: its paper is withdrawn, so that this one may be at the same time.
   * `beforeRelease` is given the paper. */
  async beginExam(beforeRelease) {
    if (this.paper) await this.ctl(`paper withdraw ${this.paper} --reason over`);
    const items = Array.from({ length: ITEMS }, (_, index) => `${index + 1},choice,A,What is ${index} and ${this.sittings.length}?,a,b,c,d`);
    this.desk().write("paper.csv", `item,kind,key,stem,a,b,c,d\n${items.join("\n")}\n`);
    ({ paper: this.paper } = await this.ctl("paper import paper.csv --title Paper"));
    const { id } = await this.ctl(`sitting create --paper ${this.paper} --title Exam --opens now --closes +2h --duration 60m --districts all`);
    await beforeRelease?.(this.paper);
    await this.ctl(`paper release ${this.paper}`);
    this.sittings.push(id);
    await this.#all((one) => one.begin(id));
  }

  answer = (count) => this.#all((one) => one.answer(count));

  handIn = () => this.#all((one) => one.handIn());

  /** The centre holds every confirmed answer of every exam, and no other. */
  async judge() {
    let count = 0;
    for (const sitting of this.sittings) {
      const told = this.candidates.map((one) => [one.number, one.told.get(sitting)]);
      await eventually(async () => {
        const attempts = (await this.desk().do(`${this.program} attempt list ${sitting}`)).split("\n").map((line) => JSON.parse(line));
        assert.deepEqual(attempts.map((one) => [one.candidate, one.responses.map(({ item, response }) => ({ item, response }))]), told);
        assert.ok(attempts.every((one) => one.submission));
      }, 180);
      count += told.flatMap(([, answers]) => answers).length;
    }
    const last = this.sittings.at(-1);
    await eventually(async () => {
      await this.ctl(`result score ${last}`);
      assert.match(await this.desk().do(`${this.program} sitting reconcile ${last}`), /balances\s*$/u);
    });
    console.log(`  ${count} confirmed answers: all at the centre, once`);
  }

  #all = (step) => Promise.all(this.candidates.map(step));
}
