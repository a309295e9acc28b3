// Numbers with a leading zero and without trailing ones, because `.5` and `5.0` are misread as 5 and 50.

import { EXACT_DIGITS_MAX, ROUNDED_DIGITS, ZEROS_MAX } from "./tables.js";
import { compare } from "./values.js";

/** The value is `sign × 0.digits × 10^point`. @typedef {{ sign: number, digits: string, point: number }} Decimal */

/** @param {string} text @returns {Decimal | undefined} */
function parse(text) {
  const [, minus, whole = "", fraction = "", exponent = 0] =
    /^(-?)(\d*)(?:\.(\d*))?(?:[eE]([+-]?\d{1,9}))?$/.exec(text) ?? [];
  if (!whole && !fraction) return undefined;
  const significant = (whole + fraction).replace(/^0+/, "");
  const digits = /^.*[1-9]/.exec(significant)?.[0];
  if (!digits) return { sign: 0, digits: "", point: 0 };
  return { sign: minus ? -1 : 1, digits, point: significant.length - fraction.length + Number(exponent) };
}

/** @param {Decimal} decimal */
function written({ sign, digits, point }) {
  const minus = sign < 0 ? "-" : "";
  if (!sign) return "0";
  if (Math.abs(point) > ZEROS_MAX) return `${minus}0.${digits}e${point}`;
  if (point <= 0) return `${minus}0.${"0".repeat(-point)}${digits}`;
  return (
    minus + (point >= digits.length ? digits.padEnd(point, "0") : `${digits.slice(0, point)}.${digits.slice(point)}`)
  );
}

/** Of a JSON number, or of a text that holds one. @param {unknown} value @returns {string | undefined} */
export function decimal(value) {
  const isNumber = typeof value === "number";
  if (!isNumber && typeof value !== "string") return undefined;
  const text = `${value}`.trim();
  if (Number.isSafeInteger(value) || (isNumber && text.length <= EXACT_DIGITS_MAX && !text.includes("e"))) return text;
  const exact = parse(text);
  if (!exact || !isNumber || exact.digits.length <= EXACT_DIGITS_MAX) return exact && written(exact);
  const rounded = Math.floor((Number(exact.digits.slice(0, ROUNDED_DIGITS + 1)) + 5) / 10);
  return decimal(`${exact.sign * rounded}e${exact.point - ROUNDED_DIGITS}`);
}

/** Compares two results of `decimal` without floating point. @param {string} one @param {string} other */
export function compareDecimals(one, other) {
  const [a, b] = /** @type {Decimal[]} */ ([parse(one), parse(other)]);
  return a.sign - b.sign || a.sign * compare([a.point, a.digits], [b.point, b.digits]);
}

/** A result of `decimal` times a power of ten. @param {string} number @param {number} power */
export function shifted(number, power) {
  const exact = /** @type {Decimal} */ (parse(number));
  return written({ ...exact, point: exact.point + power });
}

/** Nothing unless both are positive numbers, and together have few enough digits to be exact. */
export function times(one = "", other = "") {
  const [a, b] = [parse(one), parse(other)];
  if (!a || !b || a.sign < 1 || b.sign < 1) return undefined;
  const length = a.digits.length + b.digits.length;
  return length > EXACT_DIGITS_MAX ? undefined : shifted(`${+a.digits * +b.digits}`, a.point + b.point - length);
}
