// A recruiter checks a file of certificates. The screen names the rows that need attention, and the report has every row.
import { button, h, setText } from "../../../../../node/web/js/dom.js";
import { contact } from "../contact.js";
import { countOf, shortened } from "../format.js";
import { back, badge, code, complaint, download, facts, link } from "../pieces.js";
import { LIST_BYTES_MAX, LIST_ROWS_MAX, checkRows, readList, reportOf } from "./list.js";
import { checkPath } from "./query.js";
import { VERDICT_TONES } from "./verdict.js";

/**
 * @import {View} from "../view.js"
 * @import {List, Row} from "./list.js"
 */

const ROW_CHARS_SHOWN = 80;

/** @param {View} view */
export async function listScreen(view) {
  const { say } = view;
  const { element, tell } = complaint();
  const take = async () => {
    const file = input.files?.[0];
    if (!file) return;
    const bytes = await file.slice(0, LIST_BYTES_MAX).arrayBuffer().catch(() => new ArrayBuffer(0));
    const list = readList(new Uint8Array(bytes));
    // The same file can then be chosen again once it is mended.
    input.value = "";
    if (!list.rows.some(({ query }) => query)) tell(say("list.none"));
    else if (file.size > LIST_BYTES_MAX || list.rows.length > LIST_ROWS_MAX) tell(say("list.long", { rows: countOf(LIST_ROWS_MAX), mb: LIST_BYTES_MAX >> 20 }));
    else await run(view, list);
  };
  const input = h("input", { type: "file", accept: ".csv,.tsv,.txt,text/*", hidden: true, change: take });
  view.show(
    back(["check"], say("check.title")), h("h1", {}, say("list.title")), h("p", {}, say("list.lead")),
    h("p", { class: "posted" }, code("TET-1/0123456789, ABCD-EFGH-JKLM-NPQR")), h("p", { class: "hint" }, say("list.private")),
    element, input, button("choose", say("list.choose"), () => input.click(), { class: "main" }),
  );
}

/**
 * @param {View} view
 * @param {List} list
 */
async function run(view, list) {
  const { say } = view;
  const { rows } = list;
  const progress = h("p", {});
  view.show(h("h1", {}, say("list.title")), progress);
  const failure = await view.awaits(checkRows(rows,
    (body) => view.ask(checkPath(body), { method: "POST", body }),
    (done) => setText(progress, say("list.progress", { done: countOf(done), count: countOf(rows.length) })),
  )).then(() => null, (error) => view.explain(error));
  const groups = Object.keys(VERDICT_TONES).map((name) => rows.filter(({ verdict }) => verdict === name)).filter(({ length }) => length > 0);
  const doubtful = groups.flat().filter(({ verdict, repeats }) => verdict !== "unchecked" && (verdict !== "stands" || repeats));
  view.show(
    h("h1", {}, say("list.title")),
    failure && [h("p", { class: "error", role: "alert" }, failure), button("again", say("list.resume"), () => run(view, list), { class: "main" })],
    h("div", { class: "list-counts" }, facts(groups.map(({ 0: { verdict }, length }) =>
      [say(`listed.${verdict}`), h("b", { "data-count": verdict }, countOf(length))]))),
    h("p", { class: "notice" }, say("list.compare")),
    download(view, say("list.download"), "checked-certificates.csv", async () => new Blob([reportOf(view, list)])),
    doubtful.length > 0 && [
      h("h2", {}, say("list.doubtful")), h("ul", { class: "list-rows" }, doubtful.map((row) => rowOf(view, row))), contact(view),
    ],
    link("another", ["check-file"], say("list.another"), { class: "button" }),
  );
}

/**
 * A row's own check opens in another tab, so that the list stays.
 * @param {View} view
 * @param {Row} row
 */
function rowOf({ say }, { no, cells, query, verdict, repeats, check }) {
  return h("li", { "data-row": no, "data-listed": verdict },
    h("p", {}, h("b", {}, say("list.row", { no })), " ", badge(VERDICT_TONES[verdict], say(`listed.${verdict}`))),
    check && h("p", {}, h("bdi", {}, check.name)),
    repeats && h("p", {}, badge("warn", `${say("list.repeats")}: ${repeats.no}`)),
    query
      ? link("open", ["check", ...query.number.split("/"), query.check_code], code(query.number), { target: "_blank" })
      : h("p", {}, h("bdi", {}, shortened(cells.join(", "), ROW_CHARS_SHOWN))));
}
