// Whether the servers and the computers may be switched off.
import { SLOW_MS, call } from "./client.js";
import { tell } from "./dialog.js";
import { h } from "./dom.js";
import { hall, isToday, labelOf, pathOf } from "./hall.js";
import { giveUpComputers } from "./help.js";
import { action, adviceOf, button, lookOf, mark, stateOf } from "./parts.js";
import { sheetLinks } from "./sheets.js";
import { t } from "./texts.js";

/** @typedef {{ state: string, sitting: number, expected: number, unreceived: import("./hall.js").Seat[], halls: string[], undelivered: number }} DayEnd */

/** An older answer says nothing of now. */
const VALID_MS = 10_000;

/** @returns {import("./hall.js").Screen} */
export function dayEndScreen() {
  /** @type {DayEnd | undefined} */
  let end;
  let heardAt = 0;
  const render = () => {
    const state = end && Date.now() - heardAt < VALID_MS ? end.state : "unknown";
    return [
      h("div.verdict.ruled", { "aria-live": "polite" }, mark(state === "done" ? "good" : "warn"), h("div", {}, h("h1", {}, t(`end.${state}`)), h("p", {}, t(`end.${state}.advice`)))),
      ["safe-here", "done"].includes(state) && h("p.note", {}, h("b", {}, t("end.print"))),
      h("div.ending", {},
        h("ul.list", {}, end && reasons(end)),
        h("section.side.stack", {},
          state === "safe-here" && !hall.is_test && Boolean(end?.undelivered) && action(t("export.do"), takeFile, "primary"),
          end && end.unreceived.length > 1 && button(t("checked.all"), () => giveUpComputers(end?.unreceived ?? [])),
          h("h2", {}, t("to-print")),
          sheetLinks(["attendance", "incidents"], hall.exams))),
    ];
  };
  async function refresh() {
    [end, heardAt] = [await call("day-end"), Date.now()];
  }
  return { render, refresh };
}

/** @param {DayEnd} end */
function reasons({ sitting, expected, unreceived, halls, undelivered }) {
  const line = (/** @type {string} */ tone, /** @type {string} */ text, advice = "", href = "") =>
    h("li", { "data-key": href }, h(href ? "a.item" : "div.item", { href: href || null }, mark(tone), h("span.words", {}, h("b", {}, text), advice)));
  const about = (/** @type {import("./hall.js").Seat} */ seat, look = lookOf(seat)) =>
    line("warn", `${labelOf(seat)}, ${seat.name}: ${stateOf(seat, look)}`, adviceOf(seat, look), `#candidate/${pathOf(seat)}`);
  const count = (/** @type {string} */ state) => hall.seats.filter((seat) => seat.state === state).length;
  const unmarked = hall.seats.filter((seat) => seat.present === null).length;
  const silent = hall.servers.filter((server) => !server.answers);
  return [
    sitting > 0 && line("warn", t("end.sitting", { n: sitting }), "", "#seats"),
    expected > 0 && line("warn", t("end.expected", { n: expected }), t("end.expected.advice"), "#attendance"),
    !expected && unmarked > 0 && isToday() && line("warn", t("next.attendance", { n: unmarked }), "", "#attendance"),
    ...unreceived.map((seat) => about(seat)),
    // Also where the seat shows something more pressing, such as a silence.
    ...hall.seats.filter((seat) => seat.unchecked && !unreceived.some((one) => pathOf(one) === pathOf(seat))).map((seat) => about(seat, "unchecked")),
    ...hall.seats.filter((seat) => lookOf(seat) === "not-begun").map((seat) => about(seat)),
    halls.length > 0 && line("warn", t("end.halls"), halls.map((name) => name || t("end.no-hall")).join("; ")),
    ...silent.map((server) => line("warn", `${t("server", server)}: ${t("server.silent")}`, t("end.server"), "#servers")),
    undelivered > 0
      ? line("warn", t("end.undelivered", { n: undelivered }), t(hall.cut ? "end.cut" : "end.on-way"))
      : !silent.length && line("good", t("end.delivered")),
    line("good", `${t("state.handed-in")}: ${count("handed-in")} · ${t("state.absent")}: ${count("absent")}`),
  ];
}

async function takeFile() {
  const href = URL.createObjectURL(await call("export", {}, { withinMs: SLOW_MS }));
  const name = `${hall.servers[0].name}.export`;
  h("a", { href, download: name }).click();
  tell(name, t("export.done"));
}
