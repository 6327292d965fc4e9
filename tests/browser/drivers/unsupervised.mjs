// An unsupervised test for scripts that have a hall (hall.mjs). An officer holds it, so the day of the hall's own exam does not pause it.
import { DISTRICT, NODE, addressOf, board, fileWith } from "./hall.mjs";
import { eventually } from "./waiting.mjs";

/** Plans a test of 30 minutes for one person. Returns the link of her slip at the hall's node, once she can start there. */
export async function plansTest(name, person, paper) {
  const files = ["--names", fileWith(`${name}-names.csv`, `Name\n${person}\n`), "--file", fileWith(`${name}.csv`, paper)];
  const plan = ["--district", DISTRICT, "--opens", "now", "--minutes", "30", "--unsupervised"];
  await board("test", "create", "--name", name, "--title", "Science", ...files, ...plan);
  const [slip] = await board("test", "slips", name);
  await eventually("the node offers the test", async () => {
    const body = JSON.stringify({ candidate: Number(slip.number), access_code: slip.access_code });
    const response = await fetch(`${addressOf(NODE)}api/v1/sign-in`, { method: "POST", headers: { "Content-Type": "application/json" }, body });
    return (await response.json()).sittings.some(({ released, sealed }) => released && sealed);
  }, 1_000);
  return `${addressOf(NODE)}${new URL(slip.link).hash}`;
}
