// A hall's network for the stick's tests: a centre, two nodes that are its name servers, an open exam, and a mock server beside them.
// All of it runs in the network namespace `hall`, whose bridge is `lan`.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { openSync, readFileSync, writeFileSync } from "node:fs";
import { test } from "node:test";

import { WORK, eventually, run, sh, succeeded } from "../installed/shell.mjs";

export const { CA } = process.env;
const PROGRAM = process.env.PARIKSHA_TEST_BINARY;
export const IN_HALL = ["nsenter", "--net=/run/netns/hall"];
export const DOMAIN = "exam.example.org";
export const ROUTER = "10.74.0.1";
export const MOCK = "10.74.0.66";
const CENTRE = "127.0.0.1:7400";
const QUESTIONS = 4;
export const WHO = { candidate: "100001", code: "7K2M-9QXD-4HTB-6WRC" };

/** Starts a program in a process group of its own, and gives what kills the group. Its output goes to `WORK/name.log`. */
export function start(name, [program, ...args], env = {}) {
  const log = openSync(`${WORK}/${name}.log`, "a");
  const child = spawn(program, args, { cwd: WORK, detached: true, stdio: ["ignore", log, log], env: { ...process.env, ...env } });
  const ended = once(child, "exit");
  child.unref();
  return async () => {
    child.ref();
    if (child.exitCode === null && child.signalCode === null) process.kill(-child.pid, "SIGKILL");
    await ended;
  };
}

export const logOf = (name) => readFileSync(`${WORK}/${name}.log`, "utf8");

/** A shell command in the hall's network. */
export const inHall = async (command) => succeeded(await run([...IN_HALL, "bash", "-ec", `cd ${WORK}; ${command}`]));

const ctl = (words) => inHall(`${PROGRAM} as-ctl --context centre/ops.json --json ${words}`);

class Node {
  constructor(name, address) {
    Object.assign(this, { name, address, host: `${name}.${DOMAIN}`, origin: `https://${name}.${DOMAIN}` });
  }

  do = (words) => inHall(`${PROGRAM} as-node ${words} --data ${this.name}`);

  async join(operatorPort) {
    const { invitation: token } = JSON.parse(await ctl(`node invite ${this.name} --district Pune`));
    await this.do(`join --token ${token} --main-server ${CENTRE} --link-address ${this.address}:7411 --https-address ${this.address}:443 \
      --operator-address 127.0.0.1:${operatorPort} --public-url ${this.origin}`);
    await this.do("config set names.answer true");
  }

  start() {
    this.kill = start(this.name, [...IN_HALL, PROGRAM, "as-node", "run", "--data", this.name]);
  }

  /** Waits until it shows the certificate of the board's CA, and its page names every node. */
  isTrusted = () => eventually(async () => {
    const head = await inHall(`curl -sSfI --noproxy '*' --cacert ${CA}/web-ca.crt --resolve ${this.host}:443:${this.address} ${this.origin}/`);
    assert.ok(nodes.every(({ origin }) => head.includes(origin)), head);
  });
}

export const nodes = [new Node("pune-1", "10.74.0.11"), new Node("pune-2", "10.74.0.12")];

/** Opens an exam that needs locked computers, for one candidate. Every question asks for a number. */
export async function openHall() {
  await sh("ip link set lo up; ip netns add hall");
  await inHall(`ip link set lo up; ip link add lan type bridge; ip link set lan up
    for address in ${ROUTER} ${MOCK} ${nodes.map(({ address }) => address).join(" ")}; do ip address add $address/24 dev lan; done
    ${PROGRAM} as-coordinator init --data centre --cluster test --link-address ${CENTRE} --ops-address 127.0.0.1:7500 --cluster-key cluster.key`);
  start("centre", [...IN_HALL, PROGRAM, "as-coordinator", "run", "--data", "centre", "--cluster-key", "cluster.key"]);
  await eventually(() => ctl("district add Pune"));
  for (const [index, node] of nodes.entries()) await node.join(7412 + index);
  for (const node of nodes) node.start();
  for (const { name } of nodes) await eventually(() => ctl(`web renew --ca ${CA} --node ${name}`));
  for (const node of nodes) await node.isTrusted();

  const questions = Array.from({ length: QUESTIONS }, (_, index) => `${index + 1},number,1,Type a number.\n`);
  writeFileSync(`${WORK}/paper.csv`, `item,kind,key,stem\n${questions.join("")}`);
  writeFileSync(`${WORK}/applicants.csv`, `number,name,district,access_code,venue,hall,seat\n${WHO.candidate},Asha Patil,Pune,${WHO.code},Modern College,Hall 1,A1\n`);
  await ctl("exam create tet --title Exam");
  await ctl("candidate import applicants.csv --exam tet");
  const { paper } = JSON.parse(await ctl("paper import paper.csv --title Paper"));
  await ctl(`sitting create --exam tet --paper ${paper} --title Exam --opens now --closes +4h --duration 180m --districts all`);
  await eventually(() => ctl("exam set tet --lock yes"));
  await ctl(`paper release ${paper}`);
}

/** Waits until the board can read at which stick and address the candidate began. */
export const isRecorded = (number, address) => eventually(async () => {
  const shown = await inHall(`${PROGRAM} as-ctl --context centre/ops.json candidate show ${WHO.candidate}`);
  assert.ok(shown.includes(number) && shown.includes(address), shown);
});

const attempt = async () => JSON.parse(await ctl("attempt list 1"));

/** What the centre shows of the candidate while the exam is open: how many answers it has, and whether they handed in. */
export async function atCentre() {
  const { answered, submission } = await attempt();
  return { answered, isHandedIn: Boolean(submission) };
}

/** Closes the exam, and gives the numbers that the candidate typed, sorted. */
export async function numbersAfterClosing() {
  await ctl("exam close tet");
  return (await attempt()).responses.map(({ response }) => response.number).sort();
}

/** A shell command that succeeds if it can open a connection. */
export const connects = (address, port) => `timeout 5 bash -c ': </dev/tcp/${address}/${port}'`;

/** A program that accepts connections, and prints a line for each. */
export const listener = (address, port) => [process.execPath, "-e",
  `net.createServer((socket) => { console.log(socket.remoteAddress); socket.destroy(); }).listen(${port}, "${address}")`];

/** Runs steps that build on each other, up to the first that fails. Then it prints what `evidence` gives. */
export function inOrder(title, steps, evidence) {
  test(title, async (context) => {
    for (const [name, step] of Object.entries(steps)) {
      let hasPassed = false;
      await context.test(name, () => step().then(() => (hasPassed = true)));
      if (hasPassed) continue;
      console.log(await evidence());
      break;
    }
  });
}
