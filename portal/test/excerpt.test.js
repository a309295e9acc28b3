// What a link carries of chosen entries.

import assert from "node:assert/strict";
import { test } from "node:test";
import { attachmentBytes, buildChart } from "../../sdk/javascript/src/care/index.js";
import { excerptOf } from "../web/app/hiding/excerpt.js";

const PATIENT = "a".repeat(32);
const subject = { reference: "Patient/1" };
const RESOURCES = [
  { resourceType: "Patient", id: "1", name: [{ text: "Ann Sample" }], birthDate: "1961-04-09", gender: "female" },
  { resourceType: "Condition", id: "c", subject, code: { text: "Depression" } },
  { resourceType: "Medication", id: "d", code: { text: "Amitriptyline" } },
  {
    resourceType: "MedicationRequest",
    id: "m",
    status: "active",
    intent: "order",
    subject: { ...subject, display: "Ann Sample" },
    medicationReference: { reference: "Medication/d" },
    encounter: { display: "Psychiatry clinic" },
    reasonReference: [{ reference: "Condition/c" }, { reference: "Condition/hidden", display: "Anorexia" }],
  },
  {
    resourceType: "MedicationRequest",
    id: "n",
    status: "active",
    intent: "order",
    subject,
    contained: [{ resourceType: "Medication", id: "own", code: { text: "Warfarin" } }],
    medicationReference: { reference: "#own" },
  },
  { resourceType: "Binary", id: "b", contentType: "text/plain", data: btoa("Dear colleague") },
  {
    resourceType: "DocumentReference",
    id: "l",
    status: "current",
    subject,
    content: [{ attachment: { contentType: "text/plain", url: "Binary/b" } }],
  },
];

function chartOf(content) {
  const author = { id: "b".repeat(32), organisation: "Hospital", role: "practitioner" };
  return buildChart({ patient: PATIENT, records: [{ id: "c".repeat(32), stored: 1, author, content }] });
}

async function shared(choose, reader = {}) {
  const entry = RESOURCES.map((resource) => ({ resource }));
  const chart = await chartOf({ resourceType: "Bundle", type: "collection", entry });
  const { bundle } = excerptOf(chart, [...chart.problems, ...chart.medications, ...chart.notes], choose(chart), reader);
  const text = JSON.stringify(bundle);
  return { text, read: await chartOf(JSON.parse(text)) };
}

test("a medicine comes with its drug, and names no entry that was not chosen", async () => {
  const { text, read } = await shared((chart) => chart.medications);
  assert.deepEqual(read.medications.map(({ name }) => name).sort(), ["Amitriptyline", "Warfarin"]);
  assert.doesNotMatch(text, new RegExp(`Depression|Anorexia|Psychiatry|Sample|1961|${PATIENT}`));
});

test("a reference between two chosen entries stays, and the patient is named on request", async () => {
  const { read } = await shared((chart) => [...chart.medications, ...chart.problems], { name: "Ann Sample" });
  assert.match(JSON.stringify(read.medications), /Depression/);
  assert.deepEqual([read.patient.name, read.patient.birthDate], ["Ann Sample", "1961-04-09"]);
});

test("a letter comes with its file", async () => {
  const { read } = await shared((chart) => chart.notes);
  assert.equal(new TextDecoder().decode(attachmentBytes(read.notes[0].attachments[0])), "Dear colleague");
});

test("a self-reported entry and a declined referral say so to the reader", async () => {
  const own = { resourceType: "AllergyIntolerance", code: { text: "Ibuprofen" } };
  const referral = { resourceType: "ServiceRequest", status: "active", intent: "order", code: { text: "Referral" } };
  const record = (digit, role, content) => ({
    id: digit.repeat(32),
    stored: 1,
    author: { id: digit.repeat(32), organisation: "Hospital", role },
    content,
  });
  const records = [record("a", "patient", own), record("b", "practitioner", referral)];
  const chart = await buildChart({ patient: PATIENT, records });
  chart.other[0].statusCode = "rejected";
  const entries = [...chart.allergies, ...chart.other];
  const [, allergy, request] = excerptOf(chart, entries, entries, {}).bundle.entry.map(({ resource }) => resource);
  assert.deepEqual(allergy.note, [{ text: "Self-reported" }]);
  assert.deepEqual([request.status, request.note], ["revoked", undefined]);
});
