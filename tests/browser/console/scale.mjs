// 40,000 candidates in 36 districts, each with a real node, and three problems. Prints how fast the pages answer, and what 50 open
// consoles cost the three coordinators.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { withBrowser } from "../drivers/page.mjs";
import { findings } from "./desk.mjs";
import { closeExam, officersWithSessions } from "./people.mjs";
import { CONSOLE, Candidate, DISTRICTS, PROGRAM, atNode, both, ctl, eventually, file, local, nodeOf, path } from "./system.mjs";

const CANDIDATES = Number(process.env.PARIKSHA_PEOPLE ?? 40_000);
const MORE = `Ahilyanagar Akola Amravati Beed Bhandara Buldhana Chandrapur Dharashiv Dhule Gadchiroli Gondia Hingoli Jalgaon Jalna Kolhapur Latur
  Mumbai-Suburban Nanded Nandurbar Palghar Parbhani Raigad Ratnagiri Sangli Satara Sindhudurg Solapur Thane Wardha Washim Yavatmal`.split(/\s+/u);
const ALL = [...DISTRICTS, ...MORE];
const [SITTING, CODE, PORT] = [1, "7K2M-9QXD-4HTB-6WRC", Number(new URL(CONSOLE).port)];
const cookie = (port) => `pariksha-${port}=${readFileSync(path("controller.token"), "utf8")}`;
const nodes = new Map();

/** Each further node has a loopback address of its own. */
const hostOf = (district) => `127.0.1.${MORE.indexOf(district) + 1}`;
const startNode = (district) => nodes.set(district, spawn(PROGRAM, ["as-node", "run", "--data", path(district)], { stdio: "ignore" }));

async function addDistrict(district) {
  await ctl("district", "add", district);
  await ctl("account", "add", `${district} office`, "--roles", "district", "--districts", district, "--phone", "00000 00000");
  const { invitation: token } = await ctl("node", "invite", `${district.toLowerCase()}-1`, "--district", district);
  const addresses = ["plain", "link", "https", "operator"].flatMap((name, index) => [`--${name}-address`, `${hostOf(district)}:${PORT + index}`]);
  await atNode(district, "join", "--token", token, "--main-server", `127.0.0.1:${PORT - 13}`, "--public-url", `https://${hostOf(district)}:${PORT + 2}`, ...addresses);
  startNode(district);
}

async function each(list, work) {
  const rest = list.values();
  await Promise.all(Array.from({ length: 200 }, async () => {
    for (const one of rest) await work(one);
  }));
}

const begin = (one) => one.begin(SITTING, [{ text: "Reading matters. ".repeat(20) }, ...Array.from({ length: 29 }, () => ({ choice: 1 + Math.floor(Math.random() * 4) }))]);

async function prepare(officer) {
  const people = Array.from({ length: CANDIDATES }, (_, n) => {
    const district = ALL[n % 36];
    return Object.assign(new Candidate(MORE.includes(district) ? `http://${hostOf(district)}:${PORT}` : nodeOf(district), 1e6 + n, CODE), { district });
  });
  const rows = people.map(({ candidate, district }, n) => `${candidate},Asha ${ALL[n % 31]}kar ${ALL[n % 29]}e,${district},${CODE}`);
  await ctl("exam", "create", "tet", "--title", "TET");
  await officer.go("Exams", "Import applications…");
  await officer.fill({ "List of applicants": file("all.csv", ["number,name,district,access_code", ...rows]) });
  console.time("applicants checked and imported");
  await officer.press("Check the file");
  await officer.follow(/Import [\d,]+ candidates/u);
  console.timeEnd("applicants checked and imported");
  const questions = Array.from({ length: 29 }, (_, n) => `choice,1,A,Question ${n}?,w,x,y,z`);
  await ctl("paper", "import", file("tet.csv", ["kind,marks,key,stem,a,b,c,d", "long,10,,Write about reading.,,,,", ...questions]), "--title", "Paper I");
  await both("paper", "release", "1v1");
  const opens = new Date(Date.now() - 900_000).toISOString();
  await ctl("sitting", "create", "--paper", "1v1", "--title", "Teachers' test", "--opens", opens, "--closes", "+3h", "--duration", "2h", "--exam", "tet");
  return people;
}

/** Five requests, each after the live numbers have expired. The first one computes a report of results; the others find it cached. */
async function timed(addresses) {
  const table = {};
  for (const address of addresses) {
    const times = [];
    for (let run = 0; run < 5; run += 1) {
      await sleep(1_500);
      const began = performance.now();
      const response = await fetch(CONSOLE + address, { headers: { Cookie: cookie(PORT) } });
      assert.equal(response.status, 200, `${address}: ${(await response.text()).slice(-600)}`);
      times.push(Math.round(performance.now() - began));
    }
    const [first] = times;
    times.sort((one, other) => one - other);
    table[address] = { first, median: times[2], slowest: times[4] };
  }
  console.table(table);
}

/** The coordinators' share of one core over 20 s, in per cent, while so many consoles poll as `live.js` does. */
async function cost(address, consoles, coordinators = 1) {
  const { processes } = JSON.parse(await local("status", "--json"));
  const stat = (n) => readFileSync(`/proc/${processes[`coordinator-${n}`].running}/stat`, "utf8").split(" ").slice(13, 15);
  const ticks = () => [1, 2, 3].flatMap(stat).reduce((sum, count) => sum + Number(count), 0);
  const [before, began] = [ticks(), Date.now()];
  const poll = async (_, index) => {
    const port = PORT + (index % coordinators);
    const headers = { Cookie: cookie(port), "Pariksha-Console": "live" };
    while (Date.now() < began + 20_000) assert.match(await (await fetch(`http://127.0.0.1:${port}${address}`, { headers })).text(), /Washim/u);
  };
  await Promise.all([sleep(20_000), ...Array.from({ length: consoles }, poll)]);
  return ((ticks() - before) * 1_000 / (Date.now() - began)).toFixed(1);
}

test("Today names three problems among 36 districts, on one screen", () => withBrowser([], async ({ device }) => {
  for (const name of DISTRICTS) await ctl("district", "rename", name.toLowerCase(), name);
  for (const district of MORE) await addDistrict(district);
  const officers = await officersWithSessions(device);
  const [officer, second] = officers;
  await second.page.close();
  const people = await prepare(officer);
  await each(people, (one) => (one.district === "Washim" ? eventually(() => one.signIn()) : begin(one)));
  await each(people.filter((one, n) => one.district !== "Washim" && n % 13 === 0), (one) => one.handIn().then(() => Object.assign(one, { isDone: true })));
  await eventually(async () => assert.ok((await ctl("status")).districts.every((row) => row.acknowledged === row.delivered)));
  await local("peer", "cut", "mumbai");
  nodes.get("Gadchiroli").kill("SIGKILL");
  await officer.go("Today");
  await officer.sees("3 problems. Call Washim first.");
  assert.match((await officer.page.locator(".problems h3").allInnerTexts()).join("\n"), /^Washim: nobody has begun.*\nGadchiroli: not known since.*\nMumbai: .*one disk/u);
  const { y, height } = await officer.page.locator(".sittings").boundingBox();
  console.log(`problems and sittings end at ${Math.round(y + height)} of 768 px`);
  assert.ok(y + height <= 768);
  await officer.look("today-36");
  const delays = [];
  for (let round = 0; round < 10; round += 1) {
    await sleep(round * 150);
    await ctl("district", "rename", "Beed", `Beed ${round}`);
    const known = Date.now();
    await officer.page.waitForFunction((name) => document.body.textContent.includes(name), `Beed ${round}`);
    delays.push(Date.now() - known);
  }
  console.log(`ten changes showed without a reload, the slowest after ${Math.max(...delays)} ms`);
  await officer.follow("Start late…");
  await officer.look("sitting-36");
  assert.deepEqual([...findings.values()].flat(), []);
  await officer.page.close();
  console.log(`% of a core: no console ${await cost("", 0)}; 50 at Today ${await cost("/today", 50)}; the same over three coordinators ${await cost("/today", 50, 3)}; `
    + `50 at the sitting ${await cost("/sittings/1", 50)}; no console ${await cost("", 0)}`);
  await timed(["/today", "/sittings", "/sittings/1", "/sittings/1/trouble", "/candidates?q=thanekar", "/candidates/1000001", "/papers", "/machines", "/people", "/people/audit"]);
  startNode("Gadchiroli");
  await local("peer", "heal", "mumbai");
  await each(people.filter((one) => one.district === "Washim"), begin);
  await each(people.filter((one) => !one.isDone), (one) => one.handIn());
  await eventually(async () => assert.equal((await ctl("exam", "close", "tet", "--dry-run")).refusal ?? null, null));
  await closeExam(officers, "tet");
  await timed(["/marking/1/progress", "/marking/1/1", "/results/1/arrived/content", "/results/1/analysis/content", "/exams/tet/result/summary", "/exams/tet/ranking"]);
}).finally(() => nodes.forEach((node) => node.kill("SIGKILL"))));
