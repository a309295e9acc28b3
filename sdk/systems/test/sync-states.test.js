// What a reader is told about a source: how current it is, and what it has withheld, reopened or lost.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { fromFolder } from "../../javascript/src/node/index.js";
import { network } from "../../javascript/test/network.js";
import { api, record } from "./api.js";
import { about, condition, drug, order, patient, result } from "./ehr.js";
import { ALL, sceneOn } from "./scene.js";

const NOPAT = { meta: { security: [{ system: "http://terminology.hl7.org/CodeSystem/v3-ActCode", code: "NOPAT" }] } };
let net;

before(async () => {
  net = await network("doctor-a", "doctor-b");
});

after(() => net.down());

/** A scene whose patient reads her own chart. */
async function scene(t) {
  const it = await sceneOn(net, t);
  const server = await api(net, it.name);
  t.after(server.kill);
  return { ...it, api: server, read: async () => (await server.call(`Patient/${it.person.id}/$chart`)).json };
}

const states = ({ sources, missing }) => [sources.map((it) => it.state), missing.map((it) => it.reason)];

test("a source is current while it is read, and ended once the patient withdraws its right to write", async (t) => {
  const it = await scene(t);
  await it.sync();
  const chart = await it.read();
  assert.deepEqual([...states(chart), chart.sources[0].system], [["current"], [], it.name]);
  await it.withdraw();
  assert.deepEqual(states(await it.read()), [["ended"], ["outdated"]]);
});

test("while the patient screens, a synchronised change is withheld with its title, and the reader is told", async (t) => {
  const it = await sceneOn(net, t);
  const { listUnscreened, releaseScreened, startScreening } = it.person.contracts.records;
  const waiting = async () => (await listUnscreened("", 100)).items;
  const release = async () => releaseScreened((await waiting()).map(({ id, version }) => ({ id, version })));
  await net.run("consent", "grant", "--to", "doctor-b", "--purpose", "TREAT", "--as", it.name);
  await it.sync();
  await release();
  await startScreening();
  it.server.resources.push(result("later", "1", { code: { text: "HIV antibodies" } }));
  it.server.resources.find(({ id }) => id === "b").code = { text: "HIV antibodies" };
  await it.sync();
  const [server, doctor, changed] = [
    await api(net, "doctor-b"),
    await fromFolder(net.dir, "doctor-b"),
    await waiting(),
  ];
  t.after(server.kill);
  assert.deepEqual(changed.map(({ version }) => version).sort(), [1, 2]);
  assert.deepEqual((await net.run("record", "list", "--as", "doctor-b")).awaitingScreening, [it.person.id]);
  const seen = async () => {
    const chart = (await server.call(`Patient/${it.person.id}/$chart`)).json;
    const titled = (await doctor.records.withCards(changed, "TREAT")).filter(({ card }) => card);
    return [JSON.stringify(chart).includes("HIV antibodies"), titled.length, states(chart)[1]];
  };
  assert.deepEqual(await seen(), [false, 0, ["unscreened"]]);
  await release();
  assert.deepEqual(await seen(), [true, 2, []]);
});

test("a directory whose export is old is stale, although it is still read", async (t) => {
  const it = await scene(t);
  const manifest = { transactionTime: new Date(Date.now() - 10 * 86_400_000), output: [] };
  await it.fromFiles({ "all.ndjson": it.server.resources, "manifest.json": [JSON.stringify(manifest)] });
  assert.deepEqual(states(await it.read()), [["stale"], ["outdated"]]);
});

test("a deleted patient keeps her chart with a notice, and an emptied chart says so", async (t) => {
  const it = await scene(t);
  await it.sync();
  it.server.resources.length = 0;
  await it.sync();
  assert.deepEqual(await it.names(), ALL);
  assert.match((await it.read()).missing[0].text, /has disappeared from/);
  assert.equal((await it.read()).sources[0].state, "ended");
  for (const options of [["--accept-deletions"], []]) {
    await it.sync(...options);
    assert.deepEqual(await it.names(), []);
    assert.match((await it.read()).missing[0].text, /were withdrawn/);
  }
});

test("a reopened result shows both versions, and one that may be older is reported", async (t) => {
  const it = await scene(t);
  const culture = async (status, valueString, issued) => {
    it.server.resources.splice(
      1,
      9,
      result("c", "1", { status, valueString, issued, effectiveDateTime: "2026-03-01" }),
    );
    await it.sync();
    const { results, missing } = await it.read();
    return [results[0].latest.map((one) => [one.value, ...(one.remarks ?? [])]), missing.length];
  };
  await culture("final", "No growth", "2026-03-05T08:00:00Z");
  assert.deepEqual(await culture("preliminary", "Pending", "2026-03-02T08:00:00Z"), [[["No growth"]], 0]);
  assert.deepEqual(await culture("preliminary", "Cocci"), [[["No growth"]], 1]);
  for (const value of ["Cocci", "Cocci", "Cocci in clusters"])
    assert.deepEqual(await culture("preliminary", value, "2026-03-06T08:00:00Z"), [
      [[value, "replaces No growth, final"]],
      0,
    ]);
  assert.deepEqual(await culture("final", "S. aureus", "2026-03-07T08:00:00Z"), [[["S. aureus"]], 0]);
});

test("what is labelled as not for the patient reaches no record, and readers learn its type", async (t) => {
  const it = await scene(t);
  const [own, visit, ofVisit, member, kept] = it.server.resources;
  const report = about("DiagnosticReport", "r", "1", {
    status: "final",
    result: [{ reference: "Observation/b" }],
    ...NOPAT,
  });
  const document = { resourceType: "Bundle", type: "collection", ...NOPAT, entry: [{ resource: condition("secret") }] };
  await it.fromFiles({ "all.ndjson": it.server.resources });
  await it.fromFiles({
    "all.ndjson": [
      own,
      { ...visit, ...NOPAT },
      ofVisit,
      member,
      kept,
      report,
      order("o", "secret", NOPAT),
      drug("secret"),
    ],
    "document.json": [document],
  });
  assert.deepEqual(await it.names(), ["Observation/c", "Patient/1"]);
  assert.deepEqual(await it.missing(), [
    "Condition",
    "DiagnosticReport",
    "Encounter",
    "MedicationRequest",
    "Observation",
  ]);
  assert.doesNotMatch((await it.contents()).join(), /secret/);
  const body = about("Flag", undefined, it.person.id, { status: "active", code: { text: "secret" }, ...NOPAT });
  assert.match((await it.api.call("Flag", { body })).text, /not for the patient/);
});

test("a linked twin is not taken for the patient", async (t) => {
  const it = await scene(t);
  const named = (given) => ({ birthDate: "2020-01-01", name: [{ family: "Varnholt", given: [given] }] });
  const link = [{ type: "seealso", other: { reference: "Patient/2" } }];
  const twins = [patient("1", it.person, { ...named("Ida"), link }), patient("2", undefined, named("Vera"))];
  await it.fromFiles({ "all.ndjson": [...twins, result("hers", "2")] });
  assert.deepEqual([await it.names(), await it.missing()], [["Patient/1"], ["*"]]);
});

test("a merge is followed when a Bundle links its Patients by their entries' UUIDs", async (t) => {
  const it = await scene(t);
  const fullUrl = `urn:uuid:${crypto.randomUUID()}`;
  const merged = patient("2", undefined, { link: [{ type: "replaced-by", other: { reference: fullUrl } }] });
  const entry = [
    { fullUrl, resource: patient("1", it.person) },
    { resource: merged },
    { resource: result("old", "2") },
  ];
  await it.fromFiles({ "all.json": [{ resourceType: "Bundle", type: "collection", entry }] });
  assert.deepEqual(await it.names(), ["Observation/old", "Patient/1", "Patient/2"]);
  assert.equal((await it.read()).sources[0].merged, true);
});

test("an export since the last one has what a later grant makes readable, also after a restart", async (t) => {
  const it = await sceneOn(net, t);
  // An export covers all of a reader's patients, so no other test may share this reader.
  await net.run("identity", "register", "exporter", "--organisation", "HospitalB", "--role", "practitioner");
  await it.person.records.add(record([result("old", "1")]));
  /** Each export comes from a new server. */
  const exported = async (since) => {
    const server = await api(net, "exporter");
    const query = new URLSearchParams({ _type: "Observation", ...(since && { _since: since }) });
    const { manifest, output, error } = await server.exported(`$export?${query}`).finally(server.kill);
    return { time: manifest.transactionTime, counts: [output.length, error.length] };
  };
  await new Promise((later) => setTimeout(later, 1000));
  const first = await exported();
  await net.run("consent", "grant", "--to", "exporter", "--purpose", "TREAT", "--as", it.name);
  const second = await exported(first.time);
  const third = await exported(second.time);
  assert.deepEqual(
    [first.counts, second.counts, third.counts],
    [
      [0, 0],
      [1, 0],
      [0, 0],
    ],
  );
});

test("a Patient that becomes somebody else is held back, and a corrected date of birth is taken", async (t) => {
  const it = await scene(t);
  const become = (given, birthDate) => Object.assign(it.server.resources[0], { name: [{ given: [given] }], birthDate });
  const sync = async (...options) => {
    await it.sync(...options);
    const chart = await it.read();
    return [chart.patient.birthDate, chart.missing.length];
  };
  become("Ida", "1960-01-02");
  await sync();
  become("Ida", "1960-02-01");
  assert.deepEqual(await sync(), ["1960-02-01", 0]);
  become("Jon", "1990-03-04");
  assert.deepEqual(await sync(), ["1960-02-01", 1]);
  assert.deepEqual(await sync("--accept-deletions"), ["1990-03-04", 0]);
});
