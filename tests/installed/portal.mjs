// docs/operating/portal.md and the portal's part of recover.md: from the package to a result, by HTTPS, behind nginx and by a stick.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { request } from "node:https";
import { connect } from "node:net";

import { Candidate } from "./exams.mjs";
import { board, desk, fill, machines, makeRoom } from "./install.mjs";
import { Machine, OUTSIDE } from "./machine.mjs";
import { acmeRoot, enter, fires, monitorPortals, query } from "./outside.mjs";
import { WORK, eventually, sh } from "./shell.mjs";

const UNIT = "pariksha-portal";
const [FIRST, SECOND] = ["results.example.org", "results-2.example.org"];
const [NUMBER, CODE] = [700_001, "K7QDM2XAH4TWR9BN"];
const largestPdf = () => Buffer.concat([Buffer.from("%PDF-1.4\n"), randomBytes((2 << 20) - 9)]);
const EVIDENCE = largestPdf();
const ACME = { "sudo lego": `sudo LEGO_CA_CERTIFICATES=/etc/acme.crt lego --server https://${OUTSIDE}:14000/dir` };
const INVITE = `sudo parikshactl portal invite https://${FIRST}`;
const SETUP = "sudo pariksha-portal setup --certificate";
const INSTALL = "sudo install -D -m 640 -g pariksha-portal";

/** The roots that a visitor's phone trusts. */
let roots;

/** A request of the candidate, on a connection of its own. */
function visit(host, path, method = "GET", body = undefined) {
  return new Promise((resolve, reject) => {
    const headers = { authorization: `Candidate ${NUMBER} ${CODE}`, "content-type": "application/json" };
    const asked = request(`https://${host}${path}`, { method, headers, ca: roots, agent: false, timeout: 20_000 }, (answer) => {
      const { serialNumber } = answer.socket.getPeerCertificate();
      answer.toArray().then((parts) => resolve({ status: answer.statusCode, text: Buffer.concat(parts).toString(), serialNumber }), reject);
    });
    asked.on("timeout", () => asked.destroy(new Error(`${host} is silent`))).on("error", reject).end(body && JSON.stringify(body));
  });
}

async function read(host, path, method, body) {
  const { status, text } = await visit(host, `/api/v1/${path}`, method, body);
  assert.equal(status, 200, text);
  return JSON.parse(text);
}

const myExam = async (host) => (await read(host, "me"))[0];
const objection = (ground, file) => ({ ground, text: "Please look again.", evidence: { file: file.toString("base64") } });
const inStep = () => desk().follow("sudo parikshactl portal status --wait");
const carry = (from, to, folder) => sh(`rm -rf ${to.root}${folder}; mkdir -p ${to.root}${folder}; cp -r ${from.root}${folder}/. ${to.root}${folder}`);

/** `chain.pem` and `key.pem` in the home folder, from a CA that the coordinators' systems do not know. */
const certify = (machine, host, days) => sh(`cd ${machine.root}/home/it
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=${host} -addext subjectAltName=DNS:${host} \
    -addext basicConstraints=CA:FALSE -CA ${WORK}/acme.crt -CAkey ${WORK}/acme.key -days ${days} -keyout key.pem -out chain.pem`);

async function arrives(name, host, suite, number, options) {
  machines[name] = await Machine.fresh(name, suite, number, options);
  await enter(host, machines[name].address);
  await machines[name].follow("sudo apt install ./pariksha-portal");
  return machines[name];
}

export async function portalWithHttps() {
  roots = [readFileSync(await acmeRoot()), readFileSync(`${WORK}/acme.crt`)];
  // What the package ca-certificates would bring.
  for (const { root } of Object.values(machines).filter(({ name }) => name.startsWith("centre"))) {
    await sh(`install -D -m 644 ${await acmeRoot()} ${root}/etc/ssl/certs/ca-certificates.crt`);
  }
  const machine = await arrives("portal", FIRST, "trixie", 30, { disk: "/var/lib/pariksha-portal" });
  await sh(`cp /usr/bin/lego ${machine.root}/usr/bin/; cp ${WORK}/acme.crt ${machine.root}/etc/`);
  await machine.follow("sudo lego --path /etc/lego --accept-tos", ACME);
  const installFiles = async () => {
    for (const ending of ["crt", "key"]) await machine.follow(`${INSTALL} /etc/lego/certificates/${FIRST}.${ending}`);
  };
  await installFiles();
  assert.match(await machine.follow(SETUP, {}, `${await desk().follow(INVITE)}\n`), /The portal for .* runs/u);
  await board.ctl(`portal links --approve ${(await board.ctl("portal links")).map(({ url }) => url).join(" ")}`);
  await inStep();
  const { status, text, serialNumber } = await visit(FIRST, "/");
  assert.equal(status, 200, text);

  const running = await machine.service(UNIT, "MainPID");
  await machine.follow("sudo lego --path /etc/lego --email", { ...ACME, renew: "renew --days 9999 --no-random-sleep" });
  await installFiles();
  await eventually(async () => assert.notEqual((await visit(FIRST, "/")).serialNumber, serialNumber));
  assert.equal(await machine.service(UNIT, "MainPID"), running, "a new certificate needs no restart");

  assert.equal(await machine.do(`ps -o user:20= -p ${running}; stat -c '%U %a' /var/lib/pariksha-portal`), `${UNIT}\n${UNIT} 700`);
  const [, exposure] = (await machine.do(`sudo systemd-analyze security ${UNIT}`)).match(/Overall exposure level.*: ([\d.]+)/u);
  assert.ok(Number(exposure) <= 2, exposure);
  assert.match(await machine.follow("sudo pariksha-portal config show"), /connections_max/u);
}

/** One candidate sits an exam of two questions, and the board closes it. Her answer to the second is right, but not by the key. */
async function holdExam() {
  desk().write("list.csv", `number,application,name,district,access_code\n${NUMBER},A1,Asha Kale,Pune,${CODE}\n`);
  desk().write("rivers.csv", "item,kind,key,stem,a,b\n1,choice,A,Which flows through Pune?,Mutha,Tapi\n2,choice,B,And through Nashik?,Godavari,Tapi\n");
  desk().write("rules.toml", 'pass = "100%"\nrounding = "exact"\n');
  await board.ctl("exam create tet-1 --title TET --board Council");
  await board.ctl("candidate import list.csv --exam tet-1");
  const { paper } = await board.ctl("paper import rivers.csv --title Rivers");
  const { id } = await board.ctl(`sitting create --exam tet-1 --paper ${paper} --title Morning --opens now --closes +2h --duration 60m`);
  await board.ctl(`paper release ${paper}`);
  const asha = new Candidate(NUMBER, CODE, "Asha Kale", [machines["pune-1"].address]);
  await asha.begin(id);
  asha.answers.push(...[1, 2].map((item) => ({ item, seq: item, response: { choice: 1 } })));
  await asha.ask("attempt/responses", { responses: asha.answers }, asha.token);
  await asha.handIn();
  await board.ctl("exam rules tet-1 rules.toml");
  await eventually(() => board.ctl("exam close tet-1 --out closing/"));
  return paper;
}

async function publish(number, stage, timing = "") {
  await board.ctl(`exam publish tet-1 --stage ${stage} --out publication-${number}/`);
  await board.ctl(`portal schedule tet-1 ${number} ${timing}`);
}

export async function portalShowsAResult() {
  const [machine, paper] = [machines.portal, await holdExam()];
  await publish(1, "provisional", "--objections-until +1h");
  await inStep();
  const { slip } = await read(FIRST, "me/tet-1/objections/1/2", "PUT", objection("wrong-key", EVIDENCE));
  await machine.cutPower();
  await machine.boot();
  assert.equal((await eventually(() => myExam(FIRST))).objections[0].slip, slip);
  await inStep();
  await board.ctl(`objection answer tet-1 1 --question ${paper}:2 --text Godavari --key A`);
  await board.ctl(`objection correct tet-1 1 ${paper}`);
  await publish(2, "interim", "--objections-until +1h");
  await inStep();

  const before = await machine.service(UNIT, "MainPID");
  await machine.do("sudo dpkg --install pariksha-portal_*.deb");
  assert.notEqual(await machine.service(UNIT, "MainPID"), before, "a new package restarts it");
  await machine.follow("sudo systemctl restart pariksha-portal");
  assert.equal((await myExam(FIRST)).result.status, "qualified");
  console.log(await machine.follow("sudo pariksha-portal doctor"));
}

export async function portalBehindNginx() {
  const machine = await arrives("portal-2", SECOND, "bookworm", 31);
  // What Debian's package of nginx would bring.
  await sh(`cd ${machine.root}; cp /usr/sbin/nginx usr/sbin/; cp -r /etc/nginx etc/; cp /lib/systemd/system/nginx.service etc/systemd/system/
    rm -f etc/nginx/modules-enabled/*; mkdir -p var/log/nginx var/lib/nginx`);
  await machine.do("sudo systemctl start nginx");
  await certify(machine, SECOND, 90);
  desk().write("ca.pem", roots[1]);
  const invitation = await desk().follow(`sudo parikshactl portal invite https://${SECOND}`);
  await machine.follow("sudo pariksha-portal setup --behind-proxy", {}, `${invitation}\n`);
  await machine.follow("sudo install -m 600");
  await machine.follow("sed s/results", { HOST: SECOND });
  await machine.follow("sudo systemctl reload nginx");
  await inStep();
  const { result, objecting, objections_url: elsewhere } = await myExam(SECOND);
  assert.deepEqual([result.status, objecting, elsewhere], ["qualified", "elsewhere", `https://${FIRST}`]);
}

/** The second portal gets the final result and the objections by a stick. */
export async function portalWithoutALine() {
  const machine = machines["portal-2"];
  await desk().follow(`${INVITE} --offline`, { [FIRST]: SECOND, "--offline": "--offline --objections" });
  await publish(3, "final", "--objections-until +1h");
  await desk().follow("sudo parikshactl portal export");
  await carry(desk(), machine, "/media/stick");
  assert.equal((await myExam(SECOND)).publication.number, 2);
  await machine.follow("sudo pariksha-portal import");
  assert.equal((await eventually(() => read(SECOND, "me/tet-1/certificate"))).check.status, "stands");
  await eventually(() => read(SECOND, "me/tet-1/objections/3/0", "PUT", objection("details", EVIDENCE)));
  await machine.follow("sudo pariksha-portal export /media/stick");
  await carry(machine, desk(), "/media/stick");
  await desk().follow("sudo parikshactl portal collect");
  assert.equal((await board.ctl("objection list tet-1 3")).total, 1);

  await desk().follow("sudo parikshactl portal remove");
  await desk().do(`${INVITE} --objections`);
  await machine.do("sudo apt purge pariksha-portal");
  await machine.do(`! pgrep -u ${UNIT} && sudo test -s /var/lib/pariksha-portal/objections/tet-1/${NUMBER}`);
  await machine.lose();
}

/** Waits until the first portal shows the objections that each portal took, and returns the older first. */
const bothObjections = () => eventually(async () => {
  const objections = (await myExam(FIRST)).objections.toSorted((one, other) => one.at - other.at);
  assert.deepEqual(objections.map(({ ground }) => ground), ["wrong-key", "details"]);
  return objections;
});

export async function portalAlarms() {
  const machine = machines.portal;
  await machine.do("sudo sed -i '/^\\[http\\]/a connections_max = 16' /var/lib/pariksha-portal/portal.toml");
  await machine.follow("sudo pariksha-portal setup --metrics-listen");
  // After `allAreLost` the desk is a new machine, without the folders that the installation made.
  await desk().do("sudo mkdir -p /etc/prometheus");
  await desk().follow("echo '- targets");
  await monitorPortals(desk());
  await eventually(async () => assert.equal((await query('pariksha_portal_live_publication{exam="tet-1"}'))[0]?.value[1], "3"));

  // The centre hands on the objection that the second portal took, so the candidate can change it here.
  const [, { at }] = await bothObjections();
  const change = { ...objection("marks", largestPdf()), replaces: at };
  await fill(machine, 4);
  try {
    await eventually(async () => assert.equal((await visit(FIRST, "/api/v1/me/tet-1/objections/3/0", "PUT", change)).status, 507));
    assert.equal((await myExam(FIRST)).result.status, "qualified");
    await fires("ParikshaPortalDiskLow", "ParikshaPortalStorageFails");
  } finally {
    await makeRoom(machine);
  }

  await eventually(async () => {
    const crowd = Array.from({ length: 32 }, () => connect(443, machine.address).on("error", () => {}));
    const { status } = await visit(FIRST, "/").finally(() => crowd.forEach((socket) => socket.destroy()));
    assert.equal(status, 503);
  });
  await fires("ParikshaPortalOverloaded");

  await certify(machine, FIRST, 9);
  await machine.follow(`${INSTALL} -t`);
  await fires("ParikshaPortalCertificateEnds");
}

export async function portalIsLost() {
  const lost = machines.portal;
  await lost.lose();
  await fires("ParikshaPortalDown");
  const machine = await lost.successor();
  await certify(machine, FIRST, 90);
  const invitation = await desk().follow(INVITE, { [FIRST]: `${FIRST} --ca ca.pem` });
  for (const words of ["sudo apt install ./pariksha-portal", `${INSTALL} -t`]) await machine.follow(words);
  await machine.follow(SETUP, {}, `${invitation}\n`);
  await inStep();
  const [{ answer, evidence }] = await bothObjections();
  const { result } = await myExam(FIRST);
  assert.deepEqual([result.certificate, answer.is_accepted], ["stands", true]);
  await board.ctl(`objection evidence tet-1 1 ${evidence.id} --out evidence.pdf`);
  assert.ok(desk().read("evidence.pdf").equals(EVIDENCE));

  // This centre lacks nothing, so taking back must change nothing.
  await desk().follow("parikshactl exam verify", { parikshactl: "sudo parikshactl" });
  for (const folder of ["closing", "publication-2", "publication-3"]) {
    await desk().follow(`parikshactl exam take-back tet-1 ${folder}`, { parikshactl: "sudo parikshactl" });
  }
  await desk().follow("sudo parikshactl portal status");
}
