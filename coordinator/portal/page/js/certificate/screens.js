// A certificate, its checks and the statement of marks. Their code and their texts are loaded when the first of them is opened.
import { speaker } from "../../../../../node/web/js/words.js";
import { Refused } from "../requests.js";
import { certificateScreen } from "./certificate_screen.js";
import { checkScreen } from "./check_screen.js";
import { completionScreen } from "./completion.js";
import { listScreen } from "./list_screen.js";
import { statementScreen } from "./statement_screen.js";

/** @import {Screen} from "../app.js" */

/**
 * @param {string} language
 * @returns {Promise<Record<string, string>>}
 */
async function textsIn(language) {
  const url = new URL(`../../../locales/${language}-certificate.json`, import.meta.url);
  const texts = await fetch(url).then((response) => (response.ok ? response.json() : null)).catch(() => null);
  if (!texts) throw new Refused("offline");
  return texts;
}

/**
 * @param {Screen} screen
 * @returns {Screen}
 */
const withTexts = (screen) => async (view, ...parts) => {
  const { say, language } = view;
  const texts = await view.awaits(view.visit.remembered(`certificate texts ${language}`, () => textsIn(language)));
  const sayOwn = speaker(texts);
  view.say = (name, values) => (Object.hasOwn(texts, name) ? sayOwn : say)(name, values);
  return screen(view, ...parts);
};

export const showCertificate = withTexts(certificateScreen);
export const showCheck = withTexts(checkScreen);
export const showCompletion = withTexts(completionScreen);
export const showListCheck = withTexts(listScreen);
export const showStatement = withTexts(statementScreen);
