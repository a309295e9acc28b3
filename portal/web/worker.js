// Keeps the pages and the list of issuers, so that they open when there is no network. It never keeps what is somebody's.

/** @typedef {Event & { request: Request, respondWith(answer: Promise<Response>): void }} FetchEvent */
/** @typedef {Event & { waitUntil(work: Promise<unknown>): void }} LifeEvent */

const CACHE = "files";
/** Earlier versions stored pages under their whole address, which can hold the key of a shared link. */
const OLD_CACHE = "pages";
/** Files that are fetched at the same time, which leaves most connections to the page. */
const FETCHES_AT_ONCE = 2;
const TAG_BYTES = 16;

/** Each file's ETag, fetched again whenever the portal is opened. @type {Promise<Record<string, string>> | undefined} */
let tags;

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
  if (fetching.request.method !== "GET" || origin !== location.origin || /^\/(api|files|links)\//.test(pathname))
    return;
  if (pathname === "/" || !tags) tags = fetchTags().catch(() => ({}));
  fetching.respondWith(pathname === "/" ? newest(pathname) : current(pathname));
});

/** @returns {Promise<Record<string, string>>} */
const fetchTags = async () => (await fetch("/files.json")).json();

/** Stores every page, so that one that was never visited opens offline too. After a failure the next visit tries again. */
async function storeAll() {
  const [kept, paths] = await Promise.all([caches.open(CACHE), fetchTags().then(Object.keys)]);
  await newest("/trust-list.json");
  while (paths.length) await kept.addAll(paths.splice(0, FETCHES_AT_ONCE));
}

/** The stored file if its hash is the one that the portal lists now, which saves a round trip for each module. @param {string} path */
async function current(path) {
  const [stored, listed] = await Promise.all([caches.match(path, { cacheName: CACHE, ignoreVary: true }), tags]);
  if (!stored || !listed?.[path]) return newest(path);
  const body = await stored.arrayBuffer();
  const digest = new Uint8Array(await crypto.subtle.digest("SHA-256", body), 0, TAG_BYTES);
  const tag = `W/"${Array.from(digest, (it) => it.toString(16).padStart(2, "0")).join("")}"`;
  return tag === listed[path] ? new Response(body, { headers: stored.headers }) : newest(path);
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
