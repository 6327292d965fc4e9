// The screens of objections, loaded when the first is opened.
export { showForm } from "./form_screen.js";
export { showList, showSlip } from "./slip_screen.js";
