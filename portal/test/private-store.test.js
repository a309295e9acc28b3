// The pages' private store, against a real portal.

import assert from "node:assert/strict";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { after, test } from "node:test";
import { base64, randomId } from "../../sdk/javascript/src/bytes.js";
import { makeWords, Portal, secretsOf, signingKey } from "../../sdk/javascript/src/index.js";
import { fromFolder } from "../../sdk/javascript/src/node/index.js";
import { network, personOf, signUp } from "../../sdk/javascript/test/network.js";
import { readPrivate, updatePrivate } from "../web/app/private-store.js";
import { askingAs } from "./provider.js";

const net = await network("doctor-a");
after(net.down);
const portal = await Portal.at(net.url);
const put = (me, name, value) => updatePrivate(me, name, () => value);
const session = (person, keys) => ({
  id: person.id,
  ask: askingAs(portal, person),
  kept: { encryption: keys.map(base64) },
});
let phones = 447700900100;

async function member() {
  const joined = await signUp(portal, net.url, `+${phones++}`);
  return session(await personOf(portal, joined), [await joined.secrets.encryption(0)]);
}

async function doctor() {
  const wallet = readdirSync(net.dir, { recursive: true }).filter((it) =>
    /doctor-a\b.*encryption\.(key|former)$/.test(it),
  );
  const keys = wallet
    .sort()
    .reverse()
    .map((it) => readFileSync(`${net.dir}/${it}`));
  return session(await fromFolder(net.dir, "doctor-a"), keys);
}

function filesOf({ id }) {
  const directory = `${net.dir}/portals/HospitalA/private/${id}`;
  return readdirSync(directory).map((it) => `${directory}/${it}`);
}

test("a value is private to its user, padded, kept over a restart, and deleted", async () => {
  const me = await member();
  await put(me, "draft/patient-one", { text: "chest pain" });
  await put(me, "flag", false);
  for (const file of filesOf(me)) {
    assert.equal(readFileSync(file).length, 1024);
    assert.doesNotMatch(file + readFileSync(file, "latin1"), /patient-one|chest/);
  }
  await net.run("portal", "restart", "HospitalA");
  assert.deepEqual(await readPrivate({ ...me }, "draft/patient-one"), { text: "chest pain" });
  assert.equal(await readPrivate(me, "flag"), false);
  assert.equal(await readPrivate(await member(), "flag"), undefined);
  await put(me, "flag", undefined);
  assert.equal(filesOf(me).length, 1);
});

test("two devices lose no update, each keeps its order, and a repeated request counts once", async () => {
  const me = await member();
  const append = (device, letter) => updatePrivate(device, "letters", (old = "") => old + letter);
  const other = { ...me };
  await Promise.all([..."abcde"].flatMap((it) => [append(me, it), append(other, it.toUpperCase())]));
  await append({ ...me, ask: (...args) => me.ask(...args).then(() => me.ask(...args)) }, "f");
  const letters = await readPrivate(me, "letters");
  assert.deepEqual([letters.replace(/[A-Z]/g, ""), letters.replace(/[a-z]/g, "")], ["abcdef", "ABCDE"]);
});

test("a file in another value's place is never returned, and can be replaced", async () => {
  const me = await member();
  await put(me, "one", 1);
  const [first] = filesOf(me);
  await put(me, "two", 2);
  for (const file of filesOf(me)) writeFileSync(file, readFileSync(first));
  assert.equal(await readPrivate(me, "two"), undefined);
  await put(me, "two", 3);
  assert.equal(await readPrivate(me, "two"), 3);
});

test("any 50,000 characters fit, and a full store still takes changes and deletions", async () => {
  const [me, draft] = [await member(), "\u0001".repeat(50_000)];
  await put(me, "draft", draft);
  await assert.rejects(put(me, "draft", draft + draft), /at most 512 KiB/);
  assert.equal(await readPrivate(me, "draft"), draft);
  for (const [count, size] of [
    [1999, 1],
    [1, (16 << 20) - 4096],
  ]) {
    const full = await member();
    await put(full, "old", 1);
    const prefix = filesOf(full)[0].slice(0, -32);
    for (let made = 0; made < count; made++) writeFileSync(prefix + randomId(), Buffer.alloc(size));
    await assert.rejects(put(full, "new", 1), { code: "CR-POR-004" });
    await put(full, "old", 2);
    await put(full, "old", undefined);
    assert.equal(await put(full, "new", 1), 1);
  }
});

test("values follow key rotations, and a device with the old key is refused", async () => {
  const rotate = () => net.run("key", "rotate", "--as", "doctor-a").then(doctor);
  const stale = await doctor();
  await put(stale, "one", 1);
  await put(stale, "two", 2);
  assert.equal(await readPrivate(await rotate(), "one"), 1);
  await assert.rejects(put(stale, "one", 9), /sign in again/);
  assert.equal(await readPrivate(await rotate(), "two"), 2);
  assert.equal(filesOf(stale).length, 2);
  await rotate();
  assert.equal(await readPrivate(await rotate(), "one"), undefined, "its key is gone");
  assert.deepEqual(filesOf(stale), []);
});

test("unknown, suspended and revoked users are refused", async () => {
  const [me, secrets] = [await member(), await secretsOf(await makeWords())];
  const stranger = { spki: secrets.spki, key: await signingKey(secrets.signing) };
  await assert.rejects(put({ ...me, ask: (...args) => portal.ask(...args, stranger) }, "a", 1), { code: "CR-POR-005" });
  await net.run("identity", "suspend", me.id, "--as", "registrar-a");
  await assert.rejects(readPrivate(me, "a"), { code: "CR-POR-006" });
  await net.run("identity", "revoke", me.id);
  await assert.rejects(readPrivate(me, "a"), { code: "CR-POR-012" });
});
