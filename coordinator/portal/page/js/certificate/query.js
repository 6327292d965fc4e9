// A certificate's number and check code as people type them, and what their check can end in. Pure.
import { codeProblem, plainCode } from "../../../../../node/web/js/lobby/sign_in_screen.js";
import { plainDigits } from "../../../../../node/web/js/question/response.js";

/**
 * @import {CertificateCheck, CertificateStatus} from "../api.js"
 *
 * @typedef {{number: string, check_code: string}} Query
 * @typedef {CertificateStatus | "revised" | "unknown" | "unreadable" | "unchecked"} Verdict
 */

export const WHOLE_NUMBER = /^[^/]{1,100}\/\d{10}$/u;

/** @param {string} typed */
export const plainNumber = (typed) => plainDigits(typed.normalize("NFKC"))
  .replace(/[\s\p{Cf}]/gu, "").replace(/\p{Pd}/gu, "-").split("/").filter(Boolean).join("/").toUpperCase();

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
 * @param {CertificateCheck} check
 * @returns {Verdict}
 */
export const verdictOf = ({ status, earlier }) => (status === "stands" && earlier.length > 0 ? "revised" : status);
