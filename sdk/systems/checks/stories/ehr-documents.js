// An EHR that issues one document for each person. It has no versions, contains what it refers to, and uses other units.

import { allergy, allergyStatus, concept, date, familyCondition, observation, susceptibility, ucum } from "./fhir.js";
import { convert } from "./vocabulary.js";

/** A course stays "active" after its last day, unless somebody reviews the list. */
function statement({ item, value, day, until }, { id, subject, style, dice }) {
  const doseQuantity = value < 1 ? ucum(convert(value, "mg", "ug"), "ug") : ucum(value, "mg");
  const timing = { repeat: { frequency: 1, period: 24 / item.perDay, periodUnit: "h" } };
  return {
    resourceType: "MedicationStatement",
    id,
    subject,
    status: until < 0 && dice.happens(0.7) ? "completed" : "active",
    contained: [{ resourceType: "Medication", id: "drug", code: concept(item, style) }],
    medicationReference: { reference: "#drug" },
    effectivePeriod: { start: date(day), end: until && date(until) },
    dosage: [{ timing, doseAndRate: [{ doseQuantity }] }],
  };
}

const transplant = (event, desk) => ({
  resourceType: "Procedure",
  id: desk.id,
  subject: desk.subject,
  status: "completed",
  code: { text: "Kidney transplant" },
  performedDateTime: date(event.day),
  contained: [
    { resourceType: "Patient", id: "donor", name: [{ text: "Donor" }] },
    observation(event, { ...desk, id: "typing", subject: { reference: "#donor" } }),
  ],
  partOf: [{ reference: "#typing" }],
});

const listed = (event, desk) => [statement(event, desk)];
const closed = (prior, status, day) => ({
  ...prior,
  status,
  effectivePeriod: { ...prior.effectivePeriod, end: date(day) },
});
const allergyEnded = (event, { prior }) => [{ ...prior, ...allergyStatus(event) }];

/** @type {import("./fhir.js").Ehr} */
export const documents = {
  name: "Documents",
  hospital: "HospitalA",
  hasDocuments: true,
  file: {
    start: listed,
    restart: listed,
    "running-course": listed,
    "finished-course": listed,
    change: (event, desk) => [closed(desk.prior, "completed", event.day), statement(event, desk)],
    stop: ({ day }, { prior }) => [closed(prior, "stopped", day)],
    allergy: (event, desk) => [allergy(event, desk)],
    resolution: allergyEnded,
    refutation: allergyEnded,
    result: (event, desk) => [observation(event, desk)],
    correction: (event, desk) => [{ ...observation(event, { ...desk, ...desk.prior }), status: "amended" }],
    retraction: (_, { prior }) => [{ ...prior, status: "entered-in-error" }],
    susceptibility,
    donor: (event, desk) => [transplant(event, desk)],
    relative: (event, desk) => [familyCondition(event, desk)],
  },
};
