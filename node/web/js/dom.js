// Builds elements. Text only ever becomes text nodes: nothing that a paper or a list says can become markup.

/**
 * What stands within an element; lists are laid flat, what is false or not there is left out.
 * @typedef {Node | string | false | null | undefined | Child[]} Child
 *
 * @typedef {string | number | boolean | null | undefined | ((event: any) => unknown)} Prop
 */

/**
 * An element: `props` are attributes; those that are functions are listeners, those that are false or null are left out.
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {Record<string, Prop>} [props]
 * @param {...Child} children
 */
export function h(tag, props = {}, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(props)) {
    if (typeof value === "function") element.addEventListener(name, value);
    else if (name === "value" || name === "checked") Object.assign(element, { [name]: value });
    else if (value !== false && value != null) element.setAttribute(name, value === true ? "" : String(value));
  }
  /** @type {any[]} */
  const nested = children;
  element.append(...nested.flat(Infinity).filter((child) => child !== null && child !== false && child !== undefined));
  return element;
}

/**
 * A button that says `text`; `does` names it for styles and tests.
 * @param {string} does
 * @param {string} text
 * @param {(event: Event) => unknown} click
 * @param {Record<string, Prop>} [props]
 */
export const button = (does, text, click, props) => h("button", { type: "button", "data-do": does, click, ...props }, text);

/**
 * One of the shell's own elements, which are always there.
 * @param {string} id
 */
export const byId = (id) =>
  /** @type {HTMLElement} */
  (document.getElementById(id));

/**
 * Sets an element's text if it differs, so that a live region speaks only of news.
 * @param {Element} element
 * @param {string} text
 */
export function setText(element, text) {
  if (element.textContent !== text) element.textContent = text;
}

/**
 * Puts a screen into the page and moves the focus to its heading.
 * @param {...(Node | string)} children
 */
export function show(...children) {
  const main = byId("main");
  // Orca takes a new `select` for the focus, unless a plain block holds both it and the heading. See `focusAloud` for the id.
  main.replaceChildren(h("div", { id: "screen" }, children));
  main.dataset.width = main.querySelector(".exam") ? "wide" : main.querySelector(".stack") ? "narrow" : "text";
  focusHeading(main);
  // The bar at the top would cover a heading that was only scrolled into view.
  scrollTo(0, 0);
}

let headingCount = 0;

/**
 * Moves the focus to a heading, so that a screen reader speaks it.
 *
 * When the element that Orca was on is removed, Orca silently moves to the innermost element at the start of the new content. If that
 * is the heading, its focus is no change to Orca, and nothing is spoken. So the words get an element of their own inside the heading.
 * Only its id keeps Chromium from leaving it out of the accessibility tree; axe refuses `role="generic"`.
 * @param {HTMLElement} heading
 * @param {FocusOptions} [options]
 */
export function focusAloud(heading, options) {
  if (!heading.querySelector("[id^=aloud-]")) heading.append(h("span", { id: `aloud-${(headingCount += 1)}` }, ...heading.childNodes));
  heading.tabIndex = -1;
  heading.focus(options);
}

/**
 * Moves the focus to the first heading inside, which names the page from now on.
 * @param {ParentNode} parent
 */
export function focusHeading(parent) {
  /** @type {HTMLElement | null} */
  const heading = parent.querySelector("h1, h2");
  if (!heading) return;
  focusAloud(heading);
  document.title = [...new Set([heading.textContent, "Pariksha"])].join(" · ");
}

/**
 * Opens a modal dialog, so that a screen reader speaks its name.
 *
 * Reading by lines leaves a caret in the page, which Chromium would move into the dialog before the focus. Orca follows a caret
 * silently, and does not name a dialog that it is in already.
 *
 * The page behind it becomes inert, and its live regions silent. So the dialog gets its own: one for `announce` and one
 * for the banner, so that neither overwrites what the other has yet to speak.
 * @param {HTMLDialogElement} dialog
 */
export function openAloud(dialog) {
  for (const name of ["announcer", "banner-aloud"]) {
    dialog.querySelector(`.${name}`)?.remove();
    dialog.append(h("p", { class: `${name} unseen`, "aria-live": "polite" }));
  }
  getSelection()?.removeAllRanges();
  dialog.showModal();
}

/**
 * Replaces what stands in a box. Where that had the focus, the box takes it, so that it does not fall to the page's start.
 * @param {HTMLElement} box
 * @param {...(Node | string)} children
 */
export function refill(box, ...children) {
  const hadFocus = box.contains(document.activeElement);
  box.replaceChildren(...children);
  if (!hadFocus) return;
  box.tabIndex = -1;
  (box.querySelector("button") ?? box).focus();
}

/** So long a picture may take; a page in the background paints none. */
const PAINT_MS = 200;

/** Resolves once what was put into the page can be seen, so that nothing keeps it from the candidate. */
export function painted() {
  return new Promise((resolve) => {
    setTimeout(resolve, PAINT_MS);
    requestAnimationFrame(() => setTimeout(resolve));
  });
}

/**
 * Tells a screen reader something that is visible elsewhere, each time that it is called.
 * @param {string} text
 * @param {string} [lang] where it is not the page's
 */
export function announce(text, lang = document.documentElement.lang) {
  for (const announcer of document.querySelectorAll("#announcer, dialog[open] > .announcer")) {
    announcer.setAttribute("lang", lang);
    // Only a text that differs is spoken: the same one gets a space that nobody hears.
    announcer.textContent = text && announcer.textContent === text ? `${text}\u00a0` : text;
  }
}
