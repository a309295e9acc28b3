// From a plan to two claims that are paid, one of them authorised beforehand.

import { numberOf } from "./patient.js";

const [VISIT, SURGERY] = ["185349003", "232717009"];

export async function claims({ stage, run, alice, doctor, clerk }) {
  await run("circle", "create", "HospitalA");
  // The portal looks at the folder once a second.
  await clerk.page.waitForTimeout(1100);
  const id = await numberOf(alice);
  await clerk.click("Plans");
  await clerk.submit("Make a plan", { code: stage.secret(SURGERY), allowed: "5000" }, "Make the plan");
  await alice.click("Sharing");
  await alice.click("Insurance");
  await alice.fill({ search: "insurer-clerk", who: { label: "insurer-clerk (Insurer)" } });
  await alice.click("Allow");
  const plan = await clerk.submit("Enrol a patient", { id }, "Enrol", "saved");

  await doctor.go(`#/patient/${id}`);
  await doctor.click("Billing");
  await doctor.fill({ plan });
  await doctor.click("Load");
  await doctor.fill({ code: VISIT, charge: "12.50" });
  await doctor.shot("billing");
  await doctor.click("Hand it in");
  await doctor.unfold("Ask the insurer first");
  await doctor.page.locator("details [name=code]").fill(SURGERY);
  const request = await doctor.saved("Ask");
  await clerk.submit("Answer a hospital's request", { request }, "Read it");
  await clerk.shot("plans");
  await clerk.click("Authorise for 90 days");
  await doctor.fill({ code: SURGERY, charge: "4000", request });
  await doctor.click("Hand it in");
  await doctor.sees("The insurer has the claim.");

  await clerk.click("Claims");
  for (const _ of [VISIT, SURGERY]) {
    await clerk.page
      .getByRole("link", { name: /^Claim [0-9a-f]/ })
      .first()
      .click();
    await clerk.sees(/^(10|3,200)\.00\sCARE/, "covered · share of the patient");
    await clerk.shot("claim");
    await clerk.click("Decide so");
  }
  await clerk.sees("The patient has not confirmed the visit.");
  await clerk.click("I have checked it");
  await clerk.shot("claims");
  await clerk.click("I have checked it");
  await clerk.click("Pay them");
  await clerk.sees(/3,210\.00\sCARE are paid/);
  await doctor.go(`#/billing/${id}`);
  await doctor.sees("Paid");
  await doctor.click("Money");
  await doctor.sees(/3,210\.00\sCARE/);
  await alice.go("#/insurance");
  await alice.click("What was claimed");
  await alice.sees("Paid", "insurer-clerk opened a bill", /SNOMED CT \d+: (4,000\.00|12\.50)/);
  await alice.shot("insurance");
}
