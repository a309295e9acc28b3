// Small FHIR resources for the stories. All of them are made up.

const coded = (code, system) => ({ coding: [{ system, code }] });

export const daysAhead = (days) => new Date(Date.now() + days * 86_400_000).toISOString().slice(0, 10);

export const registration = (text, birthDate, value) => ({
  resourceType: "Patient",
  name: [{ text }],
  birthDate,
  identifier: [
    {
      type: coded("MR", "http://terminology.hl7.org/CodeSystem/v2-0203"),
      system: "https://hospital.example/mrn",
      value,
    },
  ],
});

export const prescription = (text, dose, status = "active") => ({
  resourceType: "MedicationRequest",
  status,
  intent: "order",
  authoredOn: "2026-01-12",
  requester: { display: "Dr Example" },
  medicationCodeableConcept: { text },
  dosageInstruction: [{ text: dose }],
});

export const condition = (text) => ({ resourceType: "Condition", clinicalStatus: coded("active"), code: { text } });

export const allergy = (text, reaction) => ({
  ...condition(text),
  resourceType: "AllergyIntolerance",
  reaction: [{ manifestation: [{ text: reaction }] }],
});

export const result = (text, effectiveDateTime, value, flag, unit = "mmol/L") => ({
  resourceType: "Observation",
  status: "final",
  code: { text },
  effectiveDateTime,
  valueQuantity: { value, unit },
  interpretation: flag && [coded(flag, "http://terminology.hl7.org/CodeSystem/v3-ObservationInterpretation")],
  referenceRange: [{ low: { value: 3.5, unit }, high: { value: 5.1, unit } }],
});

export const note = (date, content, contentType = "text/plain") => ({
  resourceType: "DocumentReference",
  status: "current",
  type: { text: "Progress note" },
  date: `${date}T10:00:00Z`,
  content: [{ attachment: { contentType, data: Buffer.from(content).toString("base64") } }],
});

export const PDF = `%PDF-1.4
1 0 obj <</Type/Catalog/Pages 2 0 R>> endobj
2 0 obj <</Type/Pages/Kids[3 0 R]/Count 1>> endobj
3 0 obj <</Type/Page/Parent 2 0 R/MediaBox[0 0 300 120]/Contents 4 0 R
/Resources <</Font <</F <</Type/Font/Subtype/Type1/BaseFont/Helvetica>> >> >> >> endobj
4 0 obj <</Length 45>> stream
BT /F 18 Tf 20 60 Td (Discharge letter) Tj ET
endstream endobj
trailer <</Root 1 0 R>>
%%EOF`;
