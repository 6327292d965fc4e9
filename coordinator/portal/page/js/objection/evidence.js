// Makes evidence of a file that a candidate chose. A phone's photo would take ten minutes on a weak signal, so it is drawn anew, smaller.
//
// Known gap: closing the tab stops a photo's upload. The photo can be sent later only from a browser that shrinks it to
// exactly the same bytes.
import { blake3 } from "../../../../../node/web/js/attempt/blake3.js";
import { Refused } from "../requests.js";
import { EVIDENCE_BYTES_MAX, isHeic, mediaTypeOf } from "./rules.js";

/** @typedef {{name: string, type: string, bytes: number, blake3: string, base64: string}} Attached */

/** A larger photo is shrunk. This much takes about 80 seconds at 32 kbit/s. */
const PHOTO_BYTES_MAX = 300 * 1024;
/** The longer side in pixels and the JPEG's quality, tried in turn. A book's page stays readable at 1,200 pixels. */
const SIZES = [[2_000, 0.7], [1_600, 0.6], [1_400, 0.5], [1_200, 0.45], [800, 0.4]];

/**
 * @param {File} file
 * @returns {Promise<Attached>}
 */
export async function evidenceOf(file) {
  const start = new Uint8Array(await file.slice(0, 1024).arrayBuffer());
  const type = mediaTypeOf(start);
  const isReady = type === "application/pdf" || (type !== null && file.size <= PHOTO_BYTES_MAX);
  const picture = isReady ? null : await pictureOf(file);
  const blob = (picture && await shrunk(picture)) ?? (type && new Blob([file], { type }));
  if (!blob) throw new Refused(isHeic(start) ? "heic" : "evidence-kind");
  if (blob.size > EVIDENCE_BYTES_MAX) throw new Refused("too-large");
  const hash = await blake3(new Uint8Array(await blob.arrayBuffer()));
  return { name: file.name, type: blob.type, bytes: blob.size, blake3: hash, base64: await base64Of(blob) };
}

/**
 * The best JPEG that is small enough, or null if the browser makes none.
 * @param {HTMLImageElement} picture
 */
async function shrunk(picture) {
  const canvas = document.createElement("canvas");
  for (const [side, quality] of SIZES) {
    const scale = Math.min(1, side / Math.max(picture.naturalWidth, picture.naturalHeight));
    canvas.width = Math.ceil(picture.naturalWidth * scale);
    canvas.height = Math.ceil(picture.naturalHeight * scale);
    const context = /** @type {CanvasRenderingContext2D} */ (canvas.getContext("2d"));
    // What is transparent would be black in a JPEG.
    context.fillStyle = "#fff";
    context.fillRect(0, 0, canvas.width, canvas.height);
    context.drawImage(picture, 0, 0, canvas.width, canvas.height);
    /** @type {Blob | null} */
    const blob = await new Promise((resolve) => canvas.toBlob(resolve, "image/jpeg", quality));
    if (blob && blob.size <= PHOTO_BYTES_MAX) return blob;
  }
  return null;
}

/**
 * @param {File} file
 * @returns {Promise<HTMLImageElement | null>} null if the browser cannot read it
 */
function pictureOf(file) {
  const src = URL.createObjectURL(file);
  return new Promise((resolve) => {
    const picture = new Image();
    Object.assign(picture, { onload: () => resolve(picture), onerror: () => resolve(null), src });
  }).finally(() => URL.revokeObjectURL(src));
}

/**
 * @param {Blob} blob
 * @returns {Promise<string>}
 */
function base64Of(blob) {
  return new Promise((resolve, reject) => {
    const reader = new FileReader();
    reader.onload = () => resolve(String(reader.result).split(";base64,")[1]);
    reader.onerror = () => reject(new Refused("evidence-kind"));
    reader.readAsDataURL(blob);
  });
}
