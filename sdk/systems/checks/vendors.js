// sync-vendors: charts stay equal to their source in servers that behave like Epic, Oracle Health and athenahealth.

import { reader, syncOnce } from "./reading.js";
import { allow, atTheEnd, check, expect, patients, WORK } from "./stage.js";
import { athena } from "./vendors/athena.js";
import { Chart, MRN } from "./vendors/chart.js";
import { compare } from "./vendors/compare.js";
import { epic } from "./vendors/epic.js";
import { GROUP } from "./vendors/export.js";
import { oracle } from "./vendors/oracle.js";
import { Ehr } from "./vendors/server.js";

const METHODS = { search: [], bulk: ["--via", "bulk", "--group", GROUP] };
const RUNS = [epic, oracle, athena].flatMap((vendor) => Object.keys(METHODS).map((via) => ({ vendor, via })));
const PATIENTS_PER_RUN = 2;
const ROUNDS = 3;
const DIFFERENCES_REPORTED_MAX = 3;

async function served(get, person) {
  const resources = [];
  for (let next = `Patient/${person.id}/$everything`; next;) {
    const { entry = [], link = [] } = await get(next);
    resources.push(...entry.map((it) => it.resource));
    next = link.find((it) => it.relation === "next")?.url;
  }
  return { resources, model: await get(`Patient/${person.id}/$chart`) };
}

/** The first load and the rounds after it. Returns how many of them were right, and how many resources were equal. */
async function run({ vendor, via }, people, get) {
  const [ehr, name] = [await new Ehr(vendor).start(), `${vendor.name}-${via}`];
  atTheEnd(ehr.close);
  const charts = people.map((_, at) => new Chart(ehr, at + 1));
  const links = [
    [people[0], charts[0].reference("patient").reference],
    [people[1], `${MRN}|${charts[1].mrn}`],
  ];
  const options = [
    ...ehr.login.options(`${WORK}/${name}.credential`),
    ...(vendor.options?.(ehr) ?? []),
    ...METHODS[via],
  ];
  const [tally, reported] = [{ right: 0, equal: 0 }, new Set()];
  for (let round = 0; round <= ROUNDS; round++) {
    if (round > 0) for (const chart of charts) chart.rounds[round - 1]();
    ehr.beginRound();
    const { isOk, report } = await syncOnce({ source: ehr.base, name, options }, links);
    // An export that reports an error may fail the command. The chart must be right all the same.
    const mayFail = via === "bulk" && ehr.withdrawn.size > 0;
    const wrong = [...ehr.faults.splice(0), ...(isOk || mayFail ? [] : [`sync failed: ${report.slice(0, 300)}`])];
    for (const [at, person] of people.entries()) {
      const { equal, differences } = compare(charts[at], ehr, via, await served(get, person));
      tally.equal += equal;
      wrong.push(...differences);
    }
    tally.right += Number(wrong.length === 0);
    for (const it of wrong)
      if (reported.size < DIFFERENCES_REPORTED_MAX && !reported.has(it))
        expect(!reported.add(it), `${name}, round ${round}: ${it}`);
  }
  return tally;
}

await check(async () => {
  const people = await patients(1, RUNS.length * PATIENTS_PER_RUN);
  await allow(people);
  const [get, tallies] = [await reader(people), []];
  for (const [at, it] of RUNS.entries())
    tallies.push(await run(it, people.slice(at * PATIENTS_PER_RUN, (at + 1) * PATIENTS_PER_RUN), get));
  const sum = (field) => tallies.reduce((total, it) => total + it[field], 0);
  return `the charts equal the source after ${sum("right")} of ${RUNS.length * (ROUNDS + 1)} rounds (3 servers, by search and by export, a first load and ${ROUNDS} rounds of changes); ${sum("equal")} resources compared equal`;
});
