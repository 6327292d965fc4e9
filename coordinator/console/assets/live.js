// Keeps the elements with `data-live` current. The server holds each request until it has new numbers, about 1.5 seconds.
// Elements with `data-renew` cost too much for that. They are fetched again only when a request has been decided.
import { hasUnsavedWork, loadPart } from "./forms.js";
import { askToSignIn, noteSignedIn } from "./session.js";

/** After this long without an answer, the page says that its numbers are old. */
const STALE_AFTER_MS = 10_000;
const RETRY_MS = 1_000;

export async function stayLive() {
  const hasLiveContent = document.querySelector("#page [data-live]") !== null;
  const address = hasLiveContent ? location.pathname + location.search : "/layout";
  let [tag, heard] = ["", Date.now()];
  const showAge = () => document.body.classList.toggle("stale", Date.now() - heard > STALE_AFTER_MS);
  setInterval(showAge, RETRY_MS);
  for (;;) {
    // Hidden tabs would use up the browser's six connections.
    const wasHidden = document.hidden;
    if (wasHidden) await new Promise((resolve) => document.addEventListener("visibilitychange", resolve, { once: true }));
    try {
      const headers = { "Pariksha-Console": wasHidden ? "resume" : "live", "If-None-Match": tag };
      const askedAt = Date.now();
      const response = await fetch(address, { headers, signal: AbortSignal.timeout(STALE_AFTER_MS) });
      // The session has ended, or the person's roles have changed. A form that is under way decides by itself where to go.
      if (response.headers.has("Pariksha-Location") || response.status === 403) {
        if (!document.querySelector("form[aria-busy]")) {
          if (!hasUnsavedWork() && !document.querySelector("dialog, #message.pinned")) return location.reload();
          if (response.status !== 403) askToSignIn(askedAt);
        }
        throw new Error("refused");
      }
      if (response.ok || response.status === 304) {
        // Today goes on after an idle time, but all else needs a new sign-in.
        const isIdle = response.headers.has("Pariksha-Idle");
        document.body.classList.toggle("idle", isIdle);
        if (!isIdle) noteSignedIn(askedAt);
      }
      if (response.ok) update(await response.text(), hasLiveContent);
      else if (response.status !== 304) throw new Error(`status ${response.status}`);
      [tag, heard] = [response.headers.get("ETag") ?? tag, Date.now()];
      showAge();
    } catch {
      await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
    }
  }
}

/**
 * @param {string} html
 * @param {boolean} isSamePage
 */
function update(html, isSamePage) {
  const fresh = new DOMParser().parseFromString(html, "text/html");
  const outcome = document.getElementById("outcome");
  if (outcome && [...document.querySelectorAll("[data-own]")].some(({ id }) => !fresh.getElementById(id))) {
    outcome.dataset.load = "/requests/outcome";
    loadPart(outcome);
  }
  if ([...document.querySelectorAll("#notes .request")].some(({ id }) => !fresh.getElementById(id))) renew();
  if (isSamePage) document.title = fresh.title;
  // A part that has just come to rest has lost its mark, and still needs its last content.
  const ended = [...document.querySelectorAll("[data-live]")].flatMap(({ id }) => fresh.getElementById(id) ?? []);
  patchAll(new Set([...fresh.querySelectorAll("[data-live]"), ...ended]));
}

/** If this fails, the parts stay as they are until the page is loaded again. */
async function renew() {
  if (!document.querySelector("[data-renew]")) return;
  const html = await fetch(location.href, { headers: { "Pariksha-Console": "resume" } }).then((response) => response.text()).catch(() => "");
  patchAll(new DOMParser().parseFromString(html, "text/html").querySelectorAll("[data-renew]"));
}

/** @param {Iterable<Element>} parts */
function patchAll(parts) {
  for (const part of parts) {
    const shown = document.getElementById(part.id);
    if (shown) patch(shown, part);
  }
}

/**
 * Changes only what differs, so that focus and selection stay. An element with another id is another thing, and is replaced: a button
 * must not change its meaning while it has the focus.
 * @param {ChildNode} shown
 * @param {ChildNode} fresh
 */
function patch(shown, fresh) {
  if (shown.isEqualNode(fresh)) return;
  if (!(shown instanceof Element && fresh instanceof Element) || shown.tagName !== fresh.tagName || shown.id !== fresh.id) {
    shown.replaceWith(fresh);
    return;
  }
  if (shown.hasAttribute("aria-busy")) return;
  // A stage never folds away while somebody may be reading it.
  if (shown.matches(".stage[open]")) fresh.setAttribute("open", "");
  shown.getAttributeNames().filter((name) => !fresh.hasAttribute(name)).forEach((name) => shown.removeAttribute(name));
  for (const { name, value } of fresh.attributes) shown.setAttribute(name, value);
  const before = [...shown.childNodes].filter((child) => !(child instanceof Element && child.matches(".result")));
  const after = [...fresh.childNodes];
  after.forEach((child, index) => (index < before.length ? patch(before[index], child) : shown.append(child)));
  before.slice(after.length).forEach((child) => child.remove());
}
