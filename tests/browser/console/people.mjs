// Accounts that are made in the console, and what each role may not do.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync, renameSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { Desk, MARKUP } from "./desk.mjs";
import { PROGRAM, SCRIPT_TOKEN, asOfficer, both, ctl, path } from "./system.mjs";
import { CODE_MS, totp } from "./totp.mjs";

export { totp };

export const PASSWORD = "four unrelated words here";
const ALL = "viewer district content marker officer engineer auditor metrics";
const WATCHERS = "viewer district officer engineer auditor";

/** Who may use an address. The first pattern that fits counts. */
const ALLOWED = [
  [/ \/(layout|me|me\/shares.*|sign-in.*|sign-out|activate|first|machines\/certificate|\{\*unknown\})?$/u, ALL],
  [/^Get \/(exams|exams\/\{exam\}(\/marking)?)$/u, `${WATCHERS} content marker`],
  [/ \/tests$/u, WATCHERS],
  [/ \/banks/u, "officer"],
  [/^Get \/tokens$/u, "officer auditor"],
  [/^Get \/programmes.*\/(marks|report)$/u, "district officer auditor"],
  [/^Get \/programmes(?!.*\/(new|move|cancel|repeat|slips|settings)$)/u, "officer auditor"],
  [/ \/programmes/u, "officer"],
  [/slips\/hall-code$/u, "district officer"],
  [/\/report(\/file)?$/u, "district officer auditor"],
  [/one-pc| \/zone$|slips|make-up|draws| \/board$|resit-seats|orders\/(annul|award|revoke)/u, "officer"],
  [/portal\/(invite|remove)| \/time$/u, "officer engineer"],
  [/ \/portal$/u, "viewer officer engineer auditor"],
  [/(schedule|shifts|releases)$/u, "officer"],
  [/^Post .*objections.*questions/u, "content officer"],
  [/^Get .*objections.*results/u, "officer auditor"],
  [/^Get .*(objections|waiting)/u, "content officer auditor"],
  [/hall-sheets|hall-code|^Get .*\/lock/u, "district officer"],
  [/^Get .*(cases|attendance)/u, "district officer auditor"],
  [/machines\/venues$/u, "district engineer"],
  [/claim|bundle/u, "district officer engineer"],
  [/seen|districts|answers/u, "officer engineer"],
  [/machines\//u, "engineer"],
  [/new|applications|venues\/|codes|cards|slips|tolerance|Post \/papers/u, "officer"],
  [/papers/u, "content officer"],
  [/marking/u, "marker officer"],
  [/^Post|^Upload|^Roster/u, "officer"],
  [/candidates.*export$|debarred/u, "officer auditor"],
  [/candidates|trouble/u, "district officer auditor"],
  [/requests|people|results|term|corrections|exams\//u, "officer auditor"],
  [/today|readiness|exams|venues|sittings|machines/u, WATCHERS],
];
const ROUTES = [...readFileSync(new URL("../../../coordinator/console/src/routes.rs", import.meta.url), "utf8").matchAll(/(Get|Post|Upload|Roster) "(.+)", (?:\w+::)+(\w+)/gu)];
const may = (role, request) => ALLOWED.find(([pattern]) => pattern.test(request))[1].includes(role);

const codeStep = () => Math.floor(Date.now() / CODE_MS);

/** Each code works once, and the next one is accepted early. */
async function freshCode(officer) {
  while (codeStep() < officer.step) await sleep(250);
  const ahead = Math.max(0, officer.step + 1 - codeStep());
  const code = totp(officer.key, ahead);
  officer.step = codeStep() + ahead;
  return code;
}

export const giveCode = async (officer) => officer.fill({ "The six digits": await freshCode(officer) });

const tokenFile = ({ name }) => path(`${name.toLowerCase()}.token`);

/** The officers of `officersWithSessions` close an exam on the command line. */
export async function closeExam(officers, exam) {
  for (const officer of officers) await ctl("--token-file", tokenFile(officer), "exam", "close", exam, "--code", await freshCode(officer));
}

async function atActivation(device, name, invitation) {
  const desk = await Desk.open(device);
  await desk.follow("I have an invitation");
  await desk.fill({ Name: name, Invitation: invitation, "New password": PASSWORD, "The same again": PASSWORD });
  return Object.assign(desk, { name });
}

/** Activates an officer's account as a person does. The desk has the `key` of the authenticator. */
export async function activateAtThePage(device, name, invitation) {
  const desk = await atActivation(device, name, invitation);
  await desk.press("Activate");
  desk.key = await desk.page.locator("code").innerText();
  await desk.fill({ "The six digits": totp(desk.key, 0) });
  await desk.follow("Activate");
  return Object.assign(desk, { step: codeStep() });
}

/** Activates any account by the requests of that page, for stories that only begin there. */
export async function activate(device, name, invitation) {
  const desk = Object.assign(await Desk.blank(device), { name });
  const send = async (more) => {
    const multipart = { account: name, invitation, password: PASSWORD, again: PASSWORD, ...more };
    const response = await desk.page.request.post("/activate", { multipart, headers: { "Pariksha-Console": "form" } });
    assert.ok(response.ok(), await response.text());
    return response;
  };
  let response = await send();
  desk.key = /<code[^>]*>([^<]+)/u.exec(await response.text())?.[1];
  if (desk.key) response = await send({ code: totp(desk.key, 0) });
  await desk.page.goto(response.headers()["pariksha-location"]);
  return Object.assign(desk, { step: codeStep() });
}

/** The engineer invites the first two officers of an empty system, who confirm what the engineer made. From then on `ctl` uses a named token. */
export async function firstOfficers(device, activates = activate) {
  const [names, desks] = [["Controller", "Secretary"], []];
  await ctl("token", "add", "script", "--roles", "officer,engineer", "--out", path("new.token"));
  for (const name of names) await ctl("account", "add", name, "--roles", "officer");
  for (const name of names) desks.push(await activates(device, name, (await ctl("account", "invitation", name)).code));
  for (const { page } of desks) {
    const response = await page.request.post("/people/confirm", { multipart: { do: "confirm" }, headers: { "Pariksha-Console": "form" } });
    assert.ok(response.ok(), await response.text());
  }
  renameSync(path("new.token"), SCRIPT_TOKEN);
  return desks;
}

/** The first officers, who also sign in on the command line. `asOfficer`, `both` and `linkOf` use those sessions. */
export async function officersWithSessions(device) {
  const officers = await firstOfficers(device);
  for (const officer of officers) {
    const input = `${PASSWORD}\n${await freshCode(officer)}\n`;
    execFileSync(PROGRAM, ["ctl", "--token-file", tokenFile(officer), "login", officer.name], { input, stdio: "pipe" });
  }
  return officers;
}

/** The engineer adds somebody to a system that has no officers yet. */
export async function addBeforeOfficers(device, name, role) {
  await ctl("account", "add", name, "--roles", role);
  return activate(device, name, (await ctl("account", "invitation", name)).code);
}

/** The first officers add somebody on the command line. */
export async function addByCommand(device, name, role) {
  await both("account", "add", name, "--roles", role, ...(role === "district" ? ["--districts", "Pune"] : []));
  return activate(device, name, (await asOfficer("account", "invitation", name)).code);
}

/** Two officers add a person, who activates the account. */
export async function invite(device, [first, second], role, number) {
  const name = `${role} ${number} ${MARKUP}`;
  await first.go("People");
  await first.press("Add a person…");
  await first.fill({ Name: name, Phone: "00000 11111", [role]: true });
  if (role === "officer") await first.look("people");
  await first.follow("Ask a second officer");
  await second.approve(name);
  const parts = [];
  for (const officer of role === "officer" ? [second, first] : [second]) {
    if (officer === first) await first.follow(name, "#page");
    await officer.press("Show the invitation");
    parts.push(await officer.page.locator(".secret").innerText());
  }
  const desk = await atActivation(device, name, parts.join(" "));
  if (role !== "officer") return desk.follow("Activate").then(() => desk);
  await second.look("account");
  await desk.press("Activate");
  const key = await desk.page.locator("code").innerText();
  await desk.look("activate");
  await desk.fill({ "The six digits": totp(key, 0) });
  await desk.follow("Activate");
  await desk.press(name, "#bar");
  await desk.follow("Sign out", "#bar");
  await desk.fill({ Name: name, Password: PASSWORD });
  await desk.press("Sign in");
  await desk.fill({ "The six digits": "12345" });
  await desk.press("Sign in");
  await desk.sees("The code is wrong");
  await desk.look("sign-in");
  await desk.fill({ "The six digits": totp(key, 1) });
  await desk.follow("Sign in");
  return desk;
}

/** Gives how many requests were refused. */
export async function eachRoleTriesWhatItMayNot(device, desks) {
  let refusals = 0;
  for (const role of ALL.split(" ")) {
    const desk = desks[role] ?? await addByCommand(device, role, role);
    const sections = ["today", "exams", "candidates", "papers", "machines", "people"];
    const menu = await desk.page.locator("#bar nav a").allInnerTexts();
    assert.deepEqual(menu.map((name) => name.toLowerCase()), sections.filter((section) => may(role, `Get /${section}`)));
    for (const page of [...sections, "sittings", "portal"]) {
      assert.equal((await desk.page.request.get(`/${page}`)).status(), may(role, `Get /${page}`) ? 200 : 403, `${role}: ${page}`);
    }
    if (role !== "metrics") await opensAnExam(desk, role);
    const forbidden = ROUTES.filter(([, method, address]) => !may(role, `${method} ${address}`));
    for (const [, method, address] of forbidden) {
      const how = { method: method === "Get" ? "GET" : "POST", headers: { "Pariksha-Console": "form" } };
      assert.equal((await desk.page.request.fetch(address.replaceAll(/\{\w+\}/gu, "2"), how)).status(), 403, `${role}: ${method} ${address}`);
    }
    const audited = (await ctl("audit", "list", "--by", desk.name, "--find", "refused", "--limit", 1000)).map(({ operation }) => operation.replaceAll(" ", ""));
    assert.deepEqual(forbidden.map(([, , , operation]) => operation.toLowerCase()).filter((operation) => !audited.includes(operation)), [], role);
    refusals += forbidden.length;
    if (role === "district") await seesOnlyPune(desk);
    if (role === "engineer") await invitesAndRemovesANode(desk);
    if (role === "metrics") await desk.look("me");
    if (!desks[role]) await desk.page.context().close();
  }
  return refusals;
}

/** The exam's page offers each role only what it may open. */
async function opensAnExam(desk, role) {
  await desk.go("Exams", /^Second TET$/u);
  await desk.sees("Morning");
  for (const address of await desk.page.locator("#page a[href]").evaluateAll((links) => links.map(({ href }) => href))) {
    assert.equal((await desk.page.request.get(address)).status(), 200, `${role}: ${address}`);
  }
  if (role === "district") await desk.look("exam-of-district");
}

async function seesOnlyPune(desk) {
  for (const address of ["/today", "/sittings/1", "/sittings/1/halls", "/machines", "/candidates?q=kar", "/candidates/hall-sheets"]) {
    const html = await (await desk.page.request.get(address)).text();
    assert.ok(html.includes("Pune") && !/Mumbai|Nagpur/iu.test(html), address);
  }
  for (const address of ["/machines/bundle?district=Nagpur", "/candidates/100001"]) assert.equal((await desk.page.goto(address)).status(), 403);
  await desk.look("refused");
  assert.equal((await desk.page.request.post("/sign-out")).status(), 403, "another site's form has the cookie at most, and not the header");
}

async function invitesAndRemovesANode(desk) {
  await desk.go("Machines");
  await desk.press("Invite an exam server…");
  await desk.fill({ District: "Pune", "Name of the exam server": "pune-9" });
  await desk.press("Make the invitation");
  await desk.sees("It works once");
  await desk.press("Remove an exam server…");
  await desk.fill({ "Exam server to remove": "pune-9" });
  await desk.look("machines");
  await desk.follow("Remove the exam server");
  await desk.sees("pune-9 is removed");
}
