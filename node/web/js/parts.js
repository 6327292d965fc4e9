// What the page needs from the sign-in on: the lobby, the attempt, the exam. It is fetched while the candidate types.
export { prepareDevice } from "./device/prepare.js";
// For the check and the practice, which are loaded later.
export { typingLine } from "./device/typing_trial.js";
export { updateBanner } from "./exam/banner.js";
export { sendLeft } from "./lobby/find_left_answers.js";
export { loadBoardScreens } from "./lobby/load_board_screens.js";
export { Visit } from "./lobby/visit.js";
