// The screens that show questions. With them comes the exam page's code for every kind.
export { showKey } from "./sheet/key_screen.js";
export { showWholeSheet } from "./sheet/print_screen.js";
export { showSheet } from "./sheet/sheet_screen.js";
