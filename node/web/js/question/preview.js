// What `parikshactl paper preview` shows questions with. Joined into a file of its own, which starts no exam page.
export { directionOf } from "../direction.js";
export { h, setText } from "../dom.js";
export { NAMES, speakerOf } from "../words.js";
export { paperText } from "./fields.js";
export { paperInstructions } from "./instructions.js";
export { question } from "./kinds/question.js";
export { languageName } from "./languages.js";
export { sectionTitle } from "./section_title.js";
