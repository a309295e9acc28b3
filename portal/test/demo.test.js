// `carecord portal demo`: what it stores, and that interrupting or repeating it duplicates nothing.

import assert from "node:assert/strict";
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { after, before, test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { all, Portal, textOf } from "../../sdk/javascript/src/index.js";
import { fromFolder } from "../../sdk/javascript/src/node/index.js";
import { commands } from "../../sdk/javascript/test/network.js";

const root = mkdtempSync(`${tmpdir()}/carecord demo-`);
const { dir, run, text, start } = commands(`${root}/net`, root);
const journal = `${dir}/demo/progress.json`;
const progress = () => (existsSync(journal) ? JSON.parse(readFileSync(journal)) : { done: [] });
const as = (user, line) => run(...line.split(" "), "--as", user);
let demo;

before(async () => {
  await killedWhen(() => existsSync(`${dir}/organizations`), 0);
  for (const step of ["grants", "monitoring"]) await killedWhen(() => progress().done.includes(step), 200);
  demo = await run("portal", "demo");
});
after(async () => {
  await run("network", "down");
  rmSync(root, { recursive: true });
});

/** Kills a run shortly after it has reached some point. */
async function killedWhen(isReached, delayMs) {
  const running = start("portal", "demo");
  const ended = running.next().then(() => assert.fail("it finished before it was killed"));
  while (!isReached()) await Promise.race([ended, setTimeout(10)]);
  await setTimeout(delayMs);
  await running.kill();
}

/** A patient's resources, with a function that selects those of one type. */
async function chartOf(user) {
  const { records } = await fromFolder(dir, user);
  const open = async ({ id }) => JSON.parse(textOf((await records.open(id, "PATRQT")).content));
  const contents = await Promise.all((await records.mine()).map(open));
  const resources = contents.flatMap((it) => it.entry?.map(({ resource }) => resource) ?? it);
  return (type) => resources.filter((it) => it.resourceType === type);
}

const results = (chart, loinc) =>
  chart("Observation")
    .filter((it) => it.code.coding[0].code === loinc)
    .sort((a, b) => a.effectiveDateTime.localeCompare(b.effectiveDateTime));

async function inventory() {
  const { contracts, records } = await fromFolder(dir, "alice");
  const count = async (...list) => (await all(...list)).length;
  const [device] = await all(contracts.telemetry.listLinks);
  return {
    records: (await records.mine()).length,
    grants: await count(contracts.consent.listMine),
    requests: await count(contracts.consent.listRequests),
    visits: await count(contracts.appointments.listMatches),
    freeTimes: await count(contracts.appointments.listFreeSlots, (await fromFolder(dir, "doctor-a")).id),
    batches: await count(contracts.telemetry.listBatches, device.id),
    balance: (await as("alice", "money balance")).balance.amount,
    claims: (await as("alice", "claim list")).claims.map((it) => it.status),
    studies: (await as("researcher", "study list")).studies.map((it) => it.status).sort(),
    invitations: (await as("alice", "study offers")).offers.length,
    mandates: (await as("auditor", "audit mandates")).mandates.length,
  };
}

const INVENTORY = {
  records: 19,
  grants: 4,
  requests: 1,
  visits: 1,
  freeTimes: 39,
  batches: 1,
  balance: "25000",
  claims: ["adjudicated"],
  studies: ["approved", "proposed"],
  invitations: 1,
  mandates: 1,
};

test("every role gets a link that the portal accepts once", async () => {
  assert.equal(new URL(demo.portal).hostname, "localhost");
  assert.deepEqual(
    [...new Set(demo.links.map((it) => it.role))],
    ["patient", "practitioner", "insurer", "researcher", "regulator", "auditor", "hospital-admin", "operator"],
  );
  const portal = await Portal.at(demo.portal);
  const take = ({ link }) => portal.bytes("handover", { id: link.split("/").at(-2) });
  for (const it of demo.links) assert.ok(it.link.startsWith(`${demo.portal}/#/open/`) && (await take(it)).length);
  await assert.rejects(take(demo.links[0]));
});

test("the demo's sign-in serves a browser on this machine, and nobody behind a proxy", async () => {
  const signIn = (user, headers) =>
    fetch(`${demo.portal}/api/demo`, { method: "POST", body: JSON.stringify({ user }), headers });
  assert.ok((await (await signIn("alice")).json()).startsWith(`${demo.portal}/#/open/`));
  assert.equal((await signIn("nobody")).status, 404);
  assert.equal((await signIn("alice", { "x-forwarded-for": "192.0.2.1" })).status, 403);
  assert.equal((await signIn("alice", { "sec-fetch-site": "cross-site" })).status, 403);
});

test("after three interruptions everything is there once", async () => {
  assert.deepEqual(await inventory(), INVENTORY);
});

test("the charts have years of results from two hospitals, up to this week", async () => {
  const alice = await chartOf("alice");
  const hba1c = results(alice, "4548-4");
  assert.deepEqual(
    hba1c.map((it) => it.valueQuantity.value),
    [9.1, 8.4, 7.8, 7.9, 7.2, 6.9, 6.6],
  );
  const daysAgo = (Date.now() - Date.parse(hba1c.at(-1).effectiveDateTime)) / 86_400_000;
  assert.ok(daysAgo > 3 && daysAgo < 5);
  assert.deepEqual(
    alice("Patient")
      .flatMap((it) => it.identifier?.[0].value ?? [])
      .sort(),
    ["A-100231", "B-558204"],
  );
  const current = alice("MedicationRequest").filter((it) => it.status === "active");
  assert.deepEqual(current.map((it) => it.medicationCodeableConcept.text.split(" ")[0]).sort(), [
    "Atorvastatin",
    "Empagliflozin",
    "Losartan",
    "Metformin",
    "Sertraline",
  ]);
  assert.ok(alice("Communication")[0].payload[0].contentString.length > 200);
  const attachments = alice("DocumentReference").map((it) => it.content[0].attachment);
  const pdf = atob(attachments.find((it) => it.contentType === "application/pdf").data);
  assert.ok(pdf.startsWith("xref", Number(/startxref\n(\d+)/.exec(pdf)[1])));
  const potassium = results(await chartOf("ben"), "2823-3");
  assert.deepEqual(
    potassium.map((it) => it.interpretation[0].coding[0].code),
    ["N", "N", "N", "HH"],
  );
});

test("a doctor reads all of Alice's chart, and Clara's only in an emergency", async () => {
  const [doctor, alice, clara] = await Promise.all(["doctor-b", "alice", "clara"].map((it) => fromFolder(dir, it)));
  assert.ok((await all(alice.contracts.audit.listMine)).some((it) => it.actor === doctor.id && it.act === "open"));
  await Promise.all((await alice.records.mine()).map(({ id }) => doctor.records.open(id, "TREAT")));
  const { id } = (await clara.records.mine()).find((it) => it.author === clara.id);
  await assert.rejects(doctor.records.open(id, "TREAT"));
  await as("doctor-b", "emergency declare unconscious --of clara");
  await as("doctor-b", `emergency open ${id} --out seen.json`);
  assert.match(readFileSync(`${root}/seen.json`, "utf8"), /Clara Specimen/);
});

test("a step that was done but not noted can be repeated", async () => {
  writeFileSync(journal, JSON.stringify({ ...progress(), done: [] }));
  await run("portal", "demo");
  assert.deepEqual(await inventory(), INVENTORY);
});

test("a later run restarts the network, prints one address, and keeps what users have changed", async () => {
  await as("alice", "consent reject");
  await as("alice", "consent revoke --from doctor-b");
  await as("ethics", "study approve --sheet net/demo/files/study-potassium.json");
  const changed = await inventory();
  await run("network", "down");
  const printed = await text("portal", "demo", "--output", "table");
  assert.deepEqual(printed.match(/http\S+/g), [demo.address]);
  assert.ok(printed.includes(`network down --dir '${dir}'`));
  assert.ok((await fetch(demo.portal)).ok);
  assert.deepEqual(await inventory(), { ...changed, requests: 0, studies: ["approved", "approved"] });
});

test("another network is refused and left as it is", async () => {
  const other = commands(`${root}/other`, root);
  writeFileSync(`${root}/other.toml`, readFileSync(`${dir}/topology.toml`, "utf8").replace("carecord-demo", "clinics"));
  await other.run("network", "init", "--topology", "other.toml");
  await assert.rejects(other.run("portal", "demo"), /not the demo network/);
  assert.ok(!existsSync(`${other.dir}/demo`) && !existsSync(`${other.dir}/portals`));
});

test("a real network refuses the demo's sign-in, even with the demo's files copied into it", async (t) => {
  const real = commands(`${root}/real`, root);
  const topology = readFileSync(`${dir}/topology.toml`, "utf8");
  writeFileSync(`${root}/real.toml`, topology.replaceAll(".carecord.test", ".example.org"));
  t.after(() => real.run("network", "down"));
  await real.run("network", "up", "--topology", "real.toml", "--detach");
  writeFileSync(`${real.dir}/topology.toml`, topology);
  cpSync(`${dir}/demo`, `${real.dir}/demo`, { recursive: true });
  await real.run("portal", "add", "HospitalA");
  const { origin } = new URL((await real.run("portal", "open", "--as", "Admin@HospitalA")).link);
  const portal = await Portal.at(origin);
  assert.equal(portal.network.demo, false);
  await assert.rejects(portal.bytes("demo", { user: "alice" }), { code: "CR-POR-006" });
});

test("a new account finds the bills of the old one that is linked to it, and ends its auditor's access", async () => {
  await run("identity", "register", "alice-again", "--organisation", "HospitalA", "--role", "patient");
  writeFileSync(`${root}/proof.txt`, "photo ID checked");
  const link = "office link alice --to alice-again --evidence proof.txt";
  await assert.rejects(as("officer-1", link), /CR-CC-056/);
  await as("registrar-b", link);
  const kept = await fromFolder(dir, "alice-again");
  const { circles } = await (await Portal.at(demo.portal)).ask("directory", {}, kept.gateway.identity);
  assert.equal(circles.length, 1);
  assert.equal((await as("alice-again", "claim list")).claims.length, 1);
  const [mandate] = (await as("auditor", "audit mandates")).mandates;
  assert.ok((await kept.contracts.audit.endMandate(mandate.id)).ended);
});

test("a patient without hospital records gets a copy of her audit log", async () => {
  await run("identity", "register", "newcomer", "--organisation", "HospitalA", "--role", "patient");
  writeFileSync(`${root}/asked.txt`, "her letter");
  const disclose = "office disclose newcomer --ground subject-access --evidence asked.txt --out her-copy";
  await assert.rejects(as("officer-1", disclose), /CR-CC-056/);
  await as("officer-2", disclose);
  assert.ok(existsSync(`${root}/her-copy/access-log.txt`));
});
