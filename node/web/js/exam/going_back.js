// The browser's "Back" asks before it leaves an open exam. The exam has an entry of its own in the history, so that going back stays within
// the page, which can ask in the candidate's language. A reload is not asked about.
import { askBeforeLeaving } from "../device/tab.js";
import { byId } from "../dom.js";
import { confirmDialog } from "./confirm_dialog.js";
import { closeReading } from "./reading_screen.js";

/** @typedef {{say: import("../question/ask.js").Say, isSat: boolean, openSittings: () => void} & Parameters<typeof closeReading>[0]} Guarded */

/** @type {WeakRef<Guarded> | null} */
let guarded = null;
/** @type {HTMLDialogElement | null} */
let asking = null;

const isAsking = () => Boolean(asking?.isConnected && asking.open);

/**
 * Asks from now on, as long as this exam is sat.
 * @param {Guarded} room
 */
export function askBeforeGoingBack(room) {
  if (!room.isSat) return;
  if (!guarded) {
    // A link within the page leads to an entry without a state.
    addEventListener("popstate", ({ state }) => state && ask());
    // Whoever goes back once more instead of answering is asked by the browser.
    askBeforeLeaving(isAsking);
  }
  guarded = new WeakRef(room);
  if (history.state === "exam") return;
  history.replaceState("before-exam", "");
  history.pushState("exam", "");
}

function ask() {
  const room = guarded?.deref();
  if (!room?.isSat || isAsking() || closeReading(room)) return;
  const { element, open } = confirmDialog(room.say, { does: "quit", question: "quitSure", yes: "quitYes", no: "quitNo", main: "no" });
  asking = element;
  element.addEventListener("close", () => {
    element.remove();
    askBeforeGoingBack(room);
  });
  byId("main").append(element);
  open(room.say("quitHint"), () => room.openSittings());
}
