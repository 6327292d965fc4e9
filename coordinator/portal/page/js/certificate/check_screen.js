// A school checks a certificate, by its QR code or by typing. The portal is asked each time, so that a cancellation shows at once.
import { h } from "../../../../../node/web/js/dom.js";
import { codeProblem, plainCode } from "../../../../../node/web/js/lobby/sign_in_screen.js";
import { contact } from "../contact.js";
import { complaint, outcome, way } from "../pieces.js";
import { isRefused } from "../requests.js";
import { hashOf } from "../routes.js";
import { showCompletionVerdict } from "./completion.js";
import { WHOLE_NUMBER, checkPath, isCompletion, plainNumber, queryOf } from "./query.js";
import { showVerdict } from "./verdict.js";

/** @import {View} from "../view.js" */

/**
 * @param {View} view
 * @param {...string} parts a certificate's number, which has a slash, and its check code
 */
export async function checkScreen(view, ...parts) {
  const { say } = view;
  const [number, checkCode] = parts.length < 3 ? [parts.join("/"), ""] : [parts.slice(0, -1).join("/"), parts[parts.length - 1]];
  const query = queryOf(number, checkCode);
  if (!query) {
    const form = formOf(view, number, checkCode);
    view.show(h("h1", {}, say("check.title")), h("p", { class: "lead" }, say("check.lead")), form, way("check-file", ["check-file"], say("list.title")));
    // An address that was cut off: the form says what is missing.
    if (parts.length > 0 && !view.signal.aborted) form.dispatchEvent(new Event("submit", { cancelable: true }));
    return;
  }
  try {
    const show = isCompletion(query.number) ? showCompletionVerdict : showVerdict;
    show(view, query, await view.ask(checkPath(query), { method: "POST", body: query }));
  } catch (error) {
    if (!isRefused(error, "not-found") && !isRefused(error, "invalid")) throw error;
    const advice = isCompletion(query.number) ? h("p", {}, say("completion.unknownAdvice")) : [h("p", {}, say("check.unknownAdvice")), contact(view)];
    const told = outcome("bad", h("h1", {}, say("check.unknown")), advice);
    view.show(h("div", { "data-check": "unknown" }, told), formOf(view, number, checkCode));
  }
}

/**
 * @param {View} view
 * @param {string} number
 * @param {string} checkCode
 */
function formOf(view, number, checkCode) {
  const { say } = view;
  const { element, tell } = complaint();
  const field = (/** @type {string} */ id, /** @type {string} */ value) => h("input", {
    id, value, type: "text", dir: "ltr", required: true, spellcheck: "false", autocomplete: "off", autocapitalize: "characters",
  });
  const [first, second] = [field("certificate", number), field("check-code", checkCode)];
  const submit = (/** @type {Event} */ event) => {
    event.preventDefault();
    const typed = plainNumber(first.value).split("/");
    if (typed.length < 2) return tell(say("check.numberNeeded"), first);
    if (!WHOLE_NUMBER.test(typed.join("/"))) return tell(say(isCompletion(typed.join("/")) ? "completion.digitsNeeded" : "check.digitsNeeded"), first);
    if (codeProblem(plainCode(second.value))) return tell(say("check.codeNeeded"), second);
    const hash = hashOf(["check", ...typed, plainCode(second.value)]);
    return location.hash === hash ? view.shell.redraw() : location.assign(hash);
  };
  return h("form", { class: "stack", novalidate: true, submit },
    h("label", {}, say("check.number"), first, h("span", { class: "hint" }, say("check.example", { number: "TET-1/0123456789" }))),
    h("label", {}, say("check.code"), second), element, h("button", { class: "main", type: "submit" }, say("check.do")));
}
