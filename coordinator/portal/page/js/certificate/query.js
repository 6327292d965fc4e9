// A certificate's number and check code as people type them, and what their check can end in. Pure.
import { codeProblem, plainCode } from "../../../../../node/web/js/lobby/sign_in_screen.js";
import { plainDigits } from "../../../../../node/web/js/digits.js";

/**
 * @import {CertificateCheck, CertificateStatus, CompletionCheck} from "../api.js"
 *
 * @typedef {{number: string, check_code: string}} Query
 * @typedef {CertificateStatus | CompletionCheck["status"] | "revised" | "unknown" | "unreadable" | "unchecked"} Verdict
 */

export const WHOLE_NUMBER = /^[^/]{1,100}\/(?:\d{10}|C(?:-\d{5}){3})$/u;

/**
 * Whether a number is that of a programme's certificate of completion.
 * @param {string} number
 */
export const isCompletion = (number) => number.includes("/C");

/**
 * The portal checks the two kinds of certificate apart.
 * @param {Query | null} query
 */
export const checkPath = (query) => (isCompletion(query?.number ?? "") ? "completions/check" : "certificates/check");

/** @param {string} typed */
export const plainNumber = (typed) => plainDigits(typed.normalize("NFKC"))
  .replace(/[\s\p{Cf}]/gu, "").replace(/\p{Pd}/gu, "-").split("/").filter(Boolean).join("/").toUpperCase()
  .replace(/\/C-?(\d{5})-?(\d{5})-?(\d{5})$/u, "/C-$1-$2-$3");

/**
 * Both as the paper prints them, or null if either is incomplete. Such a pair is never sent, so it counts as no guess.
 * @param {string} typedNumber
 * @param {string} typedCode
 * @returns {Query | null}
 */
export function queryOf(typedNumber, typedCode) {
  const [number, code] = [plainNumber(typedNumber), plainCode(typedCode)];
  return WHOLE_NUMBER.test(number) && !codeProblem(code) ? { number, check_code: code.replace(/.{4}(?!$)/gu, "$&-") } : null;
}

/**
 * Number and code do not tell which paper the school holds. So a certificate with outdated papers is never just "valid".
 * @param {CertificateCheck | CompletionCheck} check
 * @returns {Verdict}
 */
export const verdictOf = (check) => (check.status === "stands" && check.earlier.length > 0 ? "revised" : check.status);
