// The text of an RTF document.

import { decode } from "./markup.js";
import { RTF_DEPTH_MAX, RTF_SKIPPED } from "./tables.js";

const SYMBOLS = new Map(Object.entries({ "\\": "\\", "{": "{", "}": "}", "\r": "\n", "\n": "\n", "~": " ", _: "-" }));
const WORDS = new Map(
  Object.entries({
    "\n": "par line row sect page",
    "\t": "tab cell nestcell",
    "-": "emdash endash",
    " ": "emspace enspace bullet",
    "'": "lquote rquote",
    '"': "ldblquote rdblquote",
  }).flatMap(([text, words]) => words.split(" ").map((it) => [it, text])),
);
/** @type {Record<number, string>} */
const MULTIBYTE = { 932: "shift_jis", 936: "gbk", 949: "euc-kr", 950: "big5", 65001: "utf-8" };
/** The code pages of fonts' character sets. @type {Record<number, number>} */
const CHARACTER_SETS = {
  128: 932,
  129: 949,
  134: 936,
  136: 950,
  161: 1253,
  162: 1254,
  163: 1258,
  177: 1255,
  178: 1256,
  186: 1257,
  204: 1251,
  222: 874,
  238: 1250,
};

/** @param {number} page */
const encodingOf = (page) =>
  MULTIBYTE[page] ?? `windows-${page === 874 || (page >= 1250 && page <= 1258) ? page : 1252}`;

export class Reader {
  text = "";
  /** Whether the text so far ends inside the brackets around struck-out words. */
  isInBrackets = false;
  /** Bytes that are not decoded yet. In some code pages a character has two. @type {number[]} */
  pending = [];
  /** `fallbacks` characters follow each Unicode character, for readers that do not know Unicode. */
  group = { isSkipped: false, isStruck: false, fallbacks: 1, font: 0 };
  /** @type {Reader["group"][]} */
  outer = [];
  toDrop = 0;
  codePage = 1252;
  /** @type {Map<number, number>} */
  fonts = new Map();

  /** @param {string} struckOut what stands before struck-out words */
  constructor(struckOut = "") {
    this.struckOut = struckOut;
  }

  /** @param {string} letter */
  letter(letter) {
    if (letter === "{" && this.outer.length < RTF_DEPTH_MAX) this.outer.push({ ...this.group });
    else if (letter === "}") {
      this.flush();
      this.group = this.outer.pop() ?? this.group;
      this.toDrop = 0;
    } else if (!"{\r\n\0".includes(letter)) this.byte(letter.charCodeAt(0));
  }

  /** @param {string} symbol what follows a backslash */
  symbol(symbol) {
    const letter = SYMBOLS.get(symbol);
    if (letter) this.byte(letter.charCodeAt(0));
    else if (/^'[\da-f]{2}$/i.test(symbol)) this.byte(Number.parseInt(symbol.slice(1), 16));
    else if (symbol === "*") {
      this.flush();
      this.group.isSkipped = true;
    }
  }

  /** @param {string} word @param {number} number */
  word(word, number) {
    this.flush();
    const text = word === "u" ? String.fromCharCode(number) : word === "super" && number ? "^" : WORDS.get(word);
    if (text && !this.group.isSkipped) this.write(text);
    if (word === "u") this.toDrop = this.group.fallbacks;
    else if (word === "strike" || word === "striked") this.group.isStruck = number !== 0;
    else if (word === "plain") this.group.isStruck = false;
    else if (word === "uc") this.group.fallbacks = number < 0 ? 1 : number;
    else if (word === "f") this.group.font = number;
    else if (word === "ansicpg") this.codePage = number;
    else if (word === "fcharset" && CHARACTER_SETS[number]) this.fonts.set(this.group.font, CHARACTER_SETS[number]);
    else if (RTF_SKIPPED.includes(word)) this.group.isSkipped = number !== 0;
  }

  /** @param {number} byte */
  byte(byte) {
    if (this.toDrop) this.toDrop--;
    else if (!this.group.isSkipped) this.pending.push(byte);
  }

  flush() {
    if (!this.pending.length) return;
    this.write(decode(Uint8Array.from(this.pending), encodingOf(this.fonts.get(this.group.font) ?? this.codePage)));
    this.pending = [];
  }

  /** @param {string} text */
  write(text) {
    this.setBrackets(this.group.isStruck);
    this.text += text;
  }

  /** @param {boolean} isOpen */
  setBrackets(isOpen) {
    if (isOpen !== this.isInBrackets) this.text += isOpen ? `[${this.struckOut}: ` : "]";
    this.isInBrackets = isOpen;
  }
}

/** @param {string} binary with one character for each byte @param {Reader} reader */
export function rtfText(binary, reader) {
  const tokens = /\\([a-zA-Z]+)(?:(-?\d+)|-)? ?|\\('..|.?)|./gs;
  for (let found = tokens.exec(binary); found; found = tokens.exec(binary)) {
    const [letter, word, number = 1, symbol] = found;
    if (word === "bin") tokens.lastIndex += Math.max(0, Number(number));
    else if (word) reader.word(word, Number(number));
    else if (symbol === undefined) reader.letter(letter);
    else reader.symbol(symbol);
  }
  reader.flush();
  reader.setBrackets(false);
  return reader.text.replace(/\p{Surrogate}/gu, "\ufffd").trim();
}
