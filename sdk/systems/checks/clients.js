// fhir-clients: others' clients and judges at the facade, over Synthea's patients.

import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { promisify } from "node:util";
import { MedplumClient } from "@medplum/core";
import { Client } from "fhir-kit-client";
import { result } from "../test/ehr.js";
import { PYTHON } from "./python.js";
import { configured } from "./sekmet.js";
import { app, launched } from "./smart.js";
import { allow, atTheEnd, check, each, expect, HERE, net, patients, SYNTHEA, synthea, WORK } from "./stage.js";

const run = promisify(execFile);

/** Each reads a patient, searches their results page by page, and writes one; it answers the family name, the count, and the new id. */
const CLIENTS = {
  async "fhir-kit-client"({ url, token }, id, body) {
    const client = new Client({ baseUrl: url, bearerToken: token });
    let [count, bundle] = [
      0,
      await client.search({ resourceType: "Observation", searchParams: { patient: id, _count: 20 } }),
    ];
    for (; bundle; bundle = await client.nextPage({ bundle })) count += bundle.entry.length;
    const { name } = await client.read({ resourceType: "Patient", id });
    return [name[0].family, count, (await client.create({ resourceType: "Observation", body })).id];
  },
  async "@medplum/core"({ url, token }, id, body) {
    const client = new MedplumClient({
      baseUrl: new URL("/", url).href,
      fhirUrlPath: "fhir/",
      accessToken: token,
      fetch,
    });
    let count = 0;
    for await (const page of client.searchResourcePages("Observation", { patient: `Patient/${id}`, _count: "20" }))
      count += page.length;
    return [(await client.readResource("Patient", id)).name[0].family, count, (await client.createResource(body)).id];
  },
  fhirpy: async ({ url, token }, id, body) =>
    JSON.parse(
      (await run(`${PYTHON}/python`, [`${HERE}judges.py`, "fhirpy", url, token, id, JSON.stringify(body)])).stdout,
    ),
  fhirclient: launched,
};

async function served(people, charts, ...more) {
  const lines = people.map((it, at) => `${it.id},Patient/${charts[at][0].id}\n`);
  writeFileSync(`${WORK}/patients.csv`, lines.join(""));
  await allow(people);
  await each(people, (it) => net.run("consent", "grant", "--to", "doctor-a", "--purpose", "TREAT", "--as", it.name));
  await net.run("sync", SYNTHEA, "--patients", `${WORK}/patients.csv`, "--once", "--as", "doctor-a");
  const facade = net.start("fhir", "serve", "--port", "0", "--admit", "--as", "doctor-a", ...more);
  atTheEnd(facade.kill);
  return facade.next();
}

async function smoke({ url, token }) {
  const { options } = await configured({ carecord: { base_url: url, auth: { type: "bearer", token } } });
  const { stdout } = await run(
    `${PYTHON}/sekmet`,
    ["scenario", "run", "conformance_smoke", "--peer", "carecord", "--no-serve"],
    options,
  );
  return /\d+\/\d+ scenarios passed/.exec(stdout)[0];
}

await check(async () => {
  const [people, charts] = [
    await patients(1, Number(process.env.SYNTHEA_PATIENTS)),
    synthea().charts.map((it) => JSON.parse(it).entry.map(({ resource }) => resource)),
  ];
  const facade = await served(people, charts, ...(await app()));
  const get = async (path) =>
    (await fetch(`${facade.url}/${path}`, { headers: { authorization: `Bearer ${facade.token}` } })).text();
  const judged = [await get("metadata")];
  for (const { id } of people) judged.push(await get(`Patient/${id}/$summary`));
  writeFileSync(`${WORK}/summaries.ndjson`, judged.join("\n"));
  const sound = Number(
    (await run(`${PYTHON}/python`, [`${HERE}judges.py`, "summaries", `${WORK}/summaries.ndjson`])).stdout,
  );
  expect(sound === people.length, "not all summaries are sound");
  const worked = [];
  for (const [at, [name, client]] of Object.entries(CLIENTS).entries()) {
    const [family, count, made] = await client(facade, people[at].id, result(undefined, people[at].id));
    const { finds } = await net.run("record", "search", "http://example.org|glucose", "--as", people[at].name);
    const results = charts[at].filter((it) => it.resourceType === "Observation");
    const [found, wanted] = [
      [family, count, finds.length, made.slice(0, 32)],
      [charts[at][0].name[0].family, results.length, 1, people[at].id],
    ];
    if (`${found}` === `${wanted}`) worked.push(name);
    else expect(false, `${name} has ${found} for ${wanted}`);
  }
  return `${worked.join(", ")} read, search and write; conformance_smoke: ${await smoke(facade)}; ${sound} of ${people.length} summaries are sound`;
});
