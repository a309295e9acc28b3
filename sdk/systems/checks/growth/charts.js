// Synthetic charts of any size. Every list grows with the chart, and no two entries are equal, so that none are merged.

/** @typedef {{ resourceType: string, id: string }} Resource */

const SERVER = "https://ehr.example.org/fhir";
const PER_VISIT = 10;
/** Tests are repeated over the years; diagnoses, drugs and allergies are all different. */
const TESTS = 40;
const HOUR_MS = 3_600_000;

/** @param {string} system @param {string} code @param {string} display */
const concept = (system, code, display) => ({ coding: [{ system, code, display }] });
/** @param {string} kind */
const active = (kind) => concept(`http://terminology.hl7.org/CodeSystem/${kind}-clinical`, "active", "Active");

/** The ten resources of one visit. @param {number} visit @returns {Resource[]} */
function resourcesOf(visit) {
  const at = new Date(Date.now() - (visit + 1) * 12 * HOUR_MS).toISOString();
  const subject = { reference: "Patient/p" };
  const encounter = { reference: `Encounter/r${visit}-0` };
  const snomed = (/** @type {string} */ name, /** @type {number} */ base) =>
    concept("http://snomed.info/sct", `${base + visit}`, `${name} ${visit}`);
  const test = (/** @type {number} */ number) =>
    concept("http://loinc.org", `${1000 + (number % TESTS)}-0`, `Test ${number % TESTS}`);
  const result = (/** @type {number} */ number) => ({
    resourceType: "Observation",
    status: "final",
    code: test(4 * visit + number),
    subject,
    encounter,
    effectiveDateTime: at,
    valueQuantity: { value: visit + number, unit: "mg/dL" },
  });
  const order = { status: "active", intent: "order", subject, encounter, authoredOn: at };
  const medicationCodeableConcept = concept(
    "http://www.nlm.nih.gov/research/umls/rxnorm",
    `${9_000_000 + visit}`,
    `Drug ${visit}`,
  );
  const ambulatory = { system: "http://terminology.hl7.org/CodeSystem/v3-ActCode", code: "AMB" };
  return [
    { resourceType: "Encounter", status: "finished", class: ambulatory, subject, period: { start: at } },
    ...[0, 1, 2, 3].map(result),
    { resourceType: "ServiceRequest", ...order, code: test(visit) },
    {
      resourceType: "MedicationRequest",
      ...order,
      medicationCodeableConcept,
      dosageInstruction: [{ text: `${visit + 1} mg daily` }],
    },
    {
      resourceType: "Condition",
      clinicalStatus: active("condition"),
      code: snomed("Diagnosis", 1e6),
      subject,
      encounter,
    },
    {
      resourceType: "Procedure",
      status: "completed",
      code: snomed("Procedure", 2e6),
      subject,
      encounter,
      performedDateTime: at,
    },
    {
      resourceType: "AllergyIntolerance",
      clinicalStatus: active("allergyintolerance"),
      code: snomed("Substance", 3e6),
      patient: subject,
    },
  ].map((resource, number) => ({ id: `r${visit}-${number}`, ...resource }));
}

/** The records of a chart, and how many results it has. @param {number} size resources in all @param {number} perRecord */
export function chartOf(size, perRecord) {
  const resources = Array.from({ length: size / PER_VISIT }, (_, visit) => resourcesOf(visit)).flat();
  const entries = resources.map((resource) => ({
    fullUrl: `${SERVER}/${resource.resourceType}/${resource.id}`,
    resource,
  }));
  const bundles = [];
  for (let at = 0; at < size; at += perRecord)
    bundles.push({ resourceType: "Bundle", type: "collection", entry: entries.slice(at, at + perRecord) });
  return { bundles, results: resources.filter((it) => it.resourceType === "Observation").length };
}
