// The part of the form that takes one file. Only the last file that was chosen is kept over a reload: a tab has room for one.
import { button, h, refill, setText } from "../../../../../node/web/js/dom.js";
import { keep, kept } from "../storage.js";
import { evidenceOf } from "./evidence.js";

/**
 * @import {Say} from "../../../../../node/web/js/question/ask.js"
 * @import {MyObjection} from "../api.js"
 * @import {View} from "../view.js"
 * @import {Attached} from "./evidence.js"
 * @import {Draft} from "./rules.js"
 */

/**
 * @param {Say} say
 * @param {boolean} isPdf
 * @param {number} bytes
 */
export const fileWords = (say, isPdf, bytes) => say(isPdf ? "form.pdf" : "form.photo", { size: `${Math.ceil(bytes / 1024)} KB` });

export const forgetFile = () => keep("file", null);

/**
 * @param {View} view
 * @param {{name: string, draft: Draft, held: MyObjection["evidence" | "awaited"], changed: () => void}} form `name` is the draft's
 */
export function evidenceField(view, { name, draft, held, changed }) {
  const { say } = view;
  const before = draft.evidence === "file" ? kept("file") : null;
  /** @type {Attached | null} */
  let attached = before?.draft === name && before.blake3 ? before : null;
  /** @type {Promise<unknown>} */
  let reading = Promise.resolve();
  const told = h("p", { class: "error", role: "alert", hidden: true });
  const tell = (/** @type {string} */ text) => {
    setText(told, text);
    told.hidden = text === "";
  };
  const box = h("div", {});

  /** @param {Attached | null} file */
  function take(file) {
    attached = file;
    draft.evidence = file ? "file" : "none";
    keep("file", file && { ...file, draft: name });
    changed();
    tell("");
    refill(box, shown());
  }

  function choose() {
    const [file] = input.files ?? [];
    if (file) reading = view.awaits(evidenceOf(file)).then(take, (error) => tell(view.explain(error))).finally(() => (input.value = ""));
  }
  const input = h("input", { type: "file", accept: "application/pdf,image/*", hidden: true, change: choose });

  function shown() {
    const file = attached ? { isPdf: attached.type === "application/pdf", bytes: attached.bytes }
      : draft.evidence === "keep" && held ? { isPdf: held.kind === "pdf", bytes: held.bytes } : null;
    if (!file) return button("attach", say("form.attach"), () => input.click());
    return h("div", { class: "attached" },
      attached && !file.isPdf && h("img", { src: `data:${attached.type};base64,${attached.base64}`, alt: "" }),
      h("p", {}, attached && [h("bdi", {}, attached.name), h("br")], fileWords(say, file.isPdf, file.bytes)),
      button("detach", say("form.detach"), () => take(null)));
  }

  const isLost = draft.evidence === "file" && !attached;
  if (isLost) tell(say("form.fileLost"));
  if (isLost || (draft.evidence === "keep" && !held)) draft.evidence = held ? "keep" : "none";
  box.append(shown());
  return {
    element: h("fieldset", { class: "field" },
      h("legend", {}, say("form.evidence")), h("p", { class: "hint" }, say("form.evidenceHint")), input, box, told),
    /** The new file, if there is one, once a photo that is being shrunk is ready. */
    file: () => reading.then(() => attached),
  };
}
