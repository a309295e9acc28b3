// An alert names the value that is critical.

import assert from "node:assert/strict";
import { test } from "node:test";
import "./fake-browser.js";

const { alertValue } = await import("../web/app/health/values.js");

const part = (name, value, unit, critical) => ({
  name,
  value: `${value} ${unit}`,
  quantity: { value, unit },
  bounds: {},
  critical,
});

test("a panel names its critical parts only, and a blood pressure stays a pair", () => {
  const panel = { components: [part("Sodium", "140", "mmol/L"), part("Potassium", "6.9", "mmol/L", true)] };
  assert.equal(alertValue(panel), "Potassium: 6.9 mmol/L");
  const pressure = { components: [part("Systolic", "210", "mmHg", true), part("Diastolic", "90", "mmHg")] };
  assert.equal(alertValue(pressure), "210/90 mmHg");
});
