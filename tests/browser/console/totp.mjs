// An officer's authenticator app (RFC 6238).
import { createHmac } from "node:crypto";

export const CODE_MS = 30_000;

/** RFC 6238, as an authenticator app computes it. */
export function totp(key, stepsAhead) {
  const bits = [...key].map((sign) => "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567".indexOf(sign).toString(2).padStart(5, "0")).join("");
  const step = Buffer.from((Math.floor(Date.now() / CODE_MS) + stepsAhead).toString(16).padStart(16, "0"), "hex");
  const mac = createHmac("sha1", Buffer.from(bits.match(/.{8}/gu).map((byte) => parseInt(byte, 2)))).update(step).digest();
  return String((mac.readUInt32BE(mac[19] & 15) & 0x7fffffff) % 1e6).padStart(6, "0");
}
