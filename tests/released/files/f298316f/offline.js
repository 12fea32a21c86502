// The service worker, which lets the page load without a connection. The build puts it beside index.html.
//
// Folders that are named by their content never change, so their files come from the cache. All else comes from the
// network while there is one. Python's large files are not here: worker.js keeps them.
const worker = /** @type {any} */ (self);
const PREFIX = `offline ${worker.registration.scope} `;
const CACHE = `${PREFIX}VERSION`;
const NEEDED = "FILES".split(" ");
const UNCHANGING = /\/(packages|chainroom)-[0-9a-f]{12}(-quick)?\//;
const NOT_KEPT = /\.(pack|zip)$/;
const PATIENCE_MS = 5000;

async function install() {
  const cache = await caches.open(CACHE);
  await cache.add(new Request("./", { cache: "no-cache" }));
  await cache.addAll(NEEDED);
  await worker.skipWaiting();
}

async function activate() {
  const names = await caches.keys();
  await Promise.all(
    names.filter((name) => name.startsWith(PREFIX) && name !== CACHE).map((name) => caches.delete(name)),
  );
  await worker.clients.claim();
}

async function respond(request, url) {
  const cache = await caches.open(CACHE);
  const kept = await cache.match(url);
  if (kept && UNCHANGING.test(url)) return kept;
  // The front page is kept only together with its files, by the service worker of its own version.
  const canKeep = url !== worker.registration.scope;
  const fetched = fetch(request).then((response) => {
    if (response.ok && canKeep) cache.put(url, response.clone()).catch(console.warn);
    return response.status >= 500 && kept ? kept : response;
  });
  if (!kept) return fetched;
  const late = new Promise((resolve) => setTimeout(resolve, PATIENCE_MS, kept));
  return Promise.race([fetched.catch(() => kept), late]);
}

worker.addEventListener("install", (event) => event.waitUntil(install()));
worker.addEventListener("activate", (event) => event.waitUntil(activate()));
worker.addEventListener("fetch", (event) => {
  const url = event.request.url.split(/[?#]/)[0].replace(/index\.html$/, "");
  const isOwn = url.startsWith(worker.registration.scope) && event.request.method === "GET";
  if (isOwn && !NOT_KEPT.test(url)) event.respondWith(respond(event.request, url));
});
