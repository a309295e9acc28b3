// An EHR that updates its resources in place and numbers their versions. Its doses are coded.

import { allergy, allergyStatus, concept, date, observation, referenceTo, susceptibility, time, ucum } from "./fhir.js";

function order({ item, value, day, until }, { id, subject, style }) {
  const boundsPeriod = until && { start: date(day), end: date(until) };
  const repeat = { boundsPeriod, frequency: item.perDay, period: 1, periodUnit: "d" };
  return {
    resourceType: "MedicationRequest",
    id,
    subject,
    status: until < 0 ? "completed" : "active",
    intent: "order",
    medicationCodeableConcept: concept(item, style),
    authoredOn: time(day),
    dosageInstruction: [{ timing: { repeat }, doseAndRate: [{ doseQuantity: ucum(value, "mg") }] }],
  };
}

const ordered = (event, desk) => [order(event, desk)];
const stopped = (prior, text) => ({ ...prior, status: "stopped", statusReason: { text } });
const allergyEnded = (event, { prior }) => [{ ...prior, ...allergyStatus(event) }];

/** @type {import("./fhir.js").Ehr} */
export const versions = {
  name: "Versions",
  hospital: "HospitalA",
  isVersioned: true,
  file: {
    start: ordered,
    restart: ordered,
    "running-course": ordered,
    "finished-course": ordered,
    change: (event, desk) => [
      stopped(desk.prior, "Dose adjustment"),
      { ...order(event, desk), priorPrescription: referenceTo(desk.prior) },
    ],
    stop: (_, { prior }) => [stopped(prior, "Side effects")],
    allergy: (event, desk) => [allergy(event, desk)],
    resolution: allergyEnded,
    refutation: allergyEnded,
    result: (event, desk) => [observation(event, desk)],
    correction: (event, desk) => [{ ...observation(event, { ...desk, ...desk.prior }), status: "corrected" }],
    retraction: (_, { prior }) => [{ ...prior, status: "entered-in-error" }],
    susceptibility,
    donor: (event, desk) => [{ ...observation(event, desk), focus: [{ display: "Donor" }] }],
    relative: ({ item }, { id, subject }) => [
      {
        resourceType: "FamilyMemberHistory",
        id,
        patient: subject,
        status: "completed",
        relationship: { text: "Mother" },
        condition: [{ code: { text: `Allergy to ${item.names[0]}` } }],
      },
    ],
  },
};
