// Asks before something is done that the candidate may not mean: handing in, or leaving what is not saved. It opens by their own press only.
import { button, h, openAloud, setText } from "../dom.js";

/** Between a button that was pressed and the one that agrees there is at least as much, in pixels. */
const GAP = 16;

/**
 * @typedef {object} Asking
 * @property {string} does the name of what is done, for the buttons
 * @property {string} question the texts, by their names
 * @property {string} yes
 * @property {string} no
 * @property {"yes" | "no"} main which of them most people want
 */

/**
 * @param {import("../question/ask.js").Say} say
 * @param {Asking} asking
 * @returns {{element: HTMLDialogElement, open: (told: string, agreed: () => void) => void}}
 */
export function confirmDialog(say, { does, question, yes, no, main }) {
  let agreed = () => {};
  const told = h("p", { id: `${does}-told` });
  const agree = button(`${does}-yes`, say(yes), () => {
    dialog.close();
    agreed();
  }, { class: main === "yes" && "main" });
  // A key that is held down opens the dialog and presses what has the focus in it: that is the way back.
  const back = button(`${does}-no`, say(no), () => dialog.close(), { class: main === "no" && "main", autofocus: true });
  /** @type {HTMLDialogElement} */
  const dialog = h("dialog", { class: "asks", "aria-labelledby": `${does}-sure`, "aria-describedby": `${does}-told` },
    h("p", { id: `${does}-sure` }, say(question)), told, h("div", { class: "row" }, back, agree));
  return {
    element: dialog,
    open: (now, act) => {
      if (dialog.open) return;
      setText(told, now);
      agreed = act;
      const pressed = document.activeElement?.getBoundingClientRect();
      openAloud(dialog);
      if (pressed) keepApart(agree, pressed);
    },
  };
}

/**
 * Moves a button down where it lies over what was pressed, so that no second press can hit it.
 * @param {HTMLElement} agree
 * @param {DOMRect} pressed
 */
function keepApart(agree, pressed) {
  agree.style.marginTop = "";
  const { top, bottom } = agree.getBoundingClientRect();
  if (top < pressed.bottom + GAP && bottom > pressed.top - GAP) agree.style.marginTop = `${pressed.bottom + GAP - top}px`;
}
