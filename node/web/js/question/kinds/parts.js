// An item of several parts, each with its own field. A part stands at its place in the text, or below it.
import { h, setText } from "../../dom.js";
import { isSame } from "../response.js";
import { fits, parts } from "./responses.js";

/**
 * @import {Child} from "../../dom.js"
 * @import {Ask, Draft, Field, Give} from "../ask.js"
 * @import {FlowNode, ItemKind, Part} from "../paper.js"
 * @import {ItemResponse} from "../response.js"
 *
 * A part's field, with what the part says; `heard` is all of that in words, and `lang` their language.
 * @typedef {{field: Field, label: string, heard: string, lang: string, body: Child}} PartField
 * @typedef {PartField & {no: number, isInline: boolean}} Placed
 */

/** Kinds that stand within a line of text. */
const INLINE = new Set(["dropdown", "text", "number"]);
/** @param {ItemKind} kind */
const kindName = (kind) => (typeof kind === "string" ? kind : Object.keys(kind)[0]);

/**
 * The field; `partOf` makes a part's.
 * @param {Ask<{parts: Part[]}>} ask
 * @param {(part: Part, no: number, isInline: boolean, give: Give) => PartField} partOf
 * @returns {Field}
 */
export function partsField(ask, partOf) {
  const { say, give, name, placed } = ask;
  /** @type {Record<string, ItemResponse | null>} what was given of each part, and what of that a record holds */
  let wanted = {};
  /** @type {typeof wanted} */
  let given = {};
  const error = h("p", { class: "error", id: `${name}-parts`, role: "alert", hidden: true });
  const isWaiting = (/** @type {number | string} */ no) => !isSame(wanted[no], given[no]);
  const tellError = () => {
    const isTooLong = Object.keys(wanted).some(isWaiting);
    setText(error, isTooLong ? say("tooLong") : "");
    error.hidden = !isTooLong;
  };
  /**
   * @param {number} no
   * @returns {Give}
   */
  const take = (no) => (response) => {
    wanted[no] = response;
    // What had no room may have it now; this part's comes first.
    for (const each of [no, ...Object.keys(wanted)]) {
      const next = { ...given, [each]: wanted[each] };
      if (isWaiting(each) && fits(parts(next))) given = next;
    }
    tellError();
    give(parts(given));
  };
  const list = ask.kind.parts.map((part, index) => {
    const no = index + 1;
    const isLong = part.kind !== "number" && (part.kind.text?.lines ?? 1) > 1;
    const isInline = Boolean(placed?.has(no)) && INLINE.has(kindName(part.kind)) && !isLong;
    return { no, isInline, ...partOf(part, no, isInline, take(no)) };
  });
  const waiting = new Set(list);
  /** @param {Placed} part */
  const block = ({ no, field, body, label, heard, lang }) =>
    h("div", { class: "part", role: "group", lang, "aria-label": heard, "data-part": no }, h("p", { class: "hint" }, label), body,
      field.prompt && h("p", { class: "hint" }, field.prompt), field.elements, field.after?.());
  /** @param {Placed} part */
  const inline = ({ no, field, lang }) => h("span", { lang, "data-part": no }, field.elements);
  /** @param {number} no */
  const part = (no) => {
    const found = list[no - 1];
    if (!waiting.delete(found)) return null;
    return found.isInline ? inline(found) : block(found);
  };
  /** @param {(field: Field, no: number) => void} act */
  const all = (act) => list.forEach(({ field, no }) => act(field, no));
  /** @param {(field: Field) => Draft | null | undefined} draftIn */
  const drafted = (draftIn) => {
    /** @type {Record<string, Draft>} */
    const drafts = {};
    all((field, no) => {
      const draft = draftIn(field) ?? (isWaiting(no) ? { response: wanted[no] } : null);
      if (draft) drafts[no] = draft;
    });
    return Object.keys(drafts).length > 0 ? { parts: drafts } : null;
  };
  return {
    kind: "parts", elements: [], places: { part }, after: () => [...[...waiting].map(block), error],
    set: (response) => {
      const held = { ...response?.parts };
      // What stands there without room is newer, and stays.
      const free = list.filter(({ no }) => !isWaiting(no));
      given = held;
      for (const { field, no } of free) {
        wanted[no] = held[no];
        field.set(held[no] ?? null);
      }
      tellError();
    },
    clear: () => {
      given = {};
      wanted = {};
      tellError();
      all((field) => field.clear());
    },
    draft: () => drafted((field) => field.draft?.()),
    unsaved: () => drafted((field) => (field.unsaved ?? field.draft)?.()),
    restore: ({ parts: drafts = {} }) => all((field, no) => {
      const draft = drafts[no];
      if (draft?.response !== undefined) {
        field.set(draft.response);
        take(no)(draft.response);
      } else if (draft) field.restore?.(draft);
    }),
    freeze: (isFrozen) => all((field) => field.freeze(isFrozen)),
    flush: () => all((field) => field.flush?.()),
  };
}

/**
 * The numbers of the parts that content has places for. Pure.
 * @param {FlowNode[]} content
 * @param {Set<number>} [found]
 */
export function placedIn(content, found = new Set()) {
  for (const node of content) {
    if (typeof node === "string") continue;
    if (node.part !== undefined) found.add(node.part);
    if (node.content) placedIn(node.content, found);
  }
  return found;
}
