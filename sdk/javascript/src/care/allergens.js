// What a drug is checked against: allergies, reactions that are recorded elsewhere, and orders not to give a drug.

import { deniedScope } from "./denials.js";
import { allergenMarks, drugMarks, ingredients, isKnown, isListedSubstance, isNonDrug, substanceOf } from "./drugs.js";
import { isFamilyHistory, namesReaction } from "./subject.js";
import {
  ALLERGY_STATUS,
  CAUSES,
  ENTERED_IN_ERROR,
  FORBIDDEN,
  HARMS,
  INTOLERANCES,
  MATCHES_MAX,
  REMEDIES,
  SEVERE,
  TOLERATED,
  VAGUE,
} from "./tables.js";
import { distinct, ensure, hasPhrase, joined, sortedBy, texts, words } from "./values.js";

/** @import { Substance } from "./drugs.js" */
/** @import { Fact } from "./facts.js" */
/** @import { Finding } from "./model.js" */
/** @import { Wording } from "./wording.js" */

/** @param {Fact} fact */
const hasEnded = (fact) => fact.plain.phase === "past" && fact.status !== ENTERED_IN_ERROR;
/** Whether only its notes can say what it is, as with "Antibiotics, see letter". @param {Substance} substance */
const needsNotes = (substance) =>
  !isKnown(substance) || (!isListedSubstance(substance) && substance.names.some((it) => hasPhrase(it, VAGUE)));

/** @param {Fact} fact */
const isReaction = ({ codes, name }) =>
  codes.some((it) => it.system?.includes("icd-10") && it.code.startsWith(ALLERGY_STATUS)) ||
  ((namesReaction(name) || isHarm(name)) && !isFamilyHistory(name));
/** @param {string} name */
const isHarm = (name) => hasPhrase(name, HARMS) && hasPhrase(name, CAUSES) && ingredients(untolerated(name)).length > 0;

/** A text without clauses such as "tolerates cefalexin" and "treated with adrenaline". @param {string} text */
const untolerated = (text) =>
  text
    .split(/[(),;.]/)
    .flatMap(accusingPart)
    .join(",");

/** The part of a clause that can name the cause of a reaction. In doubt, that is all of it. @param {string} clause */
function accusingPart(clause) {
  const said = `${words(clause).join(" ")} `;
  if (said.startsWith("treated with ") && hasPhrase(clause, REMEDIES)) return [];
  const opening = TOLERATED.split(",").find((it) => said.startsWith(`${it} `));
  if (!opening) return [clause];
  // "Not allergic to X but anaphylaxis with Y" clears X. "Tolerates X but only with Y" does not.
  const rest = clause.split(" but ").slice(1).join(" but ");
  if (opening.includes("allerg") && namesReaction(rest) && ingredients(rest).length > 0) return [rest];
  return hasPhrase(clause, "but,except") ? [clause] : [];
}

/** Whether a drug is no longer taken because of a reaction to it. @param {Fact} fact */
function isStoppedForReaction(fact) {
  const reason = fact.topic === "Medication" && !fact.mayApply && untolerated(fact.detail("status reason"));
  return !!reason && (namesReaction(reason) || hasPhrase(reason, HARMS) || hasPhrase(reason, INTOLERANCES));
}

/** Whether an allergy's note or narrative, or a flag, names a drug. Such a text may warn of it or clear it. @param {Substance} drug @param {Fact[]} facts */
export function isMentioned(drug, facts) {
  const said = (/** @type {Fact} */ it) =>
    it.topic === "Allergy" ? [it.detail("note"), it.writer.text(it.resource.text)] : it.topic === "Flag" ? it.name : [];
  const marks = allergenMarks({ codes: [], names: facts.filter((it) => it.mayApply).flatMap(said) });
  return drugMarks(drug).some((it) => marks.has(it));
}

/** @param {Fact} fact */
function speaksAgainstDrugs(fact) {
  if (fact.topic === "Medication") return fact.status.startsWith(FORBIDDEN) || isStoppedForReaction(fact);
  if (fact.topic === "Other")
    return (
      fact.type === "AdverseEvent" &&
      fact.resource.suspectEntity !== undefined &&
      fact.resource.actuality !== "potential"
    );
  return (
    (fact.topic === "Allergy" || ((fact.topic === "Problem" || fact.topic === "Flag") && isReaction(fact))) &&
    !deniedScope(fact)
  );
}

/** Indexed by their marks, so that checking a drug does not go through all of them. */
export class Allergens {
  #facts;
  /** @type {Map<string, number[]>} */
  #byMark = new Map();
  /** How many have neither a name nor a code of a known class. */
  unknown = 0;
  /** How many have a name, which may be that of any drug. */
  unlisted = 0;
  /** Whether any of them may be to a drug. */
  hasDrugs = false;

  /** A severe reaction resolves, but the allergy that caused it stays. @param {Fact[]} facts */
  static current(facts) {
    const lasts = (/** @type {Fact} */ it) =>
      (it.topic === "Problem" && hasPhrase(it.name, SEVERE)) || isStoppedForReaction(it);
    return new Allergens(facts.filter((it) => it.mayApply || (hasEnded(it) && lasts(it))));
  }

  /** Converted documents mark allergies as inactive or resolved although they still apply. @param {Fact[]} facts */
  static ended(facts) {
    return new Allergens(facts.filter((it) => it.topic === "Allergy" && hasEnded(it)));
  }

  /** @param {Fact[]} candidates */
  constructor(candidates) {
    this.#facts = candidates.filter(speaksAgainstDrugs);
    for (const [place, fact] of this.#facts.entries()) {
      const substance = substanceOf(fact);
      const categories = texts(fact.resource, "category");
      const mayBeDrug =
        !substance.names.every(isNonDrug) &&
        (!categories.length || categories.some((it) => it !== "food" && it !== "environment"));
      this.hasDrugs ||= mayBeDrug;
      if (fact.topic !== "Medication" && !isKnown(substance)) this.unknown++;
      else if (mayBeDrug && !isListedSubstance(substance)) this.unlisted++;
      if (fact.topic !== "Medication" && needsNotes(substance))
        substance.names = [...substance.names, fact.detail("note"), ...texts(fact.resource, "reaction.description")];
      for (const mark of allergenMarks({ ...substance, names: substance.names.map(untolerated) }))
        ensure(this.#byMark, mark, () => []).push(place);
    }
  }

  /** One finding for each fact that speaks against the drug. @param {Fact} drug */
  against(drug) {
    if (drug.status.startsWith(FORBIDDEN) || !this.#facts.length) return [];
    const places = drugMarks(substanceOf(drug)).flatMap((it) => this.#byMark.get(it)?.slice(0, MATCHES_MAX) ?? []);
    return sortedBy(distinct(places), (it) => it).map((place) => {
      const fact = this.#facts[place];
      return objection(
        fact.topic === "Medication" && !isStoppedForReaction(fact) ? "prohibition" : "allergy",
        drug,
        fact,
      );
    });
  }
}

/** @param {"allergy" | "prohibition"} kind @param {Fact} order @param {Fact} against @returns {Finding} */
export function objection(kind, order, against) {
  const text = (/** @type {Wording} */ w) => {
    const { name, status, certainty, reactions = [] } = w.entry(against);
    const note = isStoppedForReaction(against)
      ? against.detail("status reason", w)
      : needsNotes(substanceOf(against)) && against.detail("note", w);
    const remarks =
      kind === "prohibition" ? status : joined([hasEnded(against) && status, certainty, note, ...reactions], "; ");
    const who = against
      .authors()
      .map((it) => w.author(it))
      .join(w.say(" and "));
    const what = joined([name, remarks], ", ");
    const noted = w.isDisplay && against.topic === "Allergy" ? w.say("allergy or intolerance ({0})", what) : what;
    const parts = [w.entry(order).name, who, noted];
    return order.type === "MedicationStatement"
      ? w.say("{0} is taken, and {1} noted: {2}", ...parts)
      : w.say("{0} is ordered, and {1} noted: {2}", ...parts);
  };
  return { kind, severity: "high", text, items: [...order.items, ...against.items] };
}
