// Entries that look current and normal, but are not. The patient is on her own device, which stores her chart.

import assert from "node:assert/strict";
import { bundle, store, userOf } from "../people.js";
import { allergy, condition, note, PDF, prescription, result } from "../resources.js";
import { numberOf, signUp } from "./sign-up.js";

const timed = (name, repeat) => ({
  ...prescription(name),
  dosageInstruction: [{ timing: { repeat: { frequency: 1, period: 1, periodUnit: "d", ...repeat } } }],
});

const warfarin = (status, authoredOn) => ({
  ...prescription("", "Once daily", status),
  medicationCodeableConcept: {
    text: "Warfarin 5 mg",
    coding: [{ system: "http://www.nlm.nih.gov/research/umls/rxnorm", code: "855332" }],
  },
  authoredOn,
});

export async function doubts(stage) {
  const patient = await stage.visitor(undefined, { timezoneId: "Europe/London" });
  await signUp(patient, "+447700900777", { name: stage.secret("Doubting Sample"), stays: true });
  const [owner, doctor] = [{ id: await numberOf(patient) }, await userOf(stage, "doctor-a")];
  const add = (...resources) => store(doctor, owner, bundle(...resources), { title: "Visit" });
  const first = await add(
    warfarin("active", "2026-01-12"),
    prescription("Digoxin 0.125 mg", "At night", "on-hold"),
    timed("Doxycycline 100 mg", { boundsPeriod: { start: "2022-01-01", end: "2022-01-08" } }),
    timed("Methotrexate 15 mg", { dayOfWeek: ["mon"] }),
    { ...prescription("Metformin", "Any dose"), doNotPerform: true },
    { ...prescription("Co-codamol 30/500", "As needed"), intent: "proposal" },
    timed("Azithromycin 500 mg", { boundsDuration: { value: 3, code: "d" } }),
    prescription("Co-trimoxazole 960 mg", "Twice daily"),
    { ...prescription("Atenolol 25 mg", "Once daily"), status: undefined },
    allergy("Trimethoprim", "Rash"),
    allergy("Codeine", "Anaphylaxis"),
    { ...result("Haemoglobin", "2026-03-01T01:00:00+09:00", 0), valueQuantity: { value: 7, unit: "g/dL" } },
    note("2026-03-01", PDF, "application/pdf"),
  );
  await add(condition("Depressive episode"), warfarin("stopped", "2026-05-01"));
  await marks(patient);
  await patient.page.reload();
  await marks(await patient.settled());

  await patient.go("#/privacy");
  await patient.fill({ subject: { label: "Mental health" } });
  await patient.click("Find records");
  await patient.sees(/only one side of this contradiction: Warfarin/);

  await patient.go("#/health/medications");
  await doctor.contracts.records.retract(first.id);
  await patient.page.reload();
  await patient.sees("No current medication is in the available records.");
}

async function marks(patient) {
  await patient.go("#/health/medications");
  const rows = await patient.page.locator("section", { hasText: "Current medications" }).locator("li").allInnerTexts();
  const of = (name) => rows.find((it) => it.startsWith(name));
  assert.match(of("Warfarin"), /Records disagree.*stopped/s);
  assert.deepEqual([of("Doxycycline"), of("Azithromycin")], [undefined, undefined]);
  assert.match(of("Co-trimoxazole"), /Records disagree/);
  assert.match(of("Co-codamol"), /Only proposed/);
  assert.match(of("Methotrexate"), /once on these days only.*Monday/i);
  assert.equal(of("Metformin"), undefined);
  assert.deepEqual(rows.filter((it) => it.includes("Request a refill")).sort(), [of("Atenolol"), of("Methotrexate")]);
  await patient.sees("A current medicine matches a recorded allergy", "a later entry says that it was stopped");
  await patient.misses(/Entries to compare|Trimethoprim|doctor now/);
  await patient.click("Results");
  await patient.unfold("Haemoglobin");
  await patient.sees("Not compared with the range", "28 Feb 2026", "16:00");
  await patient.click("Visit notes");
  await patient.unfold("Progress note");
  await patient.unfold("Open “");
  assert.equal(`${(await patient.saved("Download")).buffer}`, PDF);
}
