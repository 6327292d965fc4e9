// The certificate, which prints as one A4 page.
import { button, byId, h } from "../../../../../node/web/js/dom.js";
import { back, code, facts } from "../pieces.js";
import { isRefused } from "../requests.js";
import { lineList } from "./line_list.js";
import { dateLines, marksLines, personLines } from "./particulars.js";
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
export async function certificateScreen(view, name) {
  const { say } = view;
  // The portal refuses an exam that is not theirs like a wrong code.
  await view.exam(name);
  /** @type {import("../api.js").MyCertificate | null} */
  const held = await view.askMine([name, "certificate"]).catch((error) => (isRefused(error, "not-found") ? null : Promise.reject(error)));
  const particulars = held?.check.particulars;
  if (!held || !particulars) {
    // The result says why there is none, and may have changed just now.
    view.visit.forgetExams();
    view.replace(["exam", name]);
    return;
  }
  const { check } = held;
  showPaper(view, back(["exam", name], check.title), h("article", { class: "certificate" },
    h("p", { class: "issuer" }, h("bdi", {}, check.board)),
    h("h2", {}, say("certificate.title")),
    h("div", { class: "statement" },
      h("p", {}, say("certificate.before")), h("p", { class: "holder" }, h("bdi", {}, check.name)),
      h("p", {}, say("certificate.between")), h("p", { class: "subject" }, h("bdi", {}, check.title))),
    lineList([...personLines(view, particulars), ...marksLines(view, particulars), ...dateLines(view, check)]),
    verifyBlock(view, held),
    h("p", { class: "small-print" }, say("certificate.how"))));
}

/**
 * What anybody needs to check a certificate.
 * @param {import("../view.js").View} view
 * @param {{number: string, check_code: string, portal_url: string, qr: string[]}} held
 */
export const verifyBlock = ({ say }, { number, check_code: checkCode, portal_url: url, qr }) =>
  h("div", { class: "verify" }, qrOf(qr, say("certificate.qr")), facts([
    [say("check.number"), h("b", { "data-number": true }, code(number))], [say("check.code"), h("b", { "data-code": true }, code(checkCode))],
    [say("certificate.where"), code(`${url}/#check`)],
  ]));

/**
 * Shows a certificate so that nothing else is printed with it.
 * @param {import("../view.js").View} view
 * @param {HTMLElement} wayBack
 * @param {HTMLElement} paper
 */
export function showPaper(view, wayBack, paper) {
  const { say } = view;
  byId("top").classList.add("no-print");
  view.show(
    wayBack,
    h("div", { class: "no-print" }, h("h1", {}, say("result.certificate")), button("print", say("paper.print"), () => print(), { class: "main" })),
    paper, h("p", { class: "hint no-print" }, say("certificate.hint")),
  );
}
