// The local system around the console: its commands, its officers, and candidates who sit by the nodes' API.
//
// PARIKSHA_PROGRAM, PARIKSHA_LOCAL_DATA   the program and the data of a running system
// PARIKSHA_CONSOLE                        the console's address, if that system is `pariksha serve`
import assert from "node:assert/strict";
import { execFile, execFileSync } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { digest, randomHex } from "../../../node/web/js/attempt/digest.js";
import { setting } from "../drivers/page.mjs";
import { PATIENCE_MS } from "../drivers/waiting.mjs";

export const PROGRAM = setting("PARIKSHA_PROGRAM");
export const DISTRICTS = ["Mumbai", "Pune", "Nagpur", "Nashik", "Aurangabad"];
export const path = (name) => join(setting("PARIKSHA_LOCAL_DATA"), name);
/** The named token that `firstOfficers` adds, because the operators' token is then only an engineer's. */
export const SCRIPT_TOKEN = path("script.token");

export async function local(...words) {
  const env = { ...process.env, ...(words[0] === "ctl" && existsSync(SCRIPT_TOKEN) && { PARIKSHA_TOKEN_FILE: SCRIPT_TOKEN }) };
  return (await promisify(execFile)(PROGRAM, words.map(String), { env, maxBuffer: 1 << 28 })).stdout;
}

export const ctl = async (...words) => JSON.parse(await local("ctl", "--json", ...words));
export const atNode = (node, ...words) => local("as-node", ...words, "--data", path(node));
const ADDRESSES = (process.env.PARIKSHA_CONSOLE ?? await local("console")).match(/https?:\S+/gu);
/** They sign the sample's officers in. */
export const LINKS = ADDRESSES.filter((address) => address.includes("#session="));
export const CONSOLE = new URL(ADDRESSES[0]).origin;

/** Signs in an officer of `officersWithSessions`, at the console of the coordinator with this index. */
export function linkOf(officer, index = 0) {
  const session = readFileSync(path(`${officer}.token`), "utf8");
  return `http://localhost:${Number(new URL(CONSOLE).port) + index}/sign-in#session=${session}`;
}

/** The address of a sample district's node, by the ports of `deploy/local/system/src/demo/plan.rs`. */
export const nodeOf = (district) => `http://127.0.0.1:${Number(new URL(CONSOLE).port) + 28 + DISTRICTS.indexOf(district)}`;

/** A time as a `datetime-local` field takes it in India. */
export const inIndia = (ms) => new Date(ms + 19_800_000).toISOString().slice(0, 16);

/** Waits for the next day if India's ends within two minutes, so that "today" means one day for the next few steps. */
export async function avoidMidnight() {
  const left = 86_400_000 - ((Date.now() + 19_800_000) % 86_400_000);
  if (left < 120_000) await sleep(left + 2_000);
}

export function file(name, lines) {
  writeFileSync(path(name), `${lines.join("\n")}\n`);
  return path(name);
}

/** The rows of a workbook's sheet, by the names of its columns. A formula gives its stored result. */
export function workbook(name, sheet = 1) {
  const part = (inner) => execFileSync("unzip", ["-p", name, `xl/${inner}.xml`], { encoding: "utf8" });
  let shared;
  const xml = part(`worksheets/sheet${sheet}`).split("</sheetData>")[0].replaceAll(/<f>.*?<\/f>/gu, "")
    .replaceAll(/t="s"><v>(\d+)/gu, (_, index) => `>${(shared ??= part("sharedStrings").split("<si>"))[Number(index) + 1]}`);
  const cells = (row) => Object.fromEntries(row.split('<c r="').slice(1).map((cell) => [cell[0], `<${cell}`.replaceAll(/<[^>]*>/gu, "")]));
  const [header, ...rows] = xml.split("<row ").slice(1).map(cells);
  return rows.map((row) => Object.fromEntries(Object.entries(row).map(([column, value]) => [header[column], value])));
}

/** Retries until it no longer throws, less and less often: most attempts start a process. */
export async function eventually(attempt) {
  const end = Date.now() + PATIENCE_MS;
  for (let ms = 250; ; ms = Math.min(2 * ms, 1_000)) {
    try {
      return await attempt();
    } catch (error) {
      if (Date.now() > end) throw error;
    }
    await sleep(ms);
  }
}

export const asOfficer = (...words) => ctl("--token-file", path("controller.token"), ...words);

/** One officer asks on the command line, and the other approves. */
export async function both(...words) {
  const { request } = await asOfficer(...words);
  await ctl("--token-file", path("secretary.token"), "approval", "approve", request);
}

export class Candidate {
  constructor(node, candidate, code) {
    Object.assign(this, { node, candidate, code, responses: [] });
  }

  async call(address, body) {
    const headers = { "Content-Type": "application/json", ...(this.token && { Authorization: `Bearer ${this.token}` }) };
    const response = await fetch(`${this.node}/api/v1/${address}`, { method: "POST", headers, body: JSON.stringify(body) });
    const answer = await response.json();
    assert.ok(response.ok, JSON.stringify(answer));
    this.token = answer.token ?? this.token;
    return answer;
  }

  signIn() {
    return this.call("sign-in", { candidate: this.candidate, access_code: this.code });
  }

  /** The sittings whose sealed paper and key the node has. */
  async startable() {
    if (!this.token) await this.signIn();
    const response = await fetch(`${this.node}/api/v1/sittings`, { headers: { Authorization: `Bearer ${this.token}` } });
    return (await response.json()).sittings.filter(({ released, sealed }) => released && sealed).map(({ id }) => id);
  }

  /** Gives the milliseconds that they got. */
  async begin(sitting, responses) {
    if (!this.token) await eventually(() => this.signIn());
    const started = await eventually(() => this.call(`sittings/${sitting}/start`, {}));
    this.responses = responses.map((response, index) => ({ item: index + 1, seq: started.next_seq + index, response, marked: false }));
    for (let from = 0; from < responses.length; from += 50) {
      const saved = await eventually(() => this.call("attempt/responses", { responses: this.responses.slice(from, from + 50) }));
      assert.deepEqual(saved.refused, []);
    }
    return started.deadline - started.started;
  }

  async handIn() {
    const body = { submission: randomHex(), digest: await digest(this.responses) };
    await eventually(() => this.call("attempt/submit", body));
  }
}
