// Which records and entries are documents.

import assert from "node:assert/strict";
import { test } from "node:test";
import { filesOf, isDocumentEntry } from "../web/app/health/document-list.js";

test("a record whose scan is an entry is not listed a second time", () => {
  const missing = [
    { reason: "notFhir", record: "text" },
    { reason: "notFhir", record: "synchronised", resources: ["DocumentReference/1"] },
    { reason: "notFhir", record: "with a loose file", resources: ["DocumentReference/2"] },
    { reason: "notFhir", record: "with a loose file" },
  ];
  const unstructured = ["photo", "text", "synchronised", "with a loose file"].map((id) => ({ id }));
  const ids = filesOf({ chart: { missing }, unstructured }).map((record) => record.id);
  assert.deepEqual(ids, ["photo", "text", "with a loose file"]);
});

test("letters and written reports are documents, and measurements are not", () => {
  for (const [entry, expected] of [
    [{ type: "DocumentReference" }, true],
    [{ type: "Composition" }, true],
    [{ type: "DiagnosticReport", value: "No fracture." }, true],
    [{ type: "Consent", attachments: [{}] }, true],
    [{ type: "DiagnosticReport" }, false],
    [{ type: "Observation", value: "negative" }, false],
  ])
    assert.equal(isDocumentEntry(entry), expected, JSON.stringify(entry));
});
