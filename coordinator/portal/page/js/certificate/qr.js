// A QR code's outline. Pure.

/** Scanners need so many light modules around a code. */
export const QUIET_ZONE = 4;

/**
 * An SVG path with a rectangle for each run of dark modules.
 * @param {string[]} rows of `1` for dark and `0` for light
 */
export const qrPath = (rows) => rows.flatMap((row, y) =>
  [...row.matchAll(/1+/gu)].map(({ 0: { length }, index }) => `M${index + QUIET_ZONE} ${y + QUIET_ZONE}h${length}v1h-${length}z`)).join("");
