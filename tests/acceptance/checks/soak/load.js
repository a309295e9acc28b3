// What people do: each kind of work goes through other processes and another channel.

import assert from "node:assert/strict";
import { randomBytes, randomUUID } from "node:crypto";
import { readFileSync, renameSync, writeFileSync } from "node:fs";
import { idOf, on } from "./network.js";

const RECORD_BYTES = 4096;

/** What the EHR says now. */
let allergen = "";

/** Each can run beside the others, but not beside itself. @type {(() => Promise<unknown>)[]} */
export const WORK = [
  () => storeAndOpen("HospitalA", "alice"),
  shareWithAnotherHospital,
  submitClaim,
  () => on("HospitalA", "chaincode", "invoke", "--as", "doctor-a", "assets", "Create", randomUUID(), "a pump"),
  changeTheEhr,
];

/** Returns the record's id. @param {string} member @param {string} patient */
export async function storeAndOpen(member, patient) {
  const content = randomBytes(RECORD_BYTES);
  writeFileSync(`${patient}.stored`, content);
  const { record } = await on(member, "record", "add", `${patient}.stored`, "--as", patient);
  await on(member, "record", "open", record.id, "--out", `${patient}.opened`, "--as", patient);
  assert.ok(content.equals(readFileSync(`${patient}.opened`)), "an opened record differs from the stored one");
  return record.id;
}

async function shareWithAnotherHospital() {
  const record = await storeAndOpen("HospitalB", "bob");
  const { grant } = await on(
    "HospitalB",
    "consent",
    "grant",
    "--to",
    idOf("doctor-a"),
    "--record",
    record,
    "--as",
    "bob",
  );
  await on("HospitalA", "record", "open", record, "--out", "doctor-a.opened", "--as", "doctor-a");
  await on("HospitalB", "consent", "revoke", grant.id, "--as", "bob");
}

async function submitClaim() {
  const id = randomUUID();
  const today = new Date().toISOString();
  const price = { value: 12.5, currency: "USD" };
  const item = {
    sequence: 1,
    net: price,
    productOrService: { coding: [{ system: "urn:example:services", code: id }] },
  };
  const claim = { resourceType: "Claim", id, billablePeriod: { start: today, end: today }, total: price, item: [item] };
  writeFileSync(
    "claim.json",
    JSON.stringify({ resourceType: "Bundle", type: "collection", entry: [{ resource: claim }] }),
  );
  await on(
    "HospitalA",
    "claim",
    "submit",
    "claim.json",
    "--patient",
    "alice",
    "--plan",
    "plan.json",
    "--as",
    "doctor-a",
  );
}

/** Renames the EHR's one allergy. */
async function changeTheEhr() {
  allergen = `Walnut${randomBytes(4).toString("hex")}`;
  const resources = [
    { resourceType: "Patient", id: "1", identifier: [{ system: "urn:carecord:id", value: idOf("dora") }] },
    { resourceType: "AllergyIntolerance", id: "1", patient: { reference: "Patient/1" }, code: { text: allergen } },
  ];
  writeFileSync("export.new", resources.map((resource) => `${JSON.stringify(resource)}\n`).join(""));
  renameSync("export.new", "ehr-export/all.ndjson");
}

/** Whether the patient finds the EHR's last change among their records. */
export async function syncDelivers() {
  const found = await on("HospitalA", "record", "search", allergen, "--as", "dora");
  return JSON.stringify(found).includes("AllergyIntolerance");
}
