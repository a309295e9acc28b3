// What a hospital's own system says about a referral, as plain data.

import { humanName } from "../../../../sdk/javascript/src/care/names.js";
import { at, texts, word } from "../../../../sdk/javascript/src/care/values.js";
import { resourceOf, targetOf } from "../sdk/care.js";
import { nameOf } from "./contacts.js";

/** @import { Entry, Fhir } from "../sdk/care.js" */

/** SNOMED CT's and LOINC's general codes for a referral or a consultation. */
const REFERRAL_CODES = ["3457005", "306206005", "103696004", "44383000", "11429006", "57133-1"];
const REFERRAL_WORDS = /\brefer(ral|red)?\b|\bconsult(ation)?\b|überweisung|konsil|verwijzing/i;

/** Orders for tests and procedures are ServiceRequests too. @param {Fhir} resource */
function isReferral(resource) {
  if (resource.resourceType !== "ServiceRequest") return resource.resourceType === "ReferralRequest";
  const found = (/** @type {string} */ path) =>
    ["category", "code"].flatMap((field) => texts(resource, `${field}.${path}`));
  return (
    found("coding.code").some((code) => REFERRAL_CODES.includes(code)) ||
    [...found("text"), ...found("coding.display")].some((text) => REFERRAL_WORDS.test(text))
  );
}

/** @param {Entry} entry */
export function referralTraits(entry) {
  const resource = resourceOf(entry);
  const fields = (/** @type {string[]} */ names) => names.flatMap((name) => at(resource, name));
  const partyName = (/** @type {Fhir} */ reference) => {
    const party = targetOf(entry, reference);
    const name = typeof party?.name === "string" ? party.name : party?.name && humanName(party);
    return name || word(reference?.display) || word(party?.practitioner?.display);
  };
  const destination = () => {
    const parties = fields(["performer", "recipient", "locationReference"]).map(partyName);
    return [...new Set([...fields(["performerType", "specialty"]).map(nameOf), ...parties])].filter(Boolean).join(", ");
  };
  const isStep = /^(Appointment|Encounter|Task)$/.test(entry.type);
  return {
    referral: isReferral(resource) ? { to: destination() } : undefined,
    /** The requests that a visit or a task carries out. */
    fulfils: isStep ? fields(["basedOn", "focus", "incomingReferral"]).map((it) => word(it?.reference)) : undefined,
    businessStatus: entry.type === "Task" ? nameOf(resource.businessStatus) : undefined,
  };
}
