// What the device stores of a sign-in. It holds neither the access code nor a link.
import { noteSignIn } from "../device/last_sign_in.js";

/** @import {Link} from "./link.js" */

/**
 * Makes the session, and ends those of everybody else.
 * @param {any} told the sign-in's reply
 * @param {string} base the address at which the node answered, by which it is reached from now on
 * @param {Link["secret"]} secret
 * @param {Link} [link]
 * @returns {Promise<import("./rules.js").Session>}
 */
export async function sessionOf(told, base, secret, link) {
  const { token, candidate, nodes: [own, ...others], sittings, marks_url: marksUrl } = told;
  return {
    token, candidate, nodes: [{ ...own, url: base }, ...others], sittings, marksUrl, confirmed: false, signIn: await noteSignIn(...secret),
    link: link && { language: link.language, isForOneTest: "link" in (link.body ?? {}) },
  };
}
