// What a portal lets in, and what it does not.

import assert from "node:assert/strict";
import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { json } from "node:stream/consumers";
import { after, test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { makeWords, Portal, secretsOf, signingKey, spkiOf, utf8 } from "../../sdk/javascript/src/index.js";
import { fromFolder } from "../../sdk/javascript/src/node/index.js";
import { network, personOf, signUp, verified } from "../../sdk/javascript/test/network.js";
import { listening } from "./provider.js";

const net = await network("doctor-a");
after(net.down);
const { url } = net;
const portal = await Portal.at(url);
const fresh = async () => secretsOf(await makeWords());
const post = async (path, body, headers) => (await fetch(url + path, { method: "POST", body, headers })).json();
async function asker(name) {
  const { certificate, key } = (await fromFolder(net.dir, name)).gateway.identity;
  return { spki: spkiOf(certificate), key };
}

test("a patient who signs up stores a record, and the words alone find the account again", async () => {
  const joined = await signUp(portal, url, "+447700900001", { role: "patient", name: "Not To Be Kept" });
  const patient = await personOf(portal, joined);
  await patient.records.add(utf8("hello"), { card: { title: "First" } });
  assert.deepEqual(await portal.member(joined.secrets), { ...joined.member, name: null });
  assert.equal((await (await personOf(portal, joined)).records.mine())[0].card.title, "First");
  await assert.rejects(portal.member(await fresh()), { code: "CR-POR-005" });
});

test("only who has the telephone learns that a number is known", async () => {
  const answers = await Promise.all(
    ["+447700900001", "+447700900002"].map((phone) => portal.ask("register", { phone })),
  );
  assert.deepEqual(
    answers.map((it) => JSON.stringify(it).length),
    [88, 88],
  );
  assert.equal((await verified(portal, url, "+447700900001")).known, true);
  assert.equal((await verified(portal, url, "+447700900002")).known, false);
});

test("a reference serves one key, however often that key repeats it", async () => {
  const [{ reference }, secrets] = [await verified(portal, url, "+447700900003"), await fresh()];
  const twice = await Promise.all([1, 2].map(() => portal.signUp(reference, secrets, { role: "patient" })));
  assert.equal(twice[0].id, twice[1].id);
  await assert.rejects(portal.signUp(reference, await fresh(), { role: "patient" }), { code: "CR-POR-003" });
});

test("nobody signs up with a key that they do not have, or as a registrar", async () => {
  const [{ reference }, secrets] = [await verified(portal, url, "+447700900004"), await fresh()];
  const question = { signup_reference_id: reference, role: "patient" };
  await assert.rejects(
    portal.ask("signup", question, { spki: (await fresh()).spki, key: await signingKey(secrets.signing) }),
    { code: "CR-POR-006" },
  );
  for (const role of ["hospital-admin", "insurer"])
    await assert.rejects(portal.signUp(reference, secrets, { role, name: "A" }), { code: "CR-POR-006" });
  await assert.rejects(portal.signUp(reference, secrets, { role: "practitioner", name: "x".repeat(201) }), {
    code: "CR-POR-001",
  });
});

test("staff have no certificate until a registrar of this organisation admits them", async () => {
  const { secrets, member } = await signUp(portal, url, "+447700900005", { role: "practitioner", name: "A Clinician" });
  assert.deepEqual([member.state, member.certificate], ["waiting", null]);
  const [own, decision] = [
    { spki: secrets.spki, key: await signingKey(secrets.signing) },
    { key: member.key, admit: true },
  ];
  await assert.rejects(portal.ask("directory", {}, own), { code: "CR-POR-005" });
  for (const other of [own, await asker("doctor-a"), await asker("registrar-b")]) {
    for (const name of ["decide", "applicants", "status"])
      await assert.rejects(portal.ask(name, decision, other), { code: "CR-POR-006" });
  }
  await portal.ask("decide", decision, await asker("registrar-a"));
  assert.match((await portal.member(secrets)).certificate[0], /BEGIN CERTIFICATE/);
});

test("the directory names staff and no patient", async () => {
  await net.run("identity", "register", "alice");
  const { staff } = await portal.ask("directory", {}, await asker("registrar-a"));
  assert.deepEqual(
    ["doctor-a", "alice"].map((name) => staff.some((it) => it.name === name)),
    [true, false],
  );
  const names = async (wanted) =>
    (await portal.ask("directory", wanted, await asker("alice"))).staff.map((it) => it.name);
  assert.deepEqual(await names({}), [], "a patient gets no list");
  assert.deepEqual(await names({ search: "doctor" }), []);
  assert.deepEqual(await names({ search: "Doctor-A" }), ["doctor-a"]);
  assert.deepEqual(await names({ ids: [staff.find((it) => it.name === "doctor-a").id] }), ["doctor-a"]);
});

test("a signed question does not serve minutes later", async () => {
  const late = new Portal(url, { ...portal.network, now: Date.now() - 200_000 }, 0);
  await assert.rejects(late.ask("status", {}, await asker("registrar-a")), { code: "CR-POR-006" });
});

test("a link serves once, and neither it nor the outbox through a proxy", async () => {
  const id = (await net.run("portal", "open", "--as", "alice")).link.split("/").at(-2);
  const forwarded = { "x-forwarded-for": "192.0.2.1" };
  assert.equal((await post("/api/handover", JSON.stringify({ id }), forwarded)).code, "CR-POR-006");
  assert.equal((await fetch(`${url}/api/outbox`, { headers: forwarded })).status, 403);
  assert.ok(!Buffer.from(await portal.bytes("handover", { id })).includes("PRIVATE KEY"));
  await assert.rejects(portal.bytes("handover", { id }), { code: "CR-POR-003" });
  await assert.rejects(portal.bytes("handover", { id: "../pepper" }), { code: "CR-POR-001" });
});

test("a network without the synthetic patients has no demo sign-in", async () => {
  assert.equal(portal.network.demo, false);
  await assert.rejects(portal.bytes("demo", { user: "alice" }), { code: "CR-POR-006" });
});

test("another site can post nothing, and only people's calls are relayed", async () => {
  assert.equal(
    (await post("/api/register", '{"phone":"+447700900006"}', { "sec-fetch-site": "cross-site" })).code,
    "CR-POR-006",
  );
  for (const call of ["HospitalAMSP/protos.Deliver/Deliver", "Nobody/gateway.Gateway/Evaluate"]) {
    assert.equal((await post(`/relay/${call}`, "x")).code, "CR-POR-001");
  }
  await assert.rejects(portal.transport.call("HospitalAMSP", "/gateway.Gateway/Evaluate", [utf8("no message")]), {
    retryable: false,
  });
});

test("verify takes the portal's own pages and names one that was changed on the way", async (t) => {
  assert.ok((await net.run("portal", "verify", url)).files > 50);
  const changed = await listening(t, async (request, response) => {
    response.end((await (await fetch(url + request.url)).text()) + (request.url.includes("/app/device.js") ? " " : ""));
  });
  await assert.rejects(net.run("portal", "verify", changed), /program: \/app\/device.js"/);
});

test("when its places are taken the portal says so at once, and still lets a transaction end", async () => {
  const patient = await personOf(portal, await signUp(portal, url, "+447700900008"), { patienceMs: 0 });
  const { txId } = await patient.noted("records:Browse", patient.id, "PATRQT");
  // They wait for transactions that nobody made, until the next test restarts the portal.
  for (let held = 0; held < 650; held++) patient.gateway.status(`${held}`.padStart(64, "0")).catch(() => {});
  let refusal;
  for (let tries = 0; tries < 1000 && !refusal; tries++)
    refusal = await patient.contracts.identity.me().then(
      () => undefined,
      (error) => error,
    );
  assert.deepEqual([refusal?.code, refusal?.retryable, refusal?.comeAgainMs], ["CR-POR-002", true, 1000]);
  await patient.gateway.status(txId);
});

test("behind a proxy that adds no header nobody reads the outbox, and an operator's link still serves", async (t) => {
  const file = `${net.dir}/portals/HospitalA/portal.toml`;
  const before = readFileSync(file, "utf8");
  const restartWith = (text) => {
    writeFileSync(file, text);
    return net.run("portal", "restart", "HospitalA");
  };
  t.after(() => restartWith(before));
  await restartWith(`${before.replace("behind_proxy = false", "behind_proxy = true")}address = "${url}"\n`);
  await portal.register("+447700900009");
  assert.equal((await fetch(`${url}/api/outbox`)).status, 403);
  const id = (await net.run("portal", "open", "--as", "alice")).link.split("/").at(-2);
  assert.ok((await portal.bytes("handover", { id })).length > 0);
});

test("with a hook a code goes there and into no outbox, and accounts outlast a restart", async (t) => {
  const joined = await signUp(portal, url, "+447700900007");
  let sent;
  const hook = await listening(t, async (request, response) => {
    sent = await json(request);
    response.end();
  });
  appendFileSync(`${net.dir}/portals/HospitalA/portal.toml`, `code_hook = "${hook}/sms"\n`);
  await net.run("portal", "restart", "HospitalA");
  const registration = await portal.register("+44 7700 900007");
  assert.deepEqual(sent, { to: "+447700900007", code: sent.code });
  assert.deepEqual(await (await fetch(`${url}/api/outbox`)).json(), []);
  assert.equal((await portal.verify(registration, sent.code)).known, true);
  assert.equal((await portal.member(joined.secrets)).id, joined.member.id);
  // Whole numbers are sought, because a few digits also occur in timestamps and ports.
  assert.doesNotMatch(readFileSync(`${net.dir}/logs/portal-HospitalA.log`, "utf8"), /7700 ?900\d{3}/);
});

test("`network up` starts a portal that was killed, and `down` stops it", async () => {
  process.kill(Number(readFileSync(`${net.dir}/portals/HospitalA/pid`)), "SIGKILL");
  do await setTimeout(500);
  while (await fetch(url).catch(() => false));
  assert.deepEqual((await net.run("network", "up", "--detach")).portals, [url]);
  await net.run("network", "down");
  await assert.rejects(fetch(url));
});
