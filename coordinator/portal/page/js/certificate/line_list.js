// Shows the lines of particulars.js.
import { h } from "../../../../../node/web/js/dom.js";
import { facts } from "../pieces.js";

/**
 * Each value keeps its own direction, so that "96 / 150" is not turned round in Urdu.
 * @param {import("./particulars.js").Line[]} lines
 */
export const lineList = (lines) => facts(lines.map(([label, value]) => [label, value && h("bdi", {}, value)]));
