// The chart model gives what the Rust model gives, whatever form its records have.

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { tableModules } from "../scripts/tables.js";
import { digest } from "../src/care/digest.js";
import * as care from "../src/care/index.js";
import { inputOf, mutations, vectors } from "./charts.js";

const chartOf = (...contents) => care.buildChart(inputOf(...contents));
const reasons = (chart) => chart.missing.map((it) => it.reason);
const GOUT = JSON.stringify({ resourceType: "Condition", code: { text: "Gout, große Zehe" } });

for (const vector of vectors())
  test(`${vector.name} gives its chart and its warnings`, async () => {
    const before = structuredClone(vector);
    const asBytes = vector.records.map((it) => ({
      ...it,
      content: it.content && Buffer.from(JSON.stringify(it.content)),
    }));
    for (const records of [vector.records, asBytes.reverse()]) {
      const chart = await care.buildChart({ ...vector, records });
      assert.deepEqual(chart, vector.chart);
      for (const { order, ...expected } of vector.orders ?? [])
        assert.deepEqual(await care.checkOrder(chart, order), expected);
    }
    assert.deepEqual(vector, before);
  });

test("the tables of both models are those of the data files", () => {
  for (const [path, text] of Object.entries(tableModules())) {
    assert.ok(readFileSync(new URL(`../${path}`, import.meta.url), "utf8") === text, `${path}: run \`make reference\``);
  }
});

test("the digest is SHA-256 twice, at every length", () => {
  const hash = (it) => createHash("sha256").update(it).digest();
  for (let text = ""; text.length < 600; text += text.length === 200 ? "€" : "a")
    assert.equal(digest(text), hash(hash(text)).toString("hex"));
});

test("records are read in UTF-8 and UTF-16, with or without a byte order mark", async () => {
  const expected = await chartOf(Buffer.from(GOUT));
  assert.equal(expected.problems[0].name, "Gout, große Zehe");
  for (const text of [GOUT, `\ufeff${GOUT}`, `${GOUT}\r\n${GOUT}\n`, `[ ${GOUT} ]`])
    for (const bytes of [Buffer.from(text), Buffer.from(text, "utf16le"), Buffer.from(text, "utf16le").swap16()])
      assert.deepEqual(await chartOf(bytes), expected);
});

test("a record that cannot be read is reported, and the others are shown", async () => {
  const deep = `{"resourceType": "Flag", "x": ${"[".repeat(5000)}${"]".repeat(5000)}}`;
  for (const [reason, ...contents] of [
    [
      "notFhir",
      "",
      "%PDF-1.7",
      "<Patient/>",
      "{}",
      `${GOUT}\n{"cut`,
      Buffer.from(GOUT, "latin1"),
      `{"entry": [{"resource": ${GOUT}}], "entry": []}`,
    ],
    ["malformed", deep, '{"resourceType": "Observation", "valueInteger": 1e999}'],
    ["partial", '{"resourceType": "Bundle", "total": 2}'],
    ["tooLarge", Buffer.alloc((32 << 20) + 1)],
  ])
    for (const content of contents) {
      const chart = await chartOf(Buffer.from(content), Buffer.from(GOUT));
      assert.deepEqual([reasons(chart), chart.problems.length], [[reason], 1]);
    }
});

test("a field of the wrong type costs neither the chart nor its resource", async () => {
  for (const vector of vectors())
    for (const contents of mutations(vector, 30)) {
      const chart = await care.buildChart(inputOf(...contents), { language: "de" });
      assert.ok(!reasons(chart).includes("malformed"), JSON.stringify(contents));
      for (const { order } of vector.orders?.slice(0, 2) ?? []) await care.checkOrder(chart, order);
    }
});

test("an order that names nothing and a copied chart are refused", async () => {
  const chart = await chartOf();
  for (const resourceType of ["MedicationRequest", "ServiceRequest", "Patient"])
    await assert.rejects(care.checkOrder(chart, { resourceType }), { code: "CR-CLI-001" });
  await assert.rejects(care.checkOrder({ ...chart }, {}), /not from buildChart/);
});

test("an entry leads to its resource, visit, attachment and range", async () => {
  const measured = (unit) => ({
    valueQuantity: { value: 6, unit },
    referenceRange: [{ low: { value: 0, unit: "g" }, high: { value: 5.1, unit: "g" } }],
  });
  const flagged = (system) => ({ ...measured("g"), interpretation: [{ coding: [{ system, code: "N" }] }] });
  const input = inputOf([
    { resourceType: "Encounter", id: "e" },
    {
      resourceType: "DocumentReference",
      contained: [{ resourceType: "Binary", id: "b", contentType: "application/pdf", data: btoa("%PDF-1.7") }],
      context: { encounter: [{ reference: "Encounter/e" }] },
      content: [{ attachment: { url: "#b" } }, { attachment: { url: "Binary/gone" } }],
    },
    {
      resourceType: "Observation",
      ...measured("g"),
      component: [
        measured("mmol"),
        flagged("http://terminology.hl7.org/CodeSystem/v3-ObservationInterpretation"),
        flagged("urn:example:local"),
      ],
    },
  ]);
  for (const display of [undefined, { language: "de" }]) {
    const { notes, encounters, results } = await care.buildChart(input, display);
    const [result] = results[0].latest;
    assert.deepEqual([notes[0], result].map(care.encounterOf), [encounters[0].sources[0].resource, undefined]);
    assert.deepEqual(notes[0].attachments.map(care.attachmentBytes), [new TextEncoder().encode("%PDF-1.7"), undefined]);
    assert.equal(`Observation/${care.resourceOf(result).id}`, result.sources[0].resource);
    assert.deepEqual([result, ...result.components].map(care.rangeOf), [
      { low: 0, high: 5.1 },
      {},
      { low: 0, high: 5.1 },
      { low: 0, high: 5.1 },
    ]);
    assert.deepEqual([result, ...result.components].map(care.isAbnormal), [true, false, false, true]);
  }
});

test("current medication is what the summary lists", async () => {
  for (const vector of vectors()) {
    const { current, past, supplied } = care.medicationGroups(await care.buildChart(vector));
    const lines = vector.summary.filter((it) => it.startsWith("Medication | ") && it.endsWith(")"));
    assert.equal(current.length, lines.length, vector.name);
    for (const [at, entry] of current.entries()) assert.ok(lines[at].includes(entry.name));
    assert.equal(current.length + past.length + supplied.length, vector.chart.medications.length);
  }
});

test("denials and prohibitions are told from medication that is taken", async () => {
  const order = (text, doNotPerform) => ({
    resourceType: "MedicationRequest",
    medicationCodeableConcept: { text },
    doNotPerform,
  });
  const { medications } = await chartOf([order("Aspirin", true), order("Insulin"), order("No known medications")]);
  assert.deepEqual(medications.map(care.isProhibition), [true, false, false]);
  assert.deepEqual(medications.map(care.isDenial), [false, false, true]);
});
