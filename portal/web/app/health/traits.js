// What the pages need from an entry's FHIR resource, as plain data.

import { isNonDrug, substanceKey } from "../../../../sdk/javascript/src/care/drugs.js";
import { PROPOSALS } from "../../../../sdk/javascript/src/care/tables.js";
import { items, texts, word } from "../../../../sdk/javascript/src/care/values.js";
import { narrativeLayout, sectionsOf } from "../letters/read.js";
import { encounterOf, isDenial, isProhibition, resourceOf, targetOf } from "../sdk/care.js";
import { bookingOf, nameOf } from "./contacts.js";
import { shortDoses } from "./doses.js";
import { dangerOf } from "./home-readings.js";
import { isOnlyCode, plainUnits } from "./plain.js";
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
const RELEASE_OF_INFORMATION = "64292-6";
const CARE_CONSENTS = ["treatment", "dnr", "hcd", "polst"];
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

/** A home medicine that a hospital has noted as an order, which some systems give the intent of a proposal. @param {Fhir} resource */
const isReportedByPatient = ({ resourceType, reportedBoolean, reportedReference, requester }) =>
  resourceType === "MedicationRequest" &&
  (reportedBoolean === true || Boolean(reportedReference)) &&
  (requester?.type === "Patient" || /(^|\/)Patient\//.test(word(requester?.reference)));

/** Whether it is a consent to the release of information, and says nothing about treatment. @param {Fhir} resource */
function isAboutData(resource) {
  const codes = [...texts(resource, "scope.coding.code"), ...texts(resource, "category.coding.code")];
  const isAboutCare = codes.some((code) => CARE_CONSENTS.includes(code)) || resource.provision?.code;
  return resource.resourceType === "Consent" && codes.includes(RELEASE_OF_INFORMATION) && !isAboutCare;
}

/** Whether its provision only lists the purposes for which it may be used. @param {Fhir} resource */
const onlyPermitsUse = ({ provision }) =>
  provision?.type === "permit" && Object.keys(provision).sort().join() === "purpose,type";

/** The strength of a product that is named only by its one ingredient. @param {Entry} entry @param {Fhir} resource @param {Words} words */
function strengthOf(entry, { medicationReference }, words) {
  if (!medicationReference || /\d/.test(entry.name)) return undefined;
  const [ingredient, ...others] = items(targetOf(entry, medicationReference)?.ingredient);
  const { numerator, denominator } = ingredient?.strength ?? {};
  if (others.length > 0 || !numerator?.value || !(numerator.unit ?? numerator.code)) return undefined;
  if (substanceKey(nameOf(ingredient.itemCodeableConcept)) !== substanceKey(entry.name)) return undefined;
  const amount = words.value(numerator);
  if (/\p{L}/u.test(word(denominator?.unit) || word(denominator?.code)))
    return plainUnits(`${amount}/${words.value({ value: 1, ...denominator }).replace(/^1 /, "")}`);
  return (denominator?.value ?? 1) === 1 ? plainUnits(amount) : undefined;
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
    isProposal: PROPOSALS.includes(resource.intent) && !isReportedByPatient(resource),
    isReportedByPatient: isReportedByPatient(resource),
    /** It names nothing that the patient has. */
    isDenial: entry.type !== "Observation" && (isDenial(entry) || isPlaceholder(entry)),
    isPlaceholder: isPlaceholder(entry),
    isToNonDrug: entry.type === "AllergyIntolerance" && isNonDrug(entry.name),
    isProhibition: isProhibition(entry),
    isAnswer: isAnswer(entry, resource),
    isAboutData: isAboutData(resource),
    onlyPermitsUse: onlyPermitsUse(resource),
    strength: strengthOf(entry, resource, words),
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
