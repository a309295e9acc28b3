// What the pages need from an entry's FHIR resource, as plain data.

import { isNonDrug } from "../../../../sdk/javascript/src/care/drugs.js";
import { PROPOSALS } from "../../../../sdk/javascript/src/care/tables.js";
import { texts, word } from "../../../../sdk/javascript/src/care/values.js";
import { narrativeLayout, sectionsOf } from "../letters/read.js";
import { encounterOf, isDenial, isProhibition, resourceOf } from "../sdk/care.js";
import { bookingOf } from "./contacts.js";
import { shortDoses } from "./doses.js";
import { dangerOf } from "./home-readings.js";
import { isOnlyCode } from "./plain.js";
import { rangeLines } from "./ranges.js";
import { referralTraits } from "./referral-traits.js";
import { ageTraits } from "./run-out.js";
import { shortDetails, shortReactions, shortValue } from "./shortened.js";
import { visitTraits } from "./visit-traits.js";

/** @import { Entry, Fhir } from "../sdk/care.js" */
/** @import { Words } from "./doses.js" */

/** The IPS codes for a section without information, and SNOMED CT's "No information available" and "Patient not asked". */
const NO_INFORMATION = /^(no-[a-z]+-info|1287211007|1631000175102)$/;
const SAYS_NO_INFORMATION =
  /^(not on file|(patient )?not asked|unable to (assess|obtain)|no information( available| about \p{L}+)?|keine (angaben?|informationen?))$/iu;
/** Many sources give these no category. */
const ABOUT_LIFE = /\b(smok(ing|er)|tobacco|occupation|employment|drinks per|marital|raucher\w*)\b/i;

/** Whether the entry only says that its source knows nothing. @param {Entry} entry */
const isPlaceholder = ({ type, name, codes = [], reactions, dose }) =>
  type !== "Observation" &&
  !reactions &&
  !dose &&
  (codes.length > 0 ? codes.every(({ code }) => NO_INFORMATION.test(code)) : SAYS_NO_INFORMATION.test(name));

/** Whether somebody was asked, and nothing was measured. @param {Entry} entry @param {Fhir} resource */
function isAnswer({ type, name }, resource) {
  const categories = texts(resource, "category.coding.code");
  if (categories.some((code) => /^(social-history|survey|sdoh)$/.test(code))) return true;
  return type === "Observation" && !categories.includes("laboratory") && ABOUT_LIFE.test(name);
}

/** @param {Entry} entry @param {Words} words */
export function traitsOf(entry, words) {
  const resource = resourceOf(entry);
  const isFromHome = entry.type === "Observation" && entry.sources.every((source) => source.role !== "practitioner");
  return {
    /** The status as FHIR codes it, in any language. */
    statusCode: `${resource.status ?? resource.clinicalStatus?.coding?.[0]?.code ?? word(resource.clinicalStatus)}`,
    isConfirmed: /"confirmed"/.test(JSON.stringify(resource.verificationStatus ?? "")),
    isHighRisk: resource.criticality === "high",
    isUrgent: ["urgent", "asap", "stat"].includes(resource.priority),
    isProposal: PROPOSALS.includes(resource.intent),
    /** It names nothing that the patient has. */
    isDenial: entry.type !== "Observation" && (isDenial(entry) || isPlaceholder(entry)),
    isPlaceholder: isPlaceholder(entry),
    isToNonDrug: entry.type === "AllergyIntolerance" && isNonDrug(entry.name),
    isProhibition: isProhibition(entry),
    isAnswer: isAnswer(entry, resource),
    sections: entry.type === "Composition" ? sectionsOf(resource) : undefined,
    narrative: entry.details?.some((it) => it.key === "text") ? narrativeLayout(resource.text) : undefined,
    shortReactions: entry.reactions && shortReactions(resource, words),
    shortDetails: shortDetails(entry, resource, words),
    hasOnlyCode: hasOnlyCode(entry),
    danger: isFromHome ? dangerOf(resource) : undefined,
    ...measurementTraits(resource, words),
    ...visitTraits(entry),
    ...referralTraits(entry),
    ...doseTraits(entry, resource, words),
    ...ageTraits(entry, resource, Date.now()),
    booking: bookingOf(entry),
    visit: encounterOf(entry),
    isVisitDiagnosis:
      entry.type === "Condition" && texts(resource, "category.coding.code").includes("encounter-diagnosis"),
    /** @type {unknown} */
    validUntil: resource.dispenseRequest?.validityPeriod?.end,
  };
}

/** A text such as "Code 3" is a name, so the entry must have such a code. @param {Pick<Entry, "name" | "codes">} part */
export const hasOnlyCode = ({ name, codes = [] }) =>
  isOnlyCode(name) && codes.some(({ code }) => name.includes(` ${code}`));

/** The short wordings of a result or of one of its components. @param {Fhir} part @param {Words} words */
export const measurementTraits = (part, words) => ({
  rangeLines: part?.referenceRange ? rangeLines(part, words) : undefined,
  shortValue: shortValue(part, words),
});

/** @param {Entry} entry @param {Fhir} resource @param {Words} words */
function doseTraits(entry, resource, words) {
  const doses = entry.dose && shortDoses(resource, entry.name, words);
  return {
    shortDose: doses?.map((dose) => dose.text),
    /** For each step, what the coded fields say against its instruction. */
    differingDoses: doses?.map((dose) => dose.differing),
  };
}
