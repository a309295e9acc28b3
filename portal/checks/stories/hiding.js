// A patient with a synchronised chart hides a subject and a single entry, unhides one, and shares entries by link.

import assert from "node:assert/strict";
import { mkdirSync } from "node:fs";
import { newUser, share, userOf } from "../people.js";

const subject = { reference: "Patient/1" };
const atVisit = { subject, encounter: { reference: "Encounter/visit" } };
const diagnosis = (id, text, place) => ({ resourceType: "Condition", id, code: { text }, ...place });
const order = (id, text, more) => ({
  resourceType: "MedicationRequest",
  id,
  status: "active",
  intent: "order",
  authoredOn: "2026-05-04",
  medicationCodeableConcept: { text },
  ...atVisit,
  ...more,
});
const CHART = [
  { resourceType: "Patient", id: "1", name: [{ given: ["Synced"], family: "Sample" }], birthDate: "1961-04-09" },
  {
    resourceType: "Encounter",
    id: "visit",
    status: "finished",
    class: { code: "AMB" },
    type: [{ text: "Check-up" }],
    reasonCode: [{ text: "Depression" }],
    period: { start: "2026-05-04" },
    subject,
  },
  diagnosis("mood", "Depression", atVisit),
  diagnosis("heart", "Atrial fibrillation", atVisit),
  diagnosis("joint", "Gout", { subject }),
  order("first", "Sertraline 50 mg"),
  order("second", "Warfarin 5 mg", {
    reasonReference: [{ reference: "Condition/heart", display: "Atrial fibrillation" }],
  }),
  order("third", "Allopurinol 100 mg", { encounter: undefined, reasonCode: [{ text: "Gout" }] }),
];

export async function hidingAndLinks(stage, name = "synchronised") {
  const { net } = stage;
  const owner = await newUser(stage, name);
  await newUser(stage, `${name}-system`, "practitioner");
  await net.run("consent", "allow-writing", "HospitalA", "--as", name);
  mkdirSync(`${net.root}/${name}`);
  net.file(`${name}/all.ndjson`, CHART.map((resource) => JSON.stringify(resource)).join("\n"));
  const patients = net.file(`${name}.csv`, `${name},Patient/1\n`);
  await net.run("sync", name, "--patients", patients, "--name", name, "--once", "--as", `${name}-system`);
  const patient = await stage.visitor(name);
  await patient.go("#/sharing");
  const clinicians = await patient.page.getByRole("form", { name: "Give access" }).locator("option").allInnerTexts();
  assert.doesNotMatch(clinicians.join(), /-system/);

  await share(owner, await userOf(stage, "doctor-b"));
  const doctor = await stage.visitor("doctor-b");
  const chart = async () => (await doctor.go(`#/patient/${owner.id}`)).page.locator("main").innerText();
  await hiding(patient, chart);
  await sharing(stage, patient);
}

const tick = async (patient, label) => {
  await patient.page.getByRole("checkbox", { name: label }).first().check();
  await patient.settled();
};

async function hiding(patient, chart) {
  await patient.go("#/privacy");
  await patient.fill({ subject: { label: "Mental health" } });
  await patient.click("Find records");
  const ticked = await patient.page.locator("li label:has(:checked)").allInnerTexts();
  assert.deepEqual(ticked.map((label) => label.split(" · ")[0]).sort(), [
    "Depression",
    "Sertraline 50 mg",
    "Visit: Check-up",
  ]);
  await patient.shot("hide-entries");
  await patient.click("Hide the selected entries");
  const withoutSubject = await chart();
  assert.match(withoutSubject, /Warfarin/);
  assert.match(withoutSubject, /Atrial fibrillation/);
  assert.match(withoutSubject, /HospitalA|Hospital A/);
  assert.doesNotMatch(withoutSubject, /Depression|Sertraline/);

  await patient.unfold("Or choose single entries");
  await patient.unfold("Conditions (2)");
  await tick(patient, /^Gout/);
  await patient.sees(/would stay visible, and mention what you selected: Allopurinol/);
  await patient.click("Select these too");
  await patient.shot("hide-single-entries");
  await patient.click("Hide the selected entries");
  assert.doesNotMatch(await chart(), /Gout|Allopurinol/);

  await tick(patient, /^Allopurinol/);
  await patient.click("Unhide the selected entries");
  assert.match(await chart(), /Allopurinol/);
}

async function sharing(stage, patient) {
  await patient.go("#/links");
  await patient.misses(/Sertraline|Depression/);
  await patient.unfold("Medications (2)");
  await tick(patient, "Select all 2: Medications");
  await patient.sees("What you selected mentions these hidden entries: Gout");
  await patient.shot("link-entries");
  await patient.click("Create link");
  const address = await patient.page.locator("main code").textContent();
  const reader = await stage.visitor();
  await reader.go(new URL(address).hash);
  await reader.click("Open");
  await reader.sees("Synced Sample", "Warfarin", "Allopurinol");
  await reader.shot("shared-entries");
  assert.doesNotMatch(`${(await reader.saved("Download")).buffer}`, /Sertraline|Depression|fibrillation|Check-up/);

  await patient.go("#/privacy");
  await patient.unfold("Or choose single entries");
  await patient.unfold("Medications (2)");
  await tick(patient, /^Warfarin/);
  await patient.click("Hide the selected entries");
  await patient.go("#/links");
  await patient.sees("Paused while a record is hidden");
}
