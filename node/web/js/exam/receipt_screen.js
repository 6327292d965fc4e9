// The end of an exam: what was sealed at this device and no node has answered yet, then the receipt that the candidate keeps. A
// receipt is shown only once a node gave it.
import { saveAs } from "../device/save_as.js";
import { isInSeb } from "../device/seb.js";
import { button, h, setText, show } from "../dom.js";
import { isIndia, wallClock, zoneLabel } from "../zone.js";
import { CLASS_WORDS } from "../words.js";
import { fileOffer } from "./file_offer.js";
import { totalView } from "./total.js";

/** An answer that takes as long is worth a word. */
const SLOW_MS = 2_000;
/** The first sentence of a receipt, where the candidate did not hand in. */
const SUBMITTED_BY = new Map([["deadline", "submittedByTime"], ["invigilator", "submittedByInvigilator"]]);

/**
 * Shows how far the submission has come.
 * @param {import("./room.js").Room} room
 */
export function showReceipt(room) {
  return room.attempt.isSubmitted ? showReceived(room) : showSealed(room);
}

/**
 * Sealed, and on its way: that it takes time is said only when it does.
 * @param {import("./room.js").Room} room
 */
function showSealed(room) {
  const { say, attempt } = room;
  const began = performance.now();
  const where = h("p", { class: "sealed", role: "status", "data-sealed": "sending" }, say("sealing"));
  const waiting = h("p", { class: "sum" });
  const trouble = h("div", {});
  show(
    h("h1", {}, say("sealedTitle")), h("div", { "data-view": "sealed" }, where, waiting),
    h("p", {}, say("sealedHint")), trouble,
  );
  const changed = () => {
    const isSlow = attempt.problem !== null || performance.now() - began > SLOW_MS;
    if (isSlow && !attempt.isSubmitted) {
      setText(where, say("sealed"));
      where.dataset.sealed = "waiting";
    }
    const count = attempt.connection.waiting;
    setText(waiting, count === 0 ? "" : say("sealedCount", { count }));
    room.showTrouble(trouble);
  };
  changed();
  return { changed, tick: changed };
}

/** @param {import("./room.js").Room} room */
function showReceived(room) {
  const { say, attempt } = room;
  const { submitted } = attempt.record;
  const reached = reachedView(room);
  const late = h("p", { class: "sum", role: "status" });
  const uncounted = h("p", { class: "notice", role: "status", hidden: true });
  const file = fileOffer(say, attempt);
  const leave = () => room.quit().catch(room.fault);
  const quit = isInSeb() ? button("quit-seb", say("quitSeb"), leave) : button("leave", say("signOut"), leave);
  // A locked computer does not print, and the candidate cannot take a file from the exam stick.
  const isOnStick = navigator.userAgent.includes("ParikshaStick/");
  const isLocked = isOnStick || isInSeb();
  const by = SUBMITTED_BY.get(submitted.receipt?.receipt?.by);
  const reference = h(room.test ? "b" : "p", { class: "reference", "data-reference": submitted.reference }, submitted.reference);
  const keep = [
    button("print", say("print"), () => print(), { class: !room.test && "main", hidden: isLocked }),
    button("save-receipt", say("saveReceipt"), () => saveAs(receiptFile(submitted)), { hidden: isOnStick }),
  ];
  const goOn = [button("to-list", say("toList"), () => room.openSittings()), quit];
  const row = (/** @type {HTMLElement[]} */ buttons) => h("div", { class: "row no-print" }, buttons);
  if (room.test) {
    show(h("div", { class: "ending" },
      h("h1", {}, say("testSubmitted")), h("p", { class: "exam-title" }, attempt.record.title), by && h("p", {}, say(by)), uncounted, file,
      room.test.isUnsupervised && totalView(room), reached.element, late, !isLocked && marksOffer(room), row(goOn),
      h("details", {}, h("summary", {}, say("receipt"), " ", reference), facts(room), row(keep))));
  } else {
    show(
      h("h1", {}, say("receipt")), h("p", {}, say(by ?? "submitted")), uncounted, file,
      h("p", {}, say("reference")), reference, facts(room), reached.element, late,
      h("p", { class: "hint no-print" }, say(isLocked ? "noteReference" : "receiptHint")), row([...keep, ...goOn]),
    );
  }
  const changed = () => {
    reached.update(attempt.record.submitted.delivered);
    const { waiting } = attempt.connection;
    const count = [...attempt.answers.values()].filter((answer) => answer.late).length;
    const kept = count === 0 ? "" : say("lateCount", { count });
    setText(late, waiting === 0 ? kept : say("sealedCount", { count: waiting }));
    const items = attempt.record.shownOrder ?? room.places.map(({ item }) => item);
    const places = items.flatMap((item, at) => (attempt.answers.get(item)?.problem ? [at + 1] : [])).join(", ");
    setText(uncounted, places && say("notCounted", { places }));
    uncounted.hidden = places === "";
    file.hidden = places === "" || room.test?.isUnsupervised === true;
    quit.hidden = attempt.hasUnsent || places !== "";
  };
  changed();
  return { changed };
}

/**
 * The way to the page of marks, if the test has one.
 * @param {import("./room.js").Room} room
 */
function marksOffer({ say, attempt, visit }) {
  const url = visit.marksUrl(attempt.record.submitted.marks_url);
  return url && [
    button("marks", say("seeMarks"), () => visit.openMarks(url).catch(visit.fault), { class: "main no-print" }),
    h("p", { class: "hint", "data-view": "marks-at" }, say("marksAt")),
  ];
}

/** @param {import("./room.js").Room} room */
function facts({ say, attempt, session, language }) {
  const { submitted, title, sitting } = attempt.record;
  const at = new Intl.DateTimeFormat(`${language}-IN-u-nu-latn`, {
    dateStyle: "long", timeStyle: "medium", hourCycle: "h23", timeZone: "UTC",
  }).format(wallClock(submitted.submitted_at));
  const row = (/** @type {string} */ name, /** @type {string} */ value, props = {}) =>
    [h("dt", {}, say(name)), h("dd", props, value)];
  return h("dl", { "data-view": "receipt" },
    row("candidate", `${session.candidate.name} (${session.candidate.id})`),
    row("exam", title ?? String(sitting)),
    row("submittedAt", isIndia() ? say("indianTime", { time: at }) : `${at} ${zoneLabel()}`),
    row("answeredCount", String(submitted.answered), { "data-answered": submitted.answered }),
    row("digest", submitted.digest, { class: "digest", "data-digest": submitted.digest }));
}

/**
 * Where the submission has arrived: the district has it, or there would be no receipt.
 * @param {import("./room.js").Room} room
 */
function reachedView({ say, test }) {
  const step = (/** @type {string} */ name) => h("span", { class: "step", "data-reached": name });
  const district = step("district");
  const centre = step("centre");
  setText(district, `✓ ${say("atDistrict")}`);
  const words = h("p", { class: "safety", role: "status" });
  return {
    element: h("div", { class: "reached" }, !test && !CLASS_WORDS && h("p", { "aria-hidden": "true" }, district, centre), words),
    /** @param {boolean} isDelivered */
    update(isDelivered) {
      setText(centre, `${isDelivered ? "✓" : "…"} ${say("atCentre")}`);
      centre.classList.toggle("open", !isDelivered);
      setText(words, say(isDelivered ? "delivered" : "notDelivered"));
      words.dataset.delivered = String(isDelivered);
      words.dataset.safety = isDelivered ? "centre" : "node";
    },
  };
}

/**
 * The signed receipt, as `parikshactl receipt verify` and any node can check it.
 * @param {any} submitted
 */
function receiptFile({ receipt, reference }) {
  const text = `${JSON.stringify(receipt, null, 1)}\n`;
  return { name: `pariksha-receipt-${reference}.json`, blob: new Blob([text], { type: "application/json" }) };
}
