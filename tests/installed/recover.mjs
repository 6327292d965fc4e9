// docs/operating/recover.md and monitor.md: each thing breaks, its alarm fires, and the guide's commands bring it back.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";

import { board, desk, fill, furtherCoordinator, machines, makeRoom, node } from "./install.mjs";
import { Machine } from "./machine.mjs";
import { allQuiet, fires, query } from "./outside.mjs";
import { eventually, sh } from "./shell.mjs";

const doctor = async (machine, words) => eventually(async () => assert.match((await machine.try("sudo pariksha-node doctor")).all, words));

const override = (machine, unit, lines) =>
  machine.do(`sudo mkdir -p /run/systemd/system/${unit}.service.d && printf '[Service]\\n${lines}\\n' | sudo tee /run/systemd/system/${unit}.service.d/test.conf &&
    sudo systemctl daemon-reload && sudo systemctl restart ${unit}`);

async function replaced(name, options) {
  machines[name] = await machines[name].successor(options);
  return machines[name];
}

export async function nodesAndLines() {
  const [first, second] = [machines["mumbai-1"], machines["mumbai-2"]];
  await board.beginExam();
  await allQuiet();
  await second.do("sudo systemctl stop pariksha-node");
  await board.answer(2);
  await fires("ParikshaNodeSilent");
  await doctor(first, /LOOK +other server +mumbai-2 does not answer/u);
  await doctor(second, /FAULT service +It does not run/u);
  await second.follow("sudo systemctl start pariksha-node");
  await doctor(first, /mumbai-2 confirms copies/u);
  await first.drop("tcp sport 443");
  await doctor(first, /FAULT other server +mumbai-2 cannot open this exam server's exam page/u);

  for (const machine of [first, second]) await machine.drop("ip daddr 10.77.0.11-10.77.0.13");
  await board.answer(2);
  await doctor(first, /LOOK +main server +The main server does not answer.*^Ready/msu);
  await fires("ParikshaDistrictSilent", "ParikshaDeliveryLags");
  for (const machine of [first, second]) await machine.cutPower();
  await first.boot();
  await doctor(first, /FAULT exams .*\n.*Type: sudo pariksha-node clock confirm/u);
  assert.match(await first.follow("sudo pariksha-node clock confirm", {}, "y\n"), /The exam server knows the time now/u);
  await second.boot();
  for (const machine of [first, second]) await machine.drop();
  assert.match(await first.follow("sudo journalctl"), /WARN/u);
  assert.doesNotMatch(await first.follow("sudo journalctl"), /INFO/u);
}

export async function disksAndTheWatchdog() {
  const machine = machines["pune-2"];
  await override(machine, "pariksha-node", "WatchdogSec=8");
  const running = await machine.service("pariksha-node", "MainPID");
  await fill(machine, 40);
  await fill(machines["centre-3"], 1000);
  await doctor(machine, /FAULT space/u);
  await board.answer(2);
  await fires("ParikshaNodeNotReady", "ParikshaCentreDiskLow");
  const fed = async () => Number(await machine.service("pariksha-node", "WatchdogTimestampMonotonic"));
  const first = await fed();
  await eventually(async () => assert.ok(await fed() > first + 16e6));
  for (const full of [machine, machines["centre-3"]]) await makeRoom(full);
  await doctor(machine, /ok +space.*^Ready/msu);
  assert.equal(await machine.service("pariksha-node", "MainPID"), running, "a full disk is no reason to end it");

  await sh(`fsfreeze --freeze ${machine.disk}`);
  try {
    for (const one of board.candidates) one.nodes.sort((address) => (address === machine.address ? -1 : 0));
    await board.answer(2);
    await eventually(async () => assert.match(await machine.do("sudo journalctl -u pariksha-node -n 200"), /Watchdog timeout/u));
  } finally {
    await sh(`fsfreeze --unfreeze ${machine.disk}`);
  }
  await doctor(machine, /^Ready/mu);
  await override(machine, "pariksha-node", "");
  await board.handIn();
  await board.delivered();
}

export async function bundlesAndTheDashboard() {
  const [{ number, name }] = board.candidates;
  await machines["mumbai-1"].do(`sudo pariksha-node attempt reopen ${number} --sitting ${board.sittings.at(-1)} --reason '${name} was too quick'`);
  await eventually(async () => assert.match(await desk().do("sudo parikshactl status"), /too quick/u));
  for (const [machine, program] of [[machines["mumbai-1"], "pariksha-node"], [desk(), "pariksha-coordinator"]]) {
    await machine.follow(`sudo ${program} support-bundle`);
    const text = await machine.do("cat support.txt");
    assert.match(text, /===== doctor\n.*Ready.*===== status\n\{.*===== journal\n.*Started/su);
    const secrets = board.candidates.flatMap((one) => [one.name, one.code, `=${one.number}`]);
    for (const secret of [...secrets, "PRIVATE KEY", "pko1-", '"choice"', "too quick"]) assert.ok(!text.includes(secret), secret);
  }
  await board.candidates[0].begin(board.sittings.at(-1), { again: true });
  await board.candidates[0].handIn();
  await board.judge();
  await board.ctl("incident seen");
  for (const { title, targets } of JSON.parse(readFileSync("deploy/monitoring/dashboard.json", "utf8")).panels) {
    assert.notDeepEqual(await query(targets[0].expr), [], title);
  }
}

/** Deals a paper's key to two new accounts, and returns the words of their shares. */
async function dealShares(paper) {
  const holders = ["chitra", "dev"];
  for (const name of holders) {
    await board.ctl(`account add ${name} --roles viewer`);
    const { code } = await board.ctl(`account invitation ${name}`);
    await desk().do(`printf '%s\\n' '${code}' 'four unrelated words here' | ${board.program} --token-file ${name}.token account activate ${name}`);
  }
  await board.ctl(`paper deal ${paper} --to ${holders.join(",")} --need 2`);
  for (const name of holders) await board.ctl(`--token-file ${name}.token paper fetch-share ${paper} --out shares`);
  return [1, 2].map((number) => desk().read(`shares/paper-${paper}-share-${number}.txt`).toString().split("\n\n")[1]);
}

/** The last section of exam-week.md. */
export async function anExamWithoutALine() {
  const nodes = [machines["mumbai-1"], machines["mumbai-2"]];
  for (const machine of nodes) await machine.drop("ip daddr 10.77.0.11-10.77.0.13");
  try {
    await board.beginExam(async (paper) => {
      await desk().follow("sudo parikshactl district bundle", { pune: "mumbai" });
      const words = await dealShares(paper);
      nodes[0].write("mumbai.bundle", desk().read("mumbai.bundle"));
      assert.match(await nodes[0].follow("sudo pariksha-node feed import", { pune: "mumbai" }), /^Imported\.\nmumbai-2 has it too/mu);
      for (const machine of nodes) await machine.follow("sudo pariksha-node paper unlock", { "1v1": paper }, `${words.join("\n\n")}\n\n\n`);
    });
    await board.answer(2);
    await board.handIn();
    for (const machine of nodes) {
      const [own, file] = [{ "pune-1": machine.name }, `${machine.name}.export`];
      await machine.follow("sudo pariksha-node log export", own);
      desk().write(file, machine.read(file));
      await desk().follow("sudo parikshactl log import", own);
    }
    assert.equal((await desk().do(`sudo parikshactl attempt list ${board.sittings.at(-1)}`)).split("\n").length, board.candidates.length);
  } finally {
    for (const machine of nodes) await machine.drop();
  }
  await board.judge();
  await board.ctl("incident seen");
}

export async function aClockAtTheCentre() {
  const machine = machines["centre-2"];
  const library = await machine.do("ls /usr/lib/*/faketime/libfaketimeMT.so.1");
  await override(machine, "pariksha-coordinator", `Environment=LD_PRELOAD=${library} FAKETIME=+2h FAKETIME_DONT_FAKE_MONOTONIC=1`);
  try {
    await fires("ParikshaClockWrong");
  } finally {
    await override(machine, "pariksha-coordinator", "");
  }
}

export async function aSlowLineAtTheCentre() {
  const leader = await eventually(async () => (await board.ctl("status")).leader ?? assert.fail("nobody leads"));
  const { id } = machines[leader === 3 ? "centre-2" : "centre-3"];
  await desk().do("mkdir long");
  desk().write("long/noise.png", Buffer.concat([Buffer.from("89504e470d0a1a0a", "hex"), randomBytes(1_500_000)]));
  desk().write("long/paper.csv", "item,kind,key,stem,a,b\n1,choice,a,Which? [noise.png: noise],x,y\n");
  await sh(`tc qdisc add dev ${id} root tbf rate 256kbit burst 4kb latency 400ms`);
  try {
    await board.ctl("paper import long --title Long");
    await fires("ParikshaCoordinatorLags");
    assert.match((await desk().try("sudo parikshactl status")).all, /machine \d of the main server lags \d+ s/u);
  } finally {
    await sh(`tc qdisc delete dev ${id} root`);
  }
  await eventually(async () => assert.deepEqual(await query("pariksha_coordinator_raft_lag_seconds >= 10"), []));
}

export async function aNodeIsStolen() {
  const stolen = machines["mumbai-1"];
  await board.beginExam();
  await board.answer(3);
  await stolen.lose();
  await board.answer(3);
  const invitation = await eventually(() => desk().follow("sudo parikshactl node replace"));
  assert.match(await node(await replaced("mumbai-1"), invitation), /Candidates open https:..mumbai-1.exam|not lead mumbai-1.exam/u);
}

export async function coordinatorsAreLost() {
  await machines["centre-3"].lose();
  await fires("ParikshaCoordinatorDown");
  await board.answer(1);
  const invitation = await eventually(() => desk().follow("sudo parikshactl coordinator replace"));
  await furtherCoordinator(await replaced("centre-3"), invitation);
  assert.match(await desk().follow("sudo pariksha-coordinator doctor"), /3 of 3 machines of the main server answer/u);

  for (const name of ["centre-2", "centre-3"]) await machines[name].lose();
  await fires("ParikshaNoLeader");
  assert.match((await desk().try("sudo pariksha-coordinator doctor")).all, /FAULT main server +Nothing can be decided/u);
  await board.answer(1);
  await desk().follow("sudo systemctl stop pariksha-coordinator");
  await desk().follow("sudo pariksha-coordinator recover");
  await desk().follow("sudo systemctl start pariksha-coordinator");
  await furtherCoordinator(await replaced("centre-2"), await eventually(() => desk().follow("sudo parikshactl coordinator invite")));
}

export async function allAreLost() {
  const said = await machines["centre-2"].follow("sudo pariksha-coordinator backup");
  console.log(said);
  const safe = {
    "centre.backup": machines["centre-2"].read(said.split(" ")[0]),
    "cluster.key": desk().read("/etc/pariksha/cluster.key"),
    "ops.json": desk().read("/etc/pariksha/ops.json"),
  };
  assert.ok(!safe["centre.backup"].includes(board.candidates[0].name));
  const arrives = async (name) => {
    const machine = await replaced(name);
    for (const [file, content] of Object.entries(safe)) machine.write(file, content);
    await machine.follow("sudo apt install ./pariksha-coordinator");
    return machine;
  };
  const elsewhere = await arrives("centre-3");
  assert.match(await elsewhere.follow("sudo pariksha-coordinator restore --check"), /It is whole.*candidates 12/u);
  assert.match((await elsewhere.try("sudo pariksha-coordinator restore centre.backup --cluster-key cluster.key")).all, /never be two main servers/u);

  await board.answer(2);
  for (const name of ["centre-1", "centre-2"]) await machines[name].lose();
  await board.answer(2);
  await board.handIn();
  await arrives("centre-1");
  console.log(await desk().follow("sudo pariksha-coordinator restore centre.backup"));
  await machines["mumbai-2"].follow("sudo pariksha-node config set link.coordinators");
  await machines["mumbai-2"].follow("sudo systemctl restart pariksha-node");
  await eventually(async () => assert.ok((await board.ctl("status")).districts.every(({ wan }) => wan === "connected")));
  await furtherCoordinator(elsewhere, await desk().follow("sudo parikshactl coordinator invite"));
  await board.judge();
}

export async function aDiskIsCopied() {
  const [original, copy] = [machines["mumbai-2"], await Machine.fresh("copy", "trixie", 40)];
  await copy.follow("sudo apt install ./pariksha-node");
  const clone = () => sh(`cp -a ${original.root}/var/lib/pariksha-node ${copy.root}/var/lib/`);
  await original.do("sudo systemctl stop pariksha-node");
  await clone();
  await original.do("sudo systemctl start pariksha-node");
  assert.match((await copy.try("sudo pariksha-node setup")).all, /FAULT address .* may be a copy/u);
  for (const words of ["sudo systemctl disable", "sudo mv"]) await copy.follow(words);

  // With the original gone, the same is a node at another address.
  await original.lose();
  await clone();
  assert.match((await copy.try("sudo pariksha-node setup")).all, /FAULT address +Others look for this exam server/u);
  await eventually(async () => assert.match(await copy.follow("sudo pariksha-node move", { "mumbai-1": "mumbai-2" }), /Candidates reach this exam server/u));
  await doctor(copy, /mumbai-1 confirms copies, and reaches.*^Ready/msu);
}
