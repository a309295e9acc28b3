// The clinical fields in which two hospitals' entries can differ, each with its possible values.

import { anyOf } from "./signs.js";

/**
 * @typedef {{ patch: object, sign?: import("./signs.js").Sign }} Value Without a sign, a chart need not mention it.
 * @typedef {{ name: string, values: Value[], slot: string }} Field An entry has at most one field of each slot.
 */

const SNOMED = "http://snomed.info/sct";
const UCUM = "http://unitsofmeasure.org";
const TERMINOLOGY = "http://terminology.hl7.org/CodeSystem";
const ABSENT = { patch: {} };

const field = (name, values, slot = name) => ({ name, values, slot });
const value = (patch, ...texts) => ({ patch, sign: anyOf(...texts) });
/** Values that a chart shows in their own words. */
const worded = (texts, patch) => texts.map((it) => value(patch(it), it));
const coded = (system, code, display) => ({ coding: [{ system, code, display }] });
const snomed = (terms, patch) =>
  Object.entries(terms).map(([code, display]) => value(patch(coded(SNOMED, code, display)), display));
const amount = (number, unit) => ({ value: number, unit, system: UCUM, code: unit });
/** The first status is the ordinary one. */
const statuses = ([ordinary, ...others], patch) => [value(patch(ordinary)), ...worded(others, patch)];
const codedStatuses = (element, system, codes) =>
  statuses(codes, (it) => ({ [element]: coded(`${TERMINOLOGY}/${system}`, it) }));

const SIDES = { 368208006: "Left upper arm", 368209003: "Right upper arm" };
const NOTE = field("note", [
  ABSENT,
  ...worded(["Told by the family", "Recheck before surgery", "Seen after 11\n9 hour shifts"], (text) => ({
    note: [{ text }],
  })),
]);
const MODIFIER = field("modifier extension", [
  ABSENT,
  value(
    { modifierExtension: [{ url: "https://hospital.example/fhir/negated", valueBoolean: true }] },
    "negated",
    "modifier",
  ),
]);

const reaction = (more) => ({ reaction: [{ manifestation: [{ text: "Itching" }], ...more }] });
const ALLERGY = [
  field(
    "reaction",
    snomed({ 39579001: "Anaphylaxis", 126485001: "Urticaria", 422587007: "Nausea" }, (it) => ({
      reaction: [{ manifestation: [it] }],
    })),
  ),
  field(
    "second reaction",
    [
      value(reaction({})),
      ...worded(["Wheezing", "Angioedema"], (text) => reaction({ manifestation: [{ text: "Itching" }, { text }] })),
    ],
    "reaction",
  ),
  field(
    "severity",
    worded(["mild", "moderate", "severe"], (severity) => reaction({ severity })),
    "reaction",
  ),
  field(
    "reaction description",
    worded(["Needed adrenaline", "Faded within an hour"], (description) => reaction({ description })),
    "reaction",
  ),
  field("criticality", [ABSENT, ...worded(["low", "high"], (criticality) => ({ criticality }))]),
  field("status", codedStatuses("clinicalStatus", "allergyintolerance-clinical", ["active", "inactive", "resolved"])),
  field(
    "verification",
    codedStatuses("verificationStatus", "allergyintolerance-verification", ["confirmed", "unconfirmed", "refuted"]),
  ),
  NOTE,
  MODIFIER,
];

const PROBLEM = [
  field(
    "side",
    snomed(SIDES, (it) => ({ bodySite: [it] })),
  ),
  field(
    "severity",
    snomed({ 255604002: "Mild", 6736007: "Moderate", 24484000: "Severe" }, (severity) => ({ severity })),
  ),
  field(
    "stage",
    worded(["Stage II", "Stage IV"], (text) => ({ stage: [{ summary: { text } }] })),
  ),
  field("status", codedStatuses("clinicalStatus", "condition-clinical", ["active", "remission", "resolved"])),
  field(
    "verification",
    codedStatuses("verificationStatus", "condition-ver-status", ["confirmed", "provisional", "refuted"]),
  ),
  NOTE,
  MODIFIER,
];

/** The fields of a medication, whose dosage is in the element of this name. */
function medication(element) {
  const dosage = (it) => ({ [element]: [it] });
  const dose = (number, unit) =>
    value(dosage({ doseAndRate: [{ doseQuantity: amount(number, unit) }] }), `${number} ${unit}`);
  const repeat = (frequency, period, periodUnit) => dosage({ timing: { repeat: { frequency, period, periodUnit } } });
  const ingredients = (...more) => ({
    contained: [{ ingredient: [{ itemCodeableConcept: { text: "Paracetamol" } }, ...more] }],
  });
  const codeine = (number) => ({
    itemCodeableConcept: { text: "Codeine" },
    strength: { numerator: amount(number, "mg"), denominator: { value: 1 } },
  });
  return [
    field("dose", [dose(0.5, "mg"), dose(2, "mg"), dose(2.5, "mg"), dose(10, "mg"), dose(25, "mg")]),
    field("dose unit", [dose(50, "mg"), dose(50, "ug"), dose(50, "mL")], "dose"),
    field("frequency", [
      value(repeat(3, 1, "d"), "3 times", "three times", "3 x", "3 per"),
      value(repeat(4, 1, "d"), "4 times", "four times", "4 x", "4 per"),
    ]),
    field(
      "period",
      [value(repeat(1, 1, "d"), "day", "daily", "1 d"), value(repeat(1, 1, "wk"), "week", "weekly", "wk")],
      "frequency",
    ),
    field(
      "route",
      snomed({ 26643006: "Oral route", 47625008: "Intravenous route", 72607000: "Intrathecal route" }, (route) =>
        dosage({ route }),
      ),
    ),
    field(
      "side",
      snomed(SIDES, (site) => dosage({ site })),
    ),
    field("as needed", [ABSENT, value(dosage({ asNeededBoolean: true }), "as needed", "prn")]),
    field(
      "dosage text",
      worded(["Take 3\n7 mg tablets", "Take 37 mg tablets", "Take with food"], (text) => dosage({ text })),
    ),
    field("second ingredient", [
      value(ingredients()),
      ...worded(["Caffeine", "Oxycodone"], (text) => ingredients({ itemCodeableConcept: { text } })),
    ]),
    field(
      "strength",
      [8, 30].map((it) => value(ingredients(codeine(it)), `${it} mg`)),
      "second ingredient",
    ),
    field(
      "status",
      statuses(["active", "on-hold", "stopped"], (status) => ({ status })),
    ),
    NOTE,
    MODIFIER,
  ];
}

const PROHIBITION = field("prohibition", [
  ABSENT,
  value({ doNotPerform: true }, "do not", "not to be", "must not", "doNotPerform"),
]);

const measured = (number, unit, comparator) =>
  value({ valueQuantity: { ...amount(number, unit), comparator } }, `${comparator ?? ""} ${number} ${unit}`);
const pressure = (number) =>
  value(
    {
      component: [
        { code: { text: "Systolic" }, valueQuantity: amount(135, "mm[Hg]") },
        { code: { text: "Diastolic" }, valueQuantity: amount(number, "mm[Hg]") },
      ],
    },
    `${number} mm[Hg]`,
  );
const flagged = (code, display) =>
  value(
    { interpretation: [coded(`${TERMINOLOGY}/v3-ObservationInterpretation`, code, display)] },
    display,
    display.replace("Critical", "Critically"),
  );
const RESULT = [
  field("value", [measured(4.1, "mmol/L"), measured(6.9, "mmol/L"), measured(69, "mmol/L"), measured(-6.9, "mmol/L")]),
  field("unit", [measured(7.2, "mmol/L"), measured(7.2, "mg/dL")], "value"),
  field("comparator", [measured(15, "ng/L", "<"), measured(15, "ng/L", ">")], "value"),
  field(
    "text",
    worded(["No growth", "Heavy growth of E. coli", "Mixed flora"], (valueString) => ({ valueString })),
    "value",
  ),
  field(
    "coded value",
    snomed({ 10828004: "Positive", 260385009: "Negative" }, (valueCodeableConcept) => ({ valueCodeableConcept })),
    "value",
  ),
  field("component", [pressure(85), pressure(115)], "value"),
  field("flag", [ABSENT, flagged("HH", "Critical high"), flagged("LL", "Critical low")]),
  field(
    "reference range",
    [5.3, 8.4].map((high) =>
      value({ referenceRange: [{ low: amount(3.3, "mmol/L"), high: amount(high, "mmol/L") }] }, high),
    ),
  ),
  field(
    "side",
    snomed(SIDES, (bodySite) => ({ bodySite })),
  ),
  field(
    "status",
    statuses(["final", "preliminary", "corrected"], (status) => ({ status })),
  ),
  NOTE,
  MODIFIER,
];

const REPORT = [
  field(
    "conclusion",
    worded(["No fracture", "Displaced fracture", "Suspicious nodule"], (conclusion) => ({ conclusion })),
  ),
  field(
    "status",
    statuses(["final", "preliminary", "corrected"], (status) => ({ status })),
  ),
];

/** @type {Record<string, { kind: import("./facts.js").Kind, fields: Field[] }>} */
export const TYPES = {
  AllergyIntolerance: { kind: "allergy", fields: ALLERGY },
  Condition: { kind: "problem", fields: PROBLEM },
  MedicationRequest: { kind: "medication", fields: [...medication("dosageInstruction"), PROHIBITION] },
  MedicationStatement: { kind: "medication", fields: medication("dosage") },
  Observation: { kind: "result", fields: RESULT },
  DiagnosticReport: { kind: "result", fields: REPORT },
};
