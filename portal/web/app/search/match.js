// Finds words in texts, whatever their case and accents, and cuts the passage around them.

import { SYNONYMS } from "./synonyms.js";

/** @typedef {{ text: string, isMatch: boolean }} Run */

const WORDS_MAX = 12;
const CHARACTERS_BEFORE = 50;
const SNIPPET_CHARACTERS = 180;
/** "CT" must not find "infection". Longer words are also found inside others, as German compounds need. */
const SHORT_WORD = /^[a-z0-9]{1,3}$/;
const WHOLE_SYNONYM_CHARACTERS_MAX = 4;
const PHRASE_WORDS_MAX = 3;

/** Without case and accents. @param {string} text */
export const plain = (text) => text.normalize("NFD").replace(/\p{M}/gu, "").toLowerCase();

/** The form in which texts are compared. @param {string} text */
export const comparable = (text) => plain(text).replaceAll("ß", "ss").replaceAll("ς", "σ").replaceAll("’", "'");

/** @param {string} query */
export const wordsIn = (query) =>
  comparable(query)
    .split(/\s+/)
    .map((word) => word.replace(/^\p{P}+|\p{P}+$/gu, ""))
    .filter(Boolean)
    .slice(0, WORDS_MAX);

/** @param {string} text */
const escaped = (text) => text.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");

/** @param {string} term */
const whole = (term) => `(?<![a-z0-9])${escaped(term)}(?![a-z0-9])`;

/** @param {string} word */
const typedSource = (word) => (SHORT_WORD.test(word) ? `(?<![a-z0-9])${escaped(word)}` : escaped(word));

/** "STEMI" must not be found in "systemic". @param {string} term */
function synonymSource(term) {
  if (term.startsWith("-")) return escaped(term.slice(1));
  return term.length > WHOLE_SYNONYM_CHARACTERS_MAX ? `(?<![a-z0-9])${escaped(term)}` : whole(term);
}

/** @param {string} term which may be a plural */
const synonymsOf = (term) => SYNONYMS.get(term) ?? (term.length > 3 ? SYNONYMS.get(term.replace(/s$/, "")) : undefined);

/** One pattern for each word, which also finds the synonyms of the word or of its phrase. For comparable text. @param {string} query */
export function patternsOf(query) {
  const words = wordsIn(query);
  /** @type {Set<string>} */
  const sources = new Set();
  while (words.length > 0) {
    let count = Math.min(PHRASE_WORDS_MAX, words.length);
    while (count > 1 && !synonymsOf(words.slice(0, count).join(" "))) count--;
    const phrase = words.splice(0, count);
    const synonyms = (synonymsOf(phrase.join(" ")) ?? []).map(synonymSource);
    // "Flu" is a word of its own, and not the start of "fluoxetine".
    const isWhole = (/** @type {string} */ word) => synonyms.length > 0 && SHORT_WORD.test(word);
    for (const word of phrase) sources.add([...synonyms, isWhole(word) ? whole(word) : typedSource(word)].join("|"));
  }
  return Array.from(sources, (source) => new RegExp(source, "g"));
}

/** @param {string} comparableText @param {RegExp[]} patterns */
export const hasAll = (comparableText, patterns) => patterns.every((pattern) => comparableText.search(pattern) >= 0);

/** The whole text, split at the matches. @param {string} text @param {RegExp[]} patterns @returns {Run[]} */
export function runsOf(text, patterns) {
  const characters = [...text];
  const forms = characters.map(comparable);
  const isMatch = new Uint8Array(forms.join("").length + 1);
  for (const pattern of patterns)
    for (const match of forms.join("").matchAll(pattern)) isMatch.fill(1, match.index, match.index + match[0].length);
  /** @type {Run[]} */
  const runs = [];
  let offset = 0;
  for (const [index, character] of characters.entries()) {
    const last = runs.at(-1);
    // An accent that is a character of its own stays with its letter.
    if (last && (!forms[index] || last.isMatch === Boolean(isMatch[offset]))) last.text += character;
    else runs.push({ text: character, isMatch: Boolean(isMatch[offset]) });
    offset += forms[index].length;
  }
  return runs;
}

/** The passage around the first match in the line that has the most words. @param {string} text @param {RegExp[]} patterns @returns {Run[]} */
export function snippetOf(text, patterns) {
  let best = { line: "", offsets: /** @type {number[]} */ ([]) };
  for (const line of text.split("\n")) {
    const form = comparable(line);
    const offsets = patterns.map((pattern) => form.search(pattern)).filter((offset) => offset >= 0);
    if (offsets.length > best.offsets.length) best = { line, offsets };
    if (offsets.length === patterns.length) break;
  }
  if (!best.line) return [];
  const { line, offsets } = best;
  const match = originalOffset(line, Math.min(...offsets));
  const start = wordStart(line, match - CHARACTERS_BEFORE);
  const end = wordEnd(line, start + SNIPPET_CHARACTERS);
  const passage = line.slice(start, end).replace(/\s+/g, " ").trim();
  return runsOf(`${start > 0 ? "… " : ""}${passage}${end < line.length ? " …" : ""}`, patterns);
}

/** @param {string} line @param {number} comparableOffset */
function originalOffset(line, comparableOffset) {
  let original = 0;
  let remaining = comparableOffset;
  for (const character of line) {
    if (remaining <= 0) break;
    remaining -= character < "\x80" ? 1 : comparable(character).length;
    original += character.length;
  }
  return original;
}

/** A cut inside a word or a number would change what it says, so the passage grows instead. @param {string} line @param {number} offset */
function wordStart(line, offset) {
  const space = line.lastIndexOf(" ", offset);
  return offset - space > CHARACTERS_BEFORE ? offset : space + 1;
}

/** @param {string} line @param {number} offset */
function wordEnd(line, offset) {
  const space = `${line} `.indexOf(" ", offset);
  return space < 0 || space - offset > CHARACTERS_BEFORE ? offset : space;
}
