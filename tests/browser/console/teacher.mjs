// The one person at a PC that runs `pariksha serve`. Their actions are counted, and the words of each page are checked.
import { readFileSync } from "node:fs";
import { Person } from "../drivers/person.mjs";
import { Desk } from "./desk.mjs";
import { PASSWORD } from "./people.mjs";
import { path } from "./system.mjs";
import { retiredOn } from "./words.mjs";

export const TEACHER = "Sunita Rao";
const PRINTED = readFileSync(path("printed.txt"), "utf8");
export const [, ADDRESS] = /Candidates type: +(\S+)/u.exec(PRINTED);
/** A class has these, although a board has not. */
const CLASS_WORDS = /^"(batch(es)?|roll numbers?)"/iu;

export const [actions, retired] = [[], new Set()];

class Teacher extends Desk {
  static async open(device, address) {
    actions.push("the printed link");
    return Object.assign(new Teacher(), await Desk.open(device, address), { isLecturer: true });
  }

  async press(name, within) {
    await this.page.locator("[data-load]").waitFor({ state: "detached" });
    for (const found of await retiredOn(this.page)) if (!CLASS_WORDS.test(found)) retired.add(found);
    actions.push(name);
    await super.press(name, within);
  }

  fill(values) {
    actions.push(...Object.keys(values));
    return super.fill(values);
  }
}

/** A browser tries plain HTTP for an address without a scheme. That page goes on by itself if the certificate is accepted. */
export async function sitsDown(device, slip) {
  const person = await Person.on(await (await device()).newPage(), { ...slip, url: `http://${slip.address}` });
  await person.page.waitForURL(/^https:/u);
  return person;
}

export async function signsIn(device) {
  const teacher = await Teacher.open(device);
  await teacher.fill({ Name: TEACHER, Password: PASSWORD });
  await teacher.follow("Sign in");
  return teacher;
}

export async function makesAccount(device) {
  const teacher = await Teacher.open(device, /https:\S+first\?code=\S+/u.exec(PRINTED)[0]);
  await teacher.fill({ Name: TEACHER, "New password": PASSWORD, "The same again": PASSWORD });
  await teacher.follow("Make the account");
  await teacher.download("Download the key");
  await teacher.follow("It is on a USB drive");
  return teacher;
}
