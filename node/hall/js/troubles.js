// What needs a person, the most urgent first: who cannot write just now, then who may lose something.
import { addressOf } from "./client.js";
import { hall, isOpen, isUnreached, now, pathOf, roomExams, rowOf, rows } from "./hall.js";
import { adviceOf, examName, lookOf, stateOf, whichExam } from "./parts.js";
import { clock, t } from "./texts.js";

/** @typedef {{ title: string, exam?: string, what: string, advice: string, tone: string, href?: string, row?: string, seats: import("./hall.js").Seat[] }} Trouble */

/** So many silent computers, if they are most of a row or of the hall, have one cause. */
const TOGETHER_MIN = 3;

/** @returns {Trouble[]} */
export function troubles() {
  const groups = silentGroups();
  const grouped = new Set(groups.flatMap(({ seats }) => seats));
  const looks = hall.seats.map(lookOf);
  const of = (/** @type {string} */ look, tone = "warn") => hall.seats.filter((seat, index) => looks[index] === look && !grouped.has(seat)).map((seat) => (
    { title: seat.name, exam: whichExam(seat), what: stateOf(seat), advice: adviceOf(seat), tone, href: `#candidate/${pathOf(seat)}`, seats: [seat] }));
  return [...roomExams().flatMap(ofPaper), ...of("asks", "bad"), ...of("no-lock", "bad"), ...groups, ...of("silent", "bad"), ...of("closing", "bad"), ...of("unreceived"),
    ...of("unsent"), ...ofServers(), ...of("signing-in"), ...of("unlocked"), ...of("shared-stick"), ...of("shared-computer"),
    ...of("unchecked"), ...of("not-begun")];
}

/** @returns {Trouble[]} */
function silentGroups() {
  const group = (/** @type {string} */ row) => {
    const open = hall.seats.filter((seat) => isOpen(seat) && (!row || rowOf(seat) === row));
    const seats = open.filter((seat) => seat.state === "silent");
    if (seats.length < TOGETHER_MIN || seats.length * 2 <= open.length) return [];
    const title = t(row ? "row" : "whole-hall", { row });
    const what = t("group.what", { n: seats.length });
    return [{ title, what, advice: t("group.advice"), tone: "bad", row, seats }];
  };
  const [whole, byRow] = [group(""), rows().filter(Boolean).flatMap(group)];
  return whole.length && byRow.length !== 1 ? whole : byRow;
}

/**
 * @param {import("./hall.js").Exam} exam
 * @returns {Trouble[]}
 */
function ofPaper({ id, state, opens, closes }) {
  if (state === "open" || state === "closed" || now() > closes || (state === "sealed" && now() < opens && !hall.cut)) return [];
  const href = state === "stopped" ? undefined : "#no-line";
  const exam = hall.room.length > 1 ? examName(id) : "";
  return [{ title: t("paper"), exam, what: t(`paper.${state}`), advice: t(`paper.${state}.advice`), tone: now() < opens ? "warn" : "bad", href, seats: [] }];
}

/** @returns {Trouble[]} */
function ofServers() {
  return hall.servers.flatMap((server, index) => {
    const trouble = (/** @type {string} */ what, /** @type {string} */ advice, href = "#servers") =>
      [{ title: t("server", server), what: t(what, { time: clock(server.heard ?? 0) }), advice: t(advice), tone: "warn", href, seats: [] }];
    if (!server.answers) return trouble(server.heard ? "server.since" : "server.silent", "server.silent.advice");
    if (index === 0) return hall.faulty ? trouble("server.faulty", "server.faulty.advice") : [];
    return isUnreached(server) ? trouble("server.unreached", "server.unreached.advice", `${addressOf(server)}/reached`) : [];
  });
}

/** Each candidate counts, and each other trouble. @param {Trouble[]} all */
export const countOf = (all) => all.reduce((sum, { seats }) => sum + (seats.length || 1), 0);
