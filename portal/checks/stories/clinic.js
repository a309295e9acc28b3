// Synthetic patients and doctors for the stories about visits and messages.

import { newUser } from "../people.js";

/** A new user: their SDK client, and `open`, which signs them in on another device. */
async function user(stage, login, organisation, role) {
  const person = await newUser(stage, login, role, organisation);
  return { login, person, id: person.id, open: (options) => stage.visitor(login, options) };
}

let count = 0;
const unique = (name) => `${name}-sample-${++count}`;

export async function newPatient(stage, name) {
  const patient = await user(stage, unique("patient"), "HospitalA", "patient");
  const profile = { resourceType: "Patient", name: [{ text: stage.secret(name) }] };
  await patient.person.records.add(Buffer.from(JSON.stringify(profile)), {
    card: { title: name, kind: "profile", date: "1980-02-03" },
  });
  return patient;
}

/** By default of another hospital than the patients. */
export async function newDoctor(stage, hospital = "B") {
  const doctor = await user(stage, unique("doctor"), `Hospital${hospital}`, "practitioner");
  await stage.net.run("visit", "qualify", doctor.login, "dermatology", "--as", `registrar-${hospital.toLowerCase()}`);
  return doctor;
}

/** Runs `work` while the browser's requests to matching addresses are refused. */
export async function whileFailing({ page }, address, work) {
  const json = { code: "CR-POR-007", class: "UNAVAILABLE", cause: "the portal could not do it", retryable: false };
  await page.route(address, (route) => route.fulfill({ status: 502, json }));
  await work();
  await page.unroute(address);
}
