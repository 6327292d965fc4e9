// An examiner at the console, whose presses and fields are counted, and what the stories of examiners share.
import assert from "node:assert/strict";
import { Desk } from "./desk.mjs";
import { PASSWORD, activate } from "./people.mjs";
import { Candidate } from "./system.mjs";

/** Both keys are the first option. */
export const questions = (subject) => ["stem,a,b,key", `What helps a child with ${subject}?,Practice,Haste,A`, `Who leads in ${subject}?,Pupil,Bell,A`];

/** Begins the test of a slip's teacher with these options chosen. Returns what makes her hand in. */
export async function begins({ address, candidate, code }, sitting, choices) {
  const teacher = new Candidate(address, candidate, code);
  await teacher.begin(sitting, choices.map((choice) => ({ choice })));
  return () => teacher.handIn();
}

export class Examiner extends Desk {
  actions = [];

  static async signsIn(device, name) {
    const examiner = Object.assign(new Examiner(), await Desk.open(device), { name, isLecturer: true });
    await examiner.fill({ Name: name, Password: PASSWORD });
    await examiner.follow("Sign in");
    return examiner;
  }

  press(name, within) {
    this.actions.push(name);
    return super.press(name, within);
  }

  fill(values) {
    this.actions.push(...Object.keys(values));
    return super.fill(values);
  }

  /** Prints and bounds the actions since the last count. */
  counts(what, most) {
    const actions = this.actions.splice(0);
    console.log(`${this.name}, ${what}: ${actions.length} actions: ${actions.join("; ")}`);
    assert.ok(actions.length <= most, what);
  }

  /** The test's page is open, and changes without a reload. */
  async seesMarksShown() {
    await this.page.locator("#next.good").waitFor().catch((error) => this.fail(error));
  }

  /** Opens every link that her pages lead to. None is refused, and none speaks of what is the board's. Returns the addresses. */
  async opensEveryLink(first = "/tests", read = () => {}) {
    // Each address has the page against which its links resolve. For a fragment, that is the page that loads it.
    const found = new Map([[first, undefined]]);
    for (const [address, loader] of found) {
      const response = await this.page.request.get(address);
      assert.equal(response.status(), 200, `${this.name}: ${address}`);
      if (!response.headers()["content-type"].startsWith("text/html") || response.headers()["content-disposition"]) continue;
      const html = await response.text();
      assert.doesNotMatch(html, /second officer|two officers|six digits/iu, address);
      read(html);
      await this.checkWords(html, address);
      const base = loader ?? response.url();
      for (const [, kind, link] of html.matchAll(/(<a [^>]*?href|data-load)="([^"#]+)/gu)) {
        const url = new URL(link.replaceAll(/&(?:amp|#38);/gu, "&"), base);
        const next = url.pathname + url.search;
        if (url.origin === new URL(response.url()).origin && url.pathname !== "/sign-in" && !found.has(next)) {
          found.set(next, kind === "data-load" ? base : undefined);
        }
      }
    }
    return [...found.keys()];
  }
}

/** `confirm` presses the form's button, and returns the officer who has come to the invitation. */
export async function addsExaminer(device, officer, fields, confirm) {
  await officer.go("People");
  await officer.press("Add an examiner…");
  await officer.fill(fields);
  const last = await confirm();
  const desk = await activate(device, fields.Name, await last.page.locator(".secret").innerText());
  await desk.page.context().close();
}
