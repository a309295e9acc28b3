// chart-growth: the CPU time of the FHIR API for 500 and 5,000 resources, and the time to open 500 records beside the previous release.

import { readdirSync, readFileSync } from "node:fs";
import { all, utf8 } from "../../javascript/src/index.js";
import { fromFolder } from "../../javascript/src/node/index.js";
import { commands } from "../../javascript/test/network.js";
import { chartOf } from "./growth/charts.js";

/** @import { Person } from "../../javascript/src/index.js" */
/** @typedef {ReturnType<typeof commands>} Network */
/** @typedef {{ get(path: string): Promise<any>, cpuMs(): number }} Api */

const SIZES = [500, 5000];
const GROWTH_MAX = 12;
const RECORDS = 500;
const TIME_RATIO_MAX = 1 / 5;
const ROUNDS = 5;
/** Resources per record: as a synchronisation stores visits, and as an imported file is stored. */
const LAYOUTS = { visits: 10, "one record": Number.POSITIVE_INFINITY };
/** The first request to a new server also opens the records. @type {Record<string, (patient: string) => string>} */
const REQUESTS = {
  opening: (patient) => `Observation?patient=${patient}&_count=1`,
  search: (patient) => `Observation?patient=${patient}&_sort=-date&_include=Observation:encounter&_count=1000`,
  $everything: (patient) => `Patient/${patient}/$everything`,
  $summary: (patient) => `Patient/${patient}/$summary`,
  $chart: (patient) => `Patient/${patient}/$chart`,
  warnings: (patient) => `DetectedIssue?patient=${patient}`,
};

const current = commands(process.env.CARECORD_DIR);
const baseline = commands(process.env.CARECORD_BASELINE_DIR, undefined, process.env.CARECORD_BASELINE_BIN);
/** @type {string[]} */
const wrong = [];
const expect = (/** @type {boolean} */ holds, /** @type {string} */ otherwise) => holds || wrong.push(otherwise);
const median = (/** @type {number[]} */ values) => values.toSorted((a, b) => a - b)[values.length >> 1];

/** A new patient whose records doctor-a has written and doctor-b may read. @param {Network} net @param {string} name @param {object[]} bundles */
async function patientWith(net, name, bundles) {
  await net.run("identity", "register", name, "--organisation", "HospitalA", "--role", "patient");
  await net.run("consent", "grant", "--to", "doctor-b", "--as", name);
  const [patient, author] = await Promise.all([name, "doctor-a"].map((it) => fromFolder(net.dir, it)));
  const waiting = bundles.values();
  const add = async () => {
    for (const bundle of waiting) await author.records.add(utf8(JSON.stringify(bundle)), { patient: patient.id });
  };
  await Promise.all(Array.from({ length: 16 }, add));
  return patient;
}

/** Runs `work` against a new FHIR server of doctor-b, which has nothing in memory. @template T @param {Network} net @param {(api: Api) => Promise<T>} work */
async function withServer(net, work) {
  const server = net.start("fhir", "serve", "--port", "0", "--as", "doctor-b");
  try {
    const { url, token } = await server.next();
    const get = async (/** @type {string} */ path) => {
      const answer = await fetch(`${url}/${path}`, { headers: { authorization: `Bearer ${token}` } });
      if (!answer.ok) throw new Error(`${path}: ${answer.status} ${await answer.text()}`);
      return answer.json();
    };
    // The scheduler counts nanoseconds; the ticks in /proc/PID/stat are too coarse for the small chart.
    const threads = `/proc/${server.pid}/task`;
    const nanoseconds = (/** @type {string} */ thread) =>
      Number.parseInt(readFileSync(`${threads}/${thread}/schedstat`, "utf8"), 10);
    return await work({ get, cpuMs: () => readdirSync(threads).reduce((sum, it) => sum + nanoseconds(it), 0) / 1e6 });
  } finally {
    await server.kill();
  }
}

/** How often each record was opened, by the patient's audit log. @param {Person} patient */
async function openings(patient) {
  /** @type {Map<string, number>} */
  const counts = new Map();
  for (const { act, decision, object } of await all(patient.contracts.audit.listMine))
    if (act === "open" && decision === "permit" && object !== patient.id)
      counts.set(object, (counts.get(object) ?? 0) + 1);
  return [...counts.values()];
}

/** Milliseconds until a new server has answered from all records. @param {Network} net @param {Person} patient @param {number} results */
const timeToOpen = (net, patient, results) =>
  withServer(net, async ({ get }) => {
    const begun = performance.now();
    const { total } = await get(REQUESTS.opening(patient.id));
    expect(total === results, `${net.dir}: the search finds ${total} of ${results} results`);
    return performance.now() - begun;
  });

async function opening() {
  const { bundles, results } = chartOf(RECORDS, 1);
  const sides = [];
  for (const net of [baseline, current])
    sides.push({ net, patient: await patientWith(net, "opened", bundles), times: [] });
  for (let round = 0; round < ROUNDS; round++)
    for (const { net, patient, times } of sides) times.push(await timeToOpen(net, patient, results));
  const counts = await openings(sides[1].patient);
  const logged = counts.filter((it) => it === ROUNDS).length;
  expect(logged === RECORDS, `${logged} of ${RECORDS} records are in the audit log once for each opening`);
  // This program must also open the chart on peers that lack `records:OpenMany`.
  await timeToOpen(commands(baseline.dir), sides[0].patient, results);
  const [before, now] = sides.map((it) => median(it.times));
  expect(now <= before * TIME_RATIO_MAX, `opening takes ${(now / before).toFixed(2)} of the time of 0.2.0`);
  return `${RECORDS} records open in ${now.toFixed(0)} ms, ${(now / before).toFixed(2)} of 0.2.0's ${before.toFixed(0)} ms`;
}

/** The server's CPU time for each request, in their order. @param {{ patient: Person, results: number }} chart */
const costs = ({ patient, results }) =>
  withServer(current, async ({ get, cpuMs }) => {
    const spent = [];
    for (const [name, path] of Object.entries(REQUESTS)) {
      const before = cpuMs();
      const { total } = await get(path(patient.id));
      spent.push(cpuMs() - before);
      if (name === "opening") expect(total === results, `the search finds ${total} of ${results} results`);
    }
    return spent;
  });

/** @param {string} layout @param {number} perRecord */
async function growth(layout, perRecord) {
  const charts = [];
  for (const size of SIZES) {
    const { bundles, results } = chartOf(size, perRecord);
    charts.push({
      patient: await patientWith(current, `chart-${size}-${bundles.length}`, bundles),
      results,
      rounds: [],
    });
  }
  for (let round = 0; round < ROUNDS; round++) for (const chart of charts) chart.rounds.push(await costs(chart));
  const each = Object.keys(REQUESTS).map((name, at) => {
    const [small, large] = charts.map(({ rounds }) => median(rounds.map((it) => it[at])));
    const told = `${name} ${(large / small).toFixed(1)}`;
    expect(
      small > 0 && large <= small * GROWTH_MAX,
      `${layout}: ${told} (${small.toFixed(0)} and ${large.toFixed(0)} ms)`,
    );
    return told;
  });
  return `${layout}: ${each.join(", ")}`;
}

for (const net of [baseline, current])
  for (const name of ["doctor-a", "doctor-b"]) await net.run("identity", "register", name);
const [opened, grown] = [await opening(), []];
for (const [layout, perRecord] of Object.entries(LAYOUTS)) grown.push(await growth(layout, perRecord));
const figure = `${opened}. CPU time for ten times the resources, ${grown.join("; ")}. Medians of ${ROUNDS} rounds`;
console.log(JSON.stringify({ figure, wrong: [...new Set(wrong)] }));
