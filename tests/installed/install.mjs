// docs/operating/install.md: seven machines from the package to "Ready", with all that may be wrong in an office.
import assert from "node:assert/strict";

import { Board } from "./exams.mjs";
import { fromGuide } from "./guide.mjs";
import { Machine, OUTSIDE } from "./machine.mjs";
import { allQuiet, enter, fires, monitor } from "./outside.mjs";
import { eventually, sh } from "./shell.mjs";

/** The machines by their names. */
export const machines = {};
export const desk = () => machines["centre-1"];
export const board = new Board(desk);

/** What every machine of a kind is given, so that a disk can be full. */
const DISKS = { "centre-3": "/var/lib/pariksha-coordinator", "pune-2": "/var/lib/pariksha-node" };

async function timed(machine, work) {
  const began = performance.now();
  const said = await work();
  const seconds = (performance.now() - began) / 1000;
  assert.match(said, /^Ready\./mu);
  assert.ok(seconds <= 300);
  console.log(`  ${machine.name} (${machine.suite}): ready after ${seconds.toFixed(0)} s`);
  return said;
}

/** The guide's command succeeds once more, and says that it changed nothing. */
async function changesNothing(machine, words, instead = {}) {
  assert.deepEqual(JSON.parse(await machine.do(`${fromGuide(words, instead)} --json 2>/dev/null`)), { changed: false });
}

export async function furtherCoordinator(machine, invitation) {
  machine.write("cluster.key", desk().read("/etc/pariksha/cluster.key"));
  await timed(machine, async () => {
    await machine.follow("sudo apt install ./pariksha-coordinator");
    return machine.follow("sudo pariksha-coordinator setup --cluster-key", { "centre-2": machine.name }, `${invitation}\n`);
  });
}

/** `pasted` is typed at the question; without it the invitation is on a stick. */
export function node(machine, pasted) {
  return timed(machine, async () => {
    await machine.follow("sudo apt install ./pariksha-node");
    return machine.follow("sudo pariksha-node setup", {}, pasted && `${pasted}\n`);
  });
}

const invite = (name, district) => desk().follow("sudo parikshactl node invite mumbai-1", { "mumbai-1": name, Mumbai: district });

export async function theCentre() {
  const names = ["centre-1", "centre-2", "centre-3", "mumbai-1", "mumbai-2", "pune-1", "pune-2"];
  for (const [place, name] of names.entries()) {
    machines[name] = await Machine.fresh(name, place % 2 ? "trixie" : "bookworm", 11 + place, { disk: DISKS[name], share: name === "centre-2" });
    if (name.startsWith("centre")) await enter(`${name}.example.org`, machines[name].address);
  }
  console.log(await timed(desk(), async () => {
    await desk().follow("sudo apt install ./pariksha-coordinator");
    return desk().follow("sudo pariksha-coordinator setup --cluster ");
  }));
  await changesNothing(desk(), "sudo pariksha-coordinator setup --cluster ");
  assert.match((await desk().try("sudo pariksha-coordinator setup --cluster Goa")).all, /--cluster is Maharashtra here/u);
  const [second, its] = [machines["centre-2"], await desk().follow("sudo parikshactl coordinator invite")];
  await second.follow("sudo apt install ./pariksha-coordinator");
  await second.do("sudo pariksha-coordinator setup --cluster Mistake");
  await second.do((await second.try(`sudo pariksha-coordinator setup ${its}`)).all.match(/belongs to another main server.*\n(.*)/u)[1]);
  await furtherCoordinator(second, its);
  await changesNothing(second, "sudo pariksha-coordinator setup --cluster-key");

  const [third, invitation] = [machines["centre-3"], await desk().follow("sudo parikshactl coordinator invite", { "centre-2": "centre-3" })];
  await third.follow("sudo apt install ./pariksha-coordinator");
  third.write("cluster.key", "ab".repeat(32));
  assert.match((await third.try(`sudo pariksha-coordinator setup ${invitation} --cluster-key cluster.key`)).all, /FAULT key file/u);
  await furtherCoordinator(third, invitation);
  await eventually(async () => assert.match(await desk().follow("sudo parikshactl status"), /(\bup\b.*){3}no alarms/su));
  await desk().do("ls /usr/share/man/man1/parikshactl-node-invite.1.gz /usr/share/bash-completion/completions/parikshactl");
}

export async function aDistrict() {
  await desk().follow("sudo parikshactl district add");
  const first = await invite("mumbai-1", "Mumbai");
  console.log(await node(machines["mumbai-1"], first.replace(/.{72}/gu, "$&\n")));
  await changesNothing(machines["mumbai-1"], "sudo pariksha-node setup");

  await desk().do("sudo mkdir -p /media/stick");
  await desk().follow("sudo parikshactl node invite mumbai-2");
  const second = machines["mumbai-2"];
  await second.follow("sudo apt install ./pariksha-node");
  assert.match((await second.try(`sudo pariksha-node setup ${first.slice(0, -12)}`)).all, /not a whole invitation/u);
  const used = await second.try(`sudo pariksha-node setup ${first}`);
  assert.match(used.all, /FAULT invitation .* used already.*NOT READY/su);
  await sh(`cp -r ${desk().root}/media/stick ${second.root}/media/; cmp ${second.root}/media/stick/pariksha/*.deb ${second.root}/home/it/pariksha-node_*`);
  assert.match(await node(second), /ok +other server +mumbai-1 confirms copies, and reaches/u);
  assert.match((await second.try("pariksha-node status")).all, /put sudo before/u);
  assert.equal(await second.do("stat -c '%U %a' /var/lib/pariksha-node"), "pariksha 700");
}

export async function anOfficeWithoutUdp() {
  await desk().follow("sudo parikshactl district add", { Mumbai: "Pune" });
  await machines["pune-1"].drop("udp dport 7400");
  const said = await node(machines["pune-1"], await invite("pune-1", "Pune"));
  assert.match(said, /UDP 7400 is blocked .* TCP 443/u);
  assert.match(await machines["pune-1"].follow("sudo pariksha-node status"), /WAN +\W +connected/u);
}

/** What `setup` says of one fault, and its remedy. */
async function refused(machine, command, subject) {
  const { code, all } = await machine.try(command);
  assert.equal(code, 1, all);
  assert.match(all, /NOT READY.*the invitation was not used/su);
  const [lines, remedy] = all.match(new RegExp(`^(?:FAULT|LOOK) +${subject} .*\n +Type: (.*)`, "mu")) ?? assert.fail(all);
  console.log(lines);
  return remedy;
}

export async function anOfficeWhereAllIsWrong() {
  const [machine, invitation] = [machines["pune-2"], await invite("pune-2", "Pune")];
  const setup = `sudo pariksha-node setup ${invitation}`;
  await machine.follow("sudo apt install ./pariksha-node");

  // The machines share one clock, which no test may set. So systemd is only asked what the remedy's step would make of the wrong one.
  for (const wrong of ["+330m", "-400d"]) {
    const faked = `faketime -m --exclude-monotonic -f ${wrong}`;
    const [, step] = (await refused(machine, setup.replace("sudo", `sudo ${faked}`), "clock")).match(/set-time ('.*?')/u);
    const [, seconds] = (await machine.do(`${faked} systemd-analyze timestamp ${step}`)).match(/@(\d+)/u);
    assert.ok(Math.abs(seconds - Date.now() / 1000) < 30);
  }

  machine.write("/etc/systemd/system/web.service", "[Service]\nExecStart=systemd-socket-activate -l 443 true\n[Install]\nWantedBy=multi-user.target\n");
  await machine.do("sudo systemctl enable --now web");
  await machine.do(await refused(machine, setup, "ports"));

  await fill(machine, 100);
  assert.match(await machine.do(await refused(machine, setup, "space")), /films/u);
  await makeRoom(machine);

  machine.askForNames("10.77.0.99");
  const byAddress = (await refused(machine, setup, "DNS")).replace("ADDRESS", desk().address);
  assert.match(await machine.do(byAddress, `${invitation}\n`), /^Ready/mu);
  machine.askForNames(OUTSIDE);
}

/** Somebody's file leaves so many MiB of the machine's own disk. */
export const fill = (machine, left) => sh(`cd ${machine.disk}; fallocate -l $(($(df -B1M --output=avail . | tail -1) - ${left}))M films`);
export const makeRoom = (machine) => sh(`rm ${machine.disk}/films`);

export async function unitsAreHardened() {
  for (const name of ["centre-1", "centre-2", "mumbai-1", "mumbai-2"]) {
    const unit = name.startsWith("centre") ? "pariksha-coordinator" : "pariksha-node";
    const [, exposure] = (await machines[name].do(`sudo systemd-analyze security ${unit}`)).match(/Overall exposure level.*: ([\d.]+)/u);
    const memory = await machines[name].do(`sudo grep VmRSS /proc/${await machines[name].service(unit, "MainPID")}/status`);
    console.log(`  ${unit} on ${machines[name].suite}: exposure ${exposure}, ${memory.replace(/\s+/u, " ")}`);
    assert.ok(Number(exposure) <= 2);
    assert.match(await machines[name].do("systemd-analyze cat-config systemd/sleep.conf"), /^AllowSuspend=no$/mu);
    assert.match(machines[name].read(`/etc/needrestart/conf.d/${unit}.conf`).toString(), new RegExp(`override_rc.*${unit}.* = 0;`, "u"));
  }
}

export async function capacity() {
  assert.match(await desk().do(fromGuide("parikshactl capacity")), /candidates\D+7361\D+25000/u);
}

export async function theTimeZone() {
  const typed = (words, answers) => desk().follow(words, { parikshactl: "sudo parikshactl" }, answers);
  const zone = async () => (await typed("parikshactl zone show")).trim();
  assert.match(await typed("parikshactl zone set Europe/Berlin --dry-run"), /from Asia\/Kolkata to Europe\/Berlin/u);
  assert.equal(await zone(), "Asia/Kolkata");
  await typed("parikshactl zone set Europe/Berlin", "y\n");
  assert.equal(await zone(), "Europe/Berlin");
  await board.ctl("zone set Asia/Kolkata");
  assert.equal(await zone(), "Asia/Kolkata");
}

export async function monitoring() {
  // What Debian's package of Prometheus would bring.
  await desk().do("sudo useradd prometheus && sudo mkdir /etc/prometheus");
  for (const words of ["sudo install -m 644", "sudo parikshactl ca show", "sudo parikshactl token add", "sudo chown prometheus"]) await desk().do(fromGuide(words));
  await monitor(desk());
  await allQuiet();
  await fires("ParikshaAlive");
}

export async function drills() {
  await machines["mumbai-1"].follow("sudo pariksha-node drill");
  console.log(machines["mumbai-1"].read("drill.txt").toString());
  assert.match(machines["mumbai-1"].read("drill.txt").toString(), /(^passed .*){7}The drill has passed\./msu);
  assert.match(await machines["pune-2"].do("sudo pariksha-node drill"), /The drill has passed\./u, "the other node delivers by TCP");
  assert.deepEqual(await board.ctl("sitting list"), []);
  await allQuiet();
}

export async function enrol() {
  const of = (district) => [1, 2].map((number) => machines[`${district}-${number}`].address);
  await board.enrol({ Mumbai: of("mumbai"), Pune: of("pune") });
}
