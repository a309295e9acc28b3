// Which part of the chart a resource belongs to.

import { isOfRelatives } from "./subject.js";
import { DIRECTIVE_CODES, NOT_CLINICAL } from "./tables.js";
import { at, texts, word } from "./values.js";

/** @import { Fhir } from "./types.js" */

export const TOPICS = {
  Allergy: ["AllergyIntolerance"],
  Problem: ["Condition"],
  Medication: [],
  Result: ["Observation", "DiagnosticReport"],
  VitalSign: [],
  Immunization: ["Immunization"],
  Procedure: ["Procedure"],
  Device: ["Device", "DeviceUseStatement"],
  Directive: [],
  Flag: ["Flag"],
  Encounter: ["Encounter"],
  Note: ["DocumentReference", "Composition", "Media", "ClinicalImpression"],
  Other: [],
  OtherPerson: [],
};
/** @typedef {keyof typeof TOPICS} Topic */
const BY_TYPE = new Map(
  Object.entries(TOPICS).flatMap(([topic, types]) => types.map((it) => [it, /** @type {Topic} */ (topic)])),
);
const LEFT_OUT = new Set(["", ...NOT_CLINICAL.split(" ")]);
const DIRECTIVE_PATHS = ["scope", "category", "type", "code"].map((it) => `${it}.coding`);

/** A hospital's own code `adr` may as well mean an adverse drug reaction. @param {Fhir} resource */
const isDirective = (resource) =>
  DIRECTIVE_PATHS.flatMap((it) => at(resource, it)).some(
    (it) =>
      DIRECTIVE_CODES.includes(it?.code) &&
      (/\d/.test(it.code) || resource.resourceType === "Consent" || word(it.system).includes("hl7.org")),
  );

/** Nothing if the resource is not an entry of a chart. @param {Fhir} resource @returns {Topic | undefined} */
export function topicOf(resource) {
  const type = word(resource?.resourceType);
  if (LEFT_OUT.has(type)) return undefined;
  if (type.startsWith("Medication")) return "Medication";
  const mayBeDirective = ["Consent", "DocumentReference", "Observation", "ServiceRequest"].includes(type);
  if (mayBeDirective && isDirective(resource)) return "Directive";
  if (type === "Condition" && isOfRelatives(resource)) return "OtherPerson";
  if (type === "Observation" && texts(resource, "category.coding.code").includes("vital-signs")) return "VitalSign";
  return type === "ServiceRequest" && resource.doNotPerform === true ? "Flag" : (BY_TYPE.get(type) ?? "Other");
}
