// What stands around every page: who is here, the menu, the language, and what just happened.

import { filled, h, landmark } from "./dom.js";
import { phoneLink } from "./help.js";
import { icon } from "./icons.js";
import { routesOf } from "./routes.js";
import { t } from "./texts.js";

/** @import { Child } from "./dom.js" */
/** @import { Session } from "./session.js" */

const TABS = 5;

export const notice = h("p", { class: "notice", role: "status" });
/** Empty, except in the demo. */
export const demoBar = h("nav", { class: "demo", "aria-label": t("Roles of the demo") });
const brand = h(
  "a",
  { class: "brand", href: "#/" },
  h("img", { src: "/icon.svg", alt: "", width: 28, height: 28 }),
  "Carecord",
);
/** @type {WeakMap<Session, Map<string, number>>} */
const badges = new WeakMap();
/** The sum of the badges. */
let waitingCount = 0;
const offline = h("p", { class: "notice bad", role: "status" });

/** @param {Session | undefined} me @param {string} here */
export function showHeader(me, here) {
  const who = me && h("span", { class: "who faint", dir: "auto" }, me.name);
  document.body.classList.toggle("signed-in", Boolean(me));
  filled(landmark("header"), brand, who, me && menu(me, here), offline);
  if (me && badges.has(me)) drawBadges(me);
  else showCount(0);
}

/** It names only the menu's entry. A page's title may tell of somebody's health, and browsers keep those of their tabs. */
export function showTitle() {
  const label = document.querySelector("header [aria-current]")?.getAttribute("data-label") ?? t("Your health records");
  document.title = `${waitingCount ? `(${waitingCount}) ` : ""}${label} · Carecord`;
}

/** On the tab, and on the icon of an installed portal. @param {number} count */
function showCount(count) {
  waitingCount = count;
  showTitle();
  navigator.setAppBadge?.(count).catch(() => {});
}

/** @param {Session} me @param {Map<string, number>} counts by menu entry */
export function showBadges(me, counts) {
  badges.set(me, counts);
  drawBadges(me);
}

/** A badge describes its link, and is no part of the link's name. "More" has the sum of what it hides. @param {Session} me */
function drawBadges(me) {
  const countOf = (/** @type {Element} */ link) => badges.get(me)?.get(link.getAttribute("href")?.slice(2) ?? "") ?? 0;
  const header = landmark("header");
  const hidden = [...header.querySelectorAll(".more a")].reduce((sum, link) => sum + countOf(link), 0);
  for (const entry of header.querySelectorAll("nav :is(a, button)")) {
    const count = entry.localName === "a" ? countOf(entry) : hidden;
    entry.querySelector(".badge")?.remove();
    entry.removeAttribute("title");
    if (!count) continue;
    entry.setAttribute("title", t("{count} new", { count }));
    entry.append(h("span", { class: "badge", "aria-hidden": "true" }, `${count}`));
  }
  showCount([...(badges.get(me)?.values() ?? [])].reduce((sum, count) => sum + count, 0));
}

/** A sidebar on a wide screen. On a phone the first entries are tabs, and a button opens the others. @param {Session} me @param {string} here */
function menu(me, here) {
  const routes = routesOf(me.role);
  const current = routes[here]?.under ?? here;
  const links = Object.entries(routes).flatMap(([name, { label, icon: symbol, under }]) =>
    label && symbol && under === undefined && isOffered(me, name)
      ? h(
          "a",
          { href: `#/${name}`, "aria-current": name === current && "page", "data-label": label },
          icon(symbol),
          label,
        )
      : [],
  );
  const click = () => opener.setAttribute("aria-expanded", `${opener.ariaExpanded !== "true"}`);
  /** @type {HTMLButtonElement} */
  const opener = h("button", { type: "button", "aria-expanded": "false", click }, icon("menu"), t("More"));
  return h(
    "nav",
    { "aria-label": t("Main menu") },
    h("div", { class: "tabs" }, links.slice(0, TABS)),
    links.length > TABS && [opener, h("div", { class: "more" }, links.slice(TABS))],
  );
}

/** @param {Session} me @param {string} page */
function isOffered(me, page) {
  if (page === "money") return me.kept.usesToken;
  return page !== "downtime" || me.portal.network.downtime;
}

export async function showConnection() {
  // A browser without a network still reaches a portal on its own machine.
  const isReached = navigator.onLine || (await fetch("/api/network", { cache: "no-store" }).catch(() => false));
  const isOffline = !isReached && !navigator.onLine;
  filled(offline, isOffline && t("You are offline. Anything in progress continues if the connection returns soon."));
}

/** @param {string[]} languages @param {import("./help.js").Help | null} [help] */
export function showFooter(languages, help) {
  const named = (/** @type {string} */ code) => new Intl.DisplayNames(code, { type: "language" }).of(code);
  const options = ["en", ...languages].map((code) =>
    h("option", { value: code, lang: code, selected: code === document.documentElement.lang }, named(code)),
  );
  const change = async () => {
    const isInMemory = localStorage.getItem("signed-in")?.startsWith("memory");
    const question = t("Changing the language reloads the page, which can sign you out. Continue?");
    if (isInMemory && !(await (await import("./confirm.js")).confirmed(question, t("Change the language")))) {
      choice.value = document.documentElement.lang;
      return;
    }
    localStorage.setItem("language", choice.value);
    location.reload();
  };
  const choice = h("select", { name: "language", change }, options);
  const contact = h("p", {}, h("a", { href: "#/help" }, t("Help and contact")), help && [" · ", phoneLink(help)]);
  filled(landmark("footer"), contact, h("label", {}, t("Language"), choice));
}

/** Shows the page of an address anew, with a word about what happened. @param {Child} [said] @param {string} [address] */
export function go(said, address) {
  if (address && address !== location.hash) history.pushState(null, "", address);
  dispatchEvent(new CustomEvent("show", { detail: said }));
}
