// Warnings against orders. This is not a drug database, so the absence of a warning proves nothing.

import { invalid } from "../error.js";
import { Allergens, isMentioned, objection } from "./allergens.js";
import { quoted } from "./comparison.js";
import { conceptName } from "./concept.js";
import { deniedScope } from "./denials.js";
import { ingredients, isKnown, isListedSubstance, substanceOf } from "./drugs.js";
import { Fact } from "./facts.js";
import { unresolved } from "./gaps.js";
import { contentsOf } from "./names.js";
import { similarKeys } from "./same-drug.js";
import { forbids, repetition, Services } from "./services.js";
import { DRUG_TYPES, DUPLICATES_MAX, TEST_TYPES } from "./tables.js";
import { isOrder, similarDrugs } from "./timeline.js";
import { target, word, words } from "./values.js";
import { PLAIN } from "./wording.js";
import { Writer } from "./writer.js";

/** @import { Finding, Model } from "./model.js" */
/** @import { Fhir } from "./types.js" */
/** @import { Wording } from "./wording.js" */

const IRRELEVANT = ["VitalSign", "Immunization", "Device", "Directive", "Encounter"];

/** @param {Model} model @param {Fhir} resource a proposed order */
export function check(model, resource) {
  const { store, facts, wording } = model;
  const isDrug = resource?.resourceType === "MedicationRequest";
  if (!isDrug && resource?.resourceType !== "ServiceRequest")
    throw invalid("an order must be a MedicationRequest or a ServiceRequest");
  const order = new Fact(new Writer(store, resource, PLAIN), resource, isDrug ? "Medication" : "Other").statedBy([]);
  if (isDrug ? order.isUnnamed : !conceptName(resource.code) && !order.codes.length)
    throw invalid("the order does not say what is ordered");
  const { findings, caveats } = (isDrug ? checkDrug : checkService)(model, order);
  const gaps = [...store.gaps, ...unresolved(facts.filter((it) => !IRRELEVANT.includes(it.topic)))];
  const relevant = gaps.filter(
    ({ types }) => !types.length || types.some((it) => (isDrug ? DRUG_TYPES : TEST_TYPES).includes(it)),
  );
  return {
    warnings: findings.map((it) => it.text(wording)),
    caveats: [...caveats.filter((it) => it !== false), ...relevant.map((it) => it.text(wording))],
  };
}

/** @param {Model} model @param {Fact} order */
function checkService({ facts, store, wording: w }, order) {
  const services = new Services(facts);
  const forbidding = services.mayForbid(order);
  const done = services.repeated(order, store.now);
  const caveats = [
    facts.some((it) => it.type === "Flag" && it.mayApply && words(it.name).includes(words(order.name)[0])) &&
      w.say("The order is named in a flag. Read it before ordering."),
    !order.codes.length && w.say("The order has no code, so it was not compared with recent tests."),
  ];
  const findings = [forbidding && objection(order, forbidding), done && repetition(order, done)];
  return { findings: findings.filter((it) => it !== undefined), caveats };
}

/** @param {Model} model @param {Fact} drug */
function checkDrug({ facts, wording: w }, drug) {
  const [allergens, substance] = [Allergens.current(facts), substanceOf(drug)];
  const warned = allergens.warningOf(drug);
  const against = warned.map((fact) => objection(drug, fact));
  const negated = allergens.matching(drug).filter((fact) => !warned.includes(fact));
  const stopped = Allergens.stopped(facts).matching(drug);
  const caveats = [
    !against.length &&
      isMentioned(substance, facts) &&
      w.say("The drug is named in a flag, a problem or the text of an allergy. Read it before ordering."),
    negated.length > 0 &&
      w.say(
        "The drug is said to be free of something that the patient must not have. Check its ingredients. {0}",
        quoted(negated, w),
      ),
    stopped.length > 0 &&
      w.say(
        "The drug or a related one was stopped or paused. Read the reason before ordering. {0}",
        quoted(stopped, w),
      ),
    Allergens.ended(facts).matching(drug).length > 0 &&
      w.say("The drug matches an allergy that is marked inactive or resolved. Check that it no longer applies."),
    !isKnown(substance) && w.say("The order has no drug name, so only its code was compared."),
    isKnown(substance) &&
      !isListedSubstance(substance) &&
      (allergens.hasDrugs || facts.some(isTaken)) &&
      w.say("The drug was not recognised, so only its wording and codes were compared. Check its ingredients."),
    contentsOf(drug.writer, drug.resource).isIncomplete && w.say("An ingredient of the drug is unknown."),
    allergens.unknown > 0 &&
      w.say("{0} of the allergies name no substance, so only their codes were compared.", allergens.unknown),
    allergens.unlisted > 0 &&
      w.say(
        "{0} of the allergies were not recognised, so only their wording and codes were compared.",
        allergens.unlisted,
      ),
  ];
  return { findings: [...against, ...(forbids(drug) ? [] : duplicates(facts, drug))], caveats };
}

/** @param {Fact} fact */
const isTaken = (fact) => isOrder(fact) && fact.mayApply && !forbids(fact) && !deniedScope(fact);

/** The open entries in the timelines of the drug and its ingredients, apart from the order that it replaces. @param {Fact[]} facts @param {Fact} drug @returns {Finding[]} */
function duplicates(facts, drug) {
  const keys = (/** @type {Fact} */ it) => [...similarKeys(it), ...ingredients(it.name)];
  const [own, prior] = [new Set(keys(drug)), target(word(drug.resource.priorPrescription?.reference))];
  const same = similarDrugs(facts).filter((said) => said.flatMap(keys).some((it) => own.has(it)));
  const others = same.flat().filter((fact) => isTaken(fact) && fact.items.some((it) => it.name !== prior));
  return others.slice(0, DUPLICATES_MAX).map((other) => {
    const text = (/** @type {Wording} */ w) => {
      const { name, dose = [] } = w.entry(other);
      const parts = [w.entry(drug).name, other.whence(w), [name, ...dose].join(", ")];
      return w.say("{0} is ordered, and is already listed {1}: {2}", ...parts);
    };
    return { kind: "repeatedTest", severity: "moderate", text, items: other.items };
  });
}
