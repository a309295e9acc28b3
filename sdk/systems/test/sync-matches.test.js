// A wrong match is withdrawn with all its versions, and a legal hold keeps nothing new out.

import assert from "node:assert/strict";
import { globSync, rmSync } from "node:fs";
import { after, before, test } from "node:test";
import { network } from "../../javascript/test/network.js";
import { patient, result } from "./ehr.js";
import { ALL, fails, sceneOn } from "./scene.js";

let net;

before(async () => {
  net = await network("doctor-a");
  net.file("order.txt", "an order");
  await net.run("identity", "register", "officer", "--organisation", "HospitalA", "--role", "auditor");
  for (const registrar of ["registrar-a", "registrar-b"])
    await net.run("office", "appoint", "officer", "--as", registrar);
});
after(() => net.down());

const hold = (name) => net.run("office", "hold", name, "--evidence", "order.txt", "--as", "registrar-a");
/** The notice about missing data holds nothing of the chart, and stays as an empty record when it is over. */
const isNotice = ({ text, card }) => text.includes("OperationOutcome") || card.title === "Synchronisation is complete";
const chartRecords = async (records) => (await records()).filter((record) => !isNotice(record));

async function link(duplicate, kept) {
  const command = ["office", "link", duplicate.name, "--to", kept.name, "--evidence", "order.txt", "--as"];
  await fails(net.run(...command, "officer"), /CR-CC-056/);
  await net.run(...command, "registrar-b");
}

/** Two patients of one EHR with an account each. `merge` retires the second, who has the results y and z. */
async function twoAccounts(t) {
  const survivor = await sceneOn(net, t);
  const retired = await sceneOn(net, t);
  const second = patient("2", retired.person);
  const other = (id, text) => result(id, "2", { code: { text } });
  survivor.server.resources.push(second, other("y", "Sodium"), other("z", "Hepatitis C"));
  await survivor.sync();
  const merge = () => {
    second.link = [{ type: "replaced-by", other: { reference: "Patient/1" } }];
    survivor.server.resources[0].link = [{ type: "replaces", other: { reference: "Patient/2" } }];
  };
  const hepatitis = (await retired.records()).find(({ text }) => text.includes("Hepatitis C"));
  return { survivor, retired, merge, hepatitis };
}
const MERGED = [...ALL, "Observation/y", "Observation/z", "Patient/2"].sort();

test("a wrong match is withdrawn, and the right chart follows in new records that a lost journal finds again", async (t) => {
  const { name, person, server, sync, names, records } = await sceneOn(net, t);
  await sync();
  const wrong = await chartRecords(records);
  delete server.resources[0].identifier;
  server.resources.push(patient("2", person), result("z", "2"));
  await sync();
  assert.deepEqual(await names(), ["Observation/z", "Patient/2"]);
  for (const { id } of wrong) await assert.rejects(person.records.open(id, "PATRQT"), { code: "CR-VLT-031" });
  const journals = globSync(`${net.dir}/**/${name}/sync.json`);
  assert.equal(journals.length, 1);
  rmSync(journals[0].replace("/sync.json", ""), { recursive: true });
  server.resources.push(result("y", "2"));
  await sync();
  assert.deepEqual(await names(), ["Observation/y", "Observation/z", "Patient/2"]);
});

test("under a hold, new results arrive, and a wrong match is emptied until a second person withdraws it", async (t) => {
  const { name, server, sync, names, records } = await sceneOn(net, t);
  await sync();
  await hold(name);
  server.resources.push(result("d", "1"));
  await sync();
  assert.deepEqual(await names(), [...ALL, "Observation/d"].sort());
  delete server.resources[0].identifier;
  await sync();
  assert.deepEqual(await names(), []);
  const { approvals } = await net.run("approval", "list", "--as", "registrar-a");
  const waiting = approvals.filter(({ isYourTurn, request }) => isYourTurn && request.kind === "withdrawal");
  assert.equal(waiting.length, (await chartRecords(records)).length);
  for (const { request } of waiting) await net.run("approval", "sign", request.id, "--as", "registrar-a");
  assert.deepEqual(await chartRecords(records), []);
});

test("a wrong match that a linked duplicate has brought along is withdrawn from the kept account", async (t) => {
  const kept = await sceneOn(net, t);
  const duplicate = await sceneOn(net, t);
  kept.server.resources.push(patient("2", duplicate.person), result("z", "2"));
  await kept.sync();
  await link(duplicate, kept);
  await kept.sync();
  assert.ok((await kept.names()).includes("Observation/z"));
  delete kept.server.resources.find(({ id }) => id === "2").identifier;
  await kept.sync();
  assert.deepEqual(await kept.names(), ALL);
});

test("a lost journal finds the right chart again after many wrong matches", async (t) => {
  const { name, person, server, sync, names } = await sceneOn(net, t);
  for (const id of ["2", "3", "4", "5"]) {
    await sync();
    delete server.resources.findLast(({ resourceType }) => resourceType === "Patient").identifier;
    server.resources.push(patient(id, person));
  }
  server.resources.push(result("z", "5"));
  await sync();
  rmSync(globSync(`${net.dir}/**/${name}/sync.json`)[0].replace("/sync.json", ""), { recursive: true });
  server.resources.push(result("y", "5"));
  await sync();
  assert.deepEqual(await names(), ["Observation/y", "Observation/z", "Patient/5"]);
});

test("a merge of two accounts' patients gives the survivor both charts, if the other has closed nothing", async (t) => {
  const { survivor, retired, merge } = await twoAccounts(t);
  merge();
  await survivor.sync();
  assert.deepEqual([await survivor.names(), await retired.names()], [MERGED, []]);
});

test("a merge goes ahead if nobody has the retired patient's Carecord id", async (t) => {
  const { server, sync, names } = await sceneOn(net, t);
  const link = [{ type: "replaced-by", other: { reference: "Patient/1" } }];
  server.resources.push(patient("2", { id: "f".repeat(32) }, { link }), result("z", "2"));
  server.resources[0].link = [{ type: "replaces", other: { reference: "Patient/2" } }];
  await sync();
  assert.deepEqual(await names(), [...ALL, "Observation/z", "Patient/2"].sort());
});

const CIRCUMSTANCES = [
  { label: "" },
  { label: ", with a lost journal", isJournalLost: true },
  { label: ", without the right to write", isRightWithdrawn: true },
  { label: ", with neither the journal nor the right to write", isJournalLost: true, isRightWithdrawn: true },
];
for (const { label, isJournalLost, isRightWithdrawn } of CIRCUMSTANCES)
  test(`a merge shows nothing that the other account has hidden${label}`, async (t) => {
    const { survivor, retired, merge, hepatitis } = await twoAccounts(t);
    await retired.person.records.hide(hepatitis);
    if (isRightWithdrawn) await retired.withdraw();
    merge();
    const [journal] = globSync(`${net.dir}/**/${survivor.name}/sync.json`);
    if (isJournalLost) rmSync(journal.replace("/sync.json", ""), { recursive: true });
    for (const _ of ["the merge", "the next round"]) {
      const { leftOut } = await survivor.sync();
      assert.ok(leftOut.some(({ reason }) => reason.includes("link the two accounts")));
      assert.deepEqual([await survivor.names(), await survivor.missing()], [ALL, ["*"]]);
    }
    await link(retired, survivor);
    await survivor.sync();
    await net.run("record", "list", "--as", survivor.name);
    assert.deepEqual([await survivor.names(), await survivor.missing()], [MERGED, []]);
    // Only the hidden record, which the link has brought along, has the result.
    const holding = (await survivor.records()).filter(({ text }) => text.includes("Hepatitis C"));
    assert.deepEqual(
      holding.map(({ id }) => id),
      [hepatitis.id],
    );
  });
