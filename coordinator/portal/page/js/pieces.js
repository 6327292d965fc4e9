// What several screens are made of. A state has a sign and words besides its colour.
import { button, h, setText } from "../../../../node/web/js/dom.js";
import { saveAs } from "../../../../node/web/js/device/save_as.js";
import { marksOf, timeOf } from "./format.js";
import { hashOf } from "./routes.js";

/**
 * @import {Child, Prop} from "../../../../node/web/js/dom.js"
 * @import {Heading, MySection, OutOf} from "./api.js"
 * @import {Route} from "./routes.js"
 * @import {View} from "./view.js"
 *
 * @typedef {"good" | "bad" | "warn" | "plain"} Tone
 */

const SIGNS = { good: "✓", bad: "✕", warn: "!", plain: "i" };

/**
 * A link to a screen; `does` names it for tests.
 * @param {string} does
 * @param {Route} route
 * @param {Child} text
 * @param {Record<string, Prop>} [props]
 */
export const link = (does, route, text, props) => h("a", { href: hashOf(route), "data-do": does, ...props }, text);

/**
 * A whole line that leads to another screen.
 * @param {string} does
 * @param {Route} route
 * @param {string} title
 * @param {Child} [hint]
 */
export const way = (does, route, title, hint) =>
  link(does, route, h("span", {}, h("b", {}, h("bdi", {}, title)), hint && h("span", { class: "hint" }, hint)), { class: "way" });

/**
 * @param {Route} route
 * @param {string} text
 */
export const back = (route, text) => link("back", route, h("bdi", {}, text), { class: "back no-print" });

/**
 * What the board or a candidate wrote, in its own direction and with its lines.
 * @param {string} text
 * @param {string} [lang]
 */
export const quoted = (text, lang) => text !== "" && h("p", { class: "quoted", dir: "auto", lang }, text);

/**
 * The board's text in the page's language, or else in English, or else in any.
 * @param {string} language
 * @param {Record<string, string>} texts
 */
export function quotedIn(language, texts) {
  const lang = languageIn(language, texts);
  return quoted(texts[lang] ?? "", lang);
}

/**
 * The language in which one of `texts` is shown: the page's, else English, else any.
 * @param {string} language
 * @param {Record<string, string>} texts
 */
export const languageIn = (language, texts) => [language, "en", ...Object.keys(texts)].find((each) => texts[each]) ?? language;

/** @param {OutOf} marks */
export const outOf = ({ total, max }) => h("bdi", { dir: "ltr", class: "out-of" }, h("b", {}, marksOf(total)), ` / ${max}`);

/** @param {string} text */
export const code = (text) => h("bdi", { dir: "ltr", class: "code" }, text);

/**
 * Names with their values; those without a value are left out.
 * @param {[string, Child][]} rows
 */
export const facts = (rows) =>
  h("dl", { class: "facts" }, rows.map(([name, value]) => value ? h("div", {}, h("dt", {}, name), h("dd", {}, value)) : null));

/**
 * The one thing that a screen has to say.
 * @param {Tone} tone
 * @param {HTMLElement} title
 * @param {...Child} rest
 */
export const outcome = (tone, title, ...rest) => h("div", { class: "outcome", "data-tone": tone },
  h("div", { class: "outcome-head" }, h("span", { class: "seal", "aria-hidden": "true" }, SIGNS[tone]), title), rest);

/**
 * @param {Tone} tone
 * @param {string} text
 * @param {string} [sign]
 */
export const badge = (tone, text, sign = tone === "plain" ? "" : SIGNS[tone]) =>
  h("span", { class: "badge", "data-tone": tone }, sign && h("span", { "aria-hidden": "true" }, `${sign} `), text);

/**
 * What few need, behind its title.
 * @param {string} does
 * @param {string} title
 * @param {...Child} content
 */
export const folded = (does, title, ...content) =>
  h("details", { class: "folded" }, h("summary", { "data-do": does }, title), h("div", {}, content));

/**
 * A publication's stage and time.
 * @param {View} view
 * @param {Heading} heading
 * @param {string} [name] instead of the stage
 */
export const stageLine = ({ say, language }, { stage, live_at: at }, name) =>
  h("p", { class: "stage" }, h("b", {}, name ?? say(`stage.${stage}`)), h("span", { class: "hint" }, timeOf(at, language)));

/**
 * A publication's papers in the order of their numbers, each with the title of its key. A name such as "9v1" is only for staff.
 * @param {View} view
 * @param {string[]} papers
 */
export function keyTitles({ say }, papers) {
  const sorted = [...papers].sort((one, other) => one.localeCompare(other, "en", { numeric: true }));
  return new Map(sorted.map((paper, at) => [paper, say(papers.length > 1 ? "public.keyOf" : "public.key", { no: at + 1, count: papers.length })]));
}

/**
 * Marks by section.
 * @param {View} view
 * @param {MySection[]} sections
 * @param {(section: MySection) => string} titleOf
 */
export function sectionMarks({ say }, sections, titleOf) {
  const line = (/** @type {MySection} */ section) => {
    const bar = h("span", {});
    bar.style.width = `${Math.max(0, (100 * Number(section.marks.total)) / (Number(section.marks.max) || 1))}%`;
    return h("li", {}, h("bdi", {}, titleOf(section) || say("result.noSection")), outOf(section.marks), h("span", { class: "meter" }, bar),
      section.missed !== null && badge("bad", say("result.missed", { marks: section.missed })));
  };
  return h("ul", { class: "by-section" }, sections.map(line));
}

/** A place for what went wrong. `tell` names the field that is at fault, if one is, and moves there. */
export function complaint() {
  const element = h("p", { class: "error", id: "complaint", role: "alert", hidden: true });
  /** @type {HTMLElement | null | undefined} */
  let blamed;
  /**
   * @param {string} text
   * @param {HTMLElement | null} [field]
   */
  const tell = (text, field) => {
    setText(element, text);
    element.hidden = text === "";
    blamed?.removeAttribute("aria-invalid");
    blamed = field?.matches("[type=text], textarea") ? field : null;
    blamed?.setAttribute("aria-invalid", "true");
    field?.focus();
    if (text) element.scrollIntoView({ block: "nearest" });
  };
  return { element, tell };
}

/**
 * A listener that does one thing at a time, and tells what went wrong. A disabled control would lose the focus.
 * @param {View} view
 * @param {(text: string) => void} tell
 * @param {() => Promise<unknown>} act
 */
export function guarded(view, tell, act) {
  let isBusy = false;
  return async (/** @type {Event} */ event) => {
    event.preventDefault();
    if (isBusy) return;
    const target = /** @type {HTMLElement} */ (event.currentTarget);
    const control = target.querySelector("[type=submit]") ?? target;
    isBusy = true;
    control.setAttribute("aria-disabled", "true");
    tell("");
    await act().catch((error) => tell(view.explain(error)));
    control.removeAttribute("aria-disabled");
    isBusy = false;
  };
}

/**
 * A button that saves a file of the portal.
 * @param {View} view
 * @param {string} text
 * @param {string} name
 * @param {() => Promise<Blob>} ask
 */
export function download(view, text, name, ask) {
  const told = h("p", { class: "hint", role: "status" });
  // As text, phones would add ".txt" to the name.
  const save = async () => {
    saveAs({ name, blob: new Blob([await ask()], { type: "application/octet-stream" }) });
    setText(told, view.say("proof.saved", { name }));
  };
  return [button("download", text, guarded(view, (words) => setText(told, words), save)), told];
}

/**
 * A person's numbers, labelled as on their admit card. A roll number is shown only if it differs from the application number.
 * @param {import("./view.js").View["say"]} say
 * @param {import("./api.js").Person} person
 * @returns {[string, string][]}
 */
export const numbersOf = (say, { number, application, roll }) => [
  [say("candidateNumber"), String(number)], [say("person.application"), application], [say("person.roll"), roll === application ? "" : roll],
];
