// The two screens before the hall: signing in, and confirming the time at a node that was off.
import { Refusal, call, remember, session } from "./client.js";
import { explain, run, tell } from "./dialog.js";
import { h } from "./dom.js";
import { action, button, field } from "./parts.js";
import { clock, day, latinDigits, t } from "./texts.js";

/**
 * @param {Refusal | undefined} ended why the node signed the invigilator out
 * @returns {import("./hall.js").Screen}
 */
export function signInScreen(ended) {
  /** @type {unknown} */
  let failure;
  const isLimited = () => failure instanceof Refusal && failure.kind === "too-many";
  const onsubmit = (/** @type {SubmitEvent} */ event) => {
    event.preventDefault();
    const form = new FormData(/** @type {HTMLFormElement} */ (event.target));
    const [name, code] = [String(form.get("name")).trim(), latinDigits(String(form.get("code")))];
    run(() => call("../sign-in", { name, code }).then(({ token }) => remember({ token, name }), (error) => (failure = error)));
  };
  const render = () => [h("form.stack", { onsubmit },
    h("h1", {}, t("sign-in.title")),
    ended ? h("p.note", { role: "alert" }, explain(ended)) : h("p.quiet", {}, t("sign-in.hint")),
    field(t("sign-in.name"), { name: "name", maxlength: 60, value: session.name }, t("sign-in.name.hint")),
    // Twenty large digits do not fit a phone.
    field(t("sign-in.code"), { name: "code", inputmode: "numeric", class: isLimited() ? "" : "code" }, t("sign-in.code.hint")),
    h("p.bad", { role: "alert" }, Boolean(failure) && (isLimited() ? t("sign-in.too-many") : explain(failure))),
    h("button.primary", {}, t("sign-in")))];
  return { render };
}

/**
 * @param {string} node
 * @returns {import("./hall.js").Screen}
 */
export function clockScreen(node) {
  let [shown, ended] = [0, 0];
  const render = () => [h("div.stack", {},
    h("h1", {}, t("clock.title")),
    h("p", {}, t("clock.text")),
    shown > 0 && [
      h("p.code", {}, clock(shown), h("br"), day(shown)),
      ended > 0 && h("p.note", {}, t("clock.ended", { n: ended })),
      action(t("clock.yes"), () => call("clock", { shown }, { node }), "primary"),
      button(t("clock.no"), () => tell(t("clock.no"), t("clock.wrong"))),
    ])];
  async function refresh() {
    const effect = await call("clock", { shown, preview: true }, { node });
    [shown, ended] = [effect.now + effect.moved_ms, effect.ended];
  }
  return { render, refresh };
}
