// Units that differ only in spelling or by a power of ten.

import { shifted } from "./decimal.js";
import { UNIT_PARTS_MAX, UNITS } from "./tables.js";
import { compact } from "./values.js";

/** @import { Measurement } from "./types.js" */
/** @typedef {NonNullable<Measurement["quantity"]>} Quantity */

const KNOWN = new Map(
  UNITS.flatMap(([spellings, dimension, power]) =>
    spellings.split(" ").map((it) => [it, { dimension, power: +power }]),
  ),
);

/** @param {string} part */
function partOf(part) {
  const exponent = /^x*10[*^e]\+?(\d{1,2})$/.exec(part)?.[1];
  return exponent ? { dimension: "", power: Number(exponent) } : (KNOWN.get(part) ?? { dimension: part, power: 0 });
}

/** The unit's dimension and power of ten. A part that is not known counts as a dimension of its own. */
export function scaleOf(unit = "") {
  const outside = unit.split(/[{}]/).filter((_, place) => place % 2 === 0);
  const plain = outside
    .join("")
    .toLowerCase()
    .replace(/[[\] ]/g, "")
    .replace(/[µμ]/g, "u")
    .replaceAll("bpm", "/min");
  const all = plain.split("/");
  const [first, ...below] = [...all.splice(0, UNIT_PARTS_MAX - 1), ...(all.length ? [all.join("/")] : [])].map(partOf);
  return {
    dimension: [first, ...below].map((it) => it.dimension).join("/"),
    power: below.reduce((sum, it) => sum - it.power, first.power),
  };
}

/** The same amount in another unit. Nothing unless the units have one dimension. @param {Quantity} quantity @returns {Quantity | undefined} */
export function converted({ value, unit: from = "", comparator }, unit = "") {
  if (from === unit) return compact({ value, unit, comparator });
  const [old, next] = [scaleOf(from), scaleOf(unit)];
  if (!old.dimension || old.dimension !== next.dimension) return undefined;
  return compact({ value: shifted(value, old.power - next.power), unit, comparator });
}
