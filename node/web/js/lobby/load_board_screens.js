// Loads board_screens.js. Without a link that happens while the candidate types, and after a link only if she has a board's exam too.
import { fetchAll, loadAnew } from "../device/page_files.js";

/** @type {{screens?: typeof import("./board_screens.js")}} */
export const board = {};

/** Resolves once `board.screens` is there, however long that takes. */
export async function loadBoardScreens() {
  await fetchAll(["js/lobby/board_screens.js"]);
  board.screens = await import("./board_screens.js").catch(loadAnew);
}
