// Notices that something else has the screen or the keyboard during an exam. The invigilator sees it as a hint; the candidate sees nothing.

/** A shorter time is a slip of the hand, or a reload. */
const AWAY_MS = 3_000;

/** @type {WeakRef<import("./room.js").Room> | null} */
let watched = null;
/** @type {ReturnType<typeof setTimeout> | undefined} */
let timer;

/**
 * Watches from now on, as long as this exam is sat.
 * @param {import("./room.js").Room} room
 */
export function watchLeaving(room) {
  if (!watched) {
    addEventListener("focus", () => clearTimeout(timer));
    addEventListener("blur", () => {
      clearTimeout(timer);
      timer = setTimeout(tell, AWAY_MS);
    });
  }
  watched = new WeakRef(room);
}

function tell() {
  const room = watched?.deref();
  if (room?.isSat) room.attempt.heartbeat.pageLeft();
}
