// What the pages need from an entry's FHIR resource, as plain data.

import { isNonDrug } from "../../../../sdk/javascript/src/care/drugs.js";
import { PROPOSALS } from "../../../../sdk/javascript/src/care/tables.js";
import { at, items, texts, word } from "../../../../sdk/javascript/src/care/values.js";
import { narrativeLayout, sectionsOf } from "../letters/read.js";
import { encounterOf, isDenial, isProhibition, resourceOf } from "../sdk/care.js";
import { t } from "../texts.js";
import { said } from "../words.js";
import { bookingOf, nameOf } from "./contacts.js";

/** @import { Entry, Fhir } from "../sdk/care.js" */

const SEVERITIES = { mild: t("mild"), moderate: t("moderate"), severe: t("severe") };

/** @param {Entry} entry */
export function traitsOf(entry) {
  const resource = resourceOf(entry);
  return {
    /** The status as FHIR codes it, in any language. */
    statusCode: `${resource.status ?? resource.clinicalStatus?.coding?.[0]?.code ?? word(resource.clinicalStatus)}`,
    isConfirmed: /"confirmed"/.test(JSON.stringify(resource.verificationStatus ?? "")),
    isHighRisk: resource.criticality === "high",
    isUrgent: ["urgent", "asap", "stat"].includes(resource.priority),
    isProposal: PROPOSALS.includes(resource.intent),
    isDenial: entry.type !== "Observation" && isDenial(entry),
    isToNonDrug: entry.type === "AllergyIntolerance" && isNonDrug(entry.name),
    isProhibition: isProhibition(entry),
    isAnswer: texts(resource, "category.coding.code").some((it) => /^(social-history|survey|sdoh)$/.test(it)),
    sections: entry.type === "Composition" ? sectionsOf(resource) : undefined,
    narrative: entry.details?.some((it) => it.key === "text") ? narrativeLayout(resource.text) : undefined,
    shortReactions: entry.reactions && shortReactions(resource),
    booking: bookingOf(entry),
    visit: encounterOf(entry),
    isVisitDiagnosis:
      entry.type === "Condition" && texts(resource, "category.coding.code").includes("encounter-diagnosis"),
    /** @type {unknown} */
    validUntil: resource.dispenseRequest?.validityPeriod?.end,
  };
}

/** `Hives (severe)`. Nothing if a part has only a code, or a modifier. @param {Fhir} allergy */
function shortReactions(allergy) {
  const reactions = items(allergy.reaction);
  const isPlain = (/** @type {Fhir} */ it) =>
    typeof it === "object" &&
    !it?.modifierExtension &&
    at(it, "manifestation").every((sign) => !sign?.coding || nameOf(sign));
  if (!reactions.every(isPlain)) return undefined;
  const substances = new Set(reactions.map((it) => nameOf(it?.substance)));
  const parts = reactions.map((it) => {
    const signs = [...at(it, "manifestation").map(nameOf), word(it?.description), ...texts(it, "note.text")];
    const distinct = new Map(signs.filter(Boolean).map((sign) => [sign.toLowerCase(), sign]));
    const about = [said(SEVERITIES, word(it?.severity)), substances.size > 1 && nameOf(it?.substance)].filter(Boolean);
    return [[...distinct.values()].join(", "), about.join(", ")];
  });
  const described = parts.filter(([what]) => what).map(([what, how]) => (how ? `${what} (${how})` : what));
  // Converters send an allergy's severity as a reaction of its own.
  const severity = parts.flatMap(([what, how]) => (!what && how) || []).join(", ");
  if (!described.length) return [t("not described") + (severity && ` (${severity})`)];
  return severity ? [...described, t("also recorded as {severity}", { severity })] : described;
}
