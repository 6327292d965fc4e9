// What a school reads about a certificate that the portal has found.
import { button, h } from "../../../../../node/web/js/dom.js";
import { contact } from "../contact.js";
import { dayOf, timeOf } from "../format.js";
import { code, facts, folded, link, outcome } from "../pieces.js";
import { lineList } from "./line_list.js";
import { allLines, dateLines, differences } from "./particulars.js";
import { verdictOf } from "./query.js";

/**
 * @import {CertificateCheck, EarlierCertificate, Particulars} from "../api.js"
 * @import {Tone} from "../pieces.js"
 * @import {View} from "../view.js"
 * @import {Query, Verdict} from "./query.js"
 */

/**
 * The verdicts that need the most attention come first.
 * @type {Record<Verdict, Tone>}
 */
export const VERDICT_TONES = {
  cancelled: "bad", withdrawn: "bad", unknown: "bad", suspended: "warn", revised: "warn", completed: "warn", unreadable: "warn",
  unchecked: "plain", stands: "good",
};

/**
 * @param {View} view
 * @param {Query} query
 * @param {CertificateCheck} check
 */
export function showVerdict(view, query, check) {
  const { say, language } = view;
  const { particulars, changed_at: changed } = check;
  const verdict = verdictOf(check);
  view.show(
    h("div", { "data-check": verdict }, outcome(VERDICT_TONES[verdict],
      h("h1", {}, say(`checked.${verdict}`)), h("p", {}, say(`means.${verdict}`)),
      changed !== null && h("p", { "data-changed": true }, h("b", {}, say("check.changed", { time: timeOf(changed, language) }))),
      verdict !== "stands" && contact(view))),
    h("p", { class: "hint", "data-checked-at": true }, say("check.at"), ": ", timeOf(check.checked_at, language)),
    particulars && [
      check.earlier.map((each) => earlierOf(view, each, particulars)),
      h("h2", {}, say("check.current")), h("p", { class: "notice" }, say("check.compare")),
    ],
    h("div", { "data-current": true }, lineList([
      ...(particulars ? allLines(view, particulars) : holderLines(view, check)),
      ...dateLines(view, check),
      [say("check.number"), query.number], [say("check.code"), query.check_code],
    ])),
    particulars ? olderFormOf(view, check) : check.earlier.map((each) => earlierOf(view, each, null)),
    h("div", { class: "no-print" },
      folded("how", say("check.how"), h("p", {}, say("check.howLead")), h("div", { class: "long-facts" },
        facts(check.lists.map(({ stage, live_at: at, root }) => [`${say(`stage.${stage}`)} · ${timeOf(at, language)}`, code(root)])))),
      button("print", say("paper.print"), () => print()), link("another", ["check"], say("check.another"), { class: "button" })),
  );
}

/**
 * @param {View} view
 * @param {CertificateCheck} check
 * @returns {import("./particulars.js").Line[]}
 */
const holderLines = ({ say }, { name, mothers_name: mother, title, board }) =>
  [[say("person.name"), name], [say("person.mother"), mother], [say("person.exam"), title], [say("check.board"), board]];

/**
 * Version 0.5.0 printed fewer lines, and the date of the newest publication. Such a paper is no forgery.
 * @param {View} view
 * @param {CertificateCheck} check
 */
function olderFormOf({ say, language }, { lists, declared_at: declared, offsets }) {
  const days = lists.filter(({ live_at: at }) => at >= (declared ?? 0)).map(({ live_at: at }) => dayOf(at, language, offsets));
  const later = [...new Set(days.reverse())].slice(1);
  return h("p", { class: "hint" }, say("check.fewerLines"), later.length > 0 && [" ", say("check.laterDate", { days: later.join(" · ") })]);
}

/**
 * An earlier paper's differences from the valid certificate, or all its lines if none is valid.
 * @param {View} view
 * @param {EarlierCertificate} earlier
 * @param {Particulars | null} current
 */
function earlierOf(view, { until, particulars }, current) {
  const { say, language } = view;
  const cell = (/** @type {string} */ value) => h("td", {}, h("bdi", {}, value || "—"));
  const table = (/** @type {Particulars} */ today) => h("table", {},
    h("thead", {}, h("tr", {}, h("td", {}), [say("check.was"), say("check.is")].map((text) => h("th", { scope: "col" }, text)))),
    h("tbody", {}, differences(view, particulars, today).map(({ label, was, is }) =>
      h("tr", {}, h("th", { scope: "row" }, label), cell(was), cell(is)))));
  return h("div", { class: "earlier-paper" },
    h("h2", {}, say("check.earlier", { time: timeOf(until, language) })), current ? table(current) : lineList(allLines(view, particulars)));
}
