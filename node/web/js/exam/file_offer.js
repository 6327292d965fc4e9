// The answers file of an attempt whose answers do not all count: on the receipt, and before signing out.
import { lastResort } from "../device/page_files.js";
import { saveAs } from "../device/save_as.js";
import { button, h } from "../dom.js";

/**
 * Saves every answer of the attempt as an encrypted file, for an invigilator to take to a node. Gives its name.
 * @param {import("../attempt/attempt.js").Attempt} attempt
 */
export async function saveAnswersFile(attempt) {
  const { answersFile } = await lastResort();
  const file = await answersFile(attempt);
  saveAs(file);
  return file.name;
}

/**
 * What became of the file. A page cannot know more than that the browser has it.
 * @param {import("../question/ask.js").Say} say
 * @param {string | null} name null where it could not be made
 */
export const fileNote = (say, name) =>
  (name ? h("p", { "data-file": name }, say("fileSaved", { name })) : h("p", { class: "error" }, say("fileFailed")));

/**
 * The button, and below it what became of the file.
 * @param {import("../question/ask.js").Say} say
 * @param {import("../attempt/attempt.js").Attempt} attempt
 */
export function fileOffer(say, attempt) {
  const told = h("div", { role: "status" });
  const save = async () => told.replaceChildren(fileNote(say, await saveAnswersFile(attempt).catch(() => null)));
  return h("div", { class: "no-print" }, button("save-answers", say("saveFile"), save), told);
}
