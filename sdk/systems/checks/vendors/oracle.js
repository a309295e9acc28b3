// The R4 API of Oracle Health's Millennium platform, after its published documentation.

import { createHash } from "node:crypto";
import { coded } from "./chart.js";
import { refusal } from "./http.js";
import { scopeOption, US_CORE_TYPES } from "./types.js";

const TENANT = "5f1c0a52-7d43-4b7e-9c11-0e6a2f9d3b80";
const ABSENT = {
  extension: [{ url: "http://hl7.org/fhir/StructureDefinition/data-absent-reason", valueCode: "unknown" }],
};
const PARAMETERS = {
  AllergyIntolerance: ["_lastUpdated"],
  CarePlan: ["category"],
  Condition: ["category", "_lastUpdated"],
  DiagnosticReport: ["category", "code", "_lastUpdated"],
  DocumentReference: ["category", "_lastUpdated"],
  Encounter: ["status", "_lastUpdated"],
  Immunization: ["_lastUpdated"],
  MedicationRequest: ["status", "intent", "_lastUpdated"],
  Observation: ["category", "code", "_lastUpdated"],
};

/** @type {import("./server.js").Vendor} */
export const oracle = {
  name: "Oracle",
  path: `/r4/${TENANT}`,
  login: {
    path: `/tenants/${TENANT}/protocols/oauth2/profiles/smart-v1/token`,
    method: "secret",
    allowsWildcards: false,
  },
  options: () => scopeOption(US_CORE_TYPES),
  types: US_CORE_TYPES,
  parameters: (type) => (type === "Patient" ? ["identifier"] : ["patient", ...(PARAMETERS[type] ?? [])]),
  id: (key, type) => `${type === "Binary" ? "XR-" : ""}${createHash("sha256").update(key).digest().readUInt32BE()}`,
  nextPage: (token) => ({ "-pageContext": token, "-pageDirection": "NEXT" }),
  forbidden: refusal(403, "forbidden", "The token lacks the scope for this resource."),
  notJson: [406],
  interrupt: () => [429, "", { "retry-after": "1" }],

  refuseSearch(type, query, unknown) {
    if (unknown.length > 0) return refusal(400, "invalid", `${unknown[0]}: unsupported search parameter`);
    if (type === "CarePlan" && !query.has("_id") && !/^(.*\|)?assess-plan$/.test(query.get("category")))
      return refusal(400, "invalid", "category: must be assess-plan when searching by patient");
  },

  export: {
    types: US_CORE_TYPES.filter((it) => !["Binary", "Coverage", "ServiceRequest"].includes(it)),
    redirects: true,
  },

  chart: {
    carePlanCategory: coded("http://hl7.org/fhir/us/core/CodeSystem/careplan-category", "assess-plan"),
    hasAbsoluteUrls: true,
    keepsDeletedAllergies: true,
    add(chart) {
      // This API has no Medication resources: an order names its drug.
      const medicationCodeableConcept = { text: "Warfarin" };
      chart.change("warfarin", { medicationReference: undefined, medicationCodeableConcept });
      chart.remove("drug");
      const clinicalStatus = { coding: [ABSENT], text: "Active" };
      chart.about("AllergyIntolerance", "contrast", {
        clinicalStatus,
        code: { coding: [ABSENT], text: "Iodinated contrast" },
      });
    },
  },

  missing: { search: { must: [], may: [] }, bulk: { must: [], may: [] } },
};
