// The commands of docs/operating. The tests type nothing else for what the guide describes, and must have typed all of them in the end.
import assert from "node:assert/strict";
import { readFileSync, readdirSync } from "node:fs";

const commandsOf = (page) =>
  [...readFileSync(`docs/operating/${page}`, "utf8").matchAll(/```sh\n(.*?)\n```/gsu)].flatMap(([, block]) => block.split("\n"));
const commands = new Set(readdirSync("docs/operating").flatMap(commandsOf));
const untyped = new Set(commands);

/** The guide's command that is, or begins with, these words; with what its reader would put in the place of the examples. */
export function fromGuide(words, instead = {}) {
  const found = commands.has(words) ? [words] : [...commands].filter((command) => command.startsWith(words));
  assert.equal(found.length, 1, `the guide has not one command that begins with "${words}"`);
  untyped.delete(found[0]);
  return Object.entries(instead).reduce((command, [example, own]) => command.replaceAll(example, own), found[0]);
}

export const notTyped = () => [...untyped];

/** The steps of this page are skipped, so nobody types its commands. */
export const skipPage = (page) => commandsOf(page).forEach((command) => untyped.delete(command));
