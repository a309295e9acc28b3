// The vaccinations, test results and recoveries in a health credential, as plain text.

import { nameAndCode } from "./codes.js";
import { exactText } from "./sdk/decimals.js";
import { list, object, text } from "./sdk.js";
import { day, t } from "./texts.js";
import { said } from "./words.js";

/** @import { Json } from "./sdk.js" */

/** Elements that are displayed, or that cannot change what an entry means. */
const UNDERSTOOD =
  `resourceType id meta text identifier subject patient performer location manufacturer encounter category
  issued code vaccineCode status clinicalStatus valueQuantity valueCodeableConcept valueString valueInteger interpretation
  effectiveDateTime onsetDateTime occurrenceDateTime occurrenceString lotNumber protocolApplied validFrom validUntil`.split(
    /\s+/,
  );
const USUAL_STATES = ["final", "active", "completed"];
const TYPES = { Immunization: t("Vaccination"), Observation: t("Test result"), Condition: t("Condition") };
const STATES = {
  resolved: t("Recovered"),
  amended: t("Corrected"),
  corrected: t("Corrected"),
  preliminary: t("Preliminary"),
  cancelled: t("Cancelled"),
  "entered-in-error": t("Entered in error"),
};
const RESULTS = { detected: t("positive"), "not detected": t("negative") };
const FLAGS = {
  N: t("Normal"),
  A: t("Abnormal"),
  H: t("High"),
  L: t("Low"),
  HH: t("Critically high"),
  LL: t("Critically low"),
  POS: t("positive"),
  NEG: t("negative"),
};

/**
 * `isComplete` is false if the resource contains more than this, which could change its meaning.
 * @param {Json} resource
 */
export function describeFact(resource) {
  const type = text(resource.resourceType);
  const isKnown = Object.hasOwn(TYPES, type);
  const { effectiveDateTime, onsetDateTime, occurrenceDateTime, occurrenceString } = resource;
  const states = [text(resource.status), firstCode(resource.clinicalStatus) || concept(resource.clinicalStatus)];
  return {
    kind: isKnown ? said(TYPES, type) : t("Other entry"),
    name: concept(resource.code ?? resource.vaccineCode),
    date:
      dayOrText(text(effectiveDateTime ?? onsetDateTime ?? occurrenceDateTime).slice(0, 10)) || text(occurrenceString),
    value: resultOf(resource),
    details: detailsOf(resource),
    states: states.filter((it) => it && !USUAL_STATES.includes(it)).map((it) => said(STATES, it)),
    isComplete: isKnown && Object.keys(resource).every((it) => UNDERSTOOD.includes(it)),
  };
}

/** A partial or impossible date is shown as it was written. @param {string} written */
export const dayOrText = (written) =>
  written.length === 10 && new Date(written).toJSON()?.startsWith(written) ? day(written) : written;

/** @param {Json} resource */
function resultOf({ valueQuantity, valueCodeableConcept, valueString, valueInteger }) {
  const { comparator, value, unit, code } = object(valueQuantity);
  if (value !== undefined)
    return `${text(comparator)}${exactText(valueQuantity, "value")} ${text(unit ?? code)}`.trim();
  return said(RESULTS, concept(valueCodeableConcept)) || text(valueString ?? valueInteger);
}

/** @param {Json} resource */
function detailsOf({ protocolApplied, interpretation, lotNumber, validFrom, validUntil }) {
  const [from, until] = [validFrom, validUntil].map((it) => dayOrText(text(it)));
  return [
    ...list(protocolApplied).map(doseOf),
    ...list(interpretation).map((it) =>
      Object.hasOwn(FLAGS, firstCode(it)) ? said(FLAGS, firstCode(it)) : concept(it),
    ),
    text(lotNumber) && t("Batch {number}", { number: text(lotNumber) }),
    (from || until) && t("Valid from {from} to {until}", { from, until }),
  ].filter(Boolean);
}

/** @param {Json} applied */
function doseOf(applied) {
  const dose = text(applied.doseNumberPositiveInt ?? applied.doseNumberString);
  const doses = text(applied.seriesDosesPositiveInt ?? applied.seriesDosesString);
  return dose && (doses ? t("Dose {dose} of {doses}", { dose, doses }) : t("Dose {dose}", { dose }));
}

/** @param {unknown} value */
const firstCode = (value) => text(list(object(value).coding)[0]?.code);

/** @param {unknown} value */
function concept(value) {
  const [coding] = list(object(value).coding);
  return text(object(value).text ?? coding?.display) || nameAndCode(text(coding?.system), text(coding?.code));
}
