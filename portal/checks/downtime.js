// downtime: tests/acceptance/checks/deployment/downtime.sh starts this beside its three hosts.

import assert from "node:assert/strict";
import { execFile, execFileSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { promisify } from "node:util";
import { eventually } from "../../sdk/javascript/test/waiting.js";
import { browser, check } from "./stage.js";
import { signIn, signUp } from "./stories/sign-up.js";

const MEMBERS = ["HospitalA", "HospitalB", "Insurer"];
const OTHERS_PORTS = "7150-7299";

async function on(host, ...words) {
  const { stdout } = await promisify(execFile)("carecord", [...words, "--dir", host, "-o", "json"]);
  return stdout.trim() ? JSON.parse(stdout) : undefined;
}

const idOf = async (host, user) => (await on(host, "identity", "show", user)).subject;
const nft = (rules) => execFileSync("nft", ["-f", "-"], { input: rules });
const copyOf = (patient) => `HospitalA/downtime/copies/${patient}`;
const net = { url: "http://127.0.0.1:8080", run: (...words) => on("HospitalA", ...words), down: async () => {} };

async function addAllergy(patient, substance) {
  const allergy = {
    resourceType: "AllergyIntolerance",
    patient: { identifier: { system: "urn:carecord:person", value: patient } },
    code: { text: substance },
  };
  writeFileSync("allergy.json", JSON.stringify(allergy));
  return (await on("HospitalB", "record", "add", "allergy.json", "--patient", patient, "--as", "doctor-b")).record.id;
}

async function logOf(host, patient, action) {
  const { entries, actions } = await on(host, "audit", "list", "--as", patient);
  return entries.filter((_, at) => actions[at] === action);
}

/** A clinician who signs up at the portal, and so has no key on the host. */
async function newClinician(stage, phone, name) {
  const words = await signUp(await stage.visitor(), phone, { name, role: { label: "Clinician" } });
  const members = readdirSync("HospitalA/portals/HospitalA/staff").map((file) =>
    JSON.parse(readFileSync(`HospitalA/portals/HospitalA/staff/${file}`)),
  );
  const member = members.find((one) => one.name === name);
  const registrar = await stage.visitor("registrar");
  await registrar.click("Approve", member.key.slice(0, 8));
  return { words, id: member.id };
}

async function signedIn(stage, { words }, address = "#/downtime") {
  const visitor = await (await stage.visitor()).go(address);
  await signIn(visitor, words);
  return visitor;
}

async function read(doctor, name) {
  await doctor.click("Downtime copy");
  await doctor.click(name);
  await doctor.fill({ reason: "The line is down, and the patient is confused" });
  return doctor.saved("Open the downtime copy");
}

async function refusedTo(visitor, patient, sentence) {
  await visitor.go(`#/downtime/${patient}`);
  await visitor.fill({ reason: "Curious" });
  await visitor.click("Open the downtime copy");
  await visitor.sees(sentence);
}

async function writeNote(doctor, title) {
  await doctor.fill({ title, note: "Given 1 g of paracetamol.\n<b>No</b> reaction." });
  await doctor.click("Keep the note");
  await doctor.sees("The note is kept", "Notes from this outage", "<b>No</b> reaction.");
}

/** The reading is an emergency in the patient's log, and the note is in her chart, each once. */
async function isFiled(host, patient, doctor, title) {
  const readings = await logOf(host, patient, "breakGlass");
  assert.deepEqual(
    readings.map((entry) => entry.actor),
    [doctor.id],
  );
  const listed = JSON.stringify(await on(host, "record", "list", "--as", patient));
  assert.equal(listed.split(title).length - 1, 1);
  return readings[0];
}

async function story(stage) {
  const [nora, paul, quinn] = await Promise.all(["nora", "paul", "quinn"].map((user) => idOf("HospitalA", user)));
  const omar = await idOf("HospitalB", "omar");
  const doctor = await newClinician(stage, "+447700900141", "Ward Doctor");
  const colleague = await newClinician(stage, "+447700900142", "Other Clinician");
  for (const host of ["HospitalA", "HospitalB"]) await on(host, "emergency", "name", doctor.id, "--as", "registrar");
  await on("HospitalA", "consent", "allow-writing", "HospitalB", "--as", "nora");
  await addAllergy(nora, "Penicillin");
  const latex = await addAllergy(omar, "Latex");
  writeFileSync("result.txt", "Potassium 6.1\nHaemolysed sample");
  const result = await on("HospitalB", "record", "add", "result.txt", "--patient", omar, "--as", "doctor-b");
  const secret = await addAllergy(nora, "Methadone");

  // Each record is first in the copy, so that its removal is what the outage shows.
  const isCopied = async (host, patient, record) =>
    (await logOf(host, patient, "copyForDowntime")).some((entry) => entry.object === record);
  for (const record of [latex, result.record.id]) await eventually(() => isCopied("HospitalB", "omar", record));
  await eventually(() => isCopied("HospitalA", "nora", secret));
  await eventually(() => [omar, quinn].every((id) => existsSync(copyOf(id))));
  await on("HospitalA", "record", "hide", secret, "--as", "nora");
  await on("HospitalA", "emergency", "forbid", "--as", "quinn");
  await eventually(() => !existsSync(copyOf(quinn)));
  assert.ok(!existsSync(copyOf(paul)) && !readFileSync(copyOf(nora)).includes("Penicillin"));

  const patient = await stage.visitor("nora");
  await patient.click("Sharing");
  await patient.sees("HospitalA keeps a copy of your emergency summary");
  await patient.shot("downtime-sharing");
  const early = await signedIn(stage, doctor);
  await early.click("Downtime copy");
  await early.sees("No downtime copy is open");
  await refusedTo(early, nora, "the downtime copy is closed");

  nft(
    `table ip line { chain out { type filter hook output priority 0; tcp dport ${OTHERS_PORTS} drop; tcp sport ${OTHERS_PORTS} drop; }; }`,
  );
  await on("HospitalA", "network", "down");
  await on("HospitalA", "network", "up", "--detach");
  const failed = await on("HospitalA", "record", "hide", secret, "--as", "nora").catch((error) => error);
  const unopened = await on("HospitalA", "record", "open", secret, "--as", "nora").catch((error) => error);
  for (const { stdout, stderr } of [failed, unopened]) assert.match(`${stdout}${stderr}`, /this host is cut off/);
  const cutOff = await signedIn(stage, doctor, "#/sign-in");
  const proof = await read(cutOff, "Trial Visitor");
  await cutOff.sees("Latex", "HospitalB", /Downtime copy of .* old/);
  await cutOff.sees("Free-text documents", "Potassium 6.1");
  await cutOff.misses("Records that this copy cannot show");
  await cutOff.shot("downtime-copy");
  await cutOff.click("Allergies");
  await cutOff.sees("Latex", /Downtime copy of .* old/);
  await writeNote(cutOff, "Night round");
  await cutOff.click("Downtime copy");
  await cutOff.sees("Trial Resident", "Your notes that are not filed yet");
  for (const name of ["Forbidding", "Discharged"]) await cutOff.misses(name);
  for (const other of [paul, quinn]) await refusedTo(cutOff, other, "There is no downtime copy");
  await refusedTo(await signedIn(stage, colleague), omar, "You are not authorised for emergency access");
  await on("HospitalA", "network", "down");
  await on("HospitalA", "network", "up", "--detach");
  nft("delete table ip line");
  const reading = await eventually(() => isFiled("HospitalB", "omar", doctor, "Night round"));
  assert.equal(proof.name, `emergency-${reading.object}.txt`);
  assert.match(
    JSON.stringify(await on("HospitalB", "emergency", "pending", "--as", "auditor")),
    RegExp(reading.object),
  );

  for (const host of MEMBERS) await on(host, "network", "down", "--node", "orderer");
  const withoutOrderers = await signedIn(stage, doctor);
  await read(withoutOrderers, "Trial Resident");
  await withoutOrderers.sees("Penicillin", "HospitalB", /Downtime copy of .* old/);
  await withoutOrderers.misses("Methadone");
  await writeNote(withoutOrderers, "Morning round");
  await refusedTo(withoutOrderers, paul, "There is no downtime copy");
  await refusedTo(await signedIn(stage, colleague), nora, "You are not authorised for emergency access");
  await Promise.all(MEMBERS.map((host) => on(host, "network", "up", "--detach")));
  await eventually(() => isFiled("HospitalA", "nora", doctor, "Morning round"));
  await patient.go("#/activity");
  await patient.sees("Ward Doctor");
  await patient.shot("downtime-activity");
  await eventually(() => on("HospitalA", "network", "status"));
  return "cut off and restarted, and again without orderers, a doctor signed in, read another hospital's allergy and wrote a note; both reached the ledger";
}

await check(story, browser, async () => net);
