// The marks that an element gets from its name, its attributes and the letter's style sheets.

import { byName } from "./layout.js";

/** @import { Mark } from "./layout.js" */
/** @import { Attributes } from "./markup.js" */

/** @type {Map<string, Mark>} */
export const MARKS = byName({ b: "b strong", i: "i em", u: "u ins", del: "del s strike", sup: "sup", sub: "sub" });
/** @type {[Mark, RegExp][]} */
const STYLES = [
  ["del", /line-through|strike/],
  ["hidden", /display:none|visibility:hidden/],
  ["b", /font-weight:(bold|[6-9]00)|^bold/],
  ["sup", /vertical-align:super/],
];

/** @param {string} name @param {Attributes} attributes @param {Map<string, string>} rules @returns {Mark[]} */
export function marksOf(name, attributes, rules) {
  const classes = (attributes.get("class") ?? "").split(/\s+/).map((it) => `.${it}`);
  const styles = [name, `#${attributes.get("id")}`, ...classes].map((it) => rules.get(it.toLowerCase()) ?? "");
  const style = [attributes.get("stylecode"), attributes.get("style"), ...styles]
    .join(";")
    .toLowerCase()
    .replace(/\s/g, "");
  return [
    ...STYLES.filter(([, pattern]) => pattern.test(style)).map(([mark]) => mark),
    MARKS.get(name),
    // FHIR defines the class, and CDA the attribute.
    classes.includes(".strikethrough") || attributes.get("revised") === "delete" ? "del" : undefined,
    attributes.has("hidden") ? "hidden" : undefined,
  ].flatMap((it) => /** @type {Mark | undefined} */ (it) ?? []);
}

/** Reads rules with a simple selector, such as `.old`, `span.old` or `#old`. @param {string} markup */
export function rulesOf(markup) {
  /** @type {Map<string, string>} */
  const rules = new Map();
  const sheets = markup.split(/<style\b/i).slice(1);
  for (const rule of sheets.flatMap((it) =>
    it
      .slice(it.indexOf(">") + 1)
      .split(/<\/style/i, 1)[0]
      .split("}"),
  )) {
    const [selectors, declarations] = rule.replace("<!--", "").split("{").slice(-2);
    for (const selector of declarations ? selectors.split(",") : []) {
      const last = selector.trim().toLowerCase().split(/\s/).at(-1) ?? "";
      const key = last.slice(Math.max(0, last.lastIndexOf("."), last.lastIndexOf("#")));
      if (key !== last || !/\s/.test(selector.trim()) || /^[.#]/.test(key))
        rules.set(key, `${rules.get(key) ?? ""};${declarations}`);
    }
  }
  return rules;
}
