// Many records in one transaction, through this SDK and through the commands, which use the Rust SDK.

import assert from "node:assert/strict";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { after, test } from "node:test";
import { CarecordError, unreachable } from "../src/error.js";
import { all, connect, textOf, utf8 } from "../src/index.js";
import { fromFolder } from "../src/node/index.js";
import { AFTER } from "../src/wire/grpc.js";
import { pause } from "../src/wire/patience.js";
import { network } from "./network.js";

const net = await network("alice", "doctor-a", "doctor-b");
after(net.down);
const [alice, author, doctor] = await Promise.all(
  ["alice", "doctor-a", "doctor-b"].map((it) => fromFolder(net.dir, it)),
);
await net.run("consent", "grant", "--to", "doctor-b", "--as", "alice");

const add = (text) => author.records.add(utf8(text), { patient: alice.id });
const texts = ["finding one", "finding two", `finding ${"large ".repeat(200_000)}`];
const good = await Promise.all(texts.map(add));
const [hidden, keyless, damaged] = await Promise.all(
  ["hidden", "keyless", "damaged"].map((it) => add(`finding ${it}`)),
);
await alice.records.hide(hidden);
for (const org of keyless.keepers) await alice.vault(org).deleteMany([keyless.id], doctor.kid);
const copies = () => readdirSync(net.dir, { recursive: true }).filter((it) => it.endsWith(damaged.cid));
while (copies().length < 3) await pause(200);
for (const path of copies()) writeFileSync(`${net.dir}/${path}`, readFileSync(`${net.dir}/${path}`).reverse());

const chart = [hidden, good[0], keyless, good[1], damaged, good[2]];
const EXPECTED = ["CR-VLT-031 PERMISSION_DENIED", texts[0], "CR-VLT-031 NOT_FOUND", texts[1], "damaged", texts[2]];

/** What each record gave, and the audit log entries that came of it. */
async function opened(reader, records, purpose = "TREAT") {
  const results = [];
  const entries = await logged(async () => {
    for await (const { id, content, error } of reader.records.openMany(records, purpose))
      results.push(!error ? textOf(content) : id === damaged.id ? "damaged" : `${error.code} ${error.class}`);
  });
  return { results, entries, transactions: new Set(entries.map((it) => it.tx)).size };
}

async function logged(work) {
  const before = (await all(alice.contracts.audit.listMine)).length;
  await work();
  return (await all(alice.contracts.audit.listMine)).slice(before);
}

/** A person with something between them and the peers. */
function through({ id, keys, gateway: { transport, identity } }, call) {
  const between = { ...transport, call: (...args) => call(() => transport.call(...args), ...args) };
  return connect(between, { id, identity, keys }, { patienceMs: 1500 });
}

test("one transaction opens a chart, and a denied, keyless or damaged record stops no other", async () => {
  const { results, entries, transactions } = await opened(doctor, [...chart, good[0]]);
  assert.deepEqual([results, transactions], [EXPECTED, 1]);
  assert.deepEqual(
    entries.map((it) => `${it.object} ${it.actor} ${it.decision}`).sort(),
    chart.map((it) => `${it.id} ${doctor.id} ${it === hidden ? "deny" : "permit"}`).sort(),
  );
  assert.deepEqual((await opened(doctor, [])).entries, []);
});

test("an endorser without the function, or a channel with a small size limit, opens them one by one", async () => {
  for (const refusal of [
    new CarecordError("CR-CC-001", "no such function"),
    new CarecordError("CR-GW-003", "message payload is 9000 bytes and exceeds maximum allowed 8000 bytes"),
  ]) {
    const reader = await through(doctor, (call, _org, _method, [request]) =>
      Buffer.from(request).includes("records:OpenMany") ? Promise.reject(refusal) : call(),
    );
    const { results, transactions } = await opened(reader, chart);
    assert.deepEqual([results, transactions], [EXPECTED, chart.length]);
  }
});

test("vaults without the batch requests still give the records, and one vault may be away", async () => {
  const older = await through(doctor, (call, _org, method) =>
    method.endsWith("/Chart") ? Promise.reject(new CarecordError("CR-VLT-010", "no step is named")) : call(),
  );
  assert.deepEqual((await opened(older, chart)).results, EXPECTED);
  const away = good[0].keepers.at(-1);
  const reader = await through(doctor, (call, org, method) =>
    org === away && method.includes("Vault") ? Promise.reject(unreachable("away")) : call(),
  );
  const { results, transactions } = await opened(reader, good);
  assert.deepEqual([results, transactions], [texts, 1]);
});

test("a batch asks the vaults before its commit is reported, and again after a lost request", async () => {
  const [steps, lost] = [[], new Map()];
  const reader = await through(doctor, async (call, org, method, _request, headers) => {
    if (method.endsWith("/Submit")) return call().finally(() => steps.push("committed"));
    if (!method.endsWith("/Chart")) return call();
    steps.push(headers ? "shares" : "other");
    lost.set(org, (lost.get(org) ?? 0) + 1);
    return lost.get(org) <= 2 ? Promise.reject(unreachable("lost")) : call();
  });
  const { results, transactions } = await opened(reader, good);
  assert.deepEqual([results, transactions], [texts, 1]);
  assert.ok(steps.slice(0, steps.indexOf("committed")).includes("shares"));
});

test("an access that loses a conflict is repeated, and no vault counts a refusal", async () => {
  const [{ id }, attempts, answers] = [await add("finding in conflict"), new Set(), []];
  let conflict;
  const reader = await through(doctor, (call, _org, method, _request, headers) => {
    if (!method.endsWith("/Submit") && !headers?.[AFTER]) return call();
    conflict ??= alice.contracts.records.hide(id).then(() => alice.contracts.records.unhide(id));
    const answer = conflict.then(() => call());
    if (headers[AFTER]) attempts.add(headers[AFTER]);
    answers.push(answer.catch((error) => error.code));
    return answer;
  });
  assert.equal(textOf((await reader.records.open(id, "TREAT")).content), "finding in conflict");
  assert.ok(attempts.size > 1);
  assert.ok(!(await Promise.all(answers)).includes("CR-VLT-031"));
  await alice.records.erase(id);
});

test("a vault that cannot wait for a commit is asked too early only once", async () => {
  const early = [];
  const reader = await through(doctor, (call, org, _method, _request, headers) =>
    headers?.[AFTER] && early.push(org) ? Promise.reject(new CarecordError("CR-VLT-031", "refused")) : call(),
  );
  for (const _ of [0, 1]) assert.equal(textOf((await reader.records.open(good[0].id, "TREAT")).content), texts[0]);
  assert.deepEqual(early.sort(), [...good[0].keepers].sort());
});

test("a record is stored although one of two peers cannot name its custodians before the commit", async () => {
  const writer = await through(author, (call, org, _method, [request]) =>
    org !== author.org && Buffer.from(request).includes("consent:CustodiansFor")
      ? Promise.reject(new CarecordError("CR-CC-001", "no such function"))
      : call(),
  );
  const { id, keepers } = await writer.records.add(utf8("mixed releases"), { patient: alice.id });
  assert.equal((await alice.vault(keepers[0]).holders([id])).get(id).length, 3, "patient, doctor and custodian");
  await alice.records.erase(id);
});

test("a record that is hidden between the transaction and the release of its key stays closed", async () => {
  const late = await add("finding late");
  let hiding;
  const reader = await through(doctor, async (call, org, method, _request, headers) => {
    if (!method.includes("Vault") || !headers) return call();
    await doctor.gateway.status(headers[AFTER], org);
    // On the ledger alone, so that the vaults still have the doctor's shares.
    hiding ??= alice.contracts.records.hide(late.id);
    await hiding;
    return call();
  });
  assert.deepEqual((await opened(reader, [late, good[0]])).results, [EXPECTED[0], texts[0]]);
});

test("`record search` opens with one transaction, whose entries are listed, proven and exported one by one", async () => {
  let found;
  const entries = await logged(async () => {
    found = await net.run("record", "search", "finding", "--patient", "alice", "--as", "doctor-b");
  });
  const ids = (records) => records.map((it) => it.record ?? it.id).sort();
  assert.deepEqual([ids(found.finds), ids(found.notOpened)], [ids(good), ids([keyless, damaged])]);
  assert.deepEqual([entries.length, new Set(entries.map((it) => it.tx)).size], [5, 1]);

  const listed = await net.text("audit", "list", "--as", "alice", "--output", "table");
  const names = listed.match(new RegExp(`${entries[0].tx.slice(0, 12)}\\S*`, "g"));
  assert.equal(new Set(names).size, entries.length);
  await net.run("audit", "prove", names[1], "--out", "proof", "--as", "alice");
  assert.deepEqual((await net.run("audit", "verify", "proof")).entry, entries[1]);

  const exported = (await net.run("audit", "export", "--as", "alice")).entry.map((it) => it.resource);
  const events = exported.filter(
    (it) => it.resourceType === "AuditEvent" && JSON.stringify(it).includes(entries[0].tx),
  );
  assert.equal(new Set(events.map((it) => it.id)).size, entries.length);
});

test("a patient's batch repairs a share that a vault has lost, in both SDKs", async () => {
  const [record, org] = [good[0], good[0].keepers[1]];
  const isThere = async () =>
    (await alice.vault(org).holders([record.id])).get(record.id).some((it) => it.id === alice.id);
  for (const open of [
    () => opened(alice, good, "PATRQT"),
    () => net.run("record", "search", "finding", "--patient", "alice", "--as", "alice"),
  ]) {
    await alice.vault(org).deleteMany([record.id], alice.kid);
    assert.equal(await isThere(), false);
    await open();
    assert.equal(await isThere(), true);
  }
});
