// The manual's page "Connect your own system", followed to the letter in the programme of programme.mjs. Its script holds a third round
// with a token, and its copy of the marks must equal the workbook after each change.
import assert from "node:assert/strict";
import { execFile, execFileSync } from "node:child_process";
import { copyFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { DatabaseSync } from "node:sqlite";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { PASSWORD } from "./people.mjs";
import { PROGRAM, ctl, eventually, local, path, workbook } from "./system.mjs";

const inCheckout = (name) => fileURLToPath(new URL(`../../../${name}`, import.meta.url));
const PAGE = readFileSync(inCheckout("docs/guides/connect.md"), "utf8");
/** `tests/run` installs the version that the page names. */
const GENERATOR = inCheckout(`target/openapi-python-client/${PAGE.match(/openapi-python-client==(\S+)/u)[1]}`);
const inFolder = (name) => path(`connect/${name}`);

async function run(program, words, more = {}) {
  const env = { ...process.env, PYTHONPATH: GENERATOR, PATH: `${GENERATOR}/bin:${process.env.PATH}`, ...more };
  return (await promisify(execFile)(program, words, { cwd: inFolder(""), env })).stdout.trim();
}

/** Cuts the script out of the page, and runs the page's command that generates the client. */
export async function generatesClient() {
  mkdirSync(inFolder(""));
  writeFileSync(inFolder("connect.py"), PAGE.match(/```python\n(.*?)```/su)[1]);
  copyFileSync(inCheckout("docs/reference/ops.openapi.json"), inFolder("ops.openapi.json"));
  const printed = await run("sh", ["-c", `${PAGE.match(/^openapi-python-client generate .*/mu)[0]} 2>&1`]);
  assert.doesNotMatch(printed, /Endpoint will not be generated/u);
}

/** An institute's own system, which has only the script and two tokens. */
export class OwnSystem {
  static async connects(programme, managersName) {
    const { ca, urls } = JSON.parse(readFileSync(path("ops.json"), "utf8"));
    writeFileSync(inFolder("ca.pem"), ca);
    const manager = path("manager.token");
    execFileSync(PROGRAM, ["ctl", "--token-file", manager, "login", managersName], { input: `${PASSWORD}\n`, stdio: "pipe" });
    for (const [name, ...flags] of [["app"], ["reader", "--read-only"]]) {
      await ctl("--token-file", manager, "token", "add", name, "--programme", programme, "--out", path(`${name}.token`), ...flags);
    }
    return Object.assign(new OwnSystem(), { programme, manager, main: urls[0] });
  }

  /** Copying marks takes only the read-only token. */
  script(...words) {
    const token = readFileSync(path(words[0] === "marks" ? "reader.token" : "app.token"), "utf8").trim();
    return run("python3", ["connect.py", ...words], { MAIN: this.main, PROGRAMME: this.programme, TOKEN: token });
  }

  asManager(...words) {
    return ctl("--token-file", this.manager, ...words);
  }

  /** Returns the workbook's marks, such as "1/2" or "held-back", by ID and then by round. */
  async #inWorkbook() {
    rmSync(path("marks.xlsx"), { force: true });
    await local("ctl", "--token-file", this.manager, "round", "marks", this.programme, "--out", path("marks.xlsx"));
    const inRound = (row, round) => {
      const cell = (pattern) => Object.entries(row).find(([header]) => header.startsWith(`Round ${round}: `) && pattern.test(header))?.[1];
      return cell(/: out of$/u) ? `${cell(/^(?!.*: (out of|%|remark)$)/u)}/${cell(/: out of$/u)}` : cell(/: remark$/u)?.replace(" ", "-");
    };
    return Object.fromEntries(workbook(path("marks.xlsx")).map((row) => [row.ID, [1, 2, 3].map((round) => inRound(row, round))]));
  }

  /** Waits until the workbook has these marks. One run of the script must then give the same. Returns the copy's tables. */
  async copies(expected) {
    await eventually(async () => assert.deepEqual(await this.#inWorkbook(), expected));
    await this.script("marks");
    const copy = new DatabaseSync(inFolder("marks.db"), { readOnly: true });
    const [marks, certificates] = ["marks ORDER BY round", "certificates ORDER BY id"].map((table) => copy.prepare(`SELECT * FROM ${table}`).all());
    copy.close();
    const shown = ({ status, total, max }) => (status === "marked" ? `${total}/${max}` : status);
    const each = Object.entries(Object.groupBy(marks, ({ id }) => id));
    assert.deepEqual(Object.fromEntries(each.map(([id, own]) => [id, own.map(shown)])), expected);
    return { marks, certificates };
  }
}
