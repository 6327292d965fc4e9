// Reports that are begun and not sent. They stay in this browser through a reload, a dead node and a replaced code.

/** @typedef {{ path: string, name: string, id: string, text: string, found: string, statement: string, witnesses: string }} Draft */

const KEY = "hall-drafts";
/** Beyond so many, the one that was changed longest ago goes. */
const DRAFTS_MAX = 20;

/** @returns {Draft[]} */
export const drafts = () => JSON.parse(localStorage.getItem(KEY) ?? "[]");
/** @param {Draft[]} all */
const store = (all) => localStorage.setItem(KEY, JSON.stringify(all.slice(-DRAFTS_MAX)));
/** @param {string} path */
const without = (path) => drafts().filter((draft) => draft.path !== path);

/** @param {Draft} draft */
export const keepDraft = (draft) => store([...without(draft.path), draft]);
/** @param {string} path */
export const dropDraft = (path) => store(without(path));
export const dropDrafts = () => localStorage.removeItem(KEY);
