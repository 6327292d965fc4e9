// Where the programs of released versions are, and what a step does without them.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";

import { skipPage } from "./guide.mjs";

export const RELEASES = JSON.parse(readFileSync("tests/fixtures/releases.json", "utf8"));

export const programOf = (release) => `../shared/released/${release}/pariksha.zst`;

export function skip(program) {
  assert.equal(process.env.CI, undefined, `CI is set, so ${program} must be there`);
  skipPage("upgrade.md");
  return { skipped: `${program} is not there` };
}
