// A sign is what a text must contain to show one part of a fact. Texts are compared as sequences of whole words and
// numbers, so case and punctuation do not matter, and "25 mg" does not show "5 mg".

/** @typedef {string[][]} Sign Alternative token sequences. One of them must occur. */

const TOKEN =
  /(\d{4}-\d\d-\d\d)(?:t[\d:.]+(?:z|[+-][\d:]+)?)?|\d\d:\d\d(?::\d\d)?|(?:(?<![\p{L}\d])-)?\d+(?:\.\d+)?|\p{L}+|[<>]=?|%/gu;
/** A number with more digits than this may be shown rounded. */
const EXACT_DIGITS_MAX = 6;
const ROUNDED_DIGITS_MIN = 3;

/** The words, numbers and dates of a text. @param {unknown} text @returns {string[]} */
export function tokens(text) {
  const plain = `${text}`.normalize("NFKC").toLowerCase().replaceAll("≤", "<=").replaceAll("≥", ">=");
  return [...plain.matchAll(TOKEN)].map(([token, date]) => date ?? token);
}

/** Any one of these texts. Without a text there is no sign. @param {...unknown} texts @returns {Sign | undefined} */
export function anyOf(...texts) {
  const alternatives = texts.filter((it) => it !== undefined).map(tokens);
  const usable = alternatives.filter((it) => it.length > 0);
  return usable.length > 0 ? usable : undefined;
}

/** A CodeableConcept. A bare code counts only if the source has no words for it. @returns {Sign | undefined} */
export function concept(value) {
  const codings = value?.coding ?? [];
  return anyOf(value?.text, ...codings.map((it) => it.display)) ?? anyOf(...codings.map((it) => it.code));
}

/** A Quantity: its comparator, number and unit, in this order. @returns {Sign | undefined} */
export function quantity({ comparator = "", value, unit, code } = {}) {
  if (value === undefined) return undefined;
  const units = [unit, code].filter(Boolean);
  return anyOf(...(units.length > 0 ? units : [""]).map((it) => `${comparator} ${value} ${it}`));
}

/** @param {string[]} shown The tokens of a text. @param {Sign} sign */
export const shows = (shown, sign) =>
  sign.some((wanted) => shown.some((_, start) => wanted.every((token, at) => isSame(token, shown[start + at]))));

function isSame(wanted, shown) {
  if (wanted === shown || Number(wanted) === Number(shown)) return true;
  if (!wanted.includes(".") || Number.isNaN(Number(shown))) return false;
  const digits = (number) => number.replace(/\D/g, "").replace(/^0+/, "").length;
  const decimals = shown.split(".")[1]?.length ?? 0;
  return (
    digits(wanted) > EXACT_DIGITS_MAX &&
    digits(shown) >= ROUNDED_DIGITS_MIN &&
    Number(wanted).toFixed(decimals) === shown
  );
}
