// What the readers of a lost record are told, here and by the commands.

import assert from "node:assert/strict";
import { renameSync, rmSync } from "node:fs";
import { after, test } from "node:test";
import { buildChart, chartInput } from "../src/care/index.js";
import { textOf, utf8 } from "../src/index.js";
import { fromFolder } from "../src/node/index.js";
import { pause } from "../src/wire/patience.js";
import { network } from "./network.js";

const net = await network("alice");
after(net.down);
const LOST = "CR-VLT-029";
const PATIENT = '{"resourceType": "Patient", "id": "1"}';

/** Changes the key stores of all peers while they are stopped. @param {(path: string) => void} change */
async function withKeyStores(change) {
  const { nodes } = await net.run("network", "status");
  const peers = nodes.filter((node) => node.role === "peer");
  for (const { name } of peers) await net.run("network", "down", "--node", name);
  for (const { name } of peers) change(`${net.dir}/nodes/${name}/data/vault/wraps`);
  await net.run("network", "up", "--detach");
}

/** Waits until so many vaults report a record in this state, and none in another. @param {number} count @param {string} [state] */
async function untilReported(count, state) {
  for (let tries = 0; ; tries++) {
    const { records, complete } = await net.run("vault", "lost");
    if (complete && records.length === count && records.every((found) => found.state === state)) return records;
    assert.ok(tries < 120, JSON.stringify(records));
    await pause(1000);
  }
}

async function servedChart(patient) {
  const server = net.start("fhir", "serve", "--port", "0", "--as", "alice");
  try {
    const { url, token } = await server.next();
    return await (
      await fetch(`${url}/Patient/${patient}/$chart`, { headers: { authorization: `Bearer ${token}` } })
    ).json();
  } finally {
    await server.kill();
  }
}

test("an acknowledged loss is named in lists, opens and charts, until the key shares come back", async () => {
  let alice = await fromFolder(net.dir, "alice");
  const { id, keepers } = await alice.records.add(utf8(PATIENT), { card: { title: "Registration" } });
  const acknowledge = () => net.run("vault", "lost", "--acknowledge", id, "--reason", "no backup has it");
  await assert.rejects(acknowledge(), /CR-VLT-032/);

  await withKeyStores((store) => renameSync(store, `${store}.saved`));
  await untilReported(keepers.length, "lost");
  alice = await fromFolder(net.dir, "alice");
  await assert.rejects(alice.records.open(id, "PATRQT"), { code: "CR-VLT-031" });
  await acknowledge();
  const [{ acknowledged }] = await untilReported(keepers.length, "acknowledged");
  assert.equal(acknowledged.reason, "no backup has it");

  const intact = await alice.records.add(utf8(PATIENT));
  const listed = await alice.records.mine();
  assert.deepEqual(
    listed.filter((record) => record.lost).map((record) => record.id),
    [id],
  );
  assert.deepEqual((await net.run("record", "list", "--as", "alice")).lost, [id]);
  await assert.rejects(alice.records.open(id, "PATRQT"), { code: LOST, transient: false });
  for (const out of ["-", "opened.json"])
    await assert.rejects(net.run("record", "open", id, "--as", "alice", "--out", out), new RegExp(LOST));

  const opened = [];
  for await (const result of alice.records.openMany(listed, "PATRQT"))
    opened.push({ record: listed.find((record) => record.id === result.id), ...result });
  assert.equal(textOf(opened.find((result) => result.id === intact.id).content), PATIENT);
  for (const { missing } of [
    await buildChart(await chartInput(alice, alice.id, opened)),
    await servedChart(alice.id),
  ]) {
    assert.deepEqual(
      missing.map((gap) => gap.record),
      [id],
    );
    assert.match(missing[0].text, /is permanently lost\. Ask its author for a new copy\.$/);
  }

  await alice.records.erase(intact.id);
  await withKeyStores((store) => {
    if (store.includes("/hospital-a/")) return;
    rmSync(store, { recursive: true });
    renameSync(`${store}.saved`, store);
  });
  await untilReported(0);
  alice = await fromFolder(net.dir, "alice");
  assert.equal(textOf((await alice.records.open(id, "PATRQT")).content), PATIENT);
  assert.deepEqual((await net.run("record", "list", "--as", "alice")).lost, []);
});
