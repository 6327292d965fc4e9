// The script of go.html: leads a sign-in link to the first exam server of its district that answers. The build puts it into that document
// and drops the lines that begin with a slash or a star, so it can import nothing.

/** How long an exam server may take to answer, with a new connection on a weak signal. */
const PATIENCE_MS = 12_000;
/** How long the other servers wait for the one that this browser used last, under whose address it keeps its unsent answers. */
const HEAD_START_MS = 3_000;
const LAST_SERVER = "pariksha-last-exam-server";

const link = new URLSearchParams(location.hash.slice(1));
history.replaceState(null, "", location.pathname + location.search);

/** @returns {string[]} */
function examServers() {
  /** @type {{id: number | null, name: string, urls: string[]}[]} */
  const districts = JSON.parse(document.getElementById("districts")?.textContent ?? "[]");
  // An exam server names the district to which the person has moved.
  const moved = new URLSearchParams(location.search).get("to");
  return districts.find(({ id, name }) => (moved ? name === moved : String(id) === link.get("d")))?.urls ?? [];
}

/** @param {string} url */
async function probe(url) {
  const reply = await fetch(`${url}/ready`, { credentials: "include", signal: AbortSignal.timeout(PATIENCE_MS) });
  if (!reply.ok) throw new Error("not ready");
  return url;
}

/** @param {string[]} urls */
function firstToAnswer(urls) {
  let last;
  try {
    last = urls.find((url) => url === localStorage.getItem(LAST_SERVER));
  } catch {
    // A browser that stores nothing has no unsent answers either.
  }
  if (!last) return Promise.any(urls.map(probe));
  const usual = probe(last);
  const others = urls.filter((url) => url !== last);
  const late = new Promise((resolve) => {
    setTimeout(resolve, HEAD_START_MS);
    usual.catch(resolve);
  });
  return Promise.any([usual, late.then(() => Promise.any(others.map(probe)))]);
}

/** @param {string} url */
function enter(url) {
  try {
    localStorage.setItem(LAST_SERVER, url);
  } catch {
    // The next visit then takes whichever server answers first.
  }
  location.replace(`${url}/#${link}&via=go`);
}

/** Shows the texts of the link's language, or else of the browser's. */
function speak() {
  const all = [...document.querySelectorAll("main")];
  const wanted = [link.get("l"), ...navigator.languages.map((each) => each.slice(0, 2))];
  const main = wanted.map((each) => all.find(({ lang }) => lang === each)).find(Boolean) ?? all[0];
  Object.assign(document.documentElement, { lang: main.lang, dir: main.lang === "ur" ? "rtl" : "ltr" });
  main.hidden = false;
  return main;
}

function start() {
  const [urls, main] = [examServers(), speak()];
  const [waiting, failed] = /** @type {HTMLElement[]} */ ([...main.children]);
  const [again, marks, anyway] = main.querySelectorAll("button");
  const find = () => {
    [waiting.hidden, failed.hidden] = [false, true];
    firstToAnswer(urls).then(enter, () => {
      [waiting.hidden, failed.hidden] = [true, false];
      failed.querySelector("h1")?.focus();
    });
  };
  again.addEventListener("click", find);
  // A link for one test opens no marks.
  marks.hidden = !link.has("c");
  marks.addEventListener("click", () => location.replace(`/#${link}`));
  // A server without a trusted certificate fails the probe, but opens after the browser's warning.
  anyway.hidden = urls.length === 0;
  anyway.addEventListener("click", () => enter(urls[0]));
  addEventListener("hashchange", () => location.reload());
  find();
}

if (link.has("c") || link.has("t")) start();
else location.replace("/");
