// portal-outage

import assert from "node:assert/strict";
import { utf8 } from "../../sdk/javascript/src/index.js";
import { store, userOf } from "./people.js";
import { check } from "./stage.js";
import { numberOf, signIn, signUp } from "./stories/sign-up.js";

await check(async (stage) => {
  const [patient, doctor] = [await stage.visitor(), await userOf(stage, "doctor-b")];
  const words = await signUp(patient, "+447700900131", { name: "Trial Patient" });
  const id = await numberOf(patient);
  await patient.click("Sharing");
  await patient.fill({ search: "doctor-b", who: { label: "doctor-b (HospitalB)" } });
  await patient.click("Give access");
  const record = await store(doctor, { id }, utf8("A result"));
  const open = () => doctor.records.open(record.id, "TREAT");

  await stage.net.run("network", "down", "--node", "hospital-a");
  await open();
  await patient.click("Home");
  await patient.sees("Your hospital cannot be reached", "doctor-b has access until");
  await patient.shot("outage");
  const newDevice = await stage.visitor();
  await signIn(newDevice, words);
  await newDevice.click("Revoke", "doctor-b");
  await newDevice.sees("No permission is left to revoke here.");
  await assert.rejects(open(), { class: "PERMISSION_DENIED" });

  await stage.net.run("network", "up", "--detach");
  await patient.click("Sharing");
  await patient.sees("You are not sharing your chart with anyone.");
  await assert.rejects(open(), { class: "PERMISSION_DENIED" });
  return "with her hospital's peer down, a patient signed in on a new device and revoked; the doctor stayed refused";
});
