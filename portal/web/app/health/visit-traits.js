// What the page of a visit needs from the FHIR resources of visits and medicines, as plain data.

import { dosagesOf } from "../../../../sdk/javascript/src/care/dosage.js";
import { ingredients, namesDrug, substanceKey } from "../../../../sdk/javascript/src/care/drugs.js";
import { at, texts, word } from "../../../../sdk/javascript/src/care/values.js";
import { resourceOf, targetOf } from "../sdk/care.js";

/** @import { Entry, Fhir } from "../sdk/care.js" */

/** The day as the source wrote it. A year or a month alone gives none. @param {unknown} date */
const dayOf = (date) => /^\d{4}-\d\d-\d\d/.exec(word(date))?.[0];

/** The same, or else the year or the month. @param {unknown} date */
const dayOrPeriodOf = (date) => /^\d{4}(-\d\d){0,2}/.exec(word(date))?.[0];

/** The `sources[].resource` of what a field refers to. @param {Entry} entry @param {string} path @returns {string[]} */
function targets(entry, path) {
  const found = at(resourceOf(entry), path).map((reference) => targetOf(entry, reference));
  return found.filter(Boolean).map((target) => `${target.resourceType}/${target.id}`);
}

/** @param {Entry} entry */
export const visitTraits = (entry) => ({
  stay: entry.type === "Encounter" ? stayOf(entry) : undefined,
  course: /^Medication(Request|Statement)$/.test(entry.type) ? courseOf(entry) : undefined,
});

/** @param {Entry} visit */
function stayOf(visit) {
  const { period } = resourceOf(visit);
  const from = dayOf(period?.start);
  return {
    from,
    until: dayOf(period?.end) ?? from,
    diagnoses: [...targets(visit, "diagnosis.condition"), ...targets(visit, "reasonReference")],
  };
}

/** Many systems end an order by cutting its validity short. @param {Fhir} resource */
const stopOf = (resource) =>
  resource.status === "stopped" ? dayOf(resource.dispenseRequest?.validityPeriod?.end) : undefined;

/** @param {Entry} medicine */
function courseOf(medicine) {
  const resource = resourceOf(medicine);
  const steps = dosagesOf(resource).map((/** @type {Fhir} */ dosage) => dosage?.timing?.repeat?.boundsPeriod);
  const periods = resource.effectivePeriod ? [resource.effectivePeriod] : steps;
  const starts = periods.flatMap((period) => dayOrPeriodOf(period?.start) ?? []).sort();
  const ends = periods.map((period) => dayOf(period?.end)).sort();
  const codes = (medicine.codes ?? []).filter(namesDrug).map(({ system, code }) => `${system}|${code}`);
  return {
    /** The earlier of when it began and when it was prescribed. */
    start: [starts[0], dayOrPeriodOf(resource.authoredOn)].sort()[0],
    end: (ends.includes(undefined) ? undefined : ends.at(-1)) ?? stopOf(resource),
    /** Entries that share one are of the same drug. */
    keys: [substanceKey(medicine.name), ...codes],
    ingredients: ingredients(medicine.name),
    replaces: targets(medicine, "priorPrescription"),
    basedOn: targets(medicine, "basedOn"),
    isForWard: texts(resource, "category.coding.code").includes("inpatient"),
  };
}
