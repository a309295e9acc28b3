// Each multi-step operation, with the connection cut at each of its calls in turn: the error's claim, the repeat and the result.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, describe, test } from "node:test";
import { atPlan, handIn, readPlans } from "../src/claims/index.js";
import { unreachable } from "../src/error.js";
import { call } from "../src/health/contracts.js";
import { all, connect, Portal, randomId, textOf, utf8 } from "../src/index.js";
import { shareByLink } from "../src/link/index.js";
import { fromFolder } from "../src/node/index.js";
import { network } from "./network.js";

const net = await network("alice", "doctor-a", "insurer-clerk");
after(net.down);
// Of the patients' hospital, so that all ask one peer and none of them is a block behind.
await net.run("identity", "register", "specialist", "--organisation", "HospitalA", "--role", "practitioner");
const [alice, doctorA, specialist] = await Promise.all(
  ["alice", "doctor-a", "specialist"].map((it) => fromFolder(net.dir, it)),
);

const CALLS_MAX = 100;
const inDays = (days) => Math.floor(Date.now() / 1000) + days * 86_400;
const terms = (reader, more) => ({
  grantee: { subject: reader.id },
  verbs: ["read"],
  purposes: ["TREAT"],
  until: inDays(30),
  ...more,
});
const chartOf = (patient) => all(patient.contracts.records.listMine);
const grantsOf = async (patient) => (await all(patient.contracts.consent.listMine)).filter((it) => !it.revoked);
const read = async (reader, { id }, purpose = "TREAT") => textOf((await reader.records.open(id, purpose)).content);
/** How many vaults have a share of a record's key for a reader. */
async function sharesOf(patient, { id, keepers }, reader) {
  const holders = await Promise.all(keepers.map((org) => patient.vault(org).holders([id])));
  return holders.filter((it) => it.get(id).some((holder) => holder.id === reader.id)).length;
}

async function newPatient() {
  const name = `patient-${randomId().slice(0, 8)}`;
  await net.run("identity", "register", name, "--organisation", "HospitalA", "--role", "patient");
  return Object.assign(await fromFolder(net.dir, name), { name });
}

/** The same person, with `line` between them and the peers. */
function through({ gateway: { transport, identity }, id, keys }, line, patienceMs = 0) {
  const call = (org, method, messages, headers) => line(method, () => transport.call(org, method, messages, headers));
  return connect({ ...transport, call }, { id, identity, keys }, { patienceMs });
}

/** The connection breaks at a call: the request arrives and its answer is lost, and no later request arrives. */
async function cutAt(person, number, work) {
  const sent = [];
  const cut = await through(person, async (_, send) => {
    if (sent.length >= number) throw unreachable("the connection is cut");
    const isLast = sent.push(send()) === number;
    const answer = await sent.at(-1);
    return isLast ? Promise.reject(unreachable("the answer is lost")) : answer;
  });
  const error = await work(cut).then(
    () => undefined,
    (it) => it,
  );
  await Promise.allSettled(sent);
  return { error, wasCut: sent.length >= number };
}

/**
 * `prepare` makes the state before; `run` is the operation; `isOnLedger` tells whether its transaction counts; `check` asserts the result.
 * `whileCut` asserts what must hold although nobody has repeated it.
 */
async function atEachCall(person, { prepare, run, isOnLedger, whileCut, check }) {
  const seen = new Set();
  let state = await prepare();
  for (let number = 0; ; number++) {
    assert.ok(number < CALLS_MAX, "the operation does not end");
    const { error, wasCut } = await cutAt(person, number, (cut) => run(cut, state));
    const at = `cut at call ${number}: ${error?.stack}`;
    if (error) {
      seen.add(error.effect);
      assert.ok(wasCut || error.transient, at);
      assert.ok(error.effect === "none" ? !error.unsure : !error.retryable, at);
      if (error.effect !== "unknown") assert.equal(await isOnLedger(state), error.effect === "partial", at);
      if (error.effect === "none") continue;
      if (await isOnLedger(state)) await whileCut?.(state);
      await run(person, state);
    }
    await check(state);
    if (!wasCut) break;
    state = await prepare(state);
  }
  assert.deepEqual([...seen].sort(), ["none", "partial", "unknown"]);
}

describe("with the connection cut at each call", { concurrency: 4 }, () => {
  test("a record is stored once, and opens for a doctor and for break-glass access as soon as it is on the ledger", async () => {
    const patient = await newPatient();
    await patient.consent.give(terms(specialist));
    for (const by of ["registrar-a", "registrar-b"]) await net.run("emergency", "name", "doctor-a", "--as", by);
    await doctorA.consent.breakGlass(patient.id, "unconscious");
    const stored = async ({ before }) => (await chartOf(patient)).filter((it) => !before.has(it.id));
    await atEachCall(doctorA, {
      prepare: async () => ({ text: randomId(), before: new Set((await chartOf(patient)).map((it) => it.id)) }),
      run: (me, { text }) => me.records.add(utf8(text), { patient: patient.id, card: { title: text } }),
      isOnLedger: async (state) => (await stored(state)).length > 0,
      async whileCut(state) {
        const [record] = await stored(state);
        assert.equal(await read(specialist, record), state.text);
        assert.equal(await read(doctorA, record, "ETREAT"), state.text);
      },
      async check(state) {
        const records = await patient.records.withCards(await stored(state), "PATRQT");
        assert.deepEqual(
          records.map((it) => it.card.title),
          [state.text],
        );
        const holders = await patient.vault(records[0].keepers[0]).holders([records[0].id]);
        assert.equal(holders.get(records[0].id).length, 3, "patient, doctor and custodian");
      },
    });
  });

  test("a consent makes one grant, whose reader gets the keys", async () => {
    const patient = await newPatient();
    const record = await patient.records.add(utf8("older"));
    await atEachCall(patient, {
      async prepare() {
        for (const grant of await grantsOf(patient)) await patient.consent.revoke(grant);
        return terms(specialist);
      },
      run: (me, wish) => me.consent.give(wish),
      isOnLedger: async () => (await grantsOf(patient)).length > 0,
      async check() {
        assert.equal((await grantsOf(patient)).length, 1);
        assert.ok((await sharesOf(patient, record, specialist)) >= 2);
      },
    });
    assert.equal(await read(specialist, record), "older");
  });

  test("an approved request makes one grant", async () => {
    const patient = await newPatient();
    const record = await patient.records.add(utf8("asked for"));
    await atEachCall(patient, {
      async prepare() {
        for (const grant of await grantsOf(patient)) await patient.consent.revoke(grant);
        return specialist.contracts.consent.request({
          id: randomId(),
          patient: patient.id,
          verbs: ["read"],
          purposes: ["TREAT"],
          until: inDays(1),
        });
      },
      run: (me, { id }) => me.consent.approve(id),
      isOnLedger: async () => (await grantsOf(patient)).length > 0,
      check: async () => assert.ok((await sharesOf(patient, record, specialist)) >= 2),
    });
  });

  test("a revocation ends the grant and deletes the reader's keys", async () => {
    const patient = await newPatient();
    const record = await patient.records.add(utf8("shared"));
    await atEachCall(patient, {
      prepare: () => patient.consent.give(terms(specialist)),
      run: (me, grant) => me.consent.revoke(grant),
      isOnLedger: async () => (await grantsOf(patient)).length === 0,
      check: async () => assert.ok((await sharesOf(patient, record, specialist)) <= 1),
    });
  });

  for (const [name, hidden] of [
    ["hide", true],
    ["unhide", false],
  ]) {
    test(`${name} changes the ledger and the reader's keys`, async () => {
      const patient = await newPatient();
      await patient.consent.give(terms(specialist));
      const record = await patient.records.add(utf8("private"));
      await atEachCall(patient, {
        prepare: () => patient.records[hidden ? "unhide" : "hide"](record),
        run: (me) => me.records[name](record),
        isOnLedger: async () => (await chartOf(patient))[0].hidden === hidden,
        check: async () => assert.equal((await sharesOf(patient, record, specialist)) >= 2, !hidden),
      });
    });
  }

  test("an erasure returns receipts", async () => {
    const patient = await newPatient();
    await atEachCall(patient, {
      prepare: () => patient.records.add(utf8("unwanted")),
      run: async (me, record) => Object.assign(record, { receipts: await me.records.erase(record.id) }),
      isOnLedger: async () => (await chartOf(patient)).length === 0,
      check: (record) => assert.ok(record.receipts.length > 0),
    });
  });

  test("a referral is made once, with the keys", async () => {
    const patient = await newPatient();
    const record = await patient.records.add(utf8("referred"));
    const grant = await patient.consent.give(terms(doctorA, { verbs: ["read", "forward"], delegate: 1 }));
    const open = async () =>
      (await all(specialist.contracts.consent.listReferrals)).filter(
        (it) => it.grant.patient === patient.id && it.status === "offered",
      );
    await atEachCall(doctorA, {
      async prepare(last = grant) {
        for (const it of await open()) await doctorA.contracts.consent.endReferral(it.grant.id);
        await patient.consent.takeKeysBack(specialist.id);
        // Other terms each time, so that the number of calls does not grow with the referrals that have ended.
        return { ...last, until: last.until - 1 };
      },
      run: (me, shorter) => me.consent.refer(shorter, specialist.id),
      isOnLedger: async () => (await open()).length > 0,
      async check() {
        assert.equal((await open()).length, 1);
        assert.ok((await sharesOf(patient, record, specialist)) >= 2);
      },
    });
  });

  test("sharing by link leaves one open link", async () => {
    const [patient, portal] = [await newPatient(), await Portal.at(net.url)];
    const record = await patient.records.add(utf8("linked"));
    const links = () => patient.contracts.links.mine();
    await atEachCall(patient, {
      async prepare() {
        for (const { id, status } of await links()) if (status === "open") await patient.contracts.links.revoke(id);
        return {};
      },
      run: async (me, state) =>
        Object.assign(state, await shareByLink(me, portal, [record], { until: inDays(1), openings: 1 })),
      isOnLedger: async () => (await links()).some((it) => it.status === "open"),
      check: async ({ id }) =>
        assert.deepEqual(
          (await links()).filter((it) => it.status === "open").map((it) => it.id),
          [id],
        ),
    });
  });

  test("a claim in a circle is submitted once, with one record", async () => {
    await net.run("claim", "plan", "--hospital", "HospitalA", "--out", "plan", "--as", "insurer-clerk");
    await net.run("claim", "enroll", "alice", "--plan", "plan", "--back", "1", "--as", "insurer-clerk");
    await net.run("consent", "grant", "--to", "insurer-clerk", "--purpose", "HPAYMT", "--as", "alice");
    await net.run("circle", "enter", "doctor-a", "--with", "Insurer");
    const [paper] = readPlans(readFileSync(`${net.root}/plan`, "utf8"));
    const [there, day] = [atPlan(alice, paper), new Date().toISOString().slice(0, 10)];
    await atEachCall(doctorA, {
      prepare: async (last) => ({ count: (last?.count ?? 0) + 1 }),
      run: (me, { count }) => handIn(me, paper, alice.id, { day, items: [{ code: `s|${count}`, charge: 100 }] }),
      isOnLedger: async ({ count }) => (await chartOf(there)).length === count,
      async check({ count }) {
        const [claims, records] = [await all(there.contracts.claims.statement), await chartOf(there)];
        assert.equal(claims.length, count);
        assert.deepEqual(claims.map((it) => it.record).sort(), records.map((it) => it.id).sort());
      },
    });
  });
});

test("a record reaches a doctor whose grant is given before any one of the upload's calls", async () => {
  const patient = await newPatient();
  for (let number = 0, isGiven = true; isGiven; number++) {
    let [calls, grant] = [0, undefined];
    const line = async (_, send) => {
      if (calls++ === number) grant = patient.consent.give(terms(specialist, { scope: { tags: [tag] } }));
      await grant;
      return send();
    };
    const tag = randomId();
    const record = await (await through(doctorA, line, 10_000)).records.add(utf8("a scan"), {
      patient: patient.id,
      tags: [tag],
    });
    isGiven = Boolean(await grant);
    if (isGiven) assert.ok((await sharesOf(patient, record, specialist)) >= 2, `given before call ${number}`);
    if (isGiven) await patient.contracts.consent.revoke((await grant).id);
  }
});

test("the same consent is one grant through JavaScript and the commands, and a later end extends it", async () => {
  const patient = await newPatient();
  const [first, atOnce] = await Promise.all(
    [0, 1].map(() => patient.consent.give(terms(specialist, { until: inDays(1) }))),
  );
  const { grant } = await net.run("consent", "grant", "--to", "specialist", "--as", patient.name);
  assert.deepEqual([atOnce.id, grant.id], [first.id, first.id]);
  assert.deepEqual(
    (await grantsOf(patient)).map((it) => it.until > inDays(29)),
    [true],
  );
  await patient.consent.revoke(grant);
  assert.notEqual((await patient.consent.give(terms(specialist))).id, first.id);
});

test("an id is one record: the same content is returned, another one is refused", async () => {
  const [patient, id] = [await newPatient(), randomId()];
  await patient.records.add(utf8("first"), { id });
  const { record } = await net.run("record", "add", net.file("same", "first"), "--id", id, "--as", patient.name);
  assert.equal(record.id, id);
  await assert.rejects(patient.records.add(utf8("other"), { id }), { code: "CR-CC-040", effect: "none" });
  await assert.rejects(
    net.run("record", "add", net.file("other", "other"), "--id", id, "--as", patient.name),
    ({ stderr }) => {
      assert.deepEqual([JSON.parse(stderr).code, JSON.parse(stderr).effect], ["CR-CC-040", "none"]);
      return true;
    },
  );
  for (const _ of [0, 1]) await net.run("record", "add", "same", "--as", patient.name);
  assert.equal((await chartOf(patient)).length, 3, "an upload that succeeded is not remembered");
});

test("missing keys are delivered when the patient or the author lists, and a list without any opens nothing", async () => {
  const patient = await newPatient();
  await patient.consent.give(terms(doctorA));
  const record = await doctorA.records.add(utf8("a finding"), { patient: patient.id });
  const lists = [
    () => patient.records.mine(),
    () => doctorA.records.forMe("TREAT"),
    () => net.run("record", "list", "--as", patient.name),
    () => net.run("record", "list", "--as", "doctor-a"),
  ];
  for (const list of lists) {
    const grant = await patient.contracts.consent.grant({ id: randomId(), ...terms(specialist) });
    await assert.rejects(read(specialist, record), { code: "CR-VLT-031", class: "NOT_FOUND" });
    await list();
    assert.equal(await read(specialist, record), "a finding");
    const entries = (await all(patient.contracts.audit.listMine)).length;
    await list();
    assert.equal((await all(patient.contracts.audit.listMine)).length, entries);
    await patient.consent.revoke(grant);
  }
});

test("a record that nobody can open is named by search and by the FHIR API, which answer for the rest", async () => {
  const patient = await newPatient();
  const observation = (text) =>
    utf8(JSON.stringify({ resourceType: "Observation", id: text, status: "final", code: { text } }));
  const good = await patient.records.add(observation("potassium"));
  // As a client of an older release left it: on the ledger, without keys.
  const { cid, size, suite, commitment } = good;
  const lost = await patient.contracts.records.add({
    id: randomId(),
    patient: patient.id,
    dataKey: randomId(),
    cid,
    size,
    suite,
    commitment,
  });
  assert.deepEqual(await patient.records.deliverKeys(), [lost.id]);
  const { finds, notOpened } = await net.run("record", "search", "potassium", "--as", patient.name);
  assert.deepEqual([finds.map((it) => it.record), notOpened], [[good.id], [{ record: lost.id, code: "CR-VLT-031" }]]);
  const facade = net.start("fhir", "serve", "--port", "0", "--as", patient.name);
  try {
    const { url, token } = await facade.next();
    const { total, entry } = await (
      await fetch(`${url}/Observation`, { headers: { authorization: `Bearer ${token}` } })
    ).json();
    assert.deepEqual([total, entry.map((it) => it.search.mode)], [1, ["match", "outcome"]]);
    assert.match(entry[1].resource.issue[0].diagnostics, new RegExp(lost.id));
  } finally {
    await facade.kill();
  }
});

test("both SDKs store a message only while a grant lets its author write", async () => {
  const patient = await newPatient();
  const byScript = () =>
    doctorA.records.add(utf8("hello"), { patient: patient.id, card: { title: "Hello", kind: "message" } });
  const byCommand = () =>
    net.run(
      "record",
      "add",
      net.file("hello", "hello"),
      "--title",
      "Hello",
      "--kind",
      "message",
      "--patient",
      patient.name,
      "--as",
      "doctor-a",
    );
  const refused = async () => {
    await assert.rejects(byScript(), { code: "CR-CC-030", effect: "none" });
    await assert.rejects(byCommand(), ({ stderr }) => JSON.parse(stderr).code === "CR-CC-030");
  };
  await refused();
  await patient.consent.give(terms(doctorA, { verbs: ["read", "submit"] }));
  await Promise.all([byScript(), byCommand()]);
  await patient.consent.endAccess(doctorA.id);
  await refused();
  assert.equal((await chartOf(patient)).length, 2);
});

test("an access that a revocation overtakes is decided again", async () => {
  const patient = await newPatient();
  const record = await patient.records.add(utf8("letter"), { card: { title: "Letter" } });
  const own = await patient.consent.give(terms(doctorA));
  const revoke = async (grant) => {
    const { knownAt } = await patient.gateway.submit(call("consent:Revoke", [grant.id]));
    await Promise.all(record.keepers.map(knownAt));
  };
  /** The grant is revoked after the doctor's first transaction, and before the vault requests that follow it. */
  const overtakenBy = (grant) => {
    let revoking;
    return through(doctorA, async (method, send) => {
      if (method.includes("Vault/")) await revoking;
      const sending = send();
      if (method.endsWith("/Submit")) revoking ??= sending.then(() => revoke(grant));
      return sending;
    });
  };
  const another = () => patient.consent.give(terms(specialist));
  assert.equal(await read(await overtakenBy(await another()), record), "letter");
  const [listed] = await (await overtakenBy(await another())).records.withCards([record], "TREAT");
  assert.equal(listed.card.title, "Letter");
  await assert.rejects(read(await overtakenBy(own), record), { code: "CR-VLT-031", class: "PERMISSION_DENIED" });
});
