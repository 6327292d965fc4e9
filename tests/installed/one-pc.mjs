// docs/operating/one-pc.md and beyond-one-pc.md: the package pariksha on a fresh system, a reboot in mid-exam, a second PC, a second officer, and a new PC.
import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { existsSync, mkdtempSync, writeFileSync } from "node:fs";
import { request } from "node:https";
import { createRequire } from "node:module";

import { totp } from "../browser/console/totp.mjs";
import { Board, Candidate } from "./exams.mjs";
import { Machine } from "./machine.mjs";
import { RELEASES, programOf, skip } from "./releases.mjs";
import { WORK, eventually, sh } from "./shell.mjs";

const { chromium } = createRequire(new URL("../browser/", import.meta.url))("playwright-core");

const [PASSWORD, CODE] = ["mango river lantern seven", "K7QD-M2XA-H4TW-R9BN"];
const college = {};
const board = new Board(() => college.pc, "sudo pariksha ctl");

/** Calls the ops API as a person. With a body it is a POST. */
function api(path, token, body) {
  const { ca } = JSON.parse(college.pc.read("/var/lib/pariksha/ops.json"));
  const headers = { "content-type": "application/json", ...(token && { authorization: `Bearer ${token}` }) };
  return new Promise((resolve, reject) => {
    request(`https://${college.pc.address}:7500/api/v1/${path}`, { method: body ? "POST" : "GET", headers, ca, agent: false }, async (answer) => {
      const text = Buffer.concat(await answer.toArray()).toString();
      if (answer.statusCode < 300) resolve(JSON.parse(text));
      else reject(new Error(`${path}: ${answer.statusCode} ${text}`));
    }).on("error", reject).end(body && JSON.stringify(body));
  });
}

/** Runs `visit` in a new Chromium, which has installed `certificate` if one is given. */
async function inBrowser(certificate, visit) {
  const home = mkdtempSync(`${WORK}/home`);
  if (certificate) {
    writeFileSync(`${home}/pariksha.crt`, certificate);
    await sh(`mkdir -p ${home}/.pki/nssdb; certutil -d sql:${home}/.pki/nssdb -N --empty-password
      certutil -d sql:${home}/.pki/nssdb -A -t C,, -n pariksha -i ${home}/pariksha.crt`);
  }
  const browser = await chromium.launch({ executablePath: await sh("command -v chromium"), env: { HOME: home, PATH: process.env.PATH } });
  try {
    const page = await browser.newPage();
    page.setDefaultTimeout(120_000);
    await visit(page);
  } finally {
    await browser.close();
  }
}

const opensWithoutWarning = (machine) => inBrowser(college.certificate, async (page) => {
  await page.goto(`http://${machine.address}/`, { waitUntil: "commit" });
  await page.waitForURL(`https://${machine.address}/`);
  await page.locator("#candidate").waitFor();
});

async function renumber(machine, address) {
  await sh(`ip -n ${machine.id} -4 address flush dev eth0; ip -n ${machine.id} address add ${address}/24 dev eth0`);
  machine.address = address;
}

/** Plans an exam for one candidate, and gives its paper and its sitting. */
async function plan(exam, number) {
  const questions = [1, 2, 3, 4, 5, 6].map((item) => `${item},choice,A,What is ${item} in ${exam}?,a,b,c,d`);
  college.pc.write("paper.csv", `item,kind,key,stem,a,b,c,d\n${questions.join("\n")}\n`);
  college.pc.write("list.csv", `number,application,name,district,access_code\n${number},A${number},Student ${number},Campus,${CODE}\n`);
  await board.ctl(`exam create ${exam} --title ${exam} --board College`);
  await board.ctl(`candidate import list.csv --exam ${exam}`);
  const { paper } = await board.ctl(`paper import paper.csv --title ${exam}`);
  const { id } = await board.ctl(`sitting create --exam ${exam} --paper ${paper} --title Lab --opens now --closes +2h --duration 60m`);
  return { paper, id };
}

async function hasAllAnswers(flags = "") {
  const { responses } = await board.ctl(`attempt list ${college.sitting} ${flags}`);
  assert.deepEqual(responses.map(({ item, response }) => ({ item, response })), college.student.answers);
}

export async function onePcIsInstalled() {
  const pc = college.pc = await Machine.fresh("lab-pc", "bookworm", 101);
  await pc.follow("sudo apt install ./pariksha_");
  const said = await pc.follow("sudo pariksha setup --name");
  console.log(said);
  assert.match(said, /Candidates type: +10\.77\.0\.101$/mu);
  await inBrowser(null, async (page) => {
    await page.goto(`http://${pc.address}/`);
    college.certificate = await page.locator("details a").evaluate(async (link) => (await fetch(link.href)).text());
    await assert.rejects(page.goto(await page.locator("#continue").getAttribute("href")), /ERR_CERT_AUTHORITY_INVALID/u);
  });
  await inBrowser(college.certificate, async (page) => {
    await page.goto(said.match(/First account: +(\S+)/u)[1]);
    for (const [name, value] of [["name", "meera"], ["password", PASSWORD], ["again", PASSWORD]]) await page.fill(`input[name=${name}]`, value);
    await page.getByRole("button", { name: "Make the account" }).click();
    await page.waitForURL(/one-pc/u);
    await page.goto(`https://${pc.address}:7501/machines`);
    const shown = await page.locator("#fingerprint").innerText();
    assert.equal(shown.replaceAll(" ", ""), new X509Certificate(college.certificate).fingerprint256.replaceAll(":", ""));
  });
  assert.doesNotMatch(await pc.do("sudo pariksha setup"), /First account/u);
}

export async function onePcGetsAnotherAddress() {
  await renumber(college.pc, "10.77.0.102");
  await eventually(async () => assert.match(await college.pc.do("sudo journalctl -u pariksha"), /CHANGED from 10\.77\.0\.101 to 10\.77\.0\.102/u), 240);
  await opensWithoutWarning(college.pc);
}

export async function onePcReboots() {
  const { pc } = college;
  const { paper, id } = await plan("first", 1);
  await board.ctl(`paper release ${paper}`);
  const student = new Candidate(1, CODE, "Student 1", [pc.address]);
  Object.assign(college, { student, sitting: id });
  await student.begin(id);
  await student.answer(2);
  await pc.cutPower();
  // The PC is up before the router.
  await sh(`ip -n ${pc.id} -4 address flush dev eth0`);
  await pc.boot();
  await eventually(async () => assert.match(await pc.do("sudo journalctl -b -u pariksha"), /Waiting for an address/u));
  await renumber(pc, pc.address);
  await eventually(async () => assert.match(await pc.do("sudo journalctl -b -u pariksha"), /Ready\./u), 240);
  if ((await pc.do("sudo pariksha setup")).includes("CONFIRM THE TIME")) await board.ctl("clock confirm");
  await student.answer(2);
}

export async function onePcGetsASecond() {
  const second = college.second = await Machine.fresh("second-pc", "bookworm", 103);
  const invitation = await college.pc.follow("sudo pariksha ctl node invite");
  await second.follow("sudo apt install ./pariksha-node");
  assert.match(await second.follow("sudo pariksha-node setup", {}, `${invitation}\n`), /^Ready\./mu);
  await eventually(async () => assert.equal(JSON.parse(await second.do("sudo pariksha-node status --json")).durability, "district"));
  await eventually(() => inBrowser(college.certificate, (page) => page.goto(`https://${second.address}/`)));
  college.student.nodes = [second.address];
  await college.student.answer(2);
  await college.student.handIn();
  await eventually(() => board.ctl("exam close first --out closing/"));
  await hasAllAnswers();
}

export async function onePcGetsASecondOfficer() {
  const { paper } = await plan("second", 2);
  await board.ctl("account add ravi --roles officer");
  const { code: invitation } = await board.ctl("account invitation ravi");
  const withApp = async (path, form) => {
    const key = new URL((await api(path, null, form)).totp_uri).searchParams.get("secret");
    return (await api(path, null, { ...form, code: totp(key, 0) })).session.token;
  };
  const ravi = await withApp("accounts/ravi/activate", { invitation, password: PASSWORD });
  const meera = await withApp("accounts/meera/sign-in", { password: PASSWORD });
  assert.equal((await api("installation", meera)).approves_alone, false);
  assert.notEqual((await college.pc.try(`sudo pariksha ctl paper release ${paper}`)).code, 0);
  const release = (token) => {
    college.pc.write("token", token);
    return board.ctl(`--token-file token paper release ${paper}`);
  };
  assert.deepEqual([(await release(meera)).done, (await release(ravi)).done], [false, true]);
  college.session = meera;
}

export async function onePcIsLost() {
  const lost = college.pc;
  await lost.do("sudo mkdir -p /media/usb");
  await lost.follow("sudo pariksha as-coordinator backup");
  const [backup, key] = [lost.read(await lost.do("ls /media/usb/*.backup")), lost.read("/var/lib/pariksha/cluster.key")];
  await lost.lose();
  const pc = college.pc = await Machine.fresh("new-pc", "bookworm", 104);
  pc.write("college.backup", backup);
  pc.write("cluster.key", key);
  await pc.follow("sudo apt install ./pariksha_");
  assert.match(await pc.follow("sudo pariksha setup --restore"), /Modern College runs/u);
  pc.write("token", college.session);
  await hasAllAnswers("--token-file token");
  await opensWithoutWarning(pc);
  await college.second.do(`sudo pariksha-node config set link.coordinators ${pc.address}:7400`);
  await college.second.follow("sudo systemctl restart pariksha-node");
  await eventually(async () => assert.equal(JSON.parse(await college.second.do("sudo pariksha-node status --json")).durability, "district"));
  await Promise.all([pc.lose(), college.second.lose()]);
}

/** Only the release's program is kept, so it takes the place of today's in today's package. */
async function packageReleased(release) {
  const tree = `${WORK}/one-pc/tree`;
  await sh(`rm -rf ${WORK}/one-pc; mkdir ${WORK}/one-pc; dpkg-deb --raw-extract ${WORK}/this/pariksha_*.deb ${tree}
    zstd -qdc ${programOf(release)} >${tree}/usr/bin/pariksha`);
  // The package of format 5 had no folder for backups.
  if (release === RELEASES.format_5) await sh(`rm -r ${tree}/media; sed -i '/^ReadWritePaths=/d' ${tree}/usr/lib/systemd/system/pariksha.service`);
  await sh(`sed -i "s/^Version: .*/Version: $(${tree}/usr/bin/pariksha --version | cut -d' ' -f2)/" ${tree}/DEBIAN/control
    dpkg-deb --root-owner-group -Znone --build ${tree} ${WORK}/one-pc`);
}

/** The new package comes in the middle of a test, which the guide advises against. */
async function onePcIsUpgradedFrom(release) {
  const program = programOf(release);
  if (!existsSync(program)) return skip(program);
  await packageReleased(release);
  const pc = college.pc = await Machine.fresh("old-pc", process.argv.includes("--one-pc") ? "bookworm" : "trixie", 106, { share: true });
  const running = async () => pc.do(`sudo /proc/${await pc.service("pariksha", "MainPID")}/exe --version`);
  const begin = async (exam, number) => {
    const { paper, id } = await plan(exam, number);
    await board.ctl(`paper release ${paper}`);
    Object.assign(college, { student: new Candidate(number, CODE, `Student ${number}`, [pc.address]), sitting: id });
    await college.student.begin(id);
    await college.student.answer(2);
  };
  const close = async (exam) => {
    await college.student.handIn();
    await eventually(() => board.ctl(`exam close ${exam} --out ${exam}/`));
    await hasAllAnswers();
  };
  await pc.bring("one-pc");
  await pc.follow("sudo apt install ./pariksha_");
  await pc.follow("sudo pariksha setup --name");
  await begin("before", 1);

  const old = await running();
  await pc.bring("this");
  assert.match(await pc.follow("sudo apt install ./pariksha_"), /What runs goes on/u);
  await college.student.answer(2);
  assert.equal(await running(), old);

  await pc.cutPower();
  await pc.boot();
  await eventually(async () => assert.match(await pc.do("sudo journalctl -b -u pariksha"), /Ready\./u), 240);
  assert.notEqual(await running(), old);
  if ((await pc.do("sudo pariksha setup")).includes("CONFIRM THE TIME")) await board.ctl("clock confirm");
  await college.student.answer(2);
  await close("before");
  assert.match(await pc.do("sudo pariksha ctl upgrade finish"), /The upgrade is finished/u);
  await hasAllAnswers();
  await pc.mountShare("/media/pariksha/share");
  await pc.do("sudo pariksha setup --backup /media/pariksha/share");
  await begin("after", 2);
  await close("after");
  const check = "sudo pariksha as-coordinator restore --check /media/pariksha/share --cluster-key /var/lib/pariksha/cluster.key";
  await eventually(async () => assert.match(await pc.do(check), /It is whole.*sittings 2, answers 8\b/su));
  return pc.lose();
}

export const onePcIsUpgradedFromFormat5 = () => onePcIsUpgradedFrom(RELEASES.format_5);

export const onePcIsUpgradedFromTheNewest = () => onePcIsUpgradedFrom(RELEASES.newest);

/** Without `serve`. The coordinator is the all-in-one program under its service's name, so that this needs no further package. */
export async function aNodeBesideACoordinator() {
  const machine = await Machine.fresh("shared", "bookworm", 105);
  const program = "/opt/usr/bin/pariksha";
  await machine.do(`sudo dpkg-deb --extract pariksha_*.deb /opt && sudo ${program} as-coordinator init --data /srv/main --cluster Board \
    --link-address 0.0.0.0:7400 --advertise-link-address ${machine.address}:7400 --ops-address 0.0.0.0:7500 --cluster-key /srv/cluster.key &&
    sudo systemd-run --unit pariksha-coordinator --service-type notify ${program} as-coordinator run --data /srv/main`);
  const ctl = (words) => machine.do(`sudo ${program} --data /srv/main as-ctl ${words}`);
  await ctl("district add Pune");
  const invitation = await ctl("node invite pune-1 --district Pune");
  await machine.follow("sudo apt install ./pariksha-node");
  const { all } = await machine.try(`sudo pariksha-node setup ${invitation}`);
  assert.doesNotMatch(all, /systemctl disable/u);
  assert.match(await machine.do(`${all.match(/runs on this machine too.*\n *Type: (.*)/u)[1]} ${invitation}`), /^Ready\./mu);
  await machine.lose();
}
