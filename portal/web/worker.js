// Keeps the pages and the list of issuers, so that they open when there is no network. It never keeps what is somebody's.

/** @typedef {Event & { request: Request, respondWith(answer: Promise<Response>): void }} FetchEvent */
/** @typedef {Event & { waitUntil(work: Promise<unknown>): void }} LifeEvent */

const CACHE = "files";
/** Earlier versions stored pages under their whole address, which can hold the key of a shared link. */
const OLD_CACHE = "pages";
/** Files that are fetched at the same time, which leaves most connections to the page. */
const FETCHES_AT_ONCE = 2;

addEventListener("install", (event) => {
  Object(self).skipWaiting();
  /** @type {LifeEvent} */ (event).waitUntil(storeAll());
});

addEventListener("activate", (event) =>
  /** @type {LifeEvent} */ (event).waitUntil(Promise.all([caches.delete(OLD_CACHE), Object(self).clients.claim()])),
);

addEventListener("fetch", (event) => {
  const fetching = /** @type {FetchEvent} */ (event);
  const { origin, pathname } = new URL(fetching.request.url);
  if (fetching.request.method === "GET" && origin === location.origin && !/^\/(api|files|links)\//.test(pathname))
    fetching.respondWith(newest(pathname));
});

/** Stores every page, so that one that was never visited opens offline too. After a failure the next visit tries again. */
async function storeAll() {
  /** @type {[Cache, string[]]} */
  const [kept, paths] = await Promise.all([caches.open(CACHE), fetch("/files.json").then((it) => it.json())]);
  await newest("/trust-list.json");
  while (paths.length) await kept.addAll(paths.splice(0, FETCHES_AT_ONCE));
}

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
