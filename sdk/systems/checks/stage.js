// The network that the acceptance has brought up, with patients `patient-0001` and so on. A check ends with one line of JSON.

import { mkdirSync, readdirSync, readFileSync } from "node:fs";
import { fromFolder } from "../../javascript/src/node/index.js";
import { DATA } from "../../javascript/test/data.js";
import { commands } from "../../javascript/test/network.js";

export const net = commands(process.env.CARECORD_DIR);
export const WORK = `${net.dir}/check`;
export const HERE = new URL(".", import.meta.url).pathname;
export const SYNTHEA = `${DATA}/synthea-r4`;

const wrong = [];
const endings = [];

export const expect = (holds, otherwise) => holds || wrong.push(otherwise);
export const atTheEnd = (ending) => endings.push(ending);

export async function check(work) {
  mkdirSync(WORK, { recursive: true });
  const figure = await work().catch(
    (error) => wrong.push(`${error.stack} ${error.stdout ?? ""}`.slice(0, 1500)) && "broken off",
  );
  for (const ending of endings.reverse()) await ending();
  console.log(JSON.stringify({ figure, wrong: [...new Set(wrong)].slice(0, 20) }));
}

/** Synthea's bundles as texts: those of hospitals and practitioners, and the patients'. */
export function synthea() {
  const names = readdirSync(SYNTHEA)
    .filter((it) => it.endsWith(".json"))
    .sort();
  const read = (isPatients) =>
    names.filter((it) => it.includes("_") === isPatients).map((it) => readFileSync(`${SYNTHEA}/${it}`, "utf8"));
  return { common: read(false), charts: read(true) };
}

/** Patients from a number on, over the connections of one. */
export async function patients(first, count) {
  const all = [];
  for (let number = first; number < first + count; number++) {
    const name = `patient-${`${number}`.padStart(4, "0")}`;
    all.push(Object.assign(await fromFolder(net.dir, name), { name }));
    all.at(-1).gateway.transport = all[0].gateway.transport;
  }
  return all;
}

/** Sixteen at a time; answers in their order. */
export async function each(things, work) {
  const [answers, waiting] = [[], things.entries()];
  const worker = async () => {
    for (const [at, thing] of waiting) answers[at] = await work(thing, at);
  };
  await Promise.all(Array.from({ length: 16 }, worker));
  return answers;
}

export const allow = (people) =>
  each(people, (it) => it.contracts.records.grantWrite(crypto.randomUUID().replaceAll("-", ""), it.org));
