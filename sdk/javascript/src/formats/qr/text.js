// A text as a QR code's bits: digits and capitals are packed more closely than other bytes.

import { utf8 } from "../../bytes.js";
import { LETTERS } from "../base45.js";

/** @param {number} value @param {number} length */
export const binary = (value, length) => value.toString(2).padStart(length, "0");

/** @param {string} text @param {number} version */
export function bitsOf(text, version) {
  const [card, prefix, digits] = /^(shc:\/)(\d+)$/.exec(text) ?? [];
  const isLarge = version > 9;
  if (card) return inBytes(prefix, isLarge) + inDigits(digits, isLarge);
  return [...text].every((it) => LETTERS.includes(it)) ? inCapitals(text, isLarge) : inBytes(text, isLarge);
}

/** @param {string} text @param {boolean} isLarge */
function inDigits(text, isLarge) {
  const packed = text.replace(/.{1,3}/g, (group) => binary(Number(group), 3 * group.length + 1));
  return `0001${binary(text.length, isLarge ? 12 : 10)}${packed}`;
}

/** @param {string} text @param {boolean} isLarge */
function inCapitals(text, isLarge) {
  const value = (/** @type {string} */ pair) => [...pair].reduce((high, low) => 45 * high + LETTERS.indexOf(low), 0);
  const packed = text.replace(/.{1,2}/g, (pair) => binary(value(pair), 5 * pair.length + 1));
  return `0010${binary(text.length, isLarge ? 11 : 9)}${packed}`;
}

/** @param {string} text @param {boolean} isLarge */
function inBytes(text, isLarge) {
  const packed = Array.from(utf8(text), (byte) => binary(byte, 8));
  return `0100${binary(packed.length, isLarge ? 16 : 8)}${packed.join("")}`;
}
