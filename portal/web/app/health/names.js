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

/** @param {Pick<Entry, "type" | "name" | "hasOnlyCode">} entry */
export function shownName({ type, name, hasOnlyCode }) {
  if (hasOnlyCode) return NAMELESS.find(([types]) => types.test(type))?.[1] ?? t("Entry without a name");
  const plain = withoutSemanticTags(name);
  return type === "AllergyIntolerance" ? withoutRepeatedParts(plain) : plain;
}

/** The chart names an allergy by its code and its substances, as in "Peanut allergy, Peanut". @param {string} name */
function withoutRepeatedParts(name) {
  /** @type {string[]} */
  const kept = [];
  for (const part of name.split(", ")) {
    const isRepeated = kept.some((earlier) => ` ${earlier} `.toLowerCase().includes(` ${part} `.toLowerCase()));
    if (!isRepeated) kept.push(part);
  }
  return kept.join(", ");
}
