// A patient who has lost every way to sign in gets her records back in a new account.

import { bundle, newUser, store, userOf } from "../people.js";
import { allergy } from "../resources.js";
import { upload } from "./cast.js";
import { approve, urgently } from "./queue.js";
import { numberOf, signUp } from "./sign-up.js";

const [PHONE, NUMBER, evidence] = ["+447700900331", "L-7031", upload("photo ID checked")];

export async function recovery(stage) {
  const [lost, name] = [await stage.visitor(), stage.secret("Trial Patient Lo7")];
  await signUp(lost, PHONE, { name });
  await (await lost.go("#/health/allergies")).submit("Add an allergy", { name: "Kiwi" }, "Add to my chart");
  await lost.sees("Self-reported");
  const old = { id: await numberOf(lost) };
  await lost.page.context().close();
  const desk = await stage.visitor("registrar-a");
  await confirm(desk, old.id, name);
  await store(await userOf(stage, "doctor-a"), old, bundle(allergy("Penicillin", "Anaphylaxis")), { title: "Visit" });
  await newUser(stage, "recovery-officer", "auditor");
  for (const registrar of ["registrar-a", "registrar-b"])
    await stage.net.run("office", "appoint", "recovery-officer", "--as", registrar);

  const patient = await stage.visitor();
  await patient.click("Sign in");
  await patient.click("Lost your passkey and your recovery phrase?");
  await patient.shot("recover");
  await patient.click("Create the new account");
  await signUp(patient, PHONE, { name, stays: true });
  await patient.click("Show short code");
  await patient.shot("recover-desk");
  const kept = await patient.page.locator(".short-code").textContent();
  const officer = await (await stage.visitor("recovery-officer")).go(`#/file/${old.id}`);
  await officer.submit("Link this duplicate", { kept, evidence, ...urgently(name, "HospitalB") }, "Link the accounts");
  await (await patient.click("Check again")).sees("have not been moved yet");
  await approve(await stage.visitor("registrar-b"), "Link a duplicate account", name);
  await (await patient.go("#/recover")).sees("Your earlier records are now in this account.");
  await patient.misses("stay locked");
  await (await patient.click("Open my chart")).sees("Penicillin");
  await (await patient.go("#/health/allergies")).sees("Kiwi", "Added by you");
  await (await patient.go("#/")).sees("your doctors cannot read them until you share your chart again");
  await (await patient.click("What else has changed")).sees("What you need to set up again");
  await (await patient.go("#/insurance")).sees("cover that is recorded for your earlier account cannot be shown");
  await (await patient.go("#/activity")).sees("Your earlier account");
  await patient.misses("linked patient account");
  await find(desk, NUMBER);
  await desk.click("Undo confirmation");
  const id = await numberOf(patient);
  await confirm(desk, id, name);
  await (await officer.click("Records office")).fill({ patient: NUMBER });
  await (await officer.click("Open")).sees(id);
}

async function find(desk, patient) {
  await (await desk.go("#/desk")).fill({ patient });
  await desk.click("Find account");
}

async function confirm(desk, account, name) {
  await find(desk, account);
  await desk.fill({ name, birthDate: "1970-02-03", number: NUMBER, again: NUMBER, checked: true });
  await desk.click("Confirm account");
}
