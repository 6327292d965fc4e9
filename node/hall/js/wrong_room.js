// Says where somebody belongs whom a search or a scan has not found in this room.
import { call } from "./client.js";
import { h, redraw } from "./dom.js";
import { now } from "./hall.js";
import { clock, day, latinDigits, t } from "./texts.js";

/** @typedef {{ digits: number, opens: number, venue: string, room: string, seat: string, is_this_room: boolean }} Place */

/** The node is asked once the typing pauses for so long. */
const PAUSE_MS = 250;
/** Another room may move the person meanwhile. */
const FRESH_MS = 10_000;

/** The last question. Its places are null until the node has answered. */
let asked = { typed: "", at: 0, places: /** @type {Place[] | null} */ (null) };

/** @param {string} typed */
function ask(typed) {
  const mine = (asked = { typed, at: Date.now(), places: asked.typed === typed ? asked.places : null });
  setTimeout(async () => {
    if (asked !== mine) return;
    mine.places = (await call(`places?typed=${encodeURIComponent(typed)}`).catch(() => null)) ?? [];
    redraw();
  }, PAUSE_MS);
}

/** @param {string} text a number or a name */
export function wrongRoom(text) {
  const typed = latinDigits(text).trim().replace(/\s+/gu, " ");
  if (typed !== asked.typed || Date.now() - asked.at > FRESH_MS) ask(typed);
  const { places } = asked;
  if (!places?.length) return h("p.note", { role: "status" }, t(places ? "elsewhere.unknown" : "loading"));
  const hasNamesakes = places.some(({ digits }) => digits !== places[0].digits);
  const line = (/** @type {Place} */ { digits, opens, venue, room, seat, is_this_room: isHere }) => h("p", {},
    h("b", {}, [venue, isHere ? t("elsewhere.this-room") : room && `${t("room")}: ${room}`, seat && `${t("seat")}: ${seat}`].filter(Boolean).join(" · ") || t("elsewhere.no-room")),
    h("br"), day(opens) === day(now()) ? t("elsewhere.today", { time: clock(opens) }) : `${day(opens)}, ${clock(opens)}`,
    hasNamesakes && ` · ${t("number")}: …${String(digits).padStart(4, "0")}`);
  return h("div.note.stack", { role: "status" }, h("p", {}, t("elsewhere.title")), places.map(line));
}
