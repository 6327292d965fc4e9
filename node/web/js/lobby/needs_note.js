// What the registration grants a candidate with a disability, so that a mistake shows before the clock runs.
import { h } from "../dom.js";

/** Those that this page has words for; a newer node may tell more. */
const NEEDS = ["time", "scribe", "letters", "contrast", "reader"];

/**
 * Names the needs; nothing where there are none. What has not changed is left alone: a screen reader may be reading it.
 * @param {HTMLElement} place
 * @param {import("../question/ask.js").Say} say
 * @param {readonly string[]} [needs]
 */
export function showNeeds(place, say, needs = []) {
  if (place.dataset.needs === needs.join(" ")) return;
  place.dataset.needs = needs.join(" ");
  place.replaceChildren();
  const named = NEEDS.filter((need) => needs.includes(need)).map((need) => say(`need-${need}`));
  if (named.length === 0) return;
  const hints = [say("needsMissing")];
  if (needs.includes("letters") || needs.includes("contrast")) hints.push(say("needsDisplay", { display: say("display") }));
  if (needs.includes("reader")) hints.push(say("needsReader"));
  place.append(h("h2", {}, say("needs")), h("p", {}, named.join(", ")), h("p", { class: "hint" }, hints.join(" ")));
}
