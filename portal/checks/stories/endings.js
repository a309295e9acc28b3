// A misfiled record is withdrawn, and a patient ends a clinician's access.

import assert from "node:assert/strict";
import { numberOf, signUp } from "./sign-up.js";

const MISFILED = "Result of somebody else";

export async function endings({ stage, doctor }) {
  const [patient, name] = [await stage.visitor(), stage.secret("Trial Patient Wd2")];
  await patient.click("Sign up");
  await signUp(patient, "+447700900104", { name });
  const id = await numberOf(patient);
  await patient.click("Sharing");
  for (const refers of [false, true]) {
    await patient.fill({ search: "doctor-a", who: { label: "doctor-a (HospitalA)" }, refers });
    await patient.click("Give access");
  }
  await patient.shot("sharing-twice");
  assert.equal(await patient.page.getByText("doctor-a has access until").count(), 1);
  await patient.unfold("Permissions: 2");
  await patient.click("Revoke only this permission");

  await doctor.go(`#/patient/${id}`);
  await doctor.sees(name);
  await doctor.submit("Add a document", { title: MISFILED, text: "Not theirs." }, "Add document");
  await patient.go("#/records");
  await patient.sees(MISFILED);
  await doctor.click("Documents");
  await doctor.click(MISFILED);
  const address = new URL(doctor.page.url()).hash;
  await doctor.unfold("Filed under the wrong patient?");
  await doctor.shot("withdrawing");
  await doctor.click("Withdraw the record");
  await patient.click("Home");
  await patient.unfold("withdrew a record");
  await patient.sees("A record that was filed here by mistake was withdrawn");
  await patient.misses(MISFILED);
  await patient.go(address);
  await patient.sees("You do not have access to this record.");

  await doctor.go(`#/messages/${id}`);
  await doctor.fill({ text: "Written before the end." });
  await patient.click("Sharing");
  await patient.click("Revoke access");
  await patient.sees("doctor-a is blocked");
  await patient.shot("shut-out");
  await doctor.click("Send");
  await doctor.sees("You cannot write to this patient");
  await doctor.go(`#/messages/${id}`);
  await doctor.misses(name);
  await doctor.shot("no-messages");
}
