// FHIR resources as people read them: what it is, its value beside the usual range, and all of it for who wants to see.

import { codeName } from "./codes.js";
import { h } from "./dom.js";
import { faint, row, rows, tag } from "./parts.js";
import { list, object, text } from "./sdk.js";
import { day, t } from "./texts.js";

/** @import { Json } from "./sdk.js" */

const SOURCE_LETTERS_MAX = 200_000;
/** Of a resource that says nothing else, its name and value are the whole truth. */
const PLAIN_STATES = ["final", "active", "completed", "confirmed", "finished"];
/** What a line tells, or can do without. Whatever else there is, is named: it may turn the meaning round. */
const KNOWN =
  `resourceType id meta text identifier subject patient encounter category code vaccineCode medicationCodeableConcept
  status clinicalStatus verificationStatus valueQuantity valueCodeableConcept valueString valueInteger valueBoolean component
  referenceRange effectiveDateTime onsetDateTime occurrenceDateTime authoredOn issued lotNumber protocolApplied`.split(
    /\s+/,
  );

/** @param {Json} resource */
export function fhir(resource) {
  const source = JSON.stringify(resource, null, 2);
  const parts = current(resource).flatMap((it) => [
    it,
    ...list(it.component).map((part) => ({ status: it.status, ...part })),
  ]);
  return [
    rows(parts, resourceRow, t("It is empty.")),
    source.length > SOURCE_LETTERS_MAX
      ? faint(t("For all details, save it as a file."))
      : h("details", {}, h("summary", {}, t("All details, as programs read them")), h("pre", {}, source)),
  ];
}

/** A bundle's resources; of a history, the newest version of those that are not deleted. @param {Json} resource */
export function current(resource) {
  if (resource.resourceType !== "Bundle") return [resource];
  if (resource.type !== "history") return list(resource.entry).map((entry) => object(entry.resource));
  const named = (/** @type {Json} */ { resource, request }) =>
    resource ? `${object(resource).resourceType}/${object(resource).id}` : text(object(request).url);
  const newest = new Map(
    list(resource.entry)
      .map((entry) => /** @type {const} */ ([named(entry), entry]))
      .reverse(),
  );
  return [...newest.values()].flatMap((entry) => (entry.resource ? [object(entry.resource)] : []));
}

/** @param {Json} it */
export function resourceRow(it) {
  const name = nameOf(it);
  const value =
    quantity(it.valueQuantity) ||
    concept(it.valueCodeableConcept) ||
    text(it.valueString ?? it.valueInteger ?? it.valueBoolean);
  const [range, ...others] = list(it.referenceRange);
  const usual =
    range && !others.length && Object.keys(range).every((part) => ["low", "high", "text"].includes(part))
      ? usualRange(range)
      : "";
  const states = [
    text(it.status),
    ...[it.clinicalStatus, it.verificationStatus].map(
      (state) => text(list(object(state).coding)[0]?.code) || concept(state),
    ),
  ];
  const marks = states.filter((state) => state && !PLAIN_STATES.includes(state)).map((state) => tag(state, true));
  const rest = [
    ...Object.keys(it).filter((part) => !KNOWN.includes(part)),
    ...(range && !usual ? ["referenceRange"] : []),
  ];
  return row(
    [h("bdi", {}, name || text(it.resourceType)), value && [": ", h("strong", {}, h("bdi", {}, value))]],
    [
      name && text(it.resourceType),
      usual,
      dateOf(it),
      ...list(it.protocolApplied).map(doseOf),
      rest.length > 0 && t("more in the details: {parts}", { parts: rest.join(", ") }),
    ],
    marks,
    it.doNotPerform === true && tag(t("Must not be done"), true),
    usual && outside(object(it.valueQuantity), range),
  );
}

/** What it is, in a line. @param {Json} it */
export const nameOf = (it) => concept(it.code ?? it.vaccineCode ?? it.medicationCodeableConcept);

/** What is no day stands as it is. @param {Json} it */
export function dateOf(it) {
  const written = text(it.effectiveDateTime ?? it.onsetDateTime ?? it.occurrenceDateTime ?? it.authoredOn).slice(0, 10);
  return written.length === 10 && new Date(written).toJSON()?.startsWith(written) ? day(written) : written;
}

/** @param {Json} applied */
function doseOf(applied) {
  const dose = text(applied.doseNumberPositiveInt ?? applied.doseNumberString);
  const doses = text(applied.seriesDosesPositiveInt ?? applied.seriesDosesString);
  return dose && (doses ? t("dose {dose} of {doses}", { dose, doses }) : t("dose {dose}", { dose }));
}

/** @param {Json} range */
function usualRange(range) {
  const [low, high] = [quantity(range.low), quantity(range.high)];
  if (low && high) return t("usual: {low} to {high}", { low, high });
  return low ? t("usual: at least {low}", { low }) : high ? t("usual: up to {high}", { high }) : text(range.text);
}

/** Only numbers of one unit are compared. @param {Json} value @param {Json} range */
function outside(value, range) {
  const beyond = (/** @type {Json} */ end) =>
    typeof value.value === "number" &&
    typeof end.value === "number" &&
    !value.comparator &&
    (end.code ?? end.unit) === (value.code ?? value.unit)
      ? value.value - end.value
      : 0;
  if (beyond(object(range.high)) > 0) return tag(t("Above the usual range"), true);
  return beyond(object(range.low)) < 0 && tag(t("Below the usual range"), true);
}

/** @param {unknown} value */
function quantity(value) {
  const it = object(value);
  return it.value === undefined ? "" : `${text(it.comparator)}${text(it.value)} ${text(it.unit ?? it.code)}`.trim();
}

/** @param {unknown} value */
function concept(value) {
  const [it, coding] = [object(value), list(object(value).coding)[0]];
  return text(it.text ?? coding?.display) || codeName(text(coding?.system), text(coding?.code));
}
