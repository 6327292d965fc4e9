// The screens beside the way to the exam: the device check and the practice. Their modules are loaded when they are opened.
import { bring } from "./device/page_files.js";
import { unreachable } from "./district/problems.js";
import { announce } from "./dom.js";

/**
 * @import {App} from "./app.js"
 * @import {Screen} from "./exam/player.js"
 */

/**
 * @param {App} app
 * @param {import("./stage.js").Stage} stage
 * @param {string} name the screen's file
 * @param {() => Promise<(app: App) => Screen | undefined>} load
 */
export async function showAside(app, stage, name, load) {
  const before = stage.render;
  const show = await bring(name).then(load).catch(() => null);
  // The candidate went on meanwhile.
  if (stage.render !== before) return undefined;
  if (!show) return announce(app.explain(unreachable()));
  // The browser's "Back" leads to where the candidate came from, and not out of the page.
  if (history.state !== "aside") {
    history.replaceState("before-aside", "");
    history.pushState("aside", "");
  }
  return app.to(() => show(app));
}
