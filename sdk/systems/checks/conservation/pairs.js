// Seeded random pairs of entries, one from each of two hospitals, that differ in exactly one clinical field.

import { createHash } from "node:crypto";
import { isPastMedication } from "./facts.js";
import { TYPES } from "./fields.js";
import { anyOf } from "./signs.js";

export const HOSPITALS = ["HospitalA", "HospitalB"];
/** Every entry has these slots. It has each other slot with a chance of one in two. */
const REQUIRED_SLOTS = ["status", "value", "conclusion"];
const DATE = "2024-03-05T09:30:00Z";
const CASES = Object.entries(TYPES).flatMap(([type, { fields }]) => fields.map((field) => ({ type, field })));

/**
 * Pair `number` of a seed, about the patient with this id. The fields take turns, so that a short run has all of them.
 * @param {string} seed @param {number} number @param {string} patient
 * @returns {{ resource: object, fact: import("./facts.js").Fact }[]} One version for each hospital.
 */
export function pair(seed, number, patient) {
  const [{ type, field }, pick] = [CASES[number % CASES.length], picker(`${seed} ${number}`)];
  const { kind, fields } = TYPES[type];
  const otherSlots = [...new Set(fields.map((it) => it.slot))].filter((it) => it !== field.slot);
  const shared = otherSlots
    .filter((it) => REQUIRED_SLOTS.includes(it) || pick([true, false]))
    .map((slot) => pick(pick(fields.filter((it) => it.slot === slot)).values).patch);
  const first = pick(field.values);
  const values = [first, pick(field.values.filter((it) => it !== first))];
  // One word, because "Item 7" and "Item 8" read as two strengths of one drug.
  const name = `Item${`${number}`.padStart(4, "0").replace(/\d/g, (digit) => "bcdfghjklm"[digit])}`;
  const hasIngredients = [...shared, first.patch].some((it) => it.contained);
  const base = baseOf(type, { id: `pair-${number}`, name, patient, isCoded: pick([true, false]), hasIngredients });
  const resources = values.map(({ patch }) => [...shared, patch].reduce(merged, base));
  const past = resources.every(isPastMedication) ? "agreed" : "disputed";
  return values.map(({ sign }, at) => ({
    resource: resources[at],
    fact: {
      kind,
      type,
      label: `pair ${number} (${type}, ${field.name})`,
      parts: [
        ["name", anyOf(name)],
        ["source", anyOf(HOSPITALS[at], `${HOSPITALS[at]}MSP`)],
        ...(sign ? [[field.name, sign]] : []),
      ],
      unless: values[1 - at].sign,
      past: isPastMedication(resources[at]) ? past : undefined,
    },
  }));
}

function picker(seed) {
  let draws = 0;
  return (choices) =>
    choices[createHash("sha256").update(`${seed} ${draws++}`).digest().readUInt32BE() % choices.length];
}

function baseOf(resourceType, { id, name, patient, isCoded, hasIngredients }) {
  const code = isCoded
    ? { coding: [{ system: "https://hospital.example/codes", code: id, display: name }] }
    : { text: name };
  const subject = { reference: `Patient/${patient}` };
  const drug = hasIngredients
    ? { contained: [{ resourceType: "Medication", id: "drug", code }], medicationReference: { reference: "#drug" } }
    : { medicationCodeableConcept: code };
  const elements = {
    AllergyIntolerance: { patient: subject, code, recordedDate: DATE },
    Condition: { subject, code, recordedDate: DATE },
    MedicationRequest: { subject, ...drug, intent: "order", authoredOn: DATE },
    MedicationStatement: { subject, ...drug, dateAsserted: DATE },
    Observation: { subject, code, effectiveDateTime: DATE },
    DiagnosticReport: { subject, code, effectiveDateTime: DATE },
  };
  return { resourceType, id, ...elements[resourceType] };
}

/** Objects are merged by key, and arrays by position. */
function merged(base, patch) {
  if (typeof base !== "object" || typeof patch !== "object") return patch;
  const result = Array.isArray(base) ? [...base] : { ...base };
  for (const [key, value] of Object.entries(patch)) result[key] = merged(base[key], value);
  return result;
}
