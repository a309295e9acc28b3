// What the summary and the lists say once, and what they keep apart.

import assert from "node:assert/strict";
import { test } from "node:test";
import { pageText } from "./rendered.js";

const product = (value) => ({
  resourceType: "Medication",
  id: `m${value}`,
  code: { text: "Rosuvastatin" },
  ingredient: [{ itemCodeableConcept: { text: "Rosuvastatin" }, strength: { numerator: { value, unit: "mg" } } }],
});
const order = (value, status, more) => ({
  resourceType: "MedicationRequest",
  id: `o${value}`,
  status,
  intent: "order",
  medicationReference: { reference: `Medication/m${value}` },
  dosageInstruction: [{ text: "One at night" }],
  ...more,
});
const statement = (text, more) => ({
  resourceType: "MedicationStatement",
  status: "active",
  basedOn: [{ reference: "MedicationRequest/o5" }, { reference: "MedicationRequest/o10" }],
  medicationReference: { reference: "Medication/m10" },
  dosage: [{ text }],
  ...more,
});
const medicines = (...entries) => pageText("medications", [product(5), product(10), ...entries]);

test("a statement shares the row of its active order, and adds its own dose and note", async () => {
  const orders = [order(5, "stopped"), order(10, "active")];
  const same = await medicines(...orders, statement("One at night"));
  assert.match(same, /^Current medications Rosuvastatin 10 mg One at night .*Recorded 2 times/);
  assert.doesNotMatch(same, /but stopped|Reported as taken/i);
  const other = await medicines(...orders, statement("Half at night", { note: [{ text: "Muscle pain" }] }));
  assert.match(other, /10 mg One at night Reported as taken: Half at night Note: Muscle pain/);
});

test("a statement that is on hold, or whose orders are all stopped, keeps its row and its warning", async () => {
  assert.match(await medicines(order(10, "active"), statement("One at night", { status: "on-hold" })), /on hold/);
  assert.match(await medicines(order(5, "stopped"), order(10, "stopped"), statement("One at night")), /but stopped/i);
});

test("an amount per day does not read as a rate", async () => {
  const page = (unit, code) =>
    medicines(
      order(10, "active", { dosageInstruction: [{ doseAndRate: [{ rateQuantity: { value: 10, unit, code } }] }] }),
    );
  assert.match(await page("mg/day", "mg/d"), /Rosuvastatin 10 mg 10 mg\/day/);
  assert.match(await page("mg/h", "mg/h"), /at a rate of 10 mg\/h/);
});

test("a prescription of a hospital stay does not read as ended, unless it was for the ward", async () => {
  const period = { start: "2026-03-01", end: "2026-03-05" };
  const stay = { resourceType: "Encounter", id: "stay", status: "finished", class: { code: "IMP" }, period };
  const encounter = { reference: "Encounter/stay" };
  assert.match(await medicines(stay, order(10, "active", { encounter })), /in hospital or at discharge on 5 Mar 2026/);
  const forWard = order(10, "active", { encounter, category: [{ coding: [{ code: "inpatient" }] }] });
  const past = await pageText("medications", [product(10), stay, forWard], { isUnfolded: true });
  assert.match(past, /from a hospital stay that ended/);
});

test("consents to the use of data are folded below the medicines, and a directive stays above them", async () => {
  const consent = (text, ...codes) => ({
    resourceType: "Consent",
    status: "active",
    scope: { coding: [{ code: "adr" }] },
    category: codes.map((code) => ({ text, coding: [{ code }] })),
    provision: { type: "deny" },
  });
  const text = await pageText("", [consent("Release", "64292-6"), consent("Resuscitation", "64292-6", "dnr")]);
  assert.match(text, /Advance directives Resuscitation .*deny.* Medications .* Consents to the use of data \(1\)/);
  assert.doesNotMatch(text, /Release/);
});

test("a page says once that all its entries are preliminary, and otherwise each row does", async () => {
  const condition = (id) => ({ resourceType: "Condition", id, code: { text: id } });
  const letter = (...ids) => ({
    resourceType: "Composition",
    meta: { tag: [{ system: "urn:carecord:document", code: "letter" }] },
    status: "preliminary",
    section: [{ entry: ids.map((id) => ({ reference: `Condition/${id}` })) }],
  });
  const page = (...others) =>
    pageText("conditions", [letter("Gout", "Asthma"), condition("Gout"), condition("Asthma"), ...others]);
  assert.deepEqual((await page()).match(/preliminary( document)?/g), ["preliminary document"]);
  assert.deepEqual((await page(condition("Acne"))).match(/preliminary( document)?/g), ["preliminary", "preliminary"]);
});

test("an empty list of allergies says itself that some could not be read", async () => {
  const issue = [{ severity: "warning", code: "incomplete", expression: ["AllergyIntolerance"] }];
  const text = await pageText("allergies", [{ resourceType: "OperationOutcome", issue }]);
  assert.match(text, /Current allergies Allergies may be missing here/);
});

test("a range whose text only adds the unit is given once", async () => {
  const result = {
    resourceType: "Observation",
    status: "final",
    code: { text: "Erythrocytes" },
    valueQuantity: { value: 5.2, unit: "x10E12/l" },
    referenceRange: [{ low: { value: 4.3 }, high: { value: 5.7 }, text: "4.3-5.7x10E12/l" }],
  };
  assert.match(await pageText("results", [result]), /Range: 4\.3 to 5\.7 x10E12\/l(?! ·)/);
});
