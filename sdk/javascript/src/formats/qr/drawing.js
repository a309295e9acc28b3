// A QR code's square: the fixed patterns, the words in the room between them, and the mask that leaves it easiest to read.

import { binary } from "./text.js";

/** @typedef {(boolean | undefined)[][]} Square by row and column; nothing where there is room */

/** @type {((row: number, column: number) => number)[]} a module is turned where this is 0 */
const MASKS = [
  (y, x) => (y + x) % 2,
  (y) => y % 2,
  (_, x) => x % 3,
  (y, x) => (y + x) % 3,
  (y, x) => ((y >> 1) + Math.floor(x / 3)) % 2,
  (y, x) => ((y * x) % 2) + ((y * x) % 3),
  (y, x) => (((y * x) % 2) + ((y * x) % 3)) % 2,
  (y, x) => (((y + x) % 2) + ((y * x) % 3)) % 2,
];
const TIMING = 6;

/** How many words fit. @param {number} version */
export const roomIn = (version) => path(frame(version, 0)).length >> 3;

/** @param {number} version @param {number} level its two bits @param {number[]} words @returns {boolean[][]} */
export function drawn(version, level, words) {
  const bits = words.map((word) => binary(word, 8)).join("");
  const masked = MASKS.map((mask, number) => {
    const square = frame(version, (level << 3) | number);
    for (const [at, [y, x]] of path(square).entries()) square[y][x] = (bits[at] === "1") !== !mask(y, x);
    return square.map((row) => row.map(Boolean));
  });
  const faults = masked.map(faultsOf);
  return masked[faults.indexOf(Math.min(...faults))];
}

/** @param {number} version @param {number} format level and mask @returns {Square} */
function frame(version, format) {
  const last = 4 * version + 16;
  /** @type {Square} */
  const square = Array.from({ length: last + 1 }, (_, y) =>
    Array.from({ length: last + 1 }, (_, x) => (y === TIMING || x === TIMING ? (y + x) % 2 === 0 : undefined)),
  );
  const centres = alignments(version, last);
  const isFree = (/** @type {number} */ y, /** @type {number} */ x) =>
    Math.min(y, x) > 8 || Math.max(y, x) % (last - 6) > 6;
  for (const y of centres) for (const x of centres) if (isFree(y, x)) rings(square, y, x, [true, false, true]);
  for (const [y, x] of [
    [3, 3],
    [3, last - 3],
    [last - 3, 3],
  ])
    rings(square, y, x, [true, true, false, true, false]);
  for (const [at, dark] of checked(format, 5, 0x537, 0x5412).entries()) {
    square[at < 6 ? at : at < 8 ? at + 1 : last - 14 + at][8] = dark;
    square[8][at < 8 ? last - at : at === 8 ? 7 : 14 - at] = dark;
  }
  square[last - 7][8] = true;
  for (const [at, dark] of version < 7 ? [] : checked(version, 6, 0x1f25, 0).entries()) {
    const [near, far] = [Math.floor(at / 3), last - 10 + (at % 3)];
    [square[near][far], square[far][near]] = [dark, dark];
  }
  return square;
}

/** The rows, and columns, in which small patterns are centred. @param {number} version @param {number} last */
function alignments(version, last) {
  const gaps = version > 1 ? Math.floor(version / 7) + 1 : 0;
  const step = 2 * Math.ceil((last - 12) / gaps / 2);
  return [TIMING, ...Array.from({ length: gaps }, (_, at) => last - 6 - at * step)];
}

/** @param {Square} square @param {number} row @param {number} column @param {boolean[]} shades from the centre out */
function rings(square, row, column, shades) {
  const reach = shades.length - 1;
  for (let y = Math.max(0, row - reach); y <= Math.min(square.length - 1, row + reach); y++)
    for (let x = Math.max(0, column - reach); x <= Math.min(square.length - 1, column + reach); x++)
      square[y][x] = shades[Math.max(Math.abs(y - row), Math.abs(x - column))];
}

/** A value with its BCH code, lowest bit first. @param {number} value @param {number} length @param {number} divisor @param {number} mask */
function checked(value, length, divisor, mask) {
  const degree = 31 - Math.clz32(divisor);
  let rest = value << degree;
  while (rest >> degree) rest ^= divisor << (Math.clz32(divisor) - Math.clz32(rest));
  return Array.from({ length: length + degree }, (_, at) => Boolean(((((value << degree) | rest) ^ mask) >> at) & 1));
}

/** The room, in the order in which it is filled: two columns at a time from the right, up and down in turn. @param {Square} square */
function path(square) {
  const rows = [...square.keys()];
  const rights = rows
    .filter((x) => x !== TIMING)
    .reverse()
    .filter((_, at) => at % 2 === 0);
  return rights
    .flatMap((x, pair) =>
      (pair % 2 ? rows : rows.toReversed()).flatMap((y) => [
        [y, x],
        [y, x - 1],
      ]),
    )
    .filter(([y, x]) => square[y][x] === undefined);
}

/** The standard's penalty: for runs, blocks, what looks like a corner, and too much of one shade. @param {boolean[][]} square */
function faultsOf(square) {
  const rows = square.map((row) => row.map(Number).join(""));
  const lines = [...rows, ...rows.map((_, x) => rows.map((row) => row[x]).join(""))].join(" ");
  const runs = (lines.match(/0{5,}|1{5,}/g) ?? []).reduce((sum, run) => sum + run.length - 2, 0);
  const isBlock = (/** @type {number} */ y, /** @type {number} */ x) =>
    /^(0000|1111)$/.test(rows[y].slice(x, x + 2) + rows[y + 1]?.slice(x, x + 2));
  const blocks = square.flatMap((row, y) => row.filter((_, x) => isBlock(y, x))).length;
  const corners = lines.match(/(?=00001011101|10111010000)/g)?.length ?? 0;
  const dark = square.flat().filter(Boolean).length / square.length ** 2;
  return runs + 3 * blocks + 40 * corners + 10 * Math.floor(20 * Math.abs(dark - 0.5));
}
