// Making or changing an objection, to a question or to the result. What is typed is kept until the portal has it.
import { button, h, setText } from "../../../../../node/web/js/dom.js";
import { optionLine } from "../../../../../node/web/js/question/fields.js";
import { charsOf } from "../../../../../node/web/js/question/kinds/responses.js";
import { contact } from "../contact.js";
import { RESULT, canObject, closingOf, endedEarly, objectionTo } from "../objecting.js";
import { back, complaint, guarded, link, outcome, quoted } from "../pieces.js";
import { Refused, isRefused } from "../requests.js";
import { cardOf, controlOf } from "../sheet/card.js";
import { sheetOf } from "../sheet/source.js";
import { keep, kept } from "../storage.js";
import { evidenceField, forgetFile } from "./evidence_field.js";
import { TEXT_CHARS_MAX, faultOf, groundsFor, needsProposal, sentText } from "./rules.js";
import { prepareUpload } from "./upload.js";

/**
 * @import {Say} from "../../../../../node/web/js/question/ask.js"
 * @import {MyExam} from "../api.js"
 * @import {Row} from "../sheet/rows.js"
 * @import {Reader} from "../sheet/source.js"
 * @import {View} from "../view.js"
 * @import {Draft} from "./rules.js"
 *
 * @typedef {{row: Row, reader: Reader}} Asked
 * @typedef {{say: Say, draft: Draft, changed: () => void}} Form
 */

/**
 * The name under which a draft is kept.
 * @param {MyExam} exam
 * @param {number} item
 */
export const draftName = ({ exam, publication }, item) => `draft ${exam} ${publication.number} ${item}`;

/**
 * @param {View} view
 * @param {string} name the exam's
 * @param {string} [no] the candidate's number of the question; none for the result
 */
export async function showForm(view, name, no) {
  const { say } = view;
  const exam = await view.exam(name);
  const isKeyRound = exam.publication.stage === "provisional";
  if (no !== undefined && !isKeyRound) {
    showKeyClosed(view, exam);
    return;
  }
  const asked = no === undefined ? undefined : await askedOf(view, exam, Number(no));
  const item = asked?.row.item.no ?? RESULT;
  const unsent = kept(draftName(exam, item))?.text ?? "";
  view.show(
    asked ? back(["sheet", name, "all", asked.row.no], say("sheet.title")) : back(["exam", name], exam.title),
    h("h1", {}, asked ? say("object.question", { no }) : say(isKeyRound ? "object.noSheet" : "object.result")),
    canObject(exam, item)
      ? [asked && cardOf(asked.reader, asked.row), formOf(view, exam, asked)]
      : outcome("warn", h("h2", {}, say("object.notNow")), unsent && [h("p", {}, say("object.unsent")), quoted(unsent)], contact(view)),
    (asked || !isKeyRound || !exam.has_sheet) && closingOf(view, exam),
    !canObject(exam, item) && endedEarly(view, exam),
  );
}

/**
 * A result has followed the key. A closing time is now that of objections to the result, so it stands under their heading.
 * @param {View} view
 * @param {MyExam} exam
 */
function showKeyClosed(view, exam) {
  const { say } = view;
  view.show(
    back(["exam", exam.exam], exam.title),
    outcome("warn", h("h1", {}, say("object.keyClosed")), contact(view)),
    endedEarly(view, exam),
    exam.objecting !== "closed" && h("section", {}, h("h2", {}, say("object.result")), closingOf(view, exam),
      canObject(exam, RESULT) && link("object", ["object", exam.exam], say("object.toResult"), { class: "button" })),
  );
}

/**
 * @param {View} view
 * @param {MyExam} exam
 * @param {number} no
 */
async function askedOf(view, exam, no) {
  const { rows, reader } = await sheetOf(view, exam, kept("view-in"));
  const row = rows.find((each) => each.no === no);
  if (!row) throw new Refused("not-found");
  return { row, reader };
}

/**
 * @param {View} view
 * @param {MyExam} exam
 * @param {Asked} [asked]
 */
function formOf(view, exam, asked) {
  const { say } = view;
  const [item, key] = [asked?.row.item.no ?? RESULT, asked?.row.key];
  const name = draftName(exam, item);
  const held = objectionTo(exam, item);
  const heldFile = held?.evidence ?? held?.awaited ?? null;
  let replaces = held?.at ?? null;
  /** @type {Draft} */
  const draft = kept(name)
    ?? { ground: held?.ground ?? "", proposed: held?.proposed ?? null, text: held?.text ?? "", evidence: heldFile ? "keep" : "none" };
  const { element, tell } = complaint();
  const changed = () => {
    keep(name, draft);
    tell("");
    proposal?.draw();
  };
  const form = { say, draft, changed };
  const proposal = asked && proposalField(form, asked);
  const evidence = evidenceField(view, { name, draft, held: heldFile, changed });
  const fields = {
    ground: groundField(form, groundsFor(exam, key)), proposed: proposal?.element,
    text: textField(form, say(asked ? "form.textHint" : "form.textHintResult")),
  };
  const end = h("div", {}, element);

  async function send() {
    const isUnread = proposal?.settle() && needsProposal(draft.ground, key);
    const fault = faultOf(isUnread ? { ...draft, proposed: null } : draft, key);
    // It stands at what it is about.
    const place = fault ? fields[fault.field] : null;
    if (place) place.querySelector("legend, label")?.after(element);
    else end.append(element);
    if (fault) return tell(say(fault.words), place?.querySelector(":is(input, select, textarea, .hottext):enabled"));
    const proposed = needsProposal(draft.ground, key) && !isUnread ? draft.proposed : null;
    const file = await evidence.file();
    const promised = file && { blake3: file.blake3, kind: file.type.split("/")[1], bytes: file.bytes };
    const body = { ground: draft.ground, proposed, text: sentText(draft.text), evidence: promised ? { promised } : draft.evidence, replaces };
    // It may be stored even if no reply comes.
    view.visit.forgetExams();
    const upload = file && prepareUpload(view.visit, exam.exam, file);
    try {
      await view.askMine([exam.exam, "objections", exam.publication.number, item], { method: "PUT", body });
    } catch (error) {
      if (isRefused(error, "changed")) replaces = objectionTo(await view.exam(exam.exam), item)?.at ?? null;
      if (isRefused(error, "offline")) return tell(say("form.offline"));
      throw error;
    }
    keep(name, null);
    if (upload) forgetFile();
    upload?.save();
    return view.replace(["slip", exam.exam, exam.publication.number, item]);
  }

  return h("form", { class: "objection", novalidate: true, submit: guarded(view, tell, send) },
    fields.ground, fields.proposed, fields.text, evidence.element, end,
    h("button", { class: "main", type: "submit" }, say(held ? "form.sendChange" : "form.send")));
}

/**
 * @param {Form} form
 * @param {string[]} grounds
 */
function groundField({ say, draft, changed }, grounds) {
  const line = (/** @type {string} */ value) => {
    const change = () => {
      draft.ground = value;
      changed();
    };
    const input = h("input", { type: "radio", name: "ground", id: `ground-${value}`, checked: value === draft.ground, change });
    return optionLine(input, h("span", { lang: document.documentElement.lang }, say(`ground.${value}`)));
  };
  return h("fieldset", { class: "field" }, h("legend", {}, say("form.ground")), grounds.map(line));
}

/**
 * The question's own control. Its text is repeated only if the answer is given within it.
 * @param {Form} form
 * @param {Asked} asked
 */
function proposalField({ say, draft, changed }, { row, reader }) {
  const give = (/** @type {Draft["proposed"]} */ response) => {
    draft.proposed = response;
    changed();
  };
  const legend = h("legend", { id: "proposal" });
  const bare = { ...row, item: { ...row.item, stimulus: undefined } };
  const { field, element: control } = controlOf(reader, bare, { name: "proposed", labelledBy: legend.id, give });
  const stem = control.querySelector(".stem");
  if (!stem?.querySelector("input, select, textarea, .hottext")) stem?.remove();
  field.set(draft.proposed);
  const none = button("gave-none", say("form.gaveNone"), () => {
    field.clear();
    give(null);
  });
  const element = h("fieldset", { class: "field", "data-proposal": true }, legend, control, none);
  const draw = () => {
    none.hidden = draft.ground !== "not-my-answer" || draft.proposed === null;
    element.hidden = !needsProposal(draft.ground, row.key);
    setText(legend, say(draft.ground === "several-right" ? "form.alsoRight" : draft.ground === "not-my-answer" ? "form.gave" : "form.proposed"));
  };
  draw();
  /** Takes what was typed just now; gives whether something stands there that cannot be an answer. */
  const settle = () => {
    field.flush?.();
    return Boolean(field.draft?.());
  };
  return { element, draw, settle };
}

/**
 * @param {Form} form
 * @param {string} hint
 */
function textField({ say, draft, changed }, hint) {
  const counter = h("p", { class: "hint", id: "text-left" });
  const count = () => {
    const left = TEXT_CHARS_MAX - charsOf(sentText(draft.text));
    setText(counter, left < 0 ? say("charsOver", { count: -left }) : say("charsLeft", { count: left }));
  };
  const input = (/** @type {{target: HTMLTextAreaElement}} */ { target }) => {
    draft.text = target.value;
    changed();
    count();
  };
  count();
  return h("div", { class: "field" },
    h("label", { for: "text" }, say("form.text")), h("p", { class: "hint", id: "text-hint" }, hint),
    h("textarea", { id: "text", rows: 5, dir: "auto", "aria-describedby": "text-hint text-left", value: draft.text, input }), counter);
}
