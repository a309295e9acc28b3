// Records of a patient who does not exist, as a hospital's system writes them.

export const YESTERDAY = new Date(Date.now() - 86_400_000).toISOString().slice(0, 10);

export const HOLDER = { family: "Müster-Frau", given: "Trial Renée", birthDate: "1964-08-12" };

export const VACCINATION = {
  resourceType: "Immunization",
  id: "7",
  status: "completed",
  vaccineCode: { coding: [{ system: "http://hl7.org/fhir/sid/cvx", code: "208", display: "COVID-19 vaccine, mRNA" }] },
  patient: { reference: "urn:uuid:1" },
  encounter: { reference: "Encounter/2" },
  occurrenceDateTime: "2026-11-02T09:30:00+02:00",
};

export const SWAB = {
  resourceType: "Observation",
  status: "final",
  code: { coding: [{ system: "http://loinc.org", code: "94500-6" }], text: "SARS-CoV-2 RNA" },
  valueCodeableConcept: { coding: [{ system: "http://snomed.info/sct", code: "260385009", display: "Negative" }] },
  effectiveDateTime: `${YESTERDAY}T09:30:00+02:00`,
};
