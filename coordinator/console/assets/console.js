// Starts what every page of the console has: its forms, the parts that load later, and the live updates.
import { enhanceForms, loadPart, post, showMessage } from "./forms.js";
import { stayLive } from "./live.js";
import { enhanceSettling, guardDecisions } from "./settle.js";

showMessage();
enhanceForms();
guardDecisions();
const upload = document.getElementById("settled")?.closest("form");
if (upload) enhanceSettling(upload);
document.querySelectorAll("[data-load]").forEach(loadPart);
if (document.getElementById("clock")) stayLive();

// Without a font for mathematics, Chromium leaves the root sign out, and √x looks like x. Then formulas.css draws it.
if (document.querySelector("msqrt, mroot")) {
  const [math, root, nothing] = ["math", "msqrt", "mspace"].map((tag) => document.createElementNS("http://www.w3.org/1998/Math/MathML", tag));
  document.body.appendChild(math).appendChild(root).append(nothing);
  document.documentElement.classList.toggle("drawn-roots", root.getBoundingClientRect().width === 0);
  math.remove();
}

// The local system prints such links. What follows the # reaches no server and no log.
const session = new URLSearchParams(location.hash.slice(1)).get("session");
if (session) {
  history.replaceState(null, "", location.pathname);
  const fields = new FormData();
  fields.set("session", session);
  if ((await post("/sign-in/link", fields)).ok) location.replace("/");
}
