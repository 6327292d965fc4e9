// A school checks a certificate, by its QR code or by typing. The portal is asked each time, so that a cancellation shows at once.
import { h } from "../../../../../node/web/js/dom.js";
import { codeProblem, plainCode } from "../../../../../node/web/js/lobby/sign_in_screen.js";
import { plainDigits } from "../../../../../node/web/js/question/response.js";
import { timeOf } from "../format.js";
import { code, complaint, facts, folded, link, outOf, outcome } from "../pieces.js";
import { isRefused } from "../requests.js";
import { hashOf } from "../routes.js";

/**
 * @import {CertificateCheck, CertificateStatus} from "../api.js"
 * @import {Tone} from "../pieces.js"
 * @import {View} from "../view.js"
 */

/** @type {Record<CertificateStatus, Tone>} */
const TONES = { stands: "good", suspended: "warn", cancelled: "bad" };
const WHOLE_NUMBER = /^[^/]+\/\d{10}$/u;

/**
 * @param {View} view
 * @param {...string} parts a certificate's number, which has a slash, and its check code
 */
export async function showCheck(view, ...parts) {
  const { say } = view;
  const [number, checkCode] = parts.length < 3 ? [parts.join("/"), ""] : [parts.slice(0, -1).join("/"), parts[parts.length - 1]];
  if (!WHOLE_NUMBER.test(number) || codeProblem(plainCode(checkCode))) {
    const form = formOf(view, number, checkCode);
    view.show(h("h1", {}, say("check.title")), h("p", { class: "lead" }, say("check.lead")), form);
    // An address that was cut off: the form says what is missing.
    if (parts.length > 0 && !view.signal.aborted) form.dispatchEvent(new Event("submit", { cancelable: true }));
    return;
  }
  try {
    showFound(view, number, await view.ask("certificates/check", { method: "POST", body: { number, check_code: checkCode } }));
  } catch (error) {
    if (!isRefused(error, "not-found") && !isRefused(error, "invalid")) throw error;
    const told = outcome("bad", h("h1", {}, say("check.unknown")), h("p", {}, say("check.unknownAdvice")));
    view.show(h("div", { "data-check": "unknown" }, told), formOf(view, number, checkCode));
  }
}

/**
 * @param {View} view
 * @param {string} number
 * @param {CertificateCheck} check
 */
function showFound(view, number, { status, name, former_names: former, mothers_name: mother, board, title, marks, publication, root }) {
  const { say, language } = view;
  view.show(
    h("div", { "data-check": status }, outcome(TONES[status], h("h1", {}, say(`checked.${status}`)), h("p", {}, say(`means.${status}`)))),
    former.length > 0 && h("p", { class: "notice", "data-former": true },
      say("check.renamed"), former.map((each, at) => [at > 0 ? " · " : " ", h("b", {}, h("bdi", {}, each))])),
    facts([
      [say("person.name"), h("b", {}, name)], [say("person.mother"), mother], [say("person.exam"), title],
      [say("check.result"), status === "stands" && say("status.qualified")], [say("check.marks"), marks && outOf(marks)],
      [say("check.number"), code(number.toUpperCase())], [say("check.board"), board],
    ]),
    status === "stands" && h("p", { class: "notice" }, say("check.compare")),
    folded("how", say("check.how"), h("p", {}, say("check.howLead")),
      facts([[say(`stage.${publication.stage}`), timeOf(publication.live_at, language)], [say("public.root"), code(root)]])),
    link("another", ["check"], say("check.another"), { class: "button no-print" }),
  );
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
    "aria-describedby": element.id,
  });
  const [first, second] = [field("certificate", number), field("check-code", checkCode)];
  const submit = (/** @type {Event} */ event) => {
    event.preventDefault();
    const typed = plainDigits(first.value.normalize("NFKC")).replace(/[\s\p{Cf}]/gu, "").replace(/\p{Pd}/gu, "-").split("/").filter(Boolean);
    if (typed.length < 2) return tell(say("check.numberNeeded"), first);
    if (!WHOLE_NUMBER.test(typed.join("/"))) return tell(say("check.digitsNeeded"), first);
    if (codeProblem(plainCode(second.value))) return tell(say("check.codeNeeded"), second);
    const hash = hashOf(["check", ...typed, plainCode(second.value)]);
    return location.hash === hash ? view.shell.redraw() : location.assign(hash);
  };
  return h("form", { class: "stack", novalidate: true, submit },
    h("label", {}, say("check.number"), first, h("span", { class: "hint" }, say("check.example", { number: "TET-1/0123456789" }))),
    h("label", {}, say("check.code"), second), element, h("button", { class: "main", type: "submit" }, say("check.do")));
}
