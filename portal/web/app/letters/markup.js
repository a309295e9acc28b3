// The layout of HTML, of a FHIR narrative and of a CDA document's narrative. Scripts, links and styles are left out.

import { attributesOf, fieldState, tokensOf, unescaped } from "../../../../sdk/javascript/src/care/markup.js";
import { byName, marked, part } from "./layout.js";
import { MARKS, marksOf, rulesOf } from "./styles.js";

/** @import { Block, Layout, Mark, Part } from "./layout.js" */
/** @typedef {Map<string, string>} Attributes */
/** @typedef {{ name: string, into: Part, marks: Mark[] }} Open an element that has not ended, and where its content goes */

const DEPTH_MAX = 100;
const SPAN_MAX = 1000;

/** @type {Map<string, Block>} */
const BLOCKS = byName({
  div: "div p paragraph text section article header footer address blockquote center dl dd figure figcaption fieldset",
  heading: "h1 h2 h3 h4 h5 h6 dt caption legend title",
  pre: "pre textarea",
  ul: "ul list",
  ol: "ol",
  li: "li item",
  table: "table",
  tbody: "thead tbody tfoot",
  tr: "tr",
  th: "th",
  td: "td",
});
const EMPTY = ["br", "hr", "img", "input", "col", "meta", "link", "wbr", "area", "base", "source", "rendermultimedia"];
/** The tag that each part of a table must be in. @type {Partial<Record<Part["tag"], Block>>} */
const PARENTS = { td: "tr", th: "tr", tr: "tbody", tbody: "table" };

class Builder {
  root = part("div");
  /** @type {Open[]} */
  open = [{ name: "", into: this.root, marks: [] }];
  /** A table's footer stays last, although it may be written before the body. */
  footers = new Set();

  /** @param {Map<string, string>} rules the declarations of the letter's style sheets, by class, id or element */
  constructor(rules) {
    this.rules = rules;
  }

  get top() {
    return this.open[this.open.length - 1];
  }

  /** @param {string | Part} content */
  add(content, own = /** @type {Mark[]} */ ([])) {
    const isSpace = typeof content === "string" && !content.trim();
    if (isSpace && ["table", "tbody", "tr", "ul", "ol"].includes(this.top.into.tag)) return;
    this.#place().children.push(isSpace ? content : marked(content, [...this.open.flatMap((it) => it.marks), ...own]));
  }

  /** @param {string} name @param {Attributes} attributes */
  start(name, attributes) {
    const marks = marksOf(name, attributes, this.rules);
    const state = fieldState(name, attributes);
    if (state !== undefined) this.add(` [${state}] `, marks);
    if (name === "br" || name === "hr") this.#place().children.push(part("br"));
    if (name === "img" || name === "rendermultimedia") this.add(imageOf(attributes), marks);
    if (EMPTY.includes(name)) return;
    const tag = attributes.get("listtype") === "ordered" ? "ol" : BLOCKS.get(name);
    if (tag) this.#endBefore(name, tag);
    // Beyond the limit, an element that has nothing to say is left out, and any other replaces the innermost one.
    if (this.open.length >= DEPTH_MAX && !tag && !marks.length) return;
    if (this.open.length >= DEPTH_MAX) this.open.pop();
    const into = tag ? this.#block(tag, attributes) : this.top.into;
    if (name === "tfoot") this.footers.add(into);
    this.open.push({ name, into, marks });
  }

  /** @param {string} name */
  end(name) {
    const at = this.open.findLastIndex((it) => it.name === name);
    if (at < 1 || (name !== "table" && at < this.#index("table"))) return;
    if (!BLOCKS.has(name)) this.open.splice(at, 1);
    else this.#endFrom(at, !PARENTS[this.open[at].into.tag] && name !== "table");
  }

  /** As in a browser, an `<s>` that is still open goes on after its paragraph, but not after its cell. @param {number} at */
  #endFrom(at, keepsMarks = false) {
    const kept = this.open.splice(at).filter((it) => keepsMarks && MARKS.has(it.name));
    this.open.push(...kept.map((it) => ({ ...it, into: this.top.into })));
  }

  /** The innermost open element with one of the tags. @param {string[]} tags */
  #index(...tags) {
    return this.open.findLastIndex((it, at) => tags.includes(it.into.tag) && it.into !== this.open[at - 1]?.into);
  }

  /** HTML may omit the end tags of paragraphs, items, cells and rows. @param {string} name @param {Block} tag */
  #endBefore(name, tag) {
    if (PARENTS[tag]) {
      const at = PARENTS[tag] === "tr" ? this.#index("td", "th") : this.#index(tag);
      if (at > this.#index("table")) this.#endFrom(at);
    } else if (tag === "li" && this.#index("li") > this.#index("ul", "ol", "table"))
      this.#endFrom(this.#index("li"), true);
    else if (name === "p" && this.open[this.#index("div", "td", "th", "li")].name === "p") this.end("p");
  }

  /** @param {Block} tag @param {Attributes} attributes @returns {Part} */
  #block(tag, attributes) {
    const parent = PARENTS[tag];
    if (parent && this.#index("table") < 0) return this.#block("div", attributes);
    if (parent && this.#index(parent) < this.#index("table"))
      this.open.push({ name: parent, into: this.#block(parent, new Map()), marks: [] });
    const isItem = tag === "li" && ["ul", "ol"].includes(this.top.into.tag);
    const made = { ...part(tag === "li" && !isItem ? "div" : tag), ...numbersOf(tag, attributes) };
    const { children } = parent ? this.open[this.#index(parent)].into : isItem ? this.top.into : this.#place();
    children.splice(tag === "tbody" && this.footers.has(children.at(-1)) ? -1 : children.length, 0, made);
    return made;
  }

  /** Where content can go. A caption, or text between cells, goes before its table. */
  #place() {
    const { into } = this.top;
    const isList = into.tag === "ul" || into.tag === "ol";
    if (isList && !into.children.length) into.children.push(part("li"));
    if (isList) return /** @type {Part} */ (into.children.at(-1));
    if (!["table", "tbody", "tr"].includes(into.tag)) return into;
    const [before, at] = [part("div"), this.#index("table")];
    const outer = this.open.findLast((it, place) => place < at && !["table", "tbody", "tr"].includes(it.into.tag));
    outer?.into.children.splice(-1, 0, before);
    return before;
  }
}

/** @param {Block} tag @param {Attributes} given */
function numbersOf(tag, given) {
  const names = { td: ["colspan", "rowspan"], th: ["colspan", "rowspan"], ol: ["start"], li: ["value"] };
  const numbers = (names[/** @type {keyof typeof names} */ (tag)] ?? [])
    .map((name) => /** @type {const} */ ([name, Math.min(Number.parseInt(given.get(name) ?? "", 10), SPAN_MAX)]))
    .filter(([name, value]) => value >= (name === "colspan" ? 1 : 0));
  const type = tag === "ol" && /^[1ai]$/i.test(given.get("type") ?? "") ? [["type", given.get("type")]] : [];
  return numbers.length || type.length ? { attributes: Object.fromEntries([...numbers, ...type]) } : {};
}

/** Only an image that is part of the letter has data. Nothing is fetched. @param {Attributes} attributes @returns {Part} */
const imageOf = (attributes) => ({
  ...part("img", [attributes.get("alt") ?? ""]),
  data: /^data:image\/\w+;base64,(.*)/s.exec(attributes.get("src") ?? "")?.[1],
});

/** @param {string} markup @param {(text: string) => string} [tidy] @returns {Layout} */
export function markupLayout(markup, tidy = (text) => text) {
  const builder = new Builder(rulesOf(markup));
  const isCda = /<(\w+:)?ClinicalDocument[\s>]/.test(markup);
  const isIn = (/** @type {string} */ name) => builder.open.some((it) => it.name === name);
  // Of a CDA document, only the titles and the narrative are meant for readers.
  const isShown = (name = "") => !isCda || ["title", "text"].some((it) => it === name || isIn(it));
  for (const token of tokensOf(markup)) {
    if (typeof token === "string") {
      if (token && isShown()) builder.add(tidy(token));
    } else if (isShown(token.name)) {
      if (token.attributes !== undefined) builder.start(token.name, attributeMap(token.attributes));
      if (token.attributes === undefined || token.isEmpty) builder.end(token.name);
    }
  }
  return builder.root.children;
}

/** @param {string} text @returns {Attributes} */
const attributeMap = (text) =>
  new Map(
    attributesOf(text)
      .reverse()
      .map((it) => [it.name.toLowerCase(), unescaped(it.quoted ?? it.bare ?? "")]),
  );
