// The codes that reveal a subject which a patient wants to hide.

import assert from "node:assert/strict";
import { test } from "node:test";
import { codingsIn, isAbout, isUnrelated, SUBJECTS, withoutLookalikes } from "../web/app/health/classes.js";

const ICD = "http://hl7.org/fhir/sid/icd-10-cm";
const PCS = "http://www.cms.gov/Medicare/Coding/ICD10";
const ATC = "http://www.whocc.no/atc";
const subjectsOf = (system, code) => Object.keys(SUBJECTS).filter((it) => isAbout(SUBJECTS[it], { system, code }));

test("a code is classified by its chapter or class", () => {
  for (const [system, code, ...subjects] of [
    [ICD, "F43.10", "mental"],
    ["http://fhir.de/CodeSystem/bfarm/icd-10-gm", "f42.9", "mental"],
    ["urn:oid:2.16.840.1.113883.6.90", "F1120", "substances"],
    [undefined, "B20", "sexual"],
    ["http://hl7.org/fhir/sid/icd-9-cm", "309.81", "mental"],
    ["http://www.whocc.no/atc", "N05AX12", "mental"],
    ["http://fhir.de/CodeSystem/bfarm/atc", "N07BC02", "substances"],
    ["http://snomed.info/sct", "47505003", "mental"],
    ["http://terminology.hl7.org/CodeSystem/v3-ActCode", "ETH", "substances"],
    [PCS, "GZB0ZZZ", "mental"],
    [PCS, "10D17ZZ", "sexual"],
    [ATC, "J05AX31", "sexual"],
    [ICD, "Z04.41", "sexual"],
    ["https://hospital.example/icd-10-local", "F32.1", "mental"],
    ["https://hospital.example/sensitivity", "ETH", "substances"],
    ["https://hospital.example/atc", "J05AX31", "sexual"],
    [PCS, "F07Z9ZZ"],
    [ICD, "I10"],
    ["http://snomed.info/sct", "4750500"],
    ["https://hospital.example/codes", "F43"],
  ])
    assert.deepEqual(subjectsOf(system, code), subjects, code);
});

test("only a code that a table lists as something else rules the subjects out", () => {
  for (const [system, code] of [
    [ICD, "I10"],
    [ICD, "m10.9"],
    [PCS, "0SRC0J9"],
    [ATC, "C07AB07"],
    ["http://loinc.org", "2823-3"],
  ])
    assert.ok(isUnrelated({ system, code }), code);
  for (const [system, code] of [
    [ICD, "Z63.0"],
    [ICD, "R41.82"],
    [ICD, "I42.6"],
    [PCS, "3E0P7VZ"],
    [PCS, "04LE3DT"],
    [ATC, "A02BB01"],
    [ATC, "N02BE71"],
    [ATC, "N03AX09"],
    ["http://loinc.org", "24467-3"],
    [ATC, "J05AX99"],
    [undefined, "I10"],
    ["https://hospital.example/icd-10-local", "I10"],
    ["http://snomed.info/sct", "38341003"],
  ])
    assert.ok(!isUnrelated({ system, code }), code);
});

test("labels and nested codes are found, also with one resource on each line", () => {
  const lines = [{ meta: { security: [{ code: "PSY" }] } }, { reasonCode: [{ coding: [null, { code: "F32" }] }] }];
  for (const text of [JSON.stringify(lines), lines.map((it) => JSON.stringify(it)).join("\n")])
    assert.deepEqual(
      codingsIn(text).map((it) => it.code),
      ["PSY", "F32"],
    );
  assert.deepEqual(codingsIn("{ not JSON"), []);
});

test("a word that only contains a subject's word does not count", () => {
  for (const text of ["not hispanic", "tympanic temperature", "congenital cataract", "st depression"])
    assert.doesNotMatch(withoutLookalikes(text), /panic|genital|depress/);
  for (const text of ["panic attack", "genital herpes", "past depression", "prufungsangst"])
    assert.equal(withoutLookalikes(text), text);
});
