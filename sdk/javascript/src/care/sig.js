// Reads the amount and the frequency from a dosage in English, such as "Take 1 tablet by mouth twice daily".

import { inHours } from "./course.js";
import { decimal } from "./decimal.js";
import { AS_NEEDED, COUNTED, DAY_PARTS, SIG_WORDS, STRENGTH_UNITS, TIMES_MAX, WEEKDAYS } from "./tables.js";
import { converted } from "./units.js";
import { distinct, hasPhrase } from "./values.js";

const MEANINGS = new Map(SIG_WORDS.flatMap(([words, meant]) => words.split(" ").map((it) => [it, meant])));

const isNumber = (token = "") => /^\d/.test(token);
/** @param {string} token @param {string} words */
const isAmong = (token, words) => words.split(" ").includes(token);

/** Words, and numbers with their inner punctuation as in `1-0-1`. Dates are left out. @param {string} text */
function tokensOf(text) {
  const runs =
    text
      .toLowerCase()
      .replaceAll("½", "0.5")
      .match(/[\d.,/-]+|[\p{Alphabetic}%]+/gu) ?? [];
  return runs.flatMap((whole) => {
    const run = /^[,/-]*(.*[^.,/-])/u.exec(whole)?.[1] ?? "";
    const isDate = run.match(/[./-]/g)?.length === 2 && run.length >= "1.1.2026".length;
    return isDate || !run ? [] : (decimal(run === "1/2" ? "0.5" : run) ?? MEANINGS.get(run) ?? run).split(" ");
  });
}

/** @param {string} text */
export const numbersIn = (text) => tokensOf(text).filter((it) => isNumber(it));

/** Nothing unless the unit is one of weight. @param {string} number */
export function milligrams(number, unit = "") {
  const value = decimal(number);
  return value && converted({ value, unit }, "mg")?.value;
}

/** Equal for "twice a day" and "every 12 hours". @param {number} count @param {number} hours */
export function rateOf(count, hours) {
  const times = Math.min(Math.max(count, 1), TIMES_MAX);
  let common = times;
  while (times % common || hours % common) common--;
  return `${times / common}/${hours / common}`;
}

/** The numbers that have a unit, such as `5 mg` and `2 %`. A name without any gives its bare numbers. @param {string} name */
export function strengthsIn(name) {
  const found = tokensOf(name).flatMap((number, place, all) => {
    const weight = milligrams(number, all[place + 1]);
    return weight ? `${weight} mg` : isNumber(number) && isAmong(all[place + 1], STRENGTH_UNITS) ? number : [];
  });
  return distinct(found.length ? found : numbersIn(name)).sort();
}

/** `count` is of tablets, puffs or the like, and `weight` in milligrams. `rest` has the days of the week and all other numbers. @param {string} text */
export function readSig(text) {
  const all = tokensOf(text);
  const sig = { count: "", weight: "", rate: "", isAsNeeded: hasPhrase(text, AS_NEEDED), rest: new Set([""]) };
  let [times, hours] = /** @type {(number | undefined)[]} */ ([]);
  for (const [place, token] of all.entries()) {
    const [before, next = ""] = [all[place - 1], all[place + 1]];
    const [span, weight] = [inHours(decimal(token), next), milligrams(token, next)];
    if (!isNumber(token)) {
      if (!isNumber(before) && token.length > 1) hours ??= inHours("1", token);
      const weekday = token.length > 2 && WEEKDAYS.find((it) => it.startsWith(token.replace(/s+$/, "")));
      if (weekday) sig.rest.add(weekday.slice(0, 3));
    } else if (span && before !== "every") {
      // The length of the course is no part of the dose.
    } else if (span && !hours) hours = span;
    else if (/^\d{1,18}$/.test(token) && next === "times" && times === undefined) times = Number(token);
    else if (weight && !sig.weight) sig.weight = weight;
    else if (isAmong(next, COUNTED) && !sig.count) sig.count = token;
    else sig.rest.add(token);
  }
  const parts = DAY_PARTS.split(" ").filter((it) => all.includes(it)).length;
  if (hours || parts) sig.rate = rateOf(times ?? parts, hours ?? 24);
  return sig;
}
