// What a patient has seen. The marks are short hashes in the private store, so all of the patient's devices share them.

import { readPrivate, updatePrivate } from "../private-store.js";

/** @import { Session } from "../session.js" */
/**
 * Something that is news until it has been seen, and again when it changes.
 * @typedef {object} Mark
 * @property {string} id It stays the same when the thing changes.
 * @property {string} state
 * @property {string} [storedAs] The version of the records that hold it. While that stays the same, so does the thing,
 *   although its `state` may read differently in another language.
 */
/** @typedef {Map<string, string>} Seen the hashes of `state` and `storedAs`, by the hash of `id` */
/** @typedef {"new" | "changed" | "seen"} Novelty */

const STORE = "seen-news";
const ID_CHARS = 8;
const STATE_CHARS = 5;
const MARK_CHARS = ID_CHARS + 2 * STATE_CHARS;
/** This many fit into one value of the private store. The oldest mark is dropped first, which shows its news once more. */
export const MARKS_MAX = 28_000;

/** Two rounds of FNV-1a. It only has to tell one patient's entries apart. @param {string} text @param {number} length */
function shortHash(text, length) {
  let low = 0x811c9dc5;
  let high = 0x9e3779b9;
  for (let index = 0; index < text.length; index++) {
    low = Math.imul(low ^ text.charCodeAt(index), 0x01000193);
    high = Math.imul(high ^ low ^ (low >>> 15), 0x01000193);
  }
  const number = (high >>> 11) * 2 ** 32 + (low >>> 0);
  return number.toString(36).padStart(length, "0").slice(-length);
}

/** @param {Mark} mark */
const hashesOf = ({ state, storedAs = state }) => shortHash(state, STATE_CHARS) + shortHash(storedAs, STATE_CHARS);

/** @param {unknown} stored @returns {Seen} */
export function decodeMarks(stored) {
  const text = typeof stored === "string" ? stored : "";
  const seen = new Map();
  for (let start = 0; start + MARK_CHARS <= text.length; start += MARK_CHARS)
    seen.set(text.slice(start, start + ID_CHARS), text.slice(start + ID_CHARS, start + MARK_CHARS));
  return seen;
}

/** The stored value with these marks added. @param {unknown} stored @param {Mark[]} marks */
export function withMarks(stored, marks) {
  const seen = decodeMarks(stored);
  for (const mark of marks) {
    const key = shortHash(mark.id, ID_CHARS);
    seen.delete(key);
    seen.set(key, hashesOf(mark));
  }
  return [...seen].slice(-MARKS_MAX).flat().join("");
}

/** @param {Seen} seen @param {Mark} mark @returns {Novelty} */
export function noveltyOf(seen, mark) {
  const before = seen.get(shortHash(mark.id, ID_CHARS));
  if (before === undefined) return "new";
  const now = hashesOf(mark);
  const isSame = before.startsWith(now.slice(0, STATE_CHARS)) || before.endsWith(now.slice(STATE_CHARS));
  return isSame ? "seen" : "changed";
}

/** @param {Session} me */
export const readMarks = async (me) => decodeMarks(await readPrivate(me, STORE));

/** @param {Session} me @param {Mark[]} marks */
export async function saveMarks(me, marks) {
  if (marks.length) await updatePrivate(me, STORE, (stored) => withMarks(stored, marks));
}
