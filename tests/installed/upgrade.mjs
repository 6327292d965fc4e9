// docs/operating/upgrade.md: from the programs of released versions to today's packages, on machines of their own.
import assert from "node:assert/strict";
import { existsSync } from "node:fs";

import { Board } from "./exams.mjs";
import { fromGuide } from "./guide.mjs";
import { Machine } from "./machine.mjs";
import { enter } from "./outside.mjs";
import { RELEASES, programOf, skip } from "./releases.mjs";
import { WORK, eventually, sh } from "./shell.mjs";

/** This release is from before there were packages. */
const BY_HAND = programOf(RELEASES.format_1);

const NEW = await sh(`dpkg-deb --field ${WORK}/this/pariksha-node_*.deb Version`);

const CENTRE = ["centre-a", "centre-b", "centre-c"];
const DISTRICTS = { Nashik: ["nashik-1", "nashik-2"], Thane: ["thane-1", "thane-2"] };

const machines = {};
const named = (names) => names.map((name) => machines[name]);
const desk = () => machines["centre-a"];

/** `installReleased` sets these anew for each release. */
let board, oldRelease, oldVersion;

const isCoordinator = ({ name }) => name.startsWith("centre");
const unitOf = (machine) => (isCoordinator(machine) ? "pariksha-coordinator" : "pariksha-node");

/** The version of the process that serves. */
const runs = async (machine) => (await machine.do(`sudo /proc/${await machine.service(unitOf(machine), "MainPID")}/exe --version`)).split(" ")[1];

const unpack = (program, machine) => sh(`zstd -qdc ${program} | install /dev/stdin ${machine.root}/opt/released`);

/** Only the program of a released version is kept, so it takes the place of today's programs in today's packages. */
const packageReleased = () => sh(`rm -rf ${WORK}/released; mkdir ${WORK}/released
  for name in pariksha-node pariksha-coordinator parikshactl; do
    tree=${WORK}/released/$name
    dpkg-deb --raw-extract ${WORK}/this/"$name"_*.deb $tree
    install tests/installed/released-program $tree/usr/bin/$name
    sed -i 's/^Version: .*/Version: ${oldVersion}/' $tree/DEBIAN/control
    dpkg-deb --root-owner-group --build $tree ${WORK}/released
  done`);

/** Lets the board give its commands with a release's program, as long as the machine at its desk runs that. */
function useReleased() {
  board.program = "sudo /opt/released as-ctl";
  board.byBatch = oldRelease === RELEASES.format_2;
  if (oldRelease === RELEASES.format_4) board.importing = "roster import";
}

const useNew = (atBoard = board) => Object.assign(atBoard, { program: "sudo parikshactl", byBatch: false, importing: "candidate import" });

async function installReleased(release) {
  const program = programOf(release);
  [board, oldRelease] = [new Board(desk), release];
  useReleased();
  oldVersion = await sh(`zstd -qdc ${program} | install /dev/stdin ${WORK}/program; ${WORK}/program as-node --version | cut -d' ' -f2`);
  await packageReleased();
  for (const [place, name] of [...CENTRE, ...Object.values(DISTRICTS).flat()].entries()) {
    const machine = await Machine.fresh(name, place % 2 ? "trixie" : "bookworm", 51 + place);
    machines[name] = machine;
    await enter(`${name}.example.org`, machine.address);
    await unpack(program, machine);
    await machine.bring("released");
    await machine.follow(`sudo apt install ./${unitOf(machine)}`);
  }
  await desk().do("sudo pariksha-coordinator setup --cluster Released --name centre-a.example.org");
  for (const machine of named(CENTRE.slice(1))) {
    machine.write("cluster.key", desk().read("/etc/pariksha/cluster.key"));
    const invitation = await eventually(() => desk().do("sudo parikshactl coordinator invite"));
    await machine.do(`sudo pariksha-coordinator setup ${invitation} --cluster-key cluster.key --name ${machine.name}.example.org`);
  }
  for (const [district, names] of Object.entries(DISTRICTS)) {
    await eventually(() => board.ctl(`district add ${district}`));
    for (const name of names) {
      await machines[name].do(`sudo pariksha-node setup ${await desk().do(`sudo parikshactl node invite ${name} --district ${district}`)}`);
    }
  }
  await board.enrol(Object.fromEntries(Object.entries(DISTRICTS).map(([district, names]) => [district, named(names).map(({ address }) => address)])));
}

async function install(machine) {
  // The test gives what the timer would, so that nothing depends on the minute.
  await machine.do(`sudo systemctl is-active ${unitOf(machine)}-upgrade.timer && sudo systemctl stop ${unitOf(machine)}-upgrade.timer`);
  await machine.bring("this");
  // apt says "Upgrading" on Debian 13. It would refuse a lower version.
  assert.match(await machine.follow(`sudo apt install ./${unitOf(machine)}`), /([12] upgraded|Upgrading: [12]),.*What runs goes on/su);
  assert.equal(await runs(machine), oldVersion);
}

/** The other machines may still be finding their way back. */
const upgrade = (machine, words, flags = "") =>
  eventually(() => machine.do(`${fromGuide(`sudo ${unitOf(machine)} ${words}`)} ${flags}`));

/** One after the other, though a sitting is near. */
async function switchTo(version, names) {
  for (const machine of named(names)) {
    await upgrade(machine, version === oldVersion ? "upgrade --back" : "upgrade", isCoordinator(machine) ? "--force" : "--exam-days");
    assert.equal(await runs(machine), version);
  }
}

async function sitAnExam(atBoard = board) {
  await atBoard.beginExam();
  await atBoard.answer(6);
  await atBoard.handIn();
}

/** Waits until the centre's alarms are those that match, and no others. */
const alarmsAre = (...expected) => eventually(async () => {
  const { alarms } = JSON.parse((await desk().try("sudo parikshactl --json status")).out);
  assert.ok(alarms.length === expected.length && alarms.every((alarm, place) => expected[place].test(alarm)), `alarms: ${alarms.join("\n")}`);
});

async function byTheTimer() {
  const centre = named(CENTRE);
  const timer = (machine) => machine.do(`sudo systemctl start ${unitOf(machine)}-upgrade.service`);
  for (const machine of named(DISTRICTS.Thane)) {
    await install(machine);
    await timer(machine);
    assert.match((await machine.try("sudo pariksha-node upgrade")).all, /nothing was changed.*must switch first/u);
  }
  for (const machine of centre) await install(machine);
  await Promise.all(centre.map(timer));
  const versions = await Promise.all(centre.map(runs));
  assert.deepEqual(versions.toSorted(), [oldVersion, oldVersion, NEW], "one has switched, and the others have served");
  const [switched, waiting] = [NEW, oldVersion].map((version) => centre[versions.indexOf(version)]);
  await upgrade(switched, "upgrade --back");
  await timer(switched);
  assert.match((await switched.try("sudo pariksha-coordinator upgrade --back")).all, /nothing was changed/u);
  assert.equal(await runs(switched), oldVersion, "no timer switches to what somebody left");

  await waiting.do("printf '#!/bin/sh\\n[ $1 = level ] && echo 99\\n' | sudo tee /usr/lib/pariksha-coordinator/newest/pariksha-coordinator");
  await eventually(async () => assert.match((await waiting.try("sudo pariksha-coordinator upgrade")).all, /did not start, so .* runs again/u));
  assert.equal(await runs(waiting), oldVersion);
  await waiting.do("sudo cp /usr/bin/pariksha-coordinator /usr/lib/pariksha-coordinator/newest/");
}

async function duringAnExam() {
  const all = named([...CENTRE, ...DISTRICTS.Nashik]);
  const [first, second] = named(DISTRICTS.Nashik);
  const started = () => Promise.all(all.map((machine) => machine.service(unitOf(machine), "ExecMainStartTimestampMonotonic")));
  await board.beginExam();
  await board.answer(3);
  const before = await started();
  for (const machine of all) {
    if (!isCoordinator(machine)) await install(machine);
    await machine.do(`sudo systemctl start ${unitOf(machine)}-upgrade.service`);
    assert.match((await machine.try(`sudo ${unitOf(machine)} upgrade --force`)).all, /nothing was changed.*somebody sits/u);
  }
  assert.match((await second.try("sudo pariksha-node drill")).all, /no drill now: somebody sits/u);
  assert.deepEqual(await started(), before, "nothing was restarted");
  await first.cutPower();
  await board.answer(3);
  await first.boot();
  assert.equal(await runs(first), oldVersion);
  await board.answer(3);
  await board.handIn();
  await eventually(async () => assert.match((await desk().try("sudo pariksha-coordinator upgrade")).all, /within three days|is open/u));
}

/** There is an exam with both versions at the centre, if both know exams, and one after going back. */
async function oneByOneAndBack() {
  const knowsExams = !board.byBatch;
  await board.endExam();
  await switchTo(NEW, ["centre-a", "centre-b"]);
  useNew();
  if (knowsExams) await sitAnExam();
  assert.match((await desk().try("sudo parikshactl upgrade finish")).all, /not finished: machine 3 /u);
  await switchTo(oldVersion, ["centre-b", "centre-a"]);
  useReleased();
  await eventually(() => board.ctl("district list"));
  await sitAnExam();
  await board.judge();
  await board.endExam();
}

/** Each district's second node switches without --force, although its peer no longer answers the old version. */
async function finish() {
  await switchTo(NEW, CENTRE);
  useNew();
  assert.match(await eventually(() => desk().follow("sudo parikshactl upgrade finish")), /The upgrade is finished/u);
  await eventually(async () => assert.match((await desk().try("sudo pariksha-coordinator upgrade --back --force")).all, /before-upgrade\.backup/u));
  assert.equal(await runs(desk()), NEW);
  await eventually(async () => assert.match((await desk().try("sudo parikshactl readiness")).all, /nashik-2 needs the upgrade/u));
  await switchTo(NEW, Object.values(DISTRICTS).flat());
  await upgrade(machines["thane-1"], "upgrade --back", "--force");
  await switchTo(NEW, ["thane-1"]);
  await eventually(async () => assert.equal((await desk().follow("sudo parikshactl upgrade show")).split(NEW).length - 1, 7));
  await sitAnExam();
  await board.judge();
  await alarmsAre();
}

async function fromPackagesOf(release) {
  const program = programOf(release);
  if (!existsSync(program)) return skip(program);
  try {
    await installReleased(release);
    for (const stage of [byTheTimer, duringAnExam, oneByOneAndBack, finish]) {
      await stage();
      console.log(`  from ${oldVersion}: ${stage.name}`);
    }
  } finally {
    // The next release's machines need the same addresses.
    for (const [name, machine] of Object.entries(machines)) {
      await machine.lose();
      delete machines[name];
    }
  }
  return undefined;
}

export const fromTheOldestPackages = () => fromPackagesOf(RELEASES.format_2);

export const fromThePackagesOfFormat4 = () => fromPackagesOf(RELEASES.format_4);

export const fromThePackagesOfFormat5 = () => fromPackagesOf(RELEASES.format_5);

export const fromTheNewestPackages = () => fromPackagesOf(RELEASES.newest);

export async function fromAnInstallationByHand() {
  if (!existsSync(BY_HAND)) return skip(BY_HAND);
  const [centre, node] = [await Machine.fresh("centre-old", "bookworm", 31), await Machine.fresh("old-1", "trixie", 32)];
  const byHand = async (machine, role, first) => {
    const unit = unitOf(machine);
    await unpack(BY_HAND, machine);
    machine.write(`/usr/local/bin/${unit}`, `#!/bin/sh\nexec /opt/released as-${role} "$@"\n`);
    machine.write(`/etc/systemd/system/${unit}.service`,
      `[Service]\nUser=pariksha\nExecStart=/usr/local/bin/${unit} run --data /var/lib/${unit}\n[Install]\nWantedBy=multi-user.target\n`);
    await machine.do(`sudo chmod +x /usr/local/bin/${unit} && sudo useradd -m pariksha && sudo install -d -o pariksha /var/lib/${unit} /etc/pariksha &&
      sudo -u pariksha ${unit} ${first} --data /var/lib/${unit} && sudo systemctl enable --now ${unit}`);
  };
  await byHand(centre, "coordinator",
    `init --cluster Old --link-address ${centre.address}:7400 --ops-address ${centre.address}:7500 --cluster-key /etc/pariksha/cluster.key`);
  const old = new Board(() => centre, "sudo /opt/released as-ctl --context /var/lib/pariksha-coordinator/ops.json");
  old.byBatch = true;
  await eventually(() => old.ctl("district add Old"));
  const { token } = await old.ctl("node token old-1 --district Old");
  await byHand(node, "node",
    `join --token ${token} --coordinator ${centre.address}:7400 --link-address ${node.address}:7411 --public-url https://${node.address}:8443`);
  await old.enrol({ Old: [`${node.address}:8443`] });
  await sitAnExam(old);
  await old.endExam();

  for (const machine of [centre, node]) {
    const own = { "pariksha-node": unitOf(machine) };
    for (const words of ["sudo systemctl disable", "sudo rm"]) await machine.follow(words, own);
    await machine.follow(`sudo apt install ./${unitOf(machine)}`);
    assert.match(await machine.follow("sudo pariksha-node setup", own), /keeps its data.*^Ready/msu);
  }
  useNew(old);
  assert.match(await centre.follow("sudo parikshactl upgrade finish"), /The upgrade is finished/u);
  await sitAnExam(old);
  await old.judge();
  for (const machine of [centre, node]) await machine.lose();
  return undefined;
}
