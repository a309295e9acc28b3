// Epic's R4 API, after its published error codes and public reports of its answers.

import { createHash } from "node:crypto";
import { coded } from "./chart.js";
import { outcome } from "./http.js";
import { US_CORE_TYPES } from "./types.js";

const CARE_PLAN_CATEGORIES = ["38717003", "734163000", "736271009", "736353004", "738906000", "736378000"];
/** The client's registration covers none of these. */
const [UNLICENSED_CATEGORY, UNLICENSED_TYPES] = ["social-history", ["CareTeam", "Practitioner"]];
const LABORATORY_VISIT = { type: [{ text: "Lab requisition" }] };
const FORBIDDEN = [403, "", { "www-authenticate": 'Bearer error="insufficient_scope"' }];

const issue = (severity, code, number, text, diagnostics) => ({
  severity,
  code,
  details: { coding: [{ system: "urn:oid:1.2.840.114350.1.13.0.1.7.2.657369", code: number, display: text }], text },
  diagnostics,
});
const fatal = (...details) => [400, outcome(issue("fatal", ...details))];
const suppressed = (what) =>
  issue(
    "warning",
    "suppressed",
    "59204",
    "The client is not authorized for a sub-resource.",
    `Client not authorized for ${what}.`,
  );

/** @type {import("./server.js").Vendor} */
export const epic = {
  name: "Epic",
  path: "/interconnect/api/FHIR/R4",
  login: { path: "/interconnect/oauth2/token", method: "jwt", allowsWildcards: true },
  types: [...US_CORE_TYPES, "Medication"],
  parameters: (type) => (type === "Patient" ? ["identifier"] : ["patient", "category", "code", "status"]),
  id: (key) =>
    `e${createHash("sha512")
      .update(key)
      .digest("base64url")
      .replaceAll("_", ".")
      .slice(0, 64 + (key.length % 3) * 11)}3`,
  nextPage: (sessionID) => ({ sessionID }),
  forbidden: FORBIDDEN,
  notJson: [200, '<Bundle xmlns="http://hl7.org/fhir"/>', { "content-type": "application/fhir+xml" }],
  interrupt: (ehr) => ehr.login.revokeTokens(),

  refuseSearch(type, query) {
    const categories = (query.get("category")?.split(",") ?? []).map((it) => it.split("|").at(-1));
    if (UNLICENSED_TYPES.includes(type)) return FORBIDDEN;
    if (query.has("_id")) return undefined;
    if (type === "Observation" && categories.length === 0 && !query.has("code"))
      return fatal("required", "59108", "A required element is missing.", "Must have either code or category.");
    if (type === "Observation" && categories.includes(UNLICENSED_CATEGORY))
      return fatal("business-rule", "59022", "The client is not authorized for this sub-resource.");
    if (type === "CarePlan" && !categories.some((it) => CARE_PLAN_CATEGORIES.includes(it)))
      return fatal("business-rule", "59159", "This resource requires a category for searching.");
  },

  refuseRead: ({ resourceType, category }) =>
    UNLICENSED_TYPES.includes(resourceType) || category?.[0].coding?.[0].code === UNLICENSED_CATEGORY
      ? FORBIDDEN
      : undefined,

  isSearchable: (resource) => resource.type !== LABORATORY_VISIT.type,

  issues: (type, matches, unknown) => [
    ...unknown.map((it) =>
      issue(
        "information",
        "invalid",
        "59100",
        "Content invalid against the specification.",
        `Unknown parameter ${it} was ignored.`,
      ),
    ),
    ...(type === "Procedure" ? [suppressed("Procedure - Outside Record")] : []),
    ...(matches.length === 0 ? [issue("warning", "processing", "4101", "Resource request returns no results.")] : []),
  ],

  export: {
    types: [...US_CORE_TYPES.filter((it) => it !== "Binary"), "Medication"],
    outcomes: (ehr) => [
      outcome(issue("information", "informational", "4101", "Resource request returns no results.")),
      ...[...ehr.withdrawn].map((it) => outcome(issue("error", "forbidden", "4118", `Not authorized for ${it}.`))),
    ],
  },

  chart: {
    carePlanCategory: coded("http://snomed.info/sct", CARE_PLAN_CATEGORIES[0], "Longitudinal"),
    add(chart) {
      chart.visit("requisition", "2024-01-10T08:00:00-05:00", LABORATORY_VISIT);
      chart.observation("inr", ["laboratory", "6301-6", "INR"], [2.4, "{INR}"], "2024-01-10", "requisition");
      chart.observation("smoking", [UNLICENSED_CATEGORY, "8663-7", "Packs a day"], [1, "{packs}/d"], "2024-03-05");
      chart.about("CareTeam", "team", { status: "active" });
    },
  },

  missing: {
    search: { must: ["Observation", "Procedure", "CareTeam"], may: ["Practitioner"] },
    bulk: { must: [], may: ["Practitioner"] },
  },
};
