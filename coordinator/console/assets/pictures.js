// Tells whether a picture's file ends too early. Chromium refuses such a file, but Firefox draws the part that is there.

const END_OF_IMAGE = 0xd9;

/**
 * Knows JPEG, PNG and WebP. Bytes after the picture's end are fine: phones put a video there.
 * @param {Uint8Array} bytes
 */
export function isCutOff(bytes) {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const has = (/** @type {string} */ text, at = 0) => [...text].every((letter, index) => bytes[at + index] === letter.charCodeAt(0));
  if (has("\xFF\xD8")) return !hasEndOfJpeg(bytes);
  if (has("WEBP", 8)) return view.getUint32(4, true) + 8 > bytes.length;
  if (!has("\x89PNG")) return false;
  for (let at = 8; at + 8 <= bytes.length; at += 12 + view.getUint32(at)) if (has("IEND", at + 4)) return false;
  return true;
}

/**
 * Skips each segment by its length, because one may hold a thumbnail with an end of its own.
 * @param {Uint8Array} bytes
 */
function hasEndOfJpeg(bytes) {
  for (let at = bytes.indexOf(0xff, 2); at >= 0; at = bytes.indexOf(0xff, at + 1)) {
    const [marker = 0, high = 0, low = 0] = bytes.subarray(at + 1, at + 4);
    if (marker === END_OF_IMAGE) return true;
    // Stuffed bytes, restart markers and padding have no length.
    if (marker >= 0xc0 && marker < 0xff && (marker < 0xd0 || marker > 0xd8)) at += 1 + 256 * high + low;
  }
  return false;
}
