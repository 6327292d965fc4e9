// The hall page: chooses the screen, draws the bar above it, and asks a node for news every three seconds.
import { attendanceScreen } from "./attendance.js";
import { candidateScreen } from "./candidate.js";
import { Refusal, call, nodesToAccept, remember, session } from "./client.js";
import { dayEndScreen } from "./day_end.js";
import { close, show } from "./dialog.js";
import { h, inputOf, patch, redraw } from "./dom.js";
import { drafts, dropDrafts } from "./drafts.js";
import { hall, isStale, probe, refresh } from "./hall.js";
import { noLineScreen } from "./no_line.js";
import { button, forgetPhotos } from "./parts.js";
import { reportScreen, reportedScreen } from "./report.js";
import { seatsScreen } from "./seats.js";
import { serversScreen } from "./servers.js";
import { attendanceSheet, incidentsSheet } from "./sheets.js";
import { clockScreen, signInScreen } from "./sign_in.js";
import { LANGUAGES, seconds, setLanguage, t } from "./texts.js";
import { countOf, troubles } from "./troubles.js";

/** @typedef {import("./hall.js").Screen} Screen */

const POLL_MS = 3_000;
const POLLS_PER_PROBE = 20;
const TABS = { seats: seatsScreen, attendance: attendanceScreen, "day-end": dayEndScreen, "no-line": noLineScreen, servers: serversScreen };
/** An address is `#screen/sitting/candidate/entry`, as far as the screen needs it. @type {Map<string, (exam: number, candidate: number, entry: string) => Screen>} */
const SCREENS = new Map(Object.entries({ ...TABS, candidate: candidateScreen, report: reportScreen, reported: reportedScreen,
  "attendance-sheet": attendanceSheet, "incidents-sheet": incidentsSheet }));

/** Why the last poll failed. @type {Refusal | undefined} */
let failure;
/** Why the node ended the last session. @type {Refusal | undefined} */
let ended;
/** @type {Screen | undefined} */
let screen;
let shown = "";

/** @returns {[string, () => Screen]} the screen's key, and what makes it */
function wanted() {
  if (!session.token) return ["sign-in", () => signInScreen(ended)];
  if (failure?.kind === "clock") return [`clock/${failure.node}`, () => clockScreen(failure?.node ?? "")];
  if (!hall.now) return ["waiting", () => ({ render: () => [h("h1", {}, t(failure ? "server.silent" : "loading"))] })];
  const { name, exam, candidate, entry } = address();
  const make = SCREENS.get(name);
  return make ? [`${name}/${exam}/${candidate}/${entry}`, () => make(exam, candidate, entry)] : ["seats/0/0/", () => seatsScreen(0)];
}

function address() {
  const [name, exam, candidate, entry = ""] = location.hash.slice(1).split("/");
  return { name, exam: Number(exam) || 0, candidate: Number(candidate) || 0, entry };
}

function draw() {
  const [key, make] = wanted();
  const [name, isNew, left] = [key.split("/")[0], key !== shown, screen];
  if (isNew) [shown, screen] = [key, make()];
  const isInHall = SCREENS.has(name);
  document.title = [isInHall && hall.hall, "Pariksha"].filter(Boolean).join(" · ");
  patch(document.body.children[0], h("div", { id: "page" },
    h(session.token ? "header.signed-in" : "header", {}, h("b.brand", {}, "Pariksha परीक्षा"), isInHall && tabs(name), h("span.grow"), isInHall && freshness(), languages(), session.token && button(`${session.name} ▾`, signOut, "who")),
    h(isInHall ? "main" : "main.narrow", { "data-key": key, tabindex: -1 },
      isInHall && isStale() && h("p.note.stale", { role: "alert" }, t("stale", { time: seconds(hall.now) })),
      certificateNote(),
      screen?.render())));
  if (!isNew) return;
  // A dialog must not act on another person than it was opened for.
  close();
  left?.leave?.();
  document.querySelector("main")?.focus();
  scrollTo(0, 0);
  refreshScreen();
}

/** @param {string} current */
function tabs(current) {
  const count = countOf(troubles());
  const names = Object.keys(TABS).filter((name) => !hall.is_test || !["no-line", "servers"].includes(name));
  return h("nav", {}, names.map((name) => h("a", { href: `#${name}`, "aria-current": name === current.replace(/candidate|report.*/u, "seats") && "page" },
    t(`tab.${name}`), name === "seats" && count > 0 && h("span.count", {}, count))));
}

/** The browser shows its warning in a new tab, so this page keeps what it has. */
function certificateNote() {
  const links = nodesToAccept().map((node) => h("a", { href: `${node}/reached`, target: "_blank" }, t("stale.open", { address: new URL(node).host })));
  return links.length > 0 && h("p.note.certificate", { role: "status" }, t("stale.warning"), links);
}

function freshness() {
  const [n, all] = [isStale() ? 0 : hall.servers.filter((server) => server.answers).length, hall.servers.length];
  return h("p.fresh", {}, h("b", {}, t("as-of", { time: seconds(hall.now) })),
    h(n === all ? "span.good" : "b.bad", {}, n === all ? "✓ " : "! ", t("answering", { n, all })));
}

const languages = () => h("select", { "aria-label": "Language / भाषा", onchange: (/** @type {Event} */ event) => [setLanguage(inputOf(event).value), redraw()] },
  Object.entries(LANGUAGES).map(([value, name]) => h("option", { value, lang: value, selected: value === document.documentElement.lang }, name)));

const signOut = () => show(() => ({
  title: session.name,
  body: [h("p", {}, t("sign-out.hint")), drafts().length > 0 && h("p.note", {}, t("sign-out.drafts"))],
  confirm: t("sign-out"),
  // The servers may be switched off by now.
  act: () => call("sign-out", {}).then(leave, leave),
}));

/** The next person at this device finds nothing of the last. */
function leave() {
  forget(undefined);
  dropDrafts();
  location.hash = "";
}

/** The screen's address and the drafts stay, so that the work goes on with a new code. @param {Refusal | undefined} why */
function forget(why) {
  remember({ token: "", name: why ? session.name : "" });
  Object.assign(hall, { now: 0, is_test: false, tag: "", room: [], seats: [], aside: { exam: 0, tag: "", seats: [] } });
  [failure, ended] = [undefined, why];
}

/** The view's own failure tells the invigilator. */
const refreshScreen = () => screen?.refresh?.().then(redraw, () => {});

async function poll() {
  const { token } = session;
  if (!token) return;
  try {
    await refresh(address().exam);
    failure = undefined;
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    failure = error;
    if (["signed-out", "code-replaced"].includes(error.kind) && token === session.token) forget(error);
  }
  redraw();
  await refreshScreen();
}

/** Stores what was loaded before the worker was there. A browser refuses both if it does not trust the node's certificate. */
async function keepFiles() {
  const files = performance.getEntriesByType("resource").map(({ name }) => name).filter((name) => name.includes("/hall/files/"));
  try {
    await navigator.serviceWorker.register("/hall/files/sw.js", { scope: "/hall" });
    await (await caches.open("hall")).addAll([...new Set([location.pathname, ...files])]);
  } catch (error) {
    // The node did not answer.
    if (error instanceof TypeError) setTimeout(keepFiles, POLL_MS);
  }
}

addEventListener("redraw", draw);
addEventListener("acted", poll);
addEventListener("hashchange", () => {
  forgetPhotos();
  redraw();
  poll();
});
setInterval(redraw, 1_000);
redraw();
if ("serviceWorker" in navigator) keepFiles();
for (let round = 0; ; round += 1) {
  await poll().catch(console.error);
  if (round % POLLS_PER_PROBE === 0 || hall.unreached.size) probe();
  await new Promise((resolve) => setTimeout(resolve, POLL_MS));
}
