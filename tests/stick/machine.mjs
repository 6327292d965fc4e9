// A lab's PC in qemu: Secure Boot with Microsoft's keys, a disk of its own, a sound card, and the stick in a USB port.
// The image is as users get it. The test looks inside through a serial port, whose service systemd takes from qemu's firmware tables.
import assert from "node:assert/strict";
import { once } from "node:events";
import { existsSync, readFileSync, rmSync } from "node:fs";
import { connect } from "node:net";
import { createInterface } from "node:readline";
import { setTimeout as pause } from "node:timers/promises";

import { WORK, eventually, sh } from "../installed/shell.mjs";
import { IN_HALL, start } from "./hall.mjs";

/**
 * The bound of every wait. Without KVM and on a busy machine, the browser can start a quarter of an hour late. The stick's watchdog then
 * waits as long again before it restarts a browser whose page stays white, and the test must outlast that restart.
 */
export const PATIENCE_SECONDS = 3600;
/** Reading the page slows the browser down, so a request gets this long without it. */
const RETRY_SECONDS = 30;
/** The emulated keyboard has room for a few keys only. */
const KEY_MS = 200;

/** A virtual machine can have the device file although its processor cannot run guests. */
const HAS_KVM = existsSync("/dev/kvm") && /\b(vmx|svm)\b/u.test(readFileSync("/proc/cpuinfo", "utf8"));

/** On an Intel processor, Linux guards against Meltdown by changing page tables at each system call. That is very slow to emulate. */
const PROCESSOR = HAS_KVM ? "-accel kvm -cpu host" : "-accel tcg -cpu Opteron_G3,+ssse3,+sse4.1,+sse4.2,-misalignsse";

const CREDENTIALS = {
  "systemd.unit-dropin.pariksha-kiosk.target": "[Unit]\nWants=test-shell.service\n",
  "systemd.extra-unit.test-shell.service": `[Service]
ExecStart=bash -c 'exec <>/dev/ttyS1 >&0 2>&0; stty raw -echo; echo "== 0"; while read -r line; do bash -c "$$line" </dev/null; echo "== $$?"; done'
Environment=DISPLAY=:0 LANG=C.UTF-8
`,
};

/** Prints what the screen reader is told of the page: each element's role, name and middle, as shares of the window. */
const READ_PAGE = `
import gi, json
gi.require_version("Atspi", "2.0")
from gi.repository import Atspi
Atspi.set_timeout(60_000, 60_000)
def walk(element, window=None):
    role, box = element.get_role_name(), element.get_extents(Atspi.CoordType.SCREEN)
    window = box if role == "document web" else window
    if window:
        print(json.dumps([role, element.get_name(), (box.x + box.width / 2) / window.width, (box.y + box.height / 2) / window.height]))
    for index in range(element.get_child_count()):
        walk(element.get_child_at_index(index), window)
desktop = Atspi.get_desktop(0)
for program in (desktop.get_child_at_index(index) for index in range(desktop.get_child_count())):
    if program.get_name() == "Chromium":
        walk(program.get_child_at_index(0))
`;
const TABLET_MAX = 0x7fff;

async function linesOf(path) {
  const socket = await eventually(async () => {
    const opened = connect(path);
    await once(opened, "connect");
    return opened;
  });
  const lines = createInterface({ input: socket }).on("error", () => {})[Symbol.asyncIterator]();
  const next = async () => (await lines.next()).value ?? assert.fail("the machine is off");
  return { next, send: (line) => socket.write(`${line}\n`) };
}

export class Machine {
  static async assemble() {
    await sh(`cd ${WORK}; cp --sparse=always ${process.env.STICK}/stick.img .; cp /usr/share/OVMF/OVMF_VARS_4M.ms.fd variables.fd
      truncate -s 16M windows.img; ip -n hall tuntap add computer mode tap; ip -n hall link set computer master lan up`);
    return new Machine();
  }

  /** Starts it with its hardware clock at that date, and waits until its system is up. */
  async switchOn(date) {
    for (const socket of ["qmp", "shell"]) rmSync(`${WORK}/${socket}`, { force: true });
    const credentials = Object.entries(CREDENTIALS).map(([name, text]) => `-smbios type=11,value=io.systemd.credential.binary:${name}=${btoa(text)}`);
    const options = `-machine q35,smm=on ${PROCESSOR} -smp 2 -m 2048 -rtc base=${date}
      -global driver=cfi.pflash01,property=secure,value=on -drive if=pflash,format=raw,readonly=on,file=/usr/share/OVMF/OVMF_CODE_4M.secboot.fd
      -drive if=pflash,format=raw,file=variables.fd -drive if=ide,format=raw,file=windows.img
      -device qemu-xhci -device usb-tablet -drive if=none,id=stick,format=raw,file=stick.img -device usb-storage,drive=stick,removable=on,bootindex=0
      -netdev tap,id=lan,ifname=computer,script=no,downscript=no -device e1000,netdev=lan,romfile=
      -audiodev wav,id=sound,path=sound.wav -device intel-hda -device hda-output,audiodev=sound
      -display none -serial file:firmware.log -serial unix:shell,server=on -qmp unix:qmp,server=on,wait=off ${credentials.join(" ")}`;
    this.cutPower = start("qemu", [...IN_HALL, "qemu-system-x86_64", ...options.split(/\s+/u)]);
    this.shell = await linesOf(`${WORK}/shell`);
    this.monitor = await linesOf(`${WORK}/qmp`);
    await this.#qmp("qmp_capabilities");
    await this.#output();
  }

  async #qmp(execute, parameters = {}) {
    this.monitor.send(JSON.stringify({ execute, arguments: parameters }));
    for (;;) {
      const reply = JSON.parse(await this.monitor.next());
      assert.equal(reply.error, undefined);
      if (reply.return) return;
    }
  }

  async #output() {
    const silence = setTimeout(this.cutPower, PATIENCE_SECONDS * 1000).unref();
    for (let out = ""; ;) {
      const line = await this.shell.next();
      const [, rest, code] = /^(.*)== (\d+)$/u.exec(line) ?? [];
      out += `${rest ?? line}\n`;
      if (code === undefined) continue;
      clearTimeout(silence);
      return { code: Number(code), out: out.trim() };
    }
  }

  /** Runs one line of shell as root. */
  run(command) {
    this.shell.send(command);
    return this.#output();
  }

  /** The same for one that must succeed; gives what it printed. */
  async do(command) {
    const { code, out } = await this.run(command);
    assert.equal(code, 0, `${command}: ${out}`);
    return out;
  }

  until = (command) => eventually(() => this.do(command), PATIENCE_SECONDS);

  #hasTitle = (title) => this.do(`sleep 2; xprop -id "$(xprop -root _NET_ACTIVE_WINDOW | grep -o '0x.*')" WM_NAME _NET_WM_NAME | grep -F '"${title}'`);

  async #element(text, role = "") {
    const lines = await this.do(`base64 -d <<<${btoa(READ_PAGE)} | setpriv --reuid=pariksha-kiosk python3 2>/dev/null`);
    const found = lines.split("\n").map((line) => JSON.parse(line)).find(([is, name]) => is.includes(role) && name.includes(text));
    return found ?? assert.fail(`no ${role} has "${text}":\n${lines}`);
  }

  /** Waits for the window with the keyboard to have a title that begins so. The page's title is its heading. */
  shows = (title) => eventually(() => this.#hasTitle(title), PATIENCE_SECONDS);

  /** Waits for an element of the page whose name has the text, and whose role has `role`. */
  reads = (text, role) => eventually(() => this.#element(text, role), PATIENCE_SECONDS);

  /**
   * Presses Enter, and waits for that title. An emulated browser can exceed the page's timeout of 4 seconds for a request. The page then
   * asks the candidate to try again, so this presses Enter again.
   */
  async entersTo(title) {
    await this.press("ret");
    await eventually(() => eventually(() => this.#hasTitle(title), RETRY_SECONDS).catch(async (error) => {
      await this.#element("does not answer. Try again");
      console.log(`a request timed out before "${title}"; trying again`);
      await this.press("ret");
      throw error;
    }), PATIENCE_SECONDS);
  }

  /** Clicks with the mouse. */
  async click(text, role = "button") {
    const [, , x, y] = await this.reads(text, role);
    const moves = Object.entries({ x, y }).map(([axis, share]) => ({ type: "abs", data: { axis, value: Math.round(share * TABLET_MAX) } }));
    for (const events of [moves, ...[true, false].map((down) => [{ type: "btn", data: { button: "left", down } }])]) {
      await this.#qmp("input-send-event", { events });
      await pause(KEY_MS);
    }
  }

  /** Presses keys by qemu's names, such as `ctrl+t`. */
  async press(...chords) {
    for (const chord of chords) {
      const keys = chord.split("+").map((data) => ({ type: "qcode", data }));
      const events = [...keys.map((key) => ({ key, down: true })), ...keys.toReversed().map((key) => ({ key, down: false }))];
      await this.#qmp("input-send-event", { events: events.map((data) => ({ type: "key", data })) });
      await pause(KEY_MS);
    }
  }

  type = (text) => this.press(...text.toLowerCase().replaceAll("-", ""));

  photograph = (name) => this.#qmp("screendump", { filename: `${process.env.STICK}/${name}.png`, format: "png" });

  isOff = () => eventually(() => sh("! pgrep qemu-system"), PATIENCE_SECONDS);
}
