// A patient who lets HospitalA write, a server with her chart, and ways to see what `carecord sync` has stored.

import assert from "node:assert/strict";
import { mkdirSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { textOf } from "../../javascript/src/index.js";
import { fromFolder } from "../../javascript/src/node/index.js";
import { about, ehr, patient, result } from "./ehr.js";

export const VISIT = about("Encounter", "e", "1", { status: "finished", class: { code: "AMB" } });
export const ALL = ["Encounter/e", "Observation/a", "Observation/b", "Observation/c", "Patient/1"];
let count = 0;

export const ndjson = (lines) => lines.map((it) => (it.resourceType ? JSON.stringify(it) : it)).join("\n");

/** Each scene has a patient and a system's name of its own. */
export async function sceneOn(net, t) {
  const name = `patient-${++count}`;
  await net.run("identity", "register", name, "--organisation", "HospitalA", "--role", "patient");
  const { grant } = await net.run("consent", "allow-writing", "HospitalA", "--as", name);
  const person = await fromFolder(net.dir, name);
  const withdraw = () => net.run("consent", "revoke", grant.id, "--as", name);
  t.after(() => withdraw().catch(() => {}));
  const results = [result("a", "1", { encounter: { reference: "Encounter/e" } }), result("b", "1"), result("c", "1")];
  const server = await ehr(t, [patient("1", person), VISIT, ...results]);
  const line = (source = server.url) => ["sync", source, "--name", name, "--as", "doctor-a"];
  const sync = async (...more) => (await net.run(...line(), "--once", "--all", ...more)).round;
  /** Synchronises a directory that has these files, each a list of lines or a Buffer. */
  const fromFiles = async (files) => {
    const folder = `${net.root}/${name}`;
    rmSync(folder, { recursive: true, force: true });
    for (const [file, content] of Object.entries(files)) {
      mkdirSync(dirname(`${folder}/${file}`), { recursive: true });
      writeFileSync(`${folder}/${file}`, Array.isArray(content) ? ndjson(content) : content);
      utimesSync(`${folder}/${file}`, 1, 1);
    }
    return (await net.run(...line(folder), "--once")).round;
  };
  /** The patient's records, each with its `text`. */
  const records = async () => {
    const active = (await person.records.mine()).filter((it) => it.status === "active");
    const opened = async (it) => ({ ...it, text: textOf((await person.records.open(it.id, "PATRQT")).content) });
    return Promise.all(active.map(opened));
  };
  const contents = async () => (await records()).map((it) => it.text);
  const stored = async () =>
    (await contents()).flatMap((it) => (JSON.parse(it).entry ?? []).map(({ resource }) => resource));
  const chart = async () => (await stored()).filter((it) => it.resourceType !== "OperationOutcome");
  const names = async () => (await chart()).map((it) => `${it.resourceType}/${it.id}`).sort();
  /** The types that the chart's notice names, with `*` for an issue that names none. */
  const missing = async () => {
    const issues = (await stored()).flatMap((it) => (it.resourceType === "OperationOutcome" ? it.issue : []));
    return [...new Set(issues.flatMap((it) => it.expression ?? ["*"]))].sort();
  };
  return { name, person, server, line, sync, fromFiles, records, contents, chart, names, missing, withdraw };
}

export const fails = (call, cause) => assert.rejects(call, ({ stderr }) => cause.test(stderr) || assert.fail(stderr));
