// Makes evidence of a file that a candidate chose. A phone's photo is larger than the portal takes, so it is drawn anew, smaller.
import { Refused } from "../requests.js";
import { EVIDENCE_BYTES_MAX, mediaTypeOf } from "./rules.js";

/** @typedef {{name: string, type: string, bytes: number, base64: string}} Attached */

/** The longer side in pixels, tried in turn. The first keeps a book's page readable. */
const SIDES = [2_000, 1_400, 1_000];
const QUALITY = 0.8;

/**
 * @param {File} file
 * @returns {Promise<Attached>}
 */
export async function evidenceOf(file) {
  const type = mediaTypeOf(new Uint8Array(await file.slice(0, 1024).arrayBuffer()));
  const isGood = type !== null && file.size <= EVIDENCE_BYTES_MAX;
  if (!isGood && type === "application/pdf") throw new Refused("too-large");
  const blob = isGood ? file : await shrunk(file);
  return { name: file.name, type: isGood ? type : blob.type, bytes: blob.size, base64: await base64Of(blob) };
}

/**
 * A JPEG that fits, of any picture that the browser can read.
 * @param {File} file
 */
async function shrunk(file) {
  const picture = await pictureOf(file);
  const canvas = document.createElement("canvas");
  for (const side of SIDES) {
    const scale = Math.min(1, side / Math.max(picture.naturalWidth, picture.naturalHeight));
    canvas.width = Math.ceil(picture.naturalWidth * scale);
    canvas.height = Math.ceil(picture.naturalHeight * scale);
    const context = /** @type {CanvasRenderingContext2D} */ (canvas.getContext("2d"));
    // What is transparent would be black in a JPEG.
    context.fillStyle = "#fff";
    context.fillRect(0, 0, canvas.width, canvas.height);
    context.drawImage(picture, 0, 0, canvas.width, canvas.height);
    /** @type {Blob | null} */
    const blob = await new Promise((resolve) => canvas.toBlob(resolve, "image/jpeg", QUALITY));
    if (blob && blob.size <= EVIDENCE_BYTES_MAX) return blob;
  }
  throw new Refused("too-large");
}

/**
 * @param {File} file
 * @returns {Promise<HTMLImageElement>}
 */
function pictureOf(file) {
  const src = URL.createObjectURL(file);
  return new Promise((resolve, reject) => {
    const picture = new Image();
    Object.assign(picture, { onload: () => resolve(picture), onerror: () => reject(new Refused("evidence-kind")), src });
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
