// A screen's address stands after the `#`, so that neither a certificate's check code nor what somebody reads reaches a log. Pure.

/** @typedef {(string | number)[]} Route */

/** @param {Route} route */
export const pathOf = (route) => route.map(encodeURIComponent).join("/");

/** @param {Route} route */
export const hashOf = (route) => `#${pathOf(route)}`;

/**
 * The parts of an address; none for the home page, and for an address that was damaged on its way.
 * @param {string} hash
 */
export function routeOf(hash) {
  try {
    return hash.slice(1).split("/").filter(Boolean).map(decodeURIComponent);
  } catch {
    return [];
  }
}
