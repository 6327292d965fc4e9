// No exam begins before this device has what it cannot do without: the sealed paper, which the lobby's watch brings, and what shows the
// questions. Its time begins with the start. After a link only the paper is awaited, because most tests need nothing more.
import { bring, loadAnew, missingCount } from "../device/page_files.js";
import { Problem } from "../district/problems.js";
import { wait } from "../waiting.js";

/**
 * @typedef {import("./visit.js").Visit} Visit
 * @typedef {import("./rules.js").Sitting} Sitting
 */

const LOOK_MS = 50;
/** A paper that comes within this time is not worth a word. */
const QUIET_MS = 500;

/** Whether the time of a sitting begins only with the start. */
const isNew = (/** @type {Sitting} */ { state }) => state === "waiting" || state === "open";

/** Whether what shows the questions is here. */
async function canShow() {
  try {
    await bring("js/question/kinds/question.js");
    return true;
  } catch (error) {
    // The node serves another version of the page by now.
    return error instanceof Problem ? false : loadAnew();
  }
}

/**
 * Resolves once all of it is here, or the candidate has left the screen.
 * @param {Visit} visit
 * @param {() => Sitting} sitting as the node told of it last
 * @param {{isGone: () => boolean, tell: (text: string) => void}} screen
 */
export async function waitForFiles({ papersHere, say, isLight }, sitting, screen) {
  const isWaiting = () => !screen.isGone() && isNew(sitting());
  // Where the node has no paper yet, it says so.
  const lacksPaper = (/** @type {Sitting} */ { sealed }) => sealed && !papersHere.has(sealed.hash);
  const quietUntil = performance.now() + (isLight ? QUIET_MS : 0);
  while (isWaiting() && lacksPaper(sitting())) {
    if (performance.now() >= quietUntil) screen.tell(say("paperComing"));
    await wait(LOOK_MS);
  }
  if (isLight) return;
  while (isWaiting() && !(await canShow())) screen.tell(say("pageComing", { count: missingCount() }));
}
