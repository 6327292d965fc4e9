// Starting an attempt from the lobby or from the instructions: a start that comes too early waits and goes on by itself.
import { Problem, backOff, reaction, signInNotice } from "../district/problems.js";
import { announce, byId } from "../dom.js";
import { wait, waitUnless } from "../waiting.js";
import { waitForFiles } from "./wait_for_files.js";
import { waitingWords } from "./words.js";

/**
 * @typedef {import("./visit.js").Visit} Visit
 * @typedef {import("./rules.js").Sitting} Sitting
 */

/** Who waits for the opening looks so often whether it was moved. */
const LOOK_MS = 500;
/** Those who wait for the opening start within so long of it, so that a hall does not ask in one moment. */
const SPREAD_MS = 1_500;

/**
 * @typedef {object} StartScreen
 * @property {() => boolean} isGone Whether the candidate has left the screen.
 * @property {(isStarting: boolean) => void} busy Called when it begins to try and when it gives up.
 * @property {(text: string, needsInvigilator?: boolean) => void} tell Says what it waits for, or what stands against it.
 * @property {() => void} offerMove Says that another device holds the attempt, and offers to go on here.
 */

/**
 * Tries until the exam starts, the candidate leaves, or something stands against it that waiting does not heal.
 * @param {Visit} visit
 * @param {Sitting} sitting
 * @param {StartScreen} screen
 * @param {{isMove?: boolean}} [how]
 */
export async function startExam(visit, sitting, screen, { isMove = false } = {}) {
  screen.busy(true);
  const wasEarly = freshest(visit, sitting).state === "waiting";
  await opened(visit, sitting, screen);
  await waitForFiles(visit, () => freshest(visit, sitting), screen);
  for (let tries = 1; !screen.isGone(); tries += 1) {
    try {
      await visit.startAttempt(freshest(visit, sitting), { isMove });
      // Whoever waited may be reading, and Orca ignores the focus then. What the exam itself has announced matters more.
      if ((wasEarly || tries > 1) && visit.room && !byId("announcer").textContent) announce(visit.say("starting"));
      return;
    } catch (error) {
      if (screen.isGone()) return;
      const problem = error instanceof Problem ? error : null;
      const what = problem ? reaction(problem) : "stop";
      if (what === "sign-in") {
        screen.busy(false);
        return visit.signedOut(signInNotice(problem));
      }
      if (!problem || what === "stop") {
        screen.busy(false);
        if (problem?.slug === "open-elsewhere") screen.offerMove();
        else screen.tell(visit.explain(error));
        return;
      }
      if (isTooLate(visit, sitting, problem)) {
        screen.busy(false);
        return screen.tell(visit.say("closed"));
      }
      screen.tell(waitingWords(visit, problem), problem.slug === "lock-needed" || problem.slug === "unlock-needed");
      visit.client.moveOn(problem);
      await waitUnless(Math.min(backOff(tries, problem), visit.client.patienceLeft()), screen.isGone);
    }
  }
}

/**
 * Whether the exam has closed while its paper was awaited.
 * @param {Visit} visit
 * @param {Sitting} sitting
 * @param {Problem} problem
 */
function isTooLate(visit, sitting, { slug }) {
  const { state, closes } = freshest(visit, sitting);
  return ["not-released", "no-paper"].includes(slug) && state !== "started" && visit.clock.remaining(closes, performance.now()) === 0;
}

/**
 * The sitting as the node told of it last: the sealed paper may have come since.
 * @param {Visit} visit
 * @param {Sitting} sitting
 */
const freshest = (visit, sitting) => visit.session.sittings.find(({ id }) => id === sitting.id) ?? sitting;

/**
 * Waits for the opening by district time, without asking a node; the watch sees where it is moved.
 * @param {Visit} visit
 * @param {Sitting} sitting
 * @param {StartScreen} screen
 */
async function opened(visit, sitting, screen) {
  const spread = Math.random() * SPREAD_MS;
  const left = () => {
    // Whoever has gone may have signed out.
    if (screen.isGone()) return 0;
    const { state, opens } = freshest(visit, sitting);
    return state === "waiting" ? visit.clock.remaining(opens, performance.now()) ?? 0 : 0;
  };
  if (left() === 0) return;
  screen.tell(visit.say("waitsOpen"));
  while (left() > 0) await wait(Math.min(left(), LOOK_MS));
  await waitUnless(spread, screen.isGone);
}
