// Who sits an exam and where, as the system test that starts a script wrote it down, and what a script tells it in the end.
//
// PARIKSHA_HALL       a JSON file: {"program": "…/pariksha", "data": "…", "told": "…", "nodes": {"pune-1": {"district": "pune",
//                     "port": 10041, "data": "…", "operator": "127.0.0.1:10051"}, …}, "people": [{"candidate": 1, "code": "…", "district": "pune"}, …]}
import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { setting } from "./page.mjs";
import { eventually } from "./waiting.mjs";

const run = promisify(execFile);
const hall = JSON.parse(readFileSync(setting("PARIKSHA_HALL"), "utf8"));
const POINT = "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==";
const waiting = [...hall.people];
const told = [];

const isAlone = (node) => Object.values(hall.nodes).filter(({ district }) => district === hall.nodes[node].district).length === 1;

/** Where scripts sit that need no second node. It is alone in its district, so a page has no other node to go to. */
export const NODE = Object.keys(hall.nodes).find(isAlone);
export const DISTRICT = hall.nodes[NODE]?.district;

/** The port at which browsers reach a node. */
export const portOf = (node) => hall.nodes[node].port;

/** The address of the page at a node. */
export const addressOf = (node) => `http://localhost:${portOf(node)}/`;

/** A candidate of the node's district of whom no script has heard yet. */
export function somebodyAt(node) {
  if (!hall.nodes[node]) throw new Error(`the hall lacks ${node ?? "a district with one node"}`);
  const index = waiting.findIndex(({ district }) => district === hall.nodes[node].district);
  if (index < 0) throw new Error(`no candidate is left at ${node}`);
  return { ...waiting.splice(index, 1)[0], url: addressOf(node) };
}

/** kill -9. */
export const killNode = (node) => run(hall.program, ["--data", hall.data, "kill", node]);

/** Starts a node again; resolves once its page is served. */
export async function startNode(node) {
  await run(hall.program, ["--data", hall.data, "start", node]);
  await eventually(`${node} comes up`, async () => (await fetch(addressOf(node))).ok);
}

/** District IT brings the photo of a candidate to a node: a PNG of one point. */
export async function bringPhoto(node, candidate) {
  const folder = mkdtempSync(join(tmpdir(), "pariksha-photos-"));
  writeFileSync(join(folder, `${candidate}.png`), Buffer.from(POINT, "base64"));
  await run(hall.program, ["as-node", "photos", "import", "--data", hall.nodes[node].data, folder]);
  rmSync(folder, { recursive: true });
}

/** The office enters a candidate's needs; resolves once the node knows them. */
export async function grant(node, candidate, needs) {
  await board("candidate", "correct", String(candidate), "--needs", needs.join());
  await eventually(`${node} learns the needs of ${candidate}`, async () => {
    const known = await (await fetch(`http://${hall.nodes[node].operator}/needs`)).json();
    return known.some((one) => one.candidate === candidate && needs.every((need) => one.needs.includes(need)));
  });
}

/** What an invigilator at the node has it do with a candidate's exam; gives what the command says. */
async function attempt(node, does, ...words) {
  const { data, operator } = hall.nodes[node];
  return (await run(hall.program, ["as-node", "attempt", does, "--data", data, "--operator-address", operator, ...words])).stdout;
}

/** Another device may go on. */
export const unlock = (node, candidate) => attempt(node, "unlock", String(candidate));

/** An exam that was submitted by mistake goes on. */
export const reopen = (node, candidate) => attempt(node, "reopen", "--reason", "a mistake", String(candidate));

/** There are so many minutes more than planned. */
export const extend = (node, candidate, minutes) =>
  attempt(node, "extend", "--minutes", String(minutes), "--reason", "no power", String(candidate));

/** What a command prints, also where its exit code says that a person must look. */
const printed = async (...words) => (await run(hall.program, words).catch((failed) => failed)).stdout;

/** An invigilator imports an answers file; gives what the command says. */
export function importAnswers(node, file) {
  const { data, operator } = hall.nodes[node];
  return printed("as-node", "answers", "import", "--data", data, "--operator-address", operator, file);
}

/** What the centre's reconciliation lists of a candidate. */
export async function listedOf(sitting, candidate) {
  const { districts } = JSON.parse(await printed("--data", hall.data, "ctl", "--json", "sitting", "reconcile", String(sitting)));
  return districts.flatMap(({ differences }) => differences).filter((one) => one.candidate === candidate).map(({ what }) => what);
}

/** Notes for the system test what a person gave and was shown. */
export function tell(person) {
  told.push(person.account());
  writeFileSync(hall.told, JSON.stringify(told, null, 1));
}

/** A script that plans its own exam has nobody to report. The system test then only checks that every log reaches the centre. */
export const tellOfNobody = () => writeFileSync(hall.told, "[]");

/** What the board does by `parikshactl`; gives the JSON of its answer. */
export const board = async (...words) => JSON.parse((await run(hall.program, ["--data", hall.data, "ctl", "--json", ...words])).stdout || "null");

/** Adds and activates an examiner's account. Returns a function that is like `board`, and acts for her. */
export async function newExaminer(name) {
  await board("account", "add", name, "--examiner");
  const { code } = await board("account", "invitation", name);
  const ctl = (...words) => run(hall.program, ["--data", hall.data, "ctl", "--json", "--token-file", fileWith(`${name}.token`), ...words]);
  const activating = ctl("account", "activate", name);
  activating.child.stdin.end(`${code}\nthe monsoon came late to Satara\n`);
  await activating;
  return async (...words) => JSON.parse((await ctl(...words)).stdout);
}

/** A file beside the hall's own; gives its path. */
export function fileWith(name, text) {
  const path = `${hall.told}.${name}`;
  if (text !== undefined) writeFileSync(path, text);
  return path;
}

/** Creates an exam, and registers the applicants of a list that has their access codes. */
export async function register(exam, title, lines) {
  await board("exam", "create", exam, "--title", title);
  await board("candidate", "import", fileWith(`${exam}-applicants.csv`, lines.join("\n")), "--exam", exam);
}

/** From now on candidates reach a node by https, with the certificate that the centre made and no browser trusts; gives the address. */
export async function servesHttps(node) {
  const { data, operator, https } = hall.nodes[node];
  const url = `https://localhost:${https}`;
  await run(hall.program, ["as-node", "move", "--data", data, "--operator-address", operator, "--public-url", url]);
  return url;
}
