// What pages are made of, apart from forms.

import { h } from "./dom.js";
import { t } from "./texts.js";

/** @import { Child } from "./dom.js" */

/** Rows that are shown at first, and with each click on "more". */
const ROWS_AT_ONCE = 50;

/** @param {string} title @param {Child[]} content */
export const card = (title, ...content) => h("section", { class: "card" }, h("h2", { dir: "auto" }, title), ...content);

/** One that is closed until somebody wants it. @param {string} title @param {Child[]} content */
export const folded = (title, ...content) => h("details", { class: "card" }, h("summary", {}, title), ...content);

/** @param {Child} text */
export const faint = (text) => h("p", { class: "faint" }, text);

/** @param {string} text @param {boolean} [isBad] */
export const tag = (text, isBad) => h("span", { class: isBad ? "tag bad" : "tag" }, text);

/** @param {string} address @param {string} text */
export const link = (address, text) => h("a", { href: address, dir: "auto" }, text);

/** @param {Child[]} buttons */
export const actions = (...buttons) => h("div", { class: "actions" }, ...buttons);

/** @param {Child} first @param {(string | false | null | undefined)[]} beneath @param {Child[]} beside */
export const row = (first, beneath, ...beside) =>
  h("li", {}, h("div", {}, first, h("small", {}, beneath.filter(Boolean).join(" · "))), actions(...beside));

/** @template T @param {T[]} things @param {(thing: T) => HTMLLIElement} shown @param {string} none what is said if there are none */
export function rows(things, shown, none) {
  if (!things.length) return faint(none);
  const list = h("ul", { class: "rows" });
  const add = () => {
    list.append(...things.slice(list.children.length, list.children.length + ROWS_AT_ONCE).map(shown));
    more.textContent = t("Show more ({count} left)", { count: things.length - list.children.length });
    if (list.children.length === things.length) more.remove();
  };
  const more = h("button", { type: "button", click: add });
  const whole = h("div", {}, list, more);
  add();
  return whole;
}

/** @param {[string, Child][]} pairs those without a value are left out */
export const facts = (pairs) =>
  h(
    "dl",
    {},
    ...pairs.filter(([, value]) => value).map(([name, value]) => [h("dt", {}, name), h("dd", { dir: "auto" }, value)]),
  );

/** Hands bytes to the browser as a file, which it never shows in this page's name. @param {string} name @param {BlobPart} content */
export function download(name, content) {
  const href = URL.createObjectURL(new Blob([content], { type: "application/octet-stream" }));
  h("a", { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}
