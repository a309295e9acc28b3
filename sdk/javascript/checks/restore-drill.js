// The portal users of the acceptance check `restore-drill`: node restore-drill.js STEP PORTAL-URL CLINICIAN
// The steps are `prepare`, `use` and `verify`. They share accounts.json in the working directory.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import * as sdk from "../src/index.js";
import { fromFolder } from "../src/node/index.js";

/** @typedef {{ id: string, words: string[], phone: string, tablet: string, passkey: string, record: string }} Account */

const [step, url, clinician] = process.argv.slice(2);
const directory = process.env.CARECORD_DIR ?? "";
const portal = await sdk.Portal.at(url);
const [FILE, TEXT] = ["accounts.json", "stored before the backup"];
const SIGNED_OUT = { code: "CR-POR-013" };

/** @param {Account} account @param {string} token */
async function enrol({ words }, token) {
  await sdk.enrolDevice(portal, await sdk.secretsOf(words), await sdk.recoveryProof(words), { token, name: "Device" });
}

/** @param {Account} account @param {string} token the device */
async function signIn({ words }, token) {
  const [secrets, device] = [await sdk.secretsOf(words), portal.asDevice(token)];
  const [{ id, certificate }, key] = [await device.member(secrets), await sdk.signingKey(secrets.signing)];
  const identity = { mspId: portal.network.organisation, certificate: certificate?.[0] ?? "", key };
  const keys = [await sdk.encryptionKey(await secrets.encryption(0))];
  const ask = (/** @type {string} */ route, request = {}) => device.ask(route, request, { spki: secrets.spki, key });
  return { person: await sdk.connect(device.transport, { id, identity, keys }), ask };
}

/** @param {Account} account @param {string} token */
async function openRecord(account, token) {
  const { person } = await signIn(account, token);
  assert.equal(sdk.textOf((await person.records.open(account.record, "PATRQT")).content), TEXT);
}

/** @param {string} route @param {object} request */
async function atDesk(route, request) {
  const { certificate, key } = (await fromFolder(directory, clinician)).gateway.identity;
  assert.deepEqual(await portal.ask(`confirmations/${route}`, request, { spki: sdk.spkiOf(certificate), key }), {});
}

/** A confirmed patient with two devices, a passkey and a record. @param {number} number @returns {Promise<Account>} */
async function signUp(number) {
  const phone = `+44770090030${number}`;
  const registration = await portal.register(phone);
  /** @type {{ to: string, code: string }[]} */
  const outbox = await (await fetch(`${url}/api/outbox`)).json();
  const { reference } = await portal.verify(registration, outbox.find((it) => it.to === phone)?.code ?? "");
  const words = await sdk.makeWords();
  const { id } = await portal.signUp(reference, await sdk.secretsOf(words), { role: "patient" });
  const account = {
    id,
    words,
    phone: sdk.newDeviceToken(),
    tablet: sdk.newDeviceToken(),
    passkey: sdk.newDeviceToken(),
    record: "",
  };
  for (const token of [account.phone, account.tablet]) await enrol(account, token);
  const { person, ask } = await signIn(account, account.phone);
  await ask("passkeys/add", { token: account.passkey, name: "Key", credential: "AQID", keys: "ciphertext" });
  await person.registerKey();
  await atDesk("confirm", {
    patient: id,
    statement: { number: `N${number}`, commitment: "ab".repeat(32), sealed: "00" },
  });
  return { ...account, record: (await person.records.add(sdk.utf8(TEXT))).id };
}

/** @param {Account} account */
async function enrolByPasskey({ words, passkey }) {
  await sdk.enrolDevice(
    portal,
    await sdk.secretsOf(words),
    { passkey },
    { token: sdk.newDeviceToken(), name: "Device" },
  );
}

/** @param {Account} account @param {string[]} options */
const revoke = ({ id }, ...options) => execFileSync("carecord", ["identity", "revoke", id, ...options]);

/** `robbed` makes a transaction after her loss, and `idle` makes none. No operator hears of the loss of `unreported`. @param {Account[]} accounts */
async function use([tidy, revoked, robbed, idle, unreported]) {
  await (await signIn(tidy, tidy.phone)).ask("devices/leave");
  for (const account of [revoked, robbed, idle, unreported]) {
    await (await signIn(account, account.phone)).ask("devices/sign-out", { allOthers: {} });
  }
  await openRecord(robbed, robbed.phone);
  for (const account of [revoked, robbed, idle]) revoke(account, "--lost-devices");
  revoke(revoked);
  await atDesk("undo", { patient: robbed.id });
}

/** @param {Account[]} accounts */
async function verify([tidy, revoked, robbed, idle, unreported]) {
  await assert.rejects(signIn(tidy, tidy.phone), SIGNED_OUT);
  await openRecord(tidy, tidy.tablet);
  await enrolByPasskey(tidy);
  await assert.rejects(signIn(revoked, revoked.phone), { code: "CR-POR-012" });
  revoke(unreported, "--lost-devices");
  for (const account of [robbed, idle, unreported]) {
    await assert.rejects(signIn(account, account.tablet), SIGNED_OUT);
    await assert.rejects(enrolByPasskey(account), SIGNED_OUT);
    await assert.rejects(portal.member(await sdk.secretsOf(account.words)), SIGNED_OUT);
    await openRecord(account, account.phone);
  }
  const home = `${directory}/portals/${process.env.ORGANISATION}`;
  /** @type {{ patient: string, undone?: unknown }[]} */
  const links = JSON.parse(readFileSync(`${home}/confirmations/record-numbers.json`, "utf8"));
  assert.deepEqual(
    links.filter((it) => !it.undone).map((it) => it.patient),
    [tidy.id, revoked.id, idle.id, unreported.id],
  );
}

if (step === "prepare")
  writeFileSync(
    FILE,
    JSON.stringify([await signUp(1), await signUp(2), await signUp(3), await signUp(4), await signUp(5)]),
  );
else await (step === "use" ? use : verify)(JSON.parse(readFileSync(FILE, "utf8")));
