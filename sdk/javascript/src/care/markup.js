// The text that a reader sees in HTML and XML as hospitals write them.

import { CODE_ELEMENTS, ENTITIES, INLINE, LATIN_1, READ_ATTRIBUTES } from "./tables.js";
import { ensure, joined } from "./values.js";

/** @import { Wording } from "./wording.js" */
/** Decoded text, or a tag. An end tag has no attributes. @typedef {string | { name: string, attributes?: string, isEmpty?: boolean }} Token */

const INLINE_ELEMENTS = new Set(INLINE.split(" "));
const STRUCK = ["del", "s", "strike"];
const CHARACTERS = new Map(LATIN_1.split(" ").map((name, at) => [name, String.fromCharCode(0xa0 + at)]));
for (const it of ENTITIES.split(" ")) CHARACTERS.set(it.slice(0, -1), it.slice(-1));

/** Streaming keeps some versions of Node from reading Windows-1252 as Latin-1. @param {Uint8Array} bytes */
export function decode(bytes, encoding = "windows-1252") {
  const decoder = new TextDecoder(encoding);
  return decoder.decode(bytes, { stream: true }) + decoder.decode();
}

/** @param {string} name */
function character(name) {
  if (!/^#(\d+|x[\da-f]+)$/i.test(name)) return CHARACTERS.get(name);
  const number = Number(`0${name.slice(1)}`);
  if (number >= 0x80 && number <= 0x9f) return decode(Uint8Array.of(number));
  return number > 0x10ffff || (number >= 0xd800 && number <= 0xdfff) ? undefined : String.fromCodePoint(number);
}

/** @param {string} text */
export const unescaped = (text) =>
  text.replace(/&([#\w]{1,10});/g, (all, name) => character(name) ?? all).replaceAll("\xad", "");

/** The position of the `>` that ends a tag. A tag cannot contain `<`, which keeps the cost linear. @param {string} markup @param {number} begin */
function tagEnd(markup, begin) {
  let [quote, previous] = ["", ""];
  for (let at = begin; at < markup.length && markup[at] !== "<"; at++) {
    const letter = markup[at];
    if (letter === ">" && !quote) return at;
    if (letter === quote) quote = "";
    else if (!quote && previous === "=" && "\"'".includes(letter)) quote = letter;
    if (letter > " ") previous = letter;
  }
  return undefined;
}

/** The token at a position, and the position after it. @param {string} markup @param {number} at @returns {[Token, number]} */
function tokenAt(markup, at) {
  const find = (/** @type {string} */ end, skip = 0) => (markup.indexOf(end, at + skip) + 1 || markup.length + 1) - 1;
  if (markup[at] !== "<") return [unescaped(markup.slice(at, find("<"))), find("<")];
  if (markup.startsWith("<![CDATA[", at)) return [markup.slice(at + 9, find("]]>")), find("]]>") + 3];
  if (markup.startsWith("<!--", at)) return ["", find("-->", 4) + 3];
  if (markup[at + 1] === "!" || markup[at + 1] === "?") return ["", find(">") + 1];
  const isEnd = markup[at + 1] === "/";
  const begin = at + (isEnd ? 2 : 1);
  const end = /[a-z]/i.test(markup.charAt(begin)) && tagEnd(markup, begin);
  if (!end) return ["<", at + 1];
  const tag = markup.slice(begin, end);
  const [qualified] = tag.split(/[\s/]/, 1);
  const [name, isEmpty] = [qualified.slice(qualified.lastIndexOf(":") + 1).toLowerCase(), tag.endsWith("/")];
  if (CODE_ELEMENTS.includes(name)) return ["", isEnd || isEmpty ? end + 1 : codeEnd(markup, end, name)];
  return [
    isEnd ? { name } : { name, attributes: tag.slice(qualified.length, isEmpty ? -1 : undefined), isEmpty },
    end + 1,
  ];
}

/** Where a script or a style sheet ends. @param {string} markup @param {number} from @param {string} name */
function codeEnd(markup, from, name) {
  const endTag = new RegExp(`</(?:[^<> ]*:)?${name}[\\t\\r\\n]*(?:[<> ]|$)`, "gi");
  endTag.lastIndex = from;
  return endTag.exec(markup)?.index ?? markup.length;
}

/** @param {string} markup */
export function tokensOf(markup) {
  const tokens = [];
  for (let at = 0; at < markup.length;) {
    const [token, next] = tokenAt(markup, at);
    tokens.push(token);
    at = next;
  }
  return tokens;
}

/** Values may be quoted, bare or absent. @param {string} text */
export const attributesOf = (text) =>
  Array.from(text.matchAll(/([^\s=]+)(?:\s*=\s*(?:"([^"]*)"|'([^']*)'|(\S*)))?/g), (it) => ({
    name: it[1],
    quoted: it[2] ?? it[3],
    bare: it[4],
  }));

/** @param {string} name @param {boolean} isStart @param {Wording} w */
function separator(name, isStart, w) {
  if (name === "sup") return isStart ? "^" : "";
  if (STRUCK.includes(name)) return isStart ? ` [${w.say("struck out")}: ` : "] ";
  if (name === "img" && isStart) return ` [${w.say("image")}] `;
  return ["td", "th", "img"].includes(name) ? " " : INLINE_ELEMENTS.has(name) ? "" : "\n";
}

/** One line for each block. Words and numbers of different blocks or cells never join. @param {Token[]} tokens @param {Wording} w */
function textOf(tokens, w) {
  let isHtml = false;
  const parts = tokens.map((token) => {
    if (typeof token === "string") return token;
    if (token.attributes === undefined) return separator(token.name, false, w);
    isHtml ||= token.name === "html" || token.name === "div";
    const all = token.attributes
      ? attributesOf(token.attributes).filter((it) => it.quoted !== undefined && !(isHtml && it.name === "value"))
      : [];
    const read = READ_ATTRIBUTES.map((name) => all.find((it) => it.name === name));
    return (
      separator(token.name, true, w) +
      joined(
        read.map((it) => it && ` ${unescaped(it.quoted)} `),
        "",
      )
    );
  });
  return joined(
    parts
      .join("")
      .split("\n")
      .map((line) => joined(line.split(/\p{White_Space}+/u), " ")),
    "\n",
  );
}

/** @param {string} markup @param {Wording} wording */
export const markupText = (markup, wording) => textOf(tokensOf(markup), wording);

/** Also spells out what attributes say: ticked boxes, field values, hidden and struck-out text. @param {string} markup @param {Wording} wording */
export function narrativeText(markup, wording) {
  const tokens = tokensOf(markup);
  const ends = endsOf(tokens);
  let [mark, until] = ["", 0];
  const spelt = tokens.flatMap((token, at) => {
    const marked = (/** @type {string} */ text) => (at < until && text.trim() ? ` [${mark}: ${text}] ` : text);
    if (typeof token === "string") return marked(token);
    if (token.attributes === undefined) return token;
    const attributes = new Map(
      attributesOf(token.attributes)
        .reverse()
        .map((it) => [it.name.toLowerCase(), it.quoted ?? it.bare ?? ""]),
    );
    const state = fieldState(token.name, attributes);
    const written = [token, state === undefined ? "" : marked(`[${unescaped(state)}] `)];
    const own = at >= until && markOf(token.name, attributes, wording);
    if (own) [mark, until] = [own, ends.get(at) ?? 0];
    return written;
  });
  return textOf(spelt, wording);
}

/** For each start tag, the position of its end tag. @param {Token[]} tokens @returns {Map<number | undefined, number>} */
function endsOf(tokens) {
  const [ends, open] = [new Map(), new Map()];
  for (const [at, token] of tokens.entries()) {
    if (typeof token === "string" || token.isEmpty) continue;
    if (token.attributes === undefined) ends.set(open.get(token.name)?.pop(), at);
    else ensure(open, token.name, () => []).push(at);
  }
  return ends;
}

/** @param {string} name @param {Map<string, string>} attributes @param {Wording} w */
function markOf(name, attributes, w) {
  const style = attributes.get("style")?.toLowerCase().replace(/\s/g, "") ?? "";
  if (/display:none|visibility:hidden/.test(style) || attributes.has("hidden")) return w.say("hidden");
  return style.includes("line-through") && !STRUCK.includes(name) && w.say("struck out");
}

/** What a form field shows. @param {string} name @param {Map<string, string>} attributes */
export function fieldState(name, attributes) {
  const type = attributes.get("type")?.toLowerCase();
  if (name === "option") return attributes.has("selected") ? "x" : " ";
  if (name !== "input" || type === "hidden" || type === "password") return undefined;
  return type === "checkbox" || type === "radio" ? (attributes.has("checked") ? "x" : " ") : attributes.get("value");
}
