// Digits as people type them. The sign-in form needs this before anything of a question.

/**
 * The digits of Urdu, Sindhi and the Indian scripts as 0-9. In Unicode the zero of the first two ends in hexadecimal 0, the others' in 6.
 * @param {string} text
 */
export const plainDigits = (text) =>
  text.replace(/(?=\p{Nd})[\u0660-\u0d6f]/gu, (digit) => String((digit.charCodeAt(0) % 16) - (digit < "\u0900" ? 0 : 6)));
