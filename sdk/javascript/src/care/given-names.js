// Whether two registrations have the same given name, allowing for short forms and spellings.

import { PLACEHOLDERS, SHORT_FORMS } from "./tables.js";
import { items, texts, words } from "./values.js";

/** @import { Fhir } from "./types.js" */

/** @param {string} word @param {string} list */
const isAmong = (word, list) => list.split(" ").includes(word);

/** The given names in each of a Patient's names. Those in another script than Latin cannot be compared, and are left out. @param {Fhir} patient */
const givenNames = (patient) =>
  items(patient.name)
    .map((name) =>
      texts(name, "given")
        .flatMap(words)
        .filter((it) => /^\w+$/.test(it) && !isAmong(it, PLACEHOLDERS)),
    )
    .filter((it) => it.length > 0);

/** Equal for spellings such as Mohammed and Muhamad, or Carl and Karl. The first letter always counts. @param {string} name */
const consonants = (name) =>
  name
    .replaceAll("ph", "f")
    .replaceAll("c", "k")
    .replace(/(?!^)[aeiouyh]/g, "")
    .replace(/(.)\1+/g, "$1");

/** @param {string} one @param {string} other */
const isFormOf = (one, other) =>
  one.startsWith(other) ||
  other.startsWith(one) ||
  consonants(one) === consonants(other) ||
  SHORT_FORMS.split(",").some((it) => isAmong(one, it) && isAmong(other, it));

/**
 * Twins can share a middle name, and some people go by theirs. They often have similar names, which must then be equal.
 * @param {Fhir} one @param {Fhir} other @param {boolean} isTwin
 */
export function givenNamesDiffer(one, other, isTwin) {
  const [own, others] = [one, other].map(givenNames);
  /** @param {string[][]} names @param {string[][]} among */
  const has = (names, among) =>
    names.some(([first]) => among.flat().some((it) => first === it || (!isTwin && isFormOf(first, it))));
  return own.length > 0 && others.length > 0 && !has(own, others) && !has(others, own);
}
