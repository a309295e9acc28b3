// The facts that a reader must find, computed from a patient's source resources alone.

import { anyOf, concept, quantity } from "./signs.js";

/**
 * @typedef {"allergy" | "medication" | "problem" | "result"} Kind
 * @typedef {import("./signs.js").Sign} Sign
 * @typedef {object} Fact
 * @property {Kind} kind
 * @property {string} type The FHIR resource type.
 * @property {string} label Names the fact in a report.
 * @property {[string, Sign][]} parts One entry must show all of these.
 * @property {Sign} [unless] That entry must not show this.
 * @property {"agreed" | "disputed"} [past] Marks a medication that has ended. A summary may just count it, unless
 *   another hospital disputes that it has ended.
 * @typedef {(reference: string) => any} Resolve
 */

const LOINC = "http://loinc.org";
const MEDICATIONS = ["MedicationRequest", "MedicationStatement", "MedicationAdministration", "MedicationDispense"];

const list = (value) => [value ?? []].flat();
const named = (name, ...signs) => signs.map((sign) => [name, sign]);
const either = (...signs) => (signs.some(Boolean) ? signs.filter(Boolean).flat() : undefined);

/** @param {any[]} resources @param {Resolve} resolve @returns {Fact[]} */
export function factsOf(resources, resolve) {
  const valid = resources.filter((it) => !isEnteredInError(it));
  const of = (...types) => valid.filter((it) => types.includes(it.resourceType));
  return [
    ...of("AllergyIntolerance").map((it) => fact("allergy", it, allergy(it))),
    ...of(...MEDICATIONS).map((it) => fact("medication", it, medication(it, resolve))),
    ...of("Condition").map((it) => fact("problem", it, named("name", concept(it.code)))),
    ...latest(of("Observation", "DiagnosticReport")).map((it) =>
      fact("result", it, [["name", concept(it.code)], ...resultValues(it)]),
    ),
  ];
}

function fact(kind, resource, parts) {
  const [type, past] = [resource.resourceType, isPastMedication(resource) ? "agreed" : undefined];
  return { kind, type, label: `${type}/${resource.id}`, parts: parts.filter(([, sign]) => sign), past };
}

export const isPastMedication = ({ resourceType, status }) =>
  MEDICATIONS.includes(resourceType) && ["stopped", "completed", "cancelled"].includes(status);

const isEnteredInError = ({ status, verificationStatus }) =>
  [status, ...list(verificationStatus?.coding).map((it) => it.code)].includes("entered-in-error");

function allergy({ code, reaction = [] }) {
  return [
    ["name", concept(code)],
    ...reaction.flatMap((it) => [
      ["substance", concept(code) ? undefined : concept(it.substance)],
      ...named("reaction", ...list(it.manifestation).map(concept)),
      ["severity", anyOf(it.severity)],
    ]),
  ];
}

function medication(resource, resolve) {
  const { reference = "", display } = resource.medicationReference ?? {};
  const drug = list(resource.contained).find((it) => `#${it.id}` === reference) ?? resolve(reference);
  const name = either(concept(resource.medicationCodeableConcept), concept(drug?.code), anyOf(display));
  const ingredients = name ? [] : list(drug?.ingredient).map((it) => concept(it.itemCodeableConcept));
  const dosages = list(resource.dosageInstruction ?? resource.dosage);
  return [["name", name], ...named("ingredient", ...ingredients), ...dosages.flatMap(dosage)];
}

function dosage(value) {
  return [
    ["dosage text", anyOf(value.text)],
    ...[value, ...list(value.doseAndRate)].flatMap((it) => [
      ...named("dose", quantity(it.dose), ...choice(it, "dose")),
      ...named("rate", ...choice(it, "rate")),
    ]),
  ];
}

/** The signs of a choice element such as `value[x]`. */
function choice(element, name) {
  const of = (type) => element[`${name}${type}`];
  const [range, ratio, flag] = [of("Range"), of("Ratio"), of("Boolean")];
  return [
    quantity(of("Quantity")),
    concept(of("CodeableConcept")),
    anyOf(of("String"), of("Integer"), of("DateTime"), of("Time")),
    flag !== undefined && anyOf(flag, flag ? "yes" : "no"),
    range && anyOf(range.low?.value),
    range && quantity(range.high),
    ratio && quantity(ratio.numerator),
    ratio && (ratio.denominator?.value === 1 ? undefined : quantity(ratio.denominator)),
  ].filter(Boolean);
}

function resultValues(result) {
  const components = list(result.component).filter((it) => choice(it, "value").length > 0);
  return [
    ...named("value", ...choice(result, "value")),
    ...components.flatMap((it) => named("component", concept(it.code), ...choice(it, "value"))),
    ["conclusion", anyOf(result.conclusion)],
  ].filter(([, sign]) => sign);
}

/** The results with a value for which no later result of the same test has one. */
function latest(results) {
  const usable = results.filter((it) => it.status !== "cancelled" && resultValues(it).length > 0);
  const newest = new Map();
  for (const it of usable) newest.set(testOf(it), Math.max(timeOf(it), newest.get(testOf(it)) ?? -Infinity));
  return usable.filter((it) => timeOf(it) === newest.get(testOf(it)));
}

/** Two results are of the same test if all their LOINC codes are equal, or else all their codes, or else their text. */
function testOf({ resourceType, code = {} }) {
  const codings = list(code.coding).filter((it) => it.code);
  const loinc = codings.filter((it) => it.system === LOINC);
  const codes = (loinc.length > 0 ? loinc : codings).map((it) => `${it.system}|${it.code}`);
  return `${resourceType} ${codes.sort().join(" ") || code.text}`;
}

function timeOf({ effectiveDateTime, effectiveInstant, effectivePeriod, issued }) {
  const time = effectiveDateTime ?? effectiveInstant ?? effectivePeriod?.start ?? effectivePeriod?.end ?? issued;
  return time ? Date.parse(time) : -Infinity;
}
