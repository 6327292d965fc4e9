// A certificate and its check, loaded when the first is opened.
export { showCertificate } from "./certificate_screen.js";
export { showCheck } from "./check_screen.js";
