// What browsers can do, by MDN's published data. A feature is a path in it, such as "api.AbortSignal.any_static".
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";

export const DATA = createRequire(import.meta.url)("@mdn/browser-compat-data");
/** The list as people read it. */
export const LIST = readFileSync(new URL("../../node/web/browsers.txt", import.meta.url), "utf8").trim();
const PHONES = { chrome: "chrome_android", safari: "safari_ios" };

/** The oldest good version of each browser, by MDN's names. */
export const GOOD = Object.fromEntries(LIST.toLowerCase().split(", ").flatMap((each) => {
  const [browser, version] = each.split(" ");
  return [browser, PHONES[browser] ?? []].flat().map((name) => [name, Number(version)]);
}));

const supportOf = (feature) => feature.split(".").reduce((part, name) => part?.[name], DATA)?.__compat?.support;

export const isKnown = (feature) => supportOf(feature) !== undefined;

/** The first version that has a feature, if only in part, under its own name and without a setting; Infinity if today's has it not. */
export function since(feature, browser) {
  const plain = [supportOf(feature)[browser]].flat().filter((one) => one.version_added && !(one.flags || one.prefix || one.alternative_name));
  if (plain.every((one) => one.version_removed)) return Infinity;
  return Math.min(...plain.map((one) => Number(one.version_added.replace("≤", "")) || Infinity));
}

/** Those of the uses ({feature, place}) that one of the browsers lacks, each with `lackedBy`. */
export function lacked(uses, browsers) {
  return uses.flatMap((use) => {
    const lacking = Object.entries(browsers).filter(([browser, version]) => since(use.feature, browser) > version);
    return lacking.length > 0 ? [{ ...use, lackedBy: lacking.map((each) => each.join(" ")).join(", ") }] : [];
  });
}
