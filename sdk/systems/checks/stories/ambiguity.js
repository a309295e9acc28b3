// Whether the delivered resources leave a careful reader in doubt. It knows neither the story nor the summary.

import { APART } from "./contexts.js";
import { date, referenceTo } from "./fhir.js";
import { convert } from "./vocabulary.js";

/**
 * The reasons for doubt. There are none if the data decides what is current.
 * @param {any[][]} sources For each EHR, the resources of all its exports, the oldest export first. @returns {string[]}
 */
export function ambiguities(sources) {
  const resources = sources.flatMap(newest);
  const ofType = (pattern) => resources.filter((it) => pattern.test(it.resourceType));
  const drugs = sources.flatMap((it) => medications(newest(it)));
  const found = {
    "an active order beside a later stop": somePair(drugs, (a, b) => a.isOpen && !b.isOpen && b.last > a.first),
    "open orders with different doses": somePair(drugs, (a, b) => a.isOpen && b.isOpen && a.dose !== b.dose),
    "an allergy both active and ended": somePair(ofType(/Allergy/).map(allergy), (a, b) => a.isOpen !== b.isOpen),
    // The error may be the result, or only the copy.
    "a final result with a copy in error": somePair(ofType(/Observation/).map(result), (a, b) => a.isOpen !== b.isOpen),
  };
  return Object.keys(found).filter((it) => found[it]);
}

const somePair = (entries, holds) => entries.some((a) => a.key && entries.some((b) => a.key === b.key && holds(a, b)));

function newest(resources) {
  const version = (it) => Number(it.meta?.versionId ?? 0);
  return [...new Map(resources.toSorted((a, b) => version(a) - version(b)).map((it) => [it.id, it])).values()];
}

/** The orders and statements that no order replaces. */
function medications(resources) {
  const replaced = resources.map((it) => it.priorPrescription?.reference);
  return resources
    .filter(
      (it) =>
        it.resourceType.startsWith("Medication") &&
        !it.id.endsWith(APART) &&
        !replaced.includes(referenceTo(it).reference),
    )
    .map(medication);
}

function medication(resource) {
  const [dosage] = resource.dosageInstruction ?? resource.dosage ?? [];
  const period = resource.effectivePeriod ?? dosage?.timing?.repeat.boundsPeriod;
  const quantity = dosage?.doseAndRate?.[0].doseQuantity;
  const first = (period?.start ?? resource.authoredOn ?? resource.dateAsserted).slice(0, 10);
  return {
    key: (resource.medicationCodeableConcept ?? resource.contained[0].code).coding.at(-1).code,
    isOpen: period?.end ? period.end > date(0) && resource.status !== "stopped" : resource.status === "active",
    dose: quantity ? convert(quantity.value, quantity.unit, "mg") : Number(dosage?.text.match(/[\d.]+/)),
    first,
    last: period?.end ?? first,
  };
}

const allergy = (it) => ({ key: it.code.coding[0].code, isOpen: it.clinicalStatus.coding[0].code === "active" });
const result = (it) => ({ key: it.identifier?.[0].value, isOpen: it.status !== "entered-in-error" });
