// Writing an incident down, and its slip.
import { Refusal, newId, session } from "./client.js";
import { close, show, tell } from "./dialog.js";
import { h } from "./dom.js";
import { group } from "./group.js";
import { callFor, hall, pathOf, rollOf } from "./hall.js";
import { action, button, choice, fact, textField } from "./parts.js";
import { clock, day, t } from "./texts.js";

/**
 * @typedef {import("./hall.js").Seat} Seat
 * @typedef {import("./hall.js").Entry} Entry
 */

const KINDS = ["power", "network", "computer", "illness", "conduct"];

/** @param {Entry} incident */
export const kindOf = ({ kind, report }) => t(report ? "kind.unfair" : `kind.${kind}`);

/** @param {Entry} incident @param {Entry[]} all */
export const isCrossedOut = ({ id, candidate }, all) => all.some((other) => other.entry === id && other.candidate === candidate);

/** @param {Seat[]} seats @param {object} incident @param {string} id */
export async function writeIncident(seats, incident, id) {
  const [written] = await callFor("record", seats, { act: "incident", ...incident }, id).catch((failure) => {
    throw failure.kind === "too-large" ? new Refusal("too-long") : failure;
  });
  return written;
}

/** @param {Seat} seat @param {string} entry */
export const crossOut = (seat, entry) => callFor("record", [seat], { act: "crossed-out", entry });

/** @param {Seat} seat */
export const incidentButtons = (seat) => [
  ...KINDS.map((kind) => button(t(`kind.${kind}`), () => incidentFor(seat, kind))),
  h("a.button", { href: `#report/${pathOf(seat)}` }, t("report.open")),
];

/** The fields of an incident. The same incident keeps its id when it is sent again; a changed one must not, or the change would be lost. */
function incidentForm(kind = "") {
  let [sent, id] = ["", ""];
  return {
    fields: () => [
      choice(t("what"), KINDS.map((one) => [one, t(`kind.${one}`)]), kind, (value) => (kind = value)),
      textField(t("incident.text"), { name: "text" }, t("incident.text.hint")),
    ],
    /** @param {Seat[]} seats @param {FormData} form */
    async write(seats, form) {
      const incident = { kind, text: String(form.get("text")).trim() };
      if (sent !== JSON.stringify(incident)) [sent, id] = [JSON.stringify(incident), newId()];
      return { ...await writeIncident(seats, incident, id), ...incident, by: session.name };
    },
  };
}

/** @param {Seat} seat @param {string} [kind] */
export function incidentFor(seat, kind) {
  const { fields, write } = incidentForm(kind);
  show(() => ({ title: t("incident.for", seat), body: fields(), confirm: t("incident.yes"), act: async (form) => slip(seat, await write([seat], form)) }));
}

export function incidentForSeveral() {
  const { fields, write } = incidentForm();
  const several = group((seat) => !["expected", "absent", "handed-in"].includes(seat.state), () => {});
  show(() => {
    const seats = several.seats();
    return {
      title: t("incident.several"),
      body: [h("p.quiet", {}, t("incident.single")), ...several.fields(), ...fields(), several.isChosen() && !seats.length && h("p.note", {}, t("time.nobody"))],
      confirm: seats.length ? t("incident.confirm", { n: seats.length }) : "",
      act: async (form) => tell(t("incident.done"), `${t("reference")}: ${(await write(seats, form)).reference}`, t("incident.board")),
    };
  });
}

/** @param {Seat} seat @param {Entry} incident */
export const slip = (seat, incident) => show(() => ({
  title: t("incident.done"),
  body: [
    h("p.code", {}, incident.reference),
    h("dl.slip", {}, fact(t("what"), kindOf(incident)), circumstances(seat, incident)),
    incident.text && h("p.written", {}, incident.text),
    h("p.unprinted", {}, t("incident.give"), " ", t("incident.board")),
  ],
  buttons: [button(t("print"), () => print()), action(t("incident.cross"), () => crossOut(seat, incident.id).then(close))],
}));

/** @param {Seat} seat @param {Entry} incident */
export const circumstances = (seat, { at, by }) => [fact(t("when"), `${day(at)}, ${clock(at)}`), fact(t("who"), `${seat.name}, ${rollOf(seat)}`),
  fact(t("where"), [hall.hall, seat.seat].filter(Boolean).join(", ")), fact(t("by"), by)];
