// Unfair means: the report is written on a screen of its own, and then printed and signed.
import { newId } from "./client.js";
import { run, show } from "./dialog.js";
import { h, inputOf } from "./dom.js";
import { drafts, dropDraft, keepDraft } from "./drafts.js";
import { detailOf, labelOf, pathOf, seatOf } from "./hall.js";
import { circumstances, crossOut, isCrossedOut, writeIncident } from "./incidents.js";
import { button, examName, fact, nobody, textField } from "./parts.js";
import { t } from "./texts.js";

/** @typedef {import("./hall.js").Seat} Seat */

const FIELDS = /** @type {const} */ (["text", "found", "statement", "witnesses"]);

/** @param {Seat} seat */
const back = (seat) => h("a.link.unprinted", { href: `#candidate/${pathOf(seat)}` }, `‹ ${labelOf(seat)}, ${seat.name}`);

/**
 * @param {number} exam
 * @param {number} candidate
 * @returns {import("./hall.js").Screen}
 */
export function reportScreen(exam, candidate) {
  const path = pathOf({ exam, candidate });
  const initial = drafts().find((one) => one.path === path) ?? { path, name: "", id: newId(), text: "", found: "", statement: "", witnesses: "" };
  const draft = { ...initial };
  const discard = () => show(() => ({
    title: t("report.discard"),
    body: [h("p", {}, t("report.discard.text"))],
    confirm: t("report.discard"),
    act: async () => [dropDraft(path), location.replace(`#candidate/${path}`)],
  }));
  /** @param {Seat} seat */
  async function send(seat) {
    const witnesses = draft.witnesses.split("\n").map((line) => line.trim()).filter(Boolean);
    const report = { found: draft.found.trim(), statement: draft.statement.trim(), witnesses };
    const { id } = await writeIncident([seat], { kind: "conduct", text: draft.text.trim(), report }, draft.id);
    dropDraft(path);
    location.replace(`#reported/${path}/${id}`);
  }
  const render = () => {
    const seat = seatOf({ exam, candidate });
    if (!seat) return [nobody(exam), button(t("report.discard"), discard)];
    // A node takes a known id for the report that it has already.
    const oninput = (/** @type {Event} */ event) =>
      keepDraft(Object.assign(draft, { name: seat.name, id: newId(), [inputOf(event).name]: inputOf(event).value }));
    const onsubmit = (/** @type {Event} */ event) => [event.preventDefault(), run(() => send(seat))];
    return [h("div.back", {}, back(seat)), h("form.stack.report", { onsubmit, oninput },
      h("h1", {}, t("report.title")),
      h("p.quiet", {}, t("report.hint")),
      FIELDS.map((name) => textField(t(`report.${name}`), { name, required: name === "text", rows: name === "text" ? 5 : 3 }, t(`report.${name}.hint`), initial[name])),
      h("div.actions", {}, h("button.primary", {}, t("report.send")), button(t("report.discard"), discard)))];
  };
  return { render };
}

/**
 * The report as the node holds it.
 * @param {number} exam
 * @param {number} candidate
 * @param {string} id
 * @returns {import("./hall.js").Screen}
 */
export function reportedScreen(exam, candidate, id) {
  /** @type {import("./hall.js").Entry[]} */
  let entries = [];
  const render = () => {
    const [seat, entry] = [seatOf({ exam, candidate }), entries.find((one) => one.id === id)];
    if (!seat) return [nobody(exam)];
    if (!entry?.report) return [back(seat), h("h1", {}, t("loading"))];
    const [{ found, statement, witnesses }, isVoid] = [entry.report, isCrossedOut(entry, entries)];
    const withdraw = () => show(() => ({ title: t("incident.cross"), body: [h("p", {}, t("report.cross"))], confirm: t("incident.cross"), act: () => crossOut(seat, id) }));
    const signers = [`${t("report.invigilator")}: ${entry.by}`, `${t("report.candidate")}: ${seat.name}`, ...witnesses.map((name) => `${t("report.witness")}: ${name}`)];
    return [h("div.back", {}, back(seat)), h("article.stack.report", {},
      h("h1", {}, t("report.title")),
      isVoid ? h("p.note", {}, h("b", {}, t("act.crossed-out"))) : h("p.note.unprinted", {}, t("report.sent")),
      h("dl.slip", {}, fact(t("reference"), entry.reference), fact(t("sitting"), examName(exam)), circumstances(seat, entry), fact(t("number"), seat.candidate)),
      Object.entries({ text: entry.text, found, statement }).map(([name, text]) => h("section", {}, h("h2", {}, t(`report.${name}`)), h("p.written", {}, text || "–"))),
      h("section.signatures", {}, h("h2", {}, `${t("report.signatures")}: ${t("report.title")} ${entry.reference}`), signers.map((who) => h("p.signed", {}, who))),
      h("div.actions", {}, button(t("print"), () => print(), "primary"), !isVoid && button(t("incident.cross"), withdraw)))];
  };
  async function refresh() {
    const seat = seatOf({ exam, candidate });
    if (seat) ({ entries } = await detailOf(seat));
  }
  return { render, refresh };
}
