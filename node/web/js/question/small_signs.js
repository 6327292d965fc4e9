// The signs by which plain text writes powers, indices and roots. The three rows say the same, place by place.

export const RAISED = "⁰¹²³⁴⁵⁶⁷⁸⁹⁺⁻⁼⁽⁾ⁿˣᵐᵃ";
export const LOWERED = "₀₁₂₃₄₅₆₇₈₉₊₋₌₍₎ₙₓₘₐ";
export const LEVEL = "0123456789+-=()nxma";

/** Finds one power, index, root sign or fraction. A text that is split by it has them at its odd places. */
export const SMALL_SIGNS = new RegExp(`([${RAISED}]+|[${LOWERED}]+|[√¼-¾⅐-⅞])`, "u");
