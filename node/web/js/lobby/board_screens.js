// The lobby and the instructions of the board's exam. They are a file of their own, because a link to a test needs neither.
export { showInstructions } from "./instructions_screen.js";
export { showSittings } from "./sittings_screen.js";
