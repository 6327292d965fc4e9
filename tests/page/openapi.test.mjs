// Validates each OpenAPI document under docs/reference. Nothing is fetched: a reference to another file is not followed.
import assert from "node:assert/strict";
import { readFileSync, readdirSync } from "node:fs";
import { test } from "node:test";
import { compileErrors, validate } from "@readme/openapi-parser";
import Ajv from "ajv/dist/2020.js";

const FOLDER = new URL("../../docs/reference/", import.meta.url);
const read = (name) => JSON.parse(readFileSync(new URL(name, FOLDER), "utf8"));

/** What is wrong with a document. OpenAPI's own schema takes any object for a JSON Schema, so Ajv checks those. */
async function faults(document) {
  const ajv = new Ajv();
  const schemas = Object.entries(document.components.schemas);
  const found = schemas.flatMap(([name, schema]) => (ajv.validateSchema(schema) ? [] : [`${name}: ${ajv.errorsText()}`]));
  const result = await validate(document, { resolve: { external: false } });
  return result.valid ? found : [...found, compileErrors(result)];
}

/** Each operation of a document. */
const operations = (document) => Object.values(document.paths).flatMap((path) => Object.values(path));

/** The parameters and JSON bodies of an operation that have an example. */
function examples({ parameters = [], requestBody, responses }) {
  const bodies = [requestBody, responses[200]].map((body) => body?.content?.["application/json"]);
  return [...parameters, ...bodies].filter((place) => place && "example" in place);
}

/** The examples that do not fit their schema, or have a field that it lacks. */
function wrongExamples(document) {
  const closed = ([name, schema]) => [name, schema.properties ? { ...schema, unevaluatedProperties: false } : schema];
  const components = { schemas: Object.fromEntries(Object.entries(document.components.schemas).map(closed)) };
  const ajv = new Ajv({ strict: false, validateFormats: false });
  return operations(document).flatMap((operation) => examples(operation).flatMap(({ schema, example }) =>
    (ajv.validate({ ...schema, components }, example) ? [] : [`${operation.operationId}: ${ajv.errorsText()}`])));
}

for (const name of readdirSync(FOLDER).filter((file) => file.endsWith(".openapi.json"))) {
  test(`${name} is valid OpenAPI`, async () => assert.deepEqual(await faults(read(name)), []));
  test(`${name} has examples, and each fits its type`, () => {
    assert.ok(operations(read(name)).filter((operation) => examples(operation).length > 0).length >= 5);
    assert.deepEqual(wrongExamples(read(name)), []);
  });
  test(`${name} files each operation under a described tag`, () => {
    const document = read(name);
    const used = operations(document).flatMap(({ operationId, tags }) => (tags.length > 0 ? tags : [`none for ${operationId}`]));
    assert.deepEqual(new Set(used), new Set(document.tags.filter((tag) => tag.description).map((tag) => tag.name)));
  });
  test(`${name} names no Rust path or constant`, () => assert.equal(JSON.stringify(read(name)).match(/\w+::\w+|\b[A-Z_]+_MAX\b/gu), null));
}

test("an example with a wrong, a missing or an unknown field is refused", () => {
  for (const change of [{ token: 7 }, { token: undefined }, { tokken: "x" }]) {
    const document = read("candidate.openapi.json");
    Object.assign(document.paths["/sign-in"].post.responses[200].content["application/json"].example, change);
    assert.match(wrongExamples(document).join("\n"), /^sign_in: /u);
  }
});

/** A fault, how it is made, and words that the report of it has. */
const BROKEN = [
  ["a response without a description", ({ paths }) => delete paths["/nodes"].get.responses[200].description, /description/u],
  ["a reference to nothing", ({ components }) => delete components.schemas.Problem, /Problem/u],
  ["an undeclared path parameter", ({ paths }) => delete paths["/sittings/{id}/start"].post.parameters, /\{id\}/u],
  ["two operations with one id", ({ paths }) => Object.assign(paths["/nodes"].get, { operationId: "submit" }), /submit/u],
  ["a schema of an unknown type", ({ components }) => Object.assign(components.schemas.Hash, { type: "text" }), /Hash/u],
];

for (const [fault, make, words] of BROKEN) {
  test(`a document with ${fault} is refused`, async () => {
    const document = read("candidate.openapi.json");
    make(document);
    assert.match((await faults(document)).join("\n"), words);
  });
}
