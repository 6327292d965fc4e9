// The console notices a photo whose file is cut off, whichever browser would draw it.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

// No package.json tells Node that the console's scripts are modules.
const { isCutOff } = await import(`data:text/javascript;base64,${readFileSync("coordinator/console/assets/pictures.js", "base64")}`);

/** The frame of a JPEG with a thumbnail, two scans, a stuffed byte, a restart marker and padding. */
const JPEG = Buffer.from("ffd8 ffe10008ffd80102ffd9 ffda000301 12ff0034ffd056 ffc40004ffd9 ffda000301 789abcdeff ffd9".replaceAll(" ", ""), "hex");
const PICTURES = { JPEG, PNG: readFileSync("tests/browser/kinds/map.png"), WebP: readFileSync("docs/screens/console-slips.webp") };

for (const [kind, bytes] of Object.entries(PICTURES)) {
  test(`a ${kind} is cut off at every length but its own, and may have a trailer`, () => {
    assert.equal(isCutOff(bytes), false);
    assert.equal(isCutOff(Buffer.concat([bytes, Buffer.from("a phone's video")])), false);
    // The checksum of a PNG's empty last chunk does not matter.
    for (let length = 12; length < bytes.length - (kind === "PNG" ? 4 : 0); length += 1) assert.ok(isCutOff(bytes.subarray(0, length)), `${length} bytes`);
  });
}
