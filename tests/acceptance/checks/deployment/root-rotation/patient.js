// node patient.js PORTAL-URL: a portal's patient opens her record. The first run signs her up.

import assert from "node:assert/strict";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import * as sdk from "../../../../../sdk/javascript/src/index.js";

const [FILE, TEXT, PHONE] = ["patient.json", "stored under the first root", "+447700900400"];
const url = process.argv[2];
const portal = await sdk.Portal.at(url);

/** @param {string[]} words */
async function signIn(words) {
  const secrets = await sdk.secretsOf(words);
  const member = await portal.member(secrets);
  const certificate = member.certificate?.[0] ?? "";
  const identity = { mspId: portal.network.organisation, certificate, key: await sdk.signingKey(secrets.signing) };
  const keys = [await sdk.encryptionKey(await secrets.encryption(0))];
  return sdk.connect(portal.transport, { id: member.id, identity, keys });
}

async function signUp() {
  const registration = await portal.register(PHONE);
  /** @type {{ to: string, code: string }[]} */
  const outbox = await (await fetch(`${url}/api/outbox`)).json();
  const { reference } = await portal.verify(registration, outbox.find((it) => it.to === PHONE)?.code ?? "");
  const words = await sdk.makeWords();
  await portal.signUp(reference, await sdk.secretsOf(words), { role: "patient" });
  const person = await signIn(words);
  await person.registerKey();
  return { words, record: (await person.records.add(sdk.utf8(TEXT))).id };
}

if (!existsSync(FILE)) writeFileSync(FILE, JSON.stringify(await signUp()));
const { words, record } = JSON.parse(readFileSync(FILE, "utf8"));
const person = await signIn(words);
assert.equal(sdk.textOf((await person.records.open(record, "PATRQT")).content), TEXT);
