// Synthetic patients and doctors for the stories about visits and messages.

import assert from "node:assert/strict";
import { setTimeout } from "node:timers/promises";
import { Portal, spkiOf } from "../../../sdk/javascript/src/index.js";
import { newUser, userOf } from "../people.js";

const LISTING_TIMEOUT_MS = 30_000;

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

/** The portal reads its network directory at most once a second, and a page looks each name up only once. */
async function waitUntilListed(stage, { id, login }) {
  const portal = await Portal.at(stage.net.url);
  const { certificate, key } = (await userOf(stage, "registrar-a")).gateway.identity;
  const staff = async () => (await portal.ask("directory", {}, { spki: spkiOf(certificate), key })).staff;
  const end = Date.now() + LISTING_TIMEOUT_MS;
  while (!(await staff()).some((it) => it.id === id)) {
    assert.ok(Date.now() < end, `the portal does not list ${login}`);
    await setTimeout(200);
  }
}

/** By default of another hospital than the patients. */
export async function newDoctor(stage, hospital = "B") {
  const doctor = await user(stage, unique("doctor"), `Hospital${hospital}`, "practitioner");
  await stage.net.run("visit", "qualify", doctor.login, "dermatology", "--as", `registrar-${hospital.toLowerCase()}`);
  await waitUntilListed(stage, doctor);
  return doctor;
}

/** Runs `work` while the browser's requests to matching addresses are refused. */
export async function whileFailing({ page }, address, work) {
  const json = { code: "CR-POR-007", class: "UNAVAILABLE", cause: "the portal could not do it", retryable: false };
  await page.route(address, (route) => route.fulfill({ status: 502, json }));
  await work();
  await page.unroute(address);
}
