// Confirming accounts at two hospitals' portals, and what readers and `carecord sync` make of it.

import assert from "node:assert/strict";
import { readdirSync, readFileSync, renameSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { after, before, test } from "node:test";
import { all, Portal, randomId, spkiOf, textOf, utf8 } from "../../sdk/javascript/src/index.js";
import { fromFolder } from "../../sdk/javascript/src/node/index.js";
import { network } from "../../sdk/javascript/test/network.js";
import { ehr, patient, result } from "../../sdk/systems/test/ehr.js";
import { ndjson, VISIT } from "../../sdk/systems/test/scene.js";
import {
  confirmAtDesk,
  connectHospital,
  invite,
  openFromDesk,
  openInvitation,
  request,
} from "../web/app/identity/confirming.js";
import { commitmentTo, recordIdOf } from "../web/app/identity/details.js";
import { confirmationsOf, evidenceOf } from "../web/app/identity/evidence.js";

const [BORN, SYSTEM] = ["1961-07-23", "https://hospital-a.example/mrn"];
const [SPENT, FORBIDDEN] = [{ code: "CR-POR-003" }, { code: "CR-POR-006" }];
let net, portal, doctor, registrar, doctorB, stored;
let count = 0;

before(async () => {
  net = await network("doctor-a", "doctor-b");
  portal = await Portal.at(net.url);
  stored = `${net.dir}/portals/HospitalA/confirmations`;
  await net.run("portal", "open", "--as", "registrar-a");
  [doctor, registrar] = [await user("doctor-a"), { ...(await user("registrar-a")), role: "hospital-admin" }];
  doctorB = await user("doctor-b", await Portal.at((await net.run("portal", "add", "HospitalB")).url));
});
after(() => net.down());

async function user(name, at = portal) {
  const person = await fromFolder(net.dir, name);
  const { certificate, key } = person.gateway.identity;
  return { id: person.id, name, person, ask: (path, body) => at.ask(path, body, { spki: spkiOf(certificate), key }) };
}

async function newUser(role) {
  const name = `${role}-${++count}`;
  await net.run("identity", "register", name, "--organisation", "HospitalA", "--role", role);
  return user(name);
}

/** One who lets the other hospital's doctor read. */
async function newPatient() {
  const [made, until] = [await newUser("patient"), Math.floor(Date.now() / 1000) + 3600];
  await made.person.consent.give({ grantee: { subject: doctorB.id }, verbs: ["read"], purposes: ["TREAT"], until });
  return made;
}

const newDetails = () => ({ name: "Zoë Testmüller", birthDate: BORN, recordNumber: `A-00${++count}` });
const json = (value) => utf8(JSON.stringify(value));
const filesIn = (directory) =>
  readdirSync(directory, { recursive: true })
    .filter((it) => it.endsWith(".json"))
    .map((it) => `${directory}/${it}`);

/** As the other hospital's doctor sees it. */
async function evidence({ id }) {
  const { person } = doctorB;
  const records = (await person.records.forMe("TREAT")).filter((it) => it.owner === id);
  const open = async (some) =>
    new Map(await Promise.all(some.map(async (it) => [it.id, await person.records.open(it.id, "TREAT")])));
  return evidenceOf(
    { person, purpose: "TREAT", open },
    await person.records.withCards(records, "TREAT"),
    await confirmationsOf(person, [id]),
  );
}
const confirmedNames = async (account) => (await evidence(account)).confirmed.map((it) => it.name);

test("an invitation confirms one account, can be repeated by it, and dies with an undo", async () => {
  const [her, other, details] = [await newPatient(), await newPatient(), newDetails()];
  const { secret } = await invite(registrar, details);
  await assert.rejects(openInvitation(her, secret, "1961-07-24"), { message: "wrongDate", triesLeft: 4 });
  const [first, second] = [await openInvitation(her, secret, BORN), await openInvitation(other, secret, BORN)];
  assert.deepEqual(await confirmedNames(her), []);
  await first.accept();
  await first.accept();
  await assert.rejects(second.accept(), SPENT);
  const [{ record, ...confirmed }] = (await evidence(her)).confirmed;
  assert.deepEqual(confirmed, { ...details, org: doctor.person.org });
  assert.deepEqual(
    (await her.person.records.mine()).map((it) => it.id),
    [record],
  );
  for (const reader of [doctor, other]) assert.deepEqual(await confirmationsOf(reader.person, [her.id]), []);
  const kept = filesIn(stored)
    .map((it) => readFileSync(it, "utf8"))
    .join();
  assert.deepEqual(
    [details.recordNumber, "Testm", BORN, secret].map((it) => kept.includes(it)),
    [true, false, false, false],
  );
  await request(doctor, "undo", { patient: her.id });
  await assert.rejects(first.accept(), SPENT);
  const undone = await evidence(her);
  assert.deepEqual([undone.confirmed, undone.withdrawn], [[], [doctor.person.org]]);
});

test("an invitation that is locked, replaced, cancelled or expired stays so after a restart", async () => {
  const [her, twice, lost, old] = [await newPatient(), newDetails(), newDetails(), newDetails()];
  const dead = [];
  for (const details of [newDetails(), twice, lost, old]) dead.push(await invite(registrar, details));
  const guesses = await Promise.allSettled(
    [1, 2, 3, 4, 5, 6, 7].map((day) => openInvitation(her, dead[0].secret, `1961-07-0${day}`)),
  );
  assert.equal(guesses.filter((it) => it.reason.message === "wrongDate").length, 5);
  const valid = await invite(registrar, twice);
  await request(doctor, "cancel", { number: lost.recordNumber });
  const file = filesIn(`${stored}/invitations`).find((it) =>
    readFileSync(it, "utf8").includes(`"${old.recordNumber}"`),
  );
  writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file)), until: 1 }));
  await net.run("portal", "restart", "HospitalA");
  for (const { secret } of dead) await assert.rejects(openInvitation(her, secret, BORN), SPENT);
  assert.equal((await openInvitation(her, valid.secret, BORN)).details.recordNumber, twice.recordNumber);
});

test("the desk confirms and corrects, keeps one number to one account, and a second hospital adds its own", async () => {
  const [her, other, details] = [await newPatient(), await newPatient(), newDetails()];
  const [replaced, code] = [await request(her, "code"), await request(her, "code")];
  assert.deepEqual(
    [await request(registrar, "resolve", replaced), await request(registrar, "resolve", code)],
    [null, { patient: her.id }],
  );
  const first = await confirmAtDesk(registrar, her.id, details);
  await (await openFromDesk(her)).accept();
  assert.deepEqual([await confirmedNames(her), await openFromDesk(her)], [[details.name], undefined]);
  const sameNumber = { ...details, recordNumber: details.recordNumber.toLowerCase() };
  await assert.rejects(confirmAtDesk(doctor, other.id, sameNumber), { message: "numberTaken" });
  await assert.rejects(invite(doctor, details), { message: "numberTaken" });
  await assert.rejects(confirmAtDesk(doctor, her.id, newDetails()), { message: "accountTaken" });
  await assert.rejects(invite(doctor, { ...details, recordNumber: "1,2" }), { code: "CR-POR-001" });
  await confirmAtDesk(doctor, her.id, { ...details, name: "Zoë Sample" });
  assert.deepEqual([await confirmedNames(her), await openFromDesk(her, first.sealed)], [["Zoë Sample"], undefined]);
  const { sealed, isStored } = await confirmAtDesk(doctorB, her.id, newDetails());
  assert.deepEqual([isStored, await openFromDesk(other, sealed)], [false, undefined]);
  await (await openFromDesk(her, sealed)).accept();
  await request(doctor, "undo", { patient: her.id });
  assert.deepEqual(
    (await evidence(her)).confirmed.map((it) => it.org),
    [doctorB.person.org],
  );
  assert.ok((await confirmAtDesk(doctor, other.id, details)).isStored);
});

test("a patient cannot look confirmed, or change the confirmed name", async () => {
  const her = await newPatient();
  const [{ records, contracts }, card] = [her.person, { title: "Patient", kind: "patient" }];
  const content = json({ resourceType: "Patient", name: [{ text: "Somebody Else" }] });
  await assert.rejects(confirmAtDesk(her, her.id, newDetails()), FORBIDDEN);
  await assert.rejects(contracts.identity.confirmPatient(her.id, "0".repeat(64)), { class: "PERMISSION_DENIED" });
  await records.add(content, { card });
  const note = await doctor.person.records.add(content, { patient: her.id, card: { title: "Note", kind: "note" } });
  await records.setCard(note.id, card, "PATRQT");
  await confirmAtDesk(registrar, her.id, newDetails());
  const { details } = await openFromDesk(her);
  const changed = {
    extension: [{ url: "urn:carecord:confirmation-salt", valueString: details.salt }],
    identifier: [{ value: details.recordNumber }],
    name: [{ text: "Somebody Else" }],
    birthDate: BORN,
  };
  await records.add(json(changed), { id: recordIdOf(await commitmentTo(details)) });
  assert.deepEqual(await confirmedNames(her), []);

  // This SDK cannot encrypt a new version, so only its ledger entry is real.
  const original = await doctor.person.records.add(content, { patient: her.id, card });
  const { id, cid, size, suite, commitment } = original;
  const reader = { person: doctorB.person, purpose: "TREAT", open: async () => new Map([[id, { content }]]) };
  const sources = async (record) => (await evidenceOf(reader, [{ ...record, card }], [])).confirmed.length;
  assert.equal(await sources(original), 1);
  for (const past of [{ use: "maiden" }, { use: "official", period: { end: "2010-06-01" } }]) {
    const opened = { content: json({ resourceType: "Patient", name: [{ text: "Former Name", ...past }] }) };
    const ofPast = { ...reader, open: async () => new Map([[id, opened]]) };
    assert.deepEqual((await evidenceOf(ofPast, [{ ...original, card }], [])).confirmed, []);
  }
  assert.equal(
    await sources(
      await contracts.records.addVersion({ id, version: 2, cid, size, suite, commitment, dataKey: randomId() }),
    ),
    0,
  );
});

test("only the hospital's active staff look up record numbers, at a limited rate", async () => {
  const [her, colleague, details] = [await newPatient(), await newUser("practitioner"), newDetails()];
  await confirmAtDesk(doctor, her.id, details);
  const find = (caller) => request(caller, "find", { number: details.recordNumber });
  for (const caller of [her, await user("doctor-b")]) await assert.rejects(find(caller), FORBIDDEN);
  assert.equal(await find(doctorB), null);
  for (let asked = 0; asked < 60; asked++) assert.equal((await find(colleague)).patient, her.id);
  await assert.rejects(find(colleague), { code: "CR-POR-004" });
  await registrar.person.contracts.identity.suspend(colleague.id);
  await assert.rejects(find(colleague), FORBIDDEN);
});

/** The ids of the results in a chart. */
async function resultsOf({ person }) {
  const records = await all(person.contracts.records.listMine);
  const opened = await Promise.all(records.map((it) => person.records.open(it.id, "PATRQT")));
  const entries = opened.flatMap((it) => JSON.parse(textOf(it.content)).entry ?? []);
  return entries.filter((it) => it.resource.resourceType === "Observation").map((it) => it.resource.id);
}

const registered = (id, value, more) => [
  patient(id, undefined, {
    name: [{ text: `Sample ${id}` }, { family: "TESTMUELLER", given: ["Zoe"] }],
    birthDate: BORN,
    identifier: [{ system: SYSTEM, value }],
    ...more,
  }),
  result(`of-${id}`, id),
];

/** Returns a function that runs one round and returns its report. */
async function syncing(t, kind, resources, as) {
  const name = `${kind}-${++count}`;
  const file = net.file(`${name}.ndjson`, ndjson(resources));
  utimesSync(`${net.root}/${file}`, 1, 1);
  const source = kind === "file" ? file : (await ehr(t, resources)).url;
  const sync = (...more) =>
    net.text("sync", source, "--name", name, "--once", "--record-number-system", SYSTEM, "--as", as, ...more);
  return Object.assign(sync, { journal: name });
}

for (const kind of ["server", "file"])
  test(`sync from a ${kind} copies a chart only if the confirmed date of birth and name match`, async (t) => {
    const [her, own, mistyped, undated] = [await newPatient(), newDetails(), newDetails(), newDetails()];
    const resources = [
      ...registered("1", own.recordNumber),
      ...registered("2", mistyped.recordNumber, { birthDate: "1990-01-02" }),
      ...registered("3", undated.recordNumber, { birthDate: "1961" }),
    ];
    const sync = await syncing(t, kind, resources, (await newUser("practitioner")).name);
    const refuses = async (reason) => {
      const report = await sync();
      assert.match(report, reason);
      assert.doesNotMatch(report + readFileSync(`${stored}/record-numbers.json`), /1961-07|1990-01/);
      assert.deepEqual(await resultsOf(her), []);
    };
    await connectHospital(her, doctor.person.org);
    await confirmAtDesk(registrar, her.id, own);
    await refuses(/confirmed before this user first synchronised/);
    await confirmAtDesk(registrar, her.id, { ...own, birthDate: "1961-07-24" });
    await refuses(/another date of birth/);
    await confirmAtDesk(registrar, her.id, { ...own, name: "Vera Testmüller" });
    await refuses(/another name/);
    await confirmAtDesk(registrar, her.id, own);
    await sync();
    assert.deepEqual(await resultsOf(her), ["of-1"]);
    await request(registrar, "undo", { patient: her.id });
    await (await openInvitation(her, (await invite(registrar, mistyped)).secret, BORN)).accept();
    await refuses(/another date of birth/);
    await request(registrar, "undo", { patient: her.id });
    await confirmAtDesk(registrar, her.id, undated);
    await refuses(/no full date of birth/);
    await sync("--patients", net.file("list.csv", `${her.id},Patient/3`));
    assert.deepEqual(await resultsOf(her), ["of-3"]);
  });

for (const kind of ["server", "file"])
  test(`sync from a ${kind} follows a confirmation, its correction and its undo`, async (t) => {
    const [her, wrong, right] = [await newPatient(), newDetails(), newDetails()];
    const resources = [
      ...registered("1", wrong.recordNumber),
      ...registered("2", right.recordNumber),
      ...registered("3", "", { identifier: [{ system: "urn:other", value: right.recordNumber }] }),
    ];
    const sync = await syncing(t, kind, resources, "doctor-a");
    const synced = (...more) => sync(...more).then(() => resultsOf(her));
    await sync();
    await confirmAtDesk(doctor, her.id, wrong);
    assert.deepEqual(await synced(), []);
    await connectHospital(her, doctor.person.org);
    assert.deepEqual(await synced("--patients", net.file("list.csv", `${randomId()},Patient/1`)), []);
    assert.deepEqual(await synced(), ["of-1"]);
    assert.deepEqual(await confirmedNames(her), [wrong.name, "Sample 1"]);
    await request(doctor, "undo", { patient: her.id });
    assert.deepEqual(await confirmedNames(her), []);
    await confirmAtDesk(doctor, her.id, right);
    assert.deepEqual(await synced(), ["of-2"]);
    renameSync(`${stored}/record-numbers.json`, `${stored}/lost`);
    assert.deepEqual(await synced(), ["of-2"]);
    renameSync(`${stored}/lost`, `${stored}/record-numbers.json`);
    await request(doctor, "undo", { patient: her.id });
    assert.deepEqual(await synced(), []);
  });

/** The record that holds a result. */
async function recordWith({ person }, result) {
  for (const record of await all(person.contracts.records.listMine))
    if (textOf((await person.records.open(record.id, "PATRQT")).content).includes(`"${result}"`)) return record;
}

test("an undo also removes a stranger's chart that the patient has hidden, or no longer lets sync write", async (t) => {
  const [her, first, second] = [await newPatient(), newDetails(), newDetails()];
  const resources = [...registered("1", first.recordNumber), ...registered("2", second.recordNumber)];
  const sync = await syncing(t, "file", resources, "doctor-a");
  const synced = () => sync().then(() => resultsOf(her));
  await connectHospital(her, doctor.person.org);
  await confirmAtDesk(doctor, her.id, first);
  await sync();
  await her.person.records.hide(await recordWith(her, "of-1"));
  await request(doctor, "undo", { patient: her.id });
  await confirmAtDesk(doctor, her.id, second);
  assert.deepEqual(await synced(), ["of-2"]);
  await her.person.contracts.records.revokeWrite(doctor.person.org);
  assert.deepEqual(await synced(), ["of-2"]);
  await request(doctor, "undo", { patient: her.id });
  assert.deepEqual(await synced(), []);
  await connectHospital(her, doctor.person.org);
  await confirmAtDesk(doctor, her.id, second);
  assert.deepEqual(await synced(), ["of-2"]);
});

test("a hidden visit is not copied again after a revocation, an undo and the same confirmation", async (t) => {
  const [her, details] = [await newPatient(), newDetails()];
  const visit = [VISIT, result("private", "1", { encounter: { reference: "Encounter/e" } })];
  const sync = await syncing(t, "file", [...registered("1", details.recordNumber), ...visit], "doctor-a");
  const connect = async () => {
    await connectHospital(her, doctor.person.org);
    await confirmAtDesk(doctor, her.id, details);
    await sync();
  };
  await connect();
  await her.person.records.hide(await recordWith(her, "private"));
  await her.person.contracts.records.revokeWrite(doctor.person.org);
  await request(doctor, "undo", { patient: her.id });
  await sync();
  await connect();
  assert.deepEqual(await resultsOf(her), ["of-1"]);
});

test("a hidden visit stays hidden when its record number moves to a linked account", async (t) => {
  const [old, kept, officer] = [await newUser("patient"), await newPatient(), await newUser("auditor")];
  const details = newDetails();
  const resources = [
    ...registered("1", details.recordNumber),
    VISIT,
    result("private", "1", { encounter: { reference: "Encounter/e" } }),
  ];
  const sync = await syncing(t, "server", resources, "doctor-a");
  for (const account of [old, kept]) await connectHospital(account, doctor.person.org);
  await confirmAtDesk(doctor, old.id, details);
  await sync();
  const visit = await recordWith(old, "private");
  await old.person.records.hide(visit);
  for (const as of ["registrar-a", "registrar-b"]) await net.run("office", "appoint", officer.name, "--as", as);
  const link = ["office", "link", old.name, "--to", kept.name, "--evidence", net.file("proof.txt", "photo ID"), "--as"];
  await assert.rejects(net.run(...link, officer.name));
  await net.run(...link, "registrar-b");
  await net.run("record", "list", "--as", kept.name);
  await request(doctor, "undo", { patient: old.id });
  await confirmAtDesk(doctor, kept.id, details);
  await sync();
  assert.deepEqual((await resultsOf(kept)).sort(), ["of-1", "private"]);
  const { id, hidden } = await recordWith(kept, "private");
  assert.deepEqual([id, hidden], [visit.id, true]);
  rmSync(`${net.dir}/sync/${sync.journal}`, { recursive: true });
  await sync();
  assert.deepEqual((await resultsOf(kept)).sort(), ["of-1", "private"]);
  await assert.rejects(net.run("office", "reopen", old.name, "--as", officer.name));
  await net.run("office", "reopen", old.name, "--as", "registrar-b");
  await sync("--all");
  assert.notEqual((await recordWith(kept, "private")).id, visit.id);
});

test("a permit to a hospital shows confirmations neither to its patients nor to a blocked clinician", async () => {
  const [made, fellow, until] = [
    await newUser("patient"),
    await newUser("patient"),
    Math.floor(Date.now() / 1000) + 3600,
  ];
  await confirmAtDesk(doctor, made.id, newDetails());
  await made.person.consent.give({
    grantee: { org: doctor.person.org },
    verbs: ["read"],
    purposes: ["TREAT", "PATRQT"],
    until,
  });
  const seenBy = async ({ person }) => (await confirmationsOf(person, [made.id])).length;
  assert.deepEqual([await seenBy(doctor), await seenBy(fellow)], [1, 0]);
  await made.person.consent.endAccess(doctor.id);
  assert.equal(await seenBy(doctor), 0);
});
