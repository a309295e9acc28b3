// A clinician writes, corrects and withdraws entries, prescribes against an allergy, and refers the patient.

import assert from "node:assert/strict";
import { bundle, newUser, share, store } from "../people.js";
import { allergy, condition, prescription, registration, result } from "../resources.js";

export async function clinician(stage) {
  const [patient, other] = [await newUser(stage, "charted"), await newUser(stage, "next-in-line")];
  const author = await newUser(stage, "internist", "practitioner");
  await newUser(stage, "nephrologist", "practitioner", "HospitalB");
  await share(patient, author, { verbs: ["read", "submit", "forward"], delegate: 1 });
  await store(author, patient, registration(stage.secret("Omar Sample-Qy"), "1958-11-23", "A-0815"), {
    title: "Registration",
    kind: "patient",
  });
  const chart = [
    allergy("Penicillin", "Anaphylaxis"),
    condition("Hypertension"),
    prescription("Ramipril 5 mg", "Once daily"),
    result("Potassium", "2026-01-05", 4.6),
    result("Potassium", "2026-06-05", 5.6, "H"),
  ];
  await store(author, patient, bundle(...chart), { title: "Visit" });
  const doctor = await stage.visitor("internist");
  await doctor.go(`#/patient/${patient.id}`);
  assert.match(
    await doctor.page.locator(".banner").innerText(),
    /Omar Sample.*23 Nov 1958.*A-0815.*Confirmed by HospitalA.*Penicillin/s,
  );
  for (const part of [notes, prescribing, earlierVersions, referring])
    await part({ stage, doctor, author, patient, other });
}

async function notes({ stage, doctor, patient, other }) {
  const text = stage.secret("Swelling of the left ankle since Monday.");
  const draft = (visitor) => visitor.page.locator("[name=note]").inputValue();
  await doctor.fill({ name: "Progress note", note: text });
  await doctor.sees("Draft saved");
  await doctor.shot("workspace");
  await doctor.go(`#/patient/${other.id}`);
  assert.equal(await draft(doctor), "");
  await doctor.sees("Not shared with you", "Identity not shared");
  await doctor.shot("workspace-no-access");
  const elsewhere = await stage.visitor("internist");
  await elsewhere.go(`#/patient/${patient.id}`);
  assert.equal(await draft(elsewhere), text);
  await elsewhere.click("Sign the note");
  await doctor.go(`#/patient/${patient.id}/notes`);
  assert.equal(await draft(doctor), "");
  await doctor.click("Correct");
  await doctor.fill({ note: (await draft(doctor)).replace("left", "right") });
  await doctor.click("Save the correction");
  await doctor.sees("right ankle");
  await doctor.misses("left ankle");
  await doctor.click("Withdraw");
  await doctor.misses("ankle");
}

async function prescribing({ doctor, author, patient }) {
  const listed = () => doctor.page.locator("section", { hasText: "Current medications" }).innerText();
  await doctor.click("Medications");
  await doctor.fill({ entry: { label: "Prescription" }, name: "Amoxicillin 500 mg", dose: "Three times daily" });
  await doctor.page.locator("form .callout.danger", { hasText: "Penicillin" }).waitFor();
  await doctor.shot("prescription-warning");
  await doctor.click("Prescribe");
  assert.doesNotMatch(await listed(), /Amoxicillin/);

  await doctor.fill({ name: "Ibuprofen 400 mg" });
  await store(author, patient, allergy("Naproxen", "Wheezing"), { title: "Arrived while the page was open" });
  await doctor.click("Prescribe");
  await doctor.sees("Read the warning", /Naproxen/);
  await doctor.fill({ override: "Tolerated in a supervised test" });
  await doctor.click("Prescribe");
  assert.match(await listed(), /Ibuprofen.*Tolerated in a supervised test/s);
  await doctor.click("Correct or stop");
  await doctor.fill({ status: { label: "Stopped" } });
  await doctor.click("Save the correction");
  await doctor.sees("Stopped or completed (1)");
  assert.doesNotMatch(await listed(), /Ibuprofen/);
}

/** The note was corrected and then withdrawn. The prescription was only stopped. */
async function earlierVersions({ stage }) {
  const patient = await stage.visitor("charted");
  await patient.go("#/records");
  await patient.unfold("Source data and earlier versions");
  await patient.sees("Withdrawn");
  const rows = (hasText) => patient.page.locator("main li", { hasText });
  const titles = async (tag) => (await rows(tag).getByRole("link").allInnerTexts()).sort();
  assert.deepEqual(await titles("Earlier version"), ["Ibuprofen 400 mg", "Progress note"]);
  assert.deepEqual(await titles("Withdrawn"), ["Progress note"]);
  await patient.go(await rows("Earlier version").getByRole("link", { name: "Ibuprofen" }).getAttribute("href"));
  await patient.sees("Earlier version");
}

async function referring({ stage, doctor, author, patient }) {
  const reason = stage.secret("Potassium keeps rising. Please assess the kidneys.");
  const fields = { to: { label: "nephrologist (HospitalB)" }, reason, priority: { label: "Urgent" } };
  await doctor.submit("Refer to a colleague", fields, "Send the referral");
  await doctor.sees("The referral was sent.");
  const colleague = await stage.visitor("nephrologist");
  await colleague.click("Inbox");
  await colleague.sees("New referral", "Urgent");
  await colleague.misses(reason);
  await colleague.click("Decline");
  await doctor.click("Inbox");
  await doctor.sees(/^Declined$/);
  await doctor.shot("referral-declined");
  await doctor.click("Refer to someone else");
  await doctor.fill(fields);
  await doctor.click("Send the referral");
  const letters = (await patient.records.mine()).filter((it) => it.card?.kind === "referral");
  assert.deepEqual(letters.map((it) => it.status).sort(), ["active", "retracted"]);
  await colleague.click("Refresh");
  await colleague.click("Accept");
  await colleague.sees(reason, "Urgent");
  await colleague.shot("referral");
  await colleague.page.locator("li", { hasText: reason }).getByRole("link").click();
  await colleague.sees("Ramipril 5 mg", "You may not write in this chart");
  await colleague.click("Medications");
  await colleague.misses("Correct or stop");
  await doctor.click("Inbox");
  await doctor.sees("Referral to nephrologist", "Urgent", "Accepted");
  await colleague.click("Inbox");
  await colleague.click("Decline");
  await doctor.click("Refresh");
  await doctor.sees("Accepted, then declined");
  await doctor.click("Refer to someone else");
  await doctor.fill(fields);
  await doctor.click("Send the referral");
  await colleague.click("Refresh");
  await colleague.click("Accept");
  const { items: grants } = await patient.contracts.consent.listMine("", 100);
  await patient.contracts.consent.revoke(grants.find((it) => it.parent && !it.revoked).id);
  await doctor.click("Inbox");
  await doctor.sees("Revoked by the patient");
  await patient.consent.endAccess(author.id);
  await doctor.click("Refresh");
  await doctor.sees(/^Ended$/);
}
