// RFC 9285: two bytes in three of the letters that a QR code packs closely.

import { pieces } from "../bytes.js";

/** @import { Bytes } from "../bytes.js" */

export const LETTERS = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ $%*+-./:";

/** @param {Bytes} bytes */
export const base45 = (bytes) =>
  pieces(bytes, 2)
    .flatMap((pair) => {
      const value = pair.reduce((high, low) => 256 * high + low);
      return [1, 45, 2025].slice(0, pair.length + 1).map((place) => LETTERS[Math.floor(value / place) % 45]);
    })
    .join("");

/** @param {string} text @returns {Bytes} */
export function unbase45(text) {
  const digits = Array.from(text, (letter) => LETTERS.indexOf(letter));
  const bytes = pieces(digits, 3).flatMap((group) => {
    const value = group.reduceRight((high, low) => 45 * high + low);
    if (group.includes(-1) || group.length < 2 || value >= 256 ** (group.length - 1)) throw new RangeError("no Base45");
    return group.length === 3 ? [value >> 8, value & 255] : [value];
  });
  return Uint8Array.from(bytes);
}
