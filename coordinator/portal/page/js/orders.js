// The board's annulments and awards that name a candidate, each with its reason and its revocation.
import { h } from "../../../../node/web/js/dom.js";
import { dayOf } from "./format.js";
import { badge, quoted } from "./pieces.js";

/**
 * @import {OwnOrder} from "./api.js"
 * @import {View} from "./view.js"
 */

/**
 * The annulments that stand. Pure.
 * @param {OwnOrder[]} orders
 */
export const annulments = (orders) => orders.filter(({ effect, revoked }) => effect.annul && !revoked);

/**
 * @param {View} view
 * @param {OwnOrder[]} orders the oldest first
 */
export function ordersOf({ say, language }, orders) {
  const orderOf = (/** @type {OwnOrder} */ { number, effect, given, revoked }) => h("div", { class: "posted", "data-order": number },
    h("p", { class: "hint" }, say("order.number", { number, day: dayOf(given.at, language) })),
    h(revoked ? "s" : "b", {}, effect.award ? say("order.award", { marks: effect.award }) : say("your.annulled")),
    quoted(given.reason),
    revoked && [badge("warn", say("order.revoked", { day: dayOf(revoked.at, language) })), quoted(revoked.reason)]);
  const hasAward = orders.some(({ effect, revoked }) => effect.award && !revoked);
  return orders.length > 0 && [h("h3", {}, say("order.title")), orders.map(orderOf).reverse(), hasAward && h("p", { class: "hint" }, say("order.awardRule"))];
}
