// Signing in: candidate number and access code.
import { noteSignOut } from "../device/last_sign_in.js";
import { plainDigits } from "../digits.js";
import { Problem, backOff } from "../district/problems.js";
import { button, h, setText, show } from "../dom.js";
import { wait } from "../waiting.js";
import { CLASS_WORDS } from "../words.js";

/** Where a hall signs in at once, nodes that have too much to do are asked so often before the candidate is told. */
const TRIES = 5;

/** @typedef {import("../app.js").App} App */

/** An access code has as many letters and digits; others are never sent, for each try counts. */
const CODE_CHARS = 16;

/** The code as the node wants it, however it was typed: letters and digits only, capitals. */
export const plainCode = (/** @type {string} */ typed) =>
  plainDigits(typed.normalize("NFKC")).replace(/[^\p{L}\p{M}\p{N}]/gu, "").toUpperCase();

/** What is wrong with a plain code, as the name of a text; null where it can be one. */
export function codeProblem(/** @type {string} */ code) {
  // A keyboard in another script types what is on no admit card.
  if (/[^0-9A-Z]/u.test(code)) return "keyboardNeeded";
  return code.length === CODE_CHARS ? null : "codeNeeded";
}

/** The candidate number that was typed, as a number; null where it is none. */
export function plainNumber(/** @type {string} */ typed) {
  const digits = plainDigits(typed).replace(/[\s\p{Cf}-]/gu, "");
  return /^\d{1,10}$/u.test(digits) ? Number(digits) : null;
}

/** @typedef {{seated_at?: Record<"venue" | "address" | "district" | "hall" | "seat", string>, venue?: string, exam_url?: string} | null} Refusal */

/**
 * Why a sign-in was refused: they are seated elsewhere, or may be, or have mistyped.
 * @param {App["say"]} say
 * @param {Refusal} body
 */
export function refusalWords(say, body) {
  const at = body?.seated_at;
  if (!at) return body?.venue ? say("refusedAtVenue", { venue: body.venue }) : say("refusedSignIn");
  // No word of the page stands among the names, which may run in the other direction.
  const [place, seat] = [[at.venue, at.address, at.district], [at.hall, at.seat]].map((parts) => parts.filter(Boolean).join(" · "));
  // Somebody with a seat must go there, whatever address opens.
  if (body.exam_url && !at.venue && !seat) return say("servedElsewhere", { place });
  return say("seatedElsewhere", { place }) + (seat && ` ${say("seatedAtSeat", { seat })}`);
}

/**
 * The link to the right exam server, if the refusal names one. Like the admit card's QR code, it holds the number and never the code.
 * @param {App["say"]} say
 * @param {Refusal} body
 * @param {number} number
 */
function wayToExam(say, body, number) {
  const url = body?.exam_url;
  if (!url?.startsWith("https://")) return [];
  const href = `${url}/#c=${number}&lang=${document.documentElement.lang}`;
  const link = h("a", { class: "to-exam", href, "data-do": "to-exam", "aria-describedby": "sign-in-error to-exam-hint" },
    h("b", {}, say("goToExam")), h("bdi", {}, url.slice("https://".length)));
  return [link, h("p", { class: "hint", id: "to-exam-hint" }, say("goToExamHint"))];
}

/**
 * Signs in, over a moment in which the node has too much to do, and at another where it does not answer. Gives up once all have been
 * asked.
 * @template Reply
 * @param {App["client"]} client
 * @param {() => Promise<Reply>} signIn
 * @param {() => void} waits called when it does not answer
 */
export async function withRetry(client, signIn, waits) {
  for (let tries = 1, moves = 0; ; tries += 1) {
    try {
      return await signIn();
    } catch (problem) {
      if (!(problem instanceof Problem)) throw problem;
      const hasMoved = client.moveOn(problem);
      if (hasMoved) moves += 1;
      const isLeftSoon = client.patienceLeft() < Infinity;
      const goesOn = hasMoved ? moves < client.nodes.length : isLeftSoon || (problem.slug === "busy" && tries < TRIES);
      if (!goesOn) throw problem;
      if (isLeftSoon) waits();
      await wait(Math.min(backOff(tries, problem), client.patienceLeft()));
    }
  }
}

/**
 * What stands in a field of the form that is shown now, and whether somebody is at it.
 * @param {string} id
 */
function typedIn(id) {
  const field = /** @type {HTMLInputElement | null} */ (document.getElementById(id));
  return { text: field?.value ?? "", isHere: field !== null && field === document.activeElement };
}

/** Nobody has said who they are, so the page of marks must ask too. */
function openMarks() {
  noteSignOut();
  location.assign(`/marks/?lang=${document.documentElement.lang}`);
}

/**
 * Shows the form; `app.signIn(candidate, code)` does the rest or throws a Problem.
 * @param {App} app
 * @param {string} [notice] The name of what is said above the form.
 */
export function showSignIn(app, notice = "") {
  const { say } = app;
  // A screen reader would speak the alert twice if it also described a field.
  const error = h("p", { class: "error", id: "sign-in-error", role: "alert", hidden: true });
  const field = (/** @type {string} */ id, /** @type {Record<string, import("../dom.js").Prop>} */ props) => h("input", {
    id, type: "text", dir: "ltr", required: true, autocapitalize: "off", spellcheck: "false", ...props,
  });
  const candidate = field("candidate", { inputmode: "numeric", autocomplete: "username" });
  // That is said at the first letter, and no longer than it is so.
  const typed = () => {
    const keyboardNeeded = say("keyboardNeeded");
    if (codeProblem(plainCode(code.value)) === "keyboardNeeded") tell(keyboardNeeded, code);
    else if (error.textContent === keyboardNeeded) tell("", undefined);
  };
  const code = field("code", { autocomplete: "off", autocapitalize: "characters", input: typed });
  const send = h("button", { class: "main", type: "submit" }, say("signIn"));
  const way = h("div", { hidden: true });
  // Taken away it would lose the focus.
  const isBusy = () => send.getAttribute("aria-disabled") === "true";
  const tell = (/** @type {string} */ text, /** @type {HTMLInputElement | undefined} */ input, /** @type {HTMLElement[]} */ links = []) => {
    setText(error, text);
    error.hidden = text === "";
    way.replaceChildren(...links);
    way.hidden = links.length === 0;
    send.classList.toggle("main", way.hidden);
    for (const each of [candidate, code]) each.removeAttribute("aria-invalid");
    input?.setAttribute("aria-invalid", "true");
    (input ?? links[0])?.focus();
  };
  const submit = async (/** @type {Event} */ event) => {
    event.preventDefault();
    if (isBusy()) return undefined;
    const number = plainNumber(candidate.value);
    if (number === null) return tell(say("numberNeeded"), candidate);
    const wrong = codeProblem(plainCode(code.value));
    if (wrong) return tell(say(wrong), code);
    tell("", undefined);
    send.setAttribute("aria-disabled", "true");
    try {
      await withRetry(app.client, () => app.signIn(number, plainCode(code.value)), () => tell(say("askedAgain"), undefined));
    } catch (problem) {
      if (!(problem instanceof Problem)) return app.fault(problem);
      // What the network did is no fault of what was typed.
      if (problem.slug === "sign-in-refused") tell(refusalWords(say, problem.body), problem.body?.seated_at ? undefined : code, wayToExam(say, problem.body, number));
      else if (problem.slug === "too-many-requests") tell(say("tooManyTries"), code);
      else tell(app.explain(problem), undefined);
    } finally {
      send.setAttribute("aria-disabled", "false");
    }
    return undefined;
  };
  const left = h("div", { class: "left" });
  // What was typed stays: the document comes with the same form, and another language draws it anew.
  const before = { candidate: typedIn("candidate"), code: typedIn("code") };
  // The admit card's QR code holds the number.
  candidate.value = before.candidate.text || (/^#c=(\d{1,10})(?:&|$)/u.exec(location.hash)?.[1] ?? "");
  code.value = before.code.text;
  const isAtCode = before.code.isHere || (candidate.value !== "" && !before.candidate.text);
  show(
    h("h1", {}, say("signIn")),
    notice && h("p", { class: "notice" }, say(notice)),
    h("form", { class: "stack", novalidate: true, submit },
      h("label", {}, say("candidateNumber"), candidate),
      h("label", {}, say("accessCode"), code, h("span", { class: "hint" }, say("accessCodeHint"))),
      error, way, send),
    CLASS_WORDS ? h("p", { class: "aside" }, button("marks", say("seeMarks"), openMarks)) : "",
    h("p", { class: "aside" }, button("check", say("checkTitle"), () => app.openCheck())),
    left,
  );
  const changed = () => app.left?.show(left);
  changed();
  // A notice is read before anything is typed.
  if (!notice) (isAtCode ? code : candidate).focus();
  typed();
  return { changed };
}
