// Random choices that depend only on a seed.

import { createHash } from "node:crypto";

/** @typedef {ReturnType<typeof chance>} Chance */

/** @param {string} seed */
export function chance(seed) {
  let draws = 0;
  const next = () => createHash("sha256").update(`${seed} ${draws++}`).digest().readUInt32BE() / 2 ** 32;
  const between = (low, high) => low + Math.floor(next() * (high - low + 1));
  const shuffled = (things) =>
    things
      .map((it) => [next(), it])
      .sort(([a], [b]) => a - b)
      .map(([, it]) => it);
  return { between, shuffled, happens: (odds) => next() < odds, pick: (some) => some[between(0, some.length - 1)] };
}
