// An unsupervised test for scripts that have a hall (hall.mjs).
import { DISTRICT, NODE, addressOf, board, fileWith, newExaminer } from "./hall.mjs";
import { eventually } from "./waiting.mjs";

/**
 * Plans a test of 30 minutes for one person. Returns the link of her slip at the hall's node, once she can start there. The board's day would
 * pause the test, so the hall's own exam is cancelled in that district.
 */
export async function plansTest(name, person, paper) {
  const [{ id }] = await board("sitting", "list");
  await board("sitting", "change", String(id), "--cancel", "--districts", DISTRICT, "--reason", "A test is held", "--yes");
  const files = ["--names", fileWith(`${name}-names.csv`, `Name\n${person}\n`), "--file", fileWith(`${name}.csv`, paper)];
  const plan = ["--district", DISTRICT, "--opens", "now", "--minutes", "30", "--unsupervised"];
  const examiner = await newExaminer("Trainer");
  await examiner("test", "create", "--name", `test-${name}`, "--title", "Science", ...files, ...plan);
  const [slip] = await examiner("test", "slips", `test-${name}`);
  await eventually("the node offers the test", async () => {
    const body = JSON.stringify({ candidate: Number(slip.number), access_code: slip.access_code });
    const response = await fetch(`${addressOf(NODE)}api/v1/sign-in`, { method: "POST", headers: { "Content-Type": "application/json" }, body });
    return (await response.json()).sittings.some(({ released, sealed, test }) => released && sealed && !test.paused_until);
  }, 1_000);
  return `${addressOf(NODE)}${new URL(slip.server_link).hash}`;
}
