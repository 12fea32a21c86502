// The page's side of the service worker, offline.js.
const FOLDER = new URL("..", import.meta.url).href;
const SITE = new URL("..", FOLDER).href;
const PATIENCE_MS = 10_000;
/** What this window has loaded, perhaps before there was a service worker to see it. */
const urls = [location.origin + location.pathname];

function report() {
  navigator.serviceWorker?.ready.then(({ active }) => active?.postMessage({ folder: FOLDER, urls }));
}

/** Make this page work offline. Call it once Python has started, or it would slow that. */
export function keepPage() {
  navigator.serviceWorker?.register(`${SITE}offline.js`).catch(console.warn);
  navigator.serviceWorker?.addEventListener("controllerchange", report);
  report();
}

/** Keep a file that Python has downloaded on demand. */
export function keepFile(/** @type {string} */ url) {
  urls.push(url);
  report();
}

/** Return whether the host answers now, so that reloading leads to its current page and not to an error. */
export async function canReload() {
  try {
    const signal = AbortSignal.timeout(PATIENCE_MS);
    const response = await fetch(SITE, { cache: "reload", redirect: "manual", signal });
    return response.status < 500;
  } catch {
    return false;
  }
}
