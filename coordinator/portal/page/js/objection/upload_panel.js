// The part of a slip that tells how far its file has come, with the ways to stop and to go on.
import { announce, button, h, refill, setText } from "../../../../../node/web/js/dom.js";
import { contact } from "../contact.js";
import { complaint, outcome } from "../pieces.js";
import { evidenceOf } from "./evidence.js";
import { prepareUpload, uploadOf } from "./upload.js";

/**
 * @import {PromisedFile} from "../api.js"
 * @import {View} from "../view.js"
 * @import {Upload} from "./upload.js"
 */

/**
 * Starts the upload, unless the candidate has stopped it. It waits until now so that the slip has had the line to itself.
 * @param {View} view
 * @param {string} exam
 * @param {PromisedFile} promised
 * @param {() => void} arrived
 */
export function uploadPanel(view, exam, promised, arrived) {
  const box = h("div", { class: "no-print", "data-upload": "missing" });
  const [bar, count] = [h("progress", { max: promised.bytes, "aria-label": view.say("upload.sending") }), h("p", { class: "hint" })];
  const follow = (/** @type {Upload} */ upload) => {
    const draw = () => {
      bar.value = upload.received;
      setText(count, view.say("upload.count", { sent: `${Math.ceil(upload.received / 1024)} KB`, size: `${Math.ceil(promised.bytes / 1024)} KB` }));
      if (box.dataset.upload === upload.state) return;
      box.dataset.upload = upload.state;
      refill(box, stateOf(view, upload, [bar, count]));
      announce(box.querySelector("h2")?.textContent ?? "");
      if (upload.state === "done") arrived();
    };
    if (upload.state === "ready") upload.start();
    upload.addEventListener("change", draw, { signal: view.signal });
    draw();
  };
  const upload = uploadOf(view.visit, exam, promised.blake3);
  if (upload) follow(upload);
  else box.append(askForFile(view, promised, (file) => follow(prepareUpload(view.visit, exam, file))));
  return box;
}

/**
 * @param {View} view
 * @param {Upload} upload
 * @param {HTMLElement[]} progress
 */
function stateOf(view, upload, progress) {
  const { say } = view;
  if (upload.state === "done") return outcome("good", h("h2", {}, say("upload.done")));
  if (upload.state === "stopped") {
    return outcome("warn", h("h2", {}, say("object.fileMissing")), upload.error !== null && h("p", {}, view.explain(upload.error)),
      h("p", {}, say("upload.stands")), button("upload-start", say("upload.start"), () => upload.start()), contact(view));
  }
  const isOffline = upload.state === "offline";
  return outcome(isOffline ? "warn" : "plain", h("h2", {}, say(isOffline ? "upload.offline" : "upload.sending")), progress,
    h("p", {}, say("upload.keepOpen")), button("upload-stop", say("upload.stop"), () => upload.stop()));
}

/**
 * The tab that had the file is gone. The same browser shrinks the same photo to the same bytes, so it can be chosen again.
 * @param {View} view
 * @param {PromisedFile} promised
 * @param {(file: import("./evidence.js").Attached) => void} take
 */
function askForFile(view, promised, take) {
  const { say } = view;
  const { element, tell } = complaint();
  const change = () => {
    const [chosen] = input.files ?? [];
    if (!chosen) return;
    view.awaits(evidenceOf(chosen))
      .then((file) => (file.blake3 === promised.blake3 ? take(file) : tell(say("upload.otherFile"))), (error) => tell(view.explain(error)))
      .finally(() => (input.value = ""));
  };
  const input = h("input", { type: "file", accept: "application/pdf,image/*", hidden: true, change });
  element.id = "upload-complaint";
  return outcome("warn", h("h2", {}, say("object.fileMissing")), h("p", {}, say("upload.stands")), element, input,
    button("attach", say("upload.choose"), () => input.click()), contact(view));
}
