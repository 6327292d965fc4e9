// A desktop with the screen reader Orca and a whole Chromium, on a display and a bus of its own. Keys go through the X server, so Orca
// gets them as it gets a keyboard's. What Orca says is read from its log; it has no voice here. Only one Orca runs for each user.
import assert from "node:assert/strict";
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { ARGS, WHOLE, chromium, listen, prepared, telling } from "./page.mjs";
import { eventually } from "./waiting.mjs";

const run = promisify(execFile);

/** Orca has finished when it says nothing more for this long. It waits 100 ms before it speaks a live region. */
const QUIET_MS = 400;
/** Words that do not come while Orca is idle for this long count as not spoken. */
const SILENCE_MS = 8_000;
/** The most presses of one key on the way to a control or a line. */
const PRESSES_MAX = 40;

/** `--test-type` hides the bar that warns of `--no-sandbox`. Without a window manager, keys go to the window under the pointer. */
const WINDOW = ["--force-renderer-accessibility", "--test-type", "--window-position=0,0", "--window-size=1280,900"];

/** Orca runs this file when it starts. Its log is buffered otherwise. */
const CUSTOMIZATIONS = `import orca.debug
orca.debug.debugFile.reconfigure(line_buffering=True)
`;
const SETTINGS = { general: { enableKeyEcho: false }, profiles: { default: { profile: ["Default", "default"] } }, pronunciations: {}, keybindings: {} };

/** A text in the log ends with its voice, and may have several lines. */
const SPEECH = /SPEECH OUTPUT: '(.*?)' ?(?:voice=\w+)?(?:\{[^\n]*\}|None|\[[^\n]*\])?\n(?=\d\d:|\n|\S|$)/gsu;

export class Listener {
  /** What was expected, and was not spoken or was repeated. */
  faults = [];
  /** What was done, each with the index of the first text that was spoken after it. */
  #steps = [];
  #log;
  #environment;

  constructor(log, environment) {
    this.#log = log;
    this.#environment = environment;
  }

  #texts() {
    const texts = [...readFileSync(this.#log, "utf8").matchAll(SPEECH)];
    return texts.map(([, text]) => text.replace(/\s+/gu, " ").trim()).filter(Boolean);
  }

  /** Begins a new paragraph of the transcript. */
  step(what) {
    this.#steps.push({ what, from: this.#texts().length });
  }

  /** What was spoken since the step began, as one text. */
  get heard() {
    return this.#texts().slice(this.#steps.at(-1)?.from ?? 0).join(" ");
  }

  get transcript() {
    const texts = this.#texts();
    return this.#steps.map(({ what, from }, index) => {
      const spoken = texts.slice(from, this.#steps[index + 1]?.from);
      return [what, ...(spoken.length > 0 ? spoken : ["(nothing)"]).map((text) => `    ${text}`)].join("\n");
    }).join("\n");
  }

  /** Waits until `isDone`, or until Orca has neither spoken nor been at work for `quietMs`. */
  async #listens(quietMs, isDone = () => false) {
    let [before, since] = [null, 0];
    await eventually("Orca is quiet", () => {
      const log = readFileSync(this.#log, "utf8");
      // The page's clock causes an event each second, which is no news.
      const now = Math.max(log.lastIndexOf("SPEECH OUTPUT"), log.lastIndexOf("PROCESS OBJECT EVENT object:state-changed:focused"));
      const isAtWork = log.lastIndexOf("vvvvv PROCESS OBJECT") > log.lastIndexOf("^^^^^ PROCESS OBJECT");
      if (now !== before) [before, since] = [now, performance.now()];
      return isDone() || (!isAtWork && performance.now() - since > quietMs);
    });
  }

  /** Expects each of `wanted` exactly once in this step. A fault does not end the story, so that the transcript is whole. */
  async hears(...wanted) {
    const count = (words) => this.heard.split(words).length - 1;
    await this.#listens(SILENCE_MS, () => wanted.every(count));
    await this.#listens(QUIET_MS);
    const faulty = wanted.filter((words) => count(words) !== 1);
    this.faults.push(...faulty.map((words) => `${this.#steps.at(-1).what}: ${words} was spoken ${count(words)} times`));
  }

  /** Presses a key, named as `xdotool` names it. */
  async press(key) {
    await run("xdotool", ["key", key], { env: this.#environment });
  }

  async type(text) {
    await run("xdotool", ["type", "--delay", "60", "--", text], { env: this.#environment });
    await this.#listens(QUIET_MS);
  }

  /** Presses a key again and again, until Orca answers it with `wanted`. A press without an answer is a fault. */
  async pressUntil(key, wanted) {
    for (let presses = 0; presses < PRESSES_MAX; presses += 1) {
      const from = this.#texts().length;
      await this.press(key);
      await this.#listens(SILENCE_MS, () => this.#texts().length > from);
      await this.#listens(QUIET_MS);
      const answer = this.#texts().slice(from).join(" ");
      if (answer === "") this.faults.push(`${this.#steps.at(-1).what}: nothing was spoken on the way to ${wanted}`);
      if (answer === "" || wanted.test(answer)) return;
    }
    assert.fail(`${key} does not lead to ${wanted}`);
  }
}

/** Starts the display, the buses and Orca, and adds each process to `started`. Returns the environment of that desktop. */
async function startDesktop(folder, started) {
  const env = {
    PATH: process.env.PATH, HOME: folder, XDG_RUNTIME_DIR: folder, LANG: "C.UTF-8", ACCESSIBILITY_ENABLED: "1", GSETTINGS_BACKEND: "memory",
    DBUS_SESSION_BUS_ADDRESS: `unix:path=${join(folder, "bus")}`, SPEECHD_CMD: "/bin/false",
  };
  const start = (program, ...args) => {
    const child = spawn(program, args, { env, detached: true, stdio: ["ignore", "pipe", "ignore"] });
    started.push(child);
    return child;
  };
  const firstLine = async ({ stdout }) => String((await once(stdout, "data"))[0]).trim();
  env.DISPLAY = `:${await firstLine(start("Xvfb", "-displayfd", "1", "-screen", "0", "1280x900x24", "-nolisten", "tcp", "-noreset"))}`;
  await firstLine(start("dbus-daemon", "--session", "--nofork", "--print-address", `--address=${env.DBUS_SESSION_BUS_ADDRESS}`));
  const settings = join(folder, ".local/share/orca");
  mkdirSync(settings, { recursive: true });
  writeFileSync(join(settings, "orca-customizations.py"), CUSTOMIZATIONS);
  writeFileSync(join(settings, "user-settings.conf"), JSON.stringify(SETTINGS));
  const log = join(folder, "orca.log");
  writeFileSync(log, "");
  const orca = start("orca", `--debug-file=${log}`);
  await eventually("Orca starts", () => orca.exitCode !== null || readFileSync(log, "utf8").includes("Screen reader on"));
  assert.equal(orca.exitCode, null, "Orca has ended. Is another one running?");
  return { env, log };
}

/** Ends a process with all that it has started. */
function endGroup({ pid }) {
  try {
    process.kill(-pid, "SIGKILL");
  } catch {
    // It has ended by itself.
  }
}

/** Runs `use({ page, listener })`, and prints the transcript. `PARIKSHA_ORCA_LOG` names a file that gets Orca's whole log. */
export async function withOrca(use) {
  const folder = mkdtempSync(join(tmpdir(), "pariksha-orca-"));
  const [started, complaints] = [[], []];
  const endDesktop = () => started.splice(0).reverse().forEach(endGroup);
  // Ctrl-C does not reach other process groups. Playwright answers it by ending this process.
  process.once("exit", endDesktop);
  let context;
  try {
    const { env, log } = await startDesktop(folder, started);
    const listener = new Listener(log, env);
    context = await prepared(await chromium.launchPersistentContext(join(folder, "profile"), {
      executablePath: WHOLE, headless: false, env, viewport: null, locale: "en-IN",
      args: [...ARGS.filter((each) => each !== "--headless"), ...WINDOW],
    }));
    const [page] = context.pages();
    listen(page, complaints);
    try {
      await telling(page, () => use({ page, listener }));
    } finally {
      console.log(listener.transcript);
      if (process.env.PARIKSHA_ORCA_LOG) copyFileSync(log, process.env.PARIKSHA_ORCA_LOG);
    }
    assert.deepEqual([...listener.faults, ...complaints], []);
  } finally {
    await context?.close();
    endDesktop();
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  }
}
