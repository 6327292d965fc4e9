// A browser has one person's sessions at a time. Every sign-in and sign-out is noted in `localStorage`, and ends the earlier sessions of
// everybody else. That reaches all tabs at this address, and on one PC both the exam page and the page of marks.
import { toHex } from "../hex.js";

const LAST = "pariksha-last-sign-in";

/**
 * `person` is the same for the same number and code, and reveals neither. It is null for a sign-out. `at` orders the notes, because a
 * power cut can lose the last one and leave its session.
 * @typedef {{person: string | null, at: number}} SignInNote
 */

/** @returns {SignInNote | null} */
function lastNote() {
  try {
    return JSON.parse(localStorage.getItem(LAST) ?? "null");
  } catch {
    return null;
  }
}

/** @param {string | null} person */
function writeNote(person) {
  const note = { person, at: Math.max(Date.now(), (lastNote()?.at ?? 0) + 1) };
  try {
    localStorage.setItem(LAST, JSON.stringify(note));
  } catch {
    // A browser that stores nothing keeps no session beyond its page either.
  }
  return note;
}

/**
 * The `person` of a sign-in's note.
 * @param {number} number
 * @param {string} code
 */
export async function personOf(number, code) {
  const hash = await crypto.subtle.digest("SHA-256", new TextEncoder().encode(`${number} ${code}`));
  return toHex(new Uint8Array(hash, 0, 4));
}

/**
 * Ends the sessions of everybody else. The new session must keep the note that this returns.
 * @param {number} number
 * @param {string} code
 * @returns {Promise<SignInNote>}
 */
export const noteSignIn = async (number, code) => writeNote(await personOf(number, code));

/** Ends every session. */
export const noteSignOut = () => void writeNote(null);

/**
 * Whether somebody has signed out, or another person has signed in, since a session began.
 * @param {{signIn?: SignInNote}} session
 */
export function isEnded({ signIn }) {
  const last = lastNote();
  return last !== null && last.person !== signIn?.person && last.at >= (signIn?.at ?? 0);
}

/**
 * Calls `check` when another tab may have signed in or out, and when the browser's Back brings this page back as it was.
 * @param {() => void} check
 */
export function watchSignIns(check) {
  addEventListener("storage", ({ key }) => key === LAST && check());
  addEventListener("pageshow", check);
}
