// Rounds what a computer has calculated to what a person would write down. A test's table keeps the exact value.

/** No instrument of a ward or laboratory reports this many digits together with three decimals. */
const CALCULATED_DIGITS = 5;
const SMALL_NUMBER_DIGITS = 4;
const BODY_MASS_INDEX_UNIT = /^kg\/m[2²]$/i;

/**
 * A value is never rounded onto or across a bound of its range.
 * @param {string} number with a decimal point or comma @param {string} unit @param {{ low?: number, high?: number }} bounds
 */
export function rounded(number, unit, { low, high }) {
  const [, whole, separator, decimals] = /^(-?\d+)([.,])(\d+)$/.exec(number) ?? [];
  if (!decimals) return number;
  const exact = Number(`${whole}.${decimals}`);
  const digits = `${whole}${decimals}`.replace(/^-?0*/, "").length;
  const isCalculated = (decimals.length >= 3 && digits >= CALCULATED_DIGITS) || BODY_MASS_INDEX_UNIT.test(unit);
  if (!isCalculated) return number;
  const text = Math.abs(exact) >= 10 ? exact.toFixed(1) : `${Number(exact.toPrecision(SMALL_NUMBER_DIGITS))}`;
  const keepsSide = (/** @type {number | undefined} */ bound) =>
    bound === undefined || Math.sign(exact - bound) === Math.sign(Number(text) - bound);
  return keepsSide(low) && keepsSide(high) ? text.replace(".", separator) : number;
}
