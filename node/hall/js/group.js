// Who a dialog for several is about: the whole room or a row, in all sittings or in one.
import { hall, rowOf, rows } from "./hall.js";
import { choice, examName } from "./parts.js";
import { t } from "./texts.js";

/** @typedef {import("./hall.js").Seat} Seat */

/**
 * Nobody is in it until the invigilator has chosen.
 * @param {(seat: Seat) => boolean} isConcerned
 * @param {() => unknown} changed
 * @param {string} [row] empty for the whole room
 */
export function group(isConcerned, changed, row) {
  let exam = "";
  const all = () => hall.seats.filter(isConcerned);
  const exams = () => [...new Set(all().map((seat) => seat.exam))];
  const names = () => rows().filter(Boolean).sort(new Intl.Collator("en", { numeric: true }).compare);
  return {
    isChosen: () => row != null,
    seats: () => all().filter((seat) => (row === "" || rowOf(seat) === row) && (!exam || seat.exam === Number(exam))),
    fields: () => [
      choice(t(names().length ? "who.rows" : "who"), [["", t("whole-hall")], ...names().map((name) => [name, name])], row, (value) => [(row = value), changed()]),
      (exam !== "" || exams().length > 1)
        && choice(t("sitting"), [["", t("all-sittings")], ...exams().map((id) => [String(id), examName(id)])], exam, (value) => [(exam = value), changed()]),
    ],
  };
}
