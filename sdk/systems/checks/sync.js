// sync: Synthea's patients through kills, the time that a change takes, and a thousand patients.

import { readdirSync, readFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { textOf } from "../../javascript/src/index.js";
import { JUDGES_SPEED, scaled } from "../../javascript/test/tier.js";
import { about, patient, result } from "../test/ehr.js";
import { sekmet } from "./sekmet.js";
import { allow, atTheEnd, check, each, expect, net, patients, synthea } from "./stage.js";

const KILLS = scaled(20, 2);
const [SYNTHEA, MANY] = [process.env.SYNTHEA_PATIENTS, process.env.MANY_PATIENTS].map(Number);
const FEW = Math.floor(MANY / 10);
const CHANGE_S_MAX = 10;
/** Of the time for a tenth of them. */
const GROWTH_MAX = 15;

const contents = async (person) => {
  const records = (await person.records.mine()).filter((it) => it.status === "active");
  return each(records, async (it) => textOf((await person.records.open(it.id, "PATRQT")).content));
};
const namesIn = (texts) =>
  texts.flatMap((it) => (JSON.parse(it).entry ?? []).map(({ resource }) => `${resource.resourceType}/${resource.id}`));

async function seconds(work) {
  const begun = performance.now();
  await work();
  return (performance.now() - begun) / 1000;
}

/** What the journal says is written, or about to be. */
function progress() {
  const folder = `${net.dir}/sync/EHR`;
  const pages = readdirSync(folder).filter((it) => /^[0-9a-f]{32}\.json$/.test(it));
  return pages
    .flatMap((it) => Object.values(JSON.parse(readFileSync(`${folder}/${it}`)).parts))
    .filter((it) => it.digest).length;
}

async function throughKills(ehr, line, people) {
  const [{ common, charts }, loaded] = [synthea(), []];
  for (const bundle of common) await ehr.load(bundle);
  for (const [at, person] of people.entries()) {
    loaded.push(await ehr.load(charts[at]));
    const mark = (it) => ({ ...it, identifier: [...it.identifier, ...patient("", person).identifier] });
    await ehr.change(
      loaded[at].find((it) => it.startsWith("Patient/")),
      mark,
    );
  }
  await net.run(...line, "--once");
  await allow(people);
  for (let kill = 0; kill < KILLS; kill++) {
    const [running, was] = [net.start(...line), progress()];
    for (const end = Date.now() + 60_000; progress() < was + 5 + kill / 2; await setTimeout(5))
      if (Date.now() > end)
        return running.kill().then(() => Promise.reject(new Error(`no progress before kill ${kill}`)));
    await running.kill();
  }
  const { round } = await net.run(...line, "--once");
  expect(round.records > 0, "all was written before the last kill");
  for (const it of round.leftOut) expect(false, `left out: ${it.what}: ${it.reason}`);
  return loaded;
}

/** How many of a patient's resources there are once, and as the server sends them. */
async function compared(ehr, person, names) {
  const texts = await contents(person);
  const held = namesIn(texts);
  // Each record has its own copy of the practitioners, places and medications that it refers to.
  const own = held.filter((it) => !/^(Organization|Practitioner|PractitionerRole|Location|Medication)\//.test(it));
  expect(new Set(own).size === own.length, `${person.name} has a resource twice`);
  expect(
    held.every((it) => names.includes(it) || /^(Organization|Practitioner)\//.test(it)),
    `${person.name} has what is not theirs`,
  );
  const equal = await each(names, async (name) => {
    const sent = (await ehr.text("GET", `/${name}`)).trim();
    const isEqual = texts.some((it) => it.includes(sent));
    expect(isEqual, `a ${name.split("/")[0]} is ${held.includes(name) ? "changed" : "missing"}`);
    return isEqual;
  });
  return equal.filter(Boolean).length;
}

/** The longest of a correction, a new resource and a deletion, until the patient can read it. */
async function followed(ehr, line, person, names) {
  const [[own], [one, other]] = ["Patient/", "Observation/"].map((kind) => names.filter((it) => it.startsWith(kind)));
  const running = net.start(...line);
  atTheEnd(running.kill);
  await running.next();
  const changes = [
    [() => ehr.change(one, (it) => ({ ...it, status: "corrected" })), (texts) => /"corrected"/.test(texts)],
    [
      () => ehr.text("POST", "/Observation", JSON.stringify(result(undefined, own.slice(8)))),
      (texts) => /"glucose"/.test(texts),
    ],
    [() => ehr.text("DELETE", `/${other}`), (texts) => !namesIn(texts).includes(other)],
  ];
  const times = [];
  for (const [change, hasArrived] of changes) {
    await change();
    times.push(
      await seconds(async () => {
        await Promise.race([running.next(), setTimeout(60_000, undefined, { ref: false })]);
        expect(hasArrived(await contents(person)), `change ${times.length + 1} has not arrived`);
      }),
    );
  }
  await running.kill();
  return Math.max(...times);
}

/** Each has a visit with three results. */
async function many(ehr, line, groups) {
  const chart = (person) => [
    patient(person.id, person),
    about("Encounter", person.id, person.id, { status: "finished", class: { code: "AMB" } }),
    ...[1, 2, 3].map((at) =>
      result(`${person.id}-${at}`, person.id, { encounter: { reference: `Encounter/${person.id}` } }),
    ),
  ];
  const entry = (resource) => ({
    resource,
    request: { method: "PUT", url: `${resource.resourceType}/${resource.id}` },
  });
  for (const person of groups.flat())
    await ehr.load(JSON.stringify({ resourceType: "Bundle", type: "transaction", entry: chart(person).map(entry) }));
  // The loading is behind it, so that neither time has it.
  if (JUDGES_SPEED) await setTimeout(31_000);
  await net.run(...line, "--once");
  const times = [];
  for (const people of groups) {
    await allow(people);
    times.push(
      await seconds(async () => {
        const { round } = await net.run(...line, "--once");
        expect(
          round.resources === 5 * people.length,
          `${round.resources} resources are written of ${people.length} patients`,
        );
      }),
    );
  }
  return times;
}

await check(async () => {
  const [ehr, people] = [await sekmet(), await patients(1, SYNTHEA)];
  const line = ["sync", ehr.url, "--as", "doctor-a"];
  const loaded = await throughKills(ehr, line, people);
  let equal = 0;
  for (const [at, person] of people.entries()) equal += await compared(ehr, person, loaded[at]);
  const change = await followed(ehr, line, people[0], loaded[0]);
  const [few, all] = await many(ehr, line, [await patients(SYNTHEA + 1, FEW), await patients(SYNTHEA + FEW + 1, MANY)]);
  expect(!JUDGES_SPEED || change <= CHANGE_S_MAX, "a change takes too long");
  expect(!JUDGES_SPEED || all <= GROWTH_MAX * few, "the time grows faster than the number of patients");
  return `${equal} of ${loaded.flat().length} resources once and byte for byte after ${KILLS} kills; a change in ${change.toFixed(1)} s; ${FEW} patients in ${few.toFixed(1)} s, ${MANY} in ${all.toFixed(1)} s`;
});
