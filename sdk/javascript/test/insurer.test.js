// `carecord/insurer`, against the network for tests.

import assert from "node:assert/strict";
import { createPrivateKey, createPublicKey, diffieHellman, randomBytes } from "node:crypto";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import { bigEndian, bigint, unhex } from "../src/bytes.js";
import { p256 } from "../src/crypto/p256.js";
import { connect, startNetwork } from "../src/node/insurer/index.js";
import { Folder } from "../src/node/network.js";
import { commands } from "./network.js";

async function sample(t) {
  const started = await startNetwork();
  t.after(started.stop);
  return { ...started, ...commands(started.network) };
}

/** Takes a user's keys out of the folder. Node signs no bare digest, so this is ECDSA by the book. */
function device({ network, user }) {
  const { key_file: signing, certificate_file: certificate } = new Folder(network).user(user);
  const agreeing = new Folder(network).path(certificate, "../../../carecord/encryption.key");
  const secret = bigint(Buffer.from(createPrivateKey(readFileSync(signing)).export({ format: "jwk" }).d, "base64url"));
  const der = (prefix, bytes) => ({ key: Buffer.concat([unhex(prefix), bytes]), format: "der" });
  const privateKey = createPrivateKey({
    ...der("302e020100300506032b656e04220420", readFileSync(agreeing)),
    type: "pkcs8",
  });
  for (const file of [signing, agreeing]) rmSync(file);
  const order = 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n;
  const inverse = (x) => [...(order - 2n).toString(2)].reduce((y, bit) => (y * y * (bit === "1" ? x : 1n)) % order, 1n);
  return {
    sign(digest) {
      const once = randomBytes(32);
      const r = bigint(p256(once).spki.subarray(-64, -32)) % order;
      return Buffer.concat(
        [r, (inverse(bigint(once)) * (bigint(digest) + r * secret)) % order].map((it) => bigEndian(it, 32)),
      );
    },
    agree: (other) =>
      diffieHellman({
        privateKey,
        publicKey: createPublicKey({ ...der("302a300506032b656e032100", other), type: "spki" }),
      }),
  };
}

test("two workers whose keys lie in a device decide and pay each claim once", async (t) => {
  const net = await sample(t);
  const keys = device(net);
  const workers = await Promise.all([1, 2].map(() => connect({ ...net, keys })));
  const waiting = await workers[0].claims.waiting();
  assert.equal((await workers[0].claims.propose(waiting[0])).round, 1);
  assert.deepEqual(await workers[0].claims.waiting(), waiting);
  const day = async ({ claims, payments }, at) => {
    await Promise.all(
      (at ? waiting.toReversed() : waiting).map((it) => claims.decide(it).then(() => claims.clear(it))),
    );
    return payments.remit(waiting, { idempotencyKey: `worker ${at}` });
  };
  const paid = await Promise.all(workers.map(day));
  assert.deepEqual(
    paid.flat().map((it) => it.total),
    ["44300"],
  );
  assert.deepEqual(await Promise.all(workers.map(day)), paid);
  assert.equal((await net.run("money", "balance", "--as", "doctor-a")).balance.amount, "44300");
  const [record] = await workers[0].records.list();
  assert.match(`${Buffer.from(await workers[0].records.open(record))}`, /snomed/);
});

test("a key that is used again pays what has become due since", async (t) => {
  const { claims, payments } = await connect(await sample(t));
  const [waiting, counts] = [await claims.waiting(), []];
  for (const claim of waiting.slice(0, 2)) {
    await claims.decide(claim).then(() => claims.clear(claim));
    counts.push((await payments.remit(waiting, { idempotencyKey: "one" })).length);
  }
  assert.deepEqual([counts, await claims.unpaid()], [[1, 2], []]);
  await assert.rejects(payments.remit([waiting[0].id], { idempotencyKey: "one" }), { code: "CR-CLI-001" });
});

test("a claim whose record was withdrawn is not paid, and the others are", async (t) => {
  const net = await sample(t);
  const { claims, payments } = await connect(net);
  const waiting = await claims.waiting();
  for (const claim of waiting) await claims.decide(claim).then(() => claims.clear(claim));
  await net.run("record", "withdraw", waiting[1].record, "--as", "doctor-a");
  const { done, failed, held } = await payments.pay(waiting, { idempotencyKey: "one" });
  assert.deepEqual(done.flatMap((it) => it.remittance.claims).sort(), [waiting[0].id, waiting[2].id].sort());
  assert.deepEqual([failed, held.map((it) => it.item)], [[], [waiting[1].id]]);
  const [closed] = (await claims.decideAll()).done;
  assert.deepEqual(
    [closed.entry.state, closed.paid, (await payments.advice(done[0].remittance.id)).lines.length],
    ["closed", 0, 2],
  );
});

test("claims are listed by state and time", async (t) => {
  const { claims } = await connect(await sample(t));
  const [first] = await claims.waiting();
  await claims.decide(first);
  const filters = [
    { states: ["adjudicated"] },
    { unpaid: false },
    { from: first.submitted },
    { until: first.submitted },
  ];
  assert.deepEqual(await Promise.all(filters.map(async (it) => (await claims.list(it)).length)), [1, 0, 3, 0]);
  assert.deepEqual([(await claims.get(first.id)).status, await claims.get("0".repeat(32))], ["adjudicated", undefined]);
  await assert.rejects(claims.list({ states: ["paid"] }), {
    code: "CR-CC-003",
    pointer: "/filter/states/0",
    retryable: false,
  });
});

test("events go on from their checkpoint, at another peer when the own one is gone", async (t) => {
  const net = await sample(t);
  const [insurer, checkpoint] = [await connect(net), `${net.dir}/checkpoint`];
  const [before, after] = [[], []];
  const events = await insurer.events(["ClaimChanged"], { checkpoint });
  for await (const event of events) if (before.push(event) === 2) break;
  for await (const event of events) if (!assert.deepEqual(event, before[1])) break;
  process.kill(Number.parseInt(readFileSync(`${net.dir}/nodes/insurer/pid`, "utf8"), 10), "SIGKILL");
  for await (const event of await insurer.events(["ClaimChanged"], { checkpoint })) if (after.push(event) === 2) break;
  assert.deepEqual([after[0], after[1].payload.insurer], [before[1], "InsurerMSP"]);
  writeFileSync(checkpoint, "[1]");
  await assert.rejects(insurer.events([], { checkpoint }), /is no checkpoint/);
  await assert.rejects(connect({ ...net, patienceMs: 100 }), { retryable: true });
});
