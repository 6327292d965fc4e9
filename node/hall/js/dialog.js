// The page's one dialog: it says what an action will do, and then what it did.
import { Refusal } from "./client.js";
import { h, patch, redraw } from "./dom.js";
import { t } from "./texts.js";

/**
 * @typedef {import("./dom.js").Child} Child
 * @typedef {{ title: string, body: Child[], confirm?: string, dismiss?: string, act?: (form: FormData) => Promise<unknown>, buttons?: Child[] }} Content
 */

const dialog = /** @type {HTMLDialogElement} */ (document.querySelector("dialog"));
/** @type {() => Content} */
let content;
/** Why the dialog's last action failed. @type {Refusal | undefined} */
let error;
let [opened, isBusy] = [0, false];

export const close = () => dialog.close();

/** `describe` is called for every redraw. @param {() => Content} describe */
export function show(describe) {
  close();
  [content, error, opened] = [describe, undefined, opened + 1];
  draw();
  dialog.showModal();
}

/**
 * @param {string} title
 * @param {string[]} lines
 */
export const tell = (title, ...lines) => show(() => ({ title, body: lines.map((line) => h("p", {}, line)) }));

/** @param {unknown} failure */
export function explain(failure) {
  if (!(failure instanceof Refusal)) throw failure;
  return t(`error.${failure.kind}`, { detail: failure.message });
}

/** Does one thing at a time, so that a double tap counts once, and says why it failed. @param {() => Promise<unknown>} action */
export async function run(action) {
  if (isBusy) return;
  [isBusy, error] = [true, undefined];
  document.body.classList.add("busy");
  try {
    await action();
  } catch (failure) {
    if (dialog.open && failure instanceof Refusal) error = failure;
    else tell(t("not-done"), explain(failure));
  } finally {
    isBusy = false;
    document.body.classList.remove("busy");
    redraw();
    dispatchEvent(new Event("acted"));
  }
}

function draw() {
  const { title, body, confirm, dismiss, act, buttons = [] } = content();
  const own = opened;
  /** @param {SubmitEvent} event */
  const onsubmit = (event) => {
    event.preventDefault();
    const form = new FormData(/** @type {HTMLFormElement} */ (event.target));
    if (act && confirm) run(() => act(form).then(() => own === opened && close()));
  };
  patch(dialog.children[0], h("form", { "data-key": own, onsubmit },
    h("h2", { id: "dialog-title", tabindex: -1, autofocus: true }, title),
    h("div.stack", {}, body),
    h("div.foot", {}, h("p.bad", { role: "alert" }, error && explain(error)),
      h("div.actions", {}, confirm && h("button.primary", {}, confirm),
        h("button", { type: "button", onclick: close }, dismiss ?? t(act ? "cancel" : "close")), buttons))));
}

addEventListener("redraw", () => dialog.open && draw());
addEventListener("beforeprint", () => document.body.classList.toggle("with-dialog", dialog.open));
