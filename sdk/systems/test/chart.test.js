// The chart on a real network: who wrote what, as the ledger knows it. The model's rules are in ../vectors.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { chartInput } from "../../javascript/src/care/index.js";
import { all, randomId, utf8 } from "../../javascript/src/index.js";
import { fromFolder } from "../../javascript/src/node/index.js";
import { network } from "../../javascript/test/network.js";
import { api, record } from "./api.js";
import { about, concept, patient } from "./ehr.js";

const allergy = (name) => ({
  resourceType: "AllergyIntolerance",
  id: name,
  patient: { reference: "Patient/1" },
  code: { text: name },
});
const chart = async () => (await server.call(`Patient/${alice.id}/$chart`)).json;
let net, alice, bob, doctor, server;

before(async () => {
  net = await network("alice", "doctor-a");
  await net.run("identity", "register", "bob", "--organisation", "HospitalA", "--role", "patient");
  [alice, bob, doctor] = await Promise.all(["alice", "bob", "doctor-a"].map((it) => fromFolder(net.dir, it)));
  await net.run("consent", "allow-writing", "HospitalA", "--as", "alice");
  await net.run("consent", "grant", "--to", "doctor-a", "--purpose", "TREAT", "--as", "alice");
  const registration = patient("1", undefined, { name: [{ family: "Example" }], birthDate: "1960-02-03" });
  await doctor.records.add(record([registration, allergy("Penicillin")]), { patient: alice.id });
  server = await api(net, "doctor-a");
});

after(() => server.kill().finally(net.down));

test("each entry has its author's role, and apps can tell lay entries by their label", async () => {
  await alice.records.add(record([patient("1", undefined, { name: [{ text: "Ali" }] }), allergy("Pollen")]));
  await alice.contracts.consent.grant({
    id: randomId(),
    grantee: { subject: bob.id },
    verbs: ["submit"],
    purposes: ["PATRQT"],
    until: Math.floor(Date.now() / 1000) + 3600,
  });
  await bob.records.add(record([allergy("Cats")]), { patient: alice.id });
  await alice.records.mine();

  const { allergies, patient: person } = await chart();
  assert.deepEqual(Object.fromEntries(allergies.map((it) => [it.name, it.sources[0].role])), {
    Penicillin: "practitioner",
    Pollen: "patient",
    Cats: "representative",
  });
  assert.deepEqual([person.name, person.registrations.length], ["Example", 2]);
  const served = await server.found(`AllergyIntolerance?patient=${alice.id}`);
  assert.deepEqual(Object.fromEntries(served.map((it) => [it.code.text, it.meta?.security[0].code])), {
    Penicillin: undefined,
    Pollen: "PATAST",
    Cats: "PACQAST",
  });
});

test("a record that is no FHIR is listed as missing, and a hidden one is not mentioned", async () => {
  const letter = await alice.records.add(utf8("A scanned letter"));
  const missing = async () => (await chart()).missing.map((it) => [it.reason, it.record]);
  assert.deepEqual(await missing(), [["notFhir", letter.id]]);
  await alice.contracts.records.hide(letter.id);
  assert.deepEqual(await missing(), []);
});

test("every record behind a chart is in the audit log, also when it comes from the cache", async () => {
  const opened = async () => (await all(alice.contracts.audit.listMine)).filter((it) => it.act === "open").length;
  await chart();
  const before = await opened();
  const records = new Set((await chart()).allergies.map((it) => it.sources[0].record));
  assert.equal(await opened(), before + records.size);
});

test("an order can be posted in Parameters, and a code without a name is said to be unchecked", async () => {
  const checked = async (medicationCodeableConcept, mode) => {
    const resource = about("MedicationRequest", "o", alice.id, {
      status: "draft",
      intent: "order",
      medicationCodeableConcept,
    });
    const body = { resourceType: "Parameters", parameter: [{ name: "order", resource }] };
    return server.found(`Patient/${alice.id}/$warnings`, { body }, mode);
  };
  assert.match((await checked(concept("1", "Amoxicillin")))[0].detail, /Penicillin/);
  assert.match((await checked({ coding: [{ code: "308182" }] }, "outcome"))[0].issue[0].diagnostics, /only its code/);
});

test("a conditional create stores nothing if a resource that may match cannot be compared", async () => {
  const undated = about("Observation", "o", "1", { status: "final", code: concept("k"), effectiveDateTime: "5.3.26" });
  await doctor.records.add(record([undated]), { patient: alice.id });
  const body = about("Observation", undefined, alice.id, { status: "final", code: concept("k") });
  const create = async (query) =>
    (await server.call("Observation", { body, headers: { "if-none-exist": query } })).status;
  assert.deepEqual([await create("code=k&date=2026-03-05"), await create("code=other")], [412, 201]);
});

test("what a patient wrote in an earlier account is still hers after a link, also to a reader who may not write", async () => {
  for (const name of ["earlier", "kept"])
    await net.run("identity", "register", name, "--organisation", "HospitalA", "--role", "patient");
  const [earlier, kept] = await Promise.all(["earlier", "kept"].map((name) => fromFolder(net.dir, name)));
  await earlier.records.add(record([allergy("Kiwi")]));
  await net.run("identity", "register", "officer", "--organisation", "HospitalA", "--role", "auditor");
  for (const registrar of ["registrar-a", "registrar-b"])
    await net.run("office", "appoint", "officer", "--as", registrar);
  net.file("order.txt", "an order");
  const link = ["office", "link", "earlier", "--to", "kept", "--evidence", "order.txt", "--as"];
  await assert.rejects(net.run(...link, "officer"));
  await net.run(...link, "registrar-b");
  await net.run("record", "list", "--as", "kept");
  await net.run("consent", "grant", "--to", "doctor-a", "--purpose", "TREAT", "--as", "kept");

  const { allergies } = (await server.call(`Patient/${kept.id}/$chart`)).json;
  assert.equal(allergies[0].sources[0].role, "patient");
  const listed = await doctor.records.ofPatients([kept.id], "TREAT");
  const input = await chartInput(doctor, kept.id, await Array.fromAsync(doctor.records.openMany(listed, "TREAT")));
  assert.deepEqual(
    input.records.map(({ author }) => [author.id, author.role]),
    [[earlier.id, "patient"]],
  );
});
