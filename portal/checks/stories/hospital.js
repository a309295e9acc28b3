// What a hospital sends reaches both sides unchanged: letters, results beyond a limit, appointments and critical values.

import assert from "node:assert/strict";
import { all } from "../../../sdk/javascript/src/index.js";
import { bundle, newUser, share, store, userOf } from "../people.js";
import { allergy, daysAhead, note, prescription, registration, result } from "../resources.js";

const PNG = "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==";
const LETTER =
  "<table><tr><th>Medicine<th>Morning<th>Evening<tr><td>Furosemide<td>1<td><tr><td>Zopiclone<td><td>1</table><ol><li>Rest</ol>";
const DRUGS = "Apixaban Bisoprolol Candesartan Digoxin Eplerenone Furosemide Gliclazide Insulin Metformin Omeprazole";

export async function hospital(stage) {
  const [owner, author] = [await newUser(stage, "newborn"), await userOf(stage, "doctor-a")];
  const reader = await newUser(stage, "paediatrician", "practitioner");
  await share(owner, reader);
  const add = (...resources) => store(author, owner, bundle(...resources), { title: "Visit" });
  const mother = { name: { text: "Kim Sample" }, relationship: [{ text: "mother" }] };
  await store(
    author,
    owner,
    { ...registration(stage.secret("Robin Sample-Qw"), daysAhead(-20), "A-2020"), gender: "male", contact: [mother] },
    { title: "Registration", kind: "patient" },
  );
  const patient = await stage.visitor("newborn", { timezoneId: "Asia/Tokyo" });
  const doctor = await stage.visitor("paediatrician", { timezoneId: "UTC" });
  for (const part of [letters, graphs, criticalCount, appointment, ownEntries, inbox, summary])
    await part({ owner, reader, patient, doctor, add });
}

async function letters({ patient, add }) {
  const content = [
    note("2026-01-01", LETTER, "text/html"),
    note("2026-01-01", "{\\rtf1 Take {\\strike two}one.}", "text/rtf"),
    note("2026-01-01", Buffer.from(PNG, "base64"), "image/png"),
  ].flatMap((it) => it.content);
  await add({ ...note("2026-01-01", ""), content });
  await patient.go("#/health/notes");
  const cells = (row) => patient.page.locator(".letter tr", { hasText: row }).locator("td").allInnerTexts();
  assert.deepEqual(
    [await cells("Furosemide"), await cells("Zopiclone")],
    [
      ["Furosemide", "1", ""],
      ["Zopiclone", "", "1"],
    ],
  );
  assert.match(await patient.page.locator(".letter del").textContent(), /two$/);
  assert.equal(await patient.page.locator("main .entry img").count(), 1);
  assert.equal(`${(await patient.saved("Download the original")).buffer}`, LETTER);
  await patient.shot("letter");
}

async function graphs({ patient, add }) {
  const beyond = { ...result("INR", "2025-03-01"), valueQuantity: { value: 8, comparator: ">", unit: "mmol/L" } };
  await add(result("INR", "2022-03-01", 4.1), result("INR", "2024-09-01", 4.2), beyond);
  await patient.go("#/health/results");
  await patient.unfold("INR");
  const labels = () => patient.page.locator(".graph-value").allTextContents();
  await patient.sees("Newest: >8 mmol/L, 1 Mar 2025");
  assert.deepEqual((await labels()).sort(), ["4.1", "4.2", ">8"]);
  await patient.shot("graph");
  await patient.click("1 year");
  assert.deepEqual((await labels()).sort(), ["4.2", ">8"]);
}

async function criticalCount({ owner, reader, patient }) {
  const count = {
    ...result("Colony count", "2025-03-01T20:00:00Z", 0, "HH"),
    valueQuantity: { value: 100_000_000, unit: "{CFU}/mL" },
  };
  const { id } = await store(reader, owner, bundle(count), { title: "Culture" });
  const size = patient.page.viewportSize();
  await patient.page.setViewportSize({ width: 320, height: 640 });
  // An alert gives the reader's own day.
  const inTokyo = await patient.stage.visitor("paediatrician", { timezoneId: "Asia/Tokyo" });
  await (await inTokyo.go(`#/patient/${owner.id}`)).sees(/100000000 CFU\/mL, CRITICALLY HIGH.*on 2 Mar 2025/);
  await inTokyo.page.context().close();
  await (await patient.go("#/health")).sees("100000000", "2 Mar 2025");
  await patient.misses("contact your doctor now");
  const number = patient.page.locator(".value > strong", { hasText: "100000000" });
  assert.equal(await number.evaluate((it) => it.getClientRects().length), 1);
  await patient.page.setViewportSize(size);
  await reader.contracts.records.retract(id);
}

async function appointment({ patient, add }) {
  await add({
    resourceType: "Appointment",
    status: "booked",
    description: "Hearing test",
    start: `${daysAhead(3)}T01:30:00Z`,
    patientInstruction: "Feed him before you come.",
    contained: [{ resourceType: "Location", id: "room", name: "Audiology", address: { text: "2 Example Street" } }],
    participant: [{ actor: { reference: "#room" }, status: "accepted" }],
  });
  for (const page of ["Home", "Visits"]) {
    await patient.click(page);
    await patient.sees("Hearing test", "10:30", "Audiology, 2 Example Street", "Feed him before you come.");
  }
  await patient.misses("No upcoming visits");
  await patient.shot("hospital-appointment");
}

async function ownEntries({ patient }) {
  await patient.go("#/health/results");
  await patient.submit("Add a reading from home", { value: "78", lower: "124" }, "Add to my chart");
  await patient.sees("The upper value must be higher");
  await patient.fill({ value: "124", lower: "78" });
  await patient.shot("own-reading");
  await patient.click("Add to my chart");
  await patient.sees("124/78 mmHg", "Self-reported");
  await patient.click("Allergies");
  await patient.submit("Add an allergy", { name: "Kiwi" }, "Add to my chart");
  await patient.sees("Kiwi", "Self-reported");
  await patient.click("Medications");
  await patient.submit("Add a medicine", { name: "Vitamin D", dose: "One drop daily" }, "Add to my chart");
  await patient.sees("One drop daily", "Self-reported");
  await patient.click("Remove");
  await patient.misses("Vitamin D");
}

async function inbox({ owner, reader, doctor, add }) {
  const logged = async () => (await all(owner.contracts.audit.listMine)).length;
  await doctor.click("Inbox");
  await doctor.sees("No new results");
  await add(result("Sodium", daysAhead(-1), 4), result("Potassium", daysAhead(-1), 6.9, "HH"));
  await doctor.sees("Critical result", "6.9 mmol/L", "Sodium", "Robin Sample");
  await (await doctor.settled()).shot("inbox-results");
  const elsewhere = await doctor.stage.visitor("paediatrician");
  const before = await logged();
  await elsewhere.click("Inbox");
  await elsewhere.click("Mark as seen", "Potassium");
  await doctor.click("Refresh");
  await doctor.sees("No new results");
  assert.equal(await logged(), before);
  // Synchronisation can write under the reader's own name.
  const own = await store(reader, owner, bundle(result("Calcium", daysAhead(-1), 5.9, "H")), { title: "Visit" });
  await (await doctor.click("Refresh")).sees("Calcium");
  await reader.contracts.records.retract(own.id);
}

async function summary({ owner, doctor, add }) {
  await add(
    allergy("Penicillin", "Anaphylaxis"),
    allergy("Latex", "Hives"),
    ...DRUGS.split(" ").map((it) => prescription(`${it} 5 mg`, "One tablet twice daily")),
  );
  await doctor.page.setViewportSize({ width: 1440, height: 900 });
  await doctor.go(`#/patient/${owner.id}`);
  assert.match(await doctor.page.locator(".banner").innerText(), /20 days.*Male.*Kim Sample \(mother\)/s);
  for (const title of ["Allergies", "Medications", "Results"]) {
    const { y, height } = await doctor.page.locator(".summary section", { hasText: title }).first().boundingBox();
    assert.ok(y + height <= 900, `${title} end at ${y + height}`);
  }
}
