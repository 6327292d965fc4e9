// Safe Exam Browser (SEB), by its JavaScript API. Its header would not do: Windows sends none to the second node, and macOS none at all.
import { wait } from "../waiting.js";

/** SEB adds its object after the page has begun to run. It is waited for so long, once. */
const LATE_MS = 3_000;
const LOOK_MS = 100;

/** @type {Promise<void> | undefined} */
let waited;

/** @returns {{configKey?: string, updateKeys?: (then: () => void) => void} | undefined} */
const security = () => Reflect.get(globalThis, "SafeExamBrowser")?.security;

export const isInSeb = () => security() !== undefined || /\bSEB\b/u.test(globalThis.navigator?.userAgent ?? "");

/** On macOS, SEB calls it by its name. */
function parikshaKeysUpdated() {}

/** Empty while SEB has not told it. On macOS, it does so only when it is asked. */
function hashNow() {
  const hash = security()?.configKey ?? "";
  if (/^[0-9a-f]{64}$/iu.test(hash)) return hash;
  Object.assign(globalThis, { parikshaKeysUpdated });
  security()?.updateKeys?.(parikshaKeysUpdated);
  return "";
}

async function waitForHash() {
  for (let ms = 0; ms < LATE_MS && !hashNow(); ms += LOOK_MS) await wait(LOOK_MS);
}

/** What a start tells of SEB; nothing in another browser. The hash is of the address as it was loaded, which the sign-in rewrites. */
export async function sebProof() {
  if (!isInSeb()) return {};
  waited ??= waitForHash();
  await waited;
  return { seb: { url: performance.getEntriesByType("navigation")[0]?.name ?? location.href, hash: hashNow() } };
}

/** The exam's file names this address, and SEB ends instead of opening it. */
export const quitSeb = () => location.assign("/quit");
