// What a drug or an allergen is, as far as its codes and names say.
// A mark is one way in which the two can match: `code:…`, `word:…`, `name:…` or `class:…`.

import { codesOf, conceptName, isSpecific, specificTokens } from "./concept.js";
import { contentsOf, targetName } from "./names.js";
import {
  ATC,
  ATC_SUBSTANCE_CHARS,
  COMPOUND_ENDS,
  DRUGS,
  NAME_LETTERS_MIN,
  RXNORM,
  SNOMED,
  STEM_LETTERS_MIN,
} from "./tables.js";
import { at, distinct, hasPhrase, words } from "./values.js";

/** @import { Fact } from "./facts.js" */
/** @import { Code } from "./types.js" */
/** @typedef {{ codes: Code[], names: string[] }} Substance */

const list = (text = "") => text.split(/\s+/).filter(Boolean);
/** @param {string} word */
const singular = (word) => (word.endsWith("s") ? word.slice(0, -1) : word);
/** Equal for carbamazepine, Carbamazepin and carbamazepina. @param {string} word */
function stem(word) {
  const bare = singular(word).replace(/[aeo]$/, "");
  return [...bare].length >= STEM_LETTERS_MIN ? bare : singular(word);
}

const OTHERS = new Set(list(DRUGS.others).map(stem));
const [GENERIC, NON_DRUGS] = [new Set(list(DRUGS.generic)), new Set(list(DRUGS.nondrugs))];
const FILLERS = new Set([...GENERIC, ...list(DRUGS.fillers)]);
const SYNONYMS = new Map(Object.entries(DRUGS.synonyms));
const CLASSES = DRUGS.classes.map(drugClass);

/** @param {typeof DRUGS.classes[number]} row */
function drugClass(row) {
  const [prefixes, suffixes, except, snomed, rxnorm, icd10, atc] = [
    row.prefixes,
    row.suffixes,
    row.except,
    row.snomed,
    row.rxnorm,
    row.icd10,
    row.atc,
  ].map(list);
  const names = (row.names ?? []).map((it) => ` ${singular(it)} `);
  const isMember = (/** @type {string} */ word) =>
    (prefixes.some((it) => word.startsWith(it)) || suffixes.some((it) => word.endsWith(it))) &&
    !except.some((it) => word.startsWith(it));
  return {
    mark: `class:${row.name}`,
    // A class that lists its own name is one substance, with the combinations that contain it.
    substance: row.names?.find((it) => it === row.name),
    narrower: (row.includes ?? []).map((it) => `class:${it}`),
    /** @param {string[]} name its words in the singular */
    isNamed(name) {
      const text = ` ${name.join(" ")} `;
      return names.some((it) => text.includes(it)) || name.some(isMember);
    },
    /** @param {Code} code */
    has({ system, code }) {
      if (system === ATC) return atc.some((it) => code.startsWith(it));
      return (
        system === SNOMED ? snomed : system === RXNORM ? rxnorm : system?.includes("icd-10") ? icd10 : []
      ).includes(code);
    },
  };
}

/** @param {string} word */
const isFiller = (word) => FILLERS.has(word) || FILLERS.has(singular(word));
/** The words without digits, and with synonyms replaced: `Amoxicillin500mg` has `amoxicillin`. @param {string} name */
const letters = (name) => words(name.replace(/\d/g, " ")).map(compared);

/** @param {string} word */
function compared(word) {
  const end = COMPOUND_ENDS.find((it) => word.endsWith(it));
  const bare = (end && word.slice(0, -end.length)) || word;
  return SYNONYMS.get(bare) ?? bare;
}

/** Counts UTF-8 bytes, so that two Chinese characters can name a substance. @param {string} word */
const isLongEnough = (word) =>
  word.length >= NAME_LETTERS_MIN || encodeURI(word).replace(/%../g, "%").length >= NAME_LETTERS_MIN;

/** @param {Fact} fact @returns {Substance} */
export function substanceOf(fact) {
  const { concepts, displays } = contentsOf(fact.writer, fact.resource);
  const paths =
    fact.topic === "Medication" ? [] : ["code", "reaction.substance", "extension.extension.valueCodeableConcept"];
  const all = [...concepts, ...paths.flatMap((it) => at(fact.resource, it))];
  const named = all.flatMap((concept) => {
    const codes = codesOf(concept);
    const isBareCode = concept?.text === undefined && codes.length && codes.every((it) => /\d/.test(it.code));
    return [isBareCode ? "" : conceptName(concept), ...codes.map((it) => it.display ?? "")].filter(Boolean);
  });
  const suspects = at(fact.resource, "suspectEntity.instance").map((it) => targetName(fact.writer, it));
  const names = [...displays, ...named, ...suspects];
  return { codes: all.flatMap(codesOf), names: names.length ? names : [fact.detail("text")] };
}

/** Whether more than its code can be compared. @param {Substance} substance */
export const isKnown = (substance) => [...allergenMarks(substance)].some((it) => !it.startsWith("code:"));

/** Whether an allergen's name has foods or materials, and nothing else. @param {string} name */
export function isNonDrug(name) {
  const isFood = (/** @type {string} */ it) => NON_DRUGS.has(it) || NON_DRUGS.has(singular(it));
  const all = words(name);
  return (
    all.some(isFood) &&
    all.every((it) => isFood(it) || GENERIC.has(it)) &&
    !hasPhrase(name, "drug,medication,medicine,antibiotic,antibacterial")
  );
}

/** The words that name substances, without a brand such as `[Coumadin]` or `(COUMADIN)`. @param {string} name */
function genericWords(name) {
  const outside = name.split(/[[\]]/).filter((_, place) => place % 2 === 0);
  const generic = outside.flatMap((part) =>
    part.split(/[()]/).filter((it, place) => place % 2 === 0 || /\p{Lowercase}/u.test(it)),
  );
  const all = words(generic.join(" ")).filter((it) => !/^\d/.test(it));
  return all.map(compared).filter((it) => !isFiller(it));
}

/** Equal for names that differ only in strength, form, salt, spelling or brand. @param {string} name */
export function substanceKey(name) {
  const named = genericWords(name).map(stem);
  // A bare code, as in "code 7980 (rxnorm)", has nothing but its number.
  return (named.length && !name.startsWith("code ") ? distinct(named).sort() : words(name)).join(" ");
}

/** @param {string[]} name */
const isInClass = (name) => CLASSES.some((it) => it.isNamed(name.map(singular)));
/** @param {string} word */
const isKnownWord = (word) => OTHERS.has(stem(word)) || isInClass([word]);

/** Whether the table knows every substance in a name. Any other name may be a brand of anything. @param {string} name */
export function isListed(name) {
  const known = genericWords(name).map(isKnownWord);
  return known.includes(true) ? !known.includes(false) : isInClass(letters(name));
}

/** The substances in a name that the table knows. Two insulins are different drugs. @param {string} name */
export function ingredients(name) {
  const all = letters(name).map(singular);
  const hidden = CLASSES.flatMap((it) => (it.substance && it.isNamed(all) ? it.substance : []));
  return [...genericWords(name).filter((it) => isKnownWord(it) && it !== "insulin"), ...hidden].map(stem);
}

/** Whether the table says what it is, by a code or by one of its names. @param {Substance} substance */
export const isListedSubstance = ({ codes, names }) => CLASSES.some((it) => codes.some(it.has)) || names.some(isListed);

/** @param {Substance} substance */
export function allergenMarks({ codes, names }) {
  const marks = new Set(specificTokens(codes).map((it) => `code:${it}`));
  for (const name of names.map(letters)) {
    const [before, singulars] = [marks.size, name.map(singular)];
    const substances = name.filter((it) => !isFiller(it) && isLongEnough(it));
    for (const it of CLASSES) if (it.isNamed(singulars)) marks.add(it.mark);
    for (const it of substances) marks.add(`word:${stem(it)}`);
    // "Potassium chloride" and "egg" have no word that names a substance by itself.
    const specific = name.filter((it) => !GENERIC.has(it));
    if (marks.size === before && !substances.length && specific.length)
      marks.add(`word:${specific.map(stem).join(" ")}`);
  }
  for (const it of CLASSES) if (codes.some(it.has)) marks.add(it.mark);
  return marks;
}

/** Whether a code names a product or a substance. One of another system may as well name a class. @param {Code} code */
export const namesDrug = (code) =>
  isSpecific(code) && (code.system === RXNORM || (code.system === ATC && code.code.length >= ATC_SUBSTANCE_CHARS));

/** Those marks that identify it: a standard code, a class or substance of the table, or its whole name. @param {Substance} substance */
export function identifyingMarks(substance) {
  const classes = [...allergenMarks(substance)].filter((mark) => mark.startsWith("class:"));
  return [...classes, ...ownMarks(substance)];
}

/** The same without the classes. @param {Substance} substance */
function ownMarks({ codes, names }) {
  const standard = codes.filter((code) => code.system === SNOMED || namesDrug(code));
  return [
    ...specificTokens(standard).map((token) => `code:${token}`),
    ...names.flatMap((name) => ingredients(name)).map((word) => `word:${word}`),
    ...names
      .map(substanceKey)
      .filter(Boolean)
      .map((key) => `name:${key}`),
  ];
}

/** The marks of an allergen, every word and pair of words in the names, and the wider classes. @param {Substance} substance */
export function drugMarks(substance) {
  const marks = new Set([...allergenMarks(substance), ...ownMarks(substance)]);
  for (const name of substance.names.map((it) => letters(it).map(stem)))
    for (const [place, word] of name.entries())
      marks.add(`word:${word}`).add(`word:${name.slice(place, place + 2).join(" ")}`);
  return [...marks, ...CLASSES.filter((it) => it.narrower.some((mark) => marks.has(mark))).map((it) => it.mark)];
}
