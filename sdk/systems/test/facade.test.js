// `carecord fhir serve`: Alice has been at two hospitals, and a doctor of the second may read.

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { get as plainGet } from "node:http";
import { after, before, test } from "node:test";
import { all, utf8 } from "../../javascript/src/index.js";
import { fromFolder } from "../../javascript/src/node/index.js";
import { network } from "../../javascript/test/network.js";
import { about, bundle, concept, patient, result } from "./ehr.js";

const APP = "http://127.0.0.1:1/app";
const ago = (days) => new Date(Date.now() - days * 86_400_000).toISOString();
const state = (code) => ({ clinicalStatus: { coding: [{ code }] } });
let net, alice, grant, facade, served;

async function call(path, { token = served.token, body, ...more } = {}) {
  const headers = { authorization: `Bearer ${token}`, ...more.headers };
  const answer = await fetch(new URL(path, `${served.url}/`), {
    method: body ? "POST" : "GET",
    ...more,
    headers,
    body: JSON.stringify(body),
  });
  const text = await answer.text();
  return {
    status: answer.status,
    headers: answer.headers,
    text,
    ...(/json(;|$)/.test(answer.headers.get("content-type")) &&
      text &&
      !text.includes("}\n") && { json: JSON.parse(text) }),
  };
}

const found = async (path, more) => ((await call(path, more)).json.entry ?? []).map((it) => it.resource);
const chartOf = (...resources) => utf8(JSON.stringify(bundle(resources)));

before(async () => {
  net = await network("alice", "doctor-a", "doctor-b");
  const [a, b] = await Promise.all(["doctor-a", "doctor-b"].map((it) => fromFolder(net.dir, it)));
  alice = await fromFolder(net.dir, "alice");
  for (const hospital of ["HospitalA", "HospitalB"])
    await net.run("consent", "allow-writing", hospital, "--as", "alice");
  ({ grant } = await net.run("consent", "grant", "--to", "doctor-b", "--purpose", "TREAT", "--as", "alice"));
  const person = patient("1", undefined, { name: [{ family: "Müller" }], birthDate: "1960-02-03" });
  const ill = (code, now) => about("Condition", code, "1", { code: concept(code), ...state(now) });
  const measured = (id, days, value) =>
    result(id, "1", { effectiveDateTime: ago(days), valueQuantity: { value, code: "mg/dL" } });
  const allergy = {
    resourceType: "AllergyIntolerance",
    id: "1",
    patient: { reference: "Patient/1" },
    code: concept("p", "Penicillin <b>V</b>"),
  };
  await a.records.add(
    chartOf(
      person,
      allergy,
      ill("asthma", "active"),
      ill("gout", "active"),
      measured("1", 7, 99),
      measured("2", 400, 140),
    ),
    { patient: alice.id },
  );
  await b.records.add(chartOf(person, ill("asthma", "active"), ill("gout", "resolved")), { patient: alice.id });
  facade = net.start("fhir", "serve", "--port", "0", "--app", APP, "--as", "doctor-b");
  served = await facade.next();
});

after(() => facade.kill().finally(net.down));

test("searches find what fits, and one that is not understood is refused", async () => {
  const counts = {
    "Observation?code=http://example.org|glucose": 2,
    "Observation?code=other|glucose": 0,
    [`Observation?patient=${alice.id}&date=ge${ago(30).slice(0, 10)}`]: 1,
    "Observation?value-quantity=gt100||mg/dL": 1,
    "Observation?subject:Patient.family=mül&_count=1&_include=Observation:subject": 2,
    "Condition?clinical-status:not=active": 1,
    "Condition?_content=asthma": 2,
    "Patient?birthdate=1960&family=muller": 1,
    "Observation?status=http://hl7.org/fhir/observation-status|final&value-quantity=1e2": 2,
    [`Patient/${alice.id}/Observation?patient=${"0".repeat(32)}`]: 0,
    [`Patient/${alice.id}/$everything?_type=Condition`]: 4,
  };
  for (const [search, count] of Object.entries(counts)) assert.equal((await found(search)).length, count, search);
  for (const search of ["Observation?colour=red", "Observation?date=soon", "Observation?_count=-1"])
    assert.equal((await call(search)).status, 400, search);
});

test("the metrics tell the open resources, to the server's token only", async () => {
  const address = new URL("/metrics", served.url);
  assert.equal((await fetch(address)).status, 401);
  const text = await (await fetch(address, { headers: { authorization: `Bearer ${served.token}` } })).text();
  assert.match(text, /^carecord_open_resources\{resource="tasks"\} [1-9]/m);
  assert.match(text, /^carecord_resource_usage_ratio\{resource="connections"\} 0\.\d+$/m);
});

test("a summary has each thing once, and says where hospitals differ", async () => {
  const [composition, ...rest] = await found(`Patient/${alice.id}/$summary`);
  const sections = Object.fromEntries(composition.section.map((it) => [it.title, it.entry?.length ?? 0]));
  assert.deepEqual(sections, {
    "Entries to compare": 0,
    "Allergies and intolerances": 1,
    Problems: 2,
    Medication: 0,
    "Past illnesses": 1,
    Results: 1,
  });
  assert.match(
    composition.section.find((it) => it.title === "Entries to compare").text.div,
    /gout: .*active at HospitalAMSP/i,
  );
  assert.ok(!rest.some((it) => it.resourceType === "DetectedIssue"));
  assert.doesNotMatch(JSON.stringify(composition), /<b>/);
});

test("an order is held against allergies and against tests of the last weeks", async () => {
  const warnings = async (kind, what) =>
    (
      await found(`Patient/${alice.id}/$warnings`, {
        body: about(kind, "o", alice.id, { status: "draft", intent: "order", ...what }),
      })
    )
      .filter((it) => it.resourceType === "DetectedIssue")
      .map((it) => it.code.coding[0].code);
  const drug = (name) => ({ medicationCodeableConcept: concept(name) });
  assert.deepEqual(await warnings("MedicationRequest", drug("Amoxicillin 250 MG Oral Capsule")), ["ALGY"]);
  assert.deepEqual(await warnings("MedicationRequest", drug("Metformin 500 MG")), []);
  assert.deepEqual(await warnings("ServiceRequest", { code: concept("glucose") }), ["DUPTHPY"]);
  assert.deepEqual(await warnings("ServiceRequest", { code: concept("sodium") }), []);
});

test("what is written is a record of its patient, and only its writer changes it", async () => {
  const body = result(undefined, alice.id, { code: concept("4548-4", "Hemoglobin A1c") });
  const { status, json: made } = await call("Observation", { body });
  const put = (it) => call(`Observation/${it.id}`, { method: "PUT", body: { ...it, status: "amended" } });
  assert.deepEqual([status, (await put(made)).json.meta.versionId], [201, "2"]);
  const { finds } = await net.run("record", "search", "hemoglobin", "4548-4", "--as", "alice");
  assert.deepEqual(
    finds.map((it) => it.what),
    ["Hemoglobin A1c"],
  );
  assert.equal((await put((await found("Observation?code=glucose"))[0])).status, 403);
  assert.equal((await call("Observation", { body: { ...body, status: 1 } })).status, 422);
  assert.equal((await call(`Observation/${made.id}`, { method: "DELETE" })).status, 204);
  assert.equal((await call(`Observation/${made.id}`)).status, 410);
});

test("an export has a file for each type", async () => {
  const begun = await call("$export?_type=Condition,Patient");
  const { output } = (await call(begun.headers.get("content-location"))).json;
  const lines = async ({ url }) => (await call(url)).text.trim().split("\n").length;
  assert.deepEqual(await Promise.all(output.map(lines)), [4, 1]);
});

test("an app gets what it asked for of one patient, for a code that serves once", async () => {
  const post = (path, fields) =>
    fetch(served.apps + path, { method: "POST", body: new URLSearchParams(fields), redirect: "manual" });
  const challenge = createHash("sha256").update("secret").digest("base64url");
  const asked = {
    response_type: "code",
    redirect_uri: APP,
    aud: served.url,
    scope: "patient/Condition.read",
    code_challenge: challenge,
    code_challenge_method: "S256",
  };
  const choose = (request, token = served.token) =>
    post("/choose", { token, patient: alice.id, request: new URLSearchParams(request) });
  assert.deepEqual(
    [
      (await choose(asked, "guess")).status,
      (await choose({ ...asked, redirect_uri: "https://other.invalid/" })).status,
    ],
    [403, 400],
  );
  const code = new URL((await choose(asked)).headers.get("location")).searchParams.get("code");
  const exchange = async () => (await post("/token", { code, redirect_uri: APP, code_verifier: "secret" })).json();
  const [{ access_token: token }, again] = [await exchange(), await exchange()];
  assert.deepEqual(
    [(await found("Condition?_include=Condition:subject", { token })).length, again.error],
    [4, "invalid_grant"],
  );
  for (const path of ["Observation", `Patient/${alice.id}/$summary`])
    assert.equal((await call(path, { token })).status, 403);
});

test("nothing is answered without the token, or under another host's name", async () => {
  assert.equal((await call("Patient", { token: "guess" })).status, 401);
  const headers = { host: "other.invalid", authorization: `Bearer ${served.token}` };
  assert.equal(
    (await new Promise((done) => plainGet(`${served.url}/Patient`, { headers }, done))).resume().statusCode,
    421,
  );
});

test("a summary loses nothing that has a general code, and calls nothing active that is not", async () => {
  const allergy = (id, more) => ({
    resourceType: "AllergyIntolerance",
    id,
    patient: { reference: "Patient/1" },
    ...more,
  });
  const to = (name) => ({ code: concept("drug allergy"), reaction: [{ substance: { text: name } }] });
  const order = (id, more) =>
    about("MedicationRequest", id, "1", {
      status: "active",
      intent: "order",
      category: [concept("outpatient")],
      medicationReference: { display: id },
      ...more,
    });
  const grown = (id) => result(id, "1", { code: concept("culture"), effectiveDateTime: "2026-01-01", valueString: id });
  const local = { clinicalStatus: { coding: [{ code: "A" }, { code: "active" }] } };
  const chart = [
    ...[
      allergy("1", to("Morphine")),
      allergy("2", to("Codeine")),
      allergy("3", { code: { ...concept("UNK"), text: "Sulfa drugs" }, ...local }),
    ],
    ...[
      order("Insulin"),
      order("Codeine"),
      order("Warfarin", { doNotPerform: true }),
      order("Sulfamethoxazole"),
      grown("MRSA"),
      grown("Coli"),
    ],
    ...[
      result("no", "1", { code: concept("smoker"), valueBoolean: false }),
      about("Condition", "1", "1", { code: concept("mumps"), abatementDateTime: "2001" }),
    ],
  ];
  const begun = new Date(Date.now() - 1000).toISOString();
  const { id } = await alice.records.add(chartOf(patient("1"), ...chart));
  const told = JSON.stringify((await found(`Patient/${alice.id}/$summary`))[0]);
  const lines =
    "Morphine: status not recorded|Codeine: status not recorded|Sulfa drugs: active|Insulin: active|Warfarin: must not|: MRSA|: Coli|smoker: false|mumps: ended";
  for (const line of [...lines.split("|"), "Codeine is ordered", "Sulfamethoxazole is ordered"])
    assert.ok(told.includes(line), line);
  assert.equal((await found(`MedicationRequest?_lastUpdated=ge${begun}`)).length, 4);
  await alice.contracts.records.retract(id);
});

test("each read is in the trail, and none is answered from memory once the consent has ended", async () => {
  const [{ id }] = await found("AllergyIntolerance");
  const opened = async () => {
    // The doctor uses another peer. Once a transaction of Alice's is committed, her peer has caught up.
    await alice.noted("records:Browse", alice.id, "PATRQT");
    return (await all(alice.contracts.audit.listMine)).filter((it) => it.act === "open" && it.actor !== alice.id)
      .length;
  };
  const was = await opened();
  for (const _ of [1, 2]) assert.equal((await call(`AllergyIntolerance/${id}`)).status, 200);
  assert.equal(await opened(), was + 2);
  await net.run("consent", "revoke", grant.id, "--as", "alice");
  assert.deepEqual([(await call(`AllergyIntolerance/${id}`)).status, await found("Patient")], [404, []]);
});
