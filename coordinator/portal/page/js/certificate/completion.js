// A programme's certificate of completion, and its check. Neither may look or read like the board's certificate.
import { button, h } from "../../../../../node/web/js/dom.js";
import { timeOf } from "../format.js";
import { back, link, outcome } from "../pieces.js";
import { Refused, isRefused } from "../requests.js";
import { showPaper, verifyBlock } from "./certificate_screen.js";
import { lineList } from "./line_list.js";
import { completionLines, completionPaperLines } from "./particulars.js";

/** @import {View} from "../view.js" */

/** @param {View} view */
export async function completionScreen(view) {
  const { say, visit: { who } } = view;
  if (!who) throw new Refused("signed-out");
  /** @type {import("../api.js").MyCompletion | null} */
  const held = (await view.exams())[0]?.completion
    ? await view.ask(`me/completion?origin=${location.origin}`, { who }).catch((error) => (isRefused(error, "not-found") ? null : Promise.reject(error)))
    : null;
  if (!held) {
    // The page with the marks says so, if it was withdrawn just now.
    view.visit.forgetExams();
    view.replace([]);
    return;
  }
  const { check } = held;
  showPaper(view, back([], say("exam.mine")), h("article", { class: "certificate completion" },
    h("p", { class: "issuer" }, h("bdi", {}, check.programme)),
    h("h2", {}, say("completion.title")),
    h("div", { class: "statement" },
      h("p", {}, say("certificate.before")), h("p", { class: "holder" }, h("bdi", {}, check.name)),
      h("p", {}, say("completion.between")), h("p", { class: "subject" }, h("bdi", {}, check.title))),
    lineList(completionPaperLines(view, check)),
    verifyBlock(view, held),
    h("p", { class: "small-print" }, say("completion.how"))));
}

/**
 * @param {View} view
 * @param {import("./query.js").Query} query
 * @param {import("../api.js").CompletionCheck} check
 */
export function showCompletionVerdict(view, query, check) {
  const { say, language } = view;
  const isValid = check.status === "completed";
  view.show(
    h("div", { "data-check": check.status }, outcome(isValid ? "good" : "bad",
      h("h1", {}, say(`checked.${check.status}`)), h("p", {}, say(`means.${check.status}`)))),
    h("p", { class: "hint", "data-checked-at": true }, say("check.at"), ": ", timeOf(check.checked_at, language)),
    isValid && [h("h2", {}, say("check.current")), h("p", { class: "notice" }, say("completion.compare"))],
    h("div", { "data-current": true }, lineList([
      ...completionLines(view, check), [say("check.number"), query.number], [say("check.code"), query.check_code],
    ])),
    h("div", { class: "no-print" },
      button("print", say("paper.print"), () => print()), link("another", ["check"], say("check.another"), { class: "button" })),
  );
}
