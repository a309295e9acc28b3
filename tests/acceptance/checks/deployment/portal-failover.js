// The patients of the check `portal-failover`: node portal-failover.js STEP PORTAL-URL DOCTORS-DIRECTORY
// The steps are `sign-up`, `sign-out` and `use`. They share accounts.json in the working directory.

import assert from "node:assert/strict";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import * as sdk from "../../../../sdk/javascript/src/index.js";
import { fromFolder } from "../../../../sdk/javascript/src/node/index.js";
import { personOf } from "../../../../sdk/javascript/test/network.js";
import { signUp } from "./sign-up.js";

/** @typedef {{ words: string[], phone: string, signedOut: string[], records: string[] }} Account */

const [FILE, TEXT] = ["accounts.json", "a made-up finding"];
const SIGNED_OUT = { code: "CR-POR-013" };
const [step, url, doctorsDirectory] = process.argv.slice(2);
const portal = await sdk.Portal.at(url);

/** Signs a new device in, and returns its token. @param {string[]} words */
async function enrol(words) {
  const token = sdk.newDeviceToken();
  await sdk.enrolDevice(portal, await sdk.secretsOf(words), await sdk.recoveryProof(words), { token, name: "Device" });
  return token;
}

/** @param {Account} account */
async function signOutTablet({ words, phone, signedOut }) {
  const [secrets, tablet] = [await sdk.secretsOf(words), await enrol(words)];
  await portal.asDevice(tablet).member(secrets);
  const signer = { spki: secrets.spki, key: await sdk.signingKey(secrets.signing) };
  await portal.asDevice(phone).ask("devices/sign-out", { allOthers: {} }, signer);
  signedOut.push(tablet);
}

/** @param {Account} account */
async function use({ words, phone, signedOut, records }) {
  const [secrets, doctor] = [await sdk.secretsOf(words), await fromFolder(doctorsDirectory, "doctor")];
  const member = await portal.asDevice(phone).member(secrets);
  const patient = await personOf(portal.asDevice(await enrol(words)), { secrets, member });
  const { id } = await patient.records.add(sdk.utf8(TEXT));
  records.push(id);
  for (const record of records) assert.equal(sdk.textOf((await patient.records.open(record, "PATRQT")).content), TEXT);

  const terms = { grantee: { subject: doctor.id }, verbs: ["read"], purposes: ["TREAT"], scope: { records: [id] } };
  const grant = await patient.consent.give({ ...terms, until: Math.floor(Date.now() / 1000) + 86_400 });
  assert.equal(sdk.textOf((await doctor.records.open(id, "TREAT")).content), TEXT);
  await patient.consent.revoke(grant);
  await assert.rejects(doctor.records.open(id, "TREAT"), { class: "PERMISSION_DENIED" });

  assert.ok(signedOut.length);
  for (const device of signedOut.map((token) => portal.asDevice(token))) {
    await assert.rejects(device.member(secrets), SIGNED_OUT);
    await assert.rejects(personOf(device, { secrets, member }), SIGNED_OUT);
  }
}

/** @type {Account[]} */
const accounts = existsSync(FILE) ? JSON.parse(readFileSync(FILE, "utf8")) : [];
if (step === "sign-up") {
  const { words } = await signUp(portal);
  accounts.push({ words, phone: await enrol(words), signedOut: [], records: [] });
} else for (const account of accounts) await (step === "use" ? use : signOutTablet)(account);
writeFileSync(FILE, JSON.stringify(accounts));
