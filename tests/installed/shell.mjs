// Running programs, and waiting for what they bring about.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";

export const { WORK, ROOTS } = process.env;

/** Runs a program to its end. `all` is what a person at the terminal reads. */
export function run([program, ...args], input = "") {
  return new Promise((resolve, reject) => {
    const child = spawn(program, args, { timeout: 400_000 });
    const result = { out: "", all: "" };
    child.stdout.setEncoding("utf8").on("data", (text) => Object.assign(result, { out: result.out + text, all: result.all + text }));
    child.stderr.setEncoding("utf8").on("data", (text) => Object.assign(result, { all: result.all + text }));
    child.stdin.on("error", () => {}).end(input);
    child.on("error", reject).on("close", (code) => resolve({ ...result, code }));
  });
}

/** What a command printed that must succeed. */
export function succeeded({ code, out, all }) {
  assert.equal(code, 0, all);
  return out.trim();
}

/** A shell command outside the machines. */
export const sh = async (command) => succeeded(await run(["bash", "-ec", command]));

/** A server outside the machines; it ends with the test. */
export const serve = (command) => spawn("bash", ["-ec", command], { stdio: "ignore" });

/** Tries until `check` does not throw. */
export async function eventually(check, seconds = 120) {
  const end = performance.now() + seconds * 1000;
  for (;;) {
    try {
      return await check();
    } catch (error) {
      if (performance.now() > end) throw error;
      await sleep(1000);
    }
  }
}
