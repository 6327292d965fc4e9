// Whether the browser may be refusing a node's certificate. Chrome forgets an accepted warning after seven days, and then fails each new
// connection without a word. A script cannot see the reason, so this rules out the cases in which it must be another.

/** The most links that fit into the banner. */
const LINKS_MAX = 2;

/**
 * Gives the nodes whose warning the candidate should look at, always in the same order.
 * @param {Pick<import("./client.js").Client, "connection" | "nodes">} client
 * @param {number} now
 * @param {Pick<Navigator, "onLine" | "userAgent" | "serviceWorker">} browser
 */
export function nodesToAccept({ connection, nodes }, now, browser = navigator) {
  // A locked browser has no second tab.
  if (!connection.keepsFailing(now) || !browser.onLine || /ParikshaStick|\bSEB\b/u.test(browser.userAgent)) return [];
  // A service worker shows that the certificate was trusted. At a host name, a warning would then mean an impostor.
  const mayWarn = browser.serviceWorker?.controller ? /^https:\/\/(?:[\d.:]+$|\[)/u : /^https:/u;
  return nodes.filter((node) => mayWarn.test(node)).slice(0, LINKS_MAX).sort();
}
