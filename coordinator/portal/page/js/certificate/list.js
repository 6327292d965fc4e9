// Reads a recruiter's file of numbers and check codes, checks its rows, and writes the report. It uses no DOM.
//
// Each row is an ordinary check. So a file buys no cheaper guesses than typing does, and its other columns never leave the browser.
import { timeOf } from "../format.js";
import { isRefused } from "../requests.js";
import { allLines, completionLines, dateLines, differences } from "./particulars.js";
import { queryOf, verdictOf } from "./query.js";

/**
 * @import {CertificateCheck, CompletionCheck} from "../api.js"
 * @import {Line, Speaker} from "./particulars.js"
 * @import {Query, Verdict} from "./query.js"
 *
 * `no` counts as a spreadsheet does. `repeats` is the first row with the same number and code.
 * @typedef {{no: number, cells: string[], query: Query | null, repeats?: Row, verdict: Verdict, check?: CertificateCheck | CompletionCheck}} Row
 * @typedef {{header: string[], rows: Row[]}} List
 */

export const LIST_ROWS_MAX = 5_000;
export const LIST_BYTES_MAX = 4 << 20;
/** How many checks are under way at once. */
const LANES = 4;

/**
 * @param {string} text
 * @param {string} separator
 */
function parse(text, separator) {
  const field = new RegExp(`(?:"([^"]*(?:""[^"]*)*)"|([^${separator}\\r\\n]*))(${separator}|\\r\\n?|\\n|$)`, "guy");
  /** @type {string[][]} */
  const records = [[]];
  for (const [, quoted, plain, end] of text.matchAll(field)) {
    records[records.length - 1].push((quoted?.replaceAll('""', '"') ?? plain).trim());
    if (end !== separator) records.push([]);
  }
  return records;
}

/**
 * A number with its code in the next cell, or the address from a scanned QR code.
 * @param {string[]} cells
 * @param {number} at
 */
function queryAt(cells, at) {
  const address = /#check\/([^/]+\/C?[\d-]+)\/([\w-]+)$/u.exec(cells[at]);
  if (address) return queryOf(address[1], address[2]);
  return cells[at].includes("/") ? queryOf(cells[at], cells[at + 1] ?? "") : null;
}

/**
 * A row's certificates, since an applicant may hold several. A null stands for one that cannot be read.
 * @param {string[]} cells
 * @param {Set<number>} columns in which any row has a certificate's number
 */
function queriesIn(cells, columns) {
  const found = cells.flatMap((cell, at) => queryAt(cells, at) ?? (cell !== "" && columns.has(at) ? [null] : []));
  return found.length > 0 ? found : [null];
}

/**
 * Reads CSV with commas, semicolons or tabs, in UTF-8 or Excel's UTF-16. Only titles, a header and empty rows are left out.
 * @param {Uint8Array} bytes
 * @returns {List}
 */
export function readList(bytes) {
  const text = new TextDecoder(bytes[0] === 0xff && bytes[1] === 0xfe ? "utf-16le" : "utf-8").decode(bytes);
  const readings = [",", ";", "\t"].map((separator) => {
    const table = parse(text, separator);
    const columns = new Set(table.flatMap((cells) => [...cells.keys()].filter((at) => queryAt(cells, at))));
    return table.flatMap((cells, at) => (cells.some(Boolean) ? queriesIn(cells, columns).map((query) => ({ no: at + 1, cells, query })) : []));
  });
  const found = readings.map((all) => all.filter(({ query }) => query).length);
  const records = readings[found.indexOf(Math.max(...found))];
  // A title fills one cell, and a header has no long number.
  const belowTitles = records.find(({ cells, query }) => query !== null || cells.filter(Boolean).length > 1);
  const header = [belowTitles, records[0]].find((record) => record && !/\p{Nd}{3}/u.test(record.cells.join("")));
  /** @type {Map<string, Row>} */
  const firsts = new Map();
  const rows = records.filter(({ no }) => no > (header?.no ?? 0)).map((record) => {
    const key = JSON.stringify(record.query);
    /** @type {Row} */
    const row = { ...record, repeats: firsts.get(key), verdict: record.query ? "unchecked" : "unreadable" };
    if (row.query && !row.repeats) firsts.set(key, row);
    return row;
  });
  return { header: header?.cells ?? [], rows };
}

/**
 * Checks the rows that are still unchecked. After a failure it keeps what it has and throws, so another call goes on from there.
 * @param {Row[]} rows
 * @param {(query: Query | null) => Promise<CertificateCheck | CompletionCheck>} ask
 * @param {(done: number) => void} tellProgress
 */
export async function checkRows(rows, ask, tellProgress) {
  const waiting = rows.filter(({ verdict, repeats }) => verdict === "unchecked" && !repeats);
  let done = rows.length - waiting.length;
  /** @type {unknown[]} */
  const failures = [];
  const lane = async () => {
    for (let row = waiting.shift(); row; row = waiting.shift()) {
      try {
        row.check = await ask(row.query);
        row.verdict = verdictOf(row.check);
      } catch (error) {
        if (isRefused(error, "not-found")) row.verdict = "unknown";
        else failures.push(error);
        // A damaged file affects one exam. Any other failure would meet every further row too.
        if (row.verdict === "unchecked" && !isRefused(error, "storage")) waiting.length = 0;
      }
      done += 1;
      tellProgress(done);
    }
  };
  await Promise.all(Array.from({ length: LANES }, lane));
  for (const row of rows) if (row.repeats) Object.assign(row, { verdict: row.repeats.verdict, check: row.repeats.check });
  if (failures.length > 0) throw failures[0];
}

/**
 * @param {Speaker} speaker
 * @param {Row} row
 * @returns {Line[]}
 */
function reportLines(speaker, { query, verdict, repeats, check }) {
  const { say, language } = speaker;
  /** @type {Line[]} */
  const lines = [
    [say("check.number"), query?.number ?? ""], [say("list.verdict"), say(`listed.${verdict}`)], [say("list.repeats"), String(repeats?.no ?? "")],
  ];
  if (!check) return lines;
  lines.push([say("check.at"), timeOf(check.checked_at, language)], [say("person.name"), check.name]);
  if ("programme" in check) return [...lines, ...completionLines(speaker, check)];
  const { particulars } = check;
  if (!particulars) return lines;
  const earlier = check.earlier.map((each) =>
    differences(speaker, each.particulars, particulars).map(({ label, was }) => `${label}: ${was || "—"}`).join(", "));
  // A spreadsheet would take "6 / 10" for a date, so the later line replaces it.
  return [
    ...lines, ...allLines(speaker, particulars),
    [say("check.marks"), particulars.marks?.total ?? ""], [say("list.max"), particulars.marks?.max ?? ""],
    ...dateLines(speaker, check), [say("check.was"), earlier.join("; ")],
  ];
}

/**
 * Applicants write their own names, so no cell may start a formula.
 * @param {string} text
 */
const csvCell = (text) => `"${text.replace(/[\u2066-\u2069]/gu, "").replace(/^\s*[=+\-@]/u, "'$&").replaceAll('"', '""')}"`;

/**
 * The recruiter's own columns with the portal's beside them, as CSV. The byte order mark makes Excel read it as UTF-8.
 * @param {Speaker} speaker
 * @param {List} list
 */
export function reportOf(speaker, { header, rows }) {
  const found = rows.map((row) => new Map(reportLines(speaker, row)));
  const labels = [...new Set(found.flatMap((lines) => [...lines.keys()]))];
  const length = Math.max(header.length, ...rows.map(({ cells }) => cells.length));
  const padded = (/** @type {string[]} */ cells) => Array.from({ length }, (_, at) => cells[at] ?? "");
  const records = rows.map(({ cells }, at) => [...padded(cells), ...labels.map((label) => found[at].get(label) ?? "")]);
  return `\ufeff${[[...padded(header), ...labels], ...records].map((cells) => `${cells.map(csvCell).join(",")}\r\n`).join("")}`;
}
