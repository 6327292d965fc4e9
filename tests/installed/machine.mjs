// A machine: a fresh Debian that boots systemd, in a network namespace and a control group of its own, with a user who may sudo.
import assert from "node:assert/strict";
import { once } from "node:events";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { basename } from "node:path";

import { fromGuide } from "./guide.mjs";
import { ROOTS, WORK, eventually, run, serve, sh, succeeded } from "./shell.mjs";

/** The test's own address: the halls' computers, the name server and the CA. */
export const OUTSIDE = "10.77.0.1";

export const SHARE = "/srv/share";

const GROUPS = existsSync("/sys/fs/cgroup/unified") ? ["/sys/fs/cgroup/unified", "/sys/fs/cgroup/systemd"] : ["/sys/fs/cgroup"];

let made = 0;

export class Machine {
  /** `disk` is a folder that gets a disk of its own, of 3 GiB. With `share`, a FUSE mount at `SHARE` stands for another machine's share. */
  static async fresh(name, suite, number, { disk, share } = {}) {
    const id = `m${++made}`;
    const machine = Object.assign(new Machine(), { name, suite, number, id, address: `10.77.0.${number}`, binds: "" });
    const folder = `${WORK}/${id}`;
    machine.root = `${folder}/root`;
    await sh(`mkdir -p ${folder}/{upper,work,root,disk}
      mount -t overlay overlay -o lowerdir=${ROOTS}/${suite},upperdir=${folder}/upper,workdir=${folder}/work ${machine.root}
      ip netns add ${id}
      ip link add ${id} type veth peer name eth0 address 02:00:00:00:00:${number.toString(16).padStart(2, "0")} netns ${id}
      ip link set ${id} master lan up
      ip -n ${id} address add ${machine.address}/24 dev eth0; ip -n ${id} link set eth0 up; ip -n ${id} link set lo up
      cd ${machine.root}
      echo ${name} >etc/hostname; echo '127.0.0.1 localhost ${name}' >etc/hosts; : >etc/machine-id
      echo 'it ALL=(ALL) NOPASSWD: ALL' >etc/sudoers.d/it; echo 'APT::Get::Assume-Yes "true";' >etc/apt/apt.conf.d/yes
      chroot . useradd --create-home it`);
    if (disk) {
      machine.disk = `${folder}/disk`;
      machine.binds = `--bind ${machine.disk}:${disk}`;
      await sh(`truncate -s 3G ${folder}/disk.img; mkfs.ext4 -q -m 0 ${folder}/disk.img; mount -o loop ${folder}/disk.img ${machine.disk}`);
    }
    if (share) {
      machine.binds += ` --bind ${folder}/share:${SHARE}`;
      await sh(`mkdir ${folder}/{exported,share}; bindfs ${folder}/exported ${folder}/share`);
    }
    machine.askForNames(OUTSIDE);
    await machine.bring("this");
    await machine.boot();
    return machine;
  }

  /** Without `isComplete`, it returns as soon as commands can be typed. */
  async boot({ isComplete = true } = {}) {
    const groups = GROUPS.map((top) => `${top}/${basename(WORK)}/${this.id}-${++made}`);
    this.box = serve(`for group in ${groups.join(" ")}; do mkdir -p $group; echo $$ >$group/cgroup.procs; done
      SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=1 exec systemd-nspawn --quiet --register=no --keep-unit --console=passive --resolv-conf=off \
        --link-journal=no --timezone=off --network-namespace-path=/run/netns/${this.id} --rlimit=NOFILE=$(ulimit -Hn) ${this.binds} \
        -M ${this.name} -D ${this.root} --boot`);
    await eventually(async () => {
      this.init = await sh(`pgrep -x -P ${this.box.pid} systemd`);
      assert.match((await this.try("sudo systemctl is-system-running")).out, isComplete ? /running|degraded/u : /starting|running|degraded/u);
    });
  }

  /** Every process ends at once. */
  async cutPower() {
    const gone = once(this.box, "exit");
    process.kill(Number(this.init), "SIGKILL");
    await gone;
  }

  /** systemd stops every unit in order. */
  async shutDown() {
    const gone = once(this.box, "exit");
    await this.try("sudo systemctl poweroff");
    await gone;
  }

  /** It is gone for good, and its address is free. */
  async lose() {
    await this.cutPower();
    await sh(`ip link delete ${this.id}`);
  }

  /** Another one, as it comes from the shop, with this one's name and address. */
  successor = (options) => Machine.fresh(this.name, this.suite, this.number, options);

  /** Types a command as its user, in the home folder. With `answers` there is a terminal, and they are typed at its questions. */
  try(command, answers) {
    const inside = ["nsenter", "-t", this.init, "-m", "-u", "-i", "-n", "-p", "-C", "env", "-i", "LANG=C.UTF-8", "/sbin/runuser", "-l", "it", "-c"];
    const line = answers === undefined ? command : `script -qec '${command}' /dev/null`;
    return run([...inside, line], answers);
  }

  do = async (command, answers) => succeeded(await this.try(command, answers));

  /** A command of the guide that must succeed. */
  follow = (words, instead, answers) => this.do(fromGuide(words, instead), answers);

  /** What the service's systemd says of it. */
  service = (unit, property) => this.do(`sudo systemctl show --value -p ${property} ${unit}`);

  mountShare = (folder) => this.do(`sudo mkdir -p ${folder} && sudo mount --bind ${SHARE} ${folder}`);

  /** The packages of a version lie in the home folder, and no others. */
  bring = (version) => sh(`rm -f ${this.root}/home/it/*.deb; cp ${WORK}/${version}/*.deb ${this.root}/home/it/`);

  write = (path, content) => writeFileSync(this.#path(path), content);

  read = (path) => readFileSync(this.#path(path));

  askForNames = (server) => this.write("/etc/resolv.conf", `nameserver ${server}\noptions timeout:1 attempts:1\n`);

  /** The office's firewall drops what matches, from now on; nothing without a match. */
  drop(match) {
    const rules = match ? `table ip office { chain out { type filter hook output priority 0; ${match} drop; }; }` : "";
    return sh(`echo 'flush ruleset; ${rules}' | ip netns exec ${this.id} nft -f -`);
  }

  #path = (path) => `${this.root}${path.startsWith("/") ? "" : "/home/it/"}${path}`;
}
