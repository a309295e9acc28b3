// athenahealth's R4 API at a practice's own base URL, after its published documentation and public reports of its answers.

import { createHash } from "node:crypto";
import { coded } from "./chart.js";
import { refusal } from "./http.js";
import { scopeOption, US_CORE_TYPES } from "./types.js";

const PRACTICE = 195900;
const TYPES = [...US_CORE_TYPES, "Medication", "MedicationDispense", "RelatedPerson"];
/** A search for these is answered with 401 although the token is valid. */
const UNAUTHORISED_TYPES = ["Coverage", "RelatedPerson"];
const NO_FILE = {
  extension: [{ url: "http://hl7.org/fhir/StructureDefinition/data-absent-reason", valueCode: "unknown" }],
};

/** @type {import("./server.js").Vendor} */
export const athena = {
  name: "athenahealth",
  path: `/${PRACTICE}/brand/1/csg/1/fhir/r4`,
  login: { path: "/oauth2/v1/token", method: "secret", allowsWildcards: false, requestsMax: 5 },
  options: (ehr) => ["--token-url", ehr.tokenUrl, ...scopeOption(TYPES)],
  types: TYPES,
  parameters: (type) => [
    "_lastUpdated",
    ...(type === "Patient" ? ["identifier"] : ["patient", "category", "intent", "status"]),
  ],
  id: (key, type) =>
    `a-${PRACTICE}.${type === "Patient" ? "E" : type.toLowerCase()}-${createHash("sha256").update(key).digest().readUInt32BE()}`,
  nextPage: (cursor) => ({ cursor }),
  forbidden: refusal(403, "forbidden", "The scope for this resource was not granted."),
  notJson: [406],

  refuseSearch(type, query) {
    if (UNAUTHORISED_TYPES.includes(type)) return refusal(401, "processing", "Invalid auth request type");
    if (type === "MedicationRequest" && !query.has("intent") && !query.has("_id"))
      return refusal(
        403,
        "forbidden",
        "One of the required parameter combinations [[patient,intent],[_id]] was not provided.",
      );
  },

  refuseRead: ({ resourceType, contentType }) =>
    resourceType === "Practitioner" || contentType === "image/png"
      ? refusal(404, "not-found", "A resource with that id does not exist.")
      : undefined,

  export: { types: TYPES.filter((it) => it !== "Binary") },

  chart: {
    carePlanCategory: coded("http://hl7.org/fhir/us/core/CodeSystem/careplan-category", "assess-plan"),
    add(chart) {
      chart.note("inline", { contentType: "text/plain", data: btoa(`Telephone note of patient ${chart.number}`) });
      chart.note("empty", { contentType: "application/octet-stream", _data: NO_FILE });
      chart.note("scanned", chart.attachment("scan", "image/png", "not served"));
    },
  },

  missing: {
    search: { must: ["Coverage", "Binary|DocumentReference"], may: ["Practitioner", "RelatedPerson"] },
    bulk: { must: ["Binary|DocumentReference"], may: ["Practitioner"] },
  },
};
