// Events whose meaning depends on a container: a document, a hospital stay, a route or an organism. Every EHR files them alike.

import { concept, date, observation, referenceTo, time } from "./fhir.js";

/** @import { Desk, Ehr } from "./fhir.js" */
/** @import { Event } from "./story.js" */

/** Ends the id of a resource that its context keeps apart from the patient's own drugs. */
export const APART = "-apart";
/** Follows a Composition's id in that of its entry. */
export const LISTED = `-listed${APART}`;

/** @param {Event} event @param {Desk} desk */
const order = ({ item, day }, { id, subject, style }, more = {}) => ({
  resourceType: "MedicationRequest",
  id: id + APART,
  subject,
  status: "active",
  intent: "order",
  medicationCodeableConcept: concept(item, style),
  authoredOn: time(day),
  dosageInstruction: [{ text: "1 mg daily" }],
  ...more,
});

/** @param {Event} event @param {Desk} desk @param {any[]} entries */
const summary = ({ day }, { id, subject }, entries, more = {}) => ({
  resourceType: "Composition",
  id,
  subject,
  status: "final",
  type: { text: "Summary" },
  title: "Summary",
  date: time(day),
  author: [{ display: "Ward 3" }],
  section: [{ title: "Treatment", ...(entries.length > 0 && { entry: entries.map(referenceTo) }) }],
  ...more,
});

/** The ward closes its own order at discharge, or forgets to. @param {Event} event @param {Desk} desk */
function stay(event, desk) {
  const encounter = {
    resourceType: "Encounter",
    id: `${desk.id}-stay`,
    subject: desk.subject,
    status: "finished",
    class: { system: "http://terminology.hl7.org/CodeSystem/v3-ActCode", code: "IMP" },
    period: { start: date(event.day), end: date(event.day + 2) },
  };
  const status = desk.dice.pick(["stopped", "active"]);
  const category = status === "active" || desk.dice.happens(0.5) ? [{ coding: [{ code: "inpatient" }] }] : undefined;
  return [encounter, order(event, desk, { status, category, encounter: referenceTo(encounter) })];
}

/** The same substance as eye drops, which its name or its route says. @param {Event} event @param {Desk} desk */
function stoppedDrops(event, desk) {
  const drug = concept(event.item, desk.style);
  const form = desk.dice.pick([
    { medicationCodeableConcept: { ...drug, text: `${drug.text} eye drops` } },
    { dosageInstruction: [{ route: { coding: [{ system: "http://snomed.info/sct", code: "54485002" }] } }] },
  ]);
  return [order(event, desk, { status: "stopped", ...form })];
}

/** The organism is the name of an Observation without a value. @param {Event} event @param {Desk} desk */
function isolate(event, desk) {
  const member = observation(event, desk);
  const { valueCodeableConcept: _value, ...parent } = member;
  return [
    { ...parent, id: `${desk.id}-organism`, code: { text: event.item.organism }, hasMember: [referenceTo(member)] },
    member,
  ];
}

/** @type {Ehr["file"]} */
export const contexts = {
  listing(event, desk) {
    const listed = order(event, desk, { id: desk.id + LISTED });
    return [listed, summary(event, desk, [listed])];
  },
  replacement: (event, desk) => [
    summary(event, desk, [], { relatesTo: [{ code: "replaces", targetReference: referenceTo(desk.prior) }] }),
  ],
  withdrawal: (_, { prior }) => [{ ...prior, status: "entered-in-error" }],
  "ward-order": stay,
  "other-form": stoppedDrops,
  isolate,
};
