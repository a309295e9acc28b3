// From a patient's QR card to her allergies and medications, by a doctor of another hospital who has no consent.

import assert from "node:assert/strict";
import { bundle, newUser, store, times, userOf } from "../people.js";
import { allergy, prescription, registration, result } from "../resources.js";
import { scan } from "../scan.js";

/** Returns the number of steps, and the seconds that the last one took. */
export async function emergency(stage, results = 5) {
  const [owner, author] = [await newUser(stage, "unconscious"), await userOf(stage, "doctor-a")];
  await newUser(stage, "on-call", "practitioner", "HospitalB");
  for (const by of ["registrar-b", "registrar-a"]) await stage.net.run("emergency", "name", "on-call", "--as", by);
  const add = (...resources) => store(author, owner, bundle(...resources), { title: "Visit" });
  await store(author, owner, registration(stage.secret("Edith Sample-Qz"), "1949-07-30", "A-1102"), {
    title: "Registration",
    kind: "patient",
  });
  const { id } = await add(
    allergy("Penicillin", "Anaphylaxis"),
    prescription("Apixaban 5 mg", "One tablet twice daily"),
    prescription("Warfarin 5 mg", "Once daily", "stopped"),
  );
  await owner.records.hide(await add(prescription("Sertraline 50 mg", "In the morning")));
  await times(results, (at) =>
    add(result("Potassium", new Date(Date.UTC(2020, 0, 1 + 7 * at)).toISOString(), 4 + (at % 7) / 10)),
  );

  const patient = await stage.visitor("unconscious");
  await (await patient.click("Home")).click("Patient card");
  const address = await scan(await patient.page.locator("svg.qr").first().screenshot());
  await withoutAuthorisation(stage, address);

  const doctor = await stage.visitor("on-call");
  const steps = [
    () => doctor.page.goto(address),
    () =>
      doctor
        .fill({ situation: { label: "Unconscious or unable to respond" } })
        .then(() => doctor.shot("emergency-reason")),
    () => doctor.click("Open the emergency summary"),
  ];
  let before = 0;
  for (const step of steps) {
    before = await doctor.waited();
    await step();
  }
  const seconds = ((await doctor.waited()) - before) / 1000;
  await doctor.sees(
    "Edith Sample",
    "30 Jul 1949",
    "A-1102",
    "Reaction: Anaphylaxis",
    "Apixaban 5 mg",
    "One tablet twice daily",
    `${results} results`,
  );
  await doctor.misses(/Warfarin|Sertraline|may be incomplete|has limited it/i);
  await doctor.shot("emergency-summary");
  await doctor.go(`#/record/${id}/emergency`);
  assert.match(await doctor.page.locator(".banner").innerText(), /Edith Sample.*30 Jul 1949.*Penicillin/s);

  await author.records.open((await add()).id, "TREAT").catch(() => {});
  await patient.click("Home");
  const lines = await patient.page.locator("section", { hasText: "Who looked" }).locator("li").allInnerTexts();
  assert.equal(lines.length, 2);
  assert.match(lines[0], new RegExp(`on-call.*opened ${results + 2} records.*Emergency access`, "s"));
  await patient.shot("home-emergency");
  await limitedByLabel(owner, doctor);
  return { steps: steps.length, seconds };
}

async function limitedByLabel(owner, doctor) {
  await owner.contracts.consent.setEmergency({ mode: "summary", summary: ["ab".repeat(16)] });
  await doctor.go(`#/emergency/${owner.id}`);
  await doctor.fill({ situation: { label: "Unconscious or unable to respond" } });
  await doctor.click("Open the emergency summary");
  await doctor.sees("The patient has limited it to selected records.");
}

async function withoutAuthorisation(stage, address) {
  const doctor = await stage.visitor("doctor-a");
  await doctor.page.goto(address);
  await doctor.fill({ situation: { label: "Unconscious or unable to respond" } });
  await doctor.click("Open the emergency summary");
  await doctor.sees("CR-CC-025");
  await doctor.misses("Penicillin");
}
