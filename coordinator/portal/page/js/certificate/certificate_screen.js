// The certificate, which prints as one A4 page.
import { button, byId, h } from "../../../../../node/web/js/dom.js";
import { dayOf } from "../format.js";
import { back, code, facts, numbersOf, outOf } from "../pieces.js";
import { isRefused } from "../requests.js";
import { QUIET_ZONE, qrPath } from "./qr.js";

const SVG = "http://www.w3.org/2000/svg";

/**
 * @param {string[]} rows
 * @param {string} label
 */
function qrOf(rows, label) {
  const side = rows.length + 2 * QUIET_ZONE;
  const [svg, path] = ["svg", "path"].map((tag) => document.createElementNS(SVG, tag));
  const attributes = { viewBox: `0 0 ${side} ${side}`, role: "img", "aria-label": label, "shape-rendering": "crispEdges" };
  for (const [name, value] of Object.entries(attributes)) svg.setAttribute(name, value);
  path.setAttribute("d", qrPath(rows));
  svg.append(path);
  return svg;
}

/**
 * @param {import("../view.js").View} view
 * @param {string} name the exam's
 */
export async function showCertificate(view, name) {
  const { say, language } = view;
  // The portal refuses an exam that is not theirs like a wrong code.
  await view.exam(name);
  /** @type {import("../api.js").MyCertificate | null} */
  const held = await view.askMine([name, "certificate"]).catch((error) => (isRefused(error, "not-found") ? null : Promise.reject(error)));
  if (!held) {
    // The result says why there is none, and may have changed just now.
    view.visit.forgetExams();
    view.replace(["exam", name]);
    return;
  }
  const { number, check_code: checkCode, portal_url: url, qr, check, person } = held;
  byId("top").classList.add("no-print");
  view.show(
    back(["exam", name], check.title),
    h("div", { class: "no-print" }, h("h1", {}, say("result.certificate")), button("print", say("paper.print"), () => print(), { class: "main" })),
    h("article", { class: "certificate" },
      h("p", { class: "issuer" }, h("bdi", {}, check.board)),
      h("h2", {}, say("certificate.title")),
      h("div", { class: "statement" },
        h("p", {}, say("certificate.before")), h("p", { class: "holder" }, h("bdi", {}, check.name)),
        h("p", {}, say("certificate.between")), h("p", { class: "subject" }, h("bdi", {}, check.title))),
      facts([
        [say("person.mother"), check.mothers_name], ...numbersOf(say, person),
        [say("person.category"), person.category], [say("person.disability"), person.has_disability && say("person.yes")],
        [say("check.marks"), check.marks && outOf(check.marks)], [say("certificate.declared"), dayOf(check.publication.live_at, language)],
      ]),
      h("div", { class: "verify" }, qrOf(qr, say("certificate.qr")), facts([
        [say("check.number"), h("b", { "data-number": true }, code(number))], [say("check.code"), h("b", { "data-code": true }, code(checkCode))],
        [say("certificate.where"), code(`${url}/#check`)],
      ])),
      h("p", { class: "small-print" }, say("certificate.how")),
      h("p", { class: "small-print" }, say("public.root"), ": ", code(check.root))),
    h("p", { class: "hint no-print" }, say("certificate.hint")),
  );
}
