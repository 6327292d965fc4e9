// The pure parts of the portal's page.
import assert from "node:assert/strict";
import { readFileSync, readdirSync } from "node:fs";
import { test } from "node:test";
import { qrPath } from "../js/certificate/qr.js";
import { countOf, dayOf, percentileOf, shortened, timeOf } from "../js/format.js";
import { QUESTION_GROUNDS, RESULT_GROUNDS, faultOf, groundsFor, isHeic, mediaTypeOf } from "../js/objection/rules.js";
import { canObject, objectionTo } from "../js/objecting.js";
import { hashOf, routeOf } from "../js/routes.js";
import { saidBy } from "../js/sheet/answer_parts.js";
import { FILTERS, inPaperOrder, pageOf, rowsOf } from "../js/sheet/rows.js";

const root = new URL("../", import.meta.url);
const filesIn = (folder, ending) => readdirSync(new URL(folder, root), { recursive: true })
  .filter((name) => name.endsWith(ending)).map((name) => readFileSync(new URL(folder + name, root), "utf8"));
const wordsIn = (folder) => Object.assign({}, ...filesIn(folder, ".json").map((text) => JSON.parse(text)));

test("every text that the portal asks for exists, and every text of its own is asked for", () => {
  const [own, borrowed] = [{ ...wordsIn("locales/en/"), ...wordsIn("mock/locales/en/") }, wordsIn("../../../node/web/locales/en/")];
  const source = filesIn("js/", ".js").join("\n");
  const areas = new Set(Object.keys(own).map((name) => name.split(".")[0]));
  for (const [, name] of source.matchAll(/\bsay\("([\w.-]+)"/gu)) assert.ok(name in own || name in borrowed, name);
  for (const [, name, area] of source.matchAll(/"((\w+)\.[\w-]+)"/gu)) assert.ok(!areas.has(area) || name in own, name);
  for (const name of Object.keys(own)) assert.ok(source.includes(`"${name}"`) || source.includes(`\`${name.split(".")[0]}.\${`), name);
  for (const ground of [...QUESTION_GROUNDS, ...RESULT_GROUNDS]) assert.ok(`ground.${ground}` in own, ground);
});

test("every refusal of the API has words", () => {
  const api = readFileSync(new URL("../src/api.rs", root), "utf8");
  const variants = [...api.split("pub enum Refusal")[1].split("\n}")[0].matchAll(/^ {4}([A-Z]\w+)/gmu)];
  const names = variants.map(([, name]) => name.replace(/\B[A-Z]/gu, "-$&").toLowerCase()).filter((name) => name !== "work");
  assert.ok(names.includes("evidence-kind"));
  const [words, source] = [wordsIn("locales/en/"), readFileSync(new URL("js/requests.js", root), "utf8")];
  for (const name of names) assert.ok(`refused.${name}` in words && source.includes(`"${name}"`), name);
});

test("an address gives back its parts, and a damaged one is the home page", () => {
  assert.deepEqual(routeOf(hashOf(["sheet", "a/b c", 12])), ["sheet", "a/b c", "12"]);
  assert.deepEqual(routeOf("#check/TET-1/0123/ABCD"), ["check", "TET-1", "0123", "ABCD"]);
  for (const hash of ["", "#", "#exam/%E0"]) assert.deepEqual(routeOf(hash), []);
});

test("times are India's, in Latin digits", () => {
  const at = Date.parse("2027-01-31T18:35:00Z");
  assert.equal(timeOf(at, "en").replaceAll("\u00a0", " "), "1 February 2027, 12:05 am IST");
  for (const language of ["mr", "hi", "ur"]) assert.match(dayOf(at, language), /^1\D+2027$/u);
  assert.match(timeOf(at + 14 * 3_600_000, "mr"), /दुपारी\s2:05/u);
  for (const language of readdirSync(new URL("locales/", root)).filter((one) => one !== "en")) {
    for (let hour = 0; hour < 24; hour += 1) assert.doesNotMatch(timeOf(at + hour * 3_600_000, language), /[a-z]/iu);
  }
  assert.equal(countOf(475_669), "4,75,669");
});

test("a provisional key takes objections to questions, and a result to itself", () => {
  const exam = (stage, objecting) => ({ objecting, has_sheet: true, publication: { number: 2, stage }, objections: [{ publication: 1, item: 7 }] });
  const open = (one) => [canObject(one, 7), canObject(one, 0)];
  assert.deepEqual(open(exam("provisional", "open")), [true, false]);
  assert.deepEqual(open({ ...exam("provisional", "open"), has_sheet: false }), [false, true]);
  assert.deepEqual(open(exam("interim", "open")), [false, true]);
  assert.deepEqual(open(exam("provisional", "elsewhere")), [false, false]);
  assert.equal(objectionTo(exam("provisional", "open"), 7), undefined);
});

test("rows have the hall's numbers, and only objections to this paper", () => {
  const paper = { order: "sections", items: [{ no: 1, section: "a" }, { no: 2, section: "a" }, { no: 3, section: "b" }, { no: 4, section: "c" }] };
  const question = (item, verdict, answers) => ({ key: { item }, verdict, answers, change: item === 1 ? {} : null });
  const sheet = {
    paper: "2v1", order: [4, 2, 1].map((item) => ({ item, options: [] })),
    questions: [question(1, "partial", [{ choice: 1 }]), question(2, "bonus", [null]), question(4, "right", [{ choice: 1 }])],
  };
  const rows = rowsOf(paper, sheet, [{ paper: "1v1", item: 2 }, { paper: "2v1", item: 4 }]);
  assert.deepEqual(rows.map(({ no, item }) => [no, item.no]), [[1, 2], [2, 1], [3, 4]]);
  assert.deepEqual(inPaperOrder(rows).map(({ no, item }) => [no, item.no]), [[1, 1], [2, 2], [4, 4]]);
  const found = Object.fromEntries([...FILTERS].map(([name, isFound]) => [name, rows.filter(isFound).map(({ no }) => no)]));
  assert.deepEqual(found, { all: [1, 2, 3], wrong: [2], unanswered: [1], changed: [2], objected: [3] });
});

test("the pages of a filter hold each question once", () => {
  const rows = Array.from({ length: 23 }, (_, at) => ({ no: 3 * at + 2 }));
  const seen = [];
  for (let row = rows[0]; row; row = pageOf(rows, row.no).next) seen.push(...pageOf(rows, row.no).shown);
  assert.deepEqual(seen, rows);
  assert.deepEqual([pageOf(rows, 33).first, pageOf(rows, 33).previous], [10, rows[0]]);
  for (const no of [0, 999, NaN]) assert.deepEqual([pageOf(rows, no).first, pageOf(rows, no).previous], [0, undefined]);
  assert.deepEqual(pageOf([], 1).shown, []);
});

test("every kind of response is said in the paper's words", () => {
  const options = (...texts) => texts.map((en, at) => ({ id: at + 1, text: { en } }));
  const [abc, xy] = [options("a", "b", "c"), options("x", "y")];
  const piece = (one) => one.typed ?? one.gap ?? one.body?.en.join("") ?? one.text.en;
  const said = (kind, response, body) => saidBy({ kind, body }, response).map(({ lines }) => lines.map((line) => line.map(piece).join("-")).join(" ")).join(";");
  assert.equal(said({ choice: abc }, { choice: 2 }), "b");
  assert.equal(said({ select: { options: abc } }, { choices: [1, 3] }), "a c");
  assert.equal(said("number", { number: "-3.5" }), "-3.5");
  assert.equal(said({ order: { options: abc } }, { order: [3, 1, 2] }), "c a b");
  assert.equal(said({ match: { rows: abc, columns: xy } }, { pairs: [[1, 2], [3, 1]] }), "a-y c-x");
  assert.equal(said({ associate: { options: abc } }, { pairs: [[1, 3]] }), "a-c");
  assert.equal(said({ gaps: { words: abc } }, { pairs: [[1, 2], [3, 1]] }), "1-c 2-a");
  assert.equal(said({ hotspot: { areas: xy } }, { choices: [2] }), "2. y");
  const body = { en: [{ tag: "p", content: [{ hottext: 1, content: ["one"] }, " or ", { hottext: 2, content: ["two"] }] }] };
  assert.equal(said({ hottext: {} }, { choices: [2] }, body), "two");
  const parts = [{ kind: { dropdown: xy } }, { kind: "number" }, { kind: { hottext: {} }, body }];
  assert.equal(said({ parts }, { parts: { 1: { choice: 2 }, 3: { choices: [1] } } }), "y;;one");
});

test("an objection needs a ground, an answer that is not the key's, and a text", () => {
  const key = { status: "counts", right: [{ response: { choice: 2 } }], is_marked_by_hand: false };
  const fault = (change, own = key) => faultOf({ ground: "wrong-key", proposed: { choice: 1 }, text: "why", ...change }, own)?.words;
  assert.equal(fault({}), undefined);
  assert.equal(fault({ ground: "" }), "form.groundNeeded");
  assert.equal(fault({ proposed: null }), "form.proposedNeeded");
  assert.equal(fault({ proposed: null, ground: "unclear" }), undefined);
  assert.equal(fault({ proposed: null }, { ...key, is_marked_by_hand: true }), undefined);
  assert.equal(fault({ proposed: { choice: 2 } }), "form.proposedSame");
  assert.equal(fault({}, { ...key, right: [...key.right, { response: { choice: 1 } }] }), undefined);
  assert.equal(fault({ proposed: { text: "क".repeat(400) } }), "form.proposedLong");
  assert.equal(fault({ text: " \r\n\u0000" }), "form.textNeeded");
  assert.equal(fault({ text: "😀".repeat(2000) }), undefined);
  assert.equal(fault({ text: "a".repeat(2001) }), "form.textLong");
});

test("a recorded answer can be disputed once the main server says so, with any answer or none", () => {
  const key = { status: "counts", right: [{ response: { choice: 2 } }], is_marked_by_hand: false };
  assert.deepEqual([false, true].map((is) => groundsFor({ takes_sheet_objections: is }, key).includes("not-my-answer")), [false, true]);
  for (const proposed of [null, { choice: 2 }]) assert.equal(faultOf({ ground: "not-my-answer", proposed, text: "why" }, key), null);
});

test("a file is known by its first bytes", () => {
  assert.deepEqual(["heic", "mif1", "mp42"].map((brand) => isHeic(Buffer.from(`\0\0\0\x18ftyp${brand}`))), [true, true, false]);
  const types = ["\xff\xd8\xff\xe0", "\x89PNG\r\n", "\n%PDF-1.7", "RIFF", ""].map((text) => mediaTypeOf(Buffer.from(text, "latin1")));
  assert.deepEqual(types, ["image/jpeg", "image/png", "application/pdf", null, null]);
});

test("a QR code's dark runs stand within its quiet zone", () => {
  assert.equal(qrPath(["110", "001"]), "M4 4h2v1h-2zM6 5h1v1h-1z");
});

test("a percentile has two places, and only the best have 100", () => {
  const all = ["100.0000000", "87.5000000", "66.6666667", "99.9990010", "0.0003672"];
  assert.deepEqual(all.map(percentileOf), ["100", "87.5", "66.67", "99.99", "0.01"]);
});

test("the causes that have words are those of the API", () => {
  const variants = readFileSync(new URL("../src/api/changes.rs", root), "utf8").split("pub enum Cause")[1].matchAll(/^ {4}([A-Z]\w+),/gmu);
  const names = [...variants].map(([, name]) => `cause.${name.replace(/\B[A-Z]/gu, "-$&").toLowerCase()}`);
  assert.deepEqual(Object.keys(wordsIn("locales/en/")).filter((name) => name.startsWith("cause.")), names);
});

test("a long text is cut between words, or else between characters", () => {
  const all = ["one two", "one two three", "𝑥".repeat(12)];
  assert.deepEqual(all.map((text) => shortened(text, 10)), ["one two", "one two…", `${"𝑥".repeat(10)}…`]);
});
