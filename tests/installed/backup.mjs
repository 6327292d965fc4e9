// docs/operating/backup.md: the service keeps a backup current from within its sandbox, on a share that goes away and comes back.
// The package's units mount a late share, and unmount it only after the service has stopped.
import assert from "node:assert/strict";

import { board, machines } from "./install.mjs";
import { Machine, SHARE } from "./machine.mjs";
import { fires, query } from "./outside.mjs";
import { WORK, eventually, sh } from "./shell.mjs";

const FOLDER = "/media/pariksha-coordinator/share";

/** A container has no USB devices, so this takes the guide's way for a share. */
export async function theAutomaticBackup() {
  const machine = machines["centre-2"];
  const follow = "sudo pariksha-coordinator backup --follow";
  const check = () => machine.do(`sudo pariksha-coordinator restore --check ${FOLDER} --cluster-key /etc/pariksha/cluster.key`);
  const answers = async () => Number((await check()).match(/It is whole.*answers (\d+)/su)[1]);

  assert.match((await machine.try(`${follow} ${SHARE}`)).all, /can write only below \/media\/pariksha-coordinator/u);
  await machine.mountShare(FOLDER);
  await machine.do(`${follow} ${FOLDER}`);
  const before = await eventually(answers);

  await machine.do(`sudo umount --lazy ${FOLDER}`);
  await board.beginExam();
  await board.answer(2);
  await board.handIn();
  await fires("ParikshaBackupFails");
  assert.equal(await machine.do(`sudo ls -A ${FOLDER}`), "", "nothing is written to the system's disk");

  await machine.mountShare(FOLDER);
  await eventually(async () => assert.deepEqual(await query("pariksha_coordinator_backup_failing == 1"), []));
  await eventually(async () => assert.ok(await answers() >= before + 2 * board.candidates.length));
  await machine.do("sudo pariksha-coordinator backup --stop");
}

/** The mount program of a share whose file server is `up`, `down` or `silent`, as /srv/file-server says. */
const MOUNT_PROGRAM = `#!/bin/sh
while grep -q silent /srv/file-server; do sleep 1; done
grep -q up /srv/file-server && exec mount --bind ${SHARE} "$2"
`;

/** Installs today's package without the units that 0.7.0 lacked. */
async function installWithoutMountUnits(machine, name) {
  const tree = `${WORK}/without-mounts/tree`;
  await sh(`rm -rf ${WORK}/without-mounts; mkdir ${WORK}/without-mounts; dpkg-deb --raw-extract ${WORK}/this/${name}_*.deb ${tree}; cd ${tree}
    rm -r usr/libexec usr/lib/systemd/system/{media-*,*-remount.service,*-mounts.target}; sed -i '/^Wants=/d' usr/lib/systemd/system/${name}.service
    dpkg-deb --root-owner-group -Znone --build . ..`);
  await machine.bring("without-mounts");
  await machine.do(`sudo dpkg --install ${name}_*.deb`);
}

/** A container has no devices. So this unit has the name and description that `backup --follow` gives a USB drive's, but mounts memory. */
async function connectDrive(machine, point) {
  const unit = await machine.do(`systemd-escape --path --suffix mount ${point}`);
  machine.write(`/etc/systemd/system/${unit}`, `[Unit]\nDescription=Pariksha's backup drive\n[Mount]\nWhat=tmpfs\nType=tmpfs\nWhere=${point}
Options=nofail\nLazyUnmount=yes\n[Install]\nWantedBy=dev-sdb1.device\n`);
  await machine.do(`sudo systemctl enable --now '${unit}'`);
}

/** Shuts the machine down, with a service that is slow to stop. No unmount of `points` may begin before it has. */
async function shutsDownInOrder(machine, name, points) {
  const units = (await machine.do(`systemd-escape --path --suffix mount ${points.join(" ")}`)).split(" ");
  await machine.do(`sudo mkdir -p /etc/systemd/system/${name}.service.d && sudo rm -f /srv/at-the-end`);
  machine.write(`/etc/systemd/system/${name}.service.d/slow.conf`,
    `[Service]\nExecStop=+sh -c 'sleep 3; systemctl list-jobs >/srv/at-the-end; rm -r /etc/systemd/system/${name}.service.d'\n`);
  await machine.do("sudo systemctl daemon-reload");
  await machine.shutDown();
  const jobs = machine.read("/srv/at-the-end").toString().replaceAll(/ +/gu, " ");
  for (const unit of units) assert.ok(jobs.includes(`${unit} stop waiting`), `${unit} does not wait:\n${jobs}`);
}

async function theMounts({ name, suite, number, setup, coordinator, data, key }) {
  const machine = await Machine.fresh(`mounts-${number}`, suite, number, { share: true });
  const [share, drive] = [`/media/${name}/share`, `/media/${name}/1234-ABCD`];
  const becomes = (unit, state) => eventually(async () => assert.equal(await machine.service(unit, "ActiveState"), state), 240);

  await installWithoutMountUnits(machine, name);
  await machine.do(setup);
  machine.write("/usr/sbin/mount.late", MOUNT_PROGRAM);
  machine.write("/srv/file-server", "up");
  machine.write("/etc/fstab", `files:/backups ${share} late nofail,_netdev,x-systemd.mount-timeout=infinity 0 0\n`);
  await machine.do(`sudo chmod +x /usr/sbin/mount.late && sudo systemctl daemon-reload && sudo systemctl start ${share}`);
  await connectDrive(machine, drive);
  await machine.do(`${coordinator} backup --follow ${share} --data ${data}`);

  // The upgrade alone brings the order, without a restart.
  const running = await machine.service(name, "MainPID");
  await machine.bring("this");
  await machine.do(`sudo dpkg --install ${name}_*.deb`);
  await becomes(`${name}-remount`, "active");
  assert.equal(await machine.service(name, "MainPID"), running);
  await shutsDownInOrder(machine, name, [share, drive]);

  machine.write("/srv/file-server", "silent");
  await machine.boot({ isComplete: false });
  await becomes(name, "active");
  await machine.do(`sudo systemctl restart ${name}`);
  assert.equal(await machine.service(share, "ActiveState"), "activating", "the service has not waited for the share");
  const started = await machine.service(name, "MainPID");
  machine.write("/srv/file-server", "down");
  await becomes(share, "failed");
  machine.write("/srv/file-server", "up");
  await becomes(share, "active");
  await eventually(async () => assert.ok(await machine.do(`sudo find ${SHARE} -name '*.changes' -newer /srv/file-server`), "the backup goes on"));
  await eventually(async () => assert.match(await machine.do(`${coordinator} restore --check ${share} --cluster-key ${key}`), /It is whole/u));

  await connectDrive(machine, drive);
  await machine.do(`sudo umount --lazy ${share} ${drive}`);
  await becomes(share, "active");
  assert.equal(await machine.service(drive, "ActiveState"), "inactive", "a USB drive that was unmounted can be pulled");
  assert.equal(await machine.service(name, "MainPID"), started);
  await shutsDownInOrder(machine, name, [share]);

  await machine.boot();
  await connectDrive(machine, drive);
  await machine.do(`sudo dpkg --purge ${name}`);
  assert.equal(await machine.do(`sudo systemctl list-units --no-legend --state active '${name}*' ${drive}`), "");
  assert.equal(await machine.do("find /etc/systemd/system /usr/lib/systemd/system /usr/libexec -name '*pariksha*'"), "");
  await machine.lose();
}

export const theMountsOfOnePc = () => theMounts({
  name: "pariksha", suite: "bookworm", number: 107, setup: "sudo pariksha setup --name College", coordinator: "sudo pariksha as-coordinator",
  data: "/var/lib/pariksha/coordinator", key: "/var/lib/pariksha/cluster.key",
});

export const theMountsOfACoordinator = () => theMounts({
  name: "pariksha-coordinator", suite: "trixie", number: 108, setup: "sudo pariksha-coordinator setup --cluster Board",
  coordinator: "sudo pariksha-coordinator", data: "/var/lib/pariksha-coordinator", key: "/etc/pariksha/cluster.key",
});
