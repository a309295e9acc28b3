// Ages, units, ranges and labels in plain words, the geometry of graphs, and when a chart has no new result.

import assert from "node:assert/strict";
import { test } from "node:test";
import { labelled, periodsOf, scaleOf } from "../web/app/graph/scale.js";
import { ageOn } from "../web/app/health/age.js";
import { plainRange, plainUnits, withoutRepeats, writtenBounds, writtenQuantity } from "../web/app/health/plain.js";
import { isListed } from "../web/app/recent.js";

const DAY_MS = 86_400_000;

test("UCUM units are written as people write them", () => {
  const units = {
    "mm[Hg]": "mmHg",
    "36.6 Cel": "36.6 °C",
    "4.3 10*9/L": "4.3 ×10⁹/L",
    "10*3/uL": "×10³/µL",
    "{beats}/min": "beats/min",
    "7 {score}": "7",
    "mL/min/{1.73_m2}": "mL/min/1.73 m²",
    "m[IU]/L": "mIU/L",
    "umol/L": "µmol/L",
    "110+3/ul": "110+3/µl",
    "5 units since Aug": "5 units since Aug",
  };
  for (const [code, plain] of Object.entries(units)) assert.equal(plainUnits(code), plain);
  assert.equal(plainRange("2 mmol/L to 3.4 mmol/L"), "2 to 3.4 mmol/L");
  assert.equal(plainRange("2 g/L to 3.4 g/dL"), "2 g/L to 3.4 g/dL");
});

test("only a text that is nothing but a range or a number is read as one", () => {
  assert.deepEqual(writtenBounds("3.5-5.1"), { low: 3.5, high: 5.1 });
  assert.deepEqual(writtenBounds("<5"), { high: 5 });
  for (const text of ["60-50", "1,000-2,000", "3-5 in adults", "toxic >2"]) assert.deepEqual(writtenBounds(text), {});
  assert.deepEqual(writtenQuantity("< 20 copies/mL"), { comparator: "<", value: "20", unit: "copies/mL" });
  for (const text of ["1:64", "2+", "1,000", "3 of 4"]) assert.equal(writtenQuantity(text), undefined);
});

test("a label or a name is not repeated", () => {
  assert.equal(withoutRepeats("location: Ward 3 | location: Ward 4", "Location"), "Ward 3 | Ward 4");
  assert.equal(withoutRepeats("Prescription (Prescription (procedure))"), "Prescription");
  assert.equal(withoutRepeats("Left arm (Right arm)"), "Left arm (Right arm)");
});

test("the newest point has a label however many there are", () => {
  const points = Array.from({ length: 500 }, (_, at) => ({ at: at * DAY_MS, value: at % 7 }));
  const named = labelled(points, scaleOf([{ points }], 0, 499 * DAY_MS));
  assert.equal(named[0], points.at(-1));
  assert.ok(named.length <= 3);
});

test("a period is offered only if it changes the graph", () => {
  const times = [0, 700, 990, 1000].map((it) => it * DAY_MS);
  assert.deepEqual(periodsOf(times, 1000 * DAY_MS, [7, 92, 200, 366, 1827]), [92, 366]);
});

test("a baby's age is in days, and then in months", () => {
  assert.deepEqual(ageOn("2026-12-12", "2027-01-01"), [20, "day"]);
  assert.deepEqual(ageOn("2025-01-02", "2027-01-01"), [23, "month"]);
  assert.deepEqual(ageOn("1961-01-02", "2027-01-01"), [65, "year"]);
  for (const born of ["1961", "2027-01-02", "1961-13-45"]) assert.equal(ageOn(born, "2027-01-01"), undefined);
});

test("a list from a peer that lacks a new record or version does not settle a chart", () => {
  const chart = { from: 10, added: 1, revised: ["second"] };
  const [first, second] = ["first", "second"].map((dataKey) => ({ created: 1, dataKey }));
  const added = { created: 10, dataKey: "new" };
  assert.ok(isListed(chart, [second, added]));
  for (const records of [[first, added], [second], undefined]) assert.ok(!isListed(chart, records));
});
