// "Was" and "is": what the board's publications have changed for a candidate, each value with its causes.
import { h } from "../../../../node/web/js/dom.js";
import { dayOf } from "./format.js";
import { folded, outOf } from "./pieces.js";

/**
 * @import {Child} from "../../../../node/web/js/dom.js"
 * @import {Change, Changes, Revision} from "./api.js"
 * @import {View} from "./view.js"
 */

/**
 * The newest change is open, and earlier ones are folded.
 * @param {View} view
 * @param {Revision[]} revisions the newest first
 */
export function changesOf(view, [newest, ...earlier]) {
  const { say } = view;
  return newest && h("div", { class: "changes" }, h("h3", {}, say("result.changes")), revisionOf(view, newest),
    earlier.length > 0 && folded("earlier-changes", say("change.earlier"), earlier.map((one) => revisionOf(view, one))));
}

/**
 * Whether a candidate may want to dispute a change although they have qualified. Pure.
 * @param {Changes} changes
 */
export const isForTheWorse = ({ marks, needed, category, disability }) =>
  Number(marks?.is.total) < Number(marks?.was.total) || Number(needed?.is) > Number(needed?.was) || Boolean(category ?? disability);

/**
 * @param {View} view
 * @param {Revision} revision
 */
function revisionOf({ say, language }, { publication, stage, live_at: at, changes }) {
  let lastCauses = "";
  /**
   * @template Value
   * @param {string} label the name of a text
   * @param {Change<Value> | undefined} change
   * @param {(value: Value) => Child} [show]
   */
  const row = (label, change, show = (value) => h("bdi", {}, String(value || "–"))) => {
    if (!change) return null;
    const causes = change.causes.map((cause) => say(`cause.${cause}`)).join(" ") || say("change.none");
    const words = causes === lastCauses ? say("change.sameCause") : causes;
    lastCauses = causes;
    const value = (/** @type {"was" | "is"} */ when) =>
      h("dd", {}, h("span", { class: "hint" }, say(`change.${when}`)), " ", h("span", { "data-when": when }, show(change[when])));
    return h("div", { "data-change": label }, h("dt", {}, say(label)), value("was"), value("is"), h("dd", { class: "cause" }, words));
  };
  return h("div", { "data-revision": publication },
    h("p", { class: "hint" }, `${say(`stage.${stage}`)} · ${dayOf(at, language)}`),
    h("dl", {},
      row("change.status", changes.status, (status) => say(`status.${status}`)),
      row(changes.raw ? "result.counted" : "result.marks", changes.marks, outOf),
      row("result.awarded", changes.awarded),
      row("result.raw", changes.raw, outOf),
      row("public.passMarks", changes.needed),
      row("person.category", changes.category),
      row("person.disability", changes.disability, (has) => say(has ? "person.yes" : "person.no")),
      row("person.name", changes.name)));
}
