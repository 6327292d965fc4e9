// A picture by itself, at any size. In the question it is never wider than the screen, so the browser's zoom leaves its small print small.
import { button, byId, h, openAloud, setText } from "../../dom.js";
import { mixedVoice, pageLanguage } from "../voice.js";

/** @import {Say} from "../ask.js" */

/** Each step is √2 times as wide as the one before: from the whole picture to 32 times that. */
const STEPS_MAX = 10;
/** It opens twice as large as the whole picture. */
const FIRST_STEP = 2;
/** @type {Record<string, number>} */
const STEPS_BY_KEY = { "+": 1, "=": 1, "-": -1, 0: -STEPS_MAX };

/**
 * Puts a button after each picture within `box`; outside of what is chosen by a press.
 * @param {HTMLElement} box
 * @param {Say} say
 */
export function offerPictures(box, say) {
  for (const picture of [...box.querySelectorAll("img")].reverse()) {
    const lang = picture.closest("[lang]")?.getAttribute("lang") ?? pageLanguage();
    const offer = button("enlarge", say("enlarge"), () => openPicture(picture, lang, say), {
      class: "enlarge", lang: mixedVoice(lang), "aria-label": `${say("enlarge")}: ${picture.alt}`,
    });
    (picture.closest("label, legend, button, .spots") ?? picture).after(offer);
  }
}

/**
 * @param {HTMLImageElement} picture
 * @param {string} lang of its words
 * @param {Say} say
 */
function openPicture(picture, lang, say) {
  const marks = [...(picture.closest(".spots")?.querySelectorAll(".spot") ?? [])].map((mark) => mark.cloneNode(true));
  const sheet = h("div", {}, h("img", { src: picture.src, alt: picture.alt, lang, draggable: "false" }), marks);
  const frame = h("div", { class: "picture-frame", dir: "ltr", tabindex: 0, role: "group", "aria-label": say("pictureKeys"), autofocus: true }, sheet);
  const size = h("input", { type: "range", max: STEPS_MAX, value: FIRST_STEP, "aria-label": say("pictureSize"), input: resize });
  const told = h("span", { dir: "ltr", "aria-live": "polite" });

  /** What is in the middle stays there. */
  function resize() {
    const { clientWidth: width, clientHeight: height } = frame;
    const [x, y] = [(frame.scrollLeft + width / 2) / frame.scrollWidth, (frame.scrollTop + height / 2) / frame.scrollHeight];
    const times = 2 ** (Number(size.value) / 2);
    const whole = Math.min(width, (height * picture.naturalWidth) / picture.naturalHeight || width);
    sheet.style.width = `${Math.floor(whole * times)}px`;
    frame.scrollTo(x * frame.scrollWidth - width / 2, y * frame.scrollHeight - height / 2);
    const percent = `${Math.round(times * 100)} %`;
    size.setAttribute("aria-valuetext", percent);
    setText(told, percent);
  }

  /** @param {KeyboardEvent} event */
  function keydown(event) {
    // With Ctrl they are the browser's own zoom.
    if (!STEPS_BY_KEY[event.key] || event.ctrlKey || event.metaKey) return;
    size.value = String(Number(size.value) + STEPS_BY_KEY[event.key]);
    resize();
  }

  /** @type {HTMLDialogElement} */
  const dialog = h("dialog", { class: "picture-view", "aria-label": say("enlarge"), keydown, close: () => dialog.remove() },
    h("div", { class: "picture-tools" }, size, told, button("close-picture", say("pictureClose"), () => dialog.close())),
    frame, h("p", { class: "hint", "aria-hidden": "true" }, say("pictureKeys")));
  // It goes with the screen, as when the time is up.
  byId("main").append(dialog);
  openAloud(dialog);
  resize();
  frame.scrollTo(0, 0);
}
