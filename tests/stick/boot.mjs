// The image of deploy/stick boots in qemu, and a candidate sits an exam on it through a power cut.
//
// Known gap: the stick ran only in qemu, and its drive was never opened on Windows or a phone. In an overloaded qemu,
// Chromium once crashed during a sign-in, for an unknown reason. The watchdog brought the page back.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after } from "node:test";

import { WORK, eventually, sh } from "../installed/shell.mjs";
import { IN_HALL, MOCK, ROUTER, WHO, atCentre, connects, inHall, inOrder, isRecorded, listener, logOf, nodes, numbersAfterClosing, openHall, start } from "./hall.mjs";
import { Machine, PATIENCE_SECONDS } from "./machine.mjs";

const COMPUTER = "10.74.0.100";
const STATE = "/var/lib/pariksha-kiosk";
const ANSWERS_FILE = "pariksha-100001-1.answers";
const WAV_HEADER_BYTES = 44;

let machine, address, number;
after(() => machine?.cutPower());

const asUser = (command) => `setpriv --reuid=pariksha-kiosk ${command}`;
const centreHas = (answered, isHandedIn) => eventually(async () => assert.deepEqual(await atCentre(), { answered, isHandedIn }), PATIENCE_SECONDS);

async function answer(place, typed) {
  await machine.shows(`Question ${place}`);
  await machine.click("Type a number", "entry");
  await machine.type(typed);
  await machine.press("tab", "ret");
}

inOrder("the exam stick in qemu", {
  async "it boots with Secure Boot and a clock in 2010, and finds the nodes"() {
    await openHall();
    start("mock", [...IN_HALL, ...listener(MOCK, 443)]);
    start("dhcp", [...IN_HALL, "dnsmasq", "--no-daemon", "--conf-file=/dev/null", "--port=0", "--interface=lan", "--leasefile-ro", "--no-ping",
      `--dhcp-range=${COMPUTER},${COMPUTER}`, `--dhcp-option=option:dns-server,${nodes.map((node) => node.address)}`]);
    machine = await Machine.assemble();
    await machine.switchOn("2010-01-01");
    await machine.do("dmesg | grep 'Secure boot enabled'");
    await machine.shows("Sign in");
    await machine.photograph("sign-in");
    [address, number] = (await machine.until(`cat ${STATE}/session/address ${STATE}/number`)).split("\n");
    assert.ok(nodes.some(({ origin }) => origin === address), address);
    assert.equal(await machine.do("cut -c1-4 /sys/class/rtc/rtc0/date"), "2010");
  },

  async "it reaches only the nodes, accepts no connection, and sees no other disk"() {
    for (const node of nodes) await machine.until(asUser(connects(node.address, 443)));
    for (const command of [connects(MOCK, 443), asUser(connects(MOCK, 443)), asUser(connects(nodes[0].address, 53))]) {
      assert.notEqual((await machine.run(command)).code, 0, command);
    }
    // The mock works, and has heard only this caller.
    await inHall(connects(MOCK, 443));
    await eventually(() => assert.equal(logOf("mock"), `${ROUTER}\n`));
    await machine.do("systemd-run --unit listener systemd-socket-activate --listen 23400 --accept true");
    await machine.until(connects("127.0.0.1", 23400));
    await assert.rejects(inHall(connects(COMPUTER, 23400)));
    assert.equal(await machine.do("lsblk --nodeps --noheadings --exclude 7 --output TRAN"), "usb");
  },

  async "a candidate begins, and no key leads to a console"() {
    await machine.press("ctrl+alt+f2", "ctrl+alt+backspace", "ctrl+alt+delete", "alt+sysrq+b", "ctrl+t", "f12");
    await machine.type(WHO.candidate);
    await machine.press("tab");
    await machine.type(WHO.code);
    await machine.entersTo("Is this you");
    await machine.click("This is me");
    await machine.shows("Welcome");
    await machine.press("tab", "ret");
    await machine.shows("Instructions");
    await machine.press("tab", "spc", "tab", "ret");
    await answer(1, "7400101");
    // The centre also counts a half-typed answer, so only the page knows when the whole one has arrived.
    await machine.shows("Question 2");
    await machine.reads("1 of them delivered");
    await centreHas(1, false);
    await isRecorded(number, COMPUTER);
  },

  async "the power fails with answers that no node has"() {
    for (const node of nodes) await node.kill();
    await answer(2, "7400102");
    await machine.click("Save the answers file");
    await machine.until(`test -s /media/pariksha/saved/${ANSWERS_FILE}`);
    await answer(3, "7400103");
    await machine.shows("Question 4");
    await machine.reads("2 on this computer only");
    await machine.photograph("unsent");
    await machine.cutPower();
    assert.equal((await atCentre()).answered, 1);
    await sh(`mcopy -i ${WORK}/stick.img@@1M ::saved/${ANSWERS_FILE} ${WORK}`);
  },

  async "it boots with a clock in 2035, opens the same address without its node, and delivers to the other"() {
    await machine.switchOn("2035-01-01");
    await machine.shows("Is this you");
    assert.equal(await machine.do(`cat ${STATE}/session/address ${STATE}/number`), `${address}\n${number}`);
    const other = nodes.find(({ origin }) => origin !== address);
    other.start();
    await machine.until("test -s /run/pariksha-kiosk/answering");
    await machine.click("This is me");
    await centreHas(3, false);
    assert.match(await other.do(`answers import ${ANSWERS_FILE}`), /held already/u);
  },

  async "the candidate hands in"() {
    await answer(4, "7400104");
    await machine.reads("every question has an answer");
    for (const button of ["Review and submit", "Submit the exam", "Yes, submit"]) await machine.click(button);
    await centreHas(4, true);
    await machine.shows("Receipt");
    await machine.photograph("receipt");
    for (const button of ["Back to your exams", "Sign out"]) await machine.click(button);
    await machine.shows("Sign in");
    assert.deepEqual(await numbersAfterClosing(), ["7400101", "7400102", "7400103", "7400104"]);
  },

  async "the screen reader speaks"() {
    const hasSound = () => readFileSync(`${WORK}/sound.wav`).subarray(WAV_HEADER_BYTES).some((byte) => byte !== 0);
    assert.ok(!hasSound());
    await machine.press("meta_l+alt+s");
    await eventually(() => assert.ok(hasSound()), PATIENCE_SECONDS);
    await machine.press("meta_l+down");
    await machine.until(`XDG_RUNTIME_DIR=/run/pariksha-kiosk/session ${asUser("pactl get-sink-volume @DEFAULT_SINK@")} | grep ' 60%'`);
    await machine.press("meta_l+alt+s");
    await machine.until("! pgrep --exact orca");
  },

  async "staff clear the stick, which switches off"() {
    await machine.press("ctrl+shift+delete");
    await machine.shows("Clear this stick?");
    await machine.photograph("clear");
    await machine.press("ret");
    await machine.isOff();
    assert.equal(await sh(`mtype -i ${WORK}/stick.img@@1M ::number.txt`), number);
    const data = `${WORK}/stick.img?offset=$(($(sfdisk --dump ${WORK}/stick.img | sed -n 's/.*start= *\\([0-9]*\\).*pariksha-data.*/\\1/p') * 512))`;
    assert.deepEqual((await sh(`debugfs -R 'ls -p /session' "${data}" | cut -d/ -f6`)).split("\n"), [".", ".."]);
    await sh(`cmp --bytes 16M ${WORK}/windows.img /dev/zero`);
  },
}, async () => {
  await machine.photograph("failure");
  // While the nodes are down, find-nodes logs every few seconds, and would crowd out the session's lines.
  return machine.do("journalctl --boot --no-pager --lines 10 --identifier find-nodes; journalctl --boot | grep -vF ' find-nodes[' | tail -n 60");
});
