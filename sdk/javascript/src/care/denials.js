// Entries such as "no known allergy", and what they deny.
// A scope is `Everything`, `Category:…`, `Substance:…`, or `Nothing` for "no information".

import { isListedSubstance, isNonDrug, substanceOf } from "./drugs.js";
import { DENIAL_CODES, DENIAL_SCOPES, DENIAL_WORDS } from "./tables.js";
import { texts, words } from "./values.js";

/** @import { Fact } from "./facts.js" */

const OPENING_WORDS = DENIAL_WORDS.slice(0, 5);
const SCOPES = new Map(DENIAL_SCOPES.flatMap(([all, scope]) => all.map((it) => [it, scope])));

/** Nothing if the fact is not a denial. @param {Fact} fact */
export function deniedScope({ codes, name, resource, topic }) {
  const all = words(name);
  const isWorded = OPENING_WORDS.includes(all[0]) && all.every((it) => DENIAL_WORDS.includes(it) || SCOPES.has(it));
  const worded = isWorded ? (all.map((it) => SCOPES.get(it)).find(Boolean) ?? "Everything") : undefined;
  const scope = DENIAL_CODES.find(([known]) => codes.some((it) => known.includes(it.code)))?.[1] ?? worded;
  // A denial with a reaction to a named substance is a real allergy with a wrong code.
  if (!scope || texts(resource, "reaction.substance.text").length) return undefined;
  if (topic === "Allergy" || !scope.startsWith("Category")) return scope;
  return topic === "Medication" ? "Everything" : "Nothing";
}

/** An allergy without a category may be of any, unless its name shows whether it is a drug. @param {string} scope @param {Fact} fact */
export function covers(scope, fact) {
  const [[kind, name], categories] = [scope.split(":"), texts(fact.resource, "category")];
  if (kind === "Substance") return words(fact.name).includes(name);
  if (kind !== "Category") return kind === "Everything";
  if (categories.length) return categories.includes(name);
  return name === "medication" ? !substanceOf(fact).names.every(isNonDrug) : !isListedSubstance(substanceOf(fact));
}
