// A client of the check `peer-failover`: a patient stores, grants and revokes, and she and a doctor open, until a stop file exists.
// Arguments: the kind of client, which is also the patient's name and directory, and a portal's URL. Prints one line per step.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { Gateway } from "../src/gateway.js";
import { fromFolder } from "../src/node/index.js";
import { Portal } from "../src/portal.js";
import { pause } from "../src/wire/patience.js";

/** @import { Grant } from "../src/health/model.js" */
/**
 * @typedef {object} Client
 * @property {(text: string) => Promise<string>} store
 * @property {(record: string) => Promise<Grant>} grant
 * @property {(who: string, record: string) => Promise<string>} open
 * @property {(grant: Grant) => Promise<unknown>} revoke
 */

const PAUSE_MS = 500;
const [kind, url] = process.argv.slice(2);
/** Each one's directory and name. @type {Record<string, [string, string]>} */
const people = { patient: [kind, kind], doctor: [process.env.CARECORD_DIR ?? "", "doctor"] };
const doctor = await fromFolder(...people.doctor);

/** @returns {Client} */
function byCommands() {
  /** @param {string} who @param {string[]} args */
  const as = async (who, ...args) => {
    const [dir, name] = people[who];
    return JSON.parse(
      execFileSync("carecord", [...args, "--dir", dir, "--as", name, "-qo", "json"], { encoding: "utf8" }),
    );
  };
  return {
    async store(text) {
      writeFileSync("stored.txt", text);
      return (await as("patient", "record", "add", "stored.txt")).record.id;
    },
    grant: async (record) => (await as("patient", "consent", "grant", "--to", doctor.id, "--record", record)).grant,
    async open(who, record) {
      rmSync("seen.txt", { force: true });
      await as(who, "record", "open", record, "--out", "seen.txt");
      return readFileSync("seen.txt", "utf8");
    },
    revoke: (grant) => as("patient", "consent", "revoke", grant.id),
  };
}

/** @returns {Promise<Client>} */
async function bySdk() {
  let patient = await fromFolder(...people.patient);
  if (kind === "portal")
    patient = patient.through(new Gateway((await Portal.at(url)).transport, patient.gateway.identity));
  const grantee = { subject: doctor.id };
  const until = Math.floor(Date.now() / 1000) + 86_400;
  return {
    store: async (text) => (await patient.records.add(new TextEncoder().encode(text))).id,
    grant: (record) =>
      patient.consent.give({ grantee, verbs: ["read"], purposes: ["TREAT"], until, scope: { records: [record] } }),
    async open(who, record) {
      const opened = who === "doctor" ? doctor.records.open(record, "TREAT") : patient.records.open(record, "PATRQT");
      return new TextDecoder().decode((await opened).content);
    },
    revoke: (grant) => patient.consent.revoke(grant),
  };
}

/** @template T @param {string} name @param {() => Promise<T>} work */
async function timed(name, work) {
  const step = { name, begun_ms: Date.now() };
  try {
    return await work();
  } catch (error) {
    Object.assign(step, { error: `${error}` });
    throw error;
  } finally {
    console.log(JSON.stringify({ ...step, ended_ms: Date.now() }));
  }
}

/** @param {Client} client */
async function round(client) {
  const text = randomUUID();
  const record = await timed("store", () => client.store(text));
  const grant = await timed("grant", () => client.grant(record));
  for (const who of Object.keys(people))
    await timed("open", async () => assert.equal(await client.open(who, record), text));
  await timed("revoke", () => client.revoke(grant));
}

const client = kind === "commands" ? byCommands() : await bySdk();
while (!existsSync("stop")) {
  // A failure is in the output.
  await round(client).catch(() => {});
  await pause(PAUSE_MS);
}
