// What a visit's page says has changed, from FHIR through the chart model.

import assert from "node:assert/strict";
import { test } from "node:test";
import { buildChart, encounterOf, resourceOf } from "../../sdk/javascript/src/care/index.js";
import { diagnosesAt, medicineChangesAt, undatedStops } from "../web/app/health/visit-changes.js";
import { visitTraits } from "../web/app/health/visit-traits.js";

const ID = "0".repeat(32);
const encounter = { reference: "Encounter/stay" };
const STAY = {
  resourceType: "Encounter",
  id: "stay",
  status: "finished",
  period: { start: "2026-03-02T22:00:00-08:00", end: "2026-03-06" },
  diagnosis: [{ condition: { reference: "Condition/named" } }],
};

const order = (text, dose, more) => ({
  resourceType: "MedicationRequest",
  status: "active",
  intent: "order",
  medicationCodeableConcept: { text },
  dosageInstruction: [{ text: dose }],
  ...more,
});
const here = (text, dose, more) => order(text, dose, { authoredOn: "2026-03-06", encounter, ...more });
const earlier = (text, dose, more) => order(text, dose, { id: "earlier", authoredOn: "2025-01-10", ...more });
const statement = (status, effectivePeriod, more) => ({
  resourceType: "MedicationStatement",
  status,
  medicationCodeableConcept: { text: "Aspirin" },
  effectivePeriod,
  ...more,
});

async function chartWith(resources) {
  const entry = [STAY, ...resources].map((resource) => ({ resource }));
  const content = { resourceType: "Bundle", type: "collection", entry };
  const author = { id: "1".repeat(32), organisation: "A", role: "practitioner" };
  const chart = await buildChart({
    patient: ID,
    records: [{ id: ID, stored: "2026-04-01T00:00:00Z", author, content }],
  });
  for (const found of [...chart.encounters, ...chart.medications, ...chart.problems])
    Object.assign(found, visitTraits(found), { visit: encounterOf(found), statusCode: resourceOf(found).status });
  return chart;
}

const priorPrescription = { reference: "MedicationRequest/earlier" };
const CASES = {
  "a first order": [["started"], here("Apixaban", "5 mg")],
  "an order of another day": [[], earlier("Apixaban", "5 mg")],
  "the same order again": [["continued"], earlier("Ramipril", "5 mg"), here("Ramipril", "5 mg")],
  "an order that is repeated later": [
    ["started"],
    here("Ramipril", "5 mg"),
    order("Ramipril", "5 mg", { authoredOn: "2026-03-30", encounter: { reference: "Encounter/later" } }),
  ],
  "another amount": [["changed"], earlier("Ramipril 5 mg", "daily"), here("Ramipril 10 mg", "daily")],
  "another wording": [["again"], earlier("Ramipril 5 mg", "1 daily"), here("Ramipril 5 mg", "once a day")],
  "another unit": [["again"], earlier("Metformin", "1 g"), here("Metformin", "1000 mg")],
  "a replacement": [["changed"], earlier("Warfarin", "daily"), here("Apixaban", "daily", { priorPrescription })],
  "a repeat of an old course": [
    ["again"],
    earlier("Amoxicillin", "500 mg", { status: "completed" }),
    here("Amoxicillin", "500 mg"),
  ],
  "an undated entry of the same drug": [["listed"], order("Ramipril", "5 mg"), here("Ramipril", "10 mg")],
  "a stop without a date": [["stoppedSince"], here("Ibuprofen", "400 mg", { status: "stopped" })],
  "a stop during the stay": [["stopped"], statement("stopped", { start: "2020-01-01", end: "2026-03-02" })],
  "a stop after the stay": [
    ["continued"],
    statement("stopped", { start: "2020-01-01", end: "2026-03-07" }, { context: encounter }),
  ],
  "a stop in that month": [[], statement("stopped", { start: "2020-01-01", end: "2026-03" })],
  "a list without dates": [["listed"], statement("active", undefined, { context: encounter })],
  "a list with an earlier start": [["continued"], statement("active", { start: "2020" }, { context: encounter })],
  "an order for the ward": [["during"], here("Heparin", "daily", { category: [{ coding: [{ code: "inpatient" }] }] })],
  "a cancelled order": [["listed"], here("Heparin", "daily", { status: "cancelled" })],
};

for (const [name, [expected, ...resources]] of Object.entries(CASES))
  test(`${name}: ${expected.join() || "no change"}`, async () => {
    const chart = await chartWith(resources);
    const kinds = medicineChangesAt(chart.encounters[0], chart).map((change) => change.kind);
    assert.deepEqual(kinds, expected);
  });

test("a diagnosis belongs to a visit by a link in either direction", async () => {
  const condition = (id, more) => ({ resourceType: "Condition", id, code: { text: id }, ...more });
  const chart = await chartWith([condition("named"), condition("linked", { encounter }), condition("other")]);
  const names = diagnosesAt(chart.encounters[0], chart).map((entry) => entry.name);
  assert.deepEqual(names.sort(), ["linked", "named"]);
});

test("an earlier order that was stopped is never left out without a word", async () => {
  const elsewhere = { status: "stopped", encounter: { reference: "Encounter/before" } };
  const chart = await chartWith([
    earlier("Naproxen", "500 mg", {
      ...elsewhere,
      id: "a",
      dispenseRequest: { validityPeriod: { end: "2026-03-03" } },
    }),
    earlier("Diltiazem", "120 mg", { ...elsewhere, id: "b" }),
    earlier("Codeine", "30 mg", { ...elsewhere, id: "c", dispenseRequest: { validityPeriod: { end: "2025-02-01" } } }),
    order("Tramadol", "50 mg", { ...elsewhere, authoredOn: "2026-03-20" }),
  ]);
  const [stay] = chart.encounters;
  const changes = medicineChangesAt(stay, chart);
  assert.deepEqual(
    changes.map(({ kind, entry }) => `${entry.name} ${kind}`),
    ["Naproxen stopped"],
  );
  assert.deepEqual(
    undatedStops(stay, chart, changes).map(({ name }) => name),
    ["Diltiazem"],
  );
});
