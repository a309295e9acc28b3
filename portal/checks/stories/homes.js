// Hospital A gets a home channel while clients run. The doctor is a visitor: Hospital B does not hold it.

import assert from "node:assert/strict";
import { accessToShare } from "../../../sdk/javascript/src/health/keepers.js";
import { all, connect, Portal, textOf, utf8 } from "../../../sdk/javascript/src/index.js";
import { behind, editing, peerOf } from "../../test/relay.js";
import { newUser, share, store, userOf } from "../people.js";
import { numberOf, signUp } from "./sign-up.js";

const [HOSPITAL, WITNESSES] = ["HospitalAMSP", ["InsurerMSP", "ResearchMSP"]];
const STORIES = [paging, discreet, direct, forging, copied, cutOff, moving, failover, outage];

export async function homes(stage) {
  const [early, doctor] = [await newUser(stage, "early"), await userOf(stage, "doctor-b")];
  const other = await newUser(stage, "other");
  for (const it of [early, other]) await share(it, doctor);
  const old = await store(doctor, early, utf8("From before"), { title: "Old letter" });
  const patient = await stage.visitor();
  await stage.net.run("home", "create", "HospitalA", "--witness", "Insurer,Research");
  await signUp(patient, "+447700900141", { name: "Trial Patient" });
  const [id, [{ channel }]] = [await numberOf(patient), await doctor.contracts.homes.list()];
  assert.equal(await doctor.contracts.homes.channelOf(id), channel);
  await giveAccess(patient);
  const record = await store(doctor, { id }, utf8("A result"), { title: "New letter" });
  const clinician = await stage.visitor("doctor-b");
  for (const story of STORIES)
    await story({ stage, early, other, old, doctor, clinician, patient, id, record, channel });
  return STORIES.length;
}

async function giveAccess(patient) {
  await patient.click("Sharing");
  await patient.fill({ search: "doctor-b", who: { label: "doctor-b (HospitalB)" } });
  await patient.click("Give access");
  await patient.sees("doctor-b has access until");
}

async function paging({ doctor, old, record }) {
  const listed = await all((after) => doctor.contracts.records.listForMe("TREAT", after, 1));
  const titles = (await doctor.records.withCards(listed, "TREAT")).map((it) => it.card.title);
  assert.deepEqual(titles.sort(), ["New letter", "Old letter", "Trial Patient"]);
  const opened = [];
  for await (const it of doctor.records.openMany([old, record], "TREAT")) opened.push(it);
  assert.deepEqual(
    opened.map((it) => textOf(it.content)),
    ["From before", "A result"],
  );
}

/** An id reaches no channel that lacks it. */
async function discreet({ doctor: { id, keys, gateway }, early, old, record, channel }) {
  const sent = [];
  const call = (org, method, messages, headers) => {
    sent.push(Buffer.concat(messages));
    return gateway.transport.call(org, method, messages, headers);
  };
  const [doctor, unknown] = [
    await connect({ ...gateway.transport, call }, { id, keys, identity: gateway.identity }),
    "e7".repeat(16),
  ];
  for (const it of [old, record]) await doctor.records.open(it.id, "TREAT");
  await assert.rejects(doctor.records.open(unknown, "TREAT"), { class: "PERMISSION_DENIED" });
  const wentHome = (wanted) => [...new Set(sent.filter((it) => it.includes(wanted)).map((it) => it.includes(channel)))];
  assert.deepEqual([old.id, unknown, record.id].map(wentHome), [[false], [false], [true]]);
  assert.ok(!wentHome(early.id).includes(true));
}

/** A visitor's access is endorsed without the visitor's gateway, unless a holder is unresponsive. */
async function direct({ doctor: { id, keys, gateway }, record }) {
  for (const unresponsive of [gateway.org, WITNESSES[0]]) {
    const call = (org, method, messages, headers) => {
      const isAccess = method.endsWith("/Endorse") && Buffer.concat(messages).includes("records:Open");
      const isLost = isAccess && org === unresponsive;
      return isLost ? new Promise(() => {}) : gateway.transport.call(org, method, messages, headers);
    };
    const doctor = await connect({ ...gateway.transport, call }, { id, keys, identity: gateway.identity });
    assert.equal(textOf((await doctor.records.open(record.id, "TREAT")).content), "A result");
  }
}

/** A dishonest portal has the keys of some peers. */
async function forging({ stage, doctor, id }) {
  const { transport } = await Portal.at(stage.net.url);
  const readers = async (name, answer, orgs) => {
    const change = editing(
      () => utf8(JSON.stringify(answer)),
      (org) => (orgs.includes(org) ? peerOf(stage.net.dir, org) : undefined),
    );
    return (await behind(doctor, transport, name, change)).agreed.consent.recipients(id, []);
  };
  const [forged, [home]] = [{ code: "CR-VLT-001", class: "DATA_LOSS" }, await doctor.contracts.homes.list()];
  assert.deepEqual(await readers("consent:Recipients", [], [HOSPITAL, WITNESSES[0]]), []);
  for (const orgs of [
    [...WITNESSES, doctor.org],
    [HOSPITAL, doctor.org],
  ])
    await assert.rejects(readers("consent:Recipients", [], orgs), forged);
  const swapped = { ...home, hospital: WITNESSES[0], witnesses: [WITNESSES[1], HOSPITAL] };
  await assert.rejects(readers("homes:List", [swapped], [...WITNESSES, doctor.org]), forged);
  await assert.rejects(readers("homes:ChannelOf", transport.channel, WITNESSES), forged);
}

/** A doctor passes a key on only if no other channel has the record's id. */
async function copied({ doctor, other, id }) {
  const twin = await doctor.records.add(utf8("At home"), { patient: id });
  const unlock = () => doctor.forPatient(id, (it) => accessToShare(it, twin.id, "TREAT"));
  await unlock();
  await doctor.records.add(utf8("On the main channel"), { patient: other.id, id: twin.id });
  await assert.rejects(unlock(), { class: "DATA_LOSS" });
}

/** The browser's calls to the home channel are lost. */
async function cutOff({ stage, clinician, channel, early, id }) {
  const german = await stage.visitor("doctor-b", { locale: "de-DE" });
  for (const [visitor, name, text] of [
    [german, "home-missing-de", "Die Patientenakten bei HospitalA sind zurzeit nicht erreichbar."],
    [clinician, "home-missing", "The patient records at HospitalA cannot be reached right now."],
  ]) {
    await visitor.page.route(/\/relay\//, (it) =>
      it.request().postDataBuffer().includes(channel) ? it.abort() : it.continue(),
    );
    await visitor.go("#/");
    await visitor.sees(text);
    await visitor.page.locator(`a[href*="${early.id}"]`).first().waitFor();
    await visitor.shot(name);
  }
  await german.page.context().close();
  await clinician.go(`#/emergency/${id}`);
  await clinician.sees("This page could not be loaded", "at HospitalA cannot be reached");
  await clinician.page.unrouteAll();
  await clinician.go("#/");
  await clinician.sees("Trial Patient");
  await clinician.misses("cannot be reached");
}

/** Both clients have just used the main channel for this patient. */
async function moving({ stage, early, doctor, old, channel }) {
  await doctor.records.open(old.id, "TREAT");
  const [grant] = await all(early.contracts.consent.listMine);
  await stage.net.run("home", "move", "early", "--to", "HospitalA");
  assert.equal(await doctor.contracts.homes.channelOf(early.id), channel);
  assert.equal(textOf((await doctor.records.open(old.id, "TREAT")).content), "From before");
  assert.equal((await early.records.mine())[0].card.title, "Old letter");
  assert.equal((await share(early, doctor)).id, grant.id, "the same consent stays one grant");
  await early.consent.revoke(grant);
  await assert.rejects(doctor.records.open(old.id, "TREAT"), { class: "PERMISSION_DENIED" });
}

async function failover({ stage, doctor, clinician, patient, id, record }) {
  // This patient keeps a certificate of Hospital B, whose peer stays up.
  const moved = await newUser(stage, "moved", "patient", "HospitalB");
  const grant = await share(moved, doctor);
  await stage.net.run("home", "approve-move", "moved", "--to", "HospitalA", "--as", "registrar-b");
  await stage.net.run("home", "move", "moved", "--to", "HospitalA");
  for (const node of ["insurer", "research", "hospital-a"]) {
    await stage.net.run("network", "down", "--node", node);
    assert.equal(await moved.isHomeDown(), node === "hospital-a");
    await clinician.go(`#/patient/${id}/documents`);
    await clinician.click("New letter");
    await clinician.sees("A result");
    await patient.go("#/sharing");
    await patient.click(node === "hospital-a" ? "Revoke" : "Revoke access", "doctor-b");
    await assert.rejects(doctor.records.open(record.id, "TREAT"), { class: "PERMISSION_DENIED" });
    if (node === "hospital-a") return moved.consent.revokeWithoutHome(grant.id);
    await stage.net.run("network", "up", "--detach");
    await patient.click("Unblock");
    await giveAccess(patient);
  }
}

/** All holders are down. */
async function outage({ stage, doctor }) {
  for (const node of ["insurer", "research"]) await stage.net.run("network", "down", "--node", node);
  await assert.rejects(doctor.records.forMe("TREAT"), (error) => error.missingHomes[0].hospital === HOSPITAL);
}
