// `carecord sync`, against a server that misbehaves. Each test has a patient and a system's name of its own.

import assert from "node:assert/strict";
import { createVerify, generateKeyPairSync } from "node:crypto";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { text } from "node:stream/consumers";
import { after, before, test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { network } from "../../javascript/test/network.js";
import { bundle, patient, result } from "./ehr.js";
import { ALL, fails, sceneOn } from "./scene.js";

let net;

before(async () => {
  net = await network("doctor-a");
});
after(() => net.down());

const scene = (t) => sceneOn(net, t);

test("what is new is written once, and corrections, deletions and returns follow", async (t) => {
  const { server, sync, names, chart } = await scene(t);
  assert.deepEqual([(await sync()).records, (await sync("--via", "everything")).records, await names()], [5, 0, ALL]);
  const whole = structuredClone(server.resources);
  server.resources[2].status = "corrected";
  server.resources.length = 3;
  const { records, emptied } = await sync();
  assert.deepEqual([records, emptied, (await chart()).find((it) => it.id === "a").status], [1, 2, "corrected"]);
  assert.equal((await names()).length, 3);
  server.resources = whole;
  await sync();
  assert.deepEqual(await names(), ALL);
});

test("a journal that was written while a clock was ahead holds no change back", async (t) => {
  const { name, server, line, names } = await scene(t);
  let skew = 30 * 86_400_000;
  // With a history, a round reads only the patients that it lists.
  server.mischief = ({ pathname }) => {
    const headers = { date: new Date(Date.now() + skew).toUTCString() };
    const rest = [
      {
        interaction: [{ code: "history-system" }],
        resource: ["Patient", "Encounter", "Observation"].map((type) => ({ type })),
      },
    ];
    if (pathname.endsWith("/metadata"))
      return [200, { resourceType: "CapabilityStatement", fhirVersion: "4.0.1", rest }, headers];
    if (pathname.endsWith("/_history")) return [200, { ...bundle([]), type: "history" }, headers];
  };
  const round = async () => (await net.run(...line(), "--once")).round;
  await round();
  assert.ok(JSON.parse(readFileSync(`${net.dir}/sync/${name}/sync.json`)).since > Date.now() / 1000 + 86_400);
  skew = 0;
  server.resources.push(result("d", "1"));
  assert.deepEqual([(await round()).read, (await round()).read], [1, 0]);
  assert.ok((await names()).includes("Observation/d"));
});

test("a lost journal doubles nothing", async (t) => {
  const { name, sync, names } = await scene(t);
  await sync();
  rmSync(`${net.dir}/sync/${name}`, { recursive: true });
  await sync();
  assert.deepEqual(await names(), ALL);
});

test("a deleted visit that the journal lacks is emptied, and the writer's other records are not", async (t) => {
  const { name, person, server, sync, names } = await scene(t);
  await sync();
  const visit = (await person.records.mine()).find((it) => it.card.kind === "visit");
  await net.run("sync", server.url, "--name", `${name}-other`, "--as", "doctor-a", "--once");
  await person.records.hide(visit);
  rmSync(`${net.dir}/sync/${name}`, { recursive: true });
  server.resources.splice(1, 2);
  assert.equal((await sync()).emptied, 0);
  const hidden = (await person.records.mine()).filter((record) => record.hidden);
  for (const { id } of hidden) await net.run("record", "unhide", id, "--as", name);
  assert.deepEqual([(await sync()).emptied, (await sync()).emptied], [2, 0]);
  assert.deepEqual(await names(), [...ALL, ...ALL.slice(2)].sort());
});

test("nothing is written for who has withdrawn the right, nor into a record that is hidden", async (t) => {
  const { person, server, sync, withdraw } = await scene(t);
  await sync();
  await person.records.hide((await person.records.mine()).find((it) => it.card.kind === "visit"));
  server.resources[2].status = "corrected";
  const { records, leftOut } = await sync();
  assert.deepEqual([records, leftOut.map((it) => it.what)], [0, ["Observation/a in Encounter/e"]]);
  await withdraw();
  server.resources.push(result("d", "1"));
  assert.deepEqual([(await sync()).read, (await sync()).records], [0, 0]);
});

test("what a patient has hidden or erased does not come back, in its record or in another", async (t) => {
  const { person, server, sync, records: opened } = await scene(t);
  await sync();
  const [records, whole] = [await person.records.mine(), structuredClone(server.resources)];
  const visit = records.find((it) => it.card.kind === "visit");
  await person.records.hide(visit);
  await person.records.erase(records.find((it) => it.card.kind === "patient").id);
  for (const resources of [[], whole, [whole[0], result("a", "1"), ...whole.slice(3)]]) {
    server.resources = resources;
    await sync("--accept-deletions");
  }
  const shown = (await opened()).filter((record) => !record.hidden);
  assert.deepEqual(
    shown.flatMap(({ text }) => (JSON.parse(text).entry ?? []).map(({ resource }) => resource.id)).sort(),
    ["b", "c"],
  );
});

test("readers are told, without the type, when an erased record keeps an allergy with a new id out", async (t) => {
  for (const place of [{}, { encounter: { reference: "Encounter/e" } }]) {
    const { person, server, fromFiles, records, contents, missing } = await scene(t);
    const about = { code: { text: "Latex" }, patient: { reference: "Patient/1" }, ...place };
    const allergy = (id) => ({ resourceType: "AllergyIntolerance", id, ...about });
    const sync = (...ids) => fromFiles({ "all.ndjson": [...server.resources, ...ids.map(allergy)] });
    await sync("latex");
    await person.records.erase((await records()).find((it) => it.text.includes("latex")).id);
    await sync("latex");
    assert.deepEqual(await missing(), []);
    await sync("renumbered");
    assert.deepEqual(await missing(), ["*"]);
    assert.doesNotMatch((await contents()).join(), /latex|renumbered|allerg|erased|hidden/i);
    await sync("latex");
    assert.deepEqual(await missing(), []);
  }
});

test("what is not said to be theirs stays out, whatever the server answers to a search", async (t) => {
  const { server, sync, names } = await scene(t);
  const unsaid = (id, visit) => result(id, "1", { subject: undefined, encounter: { reference: `Encounter/${visit}` } });
  server.resources[0].link = [{ type: "replaced-by", other: { reference: "https://other.invalid/fhir/Patient/2" } }];
  const others = [
    unsaid("x", "other"),
    result("y", "1", { subject: { identifier: { value: "2" } } }),
    result("z", "2"),
  ];
  server.resources.push(patient("2"), unsaid("own", "e"), ...others);
  server.mischief = ({ pathname }) => (pathname.endsWith("/Observation") ? [200, bundle(server.resources)] : undefined);
  assert.deepEqual(
    (await sync()).leftOut.map((it) => it.what),
    ["Observation/x", "Observation/y"],
  );
  assert.deepEqual(await names(), [...ALL, "Observation/own"].sort());
});

test("nothing goes for a mistyped date, a list that is half written or forgotten, or a proxy's 404", async (t) => {
  const { name, server, sync, names } = await scene(t);
  server.resources[0].identifier = undefined;
  const by = (lines) => sync("--patients", net.file(`${name}.csv`, lines));
  await by(`${name},Patient/1`);
  server.resources[3].effectiveDateTime = "26.12.2026";
  assert.match((await by(`${name},Patient/1`)).flawed[0].reason, /effectiveDateTime/);
  await by("");
  await sync();
  server.mischief = ({ pathname }) => (pathname.endsWith("Patient/1") ? [404, "<html>"] : undefined);
  await fails(by(`${name},Patient/1`), /responded with 404/);
  assert.deepEqual(await names(), ALL);
});

test("a server that is slow, pages for ever or sends HTML is named, and nothing is removed", async (t) => {
  const { server, sync, names } = await scene(t);
  await sync();
  const mischiefs = [
    [() => setTimeout(1500), /no response within 1 s/],
    [(url) => [200, bundle([result("a", "1")], url.href)], /paging does not terminate/],
    [() => [200, "<html>Please log in</html>"], /HTML/],
    [() => [200, '{"resourceType": "Bundle", "entry": ['], /truncated/],
    [() => [500], /responded with 500/],
    [() => [200, bundle([], "https://elsewhere.invalid/")], /another host/],
  ];
  for (const [mischief, cause] of mischiefs) {
    server.mischief = (url) => (url.searchParams.has("patient") ? mischief(url) : undefined);
    await fails(sync("--timeout", "1"), cause);
  }
  assert.deepEqual(await names(), ALL);
});

test("a repeated page, a resource that slips between pages, and 5,000 others in one page change nothing", async (t) => {
  const { server, sync, names } = await scene(t);
  await sync();
  const [[own, , a, b], others] = [server.resources, Array.from({ length: 5000 }, (_, at) => patient(`other-${at}`))];
  server.mischief = ({ pathname, href, searchParams }) => {
    if (pathname.endsWith("/Patient")) return [200, bundle([...others, own])];
    if (pathname.endsWith("/Observation"))
      return [200, bundle([a, b, result("z", "other-1")], !searchParams.has("again") && `${href}&again=1`)];
  };
  assert.deepEqual([(await sync()).records, await names()], [0, ALL]);
});

test("429 is waited out, and an expired token is replaced by SMART's login", async (t) => {
  const { server, sync, names } = await scene(t);
  const { privateKey, publicKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
  const [times, tokens] = [[], []];
  server.mischief = async ({ pathname }, request) => {
    if (pathname.endsWith("smart-configuration")) return [200, { token_endpoint: `${server.url}/token` }];
    if (pathname.endsWith("/token")) {
      const [head, claims, signature] = new URLSearchParams(await text(request)).get("client_assertion").split(".");
      const holds = createVerify("RSA-SHA384").update(`${head}.${claims}`).verify(publicKey, signature, "base64url");
      return holds ? [200, { access_token: `token-${tokens.push(1)}` }] : [400, { error: "invalid_client" }];
    }
    if (request.headers.authorization !== `Bearer token-${times.length > 4 ? 2 : 1}`) return [401];
    if (times.push(performance.now()) === 2) return [429, "", { "retry-after": "1" }];
  };
  await fails(sync(), /CR-EHR-003/);
  await sync(
    "--client-id",
    "hospital",
    "--key",
    net.file("key.pem", privateKey.export({ type: "pkcs8", format: "pem" })),
  );
  assert.deepEqual([await names(), tokens.length, times[2] - times[1] > 990], [ALL, 2, true]);
});

test("a merge brings both charts together, and a merge into somebody else takes the chart back", async (t) => {
  const { server, sync, names } = await scene(t);
  await sync();
  server.resources[0].link = [{ type: "replaced-by", other: { reference: "Patient/2" } }];
  server.resources.push(patient("2"), result("d", "2"));
  await sync();
  assert.deepEqual(await names(), [...ALL, "Observation/d", "Patient/2"].sort());
  Object.assign(server.resources.at(-2), patient("2", { id: "f".repeat(32) }));
  assert.match((await sync()).leftOut[0].reason, /merged/);
  assert.deepEqual(await names(), []);
});

test("a bulk export is waited for and read, and what it leaves out is asked for", async (t) => {
  const { server, sync, names } = await scene(t);
  let polls = 0;
  server.mischief = ({ pathname }) => {
    if (pathname.endsWith("export")) return [202, "", { "content-location": `${server.url}/status` }];
    if (pathname.endsWith("status")) return polls++ ? [200, { output: [{ url: `${server.url}/file` }] }] : [202];
    if (pathname.endsWith("file"))
      return [
        200,
        server.resources
          .slice(0, polls > 2 ? 4 : 5)
          .map((it) => JSON.stringify(it))
          .join("\n"),
      ];
  };
  for (const _ of ["whole", "without the last"]) await sync("--via", "bulk");
  assert.deepEqual(await names(), ALL);
});

test("a folder is followed by the hospital's list, with each number as it was written", async (t) => {
  const { name, line, contents } = await scene(t);
  const [folder, written] = [
    `${net.root}/${name}`,
    JSON.stringify(result("a", "7", { valueQuantity: { value: 0 } })).replace(":0", ": 1.10"),
  ];
  mkdirSync(folder);
  writeFileSync(`${folder}/patients.json`, JSON.stringify(patient("7")));
  const running = net.start(
    ...line(folder),
    "--every",
    "1",
    "--patients",
    net.file("list.csv", `\ufeffWho;There\r\n${name};Patient/7\r\n`),
  );
  t.after(running.kill);
  await running.next();
  await fails(net.run(...line(folder), "--once"), /CR-EHR-004/);
  writeFileSync(`${folder}/results.ndjson`, written);
  await running.next();
  assert.ok((await contents()).some((it) => it.includes(written)));
});
