// An EHR that writes a new resource for each event, and leaves the old ones as they are. It uses brands and free text.

import { allergy, concept, date, familyCondition, observation, referenceTo, time } from "./fhir.js";

function drug(item, style) {
  const { coding, text } = concept(item, style);
  return { coding: [{ system: "https://events.example/formulary", code: text.toUpperCase() }, ...coding], text };
}

/** A course is "completed" as soon as it has been sent to the pharmacy. */
function order({ item, value, day, until }, { id, subject, style }) {
  const text = `Take ${value} mg by mouth ${item.perDay === 1 ? "once" : "twice"} daily`;
  const timing = until && { repeat: { boundsPeriod: { start: date(day), end: date(until) } } };
  return {
    resourceType: "MedicationRequest",
    id,
    subject,
    status: until ? "completed" : "active",
    intent: "order",
    medicationCodeableConcept: drug(item, style),
    authoredOn: time(day),
    dosageInstruction: [{ text, timing }],
  };
}

const stop = ({ item, day }, { id, subject, style, dice }) => ({
  resourceType: "MedicationStatement",
  id,
  subject,
  status: dice.pick(["stopped", "not-taken"]),
  statusReason: [{ text: "Side effects" }],
  medicationCodeableConcept: drug(item, style),
  dateAsserted: time(day),
});

const result = (event, desk) => ({
  ...observation(event, desk),
  identifier: desk.prior?.identifier ?? [{ system: "https://events.example/results", value: desk.id }],
});
const ordered = (event, desk) => [order(event, desk)];
const noted = (event, desk) => [allergy(event, desk)];

/** @type {import("./fhir.js").Ehr} */
export const events = {
  name: "Events",
  hospital: "HospitalB",
  file: {
    start: ordered,
    restart: ordered,
    "running-course": ordered,
    "finished-course": ordered,
    // Some prescribers write a new order instead of changing the old one.
    change: (event, desk) => [
      { ...order(event, desk), priorPrescription: desk.dice.happens(0.8) ? referenceTo(desk.prior) : undefined },
    ],
    stop: (event, desk) => [stop(event, desk)],
    allergy: noted,
    resolution: noted,
    refutation: noted,
    result: (event, desk) => [result(event, desk)],
    correction: (event, desk) => [{ ...result(event, desk), status: "corrected" }],
    retraction: ({ day }, { id, prior }) => [{ ...prior, id, status: "entered-in-error", issued: time(day) }],
    susceptibility: (event, desk) => [{ ...result(event, desk), derivedFrom: [referenceTo(desk.culture)] }],
    donor(event, desk) {
      const donor = { resourceType: "Patient", id: `${desk.id}-donor`, name: [{ text: "Donor" }] };
      return [donor, result(event, { ...desk, subject: referenceTo(donor) })];
    },
    relative: (event, desk) => [familyCondition(event, desk)],
  },
};
