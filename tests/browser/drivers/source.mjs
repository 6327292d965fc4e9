// The page's files as they lie in the tree, in place of those that the node was built with: so that a script tries a change at
// once. The modules are not joined; browsers load one after the other. `tests/run script` sets it. Not for CI: files come also while the line
// to the node is cut.
//
// PARIKSHA_PAGE_SOURCE   the folder node/web
import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

const TYPES = { js: "text/javascript", json: "application/json", css: "text/css" };
const HASH_DIGITS = 8;

/** Read once: a script runs for a minute. */
const trees = new Map();

/** All files of the page by name, with the list of them. */
function filesOf(root) {
  if (!trees.has(root)) trees.set(root, listed(read(root)));
  return trees.get(root);
}

/** All files, with their comments. */
function read(root) {
  const texts = (folder, ending) => readdirSync(join(root, folder), { recursive: true })
    .filter((name) => name.endsWith(ending)).sort()
    .map((name) => [`${folder}/${name}`, readFileSync(join(root, folder, name), "utf8")]);
  const files = new Map([...texts("js", ".js"), ...texts("js", ".css")]);
  files.set("app.css", texts("css", ".css").map(([, text]) => text).join("\n"));
  for (const language of readdirSync(join(root, "locales"))) {
    const words = texts(`locales/${language}`, ".json").map(([, text]) => JSON.parse(text));
    const [forClass, { test, unsupervised }] = ["class", "test"].map((name) => JSON.parse(readFileSync(join(root, `${name}_words.json`)))[language]);
    files.set(`locales/${language}.json`, JSON.stringify(Object.assign({}, ...words, { rewordings: [forClass, test, unsupervised] })));
  }
  return files;
}

function listed(files) {
  const worker = files.get("js/sw.js");
  files.delete("js/sw.js");
  const all = Object.fromEntries([...files].map(([name, text]) => [name, hashOf(text)]));
  return files.set("files.json", JSON.stringify({ all })).set("sw.js", worker);
}

const hashOf = (text) => createHash("sha256").update(text).digest("hex").slice(0, HASH_DIGITS);

/** What the tree has at a path, made of what the node has there; undefined where it has nothing. */
function answerOf(root, path, built) {
  const files = filesOf(root);
  // The document is the node's, and names what its own files must be.
  if (path === "/") return { body: built.replace(/ (?:integrity|data-parts)="[^"]*"/gu, ""), contentType: "text/html" };
  if (path === "/sw.js") {
    const [version] = /(?<=VERSION = ")[0-9a-f]+/u.exec(built);
    return { body: files.get("sw.js").replace("%VERSION%", version), contentType: TYPES.js };
  }
  const name = path.split("/").slice(3).join("/");
  return files.has(name) ? { body: files.get(name), contentType: TYPES[name.split(".").pop()] } : undefined;
}

/** Whether the tree has what is at a path, or part of it. */
const isOfPage = (path) => path === "/" || path === "/sw.js" || path.startsWith("/v/");

/** Serves a device the files of the tree. */
export async function fromTree(context, root) {
  await context.route(({ pathname }) => isOfPage(pathname), async (route) => {
    const { pathname } = new URL(route.request().url());
    if (pathname.startsWith("/v/")) {
      const own = answerOf(root, pathname);
      return own ? route.fulfill({ ...own, headers: { "Cache-Control": "max-age=3600" } }) : route.continue();
    }
    const response = await route.fetch().catch(() => null);
    if (!response) return route.abort();
    return response.ok() ? route.fulfill({ response, ...answerOf(root, pathname, await response.text()) }) : route.fulfill({ response });
  });
}
