// From the address to the page.

import { filled, h, landmark } from "./dom.js";
import { clearMissingHomes, incompleteNotice } from "./missing-homes.js";
import { unlessOutage } from "./outage.js";
import { outagePage, PUBLIC, preload, preloadWorkspace, routesOf } from "./routes.js";
import { demoBar, notice, showConnection, showFooter, showHeader, showTitle } from "./shell.js";
import { t } from "./texts.js";
import { told } from "./trouble.js";

/** @import { Child } from "./dom.js" */
/** @import { Page } from "./routes.js" */

/** Counts the pages that were asked for: a slow one gives way to a later one. */
let asked = 0;
/** The shared link with which the page was opened. It holds a key, so it is taken out of the address at once. */
let sharedLink = "";
/** The sessions that have asked whether the consortium uses CARE. */
const askedForToken = new WeakSet();

/** @param {Child} [said] */
async function show(said) {
  const [turn, main] = [++asked, landmark("main")];
  main.ariaBusy = "true";
  clearMissingHomes();
  const { title, content, wide, banner } = await pageOf(address(), turn).catch(failed);
  if (turn !== asked) return;
  const heading = h("h1", { tabindex: -1, dir: "auto" }, title);
  showTitle();
  banner?.prepend(heading);
  main.classList.toggle("wide", Boolean(wide));
  filled(main, demoBar, banner ?? heading, filled(notice, said), incompleteNotice, ...content).ariaBusy = "false";
  if (turn > 1) heading.focus({ preventScroll: true });
  scrollTo(0, 0);
}

function address() {
  if (/shlink:/.test(location.hash)) {
    sharedLink = location.hash;
    history.replaceState(null, "", "#/shared");
  }
  if (location.hash === "#/shared") return ["shared", sharedLink];
  sharedLink = "";
  return location.hash.replace(/^#\/?/, "").split("/");
}

/** @param {string[]} address @param {number} turn @returns {Promise<Page>} */
async function pageOf([name, ...parts], turn) {
  const me = await sessionFor(name);
  if (turn === asked) showHeader(me, name);
  const routes = me ? routesOf(me.role) : {};
  if (me && Object.hasOwn(routes, name)) {
    const composing = routes[name].load().then(({ page }) => page(me, ...parts));
    const [knownAs, page] = [me.name, await unlessOutage(me, composing, outagePage)];
    // A patient's name is in their records, so the first page may have found it.
    if (turn === asked && me.name !== knownAs) showHeader(me, name);
    if (me.role !== "patient" && routes.money && !me.kept.usesToken && !askedForToken.has(me)) {
      askedForToken.add(me);
      // No page waits for the menu's entry "Wallet".
      me.usesToken().then(
        (uses) => uses && turn === asked && showHeader(me, name),
        () => askedForToken.delete(me),
      );
    }
    if (me.role === "patient" && name && turn === asked) tellFeed(me, routes[name].under ?? name);
    if (me.role === "practitioner" && !name) preloadWorkspace();
    if (globalThis.Notification?.permission === "granted")
      import("./notifications.js").then(({ watch }) => watch(me)).catch(() => {});
    return page;
  }
  if (Object.hasOwn(PUBLIC, name) || !me)
    return (await (Object.hasOwn(PUBLIC, name) ? PUBLIC[name] : PUBLIC["sign-in"])()).page(...parts);
  return { title: t("Page not found"), content: [h("p", {}, h("a", { href: "#/" }, t("Go to the home page")))] };
}

/** No page waits for this. After a failure its news only stays new. @param {import("./session.js").Session} me @param {string} menu */
function tellFeed(me, menu) {
  const shown = location.hash;
  import("./feed/index.js").then(({ pageShown }) => pageShown(me, shown, menu)).catch(() => {});
}

/** @param {string} page */
async function sessionFor(page) {
  // These pages have to open when the session cannot be resumed: because of the pinned certificates, offline, or after
  // a visitor has closed one of the demo's accounts.
  const needsNone = page === "trust" || page === "demo" || (page === "verify" && !navigator.onLine);
  if (needsNone || !localStorage.getItem("signed-in")) return undefined;
  const resuming = (await import("./session.js")).resume();
  preload(page);
  return page === "verify" ? resuming.catch(() => undefined) : resuming;
}

/** @param {unknown} error @returns {Page} */
function failed(error) {
  // A reload may sign the person out, but only a reload fetches a module again that failed to load.
  const click = () => (error instanceof TypeError ? location.reload() : show());
  const again = h("button", { type: "button", click }, t("Try again"));
  return {
    title: t("This page could not be loaded"),
    content: [h("p", { class: "notice bad" }, told(error)), h("div", { class: "actions" }, again)],
  };
}

function keepPages() {
  const { trustedTypes } = Object(window);
  const address = trustedTypes?.createPolicy("worker", { createScriptURL: () => "/worker.js" }).createScriptURL("");
  navigator.serviceWorker?.register(address ?? "/worker.js").catch(() => {});
  lockWhileBusy();
}

/** The service worker pauses its downloads while a page holds this lock. */
function lockWhileBusy() {
  const main = landmark("main");
  /** @type {((value?: unknown) => void) | undefined} */
  let release;
  const update = () => {
    if (main.ariaBusy !== "true" && !main.querySelector("[aria-busy=true], [aria-disabled]")) {
      release?.();
      release = undefined;
    } else if (!release) {
      const idle = new Promise((resolve) => {
        release = resolve;
      });
      navigator.locks?.request("page-busy", { mode: "shared" }, () => idle).catch(() => {});
    }
  };
  new MutationObserver(update).observe(main, {
    subtree: true,
    childList: true,
    attributeFilter: ["aria-busy", "aria-disabled"],
  });
  update();
}

addEventListener("hashchange", () => show());
addEventListener("show", (event) => show(/** @type {CustomEvent} */ (event).detail));
addEventListener("storage", ({ key }) => key === "signed-in" && location.reload());
addEventListener("online", showConnection);
addEventListener("offline", showConnection);
showHeader(undefined, "");
showConnection();
await show();
keepPages();
fetch("/api/network")
  .then((answer) => answer.json())
  .then(
    ({ languages, help, demo }) => {
      showFooter(languages, help);
      if (demo) import("./demo.js").then(({ showDemoBar }) => showDemoBar());
    },
    () => {},
  );
