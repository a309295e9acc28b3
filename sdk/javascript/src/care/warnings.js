// Warnings against orders. This is not a drug database, so the absence of a warning proves nothing.

import { invalid } from "../error.js";
import { Allergens } from "./allergens.js";
import { conceptName } from "./concept.js";
import { isKnown, substanceOf } from "./drugs.js";
import { Fact } from "./facts.js";
import { unresolved } from "./gaps.js";
import { contentsOf } from "./names.js";
import { forbids, Services } from "./services.js";
import { DRUG_TYPES, TEST_TYPES } from "./tables.js";
import { whenOf } from "./when.js";
import { PLAIN } from "./wording.js";
import { Writer } from "./writer.js";

/** @import { Model } from "./model.js" */
/** @import { Fhir } from "./types.js" */

const IRRELEVANT = ["VitalSign", "Immunization", "Device", "Directive", "Encounter"];

/** @param {Fact[]} facts */
export function openOrderAlerts(facts) {
  const allergens = Allergens.current(facts);
  /** @type {Services | undefined} */
  let services;
  const open = facts.filter((it) => it.mayApply);
  return open.flatMap((order) => {
    if (order.type === "MedicationRequest" || order.type === "MedicationStatement") return allergens.against(order);
    if (order.type !== "ServiceRequest" || forbids(order)) return [];
    const recorded = order.plain.sources.flatMap((it) => whenOf(it.date ?? "")?.[0] ?? []);
    const times = recorded.length ? recorded : order.items.map((it) => it.changed());
    services ??= new Services(facts);
    return services.against(
      order,
      times.reduce((one, other) => Math.max(one, other)),
    );
  });
}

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
const checkService = ({ facts, now, wording: w }, order) => ({
  findings: new Services(facts).against(order, now ?? Date.now() / 1000),
  caveats: [!order.codes.length && w.say("The order has no code, so it was not compared with recent tests.")],
});

/** @param {Model} model @param {Fact} drug */
function checkDrug({ facts, wording: w }, drug) {
  const allergens = Allergens.current(facts);
  const caveats = [
    Allergens.ended(facts).against(drug).length > 0 &&
      w.say("The drug matches an allergy that is marked inactive or resolved. Check that it no longer applies."),
    !isKnown(substanceOf(drug)) && w.say("The order has no drug name, so only its code was compared."),
    contentsOf(drug.writer, drug.resource).isIncomplete && w.say("An ingredient of the drug is unknown."),
    allergens.unknown > 0 &&
      w.say("{0} of the allergies name no substance, so only their codes were compared.", allergens.unknown),
  ];
  return { findings: allergens.against(drug), caveats };
}
