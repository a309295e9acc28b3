// After a link, what a patient wrote in her earlier account is not shown as a carer's.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { all, Portal, randomId, utf8 } from "../../sdk/javascript/src/index.js";
import { fromFolder } from "../../sdk/javascript/src/node/index.js";
import { network } from "../../sdk/javascript/test/network.js";
import "./fake-browser.js";

const { endedByLink } = await import("../web/app/feed/linked.js");
const { healthIn } = await import("../web/app/health/load.js");
const { Session } = await import("../web/app/user.js");

const net = await network("doctor-b");
after(() => net.down());

// A clinician's session keeps what it has opened for many minutes. That timer must not keep the process alive.
const startTimer = globalThis.setTimeout;
globalThis.setTimeout = (run, ms, ...rest) => {
  const timer = startTimer(run, ms, ...rest);
  return ms > 60_000 ? timer.unref() : timer;
};

async function sessionOf(name, role) {
  const person = await fromFolder(net.dir, name);
  return new Session({ id: person.id, role, name: "" }, person, await Portal.at(net.url));
}

test("the patient and a clinician who may only read both recognise her earlier account", async () => {
  for (const name of ["earlier", "kept"])
    await net.run("identity", "register", name, "--organisation", "HospitalA", "--role", "patient");
  const earlier = await fromFolder(net.dir, "earlier");
  await earlier.records.add(utf8("My knee hurts"));
  await net.run("identity", "register", "officer", "--organisation", "HospitalA", "--role", "auditor");
  for (const registrar of ["registrar-a", "registrar-b"])
    await net.run("office", "appoint", "officer", "--as", registrar);
  net.file("order.txt", "an order");
  const link = ["office", "link", "earlier", "--to", "kept", "--evidence", "order.txt", "--as"];
  await assert.rejects(net.run(...link, "officer"));
  await net.run(...link, "registrar-b");
  await net.run("record", "list", "--as", "kept");
  await net.run("consent", "grant", "--to", "doctor-b", "--purpose", "TREAT", "--as", "kept");

  const patient = await sessionOf("kept", "patient");
  await patient.learnAuthors(await patient.person.records.mine());
  assert.equal(patient.nameOf(earlier.id), "Your earlier account");
  const doctor = await sessionOf("doctor-b", "practitioner");
  const { records } = await healthIn(doctor, patient.id, await doctor.readableOf(patient.id));
  assert.match(doctor.authorOf(records[0]), /Earlier account of the patient/);
});

test("after the link, Home says that no hospital can add results until she connects one", async () => {
  const patient = await sessionOf("kept", "patient");
  const items = async () =>
    (await endedByLink(patient, await all(patient.contracts.consent.listMine))).map(({ id }) => id);
  assert.deepEqual(await items(), ["linked hospital"]);
  await patient.contracts.records.grantWrite(randomId(), "HospitalAMSP");
  assert.deepEqual(await items(), []);
});
