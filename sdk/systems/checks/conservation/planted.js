// A chart, and a copy of it with five planted losses. Syncing the copy and judging by the original must find exactly those.

import { factsOf } from "./facts.js";

const subject = { reference: "Patient/planted" };
const allergy = (id, text, more) => ({
  resourceType: "AllergyIntolerance",
  id,
  patient: subject,
  code: { text },
  ...more,
});
const problem = (id, text) => ({ resourceType: "Condition", id, subject, code: { text } });
const order = (id, text, value) => ({
  resourceType: "MedicationRequest",
  id,
  subject,
  status: "active",
  intent: "order",
  medicationCodeableConcept: { text },
  dosageInstruction: [{ doseAndRate: [{ doseQuantity: { value, unit: "mg" } }] }],
});
const result = (id, text, effectiveDateTime, value) => ({
  resourceType: "Observation",
  id,
  subject,
  status: "final",
  code: { text },
  effectiveDateTime,
  valueQuantity: { value, unit: "mmol/L" },
});

const KEPT = [
  { resourceType: "Patient", id: "planted" },
  allergy("kept", "Peanut", { reaction: [{ manifestation: [{ text: "Hives" }] }] }),
  problem("kept", "Viral pneumonia"),
  order("kept", "Ramipril", 5),
  result("kept", "Sodium", "2024-02-01", 140),
  result("earlier", "Potassium", "2024-01-01", 4.1),
];
const LOST = [
  allergy("whole", "Latex"),
  allergy("reaction", "Penicillin", { reaction: [{ manifestation: [{ text: "Hives" }] }] }),
  problem("whole", "Pneumonia"),
  order("dose", "Warfarin", 5),
  result("latest", "Potassium", "2024-02-01", 6.9),
];

export const planted = {
  id: "planted",
  facts: factsOf([...KEPT, ...LOST], () => undefined),
  damaged: [...KEPT, allergy("reaction", "Penicillin"), order("dose", "Warfarin", 25)],
  losses: LOST.map((it) => `${it.resourceType}/${it.id}`).sort(),
};
