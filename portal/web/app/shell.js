// What stands around every page: who is here, the menu, the language, and what just happened.

import { filled, h, landmark } from "./dom.js";
import { routesOf } from "./routes.js";
import { t } from "./texts.js";

/** @import { Child } from "./dom.js" */
/** @import { Session } from "./session.js" */

export const notice = h("p", { class: "notice", role: "status" });
const offline = h("p", { class: "notice bad", role: "status" });

/** @param {Session | undefined} me @param {string} here */
export function showHeader(me, here) {
  const brand = h(
    "a",
    { class: "brand", href: "#/" },
    h("img", { src: "/icon.svg", alt: "", width: 28, height: 28 }),
    "Carecord",
  );
  const links = Object.entries(me ? routesOf(me.role) : {}).map(
    ([name, { label }]) => label && h("a", { href: `#/${name}`, "aria-current": name === here && "page" }, label),
  );
  const bar = h("div", { class: "bar" }, brand, me && h("span", { class: "faint", dir: "auto" }, me.name));
  filled(landmark("header"), bar, me && h("nav", {}, links), offline);
}

export function showConnection() {
  filled(offline, !navigator.onLine && t("There is no network. What you began goes on if it is back soon."));
}

/** @param {string[]} languages */
export function showFooter(languages) {
  const named = (/** @type {string} */ code) => new Intl.DisplayNames(code, { type: "language" }).of(code);
  const options = ["en", ...languages].map((code) =>
    h("option", { value: code, lang: code, selected: code === document.documentElement.lang }, named(code)),
  );
  const change = () => {
    const isInMemory = localStorage.getItem("signed-in")?.startsWith("memory");
    if (isInMemory && !confirm(t("Changing the language reloads the page, which can sign you out. Continue?"))) {
      choice.value = document.documentElement.lang;
      return;
    }
    localStorage.setItem("language", choice.value);
    location.reload();
  };
  const choice = h("select", { name: "language", change }, options);
  filled(landmark("footer"), h("label", {}, t("Language"), choice));
}

/** Shows the page of an address anew, with a word about what happened. @param {Child} [said] @param {string} [address] */
export function go(said, address) {
  if (address && address !== location.hash) history.pushState(null, "", address);
  dispatchEvent(new CustomEvent("show", { detail: said }));
}
