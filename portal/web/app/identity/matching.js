// Reading what staff type or scan: names, dates of birth, record numbers, cards and short codes.

import { isDay } from "../../../../sdk/javascript/src/formats/date.js";

/** Letters that Unicode does not decompose. @type {Record<string, string>} */
const LETTERS = { ß: "ss", æ: "ae", œ: "oe", ø: "o", ł: "l", đ: "d", ð: "d", þ: "th", ı: "i" };
/** How letters are spelt where they cannot be typed. @type {Record<string, string>} */
const DIGRAPHS = { ä: "ae", ö: "oe", ü: "ue", ø: "oe", å: "aa" };
const NUMERIC_DATE = /(?<![\w./-])(\d{1,4}[./ -]+\d{1,2}[./ -]+\d{1,4}|\d{8}|\d{6})(?![\w./-])/;

/** @param {string} text @param {Record<string, string>} table */
const replaced = (text, table) => text.replace(/\P{ASCII}/gu, (letter) => table[letter] ?? letter);

/** Without case, accents and punctuation. @param {string} text */
const wordsOf = (text) =>
  replaced(
    text
      .normalize("NFKD")
      .toLowerCase()
      .replace(/[\p{M}\p{Cf}'’]/gu, ""),
    LETTERS,
  )
    .split(/[^\p{L}\p{N}]+/u)
    .filter(Boolean);

/** The words of "Müller" as "muller" and as "mueller". @param {string} name */
const spellingsOf = (name) => [wordsOf(name), wordsOf(replaced(name.normalize().toLowerCase(), DIGRAPHS))];

/** Whether two names differ only in spelling, order, or further words such as a middle name. @param {string} one @param {string} other */
export function isSameName(one, other) {
  const isWithin = (/** @type {string[]} */ some, /** @type {string[]} */ more) =>
    some.length >= Math.min(2, more.length) && some.every((word) => more.includes(word));
  return spellingsOf(one).some((a) => spellingsOf(other).some((b) => isWithin(a, b) || isWithin(b, a)));
}

/** Those who share their first and last name with another. @template {{ name: string }} T @param {T[]} people @returns {Set<T>} */
export function namesakesIn(people) {
  /** @type {Map<string, Set<T>>} */
  const groups = new Map();
  for (const person of people)
    for (const words of spellingsOf(person.name))
      for (const key of [[words[0], words.at(-1)], words].map((it) => it.sort().join(" ")))
        groups.set(key, (groups.get(key) ?? new Set()).add(person));
  return new Set([...groups.values()].flatMap((group) => (group.size > 1 ? [...group] : [])));
}

/** The days that digits can mean. Dots always put the day first. @param {string} typed @param {boolean} isMonthFirst */
function daysIn(typed, isMonthFirst) {
  const groups = /^\d+$/.test(typed)
    ? [/^(..)(..)(.+)$/, /^(....)(..)(..)$/].map((it) => it.exec(typed)?.slice(1) ?? [])
    : [typed.split(/\D+/)];
  const days = groups.flatMap(([a = "", b = "", c = ""]) => {
    const isSwapped = Number(b) > 12 || (isMonthFirst && Number(a) <= 12 && !typed.includes("."));
    const [year, month, day] = a.length === 4 ? [a, b, c] : isSwapped ? [c, a, b] : [c, b, a];
    const years = year.length === 2 ? [`19${year}`, `20${year}`] : [year];
    return years.map((it) => `${it}-${month.padStart(2, "0")}-${day.padStart(2, "0")}`);
  });
  return days.filter((it) => isDay(it) && /^(19|20)/.test(it));
}

/** The test for a search: each word is part of the name or of the date of birth. @param {string} typed @param {readonly string[]} locales the user's first */
export function matcher(typed, locales) {
  const isMonthFirst = new Intl.DateTimeFormat(locales[0]).formatToParts(0)[0].type === "month";
  const days = daysIn(NUMERIC_DATE.exec(typed)?.[0] ?? "", isMonthFirst);
  const spellings = spellingsOf(days.length ? typed.replace(NUMERIC_DATE, " ") : typed);
  // "Mar" alone is a name, and not everybody who was born in March.
  const formats = /\d/.test(typed)
    ? locales.map((it) => new Intl.DateTimeFormat(it, { month: "long", timeZone: "UTC" }))
    : [];
  return (/** @type {{ names: string[], birthDate?: string, recordNumber?: string }} */ person) => {
    const { names, birthDate = "", recordNumber = "" } = person;
    if (/\d/.test(typed) && recordNumber.toLowerCase().startsWith(typed.toLowerCase())) return true;
    if (days.length && !days.includes(birthDate)) return false;
    const [year, , day] = birthDate.split("-").map(Number);
    const months = day ? formats.flatMap((it) => wordsOf(it.format(new Date(birthDate)))) : [];
    const known = [...names.flatMap(spellingsOf).flat(), ...months];
    const fits = (/** @type {string} */ word) =>
      /^\d+(st|nd|rd|th)?$/.test(word)
        ? [year, day].includes(Number.parseInt(word, 10))
        : known.some((it) => it.includes(word));
    return spellings.some((words) => words.every(fits));
  };
}

/** The account on a scanned card, or a full id. A scanner with another keyboard layout garbles "y" and punctuation. @param {string} typed */
export const accountIn = (typed) =>
  (/emergenc[yz].([0-9a-f]{32})$/i.exec(typed.trim()) ??
    /^([0-9a-f]{32})$/i.exec(typed.replace(/[\s-]/g, "")))?.[1].toLowerCase();

/** The portal that made a card. @param {string} typed */
export const portalIn = (typed) => /^(https?:\/\/[^\s#]{1,200})\/#\/emergency\//.exec(typed)?.[1];

/** @param {string} typed */
export const shortCodeIn = (typed) =>
  /^[BCDFGHJKLMNPQRSTVWXZ]{8}$/.exec(typed.toUpperCase().replace(/[\s-]/g, ""))?.[0];

/** @param {string} typed */
export const isRecordNumber = (typed) => /^[\w./-]{1,40}$/.test(typed) && /\d/.test(typed);

/** Whether a possible record number could also be a name or a date, which the portal must not be sent unasked. @param {string} typed */
export const mayBePersonal = (typed) =>
  /^(19|20)\d\d$|^\d{1,4}[./-]\d{1,2}([./-]\d{0,4})?$|^\d+[./-]?\p{L}{3}|\p{L}\p{Ll}{3}/u.test(typed) ||
  daysIn(NUMERIC_DATE.exec(typed)?.[0] ?? "", false).length > 0;
