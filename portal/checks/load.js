// portal-load: people of the SDK, whose requests are those of the pages. A request's time is from its start to its whole answer.

import { readFileSync } from "node:fs";
import { Portal, utf8 } from "../../sdk/javascript/src/index.js";
import { network, personOf, signUp } from "../../sdk/javascript/test/network.js";
import { allowManySignUps } from "./people.js";

const PEOPLE = 200;
const CROWD = 10 * PEOPLE;
const P95_MS_MAX = 1000;
const MIB_MAX = 512;
const AS_PAGES = { patienceMs: 30_000 };

const net = await network();
const [home, times, wrong] = [`${net.dir}/portals/HospitalA`, [], []];
const plainFetch = fetch;
let busy = 0;
globalThis.fetch = async (...request) => {
  const begun = performance.now();
  const answer = await plainFetch(...request);
  const whole = new Response(await answer.arrayBuffer(), answer);
  times.push(performance.now() - begun);
  busy += Number(answer.status === 503);
  return whole;
};
const peakMiB = () =>
  Math.round(
    /VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${readFileSync(`${home}/pid`, "utf8").trim()}/status`, "utf8"))[1] / 1024,
  );
const failures = async (count, work) =>
  (await Promise.allSettled(Array.from({ length: count }, (_, at) => work(at)))).flatMap((it) => it.reason ?? []);

try {
  await allowManySignUps(net);
  const [portal, people] = [await Portal.at(net.url), []];
  const failed = await failures(PEOPLE, async (at) => {
    const person = await personOf(portal, await signUp(portal, net.url, `+447700900${200 + at}`), AS_PAGES);
    await person.records.add(utf8("as expected"), { card: { title: "Result" } });
    const [record] = await person.records.mine();
    await person.records.open(record.id, "PATRQT");
    people.push({ person, record });
  });
  const [p95, count, usual] = [
    Math.round(times.sort((a, b) => a - b)[Math.floor(0.95 * times.length)]),
    times.length,
    peakMiB(),
  ];
  const before = busy;
  const crowd = await failures(CROWD, (at) => {
    const { person, record } = people[at % people.length];
    return person.records.open(record.id, "PATRQT");
  });
  const isClear = (it) => ["CR-POR-002", "CR-GW-008"].includes(it.code) && it.comeAgainMs;
  wrong.push(...[...failed, ...crowd.filter((it) => !isClear(it))].map((it) => `${it.code}: ${it.message}`));
  if (p95 > P95_MS_MAX || peakMiB() > MIB_MAX) wrong.push("too slow or too large");
  const figure = `${PEOPLE} people: ${failed.length} errors, p95 of ${count} requests ${p95} ms, ${usual} MiB; ${CROWD} at once: ${CROWD - crowd.length} served, ${busy - before} times told to retry, ${peakMiB()} MiB`;
  console.log(JSON.stringify({ figure, wrong: [...new Set(wrong)] }));
} finally {
  await net.down();
}
