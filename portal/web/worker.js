// Keeps the pages and the list of issuers, so that they open when there is no network. It never keeps what is somebody's.

/** @typedef {Event & { request: Request, respondWith(answer: Promise<Response>): void }} FetchEvent */
/** @typedef {Event & { waitUntil(work: Promise<unknown>): void }} LifeEvent */

const CACHE = "files";
/** Earlier versions stored pages under their whole address, which can hold the key of a shared link. */
const OLD_CACHE = "pages";
const FIRST_PAGE = `/ /style.css /icon.svg /app/main.js /app/dom.js /app/routes.js /app/shell.js /app/texts.js
  /app/trouble.js`.split(/\s+/);

addEventListener("install", async () => {
  Object(self).skipWaiting();
  await (await caches.open(CACHE)).addAll(FIRST_PAGE);
});

addEventListener("activate", (event) => /** @type {LifeEvent} */ (event).waitUntil(caches.delete(OLD_CACHE)));

addEventListener("fetch", (event) => {
  const fetching = /** @type {FetchEvent} */ (event);
  const { origin, pathname } = new URL(fetching.request.url);
  if (fetching.request.method === "GET" && origin === location.origin && !/^\/(api|files|links)\//.test(pathname))
    fetching.respondWith(newest(pathname));
});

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
