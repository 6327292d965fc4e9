// The practice paper in the same player as an exam, with an attempt that keeps nothing. Ends where it was called from.
import { Problem } from "../district/problems.js";
import { button, h, setText, show } from "../dom.js";
import { Practice } from "./player.js";

/** @typedef {import("../app.js").App} App */

/**
 * The practice that is under way; it outlives that the screen is drawn in another language.
 * @type {Practice | null}
 */
let current = null;

/**
 * Shows the practice paper where it stands.
 * @param {App} app
 */
export function showPractice(app) {
  // Another candidate's is nobody's business.
  if (current && current.visit !== app.visit) current = null;
  if (!current) return { ...showLoading(app), isAside: true };
  return { ...(current.attempt.isSubmitted ? showEnd(app, current) : current.show()), isAside: true };
}

/** @param {App} app */
function showLoading(app) {
  const { say } = app;
  const notice = h("p", { role: "status" }, say("practiceComing"));
  let isGone = false;
  const load = async () => {
    try {
      const practice = await Practice.load(app, () => app.to(() => showPractice(app)));
      if (isGone) return;
      current = practice;
      app.to(() => showPractice(app));
    } catch (problem) {
      if (!(problem instanceof Problem)) throw problem;
      setText(notice, app.explain(problem));
    }
  };
  show(h("h1", {}, say("practiceTitle")), notice, h("div", { class: "row" }, backButton(app)));
  load();
  return {
    leave: () => {
      isGone = true;
    },
  };
}

/**
 * @param {App} app
 * @param {Practice} practice
 */
function showEnd(app, { attempt, paper }) {
  const { say } = app;
  const count = [...attempt.answers.values()].filter(({ response }) => response !== null).length;
  const again = button("practice-again", say("practiceAgain"), () => leave(() => app.openPractice()));
  show(
    h("h1", {}, say("practiceEnded")), h("p", {}, say("practiceCount", { count, all: paper.items.length })),
    h("p", {}, say("practiceNext")), h("div", { class: "row" }, backButton(app), again),
  );
  return {};
}

/**
 * Forgets the practice and goes on.
 * @param {() => unknown} goOn
 */
function leave(goOn) {
  current = null;
  goOn();
}

/** @param {App} app */
function backButton(app) {
  const text = app.say(app.visit ? "toExams" : "toSignIn");
  return button("back", text, () => leave(() => app.goBack()), { class: "main" });
}
