// The order in which a candidate meets the questions. Pure.

/**
 * The node's secret order, with what the paper keeps in its own order: its sections, or all questions.
 * @template {{item: number}} Place
 * @param {Pick<import("./paper.js").Paper, "items" | "order">} paper
 * @param {Place[]} places
 */
export function inPaperOrder({ items, order }, places) {
  if (order !== "fixed" && order !== "sections") return places;
  const sections = items.map((item) => item.section);
  const ranks = new Map(items.map((item, index) => [item.no, order === "fixed" ? index : sections.indexOf(item.section)]));
  return [...places].sort((one, other) => (ranks.get(one.item) ?? 0) - (ranks.get(other.item) ?? 0));
}
