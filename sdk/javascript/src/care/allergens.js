// What a drug is checked against: allergies, reactions that are recorded elsewhere, and orders not to give a drug.

import { deniedScope } from "./denials.js";
import { allergenMarks, drugMarks, isKnown, isListedSubstance, isNonDrug, substanceOf } from "./drugs.js";
import { isOmission, isReaction, isStoppedForReaction, namesHarm, stopReason, untolerated } from "./reactions.js";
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

/** Whether a drug, or one of its class, was stopped or paused with a reason. No list has all the words for a reaction. @param {Substance} drug @param {Fact[]} facts */
export function wasStopped(drug, facts) {
  const marks = new Set(drugMarks(drug));
  return facts
    .filter((it) => it.topic === "Medication" && (hasEnded(it) || it.status === "on hold") && stopReason(it))
    .some((it) => [...allergenMarks(substanceOf(it))].some((mark) => marks.has(mark)));
}

/** @param {Fact} fact */
function speaksAgainstDrugs(fact) {
  if (fact.topic === "Medication") return fact.status.startsWith(FORBIDDEN) || isStoppedForReaction(fact);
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
      ? stopReason(against, w)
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
