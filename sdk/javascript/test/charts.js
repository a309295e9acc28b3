// Inputs for the tests of the chart model.

import { readdirSync, readFileSync } from "node:fs";

export const OUTSIDE = ["synthea-r4", "ips", "us-core-examples", "converted-charts", "fhir-r4-examples"];

const filesIn = (folder) =>
  readdirSync(folder)
    .filter((it) => it.endsWith(".json") && it !== "package.json")
    .map((name) => ({ name, bytes: readFileSync(`${folder}/${name}`) }));

export const vectors = () =>
  filesIn(new URL("../../systems/vectors", import.meta.url).pathname).map(({ name, bytes }) => ({
    name,
    ...JSON.parse(bytes),
  }));

/** The record contents of a data set. Single resources make one NDJSON record, so that their references resolve. */
export function contentsIn(folder) {
  const files = filesIn(folder);
  const singles = files.filter((it) => JSON.parse(`${it.bytes}`.trim()).resourceType !== "Bundle");
  const together = {
    name: "single resources",
    bytes: Buffer.from(singles.map((it) => `${it.bytes}`.trim()).join("\n")),
  };
  return [...files.filter((it) => !singles.includes(it)), ...(singles.length ? [together] : [])];
}

/** One record from a hospital for each content. */
export const inputOf = (...contents) => ({
  patient: "1".repeat(32),
  records: contents.map((content, at) => ({
    id: `${at}`.padStart(32, "0"),
    stored: "2026-06-01T12:00:00Z",
    author: { id: "a".repeat(32), organisation: "HospitalAMSP", role: "practitioner" },
    content,
  })),
});

export const entriesOf = ({
  patient: _patient,
  alerts: _alerts,
  comparisons: _comparisons,
  missing: _missing,
  sources: _sources,
  ...topics
}) =>
  Object.values(topics)
    .flat()
    .flatMap((it) => (it.latest ? [...it.latest, ...(it.earlier ?? [])] : it));

const WRONG = [null, 7, -0.5, "", "constructor", true, [], {}, [null], [[]], { text: 1 }];

/** Copies of a vector's contents in which some fields have a wrong type. They are the same in every run. */
export function mutations({ records }, count) {
  let seed = 1;
  const below = (limit) => {
    seed = (seed * 48_271) % 0x7fff_ffff;
    return seed % limit;
  };
  const mutated = (name, value) =>
    ["", "resourceType", "id", "meta", "versionId"].includes(name) || below(12) ? value : WRONG[below(WRONG.length)];
  const inResources = (name, value) => (name === "resource" ? JSON.parse(JSON.stringify(value), mutated) : value);
  const text = JSON.stringify(records.flatMap((it) => it.content ?? []));
  return Array.from({ length: count }, () => JSON.parse(text, inResources));
}
