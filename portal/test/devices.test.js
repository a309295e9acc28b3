// Which devices and passkeys a portal serves.

import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { after, test } from "node:test";
import { joined } from "../../sdk/javascript/src/bytes.js";
import {
  connect,
  enrolDevice,
  makeWords,
  newDeviceToken,
  Portal,
  recoveryProof,
  secretsOf,
  signingKey,
  utf8,
} from "../../sdk/javascript/src/index.js";
import { fromFolder } from "../../sdk/javascript/src/node/index.js";
import { encode } from "../../sdk/javascript/src/wire/protobuf.js";
import { network, personOf, verified } from "../../sdk/javascript/test/network.js";

const net = await network("doctor-a");
after(net.down);
const portal = await Portal.at(net.url);
const [SIGNED_OUT, MALFORMED] = [{ code: "CR-POR-013" }, { code: "CR-POR-001" }];
let lastPhone = 300;

async function newAccount(who = { role: "patient" }, overrides = {}) {
  const [words, { reference }] = [await makeWords(), await verified(portal, net.url, `+447700900${++lastPhone}`)];
  const secrets = await secretsOf(words);
  const member = await portal.signUp(reference, { ...secrets, ...overrides }, who);
  const file = `${net.dir}/portals/HospitalA/devices/${member.key}.json`;
  return { secrets, member, file, proof: await recoveryProof(words) };
}

async function newDevice({ secrets, proof }, name, { token = newDeviceToken(), temporary } = {}) {
  const { member, secret } = await enrolDevice(portal, secrets, proof, { token, name, temporary });
  const [at, asker] = [portal.asDevice(token), { spki: secrets.spki, key: await signingKey(secrets.signing) }];
  const ask = (route, question = {}) => at.ask(route, question, asker);
  const resume = () => portal.ask("devices/resume", { account: member.key, token });
  const person = async () => personOf(at, { secrets, member: await ask("me") });
  const { id } = (await ask("devices/list")).devices.find((it) => it.current);
  return { id, token, secret, at, ask, resume, person };
}

async function newPasskey(device, keys = "ciphertext") {
  const token = newDeviceToken();
  await device.ask("passkeys/add", { token, name: "Key", credential: "AQID", keys });
  return token;
}

const openPasskey = ({ member }, token) => portal.ask("passkeys/open", { account: member.key, token });
const namesAt = async (device) => (await device.ask("devices/list")).devices.map((it) => it.name).sort();
const through = (transport, { id, keys, gateway }) => connect(transport, { id, keys, identity: gateway.identity });

/** One request of each kind that storing, listing and opening a record sends. */
async function requestsOf(device) {
  const [requests, { transport }] = [new Map(), device.at];
  const call = (...request) => requests.set(request[1], request) && transport.call(...request);
  const { records } = await through({ ...transport, call }, await device.person());
  const { id } = await records.add(utf8("as expected"), { card: { title: "Result" } });
  await records.mine();
  await records.open(id, "PATRQT");
  return [...requests.values()];
}

test("a lost device gets nothing more, with its token, without one, or with another account's", async () => {
  const account = await newAccount();
  const [laptop, tablet, phone] = await Promise.all(["Laptop", "Tablet", "Phone"].map((it) => newDevice(account, it)));
  const [requests, passkey] = [await requestsOf(phone), await newPasskey(laptop)];
  const stranger = await newDevice(await newAccount(), "Other account");
  assert.equal((await phone.resume()).secret, phone.secret);
  await laptop.ask("devices/sign-out", { device: phone.id });

  assert.ok(requests.length >= 8, requests.map((it) => it[1]).join());
  for (const at of [phone.at, portal, stranger.at]) {
    for (const request of requests) await assert.rejects(at.transport.call(...request), SIGNED_OUT, request[1]);
    await assert.rejects(at.member(account.secrets), SIGNED_OUT);
  }
  await assert.rejects(phone.resume(), SIGNED_OUT);
  await assert.rejects(phone.ask("devices/sign-out", { allOthers: {} }), SIGNED_OUT);
  await assert.rejects(newPasskey(phone), SIGNED_OUT);
  await assert.rejects(openPasskey(account, passkey), SIGNED_OUT);
  for (const proof of [{ passkey }, { recovery: phone.token }, { passkey: laptop.id }])
    await assert.rejects(newDevice({ ...account, proof }, "Again"), SIGNED_OUT);

  assert.equal((await (await tablet.person()).records.mine())[0].card.title, "Result");
  assert.deepEqual(await namesAt(await newDevice(account, "New phone")), ["Laptop", "New phone", "Tablet"]);
});

test("an ordinary sign-out leaves passkeys and clients without a token alone", async () => {
  const account = await newAccount();
  const first = await newDevice(account, "First");
  const passkey = await newPasskey(first);
  await first.ask("devices/leave");
  await assert.rejects(first.resume(), SIGNED_OUT);
  assert.deepEqual(await portal.member(account.secrets), account.member);
  const script = await personOf(portal, account);
  const asker = { spki: account.secrets.spki, key: script.gateway.identity.key };
  await assert.rejects(portal.ask("devices/sign-out", { allOthers: {} }, asker), { code: "CR-POR-006" });

  assert.deepEqual(await openPasskey(account, passkey), { keys: "ciphertext" });
  const second = await newDevice({ ...account, proof: { passkey } }, "Second");
  const stored = readFileSync(account.file, "utf8");
  for (const token of [passkey, second.token, account.proof.recovery]) assert.ok(!stored.includes(token));
  await second.ask("passkeys/remove", (await second.ask("devices/list")).passkeys[0]);
  await assert.rejects(openPasskey(account, passkey), SIGNED_OUT);
});

test("the first device needs the recovery token from sign-up, which a repeated sign-up does not replace", async () => {
  const [account, recovery] = [await newAccount(), newDeviceToken()];
  await portal.signUp("", { ...account.secrets, recovery: async () => recovery }, { role: "patient" });
  await assert.rejects(newDevice({ ...account, proof: { recovery } }, "Wrong"), SIGNED_OUT);
  assert.deepEqual(await namesAt(await newDevice(account, "Own")), ["Own"]);
});

test("an account from a client without recovery tokens registers one with its first device", async () => {
  const account = await newAccount({ role: "patient" }, { recovery: undefined });
  await newDevice(account, "Own");
  await assert.rejects(newDevice({ ...account, proof: { recovery: newDeviceToken() } }, "Wrong"), SIGNED_OUT);
});

test("of two devices that sign each other out, one remains", async () => {
  const account = await newAccount();
  const both = [await newDevice(account, "One"), await newDevice(account, "Two")];
  const results = await Promise.allSettled(both.map((it) => it.ask("devices/sign-out", { allOthers: {} })));
  assert.deepEqual(results.map((it) => it.reason?.code).sort(), [SIGNED_OUT.code, undefined]);
  assert.equal((await namesAt(both[results.findIndex((it) => !it.reason)])).length, 1);
});

test("enrolment is idempotent, the lists are bounded, and an applicant gets no device", async () => {
  const account = await newAccount();
  const own = await newDevice(account, "Own");
  assert.equal((await newDevice(account, "Own", { token: own.token })).secret, own.secret);
  for (let count = 0; count < 21; count++) await newDevice(account, "Shared", { temporary: true });
  assert.deepEqual(await namesAt(own), ["Own", ...Array(19).fill("Shared")]);
  await assert.rejects(newPasskey(own, "x".repeat(2048)), MALFORMED);
  for (let count = 0; count < 10; count++) await newPasskey(own);
  await assert.rejects(newPasskey(own), { code: "CR-POR-004" });
  for (const name of ["", "x".repeat(81), "two\nlines"]) await assert.rejects(newDevice(account, name), MALFORMED);
  await assert.rejects(newDevice(account, "Short", { token: "00" }), MALFORMED);
  for (const lost of [{}, { device: own.id }]) await assert.rejects(own.ask("devices/sign-out", lost), MALFORMED);

  const { secrets, proof, member } = await newAccount({ role: "practitioner", name: "Trial Applicant" });
  assert.deepEqual(await enrolDevice(portal, secrets, proof, { token: newDeviceToken(), name: "Ward" }), { member });
});

test("the relay refuses a request whose signer is ambiguous", async () => {
  const { identity, creator } = (await fromFolder(net.dir, "doctor-a")).gateway;
  const [pem, request] = [identity.certificate, encode({ 1: encode({ 2: creator }) })];
  const get = (message) => portal.transport.call(identity.mspId, "/carecord.vault.Vault/Get", [message]);
  await assert.rejects(get(request), (error) => !error.code.startsWith("CR-POR"));
  await assert.rejects(get(joined([request, request])), MALFORMED);
  for (const certificate of [[pem, pem], `x${pem}${pem}`, pem.trim() + pem])
    await assert.rejects(get(encode({ 1: encode({ 2: encode({ 2: certificate }) }) })), MALFORMED);
});

test("`identity revoke --lost-devices` makes the peers refuse the lost device, and keeps the account", async () => {
  const account = await newAccount();
  const [laptop, phone] = [await newDevice(account, "Laptop"), await newDevice(account, "Phone")];
  const direct = await through((await fromFolder(net.dir, "doctor-a")).gateway.transport, await phone.person());
  const revoke = (...options) => net.run("identity", "revoke", account.member.id, ...options);
  await assert.rejects(revoke("--lost-devices"), (error) => /no earlier certificate/.test(error.stdout + error.stderr));
  await laptop.ask("devices/sign-out", { device: phone.id });
  assert.equal((await direct.contracts.identity.me()).id, account.member.id, "peers know nothing of devices");
  assert.equal((await revoke("--lost-devices")).certificates.length, 1);
  await assert.rejects(direct.contracts.identity.me(), /access denied/);
  assert.equal((await (await laptop.person()).contracts.identity.me()).id, account.member.id);
  await revoke();
  await assert.rejects(laptop.resume(), { code: "CR-POR-012" });
  await assert.rejects(newDevice(account, "New"), { code: "CR-POR-012" });
});

test("a sign-out outlasts a restart, and only a shared computer expires", async () => {
  const account = await newAccount();
  const [own, lost] = [await newDevice(account, "Own"), await newDevice(account, "Lost")];
  const shared = await newDevice(account, "Shared", { temporary: true });
  await own.ask("devices/sign-out", { device: lost.id });
  await net.run("network", "down");
  const stored = JSON.parse(readFileSync(account.file));
  for (const device of Object.values(stored.devices)) device.last_used -= 21 * 60;
  writeFileSync(account.file, JSON.stringify(stored));
  await net.run("network", "up", "--detach");
  for (const at of [lost.at, shared.at, portal]) await assert.rejects(at.member(account.secrets), SIGNED_OUT);
  assert.equal((await own.resume()).secret, own.secret);
  const { devices } = await own.ask("devices/list");
  assert.deepEqual(
    devices.map((it) => [it.name, it.lastUsed >= it.added]),
    [["Own", true]],
  );
});
