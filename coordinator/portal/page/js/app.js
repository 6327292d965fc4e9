// The portal's page: shows the screen that the address names, in the language that was chosen.
import { watchSignIns } from "../../../../node/web/js/device/last_sign_in.js";
import { directionOf } from "../../../../node/web/js/direction.js";
import { button, h } from "../../../../node/web/js/dom.js";
import { wait } from "../../../../node/web/js/waiting.js";
import { CLASS_WORDS, NAMES, speakerOf } from "../../../../node/web/js/words.js";
import { contact } from "./contact.js";
import { showExam, showExams } from "./exam_screen.js";
import { drawFrame } from "./frame.js";
import { followLink, takeLink } from "./link.js";
import { link, outcome } from "./pieces.js";
import { Refused, isRefused } from "./requests.js";
import { routeOf } from "./routes.js";
import { showSignIn } from "./sign_in_screen.js";
import { keep, keepLanguage, kept, keptLanguage } from "./storage.js";
import { testSpeakerOf } from "./test_words.js";
import { View } from "./view.js";
import { Visit } from "./visit.js";

/** @typedef {(view: View, ...parts: string[]) => Promise<void>} Screen */

const WORDS_RETRY_MS = 3_000;
const MEDIUM_WAIT_MS = 4_000;
/** How long the first screen waits to learn whether the portal has only tests. */
const BOARD_WAIT_MS = 1_500;
/** The screens that speak of the board to everybody. */
const BOARDS_SCREENS = ["check", "check-file", "public", "publication"];

/** A browser never asks again for a module that did not come, until the page is loaded anew. */
let needsReload = false;

/**
 * A screen whose code is loaded when it is first opened.
 * @template {string} Name
 * @param {() => Promise<Record<NoInfer<Name>, Screen>>} load
 * @param {Name} name
 * @returns {Screen}
 */
const later = (load, name) => async (view, ...parts) => {
  const module = await view.awaits(load().catch(() => {
    needsReload = true;
    throw new Refused("offline");
  }));
  return module[name](view, ...parts);
};
const questions = () => import("./parts.js");
const objections = () => import("./objection/screens.js");
const certificates = () => import("./certificate/screens.js");
const publications = () => import("./public_screens.js");

/** @type {Map<string, Screen>} */
const SCREENS = new Map([
  ["exam", showExam], ["sheet", later(questions, "showSheet")], ["key", later(questions, "showKey")],
  ["object", later(objections, "showForm")], ["slip", later(objections, "showSlip")], ["objections", later(objections, "showList")],
  ["certificate", later(certificates, "showCertificate")], ["check", later(certificates, "showCheck")],
  ["check-file", later(certificates, "showListCheck")], ["statement", later(certificates, "showStatement")],
  ["completion", later(certificates, "showCompletion")], ["whole-sheet", later(questions, "showWholeSheet")],
  ["public", later(publications, "showPublic")], ["publication", later(publications, "showPublication")],
]);

/** @type {import("./view.js").Shell} */
const shell = { visit: new Visit(), language: "en", say: (name) => name, redraw, choose };
/** @type {View | undefined} */
let shown;
let hasTestWords = false;

/** On one PC all texts have a test's words already. */
const needsTestWords = () => !CLASS_WORDS && shell.visit.hasOnlyTests && !BOARDS_SCREENS.includes(routeOf(location.hash)[0]);

/** @param {string} language */
async function speak(language) {
  const [usual, isTest] = [await speakerOf(language), needsTestWords()];
  Object.assign(shell, { say: isTest ? await testSpeakerOf(language).catch(() => usual) : usual, language });
  hasTestWords = isTest;
  Object.assign(document.documentElement, { lang: language, dir: directionOf(language) });
}

/** @param {string} language */
async function choose(language) {
  try {
    await speak(language);
  } catch {
    if (shown) showProblem(shown, new Refused("offline"));
    return;
  }
  keepLanguage(language);
  redraw();
}

function nextView() {
  shown?.end();
  shown = new View(shell);
  drawFrame(shown);
  return shown;
}

async function redraw() {
  if (hasTestWords !== needsTestWords()) await speak(shell.language);
  let view = nextView();
  const [name, ...parts] = routeOf(location.hash);
  try {
    const { link: linked } = shell.visit;
    if (!linked && await takesMedium(view)) view = nextView();
    await (linked && !name ? followLink(view, linked) : (SCREENS.get(name) ?? showExams)(view, ...parts));
  } catch (error) {
    if (view.signal.aborted) return;
    if (isRefused(error, "signed-out")) showSignIn(view);
    else if (isRefused(error, "sign-in")) signInAgain();
    else showProblem(view, error);
  }
}

/**
 * As on the exam page, a candidate's medium becomes the page's language, unless somebody chose one on this device.
 * @param {View} view
 */
async function takesMedium(view) {
  if (!view.visit.who || keptLanguage() || kept("medium") !== null) return false;
  const medium = (await view.exams())[0]?.person.medium ?? "";
  keep("medium", medium);
  if (!Object.hasOwn(NAMES, medium) || medium === shell.language) return false;
  const isHere = await view.awaits(Promise.race([speakerOf(medium).then(Boolean, () => false), wait(MEDIUM_WAIT_MS)]));
  if (isHere) await speak(medium);
  return Boolean(isHere);
}

/** The board has given the candidate a new code. */
function signInAgain() {
  shell.visit.signOut();
  showSignIn(nextView(), shell.say("refused.sign-in"));
}

/**
 * @param {View} view
 * @param {unknown} error
 */
function showProblem(view, error) {
  const { say } = view;
  const isMissing = isRefused(error, "not-found");
  const again = () => (needsReload ? location.reload() : redraw());
  if (isRefused(error, "offline")) addEventListener("online", again, { signal: view.signal });
  view.show(
    outcome("warn", h("h1", {}, say(isMissing ? "problem.missing" : "problem.title")), h("p", {}, view.explain(error)), contact(view)),
    isMissing ? link("start", [], say("problem.home"), { class: "button main" }) : button("again", say("problem.again"), again, { class: "main" }),
  );
}

/** Forgets a session that another page has ended, and the address, which may name that person's exam. */
function leaveIfOver() {
  if (!shell.visit.isOver) return;
  shell.visit.signOut();
  history.replaceState(null, "", location.pathname + location.search);
  if (shown) redraw();
}

/** A link that is opened in a tab that already shows the portal changes only the fragment. */
function followAddress() {
  const language = takeLink(shell.visit);
  return language ? choose(language) : redraw();
}

async function start() {
  const linked = takeLink(shell.visit);
  leaveIfOver();
  const board = Promise.race([shell.visit.board().catch(() => {}), wait(BOARD_WAIT_MS)]);
  watchSignIns(leaveIfOver);
  // On one PC, the exam page hands its language over.
  const handed = /^\?lang=(\w+)$/u.exec(location.search)?.[1];
  if (handed) {
    keepLanguage(handed);
    history.replaceState(null, "", location.pathname + location.hash);
  }
  const wanted = [linked, keptLanguage(), kept("medium"), ...navigator.languages.map((each) => each.slice(0, 2))];
  const language = wanted.find((each) => Object.hasOwn(NAMES, each ?? "")) ?? "en";
  // Without its texts the page has nothing to show.
  while (!(await speak(language).then(() => true, () => false))) await wait(WORDS_RETRY_MS);
  if (!shell.visit.who && !shell.visit.link) await board;
  history.scrollRestoration = "manual";
  addEventListener("hashchange", followAddress);
  // A link to the address that is open changes no hash, but must lead to its question all the same.
  addEventListener("click", ({ target }) => target instanceof Element && target.closest("a")?.href === location.href && redraw());
  redraw();
}

start();
