// Finishes admit cards in the browser: adds photos from a folder that never leaves this computer, and fits each card on one page.
// The server says what each person's photo may be called.
import { isCutOff } from "./pictures.js";

const BYTES_MAX = 20 * 1024 * 1024;
/** The frame of 30 by 38 mm at 250 dots an inch, as in pariksha-cards. */
const [WIDTH, HEIGHT] = [300, 380];
const PICTURE = /\.(?:jpe?g|png|webp)$/iu;
/** The room for a card on an A4 page, in millimetres. */
const [PAGE_WIDTH, PAGE_HEIGHT] = [186, 258];
const PIXELS_PER_MM = 96 / 25.4;

/** "Print" fetches the same cards again, so the photos of the last cards are kept. @type {Map<File, string>} */
let shrunk = new Map();

/** @param {HTMLElement} result A form's result, which may have cards. */
export async function finishCards(result) {
  const cards = /** @type {HTMLElement[]} */ ([...result.querySelectorAll(".admit")]);
  const folder = document.getElementById("photos");
  if (cards.length === 0 || !(folder instanceof HTMLInputElement)) return;
  if (folder.files?.length) await addPhotos(result, filesByStem([...folder.files]));
  // All are measured between two rounds of changes, so that the browser lays them out once.
  for (const card of cards) Object.assign(card.style, { width: `${PAGE_WIDTH}mm`, padding: "0" });
  const heights = cards.map((card) => card.offsetHeight / PIXELS_PER_MM);
  cards.forEach((card, index) => {
    Object.assign(card.style, { width: "", padding: "" });
    card.style.setProperty("--fit", String(Math.min(1, PAGE_HEIGHT / heights[index])));
  });
}

/**
 * Folders within the folder are passed over: one may hold signatures under the same names.
 * @param {File[]} files
 */
function filesByStem(files) {
  const own = files.filter((file) => file.webkitRelativePath.split("/").length <= 2);
  own.sort((one, other) => Number(PICTURE.test(one.name)) - Number(PICTURE.test(other.name)) || (one.name < other.name ? -1 : 1));
  return new Map(own.map((file) => [file.name.replace(/\.[^.]*$/u, "").toLowerCase(), file]));
}

/**
 * Decodes one photo at a time, so that a folder of phone photos needs the memory of one.
 * @param {HTMLElement} result
 * @param {Map<string, File>} files
 */
async function addPhotos(result, files) {
  const [earlier, reading] = [shrunk, reveal(result, "reading")];
  const lacking = { missing: /** @type {string[]} */ ([]), unusable: /** @type {string[]} */ ([]) };
  const frames = /** @type {HTMLElement[]} */ ([...result.querySelectorAll(".photo")]);
  const sources = [];
  shrunk = new Map();
  for (const { dataset: { names = "", person = "" } } of frames) {
    const file = names.split("/").map((name) => files.get(name)).find(Boolean);
    const source = file ? earlier.get(file) ?? await shrink(file).catch(() => "") : "";
    // An edit of the form takes the cards away.
    if (!reading.isConnected) return;
    if (!file) lacking.missing.push(person);
    else if (source) shrunk.set(file, source);
    else lacking.unusable.push(`${person} (${file.name})`);
    sources.push(source);
    reading.querySelector("progress")?.setAttribute("value", String(sources.length));
  }
  sources.forEach((src, index) => {
    frames[index].hidden = false;
    if (src) frames[index].replaceChildren(Object.assign(new Image(), { src, alt: frames[index].dataset.person }));
  });
  reading.remove();
  for (const [kind, people] of Object.entries(lacking)) if (people.length > 0) reveal(result, kind).append(people.join(", "));
}

/**
 * Puts one of the notes about photos on the page.
 * @param {HTMLElement} result
 * @param {string} kind
 */
function reveal(result, kind) {
  const template = /** @type {HTMLTemplateElement} */ (result.querySelector(`[data-photos=${kind}]`));
  const [note] = template.content.children;
  template.replaceWith(note);
  return note;
}

/**
 * Gives a small JPEG as a data address, or an empty text. The browser turns a phone's photo upright.
 * @param {File} file
 */
async function shrink(file) {
  if (file.size > BYTES_MAX || isCutOff(new Uint8Array(await file.arrayBuffer()))) return "";
  const photo = await createImageBitmap(file);
  const scale = Math.min(1, WIDTH / photo.width, HEIGHT / photo.height);
  const [width, height] = [Math.ceil(photo.width * scale), Math.ceil(photo.height * scale)];
  const canvas = Object.assign(document.createElement("canvas"), { width, height });
  const context = /** @type {CanvasRenderingContext2D} */ (canvas.getContext("2d"));
  Object.assign(context, { fillStyle: "white", imageSmoothingQuality: "high" });
  context.fillRect(0, 0, width, height);
  context.drawImage(photo, 0, 0, width, height);
  photo.close();
  return canvas.toDataURL("image/jpeg", 0.8);
}
