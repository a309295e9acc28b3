// What a client accepts through a portal, and whose certificates a portal's organisation can revoke.

import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { after, test } from "node:test";
import { unpem } from "../../sdk/javascript/src/bytes.js";
import { sha256 } from "../../sdk/javascript/src/crypto/hash.js";
import { isPeerOf } from "../../sdk/javascript/src/endorsement/organisations.js";
import { CarecordError } from "../../sdk/javascript/src/error.js";
import { registration } from "../../sdk/javascript/src/health/registration.js";
import { all, base64, hex, Portal, spkiOf, textOf, utf8 } from "../../sdk/javascript/src/index.js";
import { fromFolder } from "../../sdk/javascript/src/node/index.js";
import { network, personOf, signUp } from "../../sdk/javascript/test/network.js";
import { auditedLog, ownLog } from "../web/app/log-reading.js";
import { behind, editing, peerOf } from "./relay.js";

const net = await network("doctor-a", "doctor-b", "researcher");
after(net.down);
const portal = await Portal.at(net.url);
const patient = await personOf(portal, await signUp(portal, net.url, "+447700900201"));
const [doctor, ...strangers] = await Promise.all(
  ["doctor-a", "doctor-b", "researcher"].map((name) => fromFolder(net.dir, name)),
);
const until = Math.floor(Date.now() / 1000) + 3600;
await patient.consent.give({ grantee: { subject: doctor.id }, verbs: ["read"], purposes: ["TREAT"], until });
const record = await patient.records.add(utf8("confidential"));
await doctor.records.open(record.id, "TREAT");

const FORGED = { code: "CR-VLT-001", class: "DATA_LOSS" };
const json = (edit) => (bytes) => utf8(JSON.stringify(edit(JSON.parse(textOf(bytes)))));
const withoutDoctor = json((page) => ({ ...page, items: page.items.filter((it) => it.actor !== doctor.id) }));
const auditLog = async (change, transport = portal.transport) =>
  all((await behind(patient, transport, "audit:ListMine", change)).contracts.audit.listMine);
const showsDoctor = (entries) => entries.some((it) => it.actor === doctor.id);
const stored = (text) => ({ load: () => text, save: (saved) => (text = saved) });
async function rootsWith(pins) {
  const { transport } = await Portal.at(net.url, 0, pins);
  return transport.roots.current(patient.gateway);
}

test("a reader's key that the relay has swapped is refused, though the key signs itself", async () => {
  const [{ keys, gateway }] = strangers;
  const spki = spkiOf(gateway.identity.certificate);
  const swapped = {
    registration: await registration(portal.network.channel, doctor.id, keys[0].public, gateway.identity.key),
    signer: hex(await sha256([spki])),
    signerKey: base64(spki),
  };
  const inSubject = editing(json((subject) => ({ ...subject, encryptionKey: swapped })));
  const unverified = await behind(patient, { ...portal.transport, roots: undefined }, "identity:Get", inSubject);
  assert.deepEqual((await unverified.receiver(doctor.id)).public, keys[0].public, "the swap works without the check");
  await assert.rejects(
    (await behind(patient, portal.transport, "identity:Get", inSubject)).receiver(doctor.id),
    FORGED,
  );
  const inList = editing(json((list) => list.map((it) => (it.subject === doctor.id ? { ...it, key: swapped } : it))));
  const deceived = await behind(patient, portal.transport, "consent:Recipients", inList);
  await assert.rejects(deceived.records.add(utf8("for the doctor")), FORGED);
});

test("an audit entry is hidden only with the keys of two organisations' peers", async () => {
  assert.ok(showsDoctor(await auditLog((message) => message)));
  const [home, member] = [await peerOf(net.dir, patient.org), (org) => strangers.find((it) => it.org === org)];
  const signers = {
    "the peers' own signatures": undefined,
    "the portal's own peer for all": () => home,
    "a member of the other organisation": (org) => member(org)?.gateway.identity ?? home,
  };
  for (const [name, signerOf] of Object.entries(signers))
    await assert.rejects(auditLog(editing(withoutDoctor, signerOf)), FORGED, name);
  assert.ok(!showsDoctor(await auditLog(editing(withoutDoctor, (org) => peerOf(net.dir, org)))));
});

test("the audit log can fall back to an older function if only one of the two peers lacks the new one", async () => {
  for (const isOwn of [true, false]) {
    const older = (message, org) =>
      (org === patient.org) === isOwn ? Promise.reject(new CarecordError("CR-CC-001", "no such function")) : message;
    const { contracts } = await behind(patient, portal.transport, "audit:ListMineLatest", older);
    await assert.rejects(contracts.audit.listMineLatest("", 10), { code: "CR-CC-001" });
  }
});

test("the log reads the same if a peer cannot decode its entries", async () => {
  const older = () => Promise.reject(new CarecordError("CR-CC-001", "no such function"));
  const withOlderPeer = await behind(patient, portal.transport, "audit:ListActions", older);
  for (const order of ["oldestFirst", "newestFirst"]) {
    const decoded = await all(ownLog(patient, order));
    assert.ok(decoded.some((it) => it.kind === "open" && it.actor === doctor.id));
    assert.deepEqual(await all(ownLog(withOlderPeer, order)), decoded);
  }
  const vectors = JSON.parse(
    readFileSync(new URL("../../chaincode/health/tests/vectors/actions.json", import.meta.url)),
  );
  const [items, actions] = ["entry", "action"].map((side) =>
    vectors.cases.map((it) => ({ ...vectors[side], ...it[side] })),
  );
  const audit = { listActionsForAuditor: older, listForAuditor: async () => ({ items, next: "" }) };
  assert.deepEqual(await all(auditedLog({ contracts: { audit } }, "")), actions);
});

test("a later release's field and kind of action reach the client", async () => {
  const later = json((page) => ({
    ...page,
    more: 1,
    items: page.items.map((it) => ({ ...it, kind: "later", more: 1 })),
  }));
  const signed = editing(later, (org) => peerOf(net.dir, org));
  const log = await all(ownLog(await behind(patient, portal.transport, "audit:ListActions", signed)));
  assert.ok(showsDoctor(log) && log.every((it) => it.kind === "later"));
});

test("an earlier answer with genuine signatures is refused", async () => {
  const recorded = {};
  const replaying = (message, org) => (recorded[org] ??= message);
  await auditLog(replaying);
  const others = Object.keys(recorded);
  const peers = Object.fromEntries(others.map((org) => [org, portal.network.peers[org]]));
  await assert.rejects(auditLog(replaying, { ...portal.transport, peers }), FORGED);
});

test("a portal that lists only its own peer gets no answer accepted", async () => {
  const peers = { [patient.org]: portal.network.peers[patient.org] };
  const { transport } = new Portal(net.url, { ...portal.network, peers, now: Date.now() }, 0);
  await assert.rejects(
    auditLog((message) => message, transport),
    FORGED,
  );
});

test("the pins take in an organisation that joined later, and never an older configuration", async () => {
  const now = await rootsWith();
  const { [strangers[1].org]: _, ...earlier } = now.organisations;
  const pins = stored(JSON.stringify({ ...now, sequence: now.sequence - 1, organisations: earlier }));
  await rootsWith(pins);
  assert.deepEqual(JSON.parse(pins.load()), now);
  const newer = { ...now, sequence: now.sequence + 1, organisations: earlier };
  assert.deepEqual(await rootsWith(stored(JSON.stringify(newer))), newer);
});

test("a configuration that only one pinned organisation confirms replaces no pins", async () => {
  const now = await rootsWith();
  const others = Object.keys(now.organisations).map((org) => [org, now.organisations[patient.org]]);
  const text = JSON.stringify({ ...now, sequence: now.sequence - 1, organisations: Object.fromEntries(others) });
  const pins = stored(text);
  await assert.rejects(rootsWith(pins), { code: "CR-POR-011" });
  assert.equal(pins.load(), text);
  await assert.rejects(rootsWith(stored(JSON.stringify({ ...now, channel: "other" }))), { code: "CR-POR-011" });
});

test("a peer's renewed certificate is accepted under the same pins, and an expired one is not", async () => {
  const [{ org }] = strangers;
  const before = await peerOf(net.dir, org);
  await net.run("cert", "renew", "--node", before.name);
  const renewed = await peerOf(net.dir, org);
  assert.notEqual(renewed.certificate, before.certificate);
  const peers = Object.fromEntries([patient.org, org].map((it) => [it, portal.network.peers[it]]));
  const signing = editing(
    (result) => result,
    (asked) => peerOf(net.dir, asked),
  );
  assert.ok(showsDoctor(await auditLog(signing, { ...portal.transport, peers })));
  const { organisations } = await rootsWith();
  assert.ok(!(await isPeerOf(organisations[org], unpem(renewed.certificate), Date.now() + 20 * 365 * 86_400_000)));
});

test("`identity revoke` ends a portal account with its earlier certificates, and nobody else", async () => {
  const joined = await signUp(portal, net.url, "+447700900202");
  const first = await personOf(portal, joined, { patienceMs: 0 });
  const file = `${net.dir}/portals/HospitalA/patients/${joined.member.key}.json`;
  const member = JSON.parse(readFileSync(file));
  writeFileSync(file, JSON.stringify({ ...member, certificate: [member.certificate[0], until] }));
  const second = await personOf(portal, { ...joined, member: await portal.member(joined.secrets) }, { patienceMs: 0 });
  const counts = async () => {
    const members = { ...(await rootsWith()).organisations[patient.org], peerUnit: "client" };
    return isPeerOf(members, unpem(first.gateway.identity.certificate), Date.now());
  };
  assert.ok(await counts());
  const revoked = await net.run("identity", "revoke", joined.member.id.replace(/.{4}(?!$)/g, "$& "));
  assert.equal(revoked.certificates.length, 2);
  for (const person of [first, second]) await assert.rejects(person.contracts.identity.me(), /access denied/);
  await assert.rejects(portal.member(joined.secrets), { code: "CR-POR-012" });
  assert.ok(!(await counts()), "the client reads the revocation list");
  await net.run("identity", "revoke", joined.member.id);
  assert.equal((await patient.contracts.identity.me()).id, patient.id);
});
