// What a row calls its entry. Codes and the labels of terminologies stay in the details.

import { t } from "../texts.js";
import { withoutSemanticTags } from "./plain.js";

/** @import { Entry } from "./model.js" */

/** @type {[RegExp, string][]} */
const NAMELESS = [
  [/^Medication/, t("Medicine without a name")],
  [/^AllergyIntolerance/, t("Allergy without a name")],
  [/^Condition/, t("Condition without a name")],
  [/^(Observation|DiagnosticReport)/, t("Test without a name")],
  [/^Immunization/, t("Vaccine without a name")],
  [/^Procedure/, t("Procedure without a name")],
  [/^Encounter/, t("Visit")],
];

/** The chart's name for an entry that has none, in English and German. @param {Pick<Entry, "name">} entry */
export const isUnnamed = ({ name }) => /^Unnamed | ohne (Namen|Bezeichnung)/.test(name);

/** What a source writes as an entry's text when only its code says what it is. */
const VAGUE = /^(unknown|unspecified|other)( (condition|problem|diagnosis|allergy|medication|medicine|drug))?$/i;

/** Equal for entries that are called the same. Those without a name differ by their codes. @param {Entry} entry */
export const nameKey = (entry) => (entry.hasOnlyCode ? entry.name : shownName(entry)).toLowerCase();

/** Each name once, in one line. Different entries without a name are counted. @param {Entry[]} entries */
export function listedNames(entries) {
  const distinct = [...Map.groupBy(entries, nameKey).values()].map(([first]) => first);
  const names = [...Map.groupBy(distinct, shownName)];
  return names.map(([name, same]) => (same.length > 1 ? `${name} (${same.length})` : name)).join("; ");
}

/** @param {Pick<Entry, "type" | "name" | "hasOnlyCode" | "codes"> & { strength?: string }} entry */
export function shownName({ type, name, hasOnlyCode, codes, strength }) {
  if (hasOnlyCode) return NAMELESS.find(([types]) => types.test(type))?.[1] ?? t("Entry without a name");
  const display = VAGUE.test(name) && codes?.find((code) => code.display)?.display;
  const plain = withoutSemanticTags(display || name);
  if (type.startsWith("Medication")) return strength ? `${productName(plain)} ${strength}` : productName(plain);
  return type === "AllergyIntolerance" ? withoutRepeatedParts(plain) : plain;
}

/** Oracle Health wraps a product in its ingredient or a template's name, as in "atenolol (atenolol 25 mg tablet)". @param {string} name @returns {string} */
function productName(name) {
  const inner = /^template non-formulary \(medication\) \((.+)\)$/i.exec(name)?.[1];
  return inner ? productName(inner) : (/^(.{3,80}?) \((\1 [^()]+)\)$/i.exec(name)?.[2] ?? name);
}

/** @param {string} text */
const wordsIn = (text) => new Set(text.toLowerCase().match(/[\p{L}\p{N}]+/gu));

/** The chart names an allergy by its code and its substances, as in "Peanut allergy, Peanut". @param {string} name */
function withoutRepeatedParts(name) {
  /** @type {string[]} */
  const kept = [];
  for (const part of name.split(", ")) {
    const isRepeated = kept.some((earlier) => ` ${earlier} `.toLowerCase().includes(` ${part} `.toLowerCase()));
    // A name that is a whole sentence is often followed by its own words in another order.
    const isReworded = kept.at(-1)?.endsWith(".") && wordsIn(part).isSubsetOf(wordsIn(kept.join(" ")));
    if (!isRepeated && !isReworded) kept.push(part);
  }
  return kept.join(", ");
}
