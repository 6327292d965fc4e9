// Sends forms without leaving the page, so that what was typed and chosen survives an error.
//
// In templates:
//   .result, data-result="ID"   where a form's preview goes. Any edit empties it, so people confirm only what they have seen.
//   data-when="NAME A B"        a fieldset that counts only while the field NAME has the value A or B.
//   name="step"                 several such fields are sent one after another, with a progress bar. The last goes with the field "last".
//   data-file="BASE64"          a link to these bytes, which stay in the browser. With data-gzip they are unpacked first.
//   data-attachment             a link to a file of the server. It has no `download` attribute, because Chromium cancels such a download
//                               where somebody has gone past its warning about the certificate, as on one PC.
//   data-marks="MARKS"          a count of questions with these marks. The form's `.units output` shows the sums.
//   data-fills="NAME"           a button that writes its value into the field NAME.
//   data-previews               a file field that sends its form as soon as a file is chosen. That must only show a preview.
//   data-keep                   a secret that is shown only once. Nothing takes it off the page.
//   data-print                  a button that prints. With "now", the page is printed as soon as the button arrives.
//   data-load="ADDRESS"         a part of the page that loads later.
//
// A form gets the events "beforeresult" and "result" around each new preview. Cancelling the second leaves the focus to the listener.
import { finishCards } from "./cards.js";
import { askToSignIn, noteSignedIn } from "./session.js";

const HEADERS = { "Pariksha-Console": "form" };
const MESSAGE = "message";

let hasTyped = false;

/** Whether loading the page again would lose something that was typed, chosen or shown only once. */
export const hasUnsavedWork = () => hasTyped || document.querySelector("[data-keep]") !== null;

/**
 * @param {string} address
 * @param {FormData} body
 */
export const post = (address, body) => fetch(address, { method: "POST", headers: HEADERS, body });

/** Shows what came of the form that led to this page. */
export function showMessage() {
  document.getElementById(MESSAGE)?.append(sessionStorage.getItem(MESSAGE) ?? "");
  sessionStorage.removeItem(MESSAGE);
}

export function enhanceForms() {
  Array.from(document.forms).forEach(showWhatApplies);
  document.addEventListener("input", ({ target }) => {
    const form = target instanceof Element ? target.closest("form") : null;
    if (!form) return;
    hasTyped ||= form.method === "post";
    showWhatApplies(form);
    sumUnits(form);
    if (target instanceof Element && target.closest(".result")) return;
    if (!resultOf(form).querySelector("[data-keep]")) resultOf(form).replaceChildren();
    form.toggleAttribute("data-edited", true);
  });
  document.addEventListener("change", ({ target }) => {
    if (target instanceof HTMLInputElement && target.matches("[data-previews]") && target.value) target.form?.requestSubmit();
  });
  document.addEventListener("click", ({ target }) => {
    if (target instanceof Element && target.matches("[data-print]")) print();
    if (target instanceof HTMLButtonElement && target.dataset.fills) fill(target.form?.elements.namedItem(target.dataset.fills), target.value);
    // Otherwise choosing the mended file under the same name would count as no change.
    if (target instanceof HTMLInputElement && target.type === "file") target.value = "";
  });
  document.addEventListener("submit", async (event) => {
    const form = event.target;
    if (!(form instanceof HTMLFormElement) || form.method !== "post") return;
    event.preventDefault();
    if (form.hasAttribute("aria-busy")) return;
    form.setAttribute("aria-busy", "true");
    const isLeaving = await submit(form, event.submitter).catch(async () => showError(form, [await failure(form)]));
    if (!isLeaving) form.removeAttribute("aria-busy");
  });
}

/**
 * Changes a field as typing would, so that a preview of the old value goes away.
 * @param {unknown} field
 * @param {string} value
 */
function fill(field, value) {
  if (!(field instanceof HTMLInputElement)) return;
  field.value = value;
  field.dispatchEvent(new Event("input", { bubbles: true }));
  field.focus();
}

/** @param {Element} place */
export async function loadPart(place) {
  try {
    const response = await fetch(place.getAttribute("data-load") ?? "", { headers: HEADERS });
    place.replaceChildren(...parse(await response.text()));
  } catch {
    place.replaceChildren(await failure(place));
  }
  place.removeAttribute("data-load");
}

/**
 * @param {HTMLFormElement} form
 * @param {HTMLElement | null} button
 * @returns {Promise<boolean>} Whether another page is being opened.
 */
async function submit(form, button) {
  form.removeAttribute("data-edited");
  document.querySelector("#message.pinned")?.replaceChildren();
  const askedAt = Date.now();
  const response = await send(form, new FormData(form, button));
  const [to, text] = [response.headers.get("Pariksha-Location"), await response.text()];
  if (to === "/sign-in" && form.getAttribute("action") !== "/sign-out" && askToSignIn(askedAt)) return false;
  if (to !== null && form.matches("dialog form")) {
    noteSignedIn(Date.now());
    return false;
  }
  if (to !== null) {
    sessionStorage.setItem(MESSAGE, to === "/sign-in" ? "" : button?.dataset.done ?? text);
    location.assign(to || location.pathname + location.search);
    return true;
  }
  if (!response.ok) return showError(form, parse(text));
  const result = resultOf(form);
  form.dispatchEvent(new Event("beforeresult"));
  result.replaceChildren(...parse(text));
  // The preview is of what the form said a moment ago.
  if (form.hasAttribute("data-edited") && result.querySelector("[name=confirmed], [name=step], [name=decide], [name=partial]")) result.replaceChildren();
  showWhatApplies(form);
  sumUnits(form);
  if (!form.dispatchEvent(new Event("result", { cancelable: true }))) return false;
  result.tabIndex = -1;
  (/** @type {HTMLElement | null} */ (result.querySelector("[autofocus]")) ?? result).focus();
  // Beside a long form, the result begins far above the form's button.
  if (form.matches(".rules") && result.getBoundingClientRect().top < 0) result.scrollIntoView({ block: "start" });
  await finishCards(result);
  if (result.querySelector("[data-print=now]")) await Promise.allSettled(Array.from(result.querySelectorAll("img"), (image) => image.decode())).then(() => print());
  return false;
}

/**
 * Gives the response to the last step, or to the first that failed. Steps are idempotent, so a retry begins with the first again.
 * @param {HTMLFormElement} form
 * @param {FormData} fields
 */
async function send(form, fields) {
  const steps = fields.getAll("step");
  const warn = (/** @type {Event} */ event) => event.preventDefault();
  form.querySelector(".progress")?.removeAttribute("hidden");
  // An edit there would take this form away while it is being sent.
  const source = steps.length > 0 ? document.querySelector("form[data-result]") : null;
  source?.setAttribute("inert", "");
  if (source) addEventListener("beforeunload", warn);
  try {
    for (let sent = 1; ; sent += 1) {
      if (steps.length > 0) fields.set("step", steps[sent - 1]);
      if (sent === steps.length) fields.set("last", "true");
      const response = await post(form.getAttribute("action") ?? location.pathname, fields);
      if (!response.ok || sent >= steps.length || response.headers.get("Pariksha-Location") === "/sign-in") return response;
      await response.text();
      form.querySelector("progress")?.setAttribute("value", String(sent / steps.length));
    }
  } finally {
    source?.removeAttribute("inert");
    removeEventListener("beforeunload", warn);
  }
}

/**
 * The server has escaped all that people wrote, and a parsed document runs no script.
 * @param {string} html
 */
function parse(html) {
  const { body } = new DOMParser().parseFromString(html, "text/html");
  body.querySelectorAll("[data-file]").forEach(linkFile);
  return [...body.childNodes];
}

/** @param {Element} link */
async function linkFile(link) {
  const text = atob(link.getAttribute("data-file") ?? "");
  link.removeAttribute("data-file");
  let file = new Blob([new Uint8Array(text.length).map((_, at) => text.charCodeAt(at))]);
  if (link.hasAttribute("data-gzip")) file = await new Response(file.stream().pipeThrough(new DecompressionStream("gzip"))).blob();
  // Without a byte order mark, Excel does not read CSV as UTF-8.
  const mark = link.getAttribute("download")?.endsWith(".csv") ? "\uFEFF" : "";
  const address = URL.createObjectURL(new Blob([mark, file], { type: "application/octet-stream" }));
  link.setAttribute("href", link.hasAttribute("download") ? address : link.getAttribute("href") + address);
}

/**
 * Keeps the rest of the result, which may hold the field that was wrong.
 * @param {HTMLFormElement} form
 * @param {Node[]} nodes
 */
function showError(form, nodes) {
  const result = resultOf(form);
  result.querySelector(":scope > [role=alert]")?.remove();
  result.prepend(...nodes);
  result.firstElementChild?.scrollIntoView({ block: "nearest" });
  return false;
}

/**
 * Says why a request got no answer. A browser refuses to send a file that was saved again after it was chosen.
 * @param {Element} place
 */
async function failure(place) {
  const files = [...place.querySelectorAll("input")].filter((input) => input.name).flatMap((input) => [...input.files ?? []]);
  const isChanged = await Promise.all(files.map((file) => file.slice(0, 1).arrayBuffer())).then(() => false, () => true);
  const note = Object.assign(document.createElement("p"), { className: "note bad" });
  note.setAttribute("role", "alert");
  note.append(document.body.dataset[isChanged ? "fileChanged" : "noAnswer"] ?? "");
  return note;
}

/** @param {HTMLFormElement} form */
function resultOf(form) {
  const found = document.getElementById(form.dataset.result ?? "") ?? form.querySelector(".result");
  return found instanceof HTMLElement ? found : form.appendChild(Object.assign(document.createElement("div"), { className: "result" }));
}

/** @param {HTMLFormElement} form */
function showWhatApplies(form) {
  for (const fieldset of form.querySelectorAll("fieldset")) {
    const [name, ...values] = fieldset.dataset.when?.split(" ") ?? [];
    if (name) fieldset.hidden = fieldset.disabled = !new FormData(form).getAll(name).some((value) => values.includes(String(value)));
  }
}

/** @param {HTMLFormElement} form */
function sumUnits(form) {
  let [questions, marks] = [0, 0];
  for (const { value, dataset } of form.querySelectorAll("input")) {
    if (!dataset.marks) continue;
    questions += Number(value);
    marks += Number(value) * Number(dataset.marks);
  }
  form.querySelector(".units output")?.replaceChildren(questions > 0 ? `${questions} · ${Number(marks.toFixed(2))}` : "");
}
