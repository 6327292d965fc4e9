// What an objection needs before it is sent. The bounds are those of coordinator/exam/model/src/portal.rs. Pure.
import { charsOf, plainText } from "../../../../../node/web/js/question/kinds/responses.js";
import { canonical, isSame } from "../../../../../node/web/js/question/response.js";

/**
 * @import {ItemResponse} from "../../../../../node/web/js/question/response.js"
 * @import {KeyView, MyExam} from "../api.js"
 *
 * What stands in the form. `evidence` is "keep" for the file that the portal has, and "file" for a new one.
 * @typedef {{ground: string, proposed: ItemResponse | null, text: string, evidence: "none" | "keep" | "file"}} Draft
 */

export const TEXT_CHARS_MAX = 2_000;
export const EVIDENCE_BYTES_MAX = 2 << 20;
const PROPOSED_BYTES_MAX = 1_000;

export const QUESTION_GROUNDS = ["wrong-key", "several-right", "none-right", "unclear", "translation", "out-of-syllabus", "not-my-answer", "other"];
export const RESULT_GROUNDS = ["marks", "details", "status", "other"];

/**
 * The grounds that a candidate can choose from. A main server of 0.5.0 cannot read "not-my-answer".
 * @param {MyExam} exam
 * @param {KeyView} [key] none for the result
 */
export function groundsFor(exam, key) {
  if (key) return QUESTION_GROUNDS.filter((ground) => ground !== "not-my-answer" || exam.takes_sheet_objections);
  return RESULT_GROUNDS.filter((ground) => ground !== "marks" || exam.publication.stage !== "provisional");
}

/**
 * Whether the candidate is asked which answer is right, or which they gave.
 * @param {string} ground
 * @param {KeyView} [key] none for the result
 */
export const needsProposal = (ground, key) =>
  key !== undefined && !key.is_marked_by_hand && ["wrong-key", "several-right", "not-my-answer"].includes(ground);

/** @param {string} typed */
export const sentText = (typed) => plainText(typed).trim();

/**
 * The first field that is at fault, with the name of a text; null if the draft can be sent.
 * @param {Draft} draft
 * @param {KeyView} [key]
 * @returns {{field: "ground" | "proposed" | "text", words: string} | null}
 */
export function faultOf({ ground, proposed, text }, key) {
  if (ground === "") return { field: "ground", words: "form.groundNeeded" };
  // Whoever disputes their recorded answer may have given none, or the key's.
  const isOwn = ground === "not-my-answer";
  if (needsProposal(ground, key) && !(isOwn && proposed === null)) {
    if (proposed === null) return { field: "proposed", words: "form.proposedNeeded" };
    if (new TextEncoder().encode(canonical(proposed)).length > PROPOSED_BYTES_MAX) return { field: "proposed", words: "form.proposedLong" };
    // One of several accepted answers may well be proposed as the only one.
    const [only, ...others] = key?.status === "counts" ? key.right : [];
    const isKey = only && others.length === 0 && !only.percent && !only.up_to && isSame(only.response, proposed);
    if (isKey && !isOwn) return { field: "proposed", words: "form.proposedSame" };
  }
  const chars = charsOf(sentText(text));
  if (chars === 0) return { field: "text", words: "form.textNeeded" };
  return chars > TEXT_CHARS_MAX ? { field: "text", words: "form.textLong" } : null;
}

/**
 * A file's media type by its first bytes, as the portal judges it; null for any other kind.
 * @param {Uint8Array} start its first 1,024 bytes
 */
export function mediaTypeOf(start) {
  const text = String.fromCharCode(...start);
  if (text.startsWith("\xff\xd8\xff")) return "image/jpeg";
  if (text.startsWith("\x89PNG")) return "image/png";
  return text.includes("%PDF-") ? "application/pdf" : null;
}

/**
 * Whether a file is a HEIC or HEIF photo, which many phones take and only Safari can read.
 * @param {Uint8Array} start its first bytes
 */
export const isHeic = (start) => /^ftyp(?:hei[cxms]|hev[cx]|m[is]f1)/u.test(String.fromCharCode(...start.subarray(4, 12)));
