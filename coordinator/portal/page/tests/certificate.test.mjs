// A certificate's lines, and a recruiter's file.
import assert from "node:assert/strict";
import { test } from "node:test";
import { checkRows, readList, reportOf } from "../js/certificate/list.js";
import { allLines, differences } from "../js/certificate/particulars.js";
import { checkPath } from "../js/certificate/query.js";
import { Refused } from "../js/requests.js";

const speaker = { say: (name) => name, language: "en" };
const QUERY = { number: "TET-1/0123456789", check_code: "ABCD-EFGH-JKLM-NPQR" };
const PAIR = `${QUERY.number},${QUERY.check_code}`;
const person = { number: 7, name: "Asha", mothers_name: "", application: "A7", roll: "A7", category: "Open", has_disability: false, medium: "mr" };
const particulars = {
  board: "Council", title: "TET", person, date_of_birth: "1990-01-31", exam_day: Date.parse("2027-01-31T18:30:00Z"), awarded: null,
  marks: { total: "96", max: "150" },
  subjects: [{ elective: "science", sections: [{ name: "Science", titles: {} }] }, { elective: "urdu", sections: [{ name: "L1", titles: { en: "Language I" } }] }],
};
const check = { status: "stands", name: "Asha", particulars, earlier: [], declared_at: 0, changed_at: null, checked_at: 0 };
const read = (text, encoding) => readList(Buffer.from(text, encoding));

test("a certificate names subjects, medium and days, and an earlier one is told by its differences", () => {
  const lines = Object.fromEntries(allLines(speaker, particulars));
  const some = ["certificate.subject", "medium", "certificate.born", "certificate.examDay"].map((label) => lines[label]);
  assert.deepEqual(some, ["Science; Language I (urdu)", "Marathi", "31 January 1990", "1 February 2027"]);
  const earlier = { ...particulars, person: { ...person, category: "SC" }, marks: { total: "97", max: "150" } };
  assert.deepEqual(differences(speaker, earlier, particulars).map(({ was, is }) => [was, is]), [["SC", "Open"], ["97 / 150", "96 / 150"]]);
});

test("a list is read as spreadsheets save it", () => {
  const lists = [
    read(PAIR), read(`\ufeffName,Number,Code\r\n"Kale, ""A""\nsha",${PAIR},\r\n,,\r\n`), read("Kale, A;tet–1 / ०१२३४५६७८९;abcd efgh jklm npqr\n"),
    read(`\ufeffआशा\t${PAIR.replace(",", "\t")}`, "utf16le"), read(`https://results.test/#check/${PAIR.replace(",", "/")}`),
    read(`"unclosed,APP/0000000001,${PAIR}`),
  ];
  for (const { rows } of lists) assert.deepEqual(rows.map(({ query }) => query), [QUERY]);
  assert.deepEqual([lists[1].rows[0].no, lists[1].rows[0].cells[0]], [2, 'Kale, "A"\nsha']);
  assert.deepEqual(read("").rows, []);
});

test("titles above the header are no rows", () => {
  const { header, rows } = read(`Recruitment 2027,,\nName,Number,Code\nRavi,,\nAsha,${PAIR}`);
  assert.deepEqual([header, rows.map(({ no }) => no)], [["Name", "Number", "Code"], [3, 4]]);
});

test("a second certificate in a row is not overlooked, even with a typo", () => {
  const { rows } = read(`Paper 1,Code,Paper 2,Code\n${PAIR},${PAIR}\n${PAIR},${PAIR.slice(0, -1)}\n${PAIR},,`);
  assert.deepEqual(rows.map(({ no, query }) => [no, query]), [[2, QUERY], [2, QUERY], [3, QUERY], [3, null], [4, QUERY]]);
});

test("incomplete and repeated rows are reported, and cost no guess", async () => {
  const { rows } = read(`TET-1/012,ABCD\n${`${PAIR}\n`.repeat(20)}`);
  const asked = [];
  await checkRows(rows, (query) => asked.push(query) && Promise.reject(new Refused("not-found")), () => {});
  assert.deepEqual(asked, [QUERY]);
  assert.deepEqual(rows.map(({ verdict }) => verdict), ["unreadable", ...Array(20).fill("unknown")]);
});

test("a failure is no verdict, and the next try checks only what is left", async () => {
  for (const [reason, goesOn] of [["offline", false], ["storage", true]]) {
    const { rows } = read(Array.from({ length: 30 }, (_, at) => PAIR.replace("89", at + 10)).join("\n"));
    let asked = 0;
    const ask = () => ((asked += 1) === 5 ? Promise.reject(new Refused(reason)) : Promise.resolve(check));
    await assert.rejects(checkRows(rows, ask, () => {}), { reason });
    assert.deepEqual([rows[4].verdict, asked === 30], ["unchecked", goesOn]);
    await checkRows(rows, ask, () => {});
    assert.ok(asked === 31 && rows.every(({ verdict }) => verdict === "stands"));
  }
});

test("a certificate of completion in a recruiter's file is never just valid", async () => {
  const number = "FLN-2027/C-01234-56789-01234";
  const list = read(`fln-2027 / c 012345678901234,${QUERY.check_code}\nhttps://results.test/#check/${number}/${QUERY.check_code}\n${PAIR}`);
  assert.deepEqual(list.rows.map(({ query }) => [query.number, checkPath(query)]),
    [[number, "completions/check"], [number, "completions/check"], [QUERY.number, "certificates/check"]]);
  const completion = {
    status: "completed", name: "Asha", former_names: [], id: "T1", programme: "FLN", title: "Reading", hours: 30, issued_at: 0, withdrawn_at: null, checked_at: 0,
  };
  await checkRows(list.rows, async (query) => (query.number === number ? completion : check), () => {});
  assert.deepEqual(list.rows.map(({ verdict }) => verdict), ["completed", "completed", "stands"]);
  assert.match(reportOf(speaker, list), /"listed\.completed".*"FLN","Reading","30"/u);
});

test("the report keeps the recruiter's columns, and starts no formula", async () => {
  const list = read(`Applicant\nnobody\n=1+1,${PAIR}`);
  await checkRows(list.rows, async () => check, () => {});
  const [header, , row] = reportOf(speaker, list).trim().split("\r\n").map((line) => JSON.parse(`[${line}]`));
  const cells = ["Applicant", "list.verdict", "check.marks", "list.max"].map((label) => row[header.indexOf(label)]);
  assert.deepEqual(cells, ["'=1+1", "listed.stands", "96", "150"]);
});
