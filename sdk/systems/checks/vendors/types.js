/** The resource types that all three vendors serve. */
export const US_CORE_TYPES = [
  "AllergyIntolerance",
  "Binary",
  "CarePlan",
  "CareTeam",
  "Condition",
  "Coverage",
  "Device",
  "DiagnosticReport",
  "DocumentReference",
  "Encounter",
  "Goal",
  "Immunization",
  "Location",
  "MedicationRequest",
  "Observation",
  "Organization",
  "Patient",
  "Practitioner",
  "Procedure",
  "ServiceRequest",
];

/** The option that names each type's scope, for a server that refuses wildcards. @param {string[]} types */
export const scopeOption = (types) => ["--scope", types.map((it) => `system/${it}.read`).join(" ")];
