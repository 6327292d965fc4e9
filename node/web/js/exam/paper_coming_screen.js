// The exam has begun and its paper is not here yet: says what is awaited, while the time is shown at the top.
import { button, h, show } from "../dom.js";

/** @param {import("./room.js").Room} room */
export function showPaperComing(room) {
  const { say } = room;
  const trouble = h("div", {});
  show(
    h("h1", { "data-view": "paper-coming" }, say("paperAwaited")),
    h("p", {}, say("paperAwaitedHint")), h("p", {}, say("paperAwaitedLong")), trouble,
    h("div", { class: "row" }, button("to-list", say("toExams"), () => room.openSittings())),
  );
  const changed = () => room.showTrouble(trouble);
  changed();
  return { changed };
}
