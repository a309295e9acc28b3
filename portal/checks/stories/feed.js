// Each kind of record and request arrives in a patient's feed, and leaves it when it has been dealt with.

import assert from "node:assert/strict";
import { mkdirSync } from "node:fs";
import { randomId, utf8 } from "../../../sdk/javascript/src/index.js";
import { bundle, newUser, share, store, userOf } from "../people.js";
import { allergy, condition, daysAhead, note, PDF, prescription, result } from "../resources.js";

const DAY_SECONDS = 86_400;
const today = daysAhead(0);
const named = (resourceType, text, more) => ({ resourceType, status: "completed", code: { text }, ...more });

/** What is written, the feed's row for it, and the name beneath. */
const ENTRIES = [
  [result("Calcium", "2019-05-02", 4.2), "Earlier entries were added to your chart", "Calcium"],
  [result("Ferritin", today, 4.2), "A new result", "Ferritin"],
  [{ ...prescription("Linagliptin", "One daily"), authoredOn: today }, "New or changed medications", "Linagliptin"],
  [allergy("Iodine", "Rash"), "New in Allergies", "Iodine"],
  [condition("Gout"), "New in Conditions", "Gout"],
  [
    named("Immunization", "", { vaccineCode: { text: "Tetanus" }, occurrenceDateTime: today }),
    "New in Immunisations",
    "Tetanus",
  ],
  [note(today, "The wound has healed."), "New letters or visit notes", "Progress note"],
  [named("Procedure", "Colonoscopy", { performedDateTime: today }), "Other news in your chart", "Colonoscopy"],
];

/** Returns how many kinds were tried. */
export async function feed(stage) {
  const owner = await newUser(stage, "feed-patient");
  const doctor = await userOf(stage, "doctor-a");
  const grant = await share(owner, doctor, { verbs: ["read", "submit", "forward"], delegate: 1 });
  const patient = await stage.visitor("feed-patient");
  const scene = { stage, owner, doctor, grant, patient };
  assert.deepEqual(await rowsOf(patient), ["No hospital has confirmed your account yet."]);
  assert.ok((await patient.page.locator("header nav a").count()) <= 7);
  await patient.misses(/^(Monitoring|Health credentials)$/);
  let kinds = 0;
  for (const part of [entries, changes, documents, visits, requests, referrals, emergency, gaps]) {
    kinds += await part(scene);
    await patient.go("#/");
    assert.deepEqual(await rowsOf(patient), ["No hospital has confirmed your account yet."], part.name);
  }
  await movedVisit(scene);
  await help(patient);
  return kinds;
}

const rowsOf = ({ page }) => page.locator(".feed li .lead-icon > div > :first-child").allInnerTexts();

/** Follows a row of the feed, which is then gone. */
async function follow(patient, row, beneath = "") {
  await patient.go("#/");
  const item = patient.page.locator(".feed li", { hasText: row });
  assert.ok((await item.innerText()).includes(beneath), `${row} names ${beneath}`);
  await item.getByRole("link").click();
  await patient.settled();
  await patient.go("#/");
  assert.equal(await item.count(), 0, `${row} has left the feed`);
}

/** All are in one record, and each page marks only its own. */
async function entries({ owner, doctor, patient }) {
  await store(doctor, owner, bundle(...ENTRIES.map(([resource]) => resource)), { title: "A busy day" });
  await patient.go("#/");
  assert.equal(await patient.page.locator('header a[href="#/health"] .badge').innerText(), `${ENTRIES.length}`);
  await patient.shot("home-feed");
  for (const [, row, name] of ENTRIES) await follow(patient, row, name);
  assert.equal(await patient.page.locator("header .badge").count(), 0);
  return ENTRIES.length;
}

/** What was seen on one device, in one language, is seen on all. What the patient adds is no news. */
async function changes({ stage, owner, doctor, patient }) {
  await store(owner, owner, bundle(allergy("Pollen", "Sneezing")), { title: "My own allergy" });
  const german = await stage.visitor("feed-patient", { locale: "de-DE" });
  assert.equal((await rowsOf(german)).length, 1);
  await store(doctor, owner, bundle({ ...prescription("Metformin", "Twice daily", "stopped"), authoredOn: today }), {
    title: "Review",
  });
  await patient.go("#/");
  await patient.sees(/Metformin \(stopped\)/i);
  await patient.click("Mark all as seen");
  assert.equal((await rowsOf(await german.go("#/"))).length, 1);
  await german.page.context().close();
  return 1;
}

async function documents({ owner, doctor, patient }) {
  await store(doctor, owner, utf8(PDF), { title: "Scanned letter", source: "letter.pdf" });
  await follow(patient, "A new document", "Scanned letter");
  await store(doctor, owner, utf8("Plain words."), { title: "A kind of a later release", kind: "hologram" });
  await follow(patient, "A new document", "A kind of a later release");
  return 2;
}

/** Cancelled visits are news, and do not push the real one off Home. */
async function visits({ owner, doctor, patient }) {
  const visit = (description, days, status) => ({
    resourceType: "Appointment",
    status,
    description,
    start: `${daysAhead(days)}T09:00:00Z`,
  });
  const cancelled = [1, 2, 3].map((days) => visit(`Dropped ${days}`, days, "cancelled"));
  await store(doctor, owner, bundle(...cancelled, visit("Kidney clinic", 9, "booked")), { title: "Appointments" });
  await patient.go("#/");
  await patient.sees("Cancelled: Dropped 3");
  await follow(patient, "Kidney clinic");
  const next = await patient.page.locator("section", { hasText: "Next visit" }).innerText();
  assert.match(next, /Kidney clinic/);
  assert.doesNotMatch(next, /Dropped/);
  return 2;
}

/** A gap in the source is news once, and is no failure to read. */
async function gaps({ owner, doctor, patient }) {
  const report = named("DiagnosticReport", "Old panel", {
    status: "final",
    result: [{ reference: "Observation/gone" }],
  });
  await store(doctor, owner, bundle(report), { title: "An incomplete report" });
  await (await patient.go("#/")).sees("Some information has not reached your chart");
  await patient.misses("could not be read in full");
  await patient.click("Mark all as seen");
  return 1;
}

async function referrals({ owner, doctor, patient }) {
  const order = { status: "active", intent: "order", authoredOn: today, performer: [{ display: "Dr. Kidney" }] };
  await store(doctor, owner, bundle(named("ServiceRequest", "Referral to nephrology", order)), { title: "Orders" });
  await follow(patient, "Referral to nephrology (Ordered)", "To Dr. Kidney");
  await (await patient.go("#/messages")).sees("Referrals from your hospital", "has not said whether it was accepted");
  return 1;
}

/** A reminder stays until the visit, so this comes last. */
async function movedVisit({ stage, patient }) {
  const { net } = stage;
  await newUser(stage, "feed-system", "practitioner");
  await net.run("consent", "allow-writing", "HospitalA", "--as", "feed-patient");
  mkdirSync(`${net.root}/feed-export`);
  const patients = net.file("feed-patients.csv", "feed-patient,Patient/1\n");
  const book = (days) => {
    const visit = { resourceType: "Appointment", id: "heart", status: "booked", description: "Heart clinic" };
    const resources = [
      { resourceType: "Patient", id: "1" },
      { ...visit, start: `${daysAhead(days)}T09:00:00Z`, participant: [{ actor: { reference: "Patient/1" } }] },
    ];
    net.file("feed-export/all.ndjson", resources.map((resource) => JSON.stringify(resource)).join("\n"));
    return net.run("sync", "feed-export", "--patients", patients, "--name", "feed", "--once", "--as", "feed-system");
  };
  await book(8);
  await follow(patient, "Heart clinic");
  await book(2);
  await (await patient.go("#/")).sees("Moved: Heart clinic is now on", "Moved from", "Reminder: your visit on");
  assert.match(await patient.page.title(), /^\(2\) Home/);
  await (await patient.go("#/visits")).sees("Moved from");
  await (await patient.go("#/")).click("Notifications by text message or in this browser");
  await patient.sees("Browser notifications");
}

async function requests({ stage, owner, doctor, grant, patient }) {
  const message = {
    resourceType: "Communication",
    topic: { text: "Your scan" },
    payload: [{ contentString: "Please call us." }],
  };
  await store(doctor, owner, message, { title: "Message", kind: "message" });
  await follow(patient, "Your scan", "An unread message");

  const specialist = await userOf(stage, "doctor-b");
  const referral = await doctor.consent.refer(grant, specialist.id);
  await follow(patient, "Referral");
  await specialist.contracts.consent.endReferral(referral.grant.id);
  await patient.go("#/");
  assert.match(
    await patient.page.locator(".feed section", { hasText: "Needs your attention" }).innerText(),
    /declined/i,
  );
  await doctor.consent.refer(grant, (await newUser(stage, "feed-specialist", "practitioner", "HospitalB")).id);
  await (await patient.go("#/")).click("Mark all as seen");

  const terms = { verbs: ["read"], purposes: ["TREAT"], until: Math.floor(Date.now() / 1000) + DAY_SECONDS };
  await specialist.contracts.consent.request({ id: randomId(), patient: owner.id, ...terms });
  await (await patient.go("#/")).sees("asks to read your records");
  await patient.click("Decline");
  return 4;
}

async function emergency({ stage, owner, patient }) {
  const doctor = await newUser(stage, "feed-on-call", "practitioner", "HospitalB");
  for (const registrar of ["registrar-b", "registrar-a"])
    await stage.net.run("emergency", "name", "feed-on-call", "--as", registrar);
  await doctor.consent.breakGlass(owner.id, "Unconscious on arrival");
  await follow(patient, "used emergency access");
  return 1;
}

async function help(patient) {
  assert.equal(await patient.page.locator("footer a.phone").getAttribute("href"), "tel:+442079460123");
  await patient.click("Help and contact");
  await patient.sees("Monday to Friday", "In an emergency");
  await patient.shot("help");
  await patient.click("Monitoring");
  await patient.sees("Link a device");
}
