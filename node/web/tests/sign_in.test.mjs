import assert from "node:assert/strict";
import { test } from "node:test";
import { factsOf } from "../js/lobby/is_this_you_screen.js";
import { codeProblem, plainCode, plainNumber, refusalWords } from "../js/lobby/sign_in_screen.js";

test("an access code is taken however it was typed", () => {
  for (const typed of ["A2S4-ZNRL-B2AR-2YFA", "a2s4znrlb2ar2yfa", " a2s4 znrl\u00a0b2ar–2yfa ", "A२S४-ZNRL-B२AR-२YFA"]) {
    assert.equal(plainCode(typed), "A2S4ZNRLB2AR2YFA", typed);
  }
  assert.equal(plainCode(" - "), "");
});

test("what can be no access code is not sent, and told apart", () => {
  for (const [typed, problem] of [
    ["A2S4-ZNRL-B2AR-2YFA", null], ["Ａ２Ｓ４ ZNRL B2AR 2YFA", null],
    ["", "codeNeeded"], ["A2S4-ZNRL-B2AR-2YF", "codeNeeded"], ["A2S4-ZNRL-B2AR-2YFAA", "codeNeeded"],
    // The keys of a2s4 znrl on a Marathi keyboard.
    ["ो2े4 ZNRL B2AR 2YFA", "keyboardNeeded"], ["अ२स४", "keyboardNeeded"], ["А2S4-ZNRL-B2AR-2YFA", "keyboardNeeded"],
  ]) assert.equal(codeProblem(plainCode(typed)), problem, typed);
});

test("a candidate number is digits, with spaces or dashes and in either script", () => {
  assert.equal(plainNumber(" 100 001 "), 100_001);
  assert.equal(plainNumber("100-001"), 100_001);
  assert.equal(plainNumber("१००००१"), 100_001);
  for (const typed of ["", "MUM-1", "1e5", "12345678901"]) assert.equal(plainNumber(typed), null, typed);
});

test("a candidate is shown what the registration tells, and nothing that it does not", () => {
  const names = (candidate) => factsOf(candidate).map(([name]) => name);
  assert.deepEqual(names({ id: 1, name: "Candidate One", roll: "MUM-0001", district: 1 }), ["fullName", "roll", "candidateNumber"]);
  assert.deepEqual(names({ id: 1, name: "Candidate One", roll: "", centre: "Hall 2" }), ["fullName", "candidateNumber", "centre"]);
});

test("a refusal names the candidate's own place, or else this one", () => {
  const say = (name, values = {}) => `${name}(${Object.values(values)})`;
  const at = { venue: "Modern College", address: "", district: "Pune", hall: "Lab 2", seat: "58" };
  assert.equal(refusalWords(say, { seated_at: at }), "seatedElsewhere(Modern College · Pune) seatedAtSeat(Lab 2 · 58)");
  const linked = (seated) => refusalWords(say, { seated_at: seated, exam_url: "https://pune.example.org" });
  assert.equal(linked(at), refusalWords(say, { seated_at: at }));
  assert.equal(linked({ ...at, venue: "", hall: "", seat: "" }), "servedElsewhere(Pune)");
  assert.equal(refusalWords(say, { venue: "Other School" }), "refusedAtVenue(Other School)");
  assert.equal(refusalWords(say, null), "refusedSignIn()");
});
