// Makes each call of a page fail in turn. The calls are found by watching the page, so a new source is tested at once.

import assert from "node:assert/strict";

const CONTRACT_FUNCTION = /[a-z][A-Za-z-]+:[A-Z][A-Za-z]+/;
const SAYS_NOTHING = /^(No |Nothing|None|There (is|are) no|You have no)/;
/** These say themselves that they are about a part only. */
const QUALIFIED = /that could be read|in the available records/;
const FEED_WARNING = /could not be read in full|could not be loaded/;
const INTERNAL = 13;

/** A contract's function, a vault's method or a question to the portal. */
function nameOf(request) {
  const { pathname } = new URL(request.url());
  if (request.method() !== "POST") return undefined;
  if (!pathname.startsWith("/relay/")) return pathname.startsWith("/api/private/") ? pathname : undefined;
  const method = pathname.replace(/^\/relay\/[^/]+/, "");
  if (!method.includes("Gateway")) return method;
  return method.endsWith("/Evaluate")
    ? CONTRACT_FUNCTION.exec(request.postDataBuffer().toString("latin1"))?.[0]
    : undefined;
}

/** An error that no client retries. */
function refuse(route) {
  if (!route.request().url().includes("/relay/"))
    return route.fulfill({ status: 500, json: { code: "CR-GW-002", cause: "a planted failure" } });
  const trailers = Buffer.from(`grpc-status:${INTERNAL}\r\ngrpc-message:planted\r\n`);
  const head = Buffer.from([0x80, 0, 0, 0, trailers.length]);
  return route.fulfill({ contentType: "application/grpc-web+proto", body: Buffer.concat([head, trailers]) });
}

/** Shows a page with one call failing, or none. */
async function show(visitor, address, failing) {
  const calls = new Set();
  const intercept = (route) => {
    const name = nameOf(route.request());
    if (name) calls.add(name);
    return name && name === failing ? refuse(route) : route.fallback();
  };
  const pattern = /\/(relay|api\/private)\//;
  await visitor.page.route(pattern, intercept);
  await visitor.go(address);
  const lines = (await visitor.page.locator("main").innerText()).split("\n").map((line) => line.trim());
  const feedRows = await visitor.page.locator(".feed li .lead-icon > div > :first-child").allInnerTexts();
  await visitor.page.unroute(pattern, intercept);
  return { calls, lines, feedRows };
}

function judge(stage, place, whole, failed) {
  for (const line of failed.lines)
    if (SAYS_NOTHING.test(line) && !QUALIFIED.test(line) && !whole.lines.includes(line))
      stage.wrong.push(`${place}: the page says "${line}"`);
  const lost = whole.feedRows.filter((row) => !failed.feedRows.includes(row));
  if (lost.length && !failed.lines.some((line) => FEED_WARNING.test(line)))
    stage.wrong.push(`${place}: the feed silently lacks "${lost[0]}"`);
  return lost.length;
}

/** Returns how many failures were tried. Home comes first, because the other pages mark its news as seen. */
export async function failEachCall(stage, user, pages) {
  const visitor = await stage.visitor(user);
  let failures = 0;
  let lostRows = 0;
  for (const page of pages) {
    const address = `#/${page}`;
    const whole = await show(visitor, address);
    for (const call of whole.calls) {
      lostRows += judge(stage, `${address} without ${call}`, whole, await show(visitor, address, call));
      failures++;
    }
    if (!page) failures += await failOnNewDevice(stage, user, whole);
  }
  assert.ok(lostRows > 0, "no failure reached the feed");
  return failures;
}

/** Only a browser without a copy of the chart asks the vaults. */
async function failOnNewDevice(stage, user, whole) {
  const methods = new Set();
  const signIn = async (failing) => {
    const visitor = await stage.visitor();
    await visitor.page.route(/\/relay\/(?!.*Gateway)/, (route) => {
      const method = nameOf(route.request());
      methods.add(method);
      return method === failing ? refuse(route) : route.fallback();
    });
    await visitor.page.goto("about:blank");
    await visitor.page.goto((await stage.net.run("portal", "open", "--as", user)).link);
    await visitor.page.locator("header nav").waitFor();
    const shown = await show(await visitor.settled(), "#/");
    await visitor.page.context().close();
    return shown;
  };
  await signIn();
  const used = [...methods];
  assert.ok(used.length > 0, "a new device asked no vault");
  for (const method of used) judge(stage, `Home on a new device without ${method}`, whole, await signIn(method));
  return used.length;
}
