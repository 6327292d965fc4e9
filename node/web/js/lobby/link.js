// A link that signs a candidate in, and where it leads when this exam server has nothing for her. Its fragment is a secret
// (protocol/src/sign_in_link.rs), so it stays in the address no longer than it takes to read it.
import { NAMES } from "../words.js";
import { codeProblem, plainCode, plainNumber } from "./sign_in_screen.js";

/**
 * @import {Sitting} from "./rules.js"
 * @typedef {object} Link
 * @property {{candidate: number, access_code: string} | {link: string} | null} body The sign-in's body; null if the link is cut off.
 * @property {[number, string]} secret What tells this link's sessions from those of other people.
 * @property {string | undefined} language
 * @property {string} fragment What is passed on to another server.
 * @property {string | null} via "go" after the portal, and "exam" after another exam server.
 *
 * @typedef {{moved_url?: string, exam_url?: string, marks_url?: string, sittings?: Sitting[], server_time?: number}} Reply
 */

/** The same as in first.js, which cannot import it. The QR code of an admit card has none of these fields. */
const IS_LINK = /[#&][dnt]=/u;
/** A test that opens later than this does not keep a candidate from her marks. */
const SOON_MS = 24 * 3_600_000;

/**
 * Reads a fragment. Gives null if it is no link.
 * @param {string} hash with its "#"
 * @returns {Link | null}
 */
export function linkIn(hash) {
  if (!IS_LINK.test(hash)) return null;
  const fields = new URLSearchParams(hash.slice(1));
  const [sealed, via, language] = [fields.get("t"), fields.get("via"), fields.get("l") ?? ""];
  const [candidate, code] = [plainNumber(fields.get("n") ?? ""), plainCode(fields.get("c") ?? "")];
  const slip = candidate === null || codeProblem(code) ? null : { candidate, access_code: code };
  fields.delete("via");
  return {
    body: sealed ? { link: sealed } : slip, secret: sealed ? [0, sealed] : [candidate ?? 0, code],
    language: Object.hasOwn(NAMES, language) ? language : undefined, fragment: String(fields), via,
  };
}

/** Takes the link out of the address, or from first.js, which has done so already. */
export function takeLink() {
  const link = linkIn(location.hash);
  if (link) history.replaceState(null, "", location.pathname);
  const first = Reflect.get(window, "parikshaLink");
  Reflect.deleteProperty(window, "parikshaLink");
  return link ?? linkIn(first ?? "");
}

/**
 * Where her marks are. A server whose tests have all retired knows no portal, but the portal that led here is the referrer.
 * @param {Link} link
 * @param {Reply} reply
 * @param {string} referrer
 */
export const marksOf = ({ via }, reply, referrer) => reply.marks_url ?? ((via === "go" && referrer) || undefined);

/**
 * The address to which a slip's link leads on, after a sign-in or its refusal. Null if she stays here.
 * @param {Link} link
 * @param {Reply} reply
 * @param {string} referrer
 */
export function wayOn(link, reply, referrer) {
  const { body, fragment, via } = link;
  if (!body || "link" in body) return null;
  if (reply.moved_url) return `${reply.moved_url}#${fragment}`;
  // Two servers that name each other must not pass her back and forth.
  if (reply.exam_url?.startsWith("https://") && via !== "exam") return `${reply.exam_url}/#${fragment}&via=exam`;
  const marks = marksOf(link, reply, referrer);
  // After a refusal the portal must not tell her to wait for marks, because her test may be open under a new code.
  return marks && !hasTestHere(reply) ? `${marks}#${fragment}${reply.sittings ? "" : "&refused=1"}` : null;
}

/**
 * Whether she has something to do here: a test now or soon, her first test, or a total that the portal does not show yet.
 * @param {Reply} reply
 */
function hasTestHere({ sittings = [], server_time: now = 0 }) {
  const hasSat = sittings.some(({ state }) => state === "submitted");
  return sittings.some(({ state, opens, closes, test }) => {
    if (state === "waiting") return !hasSat || opens - now < SOON_MS;
    return state === "submitted" ? test?.unsupervised && now < closes : state === "open" || state === "started";
  });
}
