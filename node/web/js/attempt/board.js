// What the page keeps of the board's changes. Pure.

/**
 * The board's changes after a node has told of them. That node may lack some that another one told before, and none is taken back.
 * @param {import("../lobby/rules.js").Board | undefined} held
 * @param {import("../lobby/rules.js").Board | undefined} told
 */
export function joinBoard(held, told) {
  if (!held || !told || (held.cancelled && !told.cancelled)) return held ?? told;
  const news = told.notices.filter(({ id }) => !held.notices.some((notice) => notice.id === id));
  return { ...told, notices: [...held.notices, ...news] };
}
