// Which sealed papers a device keeps.
import assert from "node:assert/strict";
import { test } from "node:test";
import { forgetOldPapers } from "../js/lobby/old_papers.js";

const HERE = ["tomorrow", "running", "left", "submitted", "last year"];
const sitting = (state, hash) => ({ state, sealed: hash && { hash } });

async function forgotten(sittings) {
  const gone = [];
  const storage = {
    sealedHashes: async () => HERE, attempts: async () => [{ sealed: { hash: "left" } }, {}],
    forgetSealed: async (hashes) => gone.push(...hashes),
  };
  const papersHere = new Set(HERE);
  await forgetOldPapers({ storage, session: { sittings }, papersHere });
  assert.deepEqual(HERE.filter((hash) => !papersHere.has(hash)), gone);
  return gone;
}

test("papers go that neither the candidate nor an attempt on this device needs", async () => {
  const sittings = [sitting("waiting", "tomorrow"), sitting("started", "running"), sitting("submitted", "submitted")];
  assert.deepEqual(await forgotten(sittings), ["submitted", "last year"]);
});

test("no paper goes while the node does not say which one an exam needs", async () => {
  assert.deepEqual(await forgotten([sitting("open", null)]), []);
});
