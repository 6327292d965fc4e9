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

// The local system prints such links. What follows the # reaches no server and no log.
const session = new URLSearchParams(location.hash.slice(1)).get("session");
if (session) {
  history.replaceState(null, "", location.pathname);
  const fields = new FormData();
  fields.set("session", session);
  if ((await post("/sign-in/link", fields)).ok) location.replace("/");
}
