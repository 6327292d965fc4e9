// What stays at the screen's edges: the time above, the buttons and the banner below. Tells the style how much they cover and how much room
// there is, and keeps the keyboard's focus out from under them. Media queries cannot: they do not know the text size that was chosen.
import { byId } from "../dom.js";

/** On a screen lower than this, in rem, only the time stays at the top. */
const LOW_REM = 30;
/** The width that all buttons need, in rem: in one row on a low screen, else in two. With less, only the main one stays at the bottom. */
const ONE_ROW_REM = 38;
const TWO_ROWS_REM = 20;

/** @type {ResizeObserver | null} */
let observer = null;
/** @type {HTMLElement | null} */
let buttons = null;

/**
 * Makes these buttons the bar at the bottom, in the place of the last screen's.
 * @param {HTMLElement} bar
 */
export function bottomBar(bar) {
  observer ??= watch();
  if (buttons) observer.unobserve(buttons);
  buttons = bar;
  observer.observe(bar);
  return bar;
}

/** Measures from now on. */
export function watchEdges() {
  observer ??= watch();
}

function watch() {
  // Measuring may change sizes, which an observer must not do within its call.
  const sizes = new ResizeObserver(() => requestAnimationFrame(measure));
  for (const id of ["bar", "timer", "banner"]) sizes.observe(byId(id));
  addEventListener("resize", measure);
  for (const news of ["resize", "scroll"]) visualViewport?.addEventListener(news, followFingers);
  let isByKeys = false;
  for (const news of ["keydown", "pointerdown"]) addEventListener(news, () => (isByKeys = news === "keydown"), true);
  // Browsers leave what is half covered where it is. Under a pointer nothing may move.
  byId("main").addEventListener("focusin", ({ target }) => {
    if (isByKeys) /** @type {Element} */ (target).scrollIntoView({ block: "nearest" });
  });
  measure();
  return sizes;
}

/**
 * The height of the first of them that stays on the screen.
 * @param {...(HTMLElement | null | undefined)} elements
 */
const covered = (...elements) => elements.find((each) => each && /fixed|sticky/u.test(getComputedStyle(each).position))?.offsetHeight ?? 0;

function measure() {
  const root = document.documentElement;
  const rem = parseFloat(getComputedStyle(root).fontSize);
  const isLow = root.clientHeight < LOW_REM * rem;
  root.classList.toggle("low", isLow);
  // With the scroll bar, which may come and go by what is decided here.
  root.classList.toggle("cramped", matchMedia(`(max-width: ${(isLow ? ONE_ROW_REM : TWO_ROWS_REM) * rem}px)`).matches);
  const heights = {
    top: covered(byId("bar"), byId("timer")), banner: covered(byId("banner")), buttons: covered(buttons, buttons?.querySelector("button")),
  };
  for (const [name, height] of Object.entries(heights)) root.style.setProperty(`--${name}`, `${height}px`);
}

/** Two fingers enlarge a part of the page, and its edges are outside. The banner goes along, in its usual size. */
function followFingers() {
  const { scale, offsetLeft, offsetTop, height } = /** @type {VisualViewport} */ (visualViewport);
  const below = innerHeight - offsetTop - height;
  byId("banner").style.transform = scale > 1 ? `translate(${offsetLeft}px, min(0px, var(--buttons) - ${below}px)) scale(${1 / scale})` : "";
}

/**
 * Scrolls to the page's start; where there is little room, past all that stands above `first`.
 * @param {Element} first
 */
export function scrollToStart(first) {
  if (!document.documentElement.matches(".low, .cramped")) return scrollTo(0, 0);
  const scroll = () => {
    measure();
    first.scrollIntoView();
  };
  scroll();
  // The time is drawn after the first screen of an exam.
  return queueMicrotask(scroll);
}
