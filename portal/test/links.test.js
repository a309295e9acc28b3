// Sharing by link, at a real portal.

import assert from "node:assert/strict";
import { createHash, randomBytes } from "node:crypto";
import { cpSync, readdirSync } from "node:fs";
import { after, before, test } from "node:test";
import { all, Portal, spkiOf, textOf, utf8 } from "../../sdk/javascript/src/index.js";
import { openLink, readLink, shareByLink } from "../../sdk/javascript/src/link/index.js";
import { sealFile, writeLink } from "../../sdk/javascript/src/link/link.js";
import { fromFolder } from "../../sdk/javascript/src/node/index.js";
import { pause } from "../../sdk/javascript/src/wire/patience.js";
import { network } from "../../sdk/javascript/test/network.js";
import { listening } from "./provider.js";

const EXACT = '{"resourceType": "Observation", "valueQuantity": {"value": 1.10}}';
let net, portal, alice, records;

before(async () => {
  net = await network("alice", "doctor-a");
  [portal, alice] = [await Portal.at(net.url), await fromFolder(net.dir, "alice")];
  await alice.records.add(utf8(EXACT));
  await alice.records.add(utf8("Grüße"), { card: { title: "Letter" } });
  records = (await alice.records.mine()).sort((a, b) => b.size - a.size);
});
after(() => net.down());

async function share(terms, shared = records) {
  const { id, link } = await shareByLink(alice, portal, shared, {
    until: Math.floor(Date.now() / 1000) + 3600,
    openings: 2,
    ...terms,
  });
  return { id, ...readLink(link) };
}
const open = (link, passcode) => openLink(link, { recipient: "a test", passcode });
const lookupOf = (secret) => createHash("sha256").update(secret).digest("hex").slice(0, 32);
const post = (url, body, headers) => fetch(url, { method: "POST", body: JSON.stringify(body), headers });

test("a link opens with its passcode as often as it may, byte for byte, and each try is in the trail", async () => {
  const link = await share({ passcode: "grüne Tür" });
  assert.match(link.url, /\/links\/[\w-]{43}$/);
  await assert.rejects(open(link, "wrong"), { code: "CR-POR-010", message: /9$/ });
  const [result, letter] = (await open(link, "grüne Tür")).map((it) => textOf(it.content));
  assert.equal(result, EXACT);
  assert.deepEqual(JSON.parse(letter).content[0].attachment, {
    contentType: "text/plain; charset=utf-8",
    title: "Letter",
    data: btoa("Gr\xc3\xbc\xc3\x9fe"),
  });
  await open(link, " grüne Tür".normalize("NFD"));
  await assert.rejects(open(link, "grüne Tür"), { code: "CR-POR-009" });
  const trail = (await all(alice.contracts.audit.listMine)).filter(
    (it) => it.actor === link.id && it.object === records[0].id,
  );
  assert.deepEqual(
    trail.map((it) => it.decision),
    ["deny", "permit", "permit"],
  );
});

test("of many who come at once no more are let in, or let guess, than the link allows", async () => {
  const answers = async (link, passcode) =>
    (await Promise.all(Array.from({ length: 25 }, () => post(link.url, { recipient: "", passcode })))).map(
      (it) => it.status,
    );
  assert.equal((await answers(await share())).filter((it) => it === 200).length, 2);
  const guarded = await share({ passcode: "right" });
  assert.equal((await answers(guarded, "wrong")).filter((it) => it === 401).length, 10);
  await assert.rejects(open(guarded, "right"), { code: "CR-POR-009" });
});

test("a link that is revoked, over, or to a hidden record does not open", async () => {
  const [revoked, short, paused] = [
    await share(),
    await share({ until: Math.floor(Date.now() / 1000) + 2 }),
    await share(),
  ];
  await alice.contracts.links.revoke(revoked.id);
  await pause(2000);
  for (const link of [revoked, short]) await assert.rejects(open(link), { code: "CR-POR-009" });
  await alice.records.hide(records[0]);
  await assert.rejects(open(paused), { code: "CR-POR-009" });
  await alice.records.unhide(records[0]);
  assert.equal((await open(paused)).length, 2);
});

test("another site's page may open a link, and a file's address serves once", async () => {
  const { url } = await share();
  assert.equal((await fetch(url, { method: "OPTIONS" })).headers.get("access-control-allow-origin"), "*");
  const { files } = await (await post(url, { recipient: "" }, { "sec-fetch-site": "cross-site" })).json();
  assert.deepEqual([(await fetch(files[0].location)).status, (await fetch(files[0].location)).status], [200, 404]);
  assert.equal((await post(url, {})).status, 400);
});

test("only its patient leaves a link's files, and is entered in a circle", async () => {
  const { identity } = (await fromFolder(net.dir, "doctor-a")).gateway;
  const [asker, { id }] = [{ spki: spkiOf(identity.certificate), key: identity.key }, await share()];
  await assert.rejects(portal.ask("link", { id, files: [] }, asker), { code: "CR-POR-009" });
  await assert.rejects(portal.ask("enter", { id: alice.id, circle: "care" }, asker), { code: "CR-POR-006" });
});

test("neither a link nor its files hold anything that is on the ledger", async () => {
  const about = (id) => JSON.stringify({ resourceType: "Observation", subject: { reference: `Patient/${id}` } });
  const link = await share({}, [await alice.records.add(utf8(about(alice.id)))]);
  assert.notEqual(link.id, lookupOf(link.url.split("/").pop()));
  assert.equal(link.exp, undefined);
  const shown = textOf((await open(link))[0].content);
  assert.equal(shown, about(/Patient\/(\w{32})/.exec(shown)[1]));
  assert.ok(!shown.includes(alice.id));
});

test("a link of an earlier client, whose id is the hash of its address, opens", async () => {
  const [secret, { identity }] = ["s".repeat(43), alice.gateway];
  const [id, until] = [lookupOf(secret), Math.floor(Date.now() / 1000) + 3600];
  await alice.contracts.links.share({ id, portal: alice.org, records: [records[0].id], until, openings: 2 });
  const files = [["application/fhir+json", "sealed"]];
  await portal.ask("link", { id, files, passcode: null }, { spki: spkiOf(identity.certificate), key: identity.key });
  await net.run("portal", "restart", "HospitalA");
  const manifest = await (await post(`${net.url}/links/${secret}`, { recipient: "" })).json();
  assert.equal(await (await fetch(manifest.files[0].location)).text(), "sealed");
});

test("a file that was not fetched yet is withheld once its record is hidden, and deleted once it is erased", async () => {
  const record = await alice.records.add(utf8("short-lived"));
  const link = await share({ openings: 1 }, [record]);
  const { files } = await (await post(link.url, { recipient: "" })).json();
  await alice.records.hide(record);
  assert.equal((await fetch(files[0].location)).status, 404);
  await alice.records.erase(record.id);
  while (readdirSync(`${net.dir}/portals/HospitalA/links`).includes(link.id)) await pause(100);
});

test("the copy of an expired link stays until the ledger's time has passed its end too", async () => {
  const kept = () => readdirSync(`${net.dir}/portals/HospitalA/links`);
  const until = Math.floor(Date.now() / 1000) + 10;
  const expired = await share({ until });
  // Each sweep deletes this file, because its link is revoked. That shows when a sweep has run, without a new block.
  const revoked = await share();
  const file = `${net.dir}/portals/HospitalA/links/${revoked.id}`;
  cpSync(file, `${net.root}/revoked`, { recursive: true });
  await alice.contracts.links.revoke(revoked.id);
  const isLedgerBehind = Date.now() < until * 1000;
  await pause(Math.max(0, until * 1000 - Date.now()));
  for (let sweeps = 0; sweeps < 2; sweeps++) {
    cpSync(`${net.root}/revoked`, file, { recursive: true });
    await net.run("portal", "restart", "HospitalA");
    while (kept().includes(revoked.id)) await pause(100);
  }
  assert.ok(kept().includes(expired.id) || !isLedgerBehind);
  await alice.records.add(utf8("a later block"));
  while (kept().includes(expired.id)) await pause(100);
});

test("a link outlasts its portal's process, and the copy of an erased record does not", async () => {
  const doomed = await alice.records.add(new Uint8Array(7 << 20));
  const [lasting, ended] = [await share(), await share({}, [doomed])];
  await alice.records.erase(doomed.id);
  await net.run("portal", "restart", "HospitalA");
  assert.equal((await open(lasting)).length, 2);
  const kept = () => readdirSync(`${net.dir}/portals/HospitalA/links`);
  for (let waited = 0; kept().includes(ended.id) && waited < 10_000; waited += 100) await pause(100);
  assert.deepEqual(
    [lasting, ended].map((it) => kept().includes(it.id)),
    [true, false],
  );
});

test("a link with the flag U is fetched by GET, and keeps its own query", async (t) => {
  const [key, requests] = [randomBytes(32), []];
  const files = {
    "/typed": await sealFile(key, { type: "application/fhir+json;fhirVersion=4.0.1", content: utf8(EXACT) }),
    "/untyped": await sealFile(key, { content: utf8(EXACT) }),
    "/other-key": await sealFile(randomBytes(32), { content: utf8(EXACT) }),
  };
  const origin = await listening(t, ({ method, url }, response) => {
    const file = files[url.split("?")[0]];
    requests.push(`${method} ${url}`);
    response.writeHead(file ? 200 : 404).end(`${file}\n`);
  });
  const direct = (path, flag = "U") =>
    openLink(readLink(writeLink({ url: origin + path, key: key.toString("base64url"), flag })), { recipient: "A & B" });
  assert.deepEqual(await direct("/typed?sig=a%20b~", "LU"), [
    { type: "application/fhir+json;fhirVersion=4.0.1", content: utf8(EXACT) },
  ]);
  await assert.rejects(direct("/typed", "PU"), /cannot have a passcode/);
  assert.deepEqual(requests, ["GET /typed?sig=a%20b~&recipient=A+%26+B"]);
  assert.equal((await direct("/untyped"))[0].type, "application/fhir+json");
  await assert.rejects(direct("/other-key"), /a file of the link/);
  await assert.rejects(direct("/absent"), { code: "CR-POR-009" });
});
