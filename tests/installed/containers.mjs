// docs/operating/containers.md in a real engine: each step stands on those before. Started by tests/installed/containers.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

import { totp } from "../browser/console/totp.mjs";
import { DESK, MAINS, SERVERS, compose, healthy, inspect, lose, theEngine, tryCompose, tryCtl, volume } from "./engine.mjs";
import { Board } from "./exams.mjs";
import { WORK, eventually, sh, succeeded } from "./shell.mjs";

const OFFICERS = ["controller", "secretary"];
const PASSWORD = "a long walk by the river";
const NODES = ["127.0.0.1:8441", "127.0.0.1:8442"];
const RESULTS = "https://results.pariksha.localhost:8440";
/** Each officer's link and authenticator. @type {Record<string, {link: URL, key?: string}>} */
const officers = {};

/** @param {string} words */
const ctl = async (words) => JSON.parse(succeeded(await tryCtl(`--json ${words}`)));
const setup = () => tryCompose("run --rm -T setup");
const machines = async () => [await ctl("coordinator list"), await ctl("node list")].map((rows) => rows.map((row) => `${row.link_address} ${row.id}`).sort());

/** Both officers approve, each with a fresh code in case the act needs it. @param {string} words */
async function both(words) {
  let printed;
  for (const name of OFFICERS) {
    const done = await tryCtl(`--json --token-file ${name}.token ${words}`, `${totp(officers[name].key, 1)}\n`);
    printed = succeeded(done);
  }
  return printed;
}

const board = new Board(() => ({
  write: (/** @type {string} */ name, /** @type {string} */ text) => writeFileSync(`${DESK}/${name}`, text),
  do: async (/** @type {string} */ words) =>
    /paper release|exam close/u.test(words) ? both(words.replace("--json", "")) : succeeded(await tryCtl(`--token-file controller.token ${words}`)),
}), "");

async function oneCommand() {
  await compose("config --quiet");
  const up = spawn("docker-compose", ["up"], { stdio: ["ignore", "pipe", "pipe"] });
  let printed = "";
  for (const stream of [up.stdout, up.stderr]) stream.setEncoding("utf8").on("data", (text) => (printed += text));
  await eventually(() => assert.match(printed, /Ready\. The console|setup-1 exited with code [^0]/u), 300);
  console.log(printed.split("\n").filter((line) => line.startsWith("setup-1")).join("\n"));
  assert.match(printed, /A NEW installation is founded/u);
  for (const name of OFFICERS) officers[name] = { link: new URL(printed.match(`officer ${name} alone: (\\S+)`)[1]) };
  // The terminal is gone, and the containers stay.
  up.kill("SIGKILL");
  await once(up, "close");
  await healthy();
  assert.deepEqual((await ctl("coordinator list")).map((row) => row.voter && row.up), [true, true, true]);
  assert.deepEqual(await ctl("exam list"), []);
  await ctl("portal status --wait");
}

async function theServersAreConfined() {
  await compose(`cp setup:/run/secrets/cluster.key ${WORK}`);
  await compose(`cp setup:/operator/ops.json ${WORK}`);
  const key = readFileSync(`${WORK}/cluster.key`, "utf8").trim();
  const { token } = JSON.parse(readFileSync(`${WORK}/ops.json`, "utf8"));
  for (const service of SERVERS) {
    const { Pid } = (await inspect(service)).State;
    const status = readFileSync(`/proc/${Pid}/status`, "utf8");
    for (const line of [/^Uid:(?:\t7400){4}$/mu, /^CapBnd:\t0+$/mu, /^NoNewPrivs:\t1$/mu]) assert.match(status, line, service);
    assert.match(readFileSync(`/proc/${Pid}/mountinfo`, "utf8"), /^(?:\S+ ){4}\/ ro,/mu, service);
    const found = await sh(`cd /proc/${Pid}; grep -rlF -e ${key} -e ${token} environ root/{data,run,operator,servers,tmp} | sort`);
    const allowed = { "main-1": "root/data/server/ops.json\nroot/run/secrets/cluster.key" }[service];
    assert.equal(found, allowed ?? (MAINS.includes(service) ? "root/run/secrets/cluster.key" : ""), service);
    assert.ok(!existsSync(`/proc/${Pid}/root/data/invitation`), service);
  }
  const logs = await compose(`logs ${SERVERS.join(" ")}`);
  const codes = Object.values(officers).map(({ link }) => link.searchParams.get("invitation"));
  for (const secret of [key, token, "pkj1-", "pariksha-portal-1", ...codes]) assert.ok(!logs.includes(secret), `a log has ${secret}`);
  assert.doesNotMatch((await tryCompose("logs setup")).all, /invitation=/u);
  for (const [service, program] of [["main-2", "coordinator"], ["exam-1", "node"], ["portal", "portal"]]) {
    await eventually(() => compose(`exec -T ${service} pariksha-${program} doctor`), 30);
  }
}

async function theOfficersFollowTheirLinks() {
  const again = succeeded(await setup());
  for (const [name, officer] of Object.entries(officers)) {
    assert.ok(again.includes(officer.link.href), again);
    const code = officer.link.searchParams.get("invitation");
    assert.ok((await sh(`curl -sSfk --noproxy '*' --connect-to ::127.0.0.1 '${officer.link}'`)).includes(`value="${code}"`));
    const activate = (/** @type {string} */ more) => tryCtl(`--token-file ${name}.token account activate ${name}`, `${code}\n${PASSWORD}\n${more}`);
    [, officer.key] = (await activate("")).all.match(/secret=(\w+)/u);
    succeeded(await activate(`${totp(officer.key, 0)}\n`));
  }
  await eventually(async () => assert.ok((await ctl("whoami")).strict));
  await both(`portal links --approve ${RESULTS}`);
}

async function anExamThroughRestarts() {
  await board.enrol({ Campus: NODES });
  await board.beginExam();
  for (const service of SERVERS) {
    await compose(`stop ${service}`);
    assert.equal((await inspect(service)).State.ExitCode, 0, `${service} after SIGTERM`);
    await board.answer(1);
    await compose(`start ${service}`);
    await healthy([service]);
  }
  await Promise.all([board.answer(2), compose(`kill ${SERVERS.join(" ")}`).then(() => compose(`start ${SERVERS.join(" ")}`))]);
  await healthy();
}

async function aSecondUpChangesNothing() {
  const starts = async () => (await Promise.all(SERVERS.map(inspect))).map((one) => one.State.StartedAt);
  const audit = async () => succeeded(await tryCtl("--json --token-file controller.token audit list"));
  const before = [await machines(), await audit()];
  const started = await starts();
  await compose("up --detach");
  assert.equal(succeeded(await setup()), "Ready. The console is at https://console.pariksha.localhost:7501");
  assert.deepEqual([await machines(), await audit()], before);
  assert.deepEqual(await starts(), started);
  await board.answer(1);
  // As in an upgrade: new containers, which may get each other's addresses.
  await compose("down");
  await compose("up --detach");
  await board.answer(2);
  await healthy();
  assert.deepEqual(await machines(), before[0]);
  await board.handIn();
  await board.judge();
}

async function healthFailsWithoutAMajority() {
  await compose("stop main-2 main-3");
  await eventually(async () => assert.match((await tryCompose("exec -T main-1 pariksha container health")).all, /answers 503/u));
  await compose("start main-2 main-3");
  await healthy(MAINS);
}

async function volumesAreLost() {
  const before = await machines();
  await lose(["main-1", "exam-2", "portal"]);
  await compose("up --detach");
  const refused = await setup();
  assert.equal(refused.code, 1);
  assert.match(refused.all, /main-1: its volume is empty.*coordinator remove 1`[^]*exam-2: its volume is empty.*node remove exam-2`/u);
  assert.deepEqual(await machines(), before);
  await compose("stop exam-2");
  assert.equal((await inspect("exam-2")).State.ExitCode, 0, "a container that waits ends on SIGTERM too");
  await compose("start exam-2");
  await ctl("coordinator remove 1");
  await ctl("node remove exam-2 --undelivered");
  succeeded(await setup());
  await healthy();
  const after = (await machines()).flat();
  assert.deepEqual(after.filter((one) => !before.flat().includes(one)), ["main-1:7400 4", "exam-2:7411 3"]);
  assert.equal(after.length, 5);
  await eventually(() => ctl("portal status --wait"));
}

async function anExamServerJoinsFromASecretFile() {
  writeFileSync(`${DESK}/invitation`, (await ctl("node invite exam-3 --district Campus")).invitation);
  const { Image } = (await inspect("exam-1")).Config;
  const command = `docker run --name exam-3 --network pariksha_default --network-alias exam-3 --read-only --cap-drop ALL \
    --volume ${DESK}/invitation:/run/secrets/invitation:ro --env PARIKSHA_URL=https://exam-3:8443`;
  assert.match(await sh(`${command} --rm ${Image} exam-server 2>&1 || true`), /no volume is mounted at \/data/u);
  await sh(`${command} --detach --volume exam-3:/data ${Image} exam-server`);
  await eventually(() => sh("docker exec exam-3 pariksha container health"));
  await sh("docker rm --force exam-3");
  await ctl("node remove exam-3 --undelivered");
}

async function theMainServerIsRestored() {
  // As in backup.mjs, bindfs stands in for another machine's share.
  await sh(`cd ${WORK}; mkdir share drive; chown 7400 share; bindfs share drive`);
  writeFileSync(`${WORK}/override.yaml`, `services:\n  main-1:\n    volumes: ["${WORK}/drive:/backup"]\n`);
  process.env.COMPOSE_FILE += `:${WORK}/override.yaml`;
  await compose("up --detach");
  await healthy();
  assert.match(await compose("exec -T main-1 pariksha-coordinator backup --follow /backup"), /has everything/u);
  await lose(MAINS);
  await compose("up --detach");
  assert.match((await setup()).all, /nothing was founded/u);
  await compose("down");
  await compose(`run --rm -T --entrypoint pariksha-coordinator main-1 restore /backup --cluster-key /run/secrets/cluster.key --data /data/server \
    --link-address 0.0.0.0:7400 --ops-address 0.0.0.0:7500 --advertise-link-address main-1:7400`);
  await compose("up --detach");
  succeeded(await setup());
  await healthy();
  await board.judge();
}

async function aFirstStartIsKilled() {
  await compose("down --volumes");
  await compose("create");
  const first = await volume("main-1");
  const started = compose("start setup");
  const hasBegun = () => existsSync(`${first}/founding`) || existsSync(`${first}/server`);
  for (let waits = 0; waits < 60_000 && !hasBegun(); waits++) await sleep(1);
  await sh("pid=$(pgrep --oldest --full '^/usr/bin/pariksha container setup'); kill -KILL $pid");
  await started;
  console.log(`  the setup was killed with this in the first volume: ${await sh(`ls -m ${first}`)}`);
  await eventually(async () => assert.ok(!(await inspect("setup")).State.Running));
  await compose("start main-1 main-2 setup");
  // A join that is killed after the main server has accepted it leaves a used invitation and no data.
  const joins = {
    "main-3": "pariksha-coordinator main-3 join --link-address 0.0.0.0:7400 --advertise-link-address main-3:7400 --ops-address 0.0.0.0:7500 \
      --cluster-key /run/secrets/cluster.key",
    "exam-1": "pariksha-node exam-1 join --advertise-link-address exam-1:7411 --public-url https://exam-1.pariksha.localhost:8441",
  };
  for (const [service, join] of Object.entries(joins)) {
    const file = `${await volume(service)}/invitation`;
    const invitation = await eventually(() => readFileSync(file, "utf8"));
    await compose("kill setup");
    await compose(`run --rm -T --entrypoint ${join} --data /tmp/lost --main-server main-1:7400 --token '${invitation}'`);
    await compose(`start ${service} setup`);
    await eventually(() => assert.ok(!existsSync(file)));
  }
  await compose("up --detach");
  assert.match(succeeded(await setup()), /officer controller alone/u);
  await healthy();
  const hosts = (await machines()).flat().map((one) => one.split(":")[0]);
  assert.deepEqual(hosts, SERVERS.slice(0, -1));
}

const steps = [
  theEngine, oneCommand, theServersAreConfined, theOfficersFollowTheirLinks, anExamThroughRestarts, aSecondUpChangesNothing,
  healthFailsWithoutAMajority, volumesAreLost, anExamServerJoinsFromASecretFile, theMainServerIsRestored, aFirstStartIsKilled,
];
let code = 0;
for (const step of steps) {
  const began = performance.now();
  try {
    await step();
    console.log(`passed ${step.name} (${Math.round((performance.now() - began) / 1000)} s)`);
  } catch (error) {
    console.log(`FAILED ${step.name}: ${error.stack}\n${(await tryCompose(`logs --tail 15 ${SERVERS.join(" ")}`)).all}`);
    code = 1;
    break;
  }
}
await tryCompose("down --timeout 0");
process.exit(code);
