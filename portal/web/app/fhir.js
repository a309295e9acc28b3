// FHIR resources as people read them: what it is, its value beside the usual range, and all of it for who wants to see.

import { h } from "./dom.js";
import { row, rows, tag } from "./parts.js";
import { day, t } from "./texts.js";

/** @typedef {{ [name: string]: unknown }} Json nothing is taken for granted of it */

const SOURCE_LETTERS_MAX = 200_000;
const VOID = ["entered-in-error", "cancelled", "refuted", "not-done"];

/** @param {Json} resource */
export function fhir(resource) {
  const resources =
    resource.resourceType === "Bundle" ? list(resource.entry).map((entry) => object(entry.resource)) : [resource];
  const source = JSON.stringify(resource, null, 2);
  const parts = resources.flatMap((it) => [it, ...list(it.component).map((part) => ({ status: it.status, ...part }))]);
  return [
    rows(parts, shown, t("It is empty.")),
    source.length < SOURCE_LETTERS_MAX &&
      h("details", {}, h("summary", {}, t("All details, as programs read them")), h("pre", {}, source)),
  ];
}

/** @param {Json} it */
function shown(it) {
  const name =
    concept(it.code ?? it.vaccineCode ?? it.medicationCodeableConcept ?? list(it.type)[0]) || text(it.resourceType);
  const value =
    quantity(it.valueQuantity) ||
    concept(it.valueCodeableConcept) ||
    text(it.valueString ?? it.valueInteger ?? it.valueBoolean);
  const [range, ...others] = list(it.referenceRange);
  const when = /^\d{4}-\d\d-\d\d/.exec(
    text(it.effectiveDateTime ?? it.onsetDateTime ?? it.occurrenceDateTime ?? it.authoredOn),
  )?.[0];
  const states = [text(it.status), text(list(object(it.verificationStatus).coding)[0]?.code)];
  const marks = states.filter((state) => VOID.includes(state)).map(() => tag(t("Does not hold"), true));
  const usual = range && !others.length ? usualRange(range) : "";
  return row(
    [h("bdi", {}, name), value && [": ", h("strong", {}, h("bdi", {}, value))]],
    [usual, when && day(when)],
    marks,
    usual && outside(object(it.valueQuantity), range),
  );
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
  return text(it.text ?? coding?.display ?? coding?.code);
}

/** @param {unknown} value */
export const text = (value) => (["string", "number", "boolean"].includes(typeof value) ? `${value}` : "");

/** @param {unknown} value @returns {Json} */
export const object = (value) => (value && typeof value === "object" ? /** @type {Json} */ (value) : {});

/** @param {unknown} value */
export const list = (value) => (Array.isArray(value) ? value.map(object) : []);
