// The doubts of a paper in Word. Each decision is a button of the upload form: the centre reads the file again, and sends the whole list.
// This keeps the decisions, the place on the page and the focus. It knows nothing of what a decision means.
//
//   .doubt[data-doubt]   a card, and the name by which it is found again
//   data-place           the same for a line or a control
//   name="replace"       a button whose value stands in for all decisions

/** Before the keys in this tab's storage. It holds decisions, and never a file or its text. */
const STORED = "decisions\n";
const UNDO_STEPS_MAX = 100;
/** More than the centre takes, so that it says what is wrong with a larger file. */
const FILE_BYTES_MAX = 512 * 1024;
const CONTROLS = "button:enabled, input, [tabindex]";

/**
 * @typedef {object} Place Where somebody was when the list was replaced.
 * @property {string | undefined} control The `data-place` around the focus.
 * @property {string | undefined} doubt The card with the focus, or else the first in view.
 * @property {number} index That card's position.
 * @property {boolean} isInCard Whether it had the focus.
 * @property {number} controlTop
 * @property {number} cardTop
 */

/**
 * @param {string} selector
 * @param {ParentNode | null | undefined} within
 */
const one = (selector, within = document) => /** @type {HTMLElement | null} */ (within?.querySelector(selector) ?? null);
const cards = () => /** @type {HTMLElement[]} */ ([...document.querySelectorAll(".doubt")]);
const topOf = (/** @type {Element | null | undefined} */ element) => element?.getBoundingClientRect().top ?? 0;
const account = () => one("#bar .menu summary")?.textContent;
const ownKeys = () => `${STORED}${account()}\n`;

/** Forgets this tab's decisions when their owner signs out, or somebody else signs in. A session that only ended keeps them. */
export function guardDecisions() {
  const forget = (/** @type {(key: string) => boolean} */ isGone) => {
    for (const key of Object.keys(sessionStorage)) if (key.startsWith(STORED) && isGone(key)) sessionStorage.removeItem(key);
  };
  if (account()) forget((key) => !key.startsWith(ownKeys()));
  one('form[action="/sign-out"]')?.addEventListener("submit", () => forget(() => true));
}

/** @param {HTMLFormElement} form */
export function enhanceSettling(form) {
  /** @type {string[]} The decisions as they were before each step. */
  const earlier = [];
  /** @type {HTMLElement | null} */
  let pressed = null;
  /** @type {Place | null} */
  let place = null;
  let before = "";
  // By the files' names, so that the decisions meet a document again that was mended in Word.
  const key = () => ownKeys() + [.../** @type {HTMLInputElement} */ (one("[name=file]", form)).files ?? []].map(({ name }) => name).sort().join("\n");
  const shown = () => one("[name=decisions]", form)?.getAttribute("value") ?? null;

  form.addEventListener("formdata", ({ formData }) => {
    if (!formData.has("decisions")) formData.set("decisions", sessionStorage.getItem(key()) ?? "");
  });
  form.addEventListener("submit", ({ submitter }) => {
    if (!form.hasAttribute("aria-busy")) pressed = submitter?.closest("#settle") ? submitter : null;
  });
  form.addEventListener("beforeresult", () => {
    [place, before] = [pressed && notePlace(pressed), shown() ?? ""];
  });
  form.addEventListener("result", (event) => {
    const now = shown();
    if (now === null) return;
    if (!pressed) earlier.length = 0;
    else if (pressed.id === "undo-last") earlier.pop();
    else if (now !== before && earlier.push(before) > UNDO_STEPS_MAX) earlier.shift();
    Object.assign(one("#undo-last") ?? {}, { disabled: earlier.length === 0, value: earlier.at(-1) ?? "" });
    if (place && one("#settle")) {
      event.preventDefault();
      returnTo(place);
    }
    if (now) sessionStorage.setItem(key(), now);
    else sessionStorage.removeItem(key());
  });
  form.addEventListener("click", ({ target }) => target instanceof Element && click(target, form));
  form.addEventListener("keydown", press);
  form.addEventListener("change", async ({ target }) => {
    if (!(target instanceof HTMLInputElement && target.id === "decisions-file" && target.files?.length)) return;
    const value = await target.files[0].slice(0, FILE_BYTES_MAX).text();
    form.requestSubmit(Object.assign(/** @type {HTMLElement} */ (one("#load-decisions")), { value }));
  });
}

/**
 * @param {Element} target
 * @param {HTMLFormElement} form
 */
function click(target, form) {
  const button = target.closest("button");
  if (button?.matches(".line") && !form.hasAttribute("aria-busy")) toggleChoices(button);
  else if (button?.matches("[data-next]")) goToNext();
  else if (button?.matches("[data-end]")) goTo(one("#verdict"));
  else if (button?.matches("[data-typed]")) button.value = `${button.parentElement?.dataset.place}${button.parentElement?.querySelector("input")?.value}`;
}

/** @param {KeyboardEvent} event */
function press(event) {
  const { target, key } = event;
  if (!(target instanceof HTMLElement) || !target.closest(".result") || !one("#settle") || event.ctrlKey || event.metaKey || event.altKey) return;
  const open = one(".line[aria-expanded=true]");
  if (target.matches(".keys input")) {
    if (key !== "Enter") return;
    event.preventDefault();
    one("[data-typed]", target.parentElement)?.click();
  } else if (key === "Escape" && open) {
    toggleChoices(open);
    open.focus();
  } else if (key.toLowerCase() === "n") {
    goToNext();
  }
}

/**
 * Shows below a line what can be said of it. One line is open at a time.
 * @param {HTMLElement} line
 */
function toggleChoices(line) {
  const [open, top] = [one(".line[aria-expanded=true]"), topOf(line)];
  open?.setAttribute("aria-expanded", "false");
  one("#settle .say")?.remove();
  scrollBy(0, topOf(line) - top);
  if (open === line) return;
  const choices = /** @type {DocumentFragment} */ (/** @type {HTMLTemplateElement} */ (one("#settle template")).content.cloneNode(true));
  for (const choice of choices.querySelectorAll("button")) choice.value = `${line.parentElement?.dataset.place} ${choice.value}`;
  line.setAttribute("aria-expanded", "true");
  line.after(choices);
  line.nextElementSibling?.scrollIntoView({ block: "nearest" });
}

/** The card with the focus. A click on the bar takes the focus away, and then it is the first card in view. */
function currentCard() {
  const below = Math.max(0, one("#settle > header")?.getBoundingClientRect().bottom ?? 0);
  const focused = /** @type {HTMLElement | null | undefined} */ (document.activeElement?.closest(".doubt"));
  return focused ?? cards().find((card) => card.getBoundingClientRect().bottom > below);
}

/** @type {string | undefined} The card that was last gone to, or decided on. */
let visited;

function goToNext() {
  const all = cards();
  const focused = /** @type {HTMLElement | null | undefined} */ (document.activeElement?.closest(".doubt"));
  const later = all.slice(all.findIndex((card) => (focused ? card === focused : card.dataset.doubt === visited)) + 1);
  const isRefused = (/** @type {HTMLElement} */ card) => card.dataset.status === "refused";
  const next = later.find(isRefused) ?? all.find(isRefused) ?? later.find((card) => card.dataset.status === "warned");
  visited = next?.dataset.doubt;
  goTo(next ? one("h4", next) : one("#verdict"));
}

/** @param {HTMLElement | null} heading */
function goTo(heading) {
  heading?.focus({ preventScroll: true });
  heading?.scrollIntoView({ block: "start" });
}

/**
 * @param {HTMLElement} pressed Safari gives no focus to a button that is clicked.
 * @returns {Place}
 */
function notePlace(pressed) {
  const focused = document.activeElement?.closest("#settle") ? document.activeElement : pressed;
  const control = /** @type {HTMLElement | null} */ (focused.closest("[data-place]"));
  const own = /** @type {HTMLElement | null} */ (focused.closest(".doubt"));
  const card = own ?? currentCard();
  return {
    control: control?.dataset.place, doubt: card?.dataset.doubt, index: card ? cards().indexOf(card) : 0, isInCard: own !== null,
    controlTop: topOf(control), cardTop: topOf(card),
  };
}

/**
 * A decision may move its line to another card, or end its card. Then the nearest thing that is left takes the focus.
 * @param {Place} place
 */
function returnTo({ control, doubt, index, isInCard, controlTop, cardTop }) {
  const all = cards();
  const card = all.find((each) => each.dataset.doubt === doubt) ?? all[index] ?? all.at(-1);
  const selector = `[data-place="${CSS.escape(control ?? "")}"]`;
  const same = one(selector, card) ?? one(selector);
  const own = same?.matches(CONTROLS) ? same : one(CONTROLS, same);
  const focus = own ?? (isInCard ? one("h4", card) : null) ?? one("#settle h3");
  if (isInCard && same) scrollBy(0, topOf(same) - controlTop);
  else if (card && (isInCard || cardTop < topOf(one("#settle > header")) + innerHeight / 4)) scrollBy(0, topOf(card) - cardTop);
  focus?.focus({ preventScroll: true });
  const holder = /** @type {HTMLElement | null | undefined} */ (focus?.closest(".doubt"));
  if (holder) focus?.scrollIntoView({ block: "nearest" });
  visited = holder?.dataset.doubt ?? visited;
  const said = [one("h4", holder ?? null), one(":scope > header > p", holder ?? null), one("#settle h3 > :last-child")];
  one("#settled")?.replaceChildren(said.flatMap((part) => part?.textContent?.trim().replace(/\.$/u, "") ?? []).join(". "));
}
