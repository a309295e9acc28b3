// What a prescriber's instruction says in words. It is only read to tell whether a row would repeat it:
// whatever is not recognised here counts as not said, and so is shown beside the instruction.

/** By their value. */
const NUMBERS = ["", "one ein eine einen", "two zwei", "three drei", "four vier", "five", "six", "seven", "eight"];
const NUMBER_WORDS = new Map([
  ["half", "0.5"],
  ["1/2", "0.5"],
  ["½", "0.5"],
  ["ten", "10"],
]);
for (const [value, words] of NUMBERS.entries()) for (const word of words.split(" ")) NUMBER_WORDS.set(word, `${value}`);

/** Units of which a number must not be taken for a count of tablets or puffs. @type {[string, RegExp][]} */
const MEASURES = [
  ["mg", /^(mg|milligramm?s?)$/],
  ["µg", /^(mcg|[uµμ]g|mi[ck]rogramm?s?)$/],
  ["g", /^(g|gramm?s?)$/],
  ["ml", /^(ml|millilit(er|re)s?)$/],
  ["unit", /^(u|iu|ie|units?|unt|einheiten)$/],
  ["other", /^(mmol|meq|l|kg|%)$/],
];
/** @type {Record<string, number>} */
const MILLIGRAMS = { µg: 0.001, g: 1000 };
const TIME_WORDS = /^(x|times?|mal|maal|h|hrs?|hours?|hourly|days?|weeks?|months?|years?|tage?n?|wochen?|am|pm)$/;

/** @type {Record<string, number>} */
const HOURS = { s: 1 / 3600, min: 1 / 60, h: 1, d: 24, wk: 168, mo: 720, a: 8760 };
/** @type {[RegExp, string][]} */
const TIME_UNITS = [
  [/^(h|hrs?|hours?|hourly|stunden?)$/, "h"],
  [/^(d|days?|daily|dag|dagen|días?|dias?|jours?|giorni|tag|tage|tagen|täglich|tgl)$/, "d"],
  [/^(wk|weeks?|weekly|wochen?|wöchentlich)$/, "wk"],
  [/^(mo|months?|monthly|monate?|monatlich)$/, "mo"],
];

/** In lower case, with numbers in digits and set apart from their units. @param {string} text */
const normal = (text) =>
  text
    .toLowerCase()
    .replace(/\(s\)/g, "s")
    .replace(/(?<![\d/] ?)(?:1\/2|½)(?![\d/])|\p{L}+/gu, (word) => NUMBER_WORDS.get(word) ?? word)
    .replace(/(\d),(\d{1,2})(?!\d)/g, "$1.$2")
    .replace(/(\d)(\p{L})/gu, "$1 $2");

/** Empty for a tablet, a puff and their like. @param {string} unit */
const measureOf = (unit) => MEASURES.find(([, names]) => names.test(unit))?.[0] ?? "";

/** @typedef {{ value: number, measure: string }} Amount */

/** @param {number} value @param {string} unit @returns {Amount} */
export function amountOf(value, unit) {
  const name = unit.toLowerCase().replace(/[[\]{}'.]|\(s\)/g, "");
  const measure = name.includes("/") ? "other" : measureOf(name);
  const milligrams = MILLIGRAMS[measure];
  return milligrams ? { value: Number((value * milligrams).toPrecision(9)), measure: "mg" } : { value, measure };
}

/** @param {Amount} amount @param {Amount[]} all */
export const isAmong = (amount, all) =>
  all.some((other) => other.value === amount.value && other.measure === amount.measure);

/** Times, dates, ranges and strengths such as `5 mg/mL` are no amounts. @param {string} text @returns {Amount[]} */
export function amountsIn(text) {
  const found = normal(text).matchAll(
    /(?<![\d.:/-]|\d,|\d (?:to|or|-) |every )(\d+(?:\.\d+)?) ([\p{L}%]+)(\/(?!day))?/gu,
  );
  return Array.from(found)
    .filter(([, , unit, slash]) => !TIME_WORDS.test(unit) && !slash && !["to", "or"].includes(unit))
    .map(([, value, unit]) => amountOf(Number(value), unit));
}

/** Nothing for an unknown unit. @param {number} count @param {string} unit a UCUM code or a word */
export function hoursIn(count, unit) {
  const code = TIME_UNITS.find(([names]) => names.test(normal(unit)))?.[1] ?? unit;
  return (Object.hasOwn(HOURS, code) && count * HOURS[code]) || undefined;
}

/** The first pattern that matches uses its words up. Each gives the hours between two doses. @type {[RegExp, (found: string[]) => number | undefined][]} */
const FREQUENCIES = [
  [/\b(?:every other|on alternate) days?\b|\bqod\b/g, () => 48],
  [/\b(?:every|alle|q) ?(\d+) (\p{L}+)/gu, ([, count, unit]) => hoursIn(Number(count), unit)],
  [/\bevery hour\b/g, () => 1],
  [/\b(\d+)[ -]hourly\b/g, ([, count]) => Number(count)],
  [
    /(?<!(?:up to|\d to|\d or|\d-|\d -) ?)\b(once|twice|einmal|zweimal|dreimal|\d+)(?: (?:times?|x|mal|maal))? (?:a |per |every |each |pro |am )?(\p{L}+)/gu,
    ([all, times, unit]) => {
      const count = { once: 1, einmal: 1, twice: 2, zweimal: 2, dreimal: 3 }[times];
      const isCount = count ?? / (times?|x|mal|maal) /.test(all);
      const hours = isCount && hoursIn(1, unit);
      return hours ? hours / (count ?? Number(times)) : undefined;
    },
  ],
  [/\b(bid|bd|b\.i\.d)\b/g, () => 12],
  [/\b(tid|tds|t\.i\.d)\b/g, () => 8],
  [/\b(qid|qds|q\.i\.d)\b/g, () => 6],
  [/\bmorning\b.*\b(evening|night)\b(.*\bdaily\b)?/g, () => 12],
  [/(?<!(?:times|x|mal) )\b(weekly|every week)\b/g, () => 168],
];
const DAILY =
  /\b(daily|nightly|qd|qhs|at (night|bedtime)|(every|each|a|per) (day|morning|evening|night)|in the (morning|evening))\b|\/day\b|täglich/;

/** The hours between two doses, for each frequency that the text names. @param {string} text */
export function intervalsIn(text) {
  /** @type {number[]} */
  const intervals = [];
  let rest = normal(text);
  for (const [pattern, hoursOf] of FREQUENCIES) {
    rest = rest.replace(pattern, (...found) => {
      const hours = hoursOf(found);
      if (hours) intervals.push(hours);
      return hours ? " " : found[0];
    });
  }
  // Neither "once a week in the morning" nor "up to 4 times daily" is once a day.
  const isDaily = !intervals.length && DAILY.test(rest) && !/\b(times|twice|mal|\d x)\b/.test(rest);
  return isDaily ? [24] : intervals;
}

/** @param {string} text */
export const saysAsNeeded = (text) => /\b((as|when|if) (needed|required|necessary)|prn|bei bedarf)\b/i.test(text);

const NEXT_STEP = /\b(?:then|followed by|dann|danach|daarna)\b/i;
const GOES_ON =
  /\b(after(wards)?|thereafter|repeat\w*|cycles?|continu\w+|ongoing|before|off|break|review|monthly|hold|withhold|least|(each|every|per|a) (month|\d+ (days|weeks|months))|pause|zyklus)\b/;

/** Whether the text has a repeat, a pause or an open end. @param {string} text */
const goesOn = (text) => GOES_ON.test(normal(text).replace(/\b(after|before) (food|meals?)\b/g, ""));

/** The hours of "for 5 days", over all steps. Nothing if a step has no length. @param {string} text */
export function courseHoursIn(text) {
  if (goesOn(text) || /\buntil\b/i.test(text)) return undefined;
  let total = 0;
  for (const step of normal(text).split(NEXT_STEP)) {
    const found = step.matchAll(/\b(?:for|für|gedurende|durante|pendant|x) ?(\d+) (\p{L}+)/gu);
    const hours = Array.from(found, ([, count, unit]) => hoursIn(Number(count), unit) ?? 0);
    if (!hours.length || hours.some((length) => length < 24)) return undefined;
    for (const length of hours) total += length;
  }
  return total;
}

/** The time of "until 5/27/2020" in the last step, or NaN. Where day and month could be either way round, the later date counts. @param {string} text */
export function lastDayIn(text) {
  const lastStep = text.split(NEXT_STEP).at(-1) ?? "";
  const found = /\b(?:until|bis|tot|end:) (?:\p{L}{2,3} )?(\d{1,4})[-./](\d\d?)[-./](\d{1,4})(?!\d)/iu.exec(lastStep);
  if (!found || goesOn(text) || /\b(not|nicht|niet|stop\w*)\b/i.test(text)) return Number.NaN;
  const [first, second, third] = found.slice(1).map(Number);
  if (first > 1900) return Date.UTC(first, second - 1, third);
  const readings = [
    second <= 12 && Date.UTC(third, second - 1, first),
    first <= 12 && Date.UTC(third, first - 1, second),
  ];
  return (third > 1900 && Math.max(...readings.map(Number))) || Number.NaN;
}

/** Whether all words and numbers of `part` are in the text, in that order. @param {string} text @param {string} part */
export function mentions(text, part) {
  const wordsIn = (/** @type {string} */ some) =>
    ` ${
      normal(some)
        .match(/[\p{L}\d]+/gu)
        ?.join(" ") ?? ""
    } `;
  return wordsIn(text).includes(wordsIn(part));
}
