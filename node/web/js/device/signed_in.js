// Who sits at this device, known at once and also where the disk takes nothing: IndexedDB answers later. A hint only: the session is
// what counts, and where the two differ the page is drawn anew.

/** The same as in first.js, which cannot import it. */
const TAKEN = "pariksha-signed-in";
const MOMENT = "pariksha-moment";

/** Whether somebody may be signed in, as first.js found it before the page was shown. */
export const isTaken = () => document.documentElement.classList.contains("taken");

/**
 * Notes that somebody signed in, or that nobody is.
 * @param {boolean} isSomebodyIn
 */
export function noteSignedIn(isSomebodyIn) {
  note(TAKEN, isSomebodyIn ? "1" : null);
}

/**
 * Notes what first.js says while the page is loaded anew.
 * @param {string} words
 */
export const noteMoment = (words) => note(MOMENT, words);

/**
 * @param {string} name
 * @param {string | null} value
 */
function note(name, value) {
  try {
    if (value === null) localStorage.removeItem(name);
    else localStorage.setItem(name, value);
  } catch {
    // Then first.js finds nothing out either, and the page waits for the session.
  }
}
