// HL7 v2 and C-CDA on a real network: the listener, attachments and `record add`. The mappings are tested in sdk/hl7.

import assert from "node:assert/strict";
import { once } from "node:events";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { after, before, test } from "node:test";
import { connect } from "node:tls";
import { buildChart, chartInput } from "../../javascript/src/care/index.js";
import { network } from "../../javascript/test/network.js";
import { api } from "./api.js";
import { certificates } from "./certificates.js";
import { about, patient } from "./ehr.js";
import { fails, sceneOn } from "./scene.js";

const SUMMARY = readFileSync(new URL("../../../tests/fuzz/seeds/summary.xml", import.meta.url));
/** @type {Awaited<ReturnType<typeof network>>} */
let net;
/** @type {string[]} */
let tls;

before(async () => {
  net = await network("doctor-a");
  tls = certificates(net.root);
});
after(() => net.down());

/** @param {string} name */
const source = (name) => ["sync", "mllp://127.0.0.1:0", "--name", name, "--as", "doctor-a", "--time-zone", "UTC"];

/** @param {string} id @param {number} hour @param {string} result The value, the unit, the range, the flag and the status. */
const potassium = (id, hour, result) =>
  `MSH|^~\\&|Lab|H|||202603010${hour}00||ORU^R01|${hour}|P|2.5\rPID|||${id}^^^urn:carecord:id^MR\rOBR|1||A1|P^Panel|||202603010600\rOBX|1|NM|2823-3^Potassium^LN||${result}\r`;

/** The MSA segment of the answer. Empty if the listener closes the connection. @param {string} address @param {string} message @param {string} as */
async function send(address, message, as = "sender") {
  const file = (/** @type {string} */ name) => readFileSync(`${net.root}/${name}`);
  const identity = as ? { cert: file(`${as}.pem`), key: file(`${as}.key`) } : {};
  const socket = connect({ host: "127.0.0.1", port: Number(address.split(":")[1]), ca: file("ca.pem"), ...identity });
  socket.write(`\x0b${message}\x1c\r`);
  const [answer] = await Promise.race([once(socket, "data"), once(socket, "end")]).catch(() => []);
  socket.destroy();
  return `${answer ?? ""}`.split("\r")[1] ?? "";
}

/** A patient who lets the hospital write, and her chart as a doctor gets it. @param {import("node:test").TestContext} t */
async function scene(t) {
  const own = await sceneOn(net, t);
  await net.run("consent", "grant", "--to", "doctor-a", "--purpose", "TREAT", "--as", own.name);
  const shown = async () => {
    const server = await api(net, "doctor-a");
    return (await server.call(`Patient/${own.person.id}/$chart`).finally(server.kill)).json;
  };
  return { ...own, shown };
}

/** @param {any} chart */
function assertSummary(chart) {
  const entries = [...chart.allergies, ...chart.medications, ...chart.problems];
  const expected = ["Penicillin & its kin current", "Levothyroxine current", "Diabetes refuted"];
  assert.deepEqual(
    entries.map((entry) => `${entry.name} ${entry.phase}`),
    expected,
  );
  assert.match(JSON.stringify(chart.notes), /Levothyroxine 50 µg/);
  assert.deepEqual(chart.missing, []);
}

test("only a known sender is heard, and a correction ends the alert of a critical result", async (t) => {
  const { name, person, shown } = await scene(t);
  await fails(net.run(...source(name)), /--tls-cert/);
  const listener = net.start(...source(name), ...tls, "--every", "1");
  t.after(listener.kill);
  const { address } = await listener.next();
  const written = async () => {
    while (!(await listener.next()).round.records);
  };

  const critical = potassium(person.id, 7, "6.9|mmol/L||HH|||F");
  for (const as of ["", "stranger"]) assert.equal(await send(address, critical, as), "");
  assert.match(await send(address, "Dear colleague"), /^MSA\|AR\|\|the message does not begin with an MSH/);
  assert.equal(await send(address, critical), "MSA|AA|7");
  await written();
  assert.equal((await shown()).alerts[0].kind, "criticalResult");

  assert.equal(await send(address, potassium(person.id, 8, "4.1|mmol/L||N|||C")), "MSA|AA|8");
  await written();
  const chart = await shown();
  assert.deepEqual([chart.alerts, chart.missing], [[], []]);
  assert.match(JSON.stringify(chart.results), /"value":"4.1 mmol\/L"/);
  assert.ok(chart.notes.some((/** @type {any} */ note) => note.name.startsWith("This source is complete from")));
});

test("a message without its patient is a gap in every chart, until the operator has dealt with it", async (t) => {
  const { name, person, shown } = await scene(t);
  const listener = net.start(...source(name), ...tls, "--every", "1");
  t.after(listener.kill);
  const { address } = await listener.next();
  assert.equal(await send(address, potassium(person.id, 7, "4.1|mmol/L||N|||F")), "MSA|AA|7");
  while (!(await listener.next()).round.records);
  assert.deepEqual((await shown()).missing, []);
  assert.equal(await send(address, potassium("", 8, "4.1|mmol/L||N|||F")), "MSA|AA|8");
  while (!JSON.stringify((await listener.next()).round.missing).includes("name no patient"));
  assert.equal((await shown()).missing.length, 1);
  await listener.kill();
  rmSync(`${net.dir}/sync/${name}/messages/unassigned`, { recursive: true });
  await net.run(...source(name), "--once");
  assert.deepEqual((await shown()).missing, []);
});

test("the list of a running feed can name somebody who was registered after its start", async (t) => {
  const list = net.file("later.csv", "");
  const listener = net.start(...source("Later"), ...tls, "--every", "1", "--patients", list);
  t.after(listener.kill);
  await send((await listener.next()).address, potassium("4711", 7, "4.1|mmol/L||N|||F"));
  const { name, shown } = await scene(t);
  net.file(list, `${name},urn:carecord:id|4711\n`);
  while (!(await listener.next()).round.records);
  assert.match(JSON.stringify((await shown()).results), /"value":"4.1 mmol\/L"/);
});

test("a feed that has been silent is unhealthy, and its charts are not current", async (t) => {
  const { name, person, shown } = await scene(t);
  const first = net.start(...source(name), ...tls, "--every", "1");
  t.after(first.kill);
  await send((await first.next()).address, potassium(person.id, 7, "4.1|mmol/L||N|||F"));
  while (!(await first.next()).round.records);
  await first.kill();
  const journal = `${net.dir}/sync/${name}/sync.json`;
  const lastWeek = Math.floor(Date.now() / 1000) - 7 * 86_400;
  writeFileSync(journal, JSON.stringify({ ...JSON.parse(readFileSync(journal, "utf8")), files: ["", lastWeek] }));

  const second = net.start(...source(name), ...tls);
  t.after(second.kill);
  await second.next();
  await second.next();
  const [{ targets }] = JSON.parse(readFileSync(`${net.dir}/services/HospitalA/sync-${name}.json`, "utf8"));
  assert.match(await (await fetch(`http://${targets[0]}/healthz`)).text(), /the feed is silent/);
  assert.equal((await shown()).sources[0].state, "stale");
});

test("an attached document is read, until its DocumentReference is superseded", async (t) => {
  const { person, fromFiles, shown } = await scene(t);
  const content = [{ attachment: { contentType: "text/xml", data: SUMMARY.toString("base64") } }];
  const files = (/** @type {string} */ status) => ({
    "all.ndjson": [patient("1", person), about("DocumentReference", "d", "1", { status, content })],
  });
  await fromFiles(files("current"));
  assertSummary(await shown());
  await fromFiles(files("superseded"));
  assert.deepEqual((await shown()).medications, []);
});

test("a document that is added by hand is read, and opens as the file that it was", async (t) => {
  const { name, person, shown } = await scene(t);
  const { record } = await net.run(
    "record",
    "add",
    net.file("summary.xml", SUMMARY),
    "--patient",
    person.id,
    "--as",
    "doctor-a",
  );
  assertSummary(await shown());
  await net.run("record", "open", record.id, "--out", "opened.xml", "--as", name);
  assert.deepEqual(readFileSync(`${net.root}/opened.xml`), SUMMARY);
  assert.equal(await net.text("record", "open", record.id, "--as", name), `${SUMMARY}`);
  const alone = await person.records.open(record.id, "PATRQT");
  const [inBatch] = await Array.fromAsync(person.records.openMany([alone.record], "PATRQT"));
  for (const opened of [alone, inBatch]) assert.deepEqual("content" in opened && Buffer.from(opened.content), SUMMARY);
  const chart = await buildChart(await chartInput(person, person.id, [alone]));
  assertSummary(chart);
});
