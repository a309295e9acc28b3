// A chart for people has the facts of `$chart`, in natural words and without technical identifiers.

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { NOTICES } from "../src/care/display.js";
import * as ENGLISH from "../src/care/english.js";
import * as GERMAN from "../src/care/german.js";
import { buildChart, checkOrder, resourceOf } from "../src/care/index.js";
import { FLAWS } from "../src/care/shown.js";
import { CURRENT, EVENTS, FLAGS, PAST, RESOURCE_TYPES } from "../src/care/tables.js";
import { contentsIn, entriesOf, inputOf, OUTSIDE, vectors } from "./charts.js";
import { withData } from "./data.js";

const read = (path) => readFileSync(new URL(path, import.meta.url), "utf8");
const display = (language) => ({ language, organisation: (id) => `Clinic ${id.at(-4)}`, record: () => "Letter" });
const FHIR_NAMES = new Set(
  `${read("../../systems/definitions/elements.txt")} ${RESOURCE_TYPES}`.match(/\w*[a-z][A-Z]\w*/g),
);
const TECHNICAL = new RegExp(
  `[\\da-f]{8}-[\\da-f]{4}-|[\\da-f]{32}|urn:\\w|\\d(\\.\\d+){5}|(hl7|loinc)\\.org|snomed\\.info|MSP\\b|\\b(${RESOURCE_TYPES.join("|")})/\\S*\\d|(?![ACGT]+\\b)[A-Za-z\\d+]{60}`,
);

const fhirNameIn = (text) => text.split(/\W/).find((it) => FHIR_NAMES.has(it));

const textsOf = (it) =>
  [
    it.name,
    it.status,
    it.certainty,
    it.value,
    it.flag,
    it.range,
    it.remark,
    it.dose,
    it.reactions,
    it.flaws,
    it.components?.map(textsOf),
    it.attachments?.map((one) => one.title),
    it.sources?.map((one) => one.by),
    it.details?.filter((one) => !one.technical).map((one) => [one.label, one.text]),
  ]
    .flat(2)
    .filter(Boolean);

const MACHINE_FIELDS =
  "type phase codes code date critical outsideRange components attachments absent sources resource record latest earlier trend kind severity resources reason types";
const structureOf = (chart) => JSON.stringify(chart, [...Object.keys(chart), ...MACHINE_FIELDS.split(" ")]);

/** What the source says in its own words. */
function sourceTexts(contents) {
  const found = new Set();
  for (const [, text] of contents.matchAll(
    /"(?:text|display|description|title|conclusion|patientInstruction|\w+String)"\s*:\s*"([^"\\]{4,})"/g,
  ))
    found.add(text);
  return [...found];
}

async function verify(input) {
  const plain = await buildChart(input);
  for (const language of ["en", "de"]) {
    const chart = await buildChart(input, display(language));
    assert.equal(structureOf(chart), structureOf(plain));
    const checks = await Promise.all((input.orders ?? []).map((it) => checkOrder(chart, it.order)));
    const sentences = [
      ...[...chart.alerts, ...chart.missing].map((it) => it.text),
      ...(chart.comparisons ?? []).flatMap((it) => it.rows),
      ...checks.flatMap(Object.values).flat(),
    ];
    const shown = entriesOf(chart);
    for (const text of new Set([...shown.flatMap(textsOf), ...sentences])) {
      assert.equal(TECHNICAL.exec(text)?.[0], undefined, text);
      assert.equal(fhirNameIn(text), undefined, text);
    }
    for (const [at, entry] of entriesOf(plain).entries()) assertNothingLost(entry, shown[at]);
  }
}

function assertNothingLost(plain, shown) {
  const numbers = ({ value, range, dose }) => new Set(`${value} ${range} ${dose?.join(" ")}`.match(/[1-9]\d*/g));
  const withoutDates = JSON.parse(JSON.stringify(plain).replace(/\d{4}-\d\d(-\d\d)?|\((urn:|v\d)[^)]*\)/g, ""));
  for (const number of numbers(withoutDates))
    assert.ok(numbers(shown).has(number), `${number} in ${JSON.stringify(shown)}`);
  assert.deepEqual(
    Object.keys(plain).filter((it) => !(it in shown)),
    [],
  );
  assert.deepEqual(
    [shown.quantity, shown.dose?.length, shown.reactions?.length],
    [plain.quantity, plain.dose?.length, plain.reactions?.length],
  );
  for (const { label } of plain.details ?? [])
    assert.ok(
      shown.details.some((it) => it.key === label),
      label,
    );
  const [before, after] = [plain, shown].map((it) => textsOf({ ...it, sources: [] }).join("\n"));
  const clinical = JSON.stringify(resourceOf(plain), (name, it) => {
    if (name === "section") return it.map((section) => ({ ...section, code: undefined }));
    return ["meta", "sopClass", "endpoint"].includes(name) ? undefined : it;
  });
  // Statuses and flags are worded from their codes, in lower case.
  for (const text of sourceTexts(clinical).filter(
    (it) => before.includes(it) && !(it in GERMAN.TERMS) && !TECHNICAL.test(it) && !fhirNameIn(it),
  ))
    assert.ok(after.includes(text), `"${text}" in ${after}`);
}

test("the vectors lose nothing and show nothing technical", async () => {
  for (const vector of vectors()) await verify(vector);
});

for (const name of OUTSIDE)
  withData(`the charts of ${name} lose nothing and show nothing technical`, name, async (folder) => {
    const contents = contentsIn(folder);
    assert.ok(contents.length);
    for (const { bytes } of contents) await verify(inputOf(bytes));
  });

test("every phrase, status and flag has a German text", () => {
  const code = readdirSync(new URL("../src/care", import.meta.url))
    .filter((it) => it.endsWith(".js"))
    .map((it) => read(`../src/care/${it}`))
    .join();
  const phrases = new Set([
    ...Array.from(code.matchAll(/\.say\(\s*"([^"]+)"/g), (it) => it[1]),
    ...Object.values(NOTICES),
    ...FLAWS.values(),
  ]);
  assert.deepEqual(Object.keys(GERMAN.PHRASES).sort(), [...phrases].sort());
  const places = (text) => text.match(/\{\d\}/g)?.sort();
  for (const it of phrases) assert.deepEqual(places(GERMAN.PHRASES[it]), places(ENGLISH.PHRASES[it] ?? it), it);
  for (const it of [...CURRENT, ...PAST, ...[...FLAGS, ...EVENTS].map(([, words]) => words)])
    assert.ok(GERMAN.TERMS[it], it);
  for (const [name, table] of Object.entries(ENGLISH))
    assert.deepEqual(
      Object.keys(table).filter((it) => !{ ...GERMAN }[name][it]),
      [],
    );
  for (const words of Object.keys(NOTICES)) assert.ok(read("../../systems/src/sync/notice.rs").includes(words), words);
});

test("generated words are translated, and the source's own are not", async () => {
  const note = "Patient/family taught 1.0.1.0.1, see https://example.org/leaflet";
  const notice =
    "Some data of the type AllergyIntolerance could not be read from the source system ehr, so entries may be missing.";
  const input = inputOf([
    { resourceType: "OperationOutcome", issue: [{ details: { text: notice } }] },
    {
      resourceType: "MedicationRequest",
      status: "on-hold",
      note: [{ text: note }, { text: "high" }],
      modifierExtension: [{ url: "urn:oid:1.2.3", valueUri: "urn:oid:1.2.4" }],
      dosageInstruction: [
        {
          doseAndRate: [{ doseQuantity: { value: 1.125, unit: "mg" } }],
          timing: { repeat: { frequency: 2, period: 1, periodUnit: "d", when: ["PC"] } },
        },
      ],
    },
  ]);
  const { medications, missing } = await buildChart(input, display("de-AT"));
  assert.deepEqual(textsOf(medications[0]), [
    "Verordnung ohne Bezeichnung",
    "pausiert",
    "1,125 mg zweimal täglich nach den Mahlzeiten",
    "WICHTIG",
    "Weitere Angabe: [siehe Quelldaten]",
    "Anmerkung",
    `${note} | high`,
  ]);
  assert.match(medications[0].details.find((it) => it.technical).text, /urn:oid:1\.2\.4/);
  assert.match(missing[0].text, /von Clinic A .* nicht gelesen werden\. Betroffen: Allergie\.$/);
});

test("a bare code gets the name that a practitioner gave it in the same system", async () => {
  const critical = {
    coding: [{ system: "http://terminology.hl7.org/CodeSystem/v3-ObservationInterpretation", code: "HH" }],
  };
  const result = (system, code) => ({
    resourceType: "Observation",
    status: "final",
    code: { coding: [{ system, code }] },
    valueQuantity: { value: 7 },
    interpretation: [critical],
  });
  const order = (code, name) => ({
    resourceType: "ServiceRequest",
    code: { coding: [{ system: "http://loinc.org", code, display: name }] },
  });
  const input = inputOf(
    result("urn:oid:2.16.840.1.113883.6.1", "2823-3"),
    result("https://lab.example", "2823-3"),
    result("http://loinc.org", "2951-2"),
    order("2823-3", "Potassium"),
    order("2951-2", "Steps"),
  );
  input.records[4].author.role = "patient";
  const { results, alerts } = await buildChart(input, display("en"));
  assert.deepEqual(results.map((it) => it.name).sort(), ["Potassium", "code 2823-3", "code 2951-2 (LOINC)"]);
  assert.equal(alerts.filter((it) => it.text.includes("Potassium")).length, 1);
});

test("a bare code in a dose gets its name too", async () => {
  const order = (text, name) => ({
    resourceType: "MedicationRequest",
    medicationCodeableConcept: { text },
    dosageInstruction: [{ route: { coding: [{ system: "http://snomed.info/sct", code: "26643006", display: name }] } }],
  });
  const { medications } = await buildChart(inputOf(order("Warfarin"), order("Digoxin", "Oral route")), display("en"));
  assert.deepEqual(medications.find((it) => it.name === "Warfarin").dose, ["route: Oral route"]);
});
