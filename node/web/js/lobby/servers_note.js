// Says before the exam that this computer could not go on at another node, and what to do about it.
import { h } from "../dom.js";

/**
 * A link to each node. It opens a page there that says only that the node was reached; before it, the browser shows its warning.
 * @param {import("../question/ask.js").Say} say
 * @param {string[]} addresses
 */
export const serverLinks = (say, addresses) => addresses.map((address) =>
  h("a", { class: "server", href: `${address}/reached`, target: "_blank" }, say("openServer", { address: new URL(address).host })));

export class ServersNote {
  element = h("div", { role: "status" });
  #visit;
  #drawn = "";

  /** @param {import("./visit.js").Visit} visit */
  constructor(visit) {
    this.#visit = visit;
  }

  tick() {
    const { say, reach, fault } = this.#visit;
    reach.look().catch(fault);
    const { missing } = reach;
    if (this.#drawn === missing.join()) return;
    this.#drawn = missing.join();
    const words = h("p", {}, say("serverMissing"));
    this.element.replaceChildren(missing.length > 0 ? h("div", { class: "notice", "data-servers": "missing" }, words, serverLinks(say, missing)) : "");
  }
}
