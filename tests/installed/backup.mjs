// docs/operating/backup.md: the service keeps a backup current from within its sandbox, on a share that goes away and comes back.
import assert from "node:assert/strict";

import { board, machines } from "./install.mjs";
import { SHARE } from "./machine.mjs";
import { fires, query } from "./outside.mjs";
import { eventually } from "./shell.mjs";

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
