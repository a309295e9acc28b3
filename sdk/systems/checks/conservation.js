// chart-conservation: each allergy, medication, problem and latest result of a source reaches the reader.

import { mkdirSync, utimesSync, writeFileSync } from "node:fs";
import { DATA } from "../../javascript/test/data.js";
import { judge, passes } from "./conservation/judge.js";
import { HOSPITALS, pair } from "./conservation/pairs.js";
import { planted } from "./conservation/planted.js";
import { sources } from "./conservation/sources.js";
import { chartView, summaryView } from "./conservation/views.js";
import { reader, syncOnce } from "./reading.js";
import { allow, check, each, expect, net, patients, WORK } from "./stage.js";

const [PAIRS, SYNTHEA_PATIENTS] = [process.env.PAIRS, process.env.SYNTHEA_PATIENTS].map(Number);
const SEED = process.env.SEED || "1";
const PAIRS_PER_PATIENT = 100;
const VIEWS = { $chart: chartView, $summary: summaryView };
const LOSSES_REPORTED_MAX = 8;

/** @typedef {{ id: string, label: string, facts: import("./conservation/facts.js").Fact[], person?: any }} Subject */

/** Writes an export directory that sync takes at once, because it is not fresh. */
function exported(name, id, resources) {
  const file = `${WORK}/${name}/${id}.ndjson`;
  mkdirSync(`${WORK}/${name}`, { recursive: true });
  writeFileSync(file, resources.map((it) => `${JSON.stringify(it)}\n`).join(""));
  utimesSync(file, 0, 0);
}

/** The patients of the pairs. Writes each hospital's export. @returns {Subject[]} */
function pairPatients() {
  return Array.from({ length: Math.ceil(PAIRS / PAIRS_PER_PATIENT) }, (_, at) => {
    const [id, first] = [`pairs-${at}`, at * PAIRS_PER_PATIENT];
    const pairs = Array.from({ length: Math.min(PAIRS_PER_PATIENT, PAIRS - first) }, (_, n) =>
      pair(SEED, first + n, id),
    );
    for (const [side, hospital] of HOSPITALS.entries())
      exported(hospital, id, [{ resourceType: "Patient", id }, ...pairs.map((it) => it[side].resource)]);
    return { id, label: `seed ${SEED}`, facts: pairs.flat().map((it) => it.fact) };
  });
}

/** Judges both views of each subject's chart. */
async function verdicts(get, subjects) {
  const all = { $chart: [], $summary: [] };
  for (const { person, facts, label } of subjects)
    for (const [operation, viewOf] of Object.entries(VIEWS)) {
      const verdict = judge(facts, viewOf(await get(`Patient/${person.id}/${operation}`)));
      all[operation].push({ ...verdict, lost: verdict.lost.map((it) => ({ ...it, where: label })) });
    }
  return Object.entries(all).map(([operation, ofEach]) => {
    const joined = (outcome) => [outcome, ofEach.flatMap((it) => it[outcome])];
    return { operation, ...Object.fromEntries(["shown", "counted", "listed", "lost"].map(joined)) };
  });
}

function figure(verdict) {
  const { operation, shown, counted, listed, lost } = verdict;
  expect(passes(verdict), `${operation} loses ${lost.length} facts and lists ${listed.length} as missing`);
  const oneOfEachChart = new Map(lost.map((it) => [it.where, it]));
  for (const it of [...oneOfEachChart.values()].slice(0, LOSSES_REPORTED_MAX))
    expect(false, `${operation}, ${it.where}, ${it.label}: ${it.lacks}`);
  const past = counted.length > 0 ? `, counts ${counted.length} past medications` : "";
  return `${operation} shows ${shown.length}${past}, lists ${listed.length} as missing and loses ${lost.length}`;
}

function plantedFigure(ofViews) {
  const found = ofViews.map(({ operation, lost }) => {
    const labels = lost.map((it) => it.label).sort();
    expect(`${labels}` === `${planted.losses}`, `the losses found in the damaged ${operation} are: ${labels}`);
    return planted.losses.filter((it) => labels.includes(it)).length;
  });
  return `${Math.min(...found)} of ${planted.losses.length} planted losses are found`;
}

await check(async () => {
  const [dataSets, paired] = [sources(DATA, WORK, SYNTHEA_PATIENTS), pairPatients()];
  const published = dataSets.flatMap((it) => it.patients);
  const subjects = [planted, ...paired, ...published];
  const people = await patients(1, subjects.length);
  for (const [at, subject] of subjects.entries()) subject.person = people[at];
  await allow(people);
  await each(paired, (it) => net.run("consent", "allow-writing", HOSPITALS[1], "--as", it.person.name));
  const get = await reader(people);

  // The exit code of sync does not matter here: what it could not take must show in the chart.
  const sync = (system, ofSource) =>
    syncOnce(
      system,
      ofSource.map((it) => [it.person, `Patient/${it.id}`]),
    );
  exported("damaged", planted.id, planted.damaged);
  await sync({ source: `${WORK}/damaged`, name: "Damaged" }, [planted]);
  for (const hospital of HOSPITALS) await sync({ source: `${WORK}/${hospital}`, name: hospital, hospital }, paired);
  for (const [at, it] of dataSets.entries()) await sync({ source: it.path, name: `Source${at}` }, it.patients);

  const figures = async (some) => (await verdicts(get, some)).map(figure).join("; ");
  return [
    `${published.flatMap((it) => it.facts).length} facts of ${published.length} patients: ${await figures(published)}`,
    `${2 * PAIRS} versions in ${PAIRS} pairs: ${await figures(paired)}`,
    plantedFigure(await verdicts(get, [planted])),
  ].join(". ");
});
