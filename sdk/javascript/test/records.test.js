// Records, cards and consent on a real network, with the commands as the other side.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, test } from "node:test";
import { generated } from "../scripts/contracts.js";
import { unreachable } from "../src/error.js";
import { all, connect, textOf, utf8 } from "../src/index.js";
import { fromFolder } from "../src/node/index.js";
import { network } from "./network.js";

const net = await network("alice", "doctor-a", "doctor-b", "researcher");
after(net.down);
const [alice, doctorA, doctorB] = await Promise.all(
  ["alice", "doctor-a", "doctor-b"].map((name) => fromFolder(net.dir, name)),
);

const grant = (reader, more) =>
  alice.consent.give({
    grantee: { subject: reader.id },
    verbs: ["read"],
    purposes: ["TREAT"],
    until: Math.floor(Date.now() / 1000) + 3600,
    ...more,
  });
const titled = (title) => alice.records.add(utf8(`all about ${title}`), { card: { title } });
const titlesFor = async (reader) =>
  (await reader.records.withCards(await reader.records.forMe("TREAT"), "TREAT")).map((it) => it.card?.title);
const released = async (reader, records, txId) =>
  await reader.vault(reader.org).releaseCards(
    records.map((it) => it.id),
    reader.kid,
    txId,
  );
/** Alice, with something between her and the peers. */
function through(call) {
  const { transport, identity } = alice.gateway;
  return connect(
    { ...transport, call: (...args) => call(transport.call, ...args) },
    { id: alice.id, identity, keys: alice.keys },
    { patienceMs: 1500 },
  );
}

test("the generated calls are those of the contracts", async () => {
  const metadata = await alice.gateway.evaluate({ chaincode: "health", args: ["org.hyperledger.fabric:GetMetadata"] });
  for (const [path, text] of Object.entries(generated(JSON.parse(textOf(metadata))))) {
    assert.ok(
      readFileSync(new URL(`../${path}`, import.meta.url), "utf8") === text,
      `${path}: see scripts/generate.js`,
    );
  }
});

test("the commands open and list what JavaScript stored, and the other way round", async () => {
  const large = new Uint8Array(3 << 20).fill(65);
  const ours = await alice.records.add(large, { card: { title: "Röntgen 🩻", kind: "image" } });
  await net.run("record", "open", ours.id, "--out", "seen", "--as", "alice");
  assert.ok(readFileSync(`${net.root}/seen`).equals(large));
  const { record } = await net.run(
    "record",
    "add",
    net.file("a", "as expected"),
    "--title",
    "Blood",
    "--date",
    "2026-01-31",
    "--patient",
    "alice",
    "--as",
    "doctor-a",
  );
  assert.equal(textOf((await alice.records.open(record.id, "PATRQT")).content), "as expected");
  assert.deepEqual((await alice.records.mine()).find((it) => it.id === record.id).card, {
    title: "Blood",
    date: "2026-01-31",
  });
  assert.equal((await net.run("record", "list", "--as", "alice")).cards[ours.id].title, "Röntgen 🩻");
});

test("a record without a card lists, and a title that it gets later reaches who could read it before", async () => {
  const [record, given] = [await alice.records.add(utf8("old")), await grant(doctorB)];
  assert.ok((await titlesFor(doctorB)).includes(undefined));
  await net.run("record", "title", record.id, "Named later", "--as", "alice");
  assert.ok((await titlesFor(doctorB)).includes("Named later"));
  await assert.rejects(doctorB.records.setCard(record.id, { title: "Forged" }, "TREAT"), { code: "CR-VLT-031" });
  await alice.consent.revoke(given);
});

test("an author cannot change a title, and a patient's is known as hers and keeps the date", async () => {
  const given = await grant(doctorA);
  const { id } = await doctorA.records.add(utf8("x"), {
    patient: alice.id,
    card: { title: "His", date: "2020-01-31" },
  });
  const listed = async () =>
    (await doctorA.records.withCards(await doctorA.records.forMe("TREAT"), "TREAT")).find((it) => it.id === id);
  await assert.rejects(doctorA.records.setCard(id, { title: "Changed" }, "TREAT"), { code: "CR-VLT-031" });
  assert.equal((await listed()).retitled, false);
  await net.run("record", "title", id, "Hers", "--as", "alice");
  const { card, retitled } = await listed();
  assert.deepEqual([card, retitled], [{ title: "Hers", date: "2020-01-31" }, true]);
  assert.deepEqual((await net.run("record", "list", "--as", "doctor-a")).retitled, [id]);
  await alice.consent.revoke(given);
});

test("a patient who opens a record gives a keeper the shares and the card that it missed", async () => {
  const without = (missing) =>
    through((call, org, method, messages) =>
      org === missing() && method.includes("Vault") ? Promise.reject(unreachable("away")) : call(org, method, messages),
    );
  let record;
  const others = Object.keys(alice.gateway.transport.peers).filter((org) => org !== alice.org);
  const writer = await without(() => others[0]);
  const reader = await without(() => record?.keepers.findLast((org) => org !== others[0]));
  // The vault also fetches a missed share by itself, and may be first.
  for (let attempts = 0, isLacking = false; !isLacking; attempts++) {
    assert.ok(attempts < 30, "the keeper never lacked a share");
    record = await writer.records.add(utf8("twice kept"), { card: { title: "Mended" } });
    const [opening] = await Promise.allSettled([reader.records.open(record.id, "PATRQT")]);
    isLacking = record.keepers.includes(others[0]) && opening.status === "rejected";
  }
  await alice.records.open(record.id, "PATRQT");
  assert.equal(textOf((await reader.records.open(record.id, "PATRQT")).content), "twice kept");
  assert.deepEqual(await alice.vault(others[0]).findCards([record.id]), [record.id]);
});

test("a look through the list is one entry in the trail, and gives half of each data key", async () => {
  const [record, given] = [await titled("Heart"), await grant(doctorB)];
  const before = (await all(alice.contracts.audit.listMine)).length;
  assert.ok((await titlesFor(doctorB)).length > 1);
  assert.deepEqual(
    (await all(alice.contracts.audit.listMine)).slice(before).map((it) => [it.actor, it.object]),
    [[doctorB.id, alice.id]],
  );
  const { txId } = await doctorB.noted("records:Browse", alice.id, "TREAT");
  const [{ wrap }] = await doctorB.vault(record.keepers[0]).releaseCards([record.id], doctorB.kid, txId);
  assert.equal(wrap.ciphertext.length, 16);
  await assert.rejects(doctorB.vault(record.keepers[0]).release("ReleaseWrap", record.id, doctorB.kid, txId), {
    code: "CR-VLT-031",
  });
  await assert.rejects(released(doctorA, [record], txId), { code: "CR-VLT-031" });
  await alice.consent.revoke(given);
});

test("no card is shown of a record that is hidden, outside the grant or erased, nor after the grant's end", async () => {
  const records = [await titled("shown"), await titled("hidden"), await titled("outside"), await titled("erased")];
  const everything = await grant(doctorA);
  const given = await grant(doctorA, { scope: { exceptRecords: [records[2].id] } });
  // On the ledger alone, so that the vaults still have his wraps.
  await alice.contracts.consent.revoke(everything.id);
  await alice.contracts.records.hide(records[1].id);
  assert.equal((await alice.records.erase(records[3].id)).length, 4);
  const { txId } = await doctorA.noted("records:Browse", alice.id, "TREAT");
  assert.deepEqual(
    (await released(doctorA, records, txId)).map((it) => it.record),
    [records[0].id],
  );
  await alice.contracts.consent.revoke(given.id);
  await assert.rejects(released(doctorA, records, txId), { code: "CR-VLT-031" });
  const denied = await doctorA.noted("records:Browse", alice.id, "TREAT");
  assert.deepEqual([denied.answer.decision, denied.answer.grants], ["deny", []]);
  await assert.rejects(released(doctorA, records, denied.txId), { code: "CR-VLT-031" });
});

test("a record that is shown again opens for who was let in while it was hidden", async () => {
  const record = await titled("private");
  await alice.records.hide(record);
  const given = await grant(doctorB);
  await assert.rejects(doctorB.records.open(record.id, "TREAT"), { code: "CR-VLT-031", class: "PERMISSION_DENIED" });
  await alice.records.unhide(record);
  assert.equal(textOf((await doctorB.records.open(record.id, "TREAT")).content), "all about private");
  await alice.consent.revoke(given);
});

test("a refusal has its code, class, pointer and hint, whatever kind of key signed", async () => {
  const researcher = await fromFolder(net.dir, "researcher");
  await assert.rejects(researcher.contracts.research.list("", 0), (error) => {
    assert.deepEqual([error.class, error.pointer, error.retryable], ["INVALID_ARGUMENT", "/limit", false]);
    return /^CR-CC-/.test(error.code) && error.hint.length > 0;
  });
});

test("whichever answer is lost on the way, a record is stored once and whole", async () => {
  for (const lost of ["Evaluate", "Put", "Endorse", "Submit", "CommitStatus", "PutWraps", "Cards"]) {
    let losses = 3;
    const flaky = await through(async (call, org, method, messages) => {
      const answer = await call(org, method, messages);
      if (method.endsWith(`/${lost}`) && losses-- > 0) throw unreachable("lost");
      return answer;
    });
    const { id } = await flaky.records.add(utf8(lost), { card: { title: `lost ${lost}` } });
    assert.deepEqual(
      (await alice.records.mine()).filter((it) => it.card?.title === `lost ${lost}`).map((it) => it.id),
      [id],
    );
    assert.equal(textOf((await alice.records.open(id, "PATRQT")).content), lost);
  }
});

test("when no verdict comes the error says that the transaction may count, and which", async () => {
  const record = await titled("unsure");
  const deaf = await through((call, org, method, messages) =>
    method.endsWith("/CommitStatus") ? Promise.reject(unreachable("lost")) : call(org, method, messages),
  );
  const error = await deaf.contracts.records.hide(record.id).catch((it) => it);
  assert.deepEqual([error.unsure, error.retryable], [true, false]);
  await alice.gateway.status(error.txId);
});

test("a transaction that is not the one proposed is not signed", async () => {
  let other;
  const deceived = await through(async (call, org, method, messages) => {
    const answer = await call(org, method, messages);
    if (method.endsWith("/Endorse")) other ??= answer;
    return method.endsWith("/Endorse") ? other : answer;
  });
  await deceived.noted("records:Browse", alice.id, "PATRQT");
  await assert.rejects(deceived.noted("records:Browse", alice.id, "PATRQT"), /another transaction than was proposed/);
});
