// The FHIR API against the specifications of search, operations and Bulk Data. A doctor reads and writes Alice's chart.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, before, test } from "node:test";
import { utf8 } from "../../javascript/src/index.js";
import { fromFolder } from "../../javascript/src/node/index.js";
import { network } from "../../javascript/test/network.js";
import { api, record } from "./api.js";
import { about, concept, patient, result } from "./ehr.js";

const LONG_ID = "e".repeat(88);
const TEXT = {
  status: "generated",
  div: '<div xmlns="http://www.w3.org/1999/xhtml"><p onclick="x()">Rash<br/></p><script>x()</script></div>',
};
const base64 = (text) => Buffer.from(text, "latin1").toString("base64");
const parameters = (...parameter) => ({ body: { resourceType: "Parameters", parameter } });
const kinds = (resources) => resources.map((it) => it.resourceType);
const next = (bundle) => bundle.link.find((it) => it.relation === "next")?.url;
let net, alice, doctor, server;

const add = (content) => doctor.records.add(content, { patient: alice.id });
const notices = async (path) =>
  (await server.found(path, {}, "outcome")).flatMap((it) => it.issue.map((it) => it.diagnostics));

before(async () => {
  net = await network("alice", "doctor-a");
  [alice, doctor] = await Promise.all(["alice", "doctor-a"].map((it) => fromFolder(net.dir, it)));
  await net.run("consent", "allow-writing", "HospitalA", "--as", "alice");
  await net.run("consent", "grant", "--to", "doctor-a", "--purpose", "TREAT", "--as", "alice");
  const letter = (id, attachment) =>
    about("DocumentReference", id, "1", { type: { text: id }, content: [{ attachment }] });
  await add(
    record([
      patient("1"),
      about("Encounter", LONG_ID, "1", { period: { start: "2026-03-05T21:00:00" } }),
      result("1", "1", { effectiveDateTime: "2026-03-05T21:30:00", encounter: { reference: `Encounter/${LONG_ID}` } }),
      result("2", "1", { effectiveDateTime: "5 March 2026" }),
      { resourceType: "Provenance", id: "1", target: [{ reference: "Observation/1/_history/2" }] },
      {
        resourceType: "Condition",
        id: "1",
        text: TEXT,
        contained: [{ resourceType: "Practitioner", id: "p", text: TEXT }],
      },
      about("Composition", "1", "1", { section: [{ section: [{ text: TEXT }] }] }),
      letter("Letter", { contentType: "text/html; charset=iso-8859-1", data: base64("<p>Lungen<b>ödem</b></p>") }),
      letter("Scan", { contentType: "application/pdf", data: base64("%PDF-1.7") }),
    ]),
  );
  server = await api(net, "doctor-a");
});

after(() => server.kill().finally(net.down));

test("flawed resources are found, and a date that cannot be compared is reported", async () => {
  const [encounter] = await server.found("Encounter?date=le2026-03-05");
  for (const search of [
    `Condition?patient=${alice.id}`,
    `Observation?encounter=${encounter.id}`,
    "Observation?encounter.date=ge2026",
    "Observation?date=2026-03-05",
  ])
    assert.equal((await server.found(search)).length, 1, search);
  assert.match(`${await notices("Observation?date=2026-03-05")}`, /may match are left out: 1/);
  assert.deepEqual(await notices("Observation"), []);
});

test("a misspelt type is rejected, and a type without data is not", async () => {
  for (const [path, status] of [
    [`Patient/${alice.id}/$everything?_type=Condition,Allergy`, 400],
    [`Patient/${alice.id}/$everything?_type=VisionPrescription`, 200],
    ["$export?_type=Allergy", 400],
    ["$export?_typeFilter=Allergy%3F_id=1", 400],
    ["Patient?_revinclude=Allergy:patient", 400],
    [`Condition?subject:Patients=${alice.id}`, 400],
    [`Allergy?patient=${alice.id}`, 404],
    [`VisionPrescription?patient=${alice.id}`, 200],
  ])
    assert.equal((await server.call(path)).status, status, path);
});

test("includes follow references in both directions", async () => {
  const included = async (search) => kinds(await server.found(search, {}, "include")).sort();
  assert.deepEqual(await included("Observation?_revinclude=Provenance:target"), ["Provenance"]);
  assert.deepEqual(await included("Observation?_include=*"), ["Encounter", "Patient"]);
  assert.deepEqual(await included("Observation?_include=Observation:subject:Group"), []);
  assert.deepEqual(await included("Provenance?_include=Provenance:target&_include:iterate=Observation:encounter"), [
    "Encounter",
    "Observation",
  ]);
});

test("no answer carries a narrative's active content", async () => {
  const [{ id }] = await server.found("Condition");
  const paths = [`Condition/${id}`, `Condition/${id}/_history`, "Composition", `Patient/${alice.id}/$everything`];
  const texts = await Promise.all(paths.map(async (it) => (await server.call(it)).text));
  for (const text of [...texts, JSON.stringify((await server.exported("$export")).output)]) {
    assert.match(text, /<p>Rash<br\/><\/p>/);
    assert.doesNotMatch(text, /onclick|<script/);
  }
});

test("a letter is found by its words, and a scan is listed as not searched", async () => {
  const { finds, attachmentsNotSearched } = await net.run("record", "search", "lungenödem", "--as", "alice");
  assert.deepEqual(
    [finds, attachmentsNotSearched].map((all) => all.map((it) => it.what)),
    [["Letter"], ["Scan"]],
  );
  assert.equal((await server.found("DocumentReference?_content=lungenödem")).length, 1);
  assert.match(`${await notices("DocumentReference?_content=lungenödem")}`, /attachments.*: 1/i);
});

test("operations read posted parameters, and refuse what they do not understand", async () => {
  const [everything, type] = [`Patient/${alice.id}/$everything`, { name: "_type", valueCode: "Observation" }];
  assert.deepEqual(kinds(await server.found(everything, parameters(type, { name: "_count", valueInteger: 1 }))), [
    "Observation",
  ]);
  assert.equal((await server.found(everything, parameters(type, { name: "end", valueDate: "2026-03-04" }))).length, 1);
  const whom = (id) => ({ name: "patient", valueReference: { reference: `Patient/${id}` } });
  const filter = { name: "_typeFilter", valueString: "Observation?encounter:missing=false" };
  assert.deepEqual(kinds((await server.exported("$export", parameters(type, filter, whom(alice.id)))).output), [
    "Observation",
  ]);
  assert.deepEqual((await server.exported("$export", parameters(whom("0".repeat(32))))).output, []);
  for (const more of [parameters({ name: "colour", valueString: "red" }), { body: { resourceType: "Patient" } }])
    assert.equal((await server.call(everything, more)).status, 400);
  assert.equal((await server.call("Observation/_search", { body: { code: "x" } })).status, 415);
});

test("pages stay whole while resources are deleted, and a deleted resource is gone", async () => {
  const made = [];
  for (const text of "abc")
    made.push(
      (await server.call("Flag", { body: about("Flag", undefined, alice.id, { status: "active", code: { text } }) }))
        .json.id,
    );
  const [since, ids] = [new Date(Date.now() - 1000).toISOString(), made.toSorted()];
  const starts = ["Flag?_count=1", `Patient/${alice.id}/$everything?_type=Flag&_count=1`];
  const firsts = await Promise.all(starts.map(async (it) => (await server.call(it)).json));
  assert.equal((await server.found("Flag?_count=1&_offset=2"))[0].id, ids[2]);
  const gone = `Flag/${ids[0]}`;
  for (const _ of [1, 2]) assert.equal((await server.call(gone, { method: "DELETE" })).status, 204);
  for (let page of firsts) {
    const seen = [];
    for (; page; page = next(page) && (await server.call(next(page))).json) seen.push(page.entry[0].resource.id);
    assert.deepEqual(seen, ids);
  }
  assert.equal((await server.call(gone)).status, 410);
  assert.deepEqual(
    (await server.call(`${gone}/_history`)).json.entry.map((it) => it.request.method),
    ["DELETE", "PUT"],
  );
  const { deleted, status } = await server.exported(`$export?_since=${since}`);
  assert.deepEqual(
    deleted.map((it) => it.entry[0].request),
    [{ method: "DELETE", url: gone }],
  );
  assert.deepEqual((await server.exported("$export?_since=2999")).deleted, []);
  assert.deepEqual(
    [(await server.call(status, { method: "DELETE" })).status, (await server.call(status)).status],
    [202, 404],
  );
});

test("every answer says what the chart lacks", async () => {
  const { manifest } = await server.exported("$export");
  const issue = {
    severity: "warning",
    code: "incomplete",
    details: { text: "Allergies were refused." },
    expression: ["AllergyIntolerance"],
  };
  await add(record([{ resourceType: "OperationOutcome", id: "missing", issue: [issue] }]));
  for (const path of ["AllergyIntolerance", `Patient/${alice.id}/$everything`])
    assert.match(`${await notices(path)}`, /Allergies were refused/, path);
  assert.deepEqual(await notices("Observation"), []);
  assert.match(
    JSON.stringify((await server.exported("$export?_type=AllergyIntolerance")).error),
    /Allergies were refused/,
  );
  assert.equal((await server.call(manifest.output[0].url)).status, 409);
  const { id } = await add(utf8("A letter that is not FHIR"));
  assert.match(`${await notices("Observation")}`, new RegExp(id));
  assert.match((await server.call(`Observation/${alice.id}-0`)).text, /the chart is incomplete/);
});

test("a resource that was deleted in the EHR is gone, and an export lists it", async () => {
  const { id } = await add(record([about("Goal", "9", "1", { description: concept("walk") })]));
  const name = `Goal/${(await server.found("Goal?description=walk"))[0].id}`;
  const link = [{ relation: "urn:carecord:deleted:Goal", url: "https://ehr.invalid/Goal/9" }];
  await add(record([], { link }));
  assert.equal((await server.call(name)).status, 200);
  await doctor.contracts.records.retract(id);
  assert.equal((await server.call(name)).status, 410);
  assert.deepEqual(
    (await server.exported("$export?_type=Goal")).deleted.map((it) => it.entry[0].request.url),
    [name],
  );
});

test("everything that the CapabilityStatement claims works", async () => {
  const table = readFileSync(new URL("../definitions/elements.txt", import.meta.url), "utf8").split("\n");
  const elements = new Map(table.map((line) => [line.split(" ")[0], line.split(" ").slice(1)]));
  const samples = { boolean: true, positiveInt: 1, date: "2026", dateTime: "2026", instant: "2026-01-01T00:00:00Z" };
  /** The smallest valid value of a type. */
  const least = (type) => {
    if (/^[a-z]/.test(type)) return samples[type] ?? "x";
    const required = (elements.get(type) ?? []).filter((it) => it.endsWith("!"));
    return Object.fromEntries(
      required.map((word) => {
        const [name, first, other] = word.replace(/[*!]/g, "").split(/[=|]/);
        return [
          other ? name + first[0].toUpperCase() + first.slice(1) : name,
          word.includes("*") ? [least(first)] : least(first),
        ];
      }),
    );
  };
  const values = { date: "ge2026", quantity: "1", number: "1" };
  for (const claim of (await server.call("metadata")).json.rest[0].resource) {
    const { type, searchParam, searchInclude = [], searchRevInclude, interaction } = claim;
    const query = new URLSearchParams([
      ...searchParam.map((it) => [it.name, values[it.type] ?? "x"]),
      ...searchInclude.map((it) => ["_include", it]),
      ...searchRevInclude.map((it) => ["_revinclude", it]),
    ]);
    assert.deepEqual(await server.found(`${type}?${query}`), [], type);
    if (!interaction.some((it) => it.code === "create")) continue;
    const owner = ["subject", "patient", "beneficiary", "for"].find((name) =>
      elements.get(type)?.some((it) => it.startsWith(`${name}=Reference`)),
    );
    const body = { resourceType: type, ...least(type), [owner ?? "subject"]: { reference: `Patient/${alice.id}` } };
    const { status, json, text } = await server.call(type, { body });
    assert.equal(status, 201, `${type}: ${text}`);
    if (type !== "Coverage") continue;
    const [path, put] = [`${type}/${json.id}`, { method: "PUT", body: json, headers: { "if-match": 'W/"1"' } }];
    const steps = [
      [path],
      [type, { body, headers: { "if-none-exist": `_id=${json.id}` } }],
      [path, put],
      [path, put],
      [path, { method: "DELETE", headers: put.headers }],
      [`${path}/_history/1`],
      [`${path}/_history`],
      [path, { method: "DELETE" }],
      [path, put],
    ];
    const statuses = [];
    for (const step of steps) statuses.push((await server.call(...step)).status);
    assert.deepEqual(statuses, [200, 200, 200, 412, 412, 200, 200, 204, 410]);
  }
});

test("a transaction with a repeated fullUrl is refused", async () => {
  const resource = result("9", alice.id);
  const entry = (fullUrl) => ({ fullUrl, resource, request: { method: "POST" } });
  const post = async (...urls) =>
    (await server.call("", { body: { resourceType: "Bundle", type: "transaction", entry: urls.map(entry) } })).status;
  assert.deepEqual([await post("urn:a", "urn:a"), await post("urn:a", "urn:b")], [400, 200]);
});

test("a transaction stores nothing that was posted to an operation or a search", async () => {
  const statuses = [];
  for (const url of ["Observation/$validate", "Observation/_search", "Observation?identifier=a|b", "Observation"]) {
    const entry = [{ resource: result("10", alice.id), request: { method: "POST", url } }];
    statuses.push((await server.call("", { body: { resourceType: "Bundle", type: "transaction", entry } })).status);
  }
  assert.deepEqual(statuses, [400, 400, 400, 200]);
});

test("a Patient that its patient posts again gets the next version", async (t) => {
  await net.run("identity", "register", "zoe", "--organisation", "HospitalA", "--role", "patient");
  // Alice's chart also has a clinician's Patient.
  for (const patient of ["zoe", "alice"]) {
    const own = await api(net, patient);
    t.after(() => own.kill());
    const post = async (gender) => (await own.call("Patient", { body: { resourceType: "Patient", gender } })).json;
    assert.deepEqual([(await post("male")).meta.versionId, (await post("female")).meta.versionId], ["1", "2"]);
  }
});
