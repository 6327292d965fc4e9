// The work that the portal asks for after many wrong codes from one address.
import { blake3 } from "../../../../node/web/js/attempt/blake3.js";
import { wait } from "../../../../node/web/js/waiting.js";

/** After so long the page does what else it has to do. */
const SLICE_MS = 30;

/**
 * The first number for which the hash of challenge and number begins with so many zero bits.
 * @param {string} challenge
 * @param {number} bits at most 32
 * @param {AbortSignal} signal
 */
export async function stampFor(challenge, bits, signal) {
  const encoder = new TextEncoder();
  let rested = performance.now();
  for (let stamp = 0; ; stamp += 1) {
    const hash = await blake3(encoder.encode(`${challenge} ${stamp}`));
    if (Math.clz32(parseInt(hash.slice(0, 8), 16)) >= bits) return String(stamp);
    if (performance.now() - rested > SLICE_MS) {
      await wait(0);
      signal.throwIfAborted();
      rested = performance.now();
    }
  }
}
