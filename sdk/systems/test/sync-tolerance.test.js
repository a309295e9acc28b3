// `carecord sync` against the servers and data that hospitals have: it keeps what is flawed, and says what it could not get.

import assert from "node:assert/strict";
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { after, before, test } from "node:test";
import { network } from "../../javascript/test/network.js";
import { api } from "./api.js";
import { about, bundle, concept, condition, drug, ehr, letter, order, outcome, patient, result } from "./ehr.js";
import { ALL, fails, sceneOn, VISIT } from "./scene.js";

const AT_VISIT = { encounter: { reference: "Encounter/e" } };
let net;

before(async () => {
  net = await network("doctor-a");
});
after(() => net.down());

const scene = (t) => sceneOn(net, t);
const flawsOf = (resource) => (resource.meta?.tag ?? []).map((it) => it.code).sort();

/** Makes a journal what release 0.2.0 wrote, which had no layout and no copy. */
function asReleased({ name, person }) {
  const file = `${net.dir}/sync/${name}/${person.id}`;
  writeFileSync(`${file}.json`, JSON.stringify({ ...JSON.parse(readFileSync(`${file}.json`)), layout: undefined }));
  rmSync(`${file}.copy`);
}

test("flawed resources are stored and marked, and references to long ids are followed", async (t) => {
  const { server, sync, chart, missing } = await scene(t);
  const long = "e_".repeat(44);
  server.resources.push(
    result("x", "1", { status: undefined, effectiveDateTime: "2026-03-05T21:30:00" }),
    result("y", "1", { category: concept("laboratory"), ward: 4 }),
    result(7, "1"),
    result(undefined, "1"),
    order("m", long),
    drug(long),
  );
  const { flawed, leftOut } = await sync();
  const stored = Object.fromEntries((await chart()).map((it) => [it.id, it]));
  assert.deepEqual(
    ["x", "y", "7", "undefined", long, "a"].map((id) => flawsOf(stored[id])),
    [["missing-element", "no-time-zone"], ["cardinality", "unknown-element"], ["wrong-type"], [], ["invalid-id"], []],
  );
  assert.deepEqual([stored.y.category, stored.x.effectiveDateTime], [[concept("laboratory")], "2026-03-05T21:30:00"]);
  assert.deepEqual([flawed.length, leftOut, await missing()], [3, [], []]);
});

test("the FHIR API serves flawed resources, their references, fetched notes, deletions and what is missing", async (t) => {
  const { name, server, sync } = await scene(t);
  const long = "e_".repeat(44);
  const note = { resourceType: "Binary", id: long, contentType: "text/plain", data: btoa("malignant hyperthermia") };
  server.resources.push(
    order(long, long, { ...AT_VISIT, intent: undefined }),
    drug(long),
    letter("n", `Binary/${long}`),
    note,
  );
  await sync();
  server.resources.splice(3, 1);
  server.mischief = ({ pathname }) => (pathname.includes("/Condition") ? [403] : undefined);
  await sync();
  const fhir = await api(net, name);
  t.after(fhir.kill);
  const [served] = await fhir.found("MedicationRequest");
  assert.deepEqual(flawsOf(served), ["invalid-id", "missing-element"]);
  assert.equal((await fhir.call(served.medicationReference.reference)).json.code.text, long);
  assert.match(JSON.stringify(await fhir.found("Condition", {}, "outcome")), /Condition was refused/);
  assert.equal((await fhir.exported("Patient/$export?_since=2000-01-01T00:00:00Z")).deleted.length, 1);
  assert.match(await net.text("record", "search", "hyperthermia", "--as", name), /DocumentReference/);
});

test("a corrected result wins in any order of files and rounds, and two resources with one id both stay", async (t) => {
  const it = await scene(t);
  const [own, early, late] = [
    it.server.resources[0],
    ...["preliminary", "corrected"].map((status) => result("k", "1", { status })),
  ];
  const twins = [condition("same"), condition("same", { code: concept("other") })];
  for (const [first, second] of [
    [early, late],
    [late, early],
    [early, early],
  ]) {
    await it.fromFiles({ "1.ndjson": [own, first, ...twins], "2.ndjson": [second] });
    assert.deepEqual(
      (await it.chart()).filter(({ id }) => id === "k"),
      [late],
    );
  }
  assert.deepEqual((await it.chart()).filter(({ id }) => id === "same").map(flawsOf), [
    ["duplicate-id"],
    ["duplicate-id"],
  ]);
});

test("an unreadable file deletes nothing, and a resource without a patient is reported in the chart", async (t) => {
  const it = await scene(t);
  const [own, ...rest] = it.server.resources;
  await it.fromFiles({ "own.ndjson": [own], "rest.ndjson": rest });
  await fails(
    it.fromFiles({ "own.ndjson": [own, condition("new", AT_VISIT)], "rest.ndjson": ['{"resourceType'] }),
    /CR-EHR-005/,
  );
  assert.deepEqual([await it.names(), await it.missing()], [["Condition/new", ...ALL], ["*"]]);
  await it.fromFiles({ "own.ndjson": [own], "rest.ndjson": [...rest, condition("x", { subject: undefined })] });
  assert.deepEqual([await it.names(), await it.missing()], [ALL, ["Condition"]]);
});

test("a refused type keeps what is stored, also inside a visit that changes, and is named without health data", async (t) => {
  const { name, server, sync, names, missing, withdraw } = await scene(t);
  await sync();
  server.resources.push(condition("new", AT_VISIT));
  const denial = outcome("error", "forbidden", "No scope for Marta Lindqvist");
  server.mischief = ({ pathname }) => (pathname.includes("/Observation") ? [403, denial] : undefined);
  const { missing: listed } = await sync();
  assert.match(
    listed.at(-1).reason,
    /^GET Observation\?patient=1: .* 403 Forbidden \(forbidden: No scope for \.\.\.\)$/,
  );
  assert.deepEqual([await names(), await missing()], [["Condition/new", ...ALL], ["Observation"]]);
  const journal = () => readdirSync(`${net.dir}/sync/${name}`).map((it) => `${net.dir}/sync/${name}/${it}`);
  assert.ok(journal().every((it) => !readFileSync(it).includes("glucose")));
  server.mischief = () => undefined;
  await sync();
  assert.deepEqual(await missing(), []);
  await withdraw();
  await sync();
  assert.ok(journal().every((it) => !it.endsWith(".copy")));
});

test("a failed page and a refused reference skip only that part", async (t) => {
  const { server, sync, names, missing } = await scene(t);
  await sync();
  server.resources.push(condition("new", { asserter: { reference: "Practitioner/p" } }));
  server.mischief = ({ pathname, searchParams }) => {
    if (pathname.endsWith("/Observation") && searchParams.has("from")) return [410];
    if (pathname.includes("/Practitioner/")) return [403];
  };
  await fails(sync(), /GET Observation\?patient=1.*410/);
  assert.deepEqual(
    [await names(), await missing()],
    [
      ["Condition/new", ...ALL],
      ["Observation", "Practitioner"],
    ],
  );
});

test("404 deletes a resource, but not a whole type or a patient without confirmation", async (t) => {
  const { server, sync, names, missing } = await scene(t);
  server.absent = 404;
  await sync();
  server.resources.pop();
  await sync();
  const left = ALL.filter((it) => it !== "Observation/c");
  assert.deepEqual([await names(), await missing()], [left, []]);
  for (const [length, told] of [
    [2, ["Observation"]],
    [0, ["*"]],
  ]) {
    server.resources.length = length;
    assert.match((await sync()).missing[0].reason, /--accept-deletions/);
    assert.deepEqual([await names(), await missing()], [left, told]);
  }
  await sync("--accept-deletions");
  // Readers are told that the entries were withdrawn.
  assert.deepEqual([await names(), await missing()], [[], ["*"]]);
});

test("an empty search and a 404 delete nothing if the token has lost its scope for the type", async (t) => {
  const { server, sync, names, missing } = await scene(t);
  const login = [
    "--client-id",
    "ward",
    "--client-secret-file",
    net.file("secret", "s"),
    "--token-url",
    `${server.url}/token`,
  ];
  let scope = "system/*.read";
  server.mischief = ({ pathname }) => (pathname.endsWith("/token") ? [200, { access_token: "t", scope }] : undefined);
  server.resources.push(condition("only"));
  await sync(...login);
  scope = "system/Patient.read system/Encounter.read system/Observation.rs";
  server.resources.pop();
  server.absent = 404;
  assert.match((await sync(...login)).missing[0].reason, /no scope/);
  assert.deepEqual([await names(), await missing()], [["Condition/only", ...ALL], ["Condition"]]);
});

test("readers are told of a 404 for the only resource of a type, but not of a demanded category", async (t) => {
  const { server, sync, names, missing } = await scene(t);
  server.resources.push(condition("only"));
  await sync();
  server.resources.pop();
  server.absent = 404;
  server.mischief = (url) =>
    url.pathname.endsWith("/Observation") && !url.searchParams.has("category") ? [400] : undefined;
  await sync();
  assert.deepEqual([await names(), await missing()], [["Condition/only", ...ALL], ["Condition"]]);
});

test("searches take over when $everything fails", async (t) => {
  const { server, sync, names, missing } = await scene(t);
  server.mischief = ({ pathname }) => (pathname.endsWith("everything") ? [500] : undefined);
  await sync("--via", "everything");
  assert.deepEqual([await names(), await missing()], [ALL, []]);
});

test("a server that needs a patient, a category and an intent brings changes and deletions in later rounds", async (t) => {
  const { server, line, names, missing, contents } = await scene(t);
  const kinds = { a: "laboratory", b: "laboratory", c: "vital-signs" };
  for (const it of server.resources.slice(2)) it.category = [concept(kinds[it.id])];
  server.resources.push(order("m", "d"), drug("d"));
  server.absent = 404;
  server.mischief = ({ pathname, search, searchParams: query }) => {
    const [kind, category] = [pathname.split("/").at(-1), query.get("category")];
    if (search && (query.has("_count") || !(query.has("patient") || query.has("identifier")))) return [400];
    if (kind === "MedicationRequest" && !query.has("intent")) return [403];
    if (kind !== "Observation") return;
    if (category === "social-history") return [403];
    if (!Object.values(kinds).includes(category)) return [400, outcome("fatal", "required")];
    const found = server.resources.filter((it) => kinds[it.id] === category);
    return [200, bundle([...found, outcome("warning", "processing", "An unknown parameter was ignored")])];
  };
  await net.run(...line(), "--once");
  server.resources.splice(3, 1, condition("new"));
  await net.run(...line(), "--once");
  const expected = [
    ...ALL.filter((it) => it !== "Observation/b"),
    "Condition/new",
    "Medication/d",
    "MedicationRequest/m",
  ];
  assert.deepEqual([await names(), await missing()], [expected.sort(), ["Observation"]]);
  assert.deepEqual(
    (await contents()).flatMap((it) => JSON.parse(it).link ?? []),
    [{ relation: "urn:carecord:deleted:Observation", url: `${server.url}/Observation/b` }],
  );
  const running = net.start(...line(), "--every", "1");
  t.after(running.kill);
  await running.next();
  server.resources.push(condition("later"));
  while ((await running.next()).round.records === 0);
  assert.ok((await names()).includes("Condition/later"));
});

test("a warning of withheld results is passed on, and a proxy's inner host is never contacted", async (t) => {
  const { server, sync, names, missing } = await scene(t);
  const inner = await ehr(t, []);
  inner.mischief = () => assert.fail("the inner host was contacted");
  const [, , a, b, c] = server.resources;
  server.mischief = ({ pathname, searchParams }) => {
    if (pathname.endsWith("/Condition")) return [200, bundle([outcome("warning", "suppressed")])];
    if (!pathname.endsWith("/Observation")) return;
    const last = { ...c, subject: { reference: `${inner.url}/r4/Patient/1` } };
    return [200, searchParams.has("page") ? bundle([last]) : bundle([a, b], `${inner.url}/r4/Observation?page=2`)];
  };
  await sync();
  assert.deepEqual([await names(), await missing()], [ALL, ["Condition"]]);
});

test("a linked Patient's data is taken unless it may be somebody else's", async (t) => {
  const { server, sync, names, missing } = await scene(t);
  const other = patient("2", undefined, { birthDate: "1957-08-14" });
  server.resources.push(other, result("d", "2"));
  for (const type of ["seealso", "replaces"]) {
    Object.assign(server.resources[0], {
      birthDate: "1957-08-14",
      link: [{ type, other: { reference: "Patient/2" } }],
    });
    await sync();
    assert.deepEqual([await names(), await missing()], [[...ALL, "Observation/d", "Patient/2"].sort(), []]);
  }
  for (const doubt of [
    { birthDate: "1990-01-01" },
    { ...patient("2", { id: "f".repeat(32) }), birthDate: "1957-08-14" },
  ]) {
    Object.assign(other, doubt);
    assert.equal((await sync()).missing[0].what, "Patient/2");
    assert.deepEqual([await names(), await missing()], [ALL, ["*"]]);
  }
});

test("attachments arrive as a Binary or as raw bytes, from this server only, and outlast a refusal", async (t) => {
  const { server, sync, chart, missing } = await scene(t);
  const [elsewhere, asked] = [await ehr(t, []), []];
  elsewhere.mischief = (url) => void asked.push(url);
  const report = { status: "final", code: concept("scan"), presentedForm: [{ url: `${server.url}/Binary/raw` }] };
  server.resources.push(
    { resourceType: "Binary", id: "fhir", contentType: "text/plain", data: btoa("Dear colleague") },
    letter("fhir", "Binary/fhir"),
    about("DiagnosticReport", "raw", "1", report),
    letter("foreign", `${elsewhere.url}/Binary/1`),
    letter("large", "Binary/fhir", { size: 1 << 30 }),
    letter("resource", "Patient/1"),
  );
  server.mischief = ({ pathname }, { headers }) => {
    if (!pathname.endsWith("Binary/raw")) return;
    return headers.accept.includes("json") ? [406] : [200, Buffer.from([0, 255]), { "content-type": "image/png" }];
  };
  const filled = async () => {
    const all = (await chart()).map((it) => [it.id, it.content?.[0].attachment ?? it.presentedForm?.[0]]);
    return all
      .filter(([, it]) => it?.data)
      .map(([id, it]) => `${id} ${it.contentType} ${it.data}`)
      .sort();
  };
  const expected = [`fhir text/plain ${btoa("Dear colleague")}`, "raw image/png AP8="];
  assert.equal((await sync("--token-file", net.file("token", "secret"))).missing.length, 3);
  assert.deepEqual([await filled(), await missing(), asked], [expected, ["DocumentReference"], []]);
  server.mischief = ({ pathname }) => (pathname.includes("/Binary/") ? [403] : undefined);
  await sync();
  assert.deepEqual([await filled(), await missing()], [expected, ["DiagnosticReport", "DocumentReference"]]);
});

test("a hidden visit takes along what only it refers to, and each entry has its own title", async (t) => {
  const it = await scene(t);
  const second = { ...VISIT, id: "f", type: [{ text: "Second" }] };
  const report = { status: "final", code: concept("panel"), result: [{ reference: "Observation/member" }] };
  await it.fromFiles({
    "all.ndjson": [
      ...it.server.resources,
      ...[second, drug("secret"), drug("shared"), result("member", "1", { code: concept("secret") })],
      about("DiagnosticReport", "r", "1", { ...report, ...AT_VISIT }),
      order("one", "secret", AT_VISIT),
      order("two", "shared", AT_VISIT),
      order("three", "shared", { encounter: { reference: "Encounter/f" } }),
      { ...letter("note", "Binary/text"), context: { encounter: [AT_VISIT.encounter] } },
      { resourceType: "Binary", id: "text", data: btoa("secret") },
      condition("Lupus", { verificationStatus: concept("refuted") }),
    ],
  });
  const records = await it.records();
  assert.deepEqual(records.map(({ card }) => card.title).sort(), [
    "Document reference",
    "Encounter",
    "Lupus (refuted)",
    "Patient",
    "Second",
    "Synchronisation is complete",
    ...["glucose", "glucose", "glucose", "panel", "secret", "shared", "shared"],
  ]);
  await it.person.records.hide(records.find(({ card }) => card.title === "Encounter"));
  const afterwards = await it.records();
  assert.ok(afterwards.some(({ hidden, text }) => hidden && text.includes(btoa("secret"))));
  const others = afterwards
    .filter(({ hidden }) => !hidden)
    .map(({ text }) => text)
    .join();
  assert.doesNotMatch(others, new RegExp(`secret|${btoa("secret")}`));
  assert.match(others, /"text":"shared"/);
});

test("a drug in a record of its own moves into its hidden visit, and does not come back", async (t) => {
  const it = await scene(t);
  const whole = [...it.server.resources, drug("secret")];
  await it.fromFiles({ "all.ndjson": whole });
  await it.person.records.hide((await it.records()).find(({ card }) => card.kind === "visit"));
  assert.ok((await it.records()).some(({ card }) => card.title === "secret"));
  asReleased(it);
  for (const resources of [[...whole, order("m", "secret", AT_VISIT)], whole]) {
    await it.fromFiles({ "all.ndjson": resources });
    assert.ok((await it.records()).every(({ card, text }) => !`${card.title}${text}`.includes('secret"')));
    assert.ok((await it.records()).every(({ card }) => card.title !== "secret"));
  }
});

test("without a copy, a record whose resources cannot be read is left as it is", async (t) => {
  const it = await scene(t);
  const report = about("DiagnosticReport", "r", "1", { status: "final", code: concept("panel"), ...AT_VISIT });
  it.server.resources.push({ ...report, result: [{ reference: "Observation/a" }] });
  await it.sync();
  asReleased(it);
  it.server.resources.at(-1).status = "amended";
  it.server.resources.push(about("Flag", "f", "1", { status: "active", code: concept("x") }));
  it.server.mischief = ({ pathname }) => (pathname.includes("/Observation") ? [403] : undefined);
  await it.sync();
  assert.deepEqual(await it.names(), [...ALL, "DiagnosticReport/r", "Flag/f"].sort());
  assert.equal((await it.chart()).find(({ id }) => id === "r").status, "final");
  assert.deepEqual(await it.missing(), ["DiagnosticReport", "Observation"]);
});

test("a hidden visit stays hidden if the journal is lost and its Encounter cannot be read", async (t) => {
  const { name, person, server, fromFiles, records } = await scene(t);
  await fromFiles({ "all.ndjson": server.resources });
  await person.records.hide((await records()).find((it) => it.card.kind === "visit"));
  rmSync(`${net.dir}/sync/${name}`, { recursive: true });
  await fails(fromFiles({ "all.ndjson": server.resources.with(1, "{") }), /line 2/);
  assert.deepEqual(
    (await records()).filter((it) => it.text.includes('"id":"a"')).map((it) => it.hidden),
    [true],
  );
});

test("too few results, a warning in words and a gateway's JSON in place of a note are reported", async (t) => {
  const { server, sync, missing } = await scene(t);
  server.resources.push(letter("l", "Binary/l"));
  server.mischief = ({ pathname }) =>
    ({
      "/fhir/Encounter": [200, { ...bundle([VISIT]), total: 2 }],
      "/fhir/Condition": [200, bundle([outcome("warning", "processing", "Some results have not been included.")])],
      "/fhir/Binary/l": [200, { error: "expired" }, { "content-type": "application/json" }],
    })[pathname];
  await fails(sync(), /JSON in place of the document/);
  assert.deepEqual(await missing(), ["Condition", "DocumentReference", "Encounter"]);
});
