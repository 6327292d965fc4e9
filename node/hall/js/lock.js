// A seat's computer: the leave to sit without a lock, and what is worth a look without being urgent.
import { show } from "./dialog.js";
import { h } from "./dom.js";
import { callFor, digitsOf, labelOf, unlockedOf } from "./hall.js";
import { button, field, lookOf, sharing } from "./parts.js";
import { clock, t } from "./texts.js";

/** @typedef {import("./hall.js").Seat} Seat */

/** The leave is for the computers that the dialog names, and not for one that asks meanwhile. @param {{ seat: Seat, device: number }[]} computers */
const waive = (computers) => show(() => ({
  title: t("waive.title"),
  body: [
    h("p", {}, t("waive.compare")),
    h("ul.lines", {}, computers.map(({ seat, device }) => h("li", {}, h("b", {}, labelOf(seat)), h("span.grow", {}, seat.name), h("b", {}, digitsOf(device))))),
    field(t("why"), { name: "why", maxlength: 200 }, t("reopen.why")),
  ],
  confirm: t("waive.yes"),
  async act(form) {
    for (const { seat, device } of computers) await callFor("record", [seat], { act: "lock-waived", device, why: form.get("why") });
  },
}));

/** A button for each computer of theirs that lacks a lock. @param {Seat} seat */
export const waiveButtons = (seat) => h("section.block", { "data-key": unlockedOf(seat).join() }, h("div.actions", {},
  unlockedOf(seat).map((device) => button(t("waive.open", { device: digitsOf(device) }), () => waive([{ seat, device }]), "primary"))));

/** For a hall whose sticks do not boot. Somebody for whom two computers ask is left out: one may be a stranger's. @param {Seat[]} seats */
export function waiveAllButton(seats) {
  const computers = seats.filter((seat) => unlockedOf(seat).length === 1).map((seat) => ({ seat, device: unlockedOf(seat)[0] }));
  return computers.length > 1 && button(t("waive.all", { n: computers.length }), () => waive(computers));
}

/** What stays true of their computer, after somebody has dealt with it or beside something more urgent. @param {Seat} seat */
export function computerNotes(seat) {
  const { unlocked, shared, left } = seat.signs;
  const notes = [
    unlocked?.allowed && t("waive.done"),
    shared && !lookOf(seat).startsWith("shared") && t(`state.shared-${shared.what}`, sharing(seat)),
    left && t("left", { n: left[0], time: clock(left[1]) }),
  ];
  return h("div.stack", {}, notes.map((note) => note && h("p.note", {}, note)));
}
