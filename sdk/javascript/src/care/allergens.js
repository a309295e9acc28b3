// What a drug is checked against: allergies, reactions that are recorded elsewhere, and orders not to give a drug.

import { isOfPastVisit } from "./containers.js";
import { deniedScope } from "./denials.js";
import {
  allergenMarks,
  drugMarks,
  identifyingMarks,
  isKnown,
  isListedSubstance,
  isNonDrug,
  substanceOf,
} from "./drugs.js";
import { affirmed, isOmission, isReaction, namesHarm, stopReason, untolerated } from "./reactions.js";
import { ENTERED_IN_ERROR, FORBIDDEN, MATCHES_MAX, SEVERE, VAGUE } from "./tables.js";
import { distinct, ensure, hasPhrase, joined, sortedBy, texts } from "./values.js";

/** @import { Substance } from "./drugs.js" */
/** @import { Fact } from "./facts.js" */
/** @import { Finding } from "./model.js" */
/** @import { Wording } from "./wording.js" */

/** @param {Fact} fact */
const hasEnded = (fact) => fact.plain.phase === "past" && fact.status !== ENTERED_IN_ERROR;
/** Whether only its notes can say what it is, as with "Antibiotics, see letter". @param {Substance} substance */
const needsNotes = (substance) =>
  !isKnown(substance) || (!isListedSubstance(substance) && substance.names.some((it) => hasPhrase(it, VAGUE)));

/** Whether an allergy's note or narrative, a flag, or a problem such as a rash names a drug. Such a text may warn of it or clear it. @param {Substance} drug @param {Fact[]} facts */
export function isMentioned(drug, facts) {
  const said = (/** @type {Fact} */ it) => {
    if (it.topic === "Allergy") return [it.detail("note"), it.writer.text(it.resource.text)];
    return it.topic === "Flag" || (it.topic === "Problem" && namesHarm(it.name)) ? [it.name] : [];
  };
  const marks = allergenMarks({ codes: [], names: facts.filter((it) => it.mayApply).flatMap(said) });
  return drugMarks(drug).some((it) => marks.has(it));
}

/** @param {Fact} fact */
function speaksAgainstDrugs(fact) {
  if (fact.topic === "Medication") return fact.status.startsWith(FORBIDDEN);
  if (fact.topic === "Other")
    return (
      fact.type === "AdverseEvent" &&
      fact.resource.suspectEntity !== undefined &&
      fact.resource.actuality !== "potential" &&
      !isOmission(fact)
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
  /** The same for the marks that identify what a source has asserted. @type {Map<string, number[]>} */
  #byIdentity = new Map();
  /** How many have neither a name nor a code of a known class. */
  unknown = 0;
  /** How many have a name, which may be that of any drug. */
  unlisted = 0;
  /** Whether any of them may be to a drug. */
  hasDrugs = false;

  /** A severe reaction resolves, but the allergy that caused it stays. @param {Fact[]} facts */
  static current(facts) {
    const lasts = (/** @type {Fact} */ it) =>
      it.topic === "Problem" && (isOfPastVisit(it) || hasPhrase(it.name, SEVERE));
    return new Allergens(facts.filter((it) => (it.mayApply || (hasEnded(it) && lasts(it))) && speaksAgainstDrugs(it)));
  }

  /** Drugs that were stopped or paused with a reason. Only a reader can tell whether that is a reaction. @param {Fact[]} facts */
  static stopped(facts) {
    const isStopped = (/** @type {Fact} */ it) =>
      it.topic === "Medication" && (hasEnded(it) || it.status === "on hold");
    return new Allergens(facts.filter((it) => isStopped(it) && stopReason(it)));
  }

  /** Converted documents mark allergies as inactive or resolved although they still apply. @param {Fact[]} facts */
  static ended(facts) {
    return new Allergens(facts.filter((it) => it.topic === "Allergy" && hasEnded(it) && !deniedScope(it)));
  }

  /** @param {Fact[]} facts */
  constructor(facts) {
    this.#facts = facts;
    for (const [place, fact] of this.#facts.entries()) {
      const substance = substanceOf(fact);
      const categories = texts(fact.resource, "category");
      const mayBeDrug =
        !substance.names.every(isNonDrug) &&
        (!categories.length || categories.some((it) => it !== "food" && it !== "environment"));
      this.hasDrugs ||= mayBeDrug;
      if (fact.topic !== "Medication" && !isKnown(substance)) this.unknown++;
      else if (mayBeDrug && !isListedSubstance(substance)) this.unlisted++;
      // The words of a problem or a flag do not assert an allergy. Only their codes do.
      const asserted = fact.topic === "Allergy" || fact.topic === "Medication" ? substance.names.map(untolerated) : [];
      for (const mark of new Set(identifyingMarks({ ...substance, names: asserted })))
        ensure(this.#byIdentity, mark, () => []).push(place);
      if (fact.topic !== "Medication" && needsNotes(substance))
        substance.names = [...substance.names, fact.detail("note"), ...texts(fact.resource, "reaction.description")];
      for (const mark of allergenMarks({ ...substance, names: substance.names.map(untolerated) }))
        ensure(this.#byMark, mark, () => []).push(place);
    }
  }

  /** The facts that may speak against the drug. @param {Fact} drug */
  matching(drug) {
    return this.#found(drug, substanceOf(drug), [this.#byMark, this.#byIdentity]);
  }

  /** The same without those that only a negated word matches, as in "aspirin-free". @param {Fact} drug */
  warningOf(drug) {
    return this.#found(drug, affirmedSubstance(drug), [this.#byMark, this.#byIdentity]);
  }

  /** Those of them that certainly name it or its class. @param {Fact} drug */
  naming(drug) {
    return this.#found(drug, affirmedSubstance(drug), [this.#byIdentity]);
  }

  /** @param {Fact} drug @param {Substance} substance @param {Map<string, number[]>[]} indexes */
  #found(drug, substance, indexes) {
    if (drug.status.startsWith(FORBIDDEN) || !this.#facts.length) return [];
    const marks = drugMarks(substance);
    const places = indexes.flatMap((index) => marks.flatMap((it) => index.get(it)?.slice(0, MATCHES_MAX) ?? []));
    return sortedBy(distinct(places), (it) => it)
      .map((place) => this.#facts[place])
      .filter((it) => it !== drug);
  }
}

/** @param {Fact} drug @returns {Substance} */
function affirmedSubstance(drug) {
  const { codes, names } = substanceOf(drug);
  return { codes, names: names.map(affirmed) };
}

/** @param {Fact} order @param {Fact} against @returns {Finding} */
export function objection(order, against) {
  const kind = against.resource.doNotPerform === true ? "prohibition" : "allergy";
  const text = (/** @type {Wording} */ w) => {
    const { name, status, certainty, reactions = [] } = w.entry(against);
    const note = needsNotes(substanceOf(against)) && against.detail("note", w);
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
