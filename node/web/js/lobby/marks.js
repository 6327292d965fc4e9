// Leads from a test to her marks without another sign-in. That needs her access code, which the database never gets: the tab keeps
// it over a reload, and forgets it at the sign-out and whenever the page must ask who is there.

const CODE = "pariksha-code";

/** @type {string | null} */
let held = null;

/** @param {string | null} code null forgets it */
export function keepCode(code) {
  held = code;
  try {
    if (code === null) sessionStorage.removeItem(CODE);
    else sessionStorage.setItem(CODE, code);
  } catch {
    // It then lasts until the page is reloaded.
  }
}

function keptCode() {
  try {
    return held ?? sessionStorage.getItem(CODE);
  } catch {
    return null;
  }
}

/**
 * The link to her marks. Without her code it leads to the portal's sign-in form.
 * @param {string} url the portal's address
 * @param {import("./rules.js").Candidate} candidate
 * @param {string} language
 */
export function marksLink(url, { district, id }, language) {
  const code = keptCode();
  return new URL(url, location.href).href + (code ? `#d=${district}&n=${id}&c=${code}&l=${language}` : `?lang=${language}`);
}
