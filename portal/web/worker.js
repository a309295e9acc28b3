// Keeps the pages and the list of issuers, so that they open when there is no network. It never keeps what is somebody's.

/** @typedef {Event & { request: Request, respondWith(answer: Promise<Response>): void }} FetchEvent */
/** @typedef {Event & { waitUntil(work: Promise<unknown>): void, addRoutes?(rule: object): Promise<void> }} LifeEvent */

/** The portal fills this in, so each release installs a new worker with a cache of its own. */
const CACHE = "files-{{build}}";
/** Caches of other releases. The one named "pages" can hold the key of a shared link. */
const PAGE_CACHES = /^(pages|files)/;
/** Files that are fetched at the same time, which leaves most connections to the page. */
const FETCHES_AT_ONCE = 2;

addEventListener("install", (event) => {
  const installing = /** @type {LifeEvent} */ (event);
  Object(self).skipWaiting();
  // Where the browser can, it answers the most frequent requests without running this script for each.
  installing.addRoutes?.([
    { condition: { requestMethod: "POST" }, source: "network" },
    { condition: { urlPattern: { search: "v=*" } }, source: { cacheName: CACHE } },
    { condition: { urlPattern: { pathname: "/icon.svg" } }, source: { cacheName: CACHE } },
  ]);
  installing.waitUntil(storeAll());
});

addEventListener("activate", (event) => /** @type {LifeEvent} */ (event).waitUntil(takeOver()));

addEventListener("fetch", (event) => {
  const fetching = /** @type {FetchEvent} */ (event);
  const { origin, pathname, search } = new URL(fetching.request.url);
  if (fetching.request.method === "GET" && origin === location.origin && !/^\/(api|files|links)\//.test(pathname))
    fetching.respondWith(search.startsWith("?v=") ? unchanging(pathname + search) : newest(pathname));
});

/** Stores every page, so that one that was never visited opens offline too. After a failure the next visit tries again. */
async function storeAll() {
  /** @type {[Cache, string[]]} */
  const [kept, addresses] = await Promise.all([caches.open(CACHE), fetch("/files.json").then((it) => it.json())]);
  await newest("/trust-list.json");
  while (addresses.length) {
    await pagesIdle();
    await kept.addAll(addresses.splice(0, FETCHES_AT_ONCE));
  }
}

/** A page holds this lock while its user waits for it. */
const pagesIdle = () => navigator.locks?.request("page-busy", () => {}).catch(() => {});

async function takeOver() {
  for (const name of await caches.keys()) if (PAGE_CACHES.test(name) && name !== CACHE) await caches.delete(name);
  await Object(self).clients.claim();
}

/** A module or style sheet whose address has its hash. @param {string} address */
const unchanging = async (address) =>
  (await caches.match(address, { cacheName: CACHE, ignoreVary: true })) ?? fetch(address);

/** Only the path is fetched and stored: what follows a `#` may be a secret. @param {string} path */
async function newest(path) {
  const [kept, url] = [await caches.open(CACHE), location.origin + path];
  try {
    const answer = await fetch(url);
    if (answer.ok) kept.put(url, answer.clone());
    return answer;
  } catch {
    return (await kept.match(url, { ignoreVary: true })) ?? Response.error();
  }
}
