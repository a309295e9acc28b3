// Custody as this SDK sees it: its writes reach the records office, and a new guardian needs no client of the ward's.

import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { after, test } from "node:test";
import { isOffice } from "../src/custody.js";
import { all, textOf, utf8 } from "../src/index.js";
import { fromFolder } from "../src/node/index.js";
import { network } from "./network.js";

const net = await network("alice", "doctor-a");
after(net.down);
const run = (line) => net.run(...line.split(" "));
const [alice, doctor] = await Promise.all(["alice", "doctor-a"].map((it) => fromFolder(net.dir, it)));
const evidence = `${net.dir}/order.txt`;
writeFileSync(evidence, "an order");
const earlier = await doctor.records.add(utf8("earlier"), { patient: alice.id });

test("a new guardian opens an earlier record, and fetching its key is not logged as reading", async () => {
  await run("identity register wife --organisation HospitalB --role patient");
  await run(`guardian propose alice --by wife --basis court --evidence ${evidence} --days 9 --as registrar-a`);
  await run("guardian approve alice --by wife --as registrar-b");
  const wife = await fromFolder(net.dir, "wife");
  await wife.contracts.identity.acceptGuardian(alice.id);
  for (const _ of [1, 2]) assert.deepEqual(await wife.records.reclaimKeys(alice.id), []);
  assert.equal(textOf((await wife.records.open(earlier.id, "PATRQT")).content), "earlier");
  const opens = (await all(alice.contracts.audit.listMine)).filter((it) => it.act === "open" && it.actor === wife.id);
  assert.deepEqual(
    opens.map((it) => it.purpose ?? null),
    [null, "PATRQT"],
  );
});

test("earlier and later records gain custody, and keep it when the patient hides them", async () => {
  for (const name of ["one", "two"]) {
    await run(`identity register ${name} --organisation HospitalA --role auditor`);
    for (const by of ["a", "b"]) await run(`office appoint ${name} --as registrar-${by}`);
  }
  await run("office key --as one");
  const own = await alice.records.add(utf8("diary"));
  await alice.records.mine();
  const later = await doctor.records.add(utf8("later"), { patient: alice.id });
  const offices = async ({ id }) =>
    (await alice.contracts.consent.recipientsOf(id)).filter((it) => isOffice(it.subject));
  assert.deepEqual([(await offices(own)).length, (await offices(later)).length], [0, 1]);
  for (const record of [earlier, later]) await alice.records.hide(record);

  const disclose = `office disclose alice --ground court-order --evidence ${evidence} --out ${net.dir}/out --as`;
  await assert.rejects(run(`${disclose} one`), /CR-CC-056/);
  await run(`${disclose} two`);
  for (const [text, { id }] of Object.entries({ earlier, later }))
    assert.equal(readFileSync(`${net.dir}/out/${id}-v1.txt`, "utf8"), text);
});

test("a permit says whether it has lifted a block", async () => {
  const terms = {
    grantee: { subject: doctor.id },
    verbs: ["read"],
    purposes: ["TREAT"],
    until: Math.floor(Date.now() / 1000) + 3600,
  };
  assert.equal((await alice.consent.give(terms)).liftedBlock, false);
  await alice.consent.endAccess(doctor.id);
  assert.equal((await alice.consent.give(terms)).liftedBlock, true);
});
