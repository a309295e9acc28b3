// The published data sets as sources for `carecord sync`, and each patient's facts in them.

import { cpSync, readdirSync, readFileSync } from "node:fs";
import { factsOf } from "./facts.js";

/**
 * @typedef {{ id: string, label: string, facts: import("./facts.js").Fact[] }} SourcePatient
 * @typedef {{ path: string, patients: SourcePatient[] }} Source A file or directory that one EHR would export.
 */

export const OUTSIDE_SETS = ["outside-charts", "converted-charts", "converted-charts-2"];
const EXAMPLE_SETS = [...OUTSIDE_SETS, "us-core-examples", "ips", "fhir-r4-examples"];
const SYNTHEA = "synthea-r4";

/**
 * The example bundles reuse patient ids, so a bundle that has a Patient is a source of its own. The other files of a
 * set form one source. Files are copied unchanged. Patients without any fact are left out.
 * @param {string} data @param {string} work @param {number} syntheaCount @returns {Source[]}
 */
export function sources(data, work, syntheaCount) {
  const isOwnSource = (file) => file.isBundle && hasPatient(file);
  const groups = EXAMPLE_SETS.flatMap((set) => {
    const files = filesOf(data, set);
    const own = files.filter(isOwnSource).map((it) => [`${set}/${it.name}`, [it]]);
    return [[set, files.filter((it) => !isOwnSource(it))], ...own];
  });
  const synthea = filesOf(data, SYNTHEA);
  groups.push([
    SYNTHEA,
    [...synthea.filter((it) => !hasPatient(it)), ...synthea.filter(hasPatient).slice(0, syntheaCount)],
  ]);
  return groups.flatMap(([label, files], at) => {
    const [patients, path] = [patientsOf(label, files), `${work}/source-${at}`];
    if (patients.length === 0) return [];
    for (const file of files) cpSync(file.path, `${path}/${file.name}`, { preserveTimestamps: true });
    return [{ path, patients }];
  });
}

const hasPatient = (file) => file.entries.some((it) => it.resource.resourceType === "Patient");

/** @param {string} data @param {string} set */
export function filesOf(data, set) {
  const names = readdirSync(`${data}/${set}`).filter((it) => it.endsWith(".json") && it !== "package.json");
  return names.sort().map((name) => {
    const path = `${data}/${set}/${name}`;
    const content = JSON.parse(readFileSync(path, "utf8"));
    return { name, path, isBundle: content.resourceType === "Bundle", entries: entriesOf({ resource: content }) };
  });
}

function entriesOf(entry) {
  if (entry.resource?.resourceType === "Bundle") return (entry.resource.entry ?? []).flatMap(entriesOf);
  return entry.resource ? [entry] : [];
}

function patientsOf(label, files) {
  const entries = newestVersions(files.flatMap((it) => it.entries));
  const byAddress = new Map(entries.flatMap((it) => addresses(it).map((address) => [address, it.resource])));
  const resolve = (reference) => byAddress.get(reference);
  const resources = entries.map((it) => it.resource);
  return entries
    .filter((it) => it.resource.resourceType === "Patient")
    .map(({ resource: patient, fullUrl }) => {
      const id = patient.id ?? fullUrl?.replace("urn:uuid:", "");
      const own = resources.filter((it) => resolve((it.subject ?? it.patient)?.reference) === patient);
      return { id, label: `${label} Patient/${id}`, facts: factsOf(own, resolve) };
    })
    .filter((it) => it.facts.length > 0);
}

const addresses = ({ fullUrl, resource }) =>
  [fullUrl, resource.id && `${resource.resourceType}/${resource.id}`].filter(Boolean);

/** Drops a resource if the source also has a version of it with a later `meta.lastUpdated`. */
function newestVersions(entries) {
  const [newest, name] = [new Map(), (it) => addresses(it).at(-1)];
  const time = (it) => Date.parse(it.resource.meta?.lastUpdated) || 0;
  for (const it of entries) newest.set(name(it), Math.max(time(it), newest.get(name(it)) ?? 0));
  return entries.filter((it) => time(it) === newest.get(name(it)));
}
