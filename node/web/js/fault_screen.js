// The page when it cannot go on.
import { byId, h, show } from "./dom.js";

/** @param {string} text */
export function showMessage(text) {
  show(h("h1", {}, "Pariksha"), h("p", { class: "error", role: "alert" }, text));
}

/**
 * An error that nobody foresaw: said, never swallowed.
 * @param {import("./question/ask.js").Say} say
 * @param {any} error
 */
export function showFault(say, error) {
  console.error(error);
  showMessage(say("fault"));
  const reload = h("button", { type: "button", class: "main", click: () => location.reload() }, say("reload"));
  const detail = h("p", { class: "hint" }, say("faultDetail", { detail: error?.message ?? String(error) }));
  byId("main").append(reload, detail);
}
