// The commands of docs/operating. The tests type nothing else for what the guide describes, and must have typed all of them in the end.
import assert from "node:assert/strict";
import { readFileSync, readdirSync } from "node:fs";

const pages = readdirSync("docs/operating").map((page) => readFileSync(`docs/operating/${page}`, "utf8"));
const commands = new Set(pages.flatMap((page) => [...page.matchAll(/```sh\n(.*?)\n```/gsu)].flatMap(([, block]) => block.split("\n"))));
const untyped = new Set(commands);

/** The guide's command that is, or begins with, these words; with what its reader would put in the place of the examples. */
export function fromGuide(words, instead = {}) {
  const found = commands.has(words) ? [words] : [...commands].filter((command) => command.startsWith(words));
  assert.equal(found.length, 1, `the guide has not one command that begins with "${words}"`);
  untyped.delete(found[0]);
  return Object.entries(instead).reduce((command, [example, own]) => command.replaceAll(example, own), found[0]);
}

export const notTyped = () => [...untyped];
