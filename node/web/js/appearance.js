// How the page is shown now: its texts, and what the candidate prefers, kept on this device.
import { applyPreferences, preferencesFrom, preferencesKey, withNeeds } from "./preferences.js";
import { wait } from "./waiting.js";
import { NAMES, speakerOf } from "./words.js";

/**
 * @import {Preferences} from "./preferences.js"
 * @typedef {{setting(name: string): Promise<any>, setSetting(name: string, value: unknown): Promise<unknown>}} Settings
 */

const WORDS_RETRY_MS = 1_000;
const MEDIUM_WAIT_MS = 4_000;

/**
 * Whether the page's texts come in a medium, and soon. The node that served the page may be gone, and the exam must not wait for it.
 * @param {string} medium
 */
const canSpeak = async (medium) => medium in NAMES && Promise.race([speakerOf(medium).then(Boolean, () => false), wait(MEDIUM_WAIT_MS)]);

/** The language in which somebody read the portal or another exam server, whose link led here. */
const HANDED = /[#&]lang=(\w+)$/u.exec(globalThis.location?.hash ?? "")?.[1];
const wantedLanguages = () => (HANDED ? [HANDED, ...navigator.languages] : navigator.languages);

export class Appearance {
  preferences = preferencesFrom(null, wantedLanguages());
  /** @type {import("./question/ask.js").Say} */
  say = (name) => name;
  /** @type {readonly string[]} */
  #needs = [];

  /**
   * Reads what a candidate prefers, or else this device, and waits for the texts.
   * @param {Settings} settings
   * @param {number | undefined} candidate
   * @param {readonly string[]} [needs] what the registration grants them
   * @param {string} [medium] the page's language, until they choose anything at this device
   */
  async read(settings, candidate, needs = [], medium = undefined) {
    const own = candidate === undefined ? undefined : await settings.setting(preferencesKey(candidate));
    const kept = own ?? (await settings.setting(preferencesKey(undefined)));
    const language = !own && medium && (await canSpeak(medium)) ? medium : kept?.language;
    this.#needs = needs;
    this.preferences = withNeeds(preferencesFrom({ ...kept, language }, wantedLanguages()), needs, own?.needs);
    await this.speak();
  }

  /** Waits for the texts, however long that takes: without them there is nothing to show. */
  async speak() {
    for (;;) {
      try {
        this.say = await speakerOf(this.preferences.language);
        return applyPreferences(this.preferences, document.documentElement);
      } catch {
        await wait(WORDS_RETRY_MS);
      }
    }
  }

  /**
   * Changes it, from now on; throws a Problem where the texts of a language cannot be fetched.
   * @param {Partial<Preferences>} change
   * @param {Settings} settings
   * @param {number | undefined} candidate
   */
  async change(change, settings, candidate) {
    const preferences = { ...this.preferences, ...change };
    this.say = await speakerOf(preferences.language);
    this.preferences = preferences;
    applyPreferences(preferences, document.documentElement);
    await settings.setSetting(preferencesKey(candidate), { ...preferences, needs: this.#needs });
  }
}
