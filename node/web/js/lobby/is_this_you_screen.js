// Is it really this candidate? Asked after signing in, and of whoever opens the page again, before anything of an exam is shown.
import { button, h, show } from "../dom.js";
import { showPhoto } from "./photo.js";

/** @typedef {import("./visit.js").Visit} Visit */

/**
 * What the registration tells of a candidate: the key of the word for it, and what it is. Pure.
 * @param {import("./rules.js").Candidate} candidate
 */
export function factsOf(candidate) {
  /** @type {[string, string | number | undefined][]} */
  const facts = [
    ["fullName", candidate.name], ["roll", candidate.roll], ["candidateNumber", candidate.id], ["centre", candidate.centre],
  ];
  return facts.filter(([, value]) => value !== undefined && value !== null && value !== "");
}

/**
 * Shows who signed in.
 * @param {Visit} visit
 * @param {boolean} isRunning whether their exam goes on meanwhile
 */
export function showConfirm(visit, isRunning) {
  const { say } = visit;
  const { candidate, confirmed } = visit.session;
  const photo = h("div", { class: "photo-place" });
  showPhoto(visit, photo);
  // That another candidate comes up than who typed number and code is for the invigilator to know. Who pressed it by mistake must come back.
  const notMe = () => visit.signedOut(confirmed ? (isRunning ? "runsOn" : "") : "notMeNotice");
  const confirm = button("confirm", say("thisIsMe"), () => visit.confirm(), { class: "main" });
  const line = (/** @type {[string, unknown]} */ [key, value]) => [h("dt", {}, say(key)), h("dd", {}, String(value))];
  show(
    h("h1", {}, say("isThisYou")),
    h("div", { class: "card who" }, photo, h("dl", {}, factsOf(candidate).map(line))),
    isRunning ? h("p", { class: "notice" }, say("confirmRunning")) : h("p", {}, say("confirmHint")),
    h("div", { class: "row" }, confirm, button("not-me", say("notMe"), notMe)),
  );
  return {};
}
