// Signs in from a slip's link, whose fragment has the number and the code.
import { button, h } from "../../../../node/web/js/dom.js";
import { NAMES } from "../../../../node/web/js/words.js";
import { districts } from "./districts.js";
import { outcome } from "./pieces.js";
import { isRefused } from "./requests.js";
import { keep, keepLanguage, kept } from "./storage.js";

/**
 * @import {View} from "./view.js"
 * @import {Visit} from "./visit.js"
 */

/** Whether an exam server has refused the link's code. */
let wasRefused = false;

/**
 * Erases a link from the address, and gives its number and code to `visit`. Returns the link's language if the page has it.
 * @param {Visit} visit
 */
export function takeLink(visit) {
  const isLink = /[#&][ct]=/u.test(location.hash);
  // busy.html stores the link that it has erased.
  const fields = new URLSearchParams((isLink ? location.hash : kept("link") ?? "").slice(1));
  keep("link", null);
  if (isLink) history.replaceState(null, "", location.pathname);
  const [number, code, language] = [Number(fields.get("n")), fields.get("c") ?? "", fields.get("l") ?? ""];
  if (!Number.isInteger(number) || !/^\w+$/u.test(code)) return undefined;
  if (visit.isOver || visit.who?.number !== number || visit.who.code !== code) visit.signOut();
  visit.link = { number, code };
  wasRefused = fields.has("refused");
  if (!Object.hasOwn(NAMES, language)) return undefined;
  keepLanguage(language);
  return language;
}

/**
 * Signs in, or says that there are no marks yet. The portal cannot tell that from a wrong code, because it knows only people with marks.
 * @param {View} view
 * @param {{number: number, code: string}} who
 */
export async function followLink(view, who) {
  const { say, shell, visit } = view;
  try {
    await visit.signIn(who, await view.ask("me", { who }));
  } catch (error) {
    if (!isRefused(error, "sign-in")) throw error;
    const leave = () => {
      visit.signOut();
      shell.redraw();
    };
    const other = button("other", say("link.other"), leave);
    if (wasRefused) {
      return view.show(outcome("plain", h("h1", {}, say("link.refused")), h("p", {}, say("link.newCode")), h("p", {}, say("link.refusedAsk"))), other);
    }
    return view.show(
      outcome("plain", h("h1", {}, say("link.waiting")), h("p", {}, say("link.waitingWhy")),
        button("again", say("link.again"), shell.redraw, { class: "main" })),
      h("p", { class: "hint" }, say("link.newCode")), other, districts(view));
  }
  return shell.redraw();
}
