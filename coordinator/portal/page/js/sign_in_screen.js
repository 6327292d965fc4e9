// Signing in with the number and the access code of the admit card. It stands in the place of any screen that needs it.
import { button, byId, h } from "../../../../node/web/js/dom.js";
import { codeProblem, plainCode, plainNumber } from "../../../../node/web/js/lobby/sign_in_screen.js";
import { CLASS_WORDS, NAMES } from "../../../../node/web/js/words.js";
import { contact } from "./contact.js";
import { districts, districtsOf } from "./districts.js";
import { news } from "./notices.js";
import { complaint, folded, guarded } from "./pieces.js";
import { isRefused } from "./requests.js";

/** @import {View} from "./view.js" */

/**
 * @param {View} view
 * @param {string} [notice] why the candidate must sign in again
 */
export function showSignIn(view, notice) {
  const { say, shell, visit } = view;
  const { element, tell } = complaint();
  // What was typed stays when another language draws the form anew.
  const field = (/** @type {string} */ id, /** @type {Record<string, string>} */ props) => h("input", {
    id, type: "text", dir: "ltr", required: true, spellcheck: "false", autocomplete: "off",
    value: /** @type {HTMLInputElement | null} */ (document.getElementById(id))?.value ?? "", ...props,
  });
  const candidate = field("candidate", { inputmode: "numeric" });
  const secret = field("code", { autocapitalize: "characters", autocorrect: "off" });
  const help = h("div", { hidden: !notice }, contact(view));
  const signIn = async () => {
    const [number, code] = [plainNumber(candidate.value), plainCode(secret.value)];
    if (number === null) return tell(say("numberNeeded"), candidate);
    const problem = codeProblem(code);
    if (problem) return tell(say(problem), secret);
    try {
      await visit.signIn({ number, code }, await view.ask("me", { who: { number, code } }));
    } catch (error) {
      help.hidden = false;
      const toExam = districtsOf(visit.lastBoard).length > 0 ? `${say("districts.above")} ` : "";
      if (isRefused(error, "sign-in")) return tell(toExam + say("home.refused"), secret);
      throw error;
    }
    return shell.redraw();
  };
  const languages = Object.entries(NAMES).map(([lang, name]) =>
    button(`language-${lang}`, name, () => shell.choose(lang), { lang, "aria-pressed": String(lang === view.language) }));
  byId("top").classList.add("signing-in");
  view.show(
    h("div", { class: "languages", role: "group", "aria-label": say("language") }, languages),
    districts(view),
    h("h1", {}, say("home.title")),
    notice ? h("p", { class: "notice" }, notice) : h("p", { class: "lead" }, say("home.lead")),
    h("form", { class: "stack", novalidate: true, submit: guarded(view, tell, signIn) },
      h("label", {}, say("candidateNumber"), candidate),
      h("label", {}, say("accessCode"), secret, h("span", { class: "hint" }, say("accessCodeHint"))),
      element, h("button", { class: "main", type: "submit" }, say("signIn"))),
    help,
    !CLASS_WORDS && h("a", { class: "way", href: `/mock#${view.language}`, "data-do": "mock" },
      h("span", {}, h("b", {}, say("home.mock")), h("span", { class: "hint" }, say("home.mockHint")))),
    folded("lost", say("home.lost"), h("p", {}, say("home.lostAdvice")), contact(view), h("p", {}, say("home.secret"))),
    news(view),
  );
}
