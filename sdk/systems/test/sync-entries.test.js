// `carecord sync` gives entries records of their own, and what a patient has hidden stays hidden (decision 114).

import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { after, before, test } from "node:test";
import { all, textOf } from "../../javascript/src/index.js";
import { fromFolder } from "../../javascript/src/node/index.js";
import { commands, network } from "../../javascript/test/network.js";
import { concept, condition, drug, order } from "./ehr.js";
import { sceneOn } from "./scene.js";

const AT_VISIT = { encounter: { reference: "Encounter/e" } };
const EARLIER_PROGRAM = process.env.CARECORD_BASELINE_BIN;
const UPGRADE = { skip: !EARLIER_PROGRAM && "CARECORD_BASELINE_BIN names no earlier release" };
let net;

before(async () => {
  net = await network("doctor-a", "doctor-b");
});
after(() => net.down());

/** A visit with two diagnoses and a drug, and two diagnoses outside visits. doctor-b may read. */
async function scene(t) {
  const scene = await sceneOn(net, t);
  scene.server.resources.push(
    condition("depression", AT_VISIT),
    condition("fibrillation", AT_VISIT),
    order("order", "warfarin", AT_VISIT),
    drug("warfarin"),
    condition("gout"),
    condition("hepatitis"),
  );
  await net.run("consent", "grant", "--to", "doctor-b", "--as", scene.name);
  const doctor = await fromFolder(net.dir, "doctor-b");
  return {
    ...scene,
    titled: async (title) => (await scene.person.records.mine()).find((record) => record.card.title === title),
    loseJournal: () => rmSync(`${net.dir}/sync/${scene.name}`, { recursive: true }),
    syncAsEarlier: () => commands(net.dir, net.root, EARLIER_PROGRAM).run(...scene.line(), "--once"),
    /** The ids of the diagnoses and orders that the doctor can open, each as often as it is stored. */
    async seen() {
      const ids = [];
      const records = await doctor.records.ofPatients([scene.person.id], "TREAT");
      for await (const { content } of doctor.records.openMany(records, "TREAT"))
        for (const { resource } of JSON.parse(textOf(content)).entry ?? [])
          if (/^(Condition|MedicationRequest)$/.test(resource.resourceType)) ids.push(resource.id);
      return ids.sort().join(" ");
    },
  };
}

test("a hidden entry stays hidden through a change, a new id and a lost journal, while the others follow the source", async (t) => {
  const { person, server, sync, titled, seen, loseJournal, chart } = await scene(t);
  await sync();
  for (const title of ["depression", "hepatitis"]) await person.records.hide(await titled(title));
  assert.equal(await seen(), "fibrillation gout order");

  const stored = (id) => server.resources.find((resource) => resource.id === id);
  stored("depression").clinicalStatus = concept("resolved");
  stored("order").status = "stopped";
  server.resources.push(condition("asthma"), condition("anaemia", AT_VISIT));
  await sync();
  assert.equal(await seen(), "anaemia asthma fibrillation gout order");
  assert.equal((await chart()).find(({ id }) => id === "order").status, "stopped");

  loseJournal();
  await sync();
  assert.equal(await seen(), "anaemia asthma fibrillation gout order");

  stored("hepatitis").id = "renumbered";
  await sync();
  assert.equal(await seen(), "anaemia asthma fibrillation gout order");

  await person.records.unhide(await titled("depression"));
  await sync();
  assert.deepEqual((await chart()).find(({ id }) => id === "depression").clinicalStatus, concept("resolved"));
});

test("a hidden visit covers its entries and later ones, except one that the patient shows again", async (t) => {
  const { person, server, sync, titled, seen } = await scene(t);
  await sync();
  await person.records.hide(await titled("Encounter"));
  assert.equal(await seen(), "gout hepatitis");
  await person.records.unhide(await titled("warfarin"));
  server.resources.push(condition("later", AT_VISIT));
  await sync();
  assert.equal(await seen(), "gout hepatitis order");
});

for (const hasJournal of [true, false])
  test(
    `an earlier release's open records are divided and its hidden ones stay hidden; journal: ${hasJournal}`,
    UPGRADE,
    async (t) => {
      const { person, sync, syncAsEarlier, records, titled, seen, names, loseJournal } = await scene(t);
      await syncAsEarlier();
      const whole = await names();
      await person.records.hide((await records()).find(({ text }) => text.includes("hepatitis")));
      if (!hasJournal) loseJournal();
      await sync();
      assert.deepEqual([await names(), await seen()], [whole, "depression fibrillation order"]);
      await person.records.hide(await titled("depression"));
      assert.equal(await seen(), "fibrillation order");
      await person.records.hide(await titled("Encounter"));
      assert.equal(await seen(), "");
    },
  );

test("an earlier release's records are not divided while the patient screens", UPGRADE, async (t) => {
  const { person, sync, syncAsEarlier, seen, titled } = await scene(t);
  await syncAsEarlier();
  const versions = (await person.records.mine()).map(({ id, version }) => ({ id, version }));
  await person.contracts.records.releaseScreened(versions);
  await person.contracts.records.startScreening();
  assert.equal((await sync()).records, 0);
  assert.equal(await seen(), "depression fibrillation gout hepatitis order");
  await person.contracts.records.stopScreening();
  await sync();
  assert.ok(await titled("depression"));
});

test("an earlier release's record is not divided if a rule keeps a reader out of it", UPGRADE, async (t) => {
  const { person, sync, syncAsEarlier, seen, titled } = await scene(t);
  await syncAsEarlier();
  const doctor = await fromFolder(net.dir, "doctor-b");
  await person.consent.give({
    effect: "deny",
    grantee: { subject: doctor.id },
    verbs: ["read"],
    purposes: ["TREAT"],
    until: Math.floor(Date.now() / 1000) + 86_400,
    scope: { records: [(await titled("Encounter")).id] },
  });
  assert.equal(await seen(), "gout hepatitis");
  await sync();
  assert.equal(await seen(), "gout hepatitis");
  assert.ok(await titled("gout"));
});

test(
  "an earlier release's record is not divided if it is denied to somebody who gets a permit later",
  UPGRADE,
  async (t) => {
    const { name, person, sync, syncAsEarlier, seen, titled } = await scene(t);
    await syncAsEarlier();
    const doctor = await fromFolder(net.dir, "doctor-b");
    for (const grant of await all(person.contracts.consent.listMine))
      if (grant.grantee.subject === doctor.id) await person.contracts.consent.revoke(grant.id);
    await person.consent.give({
      effect: "deny",
      grantee: { subject: doctor.id },
      verbs: ["read"],
      purposes: ["TREAT"],
      until: Math.floor(Date.now() / 1000) + 86_400,
      scope: { records: [(await titled("Encounter")).id] },
    });
    await sync();
    await net.run("consent", "grant", "--to", "doctor-b", "--as", name);
    assert.equal(await seen(), "gout hepatitis");
  },
);
