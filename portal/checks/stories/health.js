// A patient with two hospitals reads her chart, asks for a refill, hides a subject and takes her data along.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { utf8 } from "../../../sdk/javascript/src/index.js";
import { bundle, newUser, share, store, userOf } from "../people.js";
import { allergy, condition, daysAhead, note, PDF, prescription, registration, result } from "../resources.js";

export async function health(stage) {
  const [owner, first, second] = [
    await newUser(stage, "two-hospitals"),
    await userOf(stage, "doctor-a"),
    await userOf(stage, "doctor-b"),
  ];
  await share(owner, second);
  const add = (author, title, ...resources) => store(author, owner, bundle(...resources), { title });
  await add(
    first,
    "Registration",
    registration(stage.secret("Hanna Sample-Qx"), "1961-04-05", "A-4711"),
    allergy("Penicillin", "Anaphylaxis"),
  );
  await add(
    first,
    "Check-up",
    result("Potassium", "2024-03-01", 4.1),
    prescription("Warfarin 5 mg", "Once daily", "stopped"),
    result("Potassium", "2023-03-01", 16, undefined, "mg/dL"),
  );
  await add(
    second,
    "Cardiology",
    result("Potassium", "2025-03-01", 4.8),
    prescription("Apixaban 5 mg", "One tablet twice daily"),
    note("2025-03-01", stage.secret("Rhythm is stable on the new tablets.")),
  );
  await add(
    first,
    "Consultation",
    condition("Depressive episode"),
    prescription("Sertraline 50 mg", "In the morning"),
    allergy("Latex", "Hives"),
  );
  await store(first, owner, utf8(PDF), { title: "Entlassbrief ../Müller", date: "2024-05-02", source: "letter.pdf" });
  const patient = await stage.visitor("two-hospitals");
  const scene = { stage, patient, owner, first, second, add };
  for (const part of [results, medications, documents, hiding, exporting, comparisons]) await part(scene);
}

async function results({ patient, first, add }) {
  await patient.misses("A new result");
  const wrong = await add(first, "Laboratory", result("Potassium", daysAhead(-1), 6.9, "HH"));
  await patient.go("#/");
  await patient.sees("Critical result");
  await patient.shot("home-attention");
  await patient.click("A new result");
  await patient.unfold("Potassium");
  await patient.sees("6.9 mmol/L", "critically high", "HospitalB", "16 mg/dL", "Results in another unit: mg/dL");
  const lines = await patient.page.locator(".graph polyline").evaluateAll((all) => all.map((it) => it.points.length));
  assert.deepEqual(lines, [3, 1]);
  await patient.shot("results");
  await patient.click("Home");
  await patient.sees("Critical result");
  await patient.misses("A new result");
  await first.contracts.records.retract(wrong.id);
  await patient.go("#/health/results");
  await patient.sees("4.8 mmol/L");
  await patient.misses("6.9 mmol/L");
}

async function medications({ patient, first, add }) {
  const issue = {
    severity: "warning",
    code: "incomplete",
    diagnostics: "the pharmacy system did not answer",
    expression: ["MedicationRequest"],
  };
  await add(first, "Not delivered", { resourceType: "OperationOutcome", issue: [issue] });
  await patient.click("Medications");
  await patient.sees("One tablet twice daily", "Prescribed by Dr Example", "This page may be incomplete.");
  await patient.misses("Warfarin");
  await patient.unfold("Stopped or completed");
  await patient.sees("Warfarin");
  await patient.shot("medications");
  await patient.page.evaluate("window.hesitates = true");
  await patient.page.locator("li", { hasText: "Apixaban" }).getByText("Request a refill").click();
  await patient.page.getByRole("dialog").getByText("Go back").click();
  await patient.page.evaluate("window.hesitates = false");
  await patient.settled();
  await patient.misses("Refill requested");
  await patient.click("Request a refill", "Apixaban");
  await patient.sees(/Refill requested on .*, no answer yet/);
  await patient.click("Allergies");
  await patient.sees("Reaction: Anaphylaxis");
  await patient.misses("This page may be incomplete.");
  await patient.click("Messages");
  await patient.click("Refill request: Apixaban 5 mg");
  await patient.sees("Refill request: Apixaban 5 mg");
}

async function documents({ patient }) {
  await patient.click("Health");
  await patient.shot("summary");
  await patient.click("Visit notes");
  await patient.sees("Rhythm is stable");
  await patient.unfold("Entlassbrief");
  await patient.page.locator("iframe.pdf").waitFor();
  await patient.shot("visit-notes");
  await patient.click("Open the document");
  assert.equal(await patient.page.locator("iframe.pdf").count(), 1);
  // The browser's own viewer draws the page a moment after the frame has loaded.
  await patient.page.waitForTimeout(2000);
  await patient.shot("pdf");
}

async function hiding({ stage, patient, first, add }) {
  await patient.click("Sharing");
  await patient.click("Hide by subject");
  const preview = () => patient.page.locator(".preview").innerText();
  assert.match(await preview(), /Sertraline/);
  await patient.fill({ subject: { label: "Mental health" } });
  await patient.click("Find records");
  await patient.sees("Doctors would no longer see these allergies: Latex", "could not be searched");
  await patient.sees(/cannot be separated, so they would be hidden too: Latex/);
  await patient.unfold("could not be classified");
  await patient.sees(/^Apixaban 5 mg · /);
  assert.match(await preview(), /Apixaban/);
  assert.doesNotMatch(await preview(), /Sertraline|Depressive/);
  await patient.shot("hide-by-subject");
  await patient.click("Hide the selected entries");
  await add(first, "Follow-up", note("2026-02-01", "Her depression is better."), allergy("Iodine", "Rash"));
  const coding = [{ system: "http://hl7.org/fhir/sid/icd-10", code: "F60.3" }];
  const later = await add(first, "Clinic", { ...condition(), code: { text: "EUPD", coding } });
  await add(first, "Allergy test", allergy("Peanut", "Hives"));
  const [doctor, reader] = [await stage.visitor("doctor-b"), await userOf(stage, "doctor-b")];
  const chart = () => doctor.go(`#/patient/${later.owner}`);
  await (await chart()).sees("Apixaban", "withheld until the patient has checked them");
  await doctor.misses(/EUPD|Iodine|Peanut/);
  await (await doctor.go("#/inbox")).sees("New records wait for these patients' screening");
  await assert.rejects(reader.records.open(later.id, "TREAT"), { code: "CR-VLT-031" });
  await patient.click("Home");
  await patient.sees("New records about a hidden subject were hidden", "Records hidden: 1", "Records to review: 1");
  await (await chart()).sees("Peanut", "withheld until");
  await doctor.misses(/EUPD|Iodine/);
  await patient.click("Your doctors cannot read new records until you check them");
  await patient.shot("check-new-records");
  await patient.click("Hide the selected entries");
  await (await chart()).sees("Apixaban");
  await doctor.misses(/Sertraline|Depress|EUPD|withheld until/);
  await doctor.click("Visit notes");
  await doctor.sees("Rhythm is stable");
  await doctor.misses("depression");
  await add(first, "Check-up", note("2026-03-01", "The wound has healed."));
  await (await patient.click("Home")).click("Your doctors cannot read new records until you check them");
  await patient.click("Hide nothing, and let my doctors read these");
  await patient.sees("Your doctors can now read these records.");
  await (await (await chart()).click("Visit notes")).sees("The wound has healed");
}

async function exporting({ stage, patient }) {
  await patient.click("Health");
  const archive = stage.net.file("all.zip", (await patient.saved("Download everything")).buffer);
  const unzip = (...args) => execFileSync("unzip", args, { cwd: stage.net.root, encoding: "utf8" });
  const index = JSON.parse(unzip("-p", archive, "index.json"));
  assert.equal(unzip("-t", archive).match(/ OK$/gm).length, 14);
  assert.match(unzip("-p", archive, "My chart.html"), /Rhythm is stable.*Warfarin.*4\.8.*Refill request: Apixaban/s);
  assert.match(
    index.find((it) => it.source === "letter.pdf").file,
    /^records\/2024-05-02 Entlassbrief Müller \(\d+\)\.pdf$/,
  );
  assert.equal(unzip("-p", archive, "*.pdf"), PDF);
  await patient.click("Print or download the summary");
  await patient.shot("print");
  const summary = `${(await patient.saved("Download")).buffer}`;
  assert.match(summary, /Hanna Sample.*Penicillin.*Apixaban/s);
  assert.doesNotMatch(summary, /Sertraline|Warfarin/);
}

async function comparisons({ stage, patient, owner, second, add }) {
  await add(second, "Review", prescription("Apixaban 5 mg", "5 MG BID"));
  const doctor = await stage.visitor("doctor-b");
  await (await doctor.go(`#/patient/${owner.id}`)).sees("Entries to compare: 1", /Apixaban 5 mg: active, 5 MG BID/);
  await (await patient.go("#/health/medications")).sees("5 MG BID");
  await patient.misses(/Entries to compare|disagree|doctor now/);
}
