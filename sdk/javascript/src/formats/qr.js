// A QR code (ISO/IEC 18004) up to version 22, the largest that a printed health card may have.

import { protectedWords } from "./qr/correction.js";
import { drawn, roomIn } from "./qr/drawing.js";
import { bitsOf } from "./qr/text.js";

/** By level: its two bits; then by version the correcting words of a block, and how many blocks there are. */
const LEVELS = {
  L: [
    1,
    "7 10 15 20 26 18 20 24 30 18 20 24 26 30 22 24 28 30 28 28 28 28",
    "1 1 1 1 1 2 2 2 2 4 4 4 4 4 6 6 6 6 7 8 8 9",
  ],
  M: [
    0,
    "10 16 26 18 24 16 18 22 22 26 30 22 22 24 24 28 28 26 26 26 26 28",
    "1 1 1 2 2 4 4 4 5 5 5 8 9 9 10 10 11 13 14 16 17 17",
  ],
  Q: [
    3,
    "13 22 18 26 18 24 18 22 20 24 28 26 24 20 30 24 28 28 26 30 28 30",
    "1 1 2 2 4 4 6 6 8 8 8 10 12 16 12 17 16 18 21 20 23 23",
  ],
};
const FILLING = "1110110000010001";

/** Rows of modules, dark ones true; none if the text is too long. @param {string} text @param {keyof typeof LEVELS} level */
export function qr(text, level) {
  const [[mark], correcting, blocks] = LEVELS[level].map((row) => `${row}`.split(" ").map(Number));
  for (let version = 1; version <= blocks.length; version++) {
    const [each, count] = [correcting[version - 1], blocks[version - 1]];
    const [bits, room] = [bitsOf(text, version), 8 * (roomIn(version) - each * count)];
    if (bits.length > room) continue;
    const ended = bits.padEnd(Math.min(room, 8 * Math.ceil((bits.length + 4) / 8)), "0").padEnd(room, FILLING);
    const words = (ended.match(/.{8}/g) ?? []).map((word) => Number.parseInt(word, 2));
    return drawn(version, mark, protectedWords(words, count, each));
  }
  return undefined;
}
