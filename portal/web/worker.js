// Keeps the pages and the list of issuers, so that they open when there is no network. It never keeps what is somebody's.

/** @typedef {Event & { request: Request, respondWith(answer: Promise<Response>): void }} FetchEvent */

const FIRST_PAGE = `/ /style.css /icon.svg /app/main.js /app/dom.js /app/routes.js /app/shell.js /app/texts.js
  /app/trouble.js`.split(/\s+/);

addEventListener("install", async () => (await caches.open("pages")).addAll(FIRST_PAGE));

addEventListener("fetch", (event) => {
  const fetching = /** @type {FetchEvent} */ (event);
  const { method, url } = fetching.request;
  if (method === "GET" && !/^\/(api|files)\//.test(new URL(url).pathname))
    fetching.respondWith(newest(fetching.request));
});

/** @param {Request} request */
async function newest(request) {
  const kept = await caches.open("pages");
  try {
    const answer = await fetch(request);
    if (answer.ok) kept.put(request, answer.clone());
    return answer;
  } catch {
    return (await kept.match(request, { ignoreVary: true })) ?? Response.error();
  }
}
