// The candidate's number behind the questions, so that a photo of the screen shows whose it was.

/** Middle grey, this faint, takes the ground about as far as `--soft` does. Every colour of text is readable on that, in every theme. */
const INK = 'fill="#808080" fill-opacity=".11"';

/**
 * It is a background, so it covers nothing, and no screen reader meets it.
 * @param {HTMLElement} element
 * @param {import("./player.js").Player} player
 */
export function watermarked(element, { watermark }) {
  if (watermark === undefined) return element;
  const at = (/** @type {number} */ x, /** @type {number} */ y) => `<text transform="translate(${x} ${y}) rotate(-18)">${watermark}</text>`;
  const style = `font-family="sans-serif" font-size="22" font-weight="700" text-anchor="middle" ${INK}`;
  const tile = `<svg xmlns="http://www.w3.org/2000/svg" width="320" height="150" ${style}>${at(80, 45)}${at(240, 120)}</svg>`;
  element.style.backgroundImage = `url("data:image/svg+xml,${encodeURIComponent(tile)}")`;
  return element;
}
