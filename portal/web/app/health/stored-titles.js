// The synchronisation names a record after its FHIR resource type, in English. Stored titles stay as they are, so they are reworded here.

import { t } from "../texts.js";

const UNLINKED = " not linked to a visit";

/** By the type's name in the singular or the plural. @type {[RegExp, string][]} */
const TITLES = [
  [/^Observations?$/, t("Results and measurements")],
  [/^(Diagnostic reports?|Imaging stud(y|ies)|Specimens?)$/, t("Test reports")],
  [/^Medication( requests?| statements?| dispenses?| administrations?| knowledge)?$/, t("Medications")],
  [/^(Allergy intolerances?|Allergies)$/, t("Allergies")],
  [/^Conditions?$/, t("Conditions")],
  [/^Immunization(s| recommendations?| evaluations?)?$/, t("Immunisations")],
  [/^(Document references?|Document manifests?|Compositions?|Binary|Media)$/, t("Letters and documents")],
  [/^Procedures?$/, t("Procedures")],
  [/^Encounters?$/, t("Visit")],
  [/^Appointments?$/, t("Appointments")],
  [/^(Care plans?|Care teams?|Goals?|Service requests?)$/, t("Care plans and referrals")],
  [/^(Devices?|Device use statements?)$/, t("Implants and devices")],
  [/^Family member histor(y|ies)$/, t("Family history")],
  [/^Flags?$/, t("Warnings")],
  [/^(Patient|Related persons?|Coverage)$/, t("Personal details")],
  [/^(Practitioner( role)?|Organization|Location|Healthcare service|Endpoint)$/, t("Clinicians and places")],
];

/** Any other title is returned unchanged. @param {import("../sdk.js").Card} card */
export function shownTitle({ title, source }) {
  // The synchronisation always gives a source. A person's own title is not reworded.
  const isUnlinked = title.endsWith(UNLINKED);
  if (!isUnlinked && (!source || /\.\w+$/.test(source))) return title;
  const type = isUnlinked ? title.slice(0, -UNLINKED.length) : title;
  return TITLES.find(([names]) => names.test(type))?.[1] ?? (isUnlinked ? t("Other entries") : title);
}
