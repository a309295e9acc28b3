// Passports from the record to the verifier.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { random, randomId } from "../src/bytes.js";
import { unreachable } from "../src/error.js";
import { base45, unbase45 } from "../src/formats/base45.js";
import { uncbor } from "../src/formats/cbor.js";
import { exactText } from "../src/formats/decimals.js";
import { packed } from "../src/formats/zip.js";
import { handOut } from "../src/health/keepers.js";
import { connect, textOf, unhex, utf8 } from "../src/index.js";
import { fromFolder } from "../src/node/index.js";
import {
  certifiable,
  issuePassport,
  revokePassport,
  revokePassportsOf,
  Trust,
  verifyPassports,
} from "../src/passport/index.js";
import { commitment, FORMAT, seal } from "../src/seal.js";
import { pause } from "../src/wire/patience.js";
import { network } from "./network.js";
import { HOLDER, SWAB, VACCINATION, YESTERDAY } from "./samples.js";

const EU = { hospital: "HospitalA", country: "DE", dose: 2, doses: 2 };
/** A portal's idea of the issuers may be so old. */
const TRUST_MS = 2100;
let net, alice, doctor, registrar, issuer;

before(async () => {
  net = await network("alice", "doctor-a", "doctor-b");
  [alice, doctor, registrar] = await Promise.all(
    ["alice", "doctor-a", "registrar-a"].map((it) => fromFolder(net.dir, it)),
  );
  for (const subject of [doctor.id, (await fromFolder(net.dir, "doctor-b")).id])
    await alice.consent.give({
      grantee: { subject },
      verbs: ["read"],
      purposes: ["TREAT"],
      until: Math.floor(Date.now() / 1000) + 3600,
    });
  issuer = await registrar.contracts.passport.nameIssuer(doctor.id, net.url);
});
after(() => net.down());

const stored = async (resource, by = doctor) =>
  (await by.records.add(utf8(JSON.stringify(resource)), { patient: alice.id })).id;
const issue = (id, more, by = doctor) => issuePassport(by, id, { holder: HOLDER, title: "Passport", ...more });
const trust = async () =>
  new Trust(await (await pause(TRUST_MS).then(() => fetch(`${net.url}/trust-list.json`))).text());

/** Stores a second version, as the Rust SDK does. */
async function correct(id, resource) {
  const [dataKey, binding, content] = [random(32), { id, version: 2 }, utf8(JSON.stringify(resource))];
  const sealed = await seal(dataKey, binding, content);
  const stored = { cid: await doctor.vault(doctor.org).put(sealed, binding), size: sealed.length, suite: FORMAT };
  const version = { ...binding, ...stored, dataKey: randomId(), commitment: await commitment(dataKey, content) };
  const committed = await doctor.noted("records:AddVersion", version);
  await handOut(doctor, { record: committed.answer, dataKey, committed }, await doctor.agreed.consent.recipientsOf(id));
}

test("a result keeps its trailing zeros", async () => {
  const result = { ...SWAB, valueCodeableConcept: undefined, valueQuantity: { value: 1.5, unit: '"2.0"' } };
  const content = utf8(JSON.stringify(result).replace('"value":1.5', '"value":1.50'));
  const { text } = await issue((await doctor.records.add(content, { patient: alice.id })).id);
  const { valueQuantity } = (await verifyPassports(text, await trust()))[0].facts[0];
  assert.deepEqual([valueQuantity, exactText(valueQuantity, "value")], [result.valueQuantity, "1.50"]);
});

test("a passport of either format is its patient's record, and says what the clinician's record says", async () => {
  const [id, trusted] = [await stored(VACCINATION), await trust()];
  const [card, certificate, swab] = [
    await issue(id),
    await issue(id, { eu: EU }),
    await issue(await stored(SWAB), { eu: EU }),
  ];
  const [read] = await verifyPassports(textOf((await alice.records.open(card.record.id, "PATRQT")).content), trusted);
  assert.deepEqual([read.issuer, read.holder, read.remarks], ["HospitalA", HOLDER, []]);
  assert.doesNotMatch(JSON.stringify(read.facts), /display|Encounter|urn:/);
  const [[{ content }], [tested]] = [
    await verifyPassports(certificate.text, trusted),
    await verifyPassports(swab.text, trusted),
  ];
  assert.deepEqual(
    [content.nam.fnt, content.nam.gnt, content.v[0].mp, content.v[0].dt],
    ["MUESTER<FRAU", "TRIAL<RENEE", "EU/1/20/1528", "2026-11-02"],
  );
  assert.deepEqual([tested.content.t[0].tr, tested.content.t[0].sc], ["260415000", `${YESTERDAY}T07:30:00Z`]);
  await assert.rejects(verifyPassports(swab.text, trusted, tested.expires + 1), { code: "CR-PAS-004" });
  await assert.rejects(verifyPassports(card.text, trusted, read.issued - 600), { code: "CR-PAS-004" });
  await assert.rejects(verifyPassports(card.text, new Trust('{"issuerInfo": []}')), { code: "CR-PAS-002" });
});

test("none is made by who is no issuer, of what a patient wrote, or of what was not done", async () => {
  const refused = (making, message) => assert.rejects(making, { code: "CR-PAS-007", message });
  const id = await stored(VACCINATION);
  await refused(issue(id, {}, await fromFolder(net.dir, "doctor-b")), /not named/);
  await refused(issue(await stored(VACCINATION, alice)), /not written by a clinician/);
  await refused(issue(await stored({ ...VACCINATION, status: "not-done" })), /no completed/);
  await refused(issue(id, { holder: { ...HOLDER, birthDate: "1990-02-31" } }), /date of birth/);
  await refused(issue(id, { holder: { ...HOLDER, family: "מבחן" }, eu: EU }), /Latin/);
  await refused(issue(id, { eu: { ...EU, dose: undefined } }), /which dose/);
  await refused(issue(await stored({ ...SWAB, effectiveDateTime: "2021-01-01T10:00:00Z" }), { eu: EU }), /week old/);
});

test("nothing is certified that is about somebody else, has a reservation, or has no such day", () => {
  const bundle = (...resources) => ({ resourceType: "Bundle", entry: resources.map((resource) => ({ resource })) });
  const [patient, of] = [{ resourceType: "Patient", id: "1" }, (patient) => ({ ...VACCINATION, patient })];
  assert.equal(
    certifiable(bundle(patient, of({ reference: "Patient/1" }), of({ reference: "Patient/2" }))).facts.length,
    1,
  );
  const refused = [
    bundle(of({ reference: "Patient/1" }), of({ reference: "Patient/2" })),
    bundle(of({ identifier: { value: "1" } }), of({ identifier: { value: "2" } })),
    { ...SWAB, focus: [{ reference: "RelatedPerson/1" }] },
    { ...SWAB, subject: { reference: "Group/1" } },
    { ...SWAB, valueCodeableConcept: undefined, valueQuantity: { unit: "g" } },
    { ...VACCINATION, primarySource: false },
    { ...VACCINATION, protocolApplied: [{ modifierExtension: [{}] }] },
    ...["2021-02-30", "2999-01-01"].map((occurrenceDateTime) => ({ ...VACCINATION, occurrenceDateTime })),
  ];
  assert.deepEqual(
    refused.flatMap((it) => certifiable(it).facts),
    [],
  );
});

test("the record's dose beats the one that is typed, and a code that a mail has wrapped is read", async () => {
  const id = await stored({ ...VACCINATION, protocolApplied: [{ doseNumberString: "1", seriesDosesString: "3" }] });
  const wrapped = (await issue(id, { eu: EU })).text.replace(/.{72}/g, "$&\r\n");
  const [{ dn, sd }] = (await verifyPassports(wrapped, await trust()))[0].content.v;
  assert.deepEqual([dn, sd], [1, 3]);
});

test("revoking ends a record's passports and no others, and a new one counts", async () => {
  const [id, other] = [await stored(VACCINATION), await stored(VACCINATION)];
  const [card, certificate, unrelated] = [await issue(id), await issue(id, { eu: EU }), await issue(other)];
  await revokePassportsOf(doctor, id);
  const [again, trusted] = [await issue(id), await trust()];
  for (const { text } of [card, certificate])
    await assert.rejects(verifyPassports(text, trusted), { code: "CR-PAS-005" });
  await verifyPassports(again.text, trusted);
  const [atHand] = await verifyPassports(unrelated.text, trusted);
  await revokePassport(registrar, atHand);
  await assert.rejects(revokePassport(registrar, atHand), { code: "CR-CC-040" });
});

test("a passport states the day of its issue, and not the time of any transaction", async () => {
  const [id, trusted] = [await stored(VACCINATION), await trust()];
  for (const { text, record } of [await issue(id), await issue(id, { eu: EU })]) {
    const [{ issued, expires = 0 }] = await verifyPassports(text, trusted);
    assert.deepEqual([issued % 86_400, expires % 86_400], [0, 0]);
    assert.ok(Math.abs(record.created - issued) < 86_500);
  }
});

test("a passport ends when its record is retracted, corrected or erased by any client, and not when it is hidden", async () => {
  const ids = [];
  for (let count = 0; count < 4; count++) ids.push(await stored(VACCINATION));
  const texts = [];
  for (const id of ids) texts.push((await issue(id)).text);
  await net.run("record", "retract", ids[0], "--as", "doctor-a");
  await correct(ids[1], { ...VACCINATION, lotNumber: "2" });
  await net.run("record", "erase", ids[2], "--as", "alice");
  await net.run("record", "hide", ids[3], "--as", "alice");
  texts.push((await issue(ids[1])).text);
  const verdicts = async () => {
    const trusted = await trust();
    return Promise.all(
      texts.map((text) =>
        verifyPassports(text, trusted).then(
          () => "valid",
          (error) => error.code,
        ),
      ),
    );
  };
  const expected = ["CR-PAS-005", "CR-PAS-005", "CR-PAS-005", "valid", "valid"];
  assert.deepEqual(await verdicts(), expected);
  // A portal writes its revocations to the ledger when it starts, and each hour.
  await net.run("portal", "restart", "HospitalA");
  const onLedger = () => doctor.contracts.passport.revoked(issuer.key);
  while ((await onLedger()).length < 5) await pause(100);
  assert.deepEqual(await verdicts(), expected);
});

test("a passport's own record is hidden and erased with its source", async () => {
  const id = await stored(VACCINATION);
  const { record } = await issue(id);
  await doctor.records.open(record.id, "TREAT");
  await net.run("record", "hide", id, "--as", "alice");
  await assert.rejects(doctor.records.open(record.id, "TREAT"), { code: "CR-VLT-031" });
  await alice.records.open(record.id, "PATRQT");
  await alice.records.erase(id);
  assert.equal((await alice.contracts.records.tombstone(record.id)).status, "erased");
});

test("issuing is finished by a repeat after the connection broke, with one record that follows its source", async () => {
  const source = await stored(VACCINATION);
  const { transport, identity } = doctor.gateway;
  let isCut = false;
  const call = (org, method, messages) => {
    isCut ||= method.endsWith("/PutWraps");
    return isCut ? Promise.reject(unreachable("the connection is cut")) : transport.call(org, method, messages);
  };
  const cut = await connect(
    { ...transport, call },
    { id: doctor.id, identity, keys: doctor.keys },
    { patienceMs: 500 },
  );
  await assert.rejects(issue(source, { title: "Interrupted" }, cut), { effect: "partial", retryable: false });
  await issue(source, { title: "Interrupted" });
  await alice.records.hide(await alice.contracts.records.get(source, "PATRQT"));
  const made = (await alice.records.mine()).filter((it) => it.card?.title === "Interrupted");
  assert.deepEqual(
    made.map((it) => it.hidden),
    [true],
  );
});

test("a suspended issuer's passports count again when the issuer is reinstated", async () => {
  const { text } = await issue(await stored(VACCINATION));
  await registrar.contracts.identity.suspend(doctor.id);
  await assert.rejects(verifyPassports(text, await trust()), { code: "CR-PAS-002" });
  await registrar.contracts.identity.reinstate(doctor.id);
  await verifyPassports(text, await trust());
});

test("what a retired issuer has signed counts, and what a withdrawn one has does not", async () => {
  const { text } = await issue(await stored(VACCINATION));
  await pause(1000);
  await registrar.contracts.passport.endIssuer(issuer.key, "retired");
  await verifyPassports(text, await trust());
  await registrar.contracts.passport.endIssuer(issuer.key, "withdrawn");
  await assert.rejects(verifyPassports(text, await trust()), { code: "CR-PAS-002" });
});

test("a code that unpacks to much, is nested deeply or is cut short is refused at once", async () => {
  const code = async (bytes) => `HC1:${base45(await packed(bytes, "deflate"))}`;
  const cases = [
    [new Uint8Array(1 << 24), "/compression"],
    [new Uint8Array(9999).fill(0x81), "/cose"],
    [unhex("9bffffffffffffffff"), "/cose"],
  ];
  for (const [bytes, pointer] of cases)
    await assert.rejects(verifyPassports(await code(bytes), new Trust()), { code: "CR-PAS-001", pointer });
  assert.throws(() => uncbor(unhex("a201010102")), /twice/);
  assert.deepEqual([base45(utf8("ietf!")), textOf(unbase45("BB8"))], ["QED8WEX0", "AB"]);
  assert.throws(() => unbase45("GGW"), RangeError);
});
