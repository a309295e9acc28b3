// What a drug is checked against: allergies, reactions among the problems and flags, and orders not to give a drug.

import { deniedScope } from "./denials.js";
import { allergenMarks, drugMarks, isKnown, substanceOf } from "./drugs.js";
import { ALLERGY_STATUS, ENTERED_IN_ERROR, FORBIDDEN, MATCHES_MAX, OWN, REACTIONS, SEVERE } from "./tables.js";
import { distinct, ensure, hasPhrase, joined, sortedBy, texts, words } from "./values.js";

/** @import { Fact } from "./facts.js" */
/** @import { Finding } from "./model.js" */
/** @import { Wording } from "./wording.js" */

/** @param {Fact} fact */
const hasEnded = (fact) => fact.plain.phase === "past" && fact.status !== ENTERED_IN_ERROR;
/** @param {string} text */
const namesReaction = (text) => hasPhrase(text, REACTIONS) || hasPhrase(text, SEVERE);

/** Whether a name is only about relatives. A second clause may be about the patient. @param {string} name */
const isFamilyHistory = (name) =>
  /^(family (history|hx)|fhx?|(mother|father|sister|brother) allergic)( |$)/.test(words(name).join(" ")) &&
  !hasPhrase(name, OWN) &&
  !name
    .split(/[,;.\n]/)
    .slice(1)
    .some(namesReaction);

/** @param {Fact} fact */
const isReaction = ({ codes, name }) =>
  codes.some((it) => it.system?.includes("icd-10") && it.code.startsWith(ALLERGY_STATUS)) ||
  (namesReaction(name) && !isFamilyHistory(name));

/** @param {Fact} fact */
function speaksAgainstDrugs(fact) {
  if (fact.topic === "Medication") return fact.status.startsWith(FORBIDDEN);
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

  /** A severe reaction resolves, but the allergy that caused it stays. @param {Fact[]} facts */
  static current(facts) {
    return new Allergens(
      facts.filter((it) => it.mayApply || (it.topic === "Problem" && hasEnded(it) && hasPhrase(it.name, SEVERE))),
    );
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
      if (fact.topic !== "Medication" && !isKnown(substance)) {
        this.unknown++;
        substance.names = [...substance.names, fact.detail("note"), ...texts(fact.resource, "reaction.description")];
      }
      for (const mark of allergenMarks(substance)) ensure(this.#byMark, mark, () => []).push(place);
    }
  }

  /** One finding for each fact that speaks against the drug. @param {Fact} drug */
  against(drug) {
    if (drug.status.startsWith(FORBIDDEN) || !this.#facts.length) return [];
    const places = drugMarks(substanceOf(drug)).flatMap((it) => this.#byMark.get(it)?.slice(0, MATCHES_MAX) ?? []);
    return sortedBy(distinct(places), (it) => it).map((place) => {
      const fact = this.#facts[place];
      return objection(fact.topic === "Medication" ? "prohibition" : "allergy", drug, fact);
    });
  }
}

/** @param {"allergy" | "prohibition"} kind @param {Fact} order @param {Fact} against @returns {Finding} */
export function objection(kind, order, against) {
  const text = (/** @type {Wording} */ w) => {
    const { name, status, certainty, reactions = [] } = w.entry(against);
    const note = !isKnown(substanceOf(against)) && against.detail("note", w);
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
