// Synchronisation, the FHIR API and federated queries on seven hospitals. A, B and C hold A's home channel, and D, E and F hold D's.

import assert from "node:assert/strict";
import { existsSync, writeFileSync } from "node:fs";
import { api } from "../test/api.js";
import { patient, result } from "../test/ehr.js";
import { countAcrossChannels, registerCohort } from "./homes/question.js";
import { eventually, hideRegistrars, register, run, stop, writeExport } from "./homes/steps.js";
import { atTheEnd, check, net, WORK } from "./stage.js";

/** @typedef {import("./homes/steps.js").Patient} Patient */
/** @typedef {Awaited<ReturnType<typeof api>>} Api */

const SYNC = ["sync", `${WORK}/ehr`, "--name", "ehr", "--as", "doctor-A", "--patients", `${WORK}/patients.csv`];
/** @type {Patient[]} */
const people = [];
/** Each patient's one result has this value in the EHR. */
let value = 0;

/** @param {Patient} person */
const hasCopy = (person) => existsSync(`${net.dir}/sync/ehr/${person.id}.copy`);

function changeEhr() {
  value += 1;
  const charts = people.flatMap(({ name }) => [patient(name), result(name, name, { valueInteger: value })]);
  writeExport("ehr", charts);
}

/**
 * Asserts that a search over all patients finds the current result of exactly these people, once.
 * @param {Api} fhir
 * @param {Patient[]} expected
 */
async function assertCurrent(fhir, expected = people) {
  const found = (await fhir.found("Observation")).map((it) => `${it.subject.reference} ${it.valueInteger}`);
  assert.deepEqual(found.sort(), expected.map((it) => `Patient/${it.id} ${value}`).sort());
}

/**
 * Adds a patient for whom A writes, and whom the doctor of G reads.
 * @param {string} name
 * @param {string} hospital
 * @returns {Promise<Patient & { writeGrant: string }>}
 */
async function admit(name, hospital) {
  const person = await register(name, hospital);
  await run(`consent grant --to doctor-G --as ${name}`);
  people.push(person);
  writeFileSync(`${WORK}/patients.csv`, people.map((it) => `${it.id},Patient/${it.name}\n`).join(""));
  changeEhr();
  return { ...person, writeGrant: (await run(`consent allow-writing A --as ${name}`)).grant.id };
}

/**
 * Asserts that a patient is on the home channel of `hospital`.
 * @param {{ id: string }} person
 * @param {string} hospital
 */
async function assertHome(person, hospital) {
  const { channel } = (await run("home list")).homes.find((it) => it.hospital === hospital);
  const answer = await net.text("tx", "evaluate", "health", "homes:ChannelOf", person.id, "--as", "doctor-G");
  assert.ok(answer.includes(channel), `a patient is not on the home channel of ${hospital}`);
}

/**
 * Moves a patient while the EHR keeps changing.
 * @param {Api} fhir
 * @param {Patient} person
 * @param {string} hospital
 */
async function moveWhileSyncing(fhir, person, hospital) {
  const recordIds = async () => (await run(`record list --as ${person.name}`)).records.map((it) => it.id).sort();
  const [before, changing] = [await recordIds(), setInterval(changeEhr, 4000)];
  await run(`home move ${person.name} --to ${hospital}`).finally(() => clearInterval(changing));
  await assertHome(person, hospital);
  changeEhr();
  await eventually(() => assertCurrent(fhir));
  assert.deepEqual(await recordIds(), before);
}

/**
 * Asserts that no answer passes over the patient whose home channel is down.
 * @param {Api} fhir
 * @param {Patient} absent
 */
async function assertIncomplete(fhir, absent) {
  const warning = /patients of DMSP are left out/;
  const [{ issue }] = await fhir.found("Observation", {}, "outcome");
  assert.equal(issue[0].code, "incomplete");
  assert.match(issue[0].diagnostics, warning);
  assert.match(JSON.stringify((await fhir.exported("Patient/$export")).error), warning);
  const body = new URLSearchParams({ token: fhir.token });
  assert.match(await (await fetch(new URL("/choose", fhir.url), { method: "POST", body })).text(), warning);
  for (const path of [`Patient/${absent.id}`, `Patient/${absent.id}/$everything`, `Condition?patient=${absent.id}`])
    assert.equal((await fhir.call(path)).status, 503, path);
  const conditional = { body: patient("new"), headers: { "if-none-exist": "family=Nobody" } };
  assert.equal((await fhir.call("Patient", conditional)).status, 412);
}

/**
 * Stops all holders of D's home channel, first under the running synchronisation and then for a single round.
 * @param {Api} fhir
 * @param {{ kill(): Promise<unknown> }} sync
 * @param {Patient} absent
 */
async function outage(fhir, sync, absent) {
  const others = people.filter((it) => it.id !== absent.id);
  const { manifest } = await fhir.exported("Patient/$export");
  stop("d", "e", "f");
  changeEhr();
  await eventually(() => assertCurrent(fhir, others));
  await assertIncomplete(fhir, absent);
  assert.equal((await fhir.call(manifest.output[0].url)).status, 409);
  await sync.kill();
  changeEhr();
  const { stdout, stderr } = await net.run(...SYNC, "--once").catch((error) => error);
  assert.match(stderr, /CR-GW-001/);
  const { round } = JSON.parse(stdout);
  assert.match(round.incomplete, /DMSP/);
  assert.deepEqual([round.records, round.notAllowing, hasCopy(absent)], [others.length, [], true]);
}

/** A new patient and a result, written through the FHIR API of a hospital that has a home channel. */
async function writeThroughApi() {
  const fhir = await api(net, "doctor-D", "--admit");
  atTheEnd(fhir.kill);
  const admitted = await fhir.call("Patient", { body: patient("new") });
  assert.equal(admitted.status, 201, admitted.text);
  await assertHome(admitted.json, "D");
  const { json } = await fhir.call("Observation", { body: result("new", admitted.json.id) });
  await fhir.call(`Observation/${json.id}`, { method: "PUT", body: { ...json, status: "corrected" } });
  assert.equal((await fhir.call(`Observation/${json.id}`)).json.status, "corrected");
}

function startSync() {
  const sync = net.start(...SYNC);
  atTheEnd(sync.kill);
  return sync;
}

await check(async () => {
  // D, E and F will be down together, so at most one of them may hold key shares of the patient on the main channel.
  const showRegistrars = hideRegistrars("E", "F");
  for (const it of "ADG") await run(`identity register doctor-${it}`);
  const [old, earlyCohort] = [await admit("old", "A"), await registerCohort("early")];
  // Both services start before the first home channel exists.
  const [sync, fhir] = [startSync(), await api(net, "doctor-G", "--app", "http://127.0.0.1/launch")];
  atTheEnd(fhir.kill);
  await eventually(() => assertCurrent(fhir));

  assert.doesNotMatch(await net.text("tx", "evaluate", "health", "identity:Orgs", "--as", "doctor-A"), /[EF]MSP/);
  showRegistrars();
  await run("identity register doctor-D");
  await run("home create A --witness B,C");
  await run("home create D --witness E,F");
  const [ann, dan] = [await admit("ann", "A"), await admit("dan", "D")];
  await assertHome(ann, "A");
  await assertHome(dan, "D");
  await eventually(() => assertCurrent(fhir));
  await writeThroughApi();

  await outage(fhir, sync, dan);
  startSync();
  await run("network up --detach");
  await eventually(() => assertCurrent(fhir));
  assert.deepEqual(await fhir.found("Observation", {}, "outcome"), []);

  await moveWhileSyncing(fhir, old, "A");
  await run("home approve-move ann --to D --as registrar-A");
  await moveWhileSyncing(fhir, ann, "D");
  await run(`consent revoke ${ann.writeGrant} --as ann`);
  await eventually(() => assert.deepEqual([old, ann, dan].map(hasCopy), [true, false, true]));

  const count = await countAcrossChannels(earlyCohort, await registerCohort("late"));
  return `${people.length} charts current after ${value} changes, an outage and 2 moves; exact count of ${count} across channels`;
});
