// The answers file of an attempt whose answers do not all count: on the receipt, and before signing out.
import { lastResort } from "../device/page_files.js";
import { saveAs } from "../device/save_as.js";
import { button, h, setText } from "../dom.js";

/**
 * Saves every answer of the attempt as an encrypted file, for an invigilator to take to a node.
 * @param {import("../attempt/attempt.js").Attempt} attempt
 */
export async function saveAnswersFile(attempt) {
  const { answersFile } = await lastResort();
  saveAs(await answersFile(attempt));
}

/**
 * The button, and below it that it failed, if it did.
 * @param {import("../question/ask.js").Say} say
 * @param {import("../attempt/attempt.js").Attempt} attempt
 */
export function fileOffer(say, attempt) {
  const failed = h("p", { class: "error", role: "alert", hidden: true });
  const save = async () => {
    failed.hidden = await saveAnswersFile(attempt).then(() => true, () => false);
    setText(failed, failed.hidden ? "" : say("fileFailed"));
  };
  return h("div", { class: "no-print" }, button("save-answers", say("saveFile"), save), failed);
}
