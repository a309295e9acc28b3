// `carecord sync` from Bulk Data exports: from a server, and from the directory that another client has written.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { gzipSync } from "node:zlib";
import { network } from "../../javascript/test/network.js";
import { about, concept, ehr, outcome, result } from "./ehr.js";
import { ALL, fails, ndjson, sceneOn } from "./scene.js";

const CONDITION = about("Condition", "d", "1", { code: concept("quinsy") });
const WITHOUT_C = ALL.filter((it) => it !== "Observation/c");
const DELETION = {
  resourceType: "Bundle",
  type: "transaction",
  entry: [{ request: { method: "DELETE", url: "Observation/c" } }],
};
let net;

before(async () => {
  net = await network("doctor-a");
});
after(() => net.down());

/** A scene whose server exports one file per type. `answers` replaces the answer at a path. */
async function exporting(t) {
  const scene = await sceneOn(net, t);
  const [{ server }, answers, requests] = [scene, {}, []];
  const ofType = (type) => server.resources.filter((it) => it.resourceType === type);
  const output = () =>
    [...new Set(server.resources.map((it) => it.resourceType))].map((type) => ({
      type,
      url: `${server.url}/file/${type}`,
      count: ofType(type).length,
    }));
  server.mischief = ({ pathname }, { method }) => {
    const path = pathname.slice("/fhir/".length);
    requests.push(`${method} ${path}`);
    if (method === "DELETE") return [202];
    const answer = answers[path]?.();
    if (answer) return answer;
    if (path.endsWith("export")) return [202, "", { "content-location": `${server.url}/job` }];
    if (path === "job") return [200, { output: output() }];
    if (path.startsWith("file/")) return [200, gzipSync(ndjson(ofType(path.slice("file/".length))))];
  };
  const count = (request) => requests.filter((it) => it === request).length;
  return { ...scene, answers, output, count, sync: (...more) => scene.sync("--via", "bulk", ...more) };
}

test("transient faults while polling are waited out, and a failed export is named and deleted", async (t) => {
  const { answers, count, sync, names } = await exporting(t);
  const soon = { "retry-after": "1" };
  const faults = [503, 500, 500, 429].map((status) => [status, outcome("error", "transient"), soon]);
  answers.job = () => faults.shift();
  await sync();
  assert.deepEqual([await names(), count("GET Patient/$export"), count("DELETE job")], [ALL, 1, 1]);
  answers.job = () => [500, outcome("fatal", "processing"), soon];
  await fails(sync(), /GET job.*500.*processing/);
  assert.deepEqual([await names(), count("DELETE job")], [ALL, 2]);
});

for (const [state, answer, kickOffs] of [
  ["running", [202], 1],
  ["expired", [404], 2],
]) {
  test(`after a restart, an export that is ${state} has taken ${kickOffs} kick-off requests`, async (t) => {
    const { answers, count, line, sync, names } = await exporting(t);
    answers.job = () => [202, "", { "retry-after": "600" }];
    const running = net.start(...line(), "--via", "bulk");
    t.after(running.kill);
    while (count("GET job") === 0) await setTimeout(50);
    await running.kill();
    answers.job = () => count("GET job") === 2 && answer;
    await sync();
    assert.deepEqual([await names(), count("GET Patient/$export")], [ALL, kickOffs]);
  });
}

test("a file that is refused, damaged or short keeps its type, while other types are updated", async (t) => {
  const { server, answers, sync, names, missing } = await exporting(t);
  await sync();
  server.resources.push(CONDITION);
  for (const [answer, cause] of [
    [[403], /403/],
    [[200, '{"resourceType": "Obs'], /line 1/],
    [[200, ndjson([server.resources[2]])], /1 of the 3/],
  ]) {
    answers["file/Observation"] = () => answer;
    await fails(sync(), cause);
    assert.deepEqual([await names(), await missing()], [["Condition/d", ...ALL], ["Observation"]]);
  }
  answers["file/Observation"] = undefined;
  await sync();
  assert.deepEqual(await missing(), []);
});

test("an error in the manifest keeps what answers 404, and a remark does not", async (t) => {
  const { server, answers, output, sync, names, missing } = await exporting(t);
  await sync();
  server.resources.pop();
  server.absent = 404;
  answers.job = () => [200, { output: output(), error: [{ url: `${server.url}/errors` }] }];
  answers.errors = () => [200, outcome("error", "forbidden", "Not authorized for Observation.")];
  await sync();
  assert.deepEqual([await names(), await missing()], [ALL, ["Observation"]]);
  answers.errors = () => [200, outcome("information", "informational", "It took 4 s.")];
  await sync();
  assert.deepEqual([await names(), await missing()], [WITHOUT_C, []]);
});

test("all pages of a manifest are read, and its deletions need no confirmation", async (t) => {
  const { server, answers, output, count, sync, names } = await exporting(t);
  answers.job = () => [200, { output: output().slice(0, 1), link: [{ relation: "next", url: `${server.url}/rest` }] }];
  answers.rest = () => [200, { output: output().slice(1), deleted: [{ url: `${server.url}/deleted` }] }];
  answers.deleted = () => [200, DELETION];
  await sync();
  assert.deepEqual(await names(), ALL);
  server.resources.pop();
  await sync();
  assert.deepEqual([await names(), count("GET Observation/c")], [WITHOUT_C, 0]);
});

test("later exports ask only for changes, and a full one follows if that is refused", async (t) => {
  const { server, answers, output, line, names, missing } = await exporting(t);
  const [usual, asked, transactionTime] = [server.mischief, [], "2026-03-10T02:00:00Z"];
  let answerThird;
  const third = new Promise((resolve) => {
    answerThird = resolve;
  });
  server.mischief = (url, request) =>
    url.pathname.endsWith("export") && asked.push(url.searchParams.get("_since")) === 3 ? third : usual(url, request);
  const changes = { output: [{ url: `${server.url}/changed` }], deleted: [{ url: `${server.url}/deleted` }] };
  answers.job = () => [200, { transactionTime, ...(asked.at(-1) ? changes : { output: output() }) }];
  answers.changed = () => [200, CONDITION];
  answers.deleted = () => [200, DELETION];
  t.after(net.start(...line(), "--via", "bulk", "--every", "1").kill);
  while (asked.length < 3) await setTimeout(50);
  assert.deepEqual([await names(), await missing()], [["Condition/d", ...WITHOUT_C], []]);
  answerThird([400]);
  while (asked.length < 4) await setTimeout(50);
  assert.deepEqual(asked.slice(0, 4), [null, "2026-03-10T01:59:30Z", "2026-03-10T01:59:30Z", null]);
});

test("a change of the Group's members is followed by a full export", async (t) => {
  const { server, answers, output, line } = await exporting(t);
  const [usual, asked, member] = [server.mischief, [], [{ entity: { reference: "Patient/1" } }]];
  server.mischief = (url, request) => {
    const isKickOff = url.pathname.endsWith("Group/ward/$export");
    if (isKickOff && asked.push(url.searchParams.has("_since")) === 2)
      member.push({ entity: { reference: "Patient/2" } });
    return usual(url, request);
  };
  answers["Group/ward"] = () => [200, { resourceType: "Group", id: "ward", member }];
  answers.job = () => [200, { transactionTime: "2026-03-10T02:00:00Z", output: asked.at(-1) ? [] : output() }];
  t.after(net.start(...line(), "--via", "bulk", "--group", "ward", "--every", "1").kill);
  while (asked.length < 4) await setTimeout(50);
  assert.deepEqual(asked.slice(0, 4), [false, true, false, true]);
});

test("another host gets the token only if it is allowed, and never after a redirect", async (t) => {
  const { server, answers, count, sync, names } = await exporting(t);
  const [store, tokens] = [await ehr(t, []), []];
  store.mischief = (_, { headers }) => tokens.push(headers.authorization) && [200, ndjson(server.resources)];
  const login = ["--token-file", net.file("token", "secret")];
  answers.job = () => [200, { requiresAccessToken: true, output: [{ url: store.url }] }];
  await fails(sync(...login), /--file-host/);
  await sync(...login, "--file-host", new URL(store.url).host);
  assert.deepEqual([await names(), count("GET Patient/$export")], [ALL, 1]);
  answers.job = () => [200, { requiresAccessToken: true, output: [{ url: `${server.url}/moved` }] }];
  answers.moved = () => [307, "", { location: store.url }];
  await sync(...login);
  assert.deepEqual(tokens, ["Bearer secret", undefined]);
});

test("readers are told when the patient has dropped out of the export", async (t) => {
  const { answers, sync, names, missing } = await exporting(t);
  await sync();
  answers.job = () => [200, { output: [] }];
  assert.match((await sync()).missing[0].reason, /not in the export/);
  assert.deepEqual([await names(), await missing()], [ALL, ["*"]]);
});

test("in a directory, gzip is read, an archive keeps what is stored, and listed deletions apply", async (t) => {
  const { server, fromFiles, names, missing } = await sceneOn(net, t);
  const base = { "base.ndjson": server.resources.slice(0, 2), "log.ndjson": ['{"eventId": "kickoff"}'] };
  await fromFiles({ ...base, "Observation.ndjson.gz": gzipSync(ndjson(server.resources.slice(2))) });
  assert.deepEqual([await names(), await missing()], [ALL, []]);
  const report = await fromFiles({ ...base, "rest.zip": Buffer.from("PK\x03\x04"), "deleted/1.ndjson": [DELETION] });
  assert.deepEqual([report.missing[0].what, await names(), await missing()], ["rest.zip", WITHOUT_C, ["*"]]);
  await fromFiles({ "all.ndjson": server.resources, "deleted/1.ndjson": [DELETION] });
  assert.deepEqual([await names(), await missing()], [ALL, ["Observation"]]);
});

test("an increment adds to the chart without its Patient, and an older export changes nothing", async (t) => {
  const { server, fromFiles, names } = await sceneOn(net, t);
  const manifest = (day, request) => [
    JSON.stringify({ output: [], transactionTime: `2026-03-${day}T02:00:00Z`, request }),
  ];
  const full = { "all.ndjson": server.resources, "manifest.json": manifest(10) };
  await fromFiles(full);
  await fromFiles({ "new.ndjson": [CONDITION], "manifest.json": manifest(11, "$export?_since=2026-03-10") });
  assert.match(JSON.stringify((await fromFiles(full)).leftOut), /older than the last/);
  assert.deepEqual(await names(), ["Condition/d", ...ALL]);
});

test("neither an older version nor a subset replaces a corrected result", async (t) => {
  const { server, fromFiles, chart, missing } = await sceneOn(net, t);
  for (const version of [
    { status: "corrected", meta: { lastUpdated: "2026-03-11T00:00:00Z" } },
    { meta: { lastUpdated: "2026-03-10T00:00:00Z" } },
    { meta: { tag: [{ code: "SUBSETTED" }] } },
  ]) {
    await fromFiles({ "all.ndjson": [server.resources[0], result("k", "1", version)] });
    assert.equal((await chart()).find((it) => it.id === "k").status, "corrected");
  }
  assert.deepEqual(await missing(), ["Observation"]);
});
