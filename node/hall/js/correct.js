// Corrects a candidate's medium, subjects, room or seat. The node says what is on offer, and refuses what cannot be.
import { call } from "./client.js";
import { show } from "./dialog.js";
import { h } from "./dom.js";
import { detailOf, keyOf, lacksMedium, seatOf } from "./hall.js";
import { action, field } from "./parts.js";
import { languageName, latinDigits, t } from "./texts.js";

/** @typedef {import("./hall.js").Seat} Seat */

/** @param {string} typed */
export const seatLabel = (typed) => latinDigits(typed).trim().toUpperCase();

/** A line for each field that it changes. @param {import("./hall.js").Correction} correction */
export const correctionOf = ({ medium, electives, place }) => [
  medium ? `${t("medium")}: ${languageName(medium)}` : "",
  electives ? `${t("subjects")}: ${electives.join(", ") || "–"}` : "",
  place ? `${t("seat")}: ${[place.hall.name, place.label].filter(Boolean).join(", ")}` : "",
].filter(Boolean);

/** @param {Seat} seat */
export const correctButton = (seat, kind = "") =>
  !["handed-in", "not-begun"].includes(seat.state) && !seat.closed && action(t(seat.deadline ? "correct.seat" : "correct.open"), async () => correct(seat, await detailOf(seat)), kind);

/** @param {"medium" | "room"} name @param {string[][]} options values and labels, the present one first */
const menu = (name, options) =>
  h("label.field", {}, h("b", {}, t(name)), h("select", { name }, options.map(([value, label]) => h("option", { value }, label))));

/** @param {Seat} seat @param {import("./hall.js").Detail} detail */
function correct(seat, { offered, mediums, rooms }) {
  const has = (/** @type {string} */ subject) => seat.electives.some((own) => own.toLowerCase() === subject.toLowerCase());
  const subject = (/** @type {string} */ name) => h("label.option", {}, h("input", { type: "checkbox", name: "subject", value: name, checked: has(name) }), name);
  const nameOf = (/** @type {string} */ medium) =>
    (lacksMedium({ exam: seat.exam, medium }) ? t("medium.not-in-paper", { medium: languageName(medium) }) : languageName(medium));
  const languages = [...new Set([seat.medium, ...mediums.map(({ code }) => code)])].map((code) => [code, code ? nameOf(code) : "–"]);
  const ownFirst = [...rooms].sort((one, other) => Number(other.own) - Number(one.own));
  /** @param {FormData} form */
  async function act(form) {
    const [electives, typed] = [form.getAll("subject").map(String), String(form.get("seat"))];
    const [medium, room] = [String(form.get("medium") ?? seat.medium), rooms.find(({ id }) => id === form.get("room"))];
    const label = typed === seat.seat ? typed : seatLabel(typed);
    const isOther = form.has("subjects") && offered.some((name) => has(name) !== electives.includes(name));
    const change = { medium: medium === seat.medium ? undefined : medium, electives: isOther ? electives : undefined };
    const leaves = room && !room.own;
    const moves = leaves || label !== seat.seat;
    await call("correct", { ...keyOf(seat), ...change, room: leaves ? room?.id : undefined, seat: moves && label ? label : undefined });
    const place = moves ? { hall: { name: room?.name ?? "" }, label } : undefined;
    show(() => ({
      title: t("correct.done", seat),
      body: [...correctionOf({ ...change, place }).map((line) => h("b", {}, line)), h("p", {}, t(leaves ? "correct.moved" : "correct.board"))],
    }));
  }
  show(() => {
    const hasBegun = Boolean((seatOf(seat) ?? seat).deadline);
    return {
      title: t("correct.title", seat),
      body: [
        hasBegun && h("p.quiet", {}, t("error.begun")),
        !hasBegun && menu("medium", languages),
        !hasBegun && offered.length > 0 && h("fieldset", {}, h("legend", {}, t("subjects")), h("input", { type: "hidden", name: "subjects" }), offered.map(subject)),
        rooms.length > 1 && menu("room", ownFirst.map(({ id, name }) => [id, name])),
        field(t("seat"), { name: "seat", maxlength: 12, value: seat.seat, required: Boolean(seat.seat) }),
      ],
      confirm: t("correct.yes"),
      act,
    };
  });
}
