// Has the browser keep the page for when the LAN is down, where it allows that: it needs an address with a certificate that
// it trusts. The exam needs none of it.
import { jittered, wait } from "../waiting.js";

/** The page's own first requests go before. */
const DELAY_MS = 2_000;
const SPREAD_MS = 4_000;
/** A worker whose files did not all come is tried again so late, and later each time. */
const RETRY_MS = 30_000;
const RETRY_MAX_MS = 600_000;

/** Registers the service worker; that it cannot be is nobody's concern. */
export async function keepOffline() {
  if (!isSecureContext || !("serviceWorker" in navigator)) return;
  for (let pause = DELAY_MS + Math.random() * SPREAD_MS, retry = RETRY_MS; ; retry = Math.min(2 * retry, RETRY_MAX_MS)) {
    await wait(pause);
    // A browser that allows none (it does not trust the certificate) will not allow one later.
    const isDone = await navigator.serviceWorker.register("/sw.js", { updateViaCache: "none" })
      .then(isInstalled).catch((error) => error.name === "SecurityError");
    if (isDone) return;
    pause = jittered(retry);
  }
}

/**
 * Whether a worker has all files of the page; false where one of them did not come.
 * @param {ServiceWorkerRegistration} registration
 * @returns {Promise<boolean>}
 */
function isInstalled({ installing, waiting, active }) {
  const worker = installing ?? waiting ?? active;
  return new Promise((resolve) => {
    const look = () => {
      if (worker?.state !== "installing") resolve(worker != null && worker.state !== "redundant");
    };
    worker?.addEventListener("statechange", look);
    look();
  });
}
