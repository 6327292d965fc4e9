// The system check: what this device can do, in lines that say what to do about it. May be repeated at any time.
import { announce, button, h, show } from "../dom.js";
import { serverLinks } from "../lobby/servers_note.js";
import { measure } from "./check_measure.js";
import { findings, resultOf } from "./check_rules.js";
import { typingCheck } from "./check_typing.js";

/**
 * @typedef {import("../app.js").App} App
 * @typedef {import("./check_rules.js").Finding} Finding
 */

/** Each state's sign and the key of its word: a state is never told by colour alone. */
const STATES = { ok: ["✓", "stateOk"], note: ["i", "stateNote"], problem: ["!", "stateProblem"] };
/** Letters with joints and signs above and below. */
const SAMPLE = "परीक्षा · क्षेत्र · ज्ञान · विद्यार्थी · ₹";

/**
 * Shows the check and begins it.
 * @param {App} app
 */
export function showCheck(app) {
  const { say } = app;
  let isGone = false;
  const result = h("p", { class: "result" }, say("checking"));
  const list = h("ul", { class: "findings" });
  const draw = (/** @type {Finding[]} */ found) => {
    const { text, state, values } = resultOf(found);
    result.dataset.result = state;
    result.replaceChildren(...signed(say, state), say(text, values));
    announce(say(text, values));
    list.replaceChildren(...found.map((finding) => line(say, finding)));
  };
  const run = async () => {
    if (again.getAttribute("aria-disabled") === "true") return;
    again.setAttribute("aria-disabled", "true");
    delete result.dataset.result;
    result.replaceChildren(say("checking"));
    announce(say("checking"));
    const found = findings(await measure(app));
    again.setAttribute("aria-disabled", "false");
    if (!isGone) draw(found);
  };
  const again = button("check-again", say("checkAgain"), () => run(), { class: "main" });
  show(
    h("h1", {}, say("checkTitle")), h("p", {}, say("checkHint")), result, list, typingCheck(app),
    h("div", { class: "row" }, again, button("practice", say("practiceTitle"), () => app.openPractice()),
      button("back", say(app.visit ? "toExams" : "toSignIn"), () => app.goBack())),
  );
  run();
  return {
    isAside: true,
    leave: () => {
      isGone = true;
    },
  };
}

/**
 * A state's sign, and its word for who does not see it.
 * @param {App["say"]} say
 * @param {Finding["state"]} state
 */
const signed = (say, state) => {
  const [sign, word] = STATES[state];
  return [h("span", { class: "mark", "data-finding": state, "aria-hidden": "true" }, sign), h("span", { class: "unseen" }, `${say(word)}: `)];
};

/**
 * @param {App["say"]} say
 * @param {Finding} finding
 */
function line(say, { name, state, text, values, addresses = [] }) {
  return h("li", { "data-check": name, "data-judged": state },
    ...signed(say, state),
    h("span", {}, h("b", {}, say(name)), h("br"), say(text, values), serverLinks(say, addresses),
      name === "checkLetters" && h("span", { class: "sample", lang: "mr" }, SAMPLE)));
}
