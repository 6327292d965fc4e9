// What the board sends by other ways while the line is cut.
import { SLOW_MS, addressOf, call, newId } from "./client.js";
import { explain, show, tell } from "./dialog.js";
import { h, redraw } from "./dom.js";
import { hall, roomExams } from "./hall.js";
import { button, field, fileButton, offer } from "./parts.js";
import { clock, day, t } from "./texts.js";

/** @returns {import("./hall.js").Screen} */
export const noLineScreen = () => ({
  render: () => [
    h("div.ruled", {}, h("h1", {}, t(hall.cut ? "no-line.cut" : "no-line.up")), h("p", {}, t("no-line.hint"))),
    offer(t("telephone.title"), t("telephone.hint"), button(t("telephone.open"), telephone)),
    ...[...new Set(roomExams().map(({ paper }) => paper))].map((paper) =>
      offer(t("shares.title"), t("shares.hint", { paper }), button(t("shares.open"), () => shares(paper)))),
    offer(t("bundle.title"), t("bundle.hint"), fileButton(t("bundle.open"), bundle)),
  ],
});

const telephone = () => show(() => ({
  title: t("telephone.title"),
  body: [field(t("telephone.label"), { name: "code", inputmode: "numeric", class: "code" })],
  confirm: t("telephone.yes"),
  async act(form) {
    const { title, change, window: times, sealed } = await call("telephone", { code: form.get("code") });
    tell(t("telephone.done"), `${title} ${change}.`,
      times ? t("telephone.window", { from: clock(times[0]), to: clock(times[1]) }) : t("paper.stopped.advice"),
      times && sealed ? t("paper.sealed.advice") : "");
  },
}));

/** A paper's key does not travel between nodes, so each one gets the shares. @param {string} paper */
function shares(paper) {
  let count = 2;
  show(() => ({
    title: t("shares.title"),
    body: Array.from({ length: count }, (_, index) =>
      field(t("shares.label", { n: index + 1 }), { name: "share", rows: 3, required: index === 0, autocapitalize: "none" }, "", "textarea")),
    buttons: [button(t("shares.more"), () => [(count += 1), redraw()])],
    confirm: t("shares.yes"),
    async act(form) {
      const [body, id, lines] = [{ shares: form.getAll("share").filter(Boolean) }, newId(), /** @type {string[]} */ ([])];
      const open = (node = "") => call(`shares/${paper}`, body, { node, id });
      await open();
      for (const server of hall.servers) {
        await open(addressOf(server)).catch((failure) => lines.push(`${t("shares.missed", server)} ${explain(failure)}`));
      }
      tell(t("shares.done"), ...lines);
    },
  }));
}

/** @param {File[]} files */
async function bundle([file]) {
  const { made, older } = await call("bundle", file, { withinMs: SLOW_MS });
  tell(t("bundle.done"), t(older ? "bundle.older" : "bundle.made", { time: `${day(made)}, ${clock(made)}` }));
}
