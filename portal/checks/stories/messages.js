// Conversations, drafts, unread marks on two devices, and the clinician's inbox.

import assert from "node:assert/strict";
import { share, store } from "../people.js";
import { prescription } from "../resources.js";
import { newDoctor, newPatient, whileFailing } from "./clinic.js";

const LONG = `${"The new tablets are easy to take. ".repeat(9)}\nSince last night I have <b>chest pain</b>.`;
const FILE = { name: "diary.txt", mimeType: "text/plain", buffer: Buffer.from("It itches at night.") };

export async function messages(stage) {
  const [cleo, dan, doc] = [
    await newPatient(stage, "Cleo Synthetic"),
    await newPatient(stage, "Dan Synthetic"),
    await newDoctor(stage),
  ];
  const cast = { stage, cleo, dan, doc, patient: await cleo.open(), doctor: await doc.open() };
  await cast.patient.go("#/messages");
  await cast.patient.sees("No messages yet", "first share your chart with a doctor");
  for (const { login } of [cleo, dan]) await stage.net.run("consent", "grant", "--to", doc.login, "--as", login);
  const until = Math.floor(Date.now() / 1000) + 86_400;
  await cleo.person.consent.give({ grantee: { subject: doc.id }, verbs: ["submit"], purposes: ["TREAT"], until });
  for (const part of [writing, answering, reading, quiet, addressing, refill, ended]) await part(cast);
}

async function writing({ stage, cleo, doc, patient }) {
  await patient.go("#/messages");
  await patient.sees(`Visible to ${doc.login},`);
  stage.secret(`${FILE.buffer}`);
  await patient.fill({ subject: stage.secret("My new tablets"), text: stage.secret(LONG) });
  await whileFailing(patient, /\/relay\/.*\/Put$/, () => patient.click("Send"));
  assert.notEqual(await patient.page.locator("form [role=alert]").textContent(), "");
  assert.equal(await patient.page.getByLabel("Your message").inputValue(), LONG);
  const phone = await cleo.open();
  await phone.go("#/messages");
  await phone.fill({ file: { ...FILE, buffer: Buffer.alloc(0) } });
  await (await phone.click("Send")).sees("This file is empty.");
  await phone.fill({ file: FILE });
  await phone.click("Send");
  assert.deepEqual(await phone.page.locator(".thread .written").allTextContents(), [LONG]);
  await phone.page.context().close();
  await patient.go("#/messages");
  assert.equal(await patient.page.getByLabel("Your message").inputValue(), "");
}

async function answering({ stage, cleo, dan, doctor }) {
  const add = ({ person }, content) =>
    person.records.add(Buffer.from(content), { card: { title: "Cut…", kind: "message" } });
  await add(cleo, JSON.stringify({ resourceType: "Communication", payload: [{ contentString: "Without a subject" }] }));
  await add(dan, "Plain text from a script");
  await doctor.go("#/inbox");
  await doctor.sees(
    "Cleo Synthetic",
    "I have <b>chest pain</b>.",
    "Without a subject",
    "Dan Synthetic",
    "Plain text from a script",
  );
  await doctor.sees("Born 3 Feb 1980 · Identity not verified");
  await doctor.shot("inbox");
  assert.deepEqual((await doctor.saved("Download")).buffer, FILE.buffer);
  await doctor.click("Mark as read", "Dan Synthetic");
  await doctor.misses("Plain text from a script");
  await doctor.click("Reply", "My new tablets");
  await doctor.fill({ text: stage.secret("Please call the emergency number now.") });
  await doctor.click("Send");
  await doctor.click("Add to chart");
  assert.ok((await cleo.person.records.mine()).some((it) => it.card.title === FILE.name));
  await doctor.go("#/inbox");
  await doctor.misses("chest pain");
  await doctor.click("Close without a reply", "Without a subject");
  await doctor.sees("No open messages or requests.");
}

async function reading({ cleo, patient }) {
  await patient.go("#/messages");
  await patient.sees("1 unread", "General messages");
  await patient.shot("messages");
  await patient.click("My new tablets");
  assert.deepEqual(await patient.page.locator(".thread .written").allTextContents(), [
    LONG,
    "Please call the emergency number now.",
  ]);
  await patient.shot("conversation");
  const tablet = await cleo.open();
  await tablet.go("#/messages");
  await tablet.sees("My new tablets");
  assert.equal(await tablet.page.locator("main li", { hasText: "My new tablets" }).getByText("unread").count(), 0);
  await tablet.page.context().close();
}

/** A device without any cached metadata accesses only the chart that has something new. */
async function quiet({ stage, cleo, dan, doc, doctor }) {
  const accessLog = ({ login }) => stage.net.text("audit", "list", "--as", login);
  const device = (await doc.open()).page.context();
  await cleo.person.records.add(Buffer.from("Thank you"), { card: { title: "Thank you", kind: "message" } });
  const before = [await accessLog(cleo), await accessLog(dan)];
  const other = await stage.tab(device);
  await other.page.goto(`${new URL(doctor.page.url()).origin}/#/inbox`);
  await other.settled();
  await other.sees("Thank you");
  await other.misses("Dan Synthetic");
  assert.notEqual(await accessLog(cleo), before[0]);
  assert.equal(await accessLog(dan), before[1]);
  await device.close();
  await whileFailing(doctor, /\/api\/private\//, () => doctor.go("#/inbox"));
  await doctor.sees("CR-POR-007", "No open referrals.", "No open alerts.");
  await doctor.misses("No open messages or requests.");
}

async function addressing(cast) {
  const { stage, cleo, doc, patient, doctor } = cast;
  cast.other = await newDoctor(stage);
  cast.grant = await share(cleo.person, cast.other);
  await patient.go("#/messages");
  assert.equal(await patient.page.locator("[name=to]").inputValue(), "");
  await patient.fill({ to: { label: cast.other.login }, subject: "A rash", text: stage.secret("It is spreading.") });
  await patient.sees(new RegExp(`Visible to .*${doc.login}`));
  await patient.shot("message-recipient");
  await patient.click("Send");
  await patient.sees(`to ${cast.other.login}`);
  assert.equal(await patient.page.locator("[name=to]").inputValue(), cast.other.id);
  await (await doctor.go("#/inbox")).sees("Thank you");
  await doctor.misses("It is spreading.");
  const colleague = await cast.other.open();
  await (await colleague.go("#/inbox")).sees("It is spreading.");
  await colleague.page.context().close();
}

/** The prescriber is preselected, and the patient cannot approve her own request. */
async function refill({ stage, cleo, doc, patient, doctor, grant }) {
  await store(doc.person, cleo, prescription("Ramipril 5 mg", "Once daily"), { title: "Prescription" });
  await (await patient.go("#/health/medications")).click("Request a refill");
  const request = (await cleo.person.records.mine()).find((it) => it.card.title.startsWith("Refill request"));
  await store(
    cleo.person,
    cleo,
    {
      resourceType: "Communication",
      extension: [{ url: "urn:carecord:refill", valueCode: "approved" }],
      partOf: [{ identifier: { system: "urn:carecord:record", value: request.id } }],
      payload: [{ contentString: "Approved by myself" }],
    },
    { title: "Approved by myself", kind: "message" },
  );
  await (await doctor.go(`#/patient/${cleo.id}/medications`)).sees(/Refill requested on .*, no answer yet/);
  await (await doctor.go("#/inbox")).click("Answer the request");
  await doctor.sees("to you");
  await doctor.fill({ decision: { label: "Approve" }, note: stage.secret("Collect it at the front desk.") });
  await doctor.shot("refill-decision");
  await doctor.click("Send the decision");
  await doctor.sees(`${doc.login} approved it on`);
  await doctor.misses("Send the decision");
  await (await patient.go("#/health/medications")).sees("Refill approved on");
  await patient.shot("refill-approved");
  await cleo.person.consent.revoke(grant);
}

async function ended({ cleo, doc, patient, doctor }) {
  await cleo.person.consent.endAccess(doc.id);
  await doctor.go(`#/messages/${cleo.id}`);
  await doctor.sees("You cannot write to this patient.");
  await doctor.misses("My new tablets");
  await patient.go("#/messages");
  await patient.sees("My new tablets", "first share your chart with a doctor");
}
