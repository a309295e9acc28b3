// What pages are made of, apart from forms.

import { filled, h } from "./dom.js";
import { icon } from "./icons.js";
import { t } from "./texts.js";
import { told } from "./trouble.js";

export { icon };

/** @import { Child } from "./dom.js" */
/** @import { IconName } from "./icons.js" */
/** @typedef {"danger" | "warn" | "good" | "plain"} Tone "danger" is red, and is only for what can cause harm */

/** Rows that are shown at first, and with each click on "more". */
const ROWS_AT_ONCE = 50;

/** @param {string} title @param {Child[]} content */
export const card = (title, ...content) => h("section", { class: "card" }, h("h2", { dir: "auto" }, title), ...content);

/** One that is closed until somebody wants it. @param {string} title @param {Child[]} content */
export const folded = (title, ...content) => h("details", { class: "card" }, h("summary", {}, title), ...content);

/** @param {Child} text */
export const faint = (text) => h("p", { class: "faint" }, text);

/** @param {string} text @param {Tone} [tone] */
export const tag = (text, tone) => h("span", { class: `tag ${tone ?? ""}` }, tone === "danger" && icon("alert"), text);

/** @param {Tone | undefined} tone @param {Child[]} content */
export function callout(tone, ...content) {
  const symbol = tone === "danger" || tone === "warn" ? "alert" : tone === "good" ? "check" : "info";
  return h("div", { class: `callout ${tone ?? ""}` }, icon(symbol), h("div", {}, ...content));
}

/** A card with an icon, and with an optional link beside its title. @param {{ icon: IconName, title: string, more?: Child }} head @param {Child[]} content */
export const panel = (head, ...content) =>
  h(
    "section",
    { class: "card" },
    h("div", { class: "bar" }, h("h2", {}, icon(head.icon), head.title), head.more),
    ...content,
  );

/** What a list says while it has nothing. @param {IconName} symbol @param {string} title @param {Child} text @param {Child} [action] */
export const empty = (symbol, title, text, action) =>
  h("div", { class: "empty" }, icon(symbol), h("strong", {}, title), faint(text), action);

/** On a narrow screen each row becomes a block of labelled values. @param {string} caption for screen readers @param {string[]} headings @param {Child[][]} cells */
export function table(caption, headings, cells) {
  const line = (/** @type {Child[]} */ some) =>
    h(
      "tr",
      {},
      some.map((it, at) => h("td", { "data-label": headings[at] }, h("div", {}, it))),
    );
  return h(
    "table",
    {},
    h("caption", { class: "unseen" }, caption),
    h(
      "thead",
      {},
      h(
        "tr",
        {},
        headings.map((it) => h("th", { scope: "col" }, it)),
      ),
    ),
    h("tbody", {}, cells.map(line)),
  );
}

/** A part of a page that loads by itself, so that it neither delays nor breaks the rest. @param {Promise<Child>} loading */
export function deferred(loading) {
  const place = h("div", { class: "stack", "aria-busy": "true" }, faint(t("Loading…")));
  loading
    .catch((error) => callout("warn", told(error)))
    .then((content) => filled(place, content).removeAttribute("aria-busy"));
  return place;
}

/** A disclosure whose content is built when it is first opened. @param {Child} summary @param {() => Child} content */
export function onDemand(summary, content, className = "") {
  const whole = h("details", { class: className }, h("summary", {}, summary));
  whole.addEventListener("toggle", () => whole.append(h("div", { class: "stack" }, content())), { once: true });
  return whole;
}

/** Large links, each with an address, an icon and a label. @param {[string, IconName, string][]} links */
export const tiles = (links) =>
  h(
    "div",
    { class: "tiles" },
    links.map(([href, symbol, label]) => h("a", { href }, icon(symbol), label)),
  );

/** @param {string} address @param {string} text @param {{ main?: boolean }} [how] */
export const buttonLink = (address, text, { main } = {}) =>
  h("a", { class: main ? "button main" : "button", href: address }, text);

/** @param {string} address @param {string} text */
export const link = (address, text) => h("a", { href: address, dir: "auto" }, text);

/** @param {Child[]} buttons */
export const actions = (...buttons) => h("div", { class: "actions" }, ...buttons);

/** @param {Child} first @param {(string | false | null | undefined)[]} beneath @param {Child[]} beside */
export const row = (first, beneath, ...beside) =>
  h("li", {}, h("div", {}, first, h("small", {}, beneath.filter(Boolean).join(" · "))), actions(...beside));

/** @template T @param {T[]} things @param {(thing: T) => HTMLLIElement} shown @param {string} none what is said if there are none */
export function rows(things, shown, none, atOnce = ROWS_AT_ONCE) {
  if (!things.length) return faint(none);
  const list = h("ul", { class: "rows" });
  const add = () => {
    list.append(...things.slice(list.children.length, list.children.length + atOnce).map(shown));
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
