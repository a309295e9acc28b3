// The pieces of FHIR that the three EHRs have in common.

import { convert } from "./vocabulary.js";

/**
 * What an EHR knows when it files an event: a new id, the patient, and its last resource about that item or sample.
 * `style` selects the EHR's names and units.
 * @typedef {{ id: string, subject: { reference: string }, style: number, prior?: any, culture?: any,
 *   dice: import("./chance.js").Chance }} Desk
 */
/**
 * An EHR. `file` has a function for each kind of event, which returns the new and the changed resources.
 * @typedef {{ name: string, hospital: string, isVersioned?: boolean, hasDocuments?: boolean,
 *   file: Record<string, (event: import("./story.js").Event, desk: Desk) => any[]> }} Ehr
 */

const TERMS = "http://terminology.hl7.org/CodeSystem";
const SYSTEMS = {
  drug: "http://www.nlm.nih.gov/research/umls/rxnorm",
  allergy: "http://snomed.info/sct",
  result: "http://loinc.org",
};
/** Every drug has these, so none of them may join two drugs. */
const CLASS_CODES = [
  { system: "https://formulary.example/class", code: "100", display: "Prescription drugs" },
  { system: "http://www.whocc.no/atc", code: "V03AX" },
];
const TODAY = new Date().setUTCHours(9, 0, 0, 0);

/** @param {number} day Counted from today. */
export const time = (day) => new Date(TODAY + day * 86_400_000).toISOString().replace(".000", "");
/** @param {number} day Counted from today. */
export const date = (day) => time(day).slice(0, 10);
/** @param {{ resourceType: string, id: string }} resource */
export const referenceTo = ({ resourceType, id }) => ({ reference: `${resourceType}/${id}` });
/** @param {number} value @param {string} unit */
export const ucum = (value, unit) => ({ value, unit, system: "http://unitsofmeasure.org", code: unit });
/** @param {import("./vocabulary.js").Item} item @param {number} style */
export const concept = ({ topic, code, names }, style) => ({
  coding: [...(topic === "drug" ? CLASS_CODES : []), { system: SYSTEMS[topic], code }],
  text: names[style],
});

const term = (system, code) => ({ coding: [{ system: `${TERMS}/${system}`, code }] });

/** The statuses of an allergy after an event. @param {import("./story.js").Event} event */
export const allergyStatus = ({ kind }) => ({
  clinicalStatus: term(
    "allergyintolerance-clinical",
    { resolution: "resolved", refutation: "inactive" }[kind] ?? "active",
  ),
  verificationStatus: term("allergyintolerance-verification", kind === "refutation" ? "refuted" : "confirmed"),
});

/** @param {import("./story.js").Event} event @param {Desk} desk */
export const allergy = (event, { id, subject, style }) => ({
  resourceType: "AllergyIntolerance",
  id,
  patient: subject,
  ...allergyStatus(event),
  category: [event.item.category],
  code: concept(event.item, style),
  recordedDate: time(event.day),
});

/** A final result. The second EHR writes its units without UCUM. @param {import("./story.js").Event} event @param {Desk} desk */
export function observation({ item, value, day, sampled = day }, { id, subject, style }) {
  const unit = item.units?.[style];
  const quantity = unit && (style === 1 ? { value, unit } : ucum(convert(value, item.units[0], unit), unit));
  return {
    resourceType: "Observation",
    id,
    subject,
    status: "final",
    category: [term("observation-category", item.category ?? "laboratory")],
    code: concept(item, style),
    effectiveDateTime: time(sampled),
    issued: time(day + 0.125),
    ...(quantity ? { valueQuantity: quantity } : { valueCodeableConcept: { text: value } }),
    ...(value === item.critical && { interpretation: [term("v3-ObservationInterpretation", "HH")] }),
  };
}

/** A result, and its culture with a reference to it. @param {import("./story.js").Event} event @param {Desk} desk */
export function susceptibility(event, desk) {
  const member = observation(event, desk);
  return [{ ...desk.culture, hasMember: [referenceTo(member)] }, member];
}

/** A relative's allergy on the patient's problem list. @param {import("./story.js").Event} event @param {Desk} desk */
export const familyCondition = ({ item, day }, { id, subject, style }) => ({
  resourceType: "Condition",
  id,
  subject,
  clinicalStatus: term("condition-clinical", "active"),
  code: { text: `Family history of allergy to ${item.names[style]}` },
  recordedDate: time(day),
});
