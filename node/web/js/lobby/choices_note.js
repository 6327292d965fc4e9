// The medium and the electives that the registration has for a candidate, so that a mistake shows before the clock runs.
import { lacksFont } from "../device/fonts.js";
import { h } from "../dom.js";
import { languageName } from "../question/languages.js";

/**
 * Names them, and warns if this device cannot show the medium. What has not changed is left alone: a screen reader may be reading it.
 * @param {HTMLElement} place
 * @param {import("./visit.js").Visit} visit
 */
export function showChoices(place, { say, language, session }) {
  const { medium, electives = [] } = session.candidate;
  // The node's Devanagari font may arrive later.
  const key = JSON.stringify([medium, electives, document.fonts.size]);
  if (place.dataset.choices === key) return;
  place.dataset.choices = key;
  place.replaceChildren();
  if (!medium && electives.length === 0) return;
  /** @type {(name: string, text: string, lang?: string) => Node[]} */
  const row = (name, text, lang) => [h("dt", {}, say(name)), h("dd", {}, h("bdi", { lang }, text))];
  const isUnreadable = medium && lacksFont(medium);
  const reader = isUnreadable ? language : medium;
  place.append(
    h("dl", {}, medium && row("medium", languageName(medium, reader), reader), electives.length > 0 && row("electives", electives.join(", "))),
    h("p", { class: "hint" }, say("choicesHint")),
    isUnreadable ? h("p", { class: "error" }, say("mediumFontBad", { names: languageName(medium, language) })) : "",
  );
}
