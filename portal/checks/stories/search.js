// A hospital stay: the search finds its words, Documents has its letters, and its page says what changed.

import assert from "node:assert/strict";
import { randomId, utf8 } from "../../../sdk/javascript/src/index.js";
import { bundle, newUser, share, store } from "../people.js";

const LETTER = "<html><p>The wound has healed.</p><script>alert(1)</script></html>";
const encounter = { reference: "Encounter/stay" };
const attachment = (contentType, text) => ({ attachment: { contentType, data: btoa(text) } });
const order = (id, text, dose, authoredOn, more) => ({
  resourceType: "MedicationRequest",
  id,
  status: "active",
  intent: "order",
  medicationCodeableConcept: { text },
  dosageInstruction: [{ text: dose }],
  authoredOn,
  ...more,
});
const vaccination = (text, status) => ({
  resourceType: "Immunization",
  status,
  vaccineCode: { text },
  occurrenceDateTime: "2024-05-02",
});
const document = (text, content) => ({
  resourceType: "DocumentReference",
  status: "current",
  type: { text },
  date: "2026-03-06T10:00:00Z",
  context: { encounter: [encounter] },
  content: [content],
});

const CHART = bundle(
  { resourceType: "Patient", name: [{ text: "Trial Patient Qx9" }], birthDate: "1961-04-09" },
  {
    resourceType: "Encounter",
    id: "stay",
    status: "finished",
    type: [{ text: "Hospital stay" }],
    period: { start: "2026-03-02", end: "2026-03-06" },
  },
  { resourceType: "Condition", code: { text: "Atrial fibrillation" }, encounter },
  order("before", "Ramipril 5 mg", "Once a day", "2025-01-10"),
  order("after", "Ramipril 10 mg", "Once a day", "2026-03-06", {
    encounter,
    priorPrescription: { reference: "MedicationRequest/before" },
  }),
  order("new", "Apixaban 5 mg", "Twice a day", "2026-03-06", { encounter }),
  {
    resourceType: "MedicationStatement",
    status: "stopped",
    medicationCodeableConcept: { text: "Aspirin 100 mg" },
    effectivePeriod: { start: "2020-01-01", end: "2026-03-03" },
  },
  vaccination("Tetanus and diphtheria", "completed"),
  vaccination("Influenza", "not-done"),
  document("Discharge letter", attachment("text/plain", "She fell in the garden. Tetanus cover is up to date.")),
  document("Scanned consent", attachment("application/pdf", "%PDF-1.4\0")),
);

export async function search(stage) {
  const patientName = `patient-${randomId().slice(0, 8)}`;
  const doctorName = `doctor-${randomId().slice(0, 8)}`;
  const owner = await newUser(stage, patientName);
  const author = await newUser(stage, doctorName, "practitioner");
  await share(owner, author);
  await store(author, owner, CHART, { title: "Observations not linked to a visit", source: "ehr" });
  await store(author, owner, utf8(LETTER), { title: "Wound check", source: "wound.html" });
  await store(author, owner, utf8("Is the tetanus booster due?"), { title: "Is the…", kind: "message" });

  const patient = await stage.visitor(patientName);
  await finding(await patient.go("#/health"));
  await documents(patient);
  await stay(patient);
  await vaccinations(patient);
  await finding(await (await stage.visitor(doctorName)).go(`#/patient/${owner.id}`));
}

async function finding(visitor) {
  const { page } = visitor;
  const sent = [];
  page.on("request", (request) => sent.push(request.url(), request.postData()));
  await visitor.fill({ "chart-search": "zebra" });
  await visitor.sees("No match in what could be searched.", /was not searched \(1\)/);
  await visitor.fill({ "chart-search": "tetanus" });
  await visitor.sees("Matches: 3", "Tetanus cover is up to date.", "Is the tetanus booster due?");
  await visitor.shot("search");
  assert.doesNotMatch([...sent, page.url()].join(), /zebra|tetanus/);
  await page.locator("search").getByRole("link", { name: "Discharge letter" }).click();
  await page.locator("search").waitFor({ state: "detached" });
  await visitor.sees("She fell in the garden.");
  await page.goBack();
  await visitor.sees("Matches: 3");
}

async function documents(patient) {
  await patient.click("Documents");
  const titles = await patient.page.locator(".document-list").getByRole("link").allInnerTexts();
  assert.deepEqual(titles.sort(), ["Discharge letter", "Scanned consent", "Wound check"]);
  await patient.shot("documents");
  await patient.unfold("Source data and earlier versions");
  await patient.sees("Results and measurements");
  await patient.misses("not linked to a visit");
  await patient.click("Wound check");
  const { name, buffer } = await patient.saved("Download");
  assert.deepEqual([name, `${buffer}`], ["wound.html.txt", LETTER]);
}

async function stay(patient) {
  await patient.go("#/health/notes");
  await patient.sees("What changed at this visit");
  assert.match(
    await patient.page.locator(".visit-changes").innerText(),
    /Diagnoses\s+Atrial.*started.*Apixaban.*changed\s+Ramipril 10 mg.*Before: Ramipril 5 mg.*stopped\s+Aspirin/s,
  );
  await patient.shot("visit-changes");
}

async function vaccinations(patient) {
  await patient.go("#/health/immunisations");
  await patient.click("Print or download my vaccinations");
  const printed = /Trial Patient Qx9.*Born 9 Apr 1961.*Tetanus and diphtheria.*Not recorded as given.*Influenza/s;
  assert.match(await patient.page.locator("main").innerText(), printed);
  await patient.misses("Apixaban");
  await patient.shot("vaccinations");
  await patient.go("#/health/print");
  assert.match(await patient.page.locator("main").innerText(), printed);
}
