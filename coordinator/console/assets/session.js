// When the session ends while somebody is filling in a form, the page stays. A dialog covers it until the same person has signed in again.

/** When the dialog last opened or closed. Replies to older requests say nothing about the session. */
let changedAt = 0;

const dialog = () => document.querySelector("dialog");

/**
 * @param {number} askedAt When the request was sent that found the session ended.
 * @returns {boolean} Whether this page can ask. Those before the sign-in cannot.
 */
export function askToSignIn(askedAt) {
  const template = document.getElementById("session-ended");
  if (!(template instanceof HTMLTemplateElement)) return false;
  if (dialog()?.open || askedAt < changedAt) return true;
  if (!dialog()) document.body.append(template.content.cloneNode(true));
  dialog()?.addEventListener("cancel", (event) => event.preventDefault());
  // Chromium would move a reader's caret into the dialog before the focus, and Orca would then not name the dialog.
  getSelection()?.removeAllRanges();
  dialog()?.showModal();
  changedAt = Date.now();
  return true;
}

/**
 * Takes the dialog away, with the password in it.
 * @param {number} askedAt When the request was sent that found a session.
 */
export function noteSignedIn(askedAt) {
  const shown = dialog();
  if (!shown || askedAt < changedAt) return;
  shown.close();
  shown.remove();
  changedAt = Date.now();
  const message = document.getElementById("message");
  message?.replaceChildren(shown.dataset.done ?? "");
  message?.classList.add("pinned");
}
