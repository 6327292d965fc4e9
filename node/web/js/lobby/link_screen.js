// Signs in by a link. It leads to her test, on to another server or her marks, or says why the link opens nothing.
import { noteSignIn, personOf } from "../device/last_sign_in.js";
import { Problem } from "../district/problems.js";
import { button, h, show } from "../dom.js";
import { marksOf, wayOn } from "./link.js";
import { refusalWords, withRetry } from "./sign_in_screen.js";

/**
 * @import {App} from "../app.js"
 * @import {Link} from "./link.js"
 * @import {Session, Sitting} from "./rules.js"
 *
 * @typedef {object} Fresh What a sign-in gives its visit besides the session. None of it is stored in the database.
 * @property {number} lookAgainMs When the node wants to be asked for the sittings again.
 * @property {string} [code] Her access code, which also opens her marks.
 * @property {{hash: string, bytes: Promise<Uint8Array<ArrayBuffer> | null>}} [paper] A sealed paper that is on its way, not yet checked.
 */

/** The texts of the refusals that another try does not change. @type {Record<string, string>} */
const FINAL = { "link-expired": "linkExpired", "link-refused": "linkRefused", "sign-in-refused": "linkRefused" };

/**
 * Sends a link's sign-in. Resolves with the reply, or with the Problem.
 * @param {App["client"]} client
 * @param {Link} link
 * @returns {Promise<any>}
 */
export async function askByLink(client, { body }) {
  if (!body) return new Problem({ slug: "link-refused" });
  return withRetry(client, () => client.json("POST", "sign-in", { body }), () => {}).catch((problem) => problem);
}

/**
 * Acts on the reply to a link's sign-in.
 * @param {App} app
 * @param {Link} link
 * @param {Promise<any>} asked
 * @param {Session | null} stored the session that this browser has
 */
export async function enterByLink(app, link, asked, stored) {
  app.to(() => show(h("h1", { "data-view": "link" }, app.say("moment"))) ?? {});
  const reply = await asked;
  if (!app.isWriter) return undefined;
  if (reply instanceof Problem) return refused(app, link, reply, stored);
  if (reply instanceof Error) throw reply;
  const way = wayOn(link, reply, document.referrer);
  if (way && !(await hasUnsent(app.storage, reply.candidate.id))) {
    await noteSignIn(...link.secret);
    return leadOn(way);
  }
  const told = { ...reply, marks_url: marksOf(link, reply, document.referrer) };
  return app.admit(told, link.secret, { link, paper: await paperAhead(app, reply) });
}

/** @param {string} way */
const leadOn = (way) => location.replace(new URL(way, location.href));

/**
 * Whether answers of hers wait on this device. Only this page can send them, so she must not be led away.
 * @param {App["storage"]} storage
 * @param {number} id
 */
async function hasUnsent(storage, id) {
  const own = (await storage.attempts()).filter(({ candidate }) => candidate === id);
  return (await Promise.all(own.map(({ sitting }) => storage.rows(`${id}/${sitting}`)))).flat().length > 0;
}

/**
 * Requests the paper of an open test while the exam's script is still loading, which saves a round trip.
 * @param {App} app
 * @param {{token: string, sittings: Sitting[]}} reply
 */
async function paperAhead({ client, storage }, { token, sittings }) {
  const sealed = sittings.find(({ state }) => state === "open" || state === "started")?.sealed;
  if (!sealed || (await storage.sealed(sealed.hash))) return undefined;
  return { hash: sealed.hash, bytes: client.bytes(sealed.url, token, "shared").catch(() => null) };
}

/**
 * @param {App} app
 * @param {Link} link
 * @param {Problem} problem
 * @param {Session | null} stored
 */
async function refused(app, link, problem, stored) {
  const { slug, body } = problem;
  // She may tap the message again in the middle of her test, without a connection or after the link's minutes.
  const mayGoOn = slug === "link-expired" || !FINAL[slug];
  if (mayGoOn && stored?.signIn?.person === (await personOf(...link.secret))) return app.receive(stored);
  const way = slug === "sign-in-refused" || body?.moved_url ? wayOn(link, body, document.referrer) : null;
  if (way) return leadOn(way);
  return app.to(() => showRefusal(app, link, problem));
}

/**
 * @param {App} app
 * @param {Link} link
 * @param {Problem} problem
 */
function showRefusal(app, link, problem) {
  const { say } = app;
  const { slug, body } = problem;
  const words = () => {
    if (body?.seated_at) return refusalWords(say, body);
    return FINAL[slug] ? say(FINAL[slug]) : app.explain(problem);
  };
  const marks = body?.marks_url && `${body.marks_url}#${link.fragment}`;
  show(h("div", { class: "start", "data-view": "link-refused", "data-why": slug },
    h("h1", {}, say("linkTitle")), h("p", {}, words()),
    !FINAL[slug] && button("again", say("linkAgain"), () => app.follow(link), { class: "main" }),
    marks && button("marks", say("seeMarks"), () => leadOn(marks)),
    button("type", say("linkType"), () => app.goBack())));
  return {};
}
