// A publication's key for anybody, in one medium.
import { h } from "../../../../../node/web/js/dom.js";
import { back, keyTitles, stageLine } from "../pieces.js";
import { pathOf } from "../routes.js";
import { goToCard, languageChoice, pagedCards } from "./pages.js";
import { keyRowsOf } from "./rows.js";
import { paperOf, readerOf } from "./source.js";

/**
 * @param {import("../view.js").View} view
 * @param {string} exam
 * @param {string} number the publication's
 * @param {string} name the paper's
 * @param {string} [medium]
 * @param {string} [no] the question to go to
 */
export async function showKey(view, exam, number, name, medium, no = "0") {
  const { say } = view;
  const remembered = (/** @type {string} */ path) => view.visit.remembered(path, () => view.ask(path));
  const base = pathOf(["exams", exam, number]);
  const [{ title, heading, papers }, paper] = await Promise.all([remembered(base), paperOf(view, exam, number, name)]);
  const reader = readerOf(view, paper, [medium]);
  const keys = await remembered(`${base}/${pathOf(["keys", name])}?medium=${encodeURIComponent(reader.language)}`);
  const route = ["key", exam, number, name];
  view.show(
    back(["publication", exam, number], title),
    h("h1", {}, keyTitles(view, papers).get(name)),
    h("p", { class: "lead" }, h("bdi", {}, paper.title[reader.language] ?? Object.values(paper.title)[0])),
    stageLine(view, heading), h("p", {}, say("public.keyLead")),
    languageChoice(reader, say("medium"), (language) => view.replace([...route, language])),
    pagedCards(reader, keyRowsOf(paper, keys), { no: Number(no), route: [...route, reader.language] }),
  );
  goToCard(Number(no));
}
