// Chaincode on the official `fabric-shim`, started by its own command: the peers dial it as a service.
import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { connect as reach } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { freeAddress } from "../../../../sdk/javascript/test/ports.js";
import { gatewayOf } from "../lib/connect.js";
import { failure, take, text, unique } from "../lib/expect.js";
import { CHANNEL } from "../lib/network.js";

const NOTES = "notes";
const MEMBERS = ["HospitalAMSP", "HospitalBMSP"];
const from = (path) => fileURLToPath(new URL(path, import.meta.url));

let folder;
let service;
let id;
let address;

/** Runs our own command line, which the README names for this. */
function carecord(...args) {
  const { status, stdout, stderr } = spawnSync(process.env.CARECORD_BIN, args, { encoding: "utf8" });
  assert.equal(status, 0, stderr);
  return stdout.trim();
}

async function start() {
  const command = from("../node_modules/.bin/fabric-chaincode-node");
  const args = ["server", "--chaincode-address", address, "--chaincode-id", id];
  service = spawn(command, args, { cwd: from("../notes"), stdio: ["ignore", "ignore", "inherit"] });
  const [host, port] = address.split(":");
  const answers = () =>
    new Promise((resolve) => {
      const socket = reach(Number(port), host, () => resolve(true)).once("error", () => resolve(false));
      socket.once("close", () => {}).end();
    });
  for (let tries = 0; !(await answers()); tries += 1) {
    assert.ok(tries < 300, "the chaincode does not listen");
    await sleep(100);
  }
}

async function stop() {
  const gone = new Promise((resolve) => service.once("exit", resolve));
  service.kill("SIGKILL");
  await gone;
}

before(async () => {
  folder = await mkdtemp(join(tmpdir(), "carecord-notes-"));
  const file = join(folder, "notes.tar.gz");
  const { host, port } = await freeAddress();
  address = `${host}:${port}`;
  id = carecord("chaincode", "package", "--service", address, "--label", "notes_1", "--to", file);
  const deploy = () =>
    JSON.parse(carecord("chaincode", "deploy", NOTES, "--package", file, "--dir", process.env.CARECORD_NETWORK, "-o", "json"));
  const early = deploy().unreached;
  assert.ok(early.length > 0 && early.every((peer) => peer.endsWith("Connection refused (os error 111)")), early);
  await start();
  assert.deepEqual(deploy().unreached, []);
});

after(async () => {
  await stop();
  await rm(folder, { recursive: true });
});

const notesOf = (t, who = "client-p256") => gatewayOf(t, who).getNetwork(CHANNEL).getContract(NOTES);
const json = (bytes) => JSON.parse(text(bytes));

test("both organisations endorse what the chaincode writes, and it is read back", async (t) => {
  const notes = notesOf(t);
  const key = unique("note");
  const events = await gatewayOf(t, "client-p256").getNetwork(CHANNEL).getChaincodeEvents(NOTES, { startBlock: 0n });
  await notes.submitTransaction("write", key, "first");
  await notes.submitTransaction("write", key, "second");
  assert.equal(text(await notes.evaluateTransaction("read", key)), "second");
  const [event] = await take(events, 1, ({ payload }) => text(payload) === key);
  assert.equal(event.eventName, "written");
  await notes.submitTransaction("remove", key);
  assert.deepEqual(json(await notes.evaluateTransaction("history", key)), [null, "second", "first"]);
  const error = await failure(notes.evaluateTransaction("read", key));
  assert.match(error.message, new RegExp(`there is no note ${key}`));
});

test("ranges come whole, however many batches they take, and page by page", async (t) => {
  const notes = notesOf(t);
  const prefix = unique("many");
  const keys = Array.from({ length: 250 }, (_, n) => `${prefix}-${String(n).padStart(3, "0")}`);
  await notes.submitTransaction("write", ...keys.flatMap((key) => [key, "x"]));
  const range = [`${prefix}-`, `${prefix}.`];
  assert.deepEqual(json(await notes.evaluateTransaction("keys", ...range)), keys);
  const first = json(await notes.evaluateTransaction("page", ...range, "120", ""));
  assert.deepEqual(first, { keys: keys.slice(0, 120), bookmark: keys[120] });
  const last = json(await notes.evaluateTransaction("page", ...range, "200", first.bookmark));
  assert.deepEqual(last, { keys: keys.slice(120), bookmark: "" });
});

test("composite keys, private data, identity and calls of other chaincode work as on Fabric", async (t) => {
  const notes = notesOf(t);
  const author = unique("author");
  for (const title of ["b", "a"]) await notes.submitTransaction("file", author, title);
  assert.deepEqual(json(await notes.evaluateTransaction("filed", author)), ["a", "b"]);

  const collection = "_implicit_org_HospitalAMSP";
  const secret = unique("secret");
  await notes.submit("hide", { arguments: [collection], transientData: { secret }, endorsingOrganizations: MEMBERS });
  assert.equal(text(await notes.evaluateTransaction("hidden", collection)), secret);

  const told = json(await notesOf(t, "registrar").evaluateTransaction("author"));
  assert.deepEqual([told.msp, told.role], ["HospitalAMSP", "hospital-admin"]);
  assert.ok(Math.abs(told.seconds - Date.now() / 1000) < 60);

  const key = unique("through");
  await notes.submitTransaction("ask", "bench", "put", key, "v");
  assert.deepEqual(json(await notes.evaluateTransaction("ask", "bench", "get", key)), { status: 200, payload: "v" });
});

test("many calls share one stream, and a chaincode that was killed serves again once it is back", async (t) => {
  const notes = notesOf(t);
  const keys = Array.from({ length: 100 }, () => unique("busy"));
  await Promise.all(keys.map((key) => notes.submitTransaction("write", key, key)));
  const read = await Promise.all(keys.map((key) => notes.evaluateTransaction("read", key)));
  assert.deepEqual(read.map(text), keys);
  await stop();
  const error = await failure(notes.evaluateTransaction("read", keys[0]));
  assert.match(error.details[0].message, /could not launch chaincode notes_1:|chaincode stream terminated/);
  await start();
  assert.equal(text(await notes.evaluateTransaction("read", keys[0])), keys[0]);
});
