// docs/operating/upgrade.md: by the timer, during a day of exams, back, and from an installation by hand of the released version.
import assert from "node:assert/strict";
import { existsSync } from "node:fs";

import { Board } from "./exams.mjs";
import { fromGuide } from "./guide.mjs";
import { board, desk, machines } from "./install.mjs";
import { Machine } from "./machine.mjs";
import { NEXT, THIS, eventually, sh } from "./shell.mjs";

const RELEASED = "../shared/released/13700c9/pariksha.zst";

const unitOf = ({ name }) => (name.startsWith("centre") ? "pariksha-coordinator" : "pariksha-node");

/** The version of the process that serves. */
const runs = async (machine) => (await machine.do(`sudo readlink /proc/${await machine.service(unitOf(machine), "MainPID")}/exe`)).match(/(\d+\.\d+\.\d+)-/u)[1];

async function install(machine) {
  // The test gives what the timer would, so that nothing depends on the minute.
  await machine.do(`sudo systemctl is-active ${unitOf(machine)}-upgrade.timer && sudo systemctl stop ${unitOf(machine)}-upgrade.timer`);
  await machine.bring("next");
  assert.match(await machine.follow(`sudo apt install ./${unitOf(machine)}`), /What runs goes on/u);
  assert.equal(await runs(machine), THIS);
}

/** The other machines may still be finding their way back. */
const upgrade = (machine, words, flags = "") =>
  eventually(() => machine.do(`${fromGuide(`sudo ${unitOf(machine)} ${words}`)} ${flags}`));

export async function byTheTimer() {
  const both = [machines["pune-1"], machines["pune-2"]];
  const ring = () => Promise.all(both.map((machine) => machine.do("sudo systemctl start pariksha-node-upgrade.service")));
  for (const machine of both) await install(machine);
  await ring();
  const versions = await Promise.all(both.map(runs));
  assert.deepEqual(versions.toSorted(), [THIS, NEXT], "one has switched, and the other has served");
  const [switched, waiting] = versions[0] === NEXT ? both : both.toReversed();
  await upgrade(switched, "upgrade --back");
  await switched.do("sudo systemctl start pariksha-node-upgrade.service");
  assert.match((await switched.try("sudo pariksha-node upgrade --back")).all, /nothing was changed/u);
  assert.equal(await runs(switched), THIS, "no timer switches to what somebody left");

  await waiting.do("echo 'damaged' | sudo tee /usr/lib/pariksha-node/newest/pariksha-node");
  await eventually(async () => assert.match((await waiting.try("sudo pariksha-node upgrade")).all, /did not start, so .* runs again/u));
  assert.equal(await runs(waiting), THIS);
}

export async function duringADayOfExams() {
  const all = ["centre-1", "centre-2", "centre-3", "mumbai-1", "mumbai-2"].map((name) => machines[name]);
  const started = () => Promise.all(all.map((machine) => machine.service(unitOf(machine), "ExecMainStartTimestampMonotonic")));
  await board.beginExam();
  await board.answer(3);
  const before = await started();
  for (const machine of all) {
    await install(machine);
    await machine.do(`sudo systemctl start ${unitOf(machine)}-upgrade.service`);
    assert.match((await machine.try(`sudo ${unitOf(machine)} upgrade --force`)).all, /nothing was changed.*somebody sits/u);
  }
  assert.match((await machines["mumbai-2"].try("sudo pariksha-node drill")).all, /no drill now: somebody sits/u);
  assert.deepEqual(await started(), before, "nothing was restarted");
  await machines["mumbai-1"].cutPower();
  await board.answer(3);
  await machines["mumbai-1"].boot();
  assert.equal(await runs(machines["mumbai-1"]), THIS);
  await board.answer(3);
  await board.handIn();

  await eventually(async () => assert.match((await machines["mumbai-1"].try("sudo pariksha-node upgrade")).all, /within three days.*--exam-days/u));
  const flags = (machine) => (machine.name.startsWith("centre") ? "--force" : "--exam-days");
  for (const machine of all) await upgrade(machine, "upgrade", flags(machine));
  await eventually(async () => {
    const shown = await desk().follow("sudo parikshactl upgrade show");
    assert.deepEqual([NEXT, THIS].map((version) => shown.split(version).length - 1), [5, 2], shown);
  });
  await board.beginExam();
  await board.answer(6);
  await board.handIn();
  for (const machine of all.toReversed()) {
    await upgrade(machine, "upgrade --back", flags(machine));
    assert.equal(await runs(machine), THIS);
  }
  await eventually(() => board.ctl("district list"));
  await board.judge();
}

export async function fromTheReleasedVersion() {
  if (!existsSync(RELEASED)) return console.log(`  NOT TRIED: ${RELEASED} is not there`);
  const [centre, node] = [await Machine.fresh("centre-old", "bookworm", 31), await Machine.fresh("old-1", "trixie", 32)];
  const byHand = async (machine, role, first) => {
    const unit = unitOf(machine);
    await sh(`zstd -qd ${RELEASED} -o ${machine.root}/opt/released; chmod 755 ${machine.root}/opt/released`);
    machine.write(`/usr/local/bin/${unit}`, `#!/bin/sh\nexec /opt/released as-${role} "$@"\n`);
    machine.write(`/etc/systemd/system/${unit}.service`,
      `[Service]\nUser=pariksha\nExecStart=/usr/local/bin/${unit} run --data /var/lib/${unit}\n[Install]\nWantedBy=multi-user.target\n`);
    await machine.do(`sudo chmod +x /usr/local/bin/${unit} && sudo useradd -m pariksha && sudo install -d -o pariksha /var/lib/${unit} /etc/pariksha &&
      sudo -u pariksha ${unit} ${first} --data /var/lib/${unit} && sudo systemctl enable --now ${unit}`);
  };
  await byHand(centre, "coordinator",
    `init --cluster Old --link-address ${centre.address}:7400 --ops-address ${centre.address}:7500 --cluster-key /etc/pariksha/cluster.key`);
  const old = new Board(() => centre, "sudo /opt/released as-ctl --context /var/lib/pariksha-coordinator/ops.json");
  await eventually(() => old.ctl("district add Old"));
  const { token } = await old.ctl("node token old-1 --district Old");
  await byHand(node, "node",
    `join --token ${token} --coordinator ${centre.address}:7400 --link-address ${node.address}:7411 --public-url https://${node.address}:8443`);
  await old.enrol({ Old: [`${node.address}:8443`] });
  await old.beginExam();
  await old.answer(6);
  await old.handIn();

  for (const machine of [centre, node]) {
    const own = { "pariksha-node": unitOf(machine) };
    for (const words of ["sudo systemctl disable", "sudo rm"]) await machine.follow(words, own);
    await machine.follow(`sudo apt install ./${unitOf(machine)}`);
    assert.match(await machine.follow("sudo pariksha-node setup", own), /keeps its data.*^Ready/msu);
  }
  old.program = "sudo parikshactl";
  assert.match(await centre.follow("sudo parikshactl upgrade finish"), /The upgrade is finished/u);
  await old.beginExam();
  await old.answer(6);
  await old.handIn();
  await old.judge();
  for (const machine of [centre, node]) await machine.lose();
  return undefined;
}
