// When a prescription's supply is used up, by what its source says of supply and repeats.

import assert from "node:assert/strict";
import { test } from "node:test";
import { pageText } from "./rendered.js";

const page = (daysAgo, dispenseRequest) =>
  pageText("medications", [
    {
      resourceType: "MedicationRequest",
      status: "active",
      intent: "order",
      authoredOn: new Date(Date.now() - daysAgo * 86_400_000).toISOString(),
      medicationCodeableConcept: { text: "Drug" },
      dosageInstruction: [{ text: "1 daily" }],
      dispenseRequest: { expectedSupplyDuration: { value: 30, unit: "Day" }, ...dispenseRequest },
    },
  ]);

test("a supply that is used up with all its repeats is doubted, and listed apart after a year", async () => {
  assert.match(await page(60, { numberOfRepeatsAllowed: 0 }), /^Current medications Drug May have ended/);
  assert.match(await page(500, { numberOfRepeatsAllowed: 0 }), /Older prescriptions.*Drug May have ended/);
});

test("a supply is not doubted while repeats remain, or if their number is unknown", async () => {
  for (const text of [await page(60, { numberOfRepeatsAllowed: 5 }), await page(500, {})])
    assert.match(text, /^Current medications Drug 1 daily/);
});
