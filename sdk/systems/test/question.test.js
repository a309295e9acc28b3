// `carecord question answer` refuses a source from which it would count too few.

import assert from "node:assert/strict";
import { utimesSync } from "node:fs";
import { after, before, test } from "node:test";
import { fromFolder } from "../../javascript/src/node/index.js";
import { network } from "../../javascript/test/network.js";
import { about, concept, ehr, outcome, patient } from "./ehr.js";
import { fails, ndjson } from "./scene.js";

const resources = [];
let net;

before(async () => {
  net = await network("doctor-a", "doctor-b", "researcher");
  await run("question pool --hospital HospitalA --hospital HospitalB --as researcher");
  for (const it of "ab") await run(`question agree --answerer doctor-${it} --as registrar-${it}`);
  for (const name of ["one", "two"]) {
    await run(`identity register ${name} --organisation HospitalA --role patient`);
    await run(`question join --as ${name}`);
    resources.push(
      patient(name, await fromFolder(net.dir, name), { gender: "female" }),
      about("Condition", name, name, { code: concept("asthma") }),
    );
  }
});
after(() => net.down());

const run = (line) => net.run(...line.split(" "));
const ask = (criterion) => run(`question ask --where ${criterion} --epsilon 0.2 --as researcher`);
/** The criteria of the queries that it answers. */
const answer = async (source) =>
  (await run(`question answer ${source} --as doctor-a`)).answered.flatMap((it) => it.wording.all);
const refusing = (type) => (url) =>
  url.pathname.includes(`/${type}`) ? [403, outcome("error", "forbidden")] : undefined;

test("a refused search blocks only the queries that need its type", async (t) => {
  const server = await ehr(t, resources);
  await ask("has=asthma");
  await ask("sex=female");
  server.mischief = refusing("Condition");
  await fails(answer(server.url), /did not deliver all Condition resources/);
  await fails(answer(`${server.url} --few --unused Observation`), /all Condition resources/);
  server.mischief = refusing("Encounter");
  assert.deepEqual(await answer(server.url), ["has=asthma"]);
});

test("a type that the EHR does not use may be refused", async (t) => {
  const server = Object.assign(await ehr(t, resources), { mischief: refusing("Observation") });
  await ask("lacks=asthma");
  await fails(answer(server.url), /--unused Observation/);
  server.mischief = (url) => (url.searchParams.has("category") ? undefined : refusing("Observation")(url));
  const [{ narrowedTypes, absentTypes }] = (await run(`question answer ${server.url} --as doctor-a`)).answered;
  assert.deepEqual([narrowedTypes, absentTypes.includes("Procedure")], [["Observation"], true]);
  await ask("lacks=asthma");
  server.mischief = refusing("Observation");
  assert.deepEqual(await answer(`${server.url} --unused Observation`), ["lacks=asthma"]);
});

test("a prescription whose Medication is refused is not counted as none", async (t) => {
  const order = about("MedicationRequest", "r", "one", { medicationReference: { reference: "Medication/m" } });
  const drug = { resourceType: "Medication", id: "m", code: concept("albuterol") };
  const server = Object.assign(await ehr(t, [...resources, order, drug]), { mischief: refusing("Medication/") });
  await ask("has=albuterol");
  await fails(answer(server.url), /all Medication resources/);
  server.mischief = () => undefined;
  assert.deepEqual(await answer(server.url), ["has=albuterol"]);
});

test("an export may lack only a participant whom the server does not have", async (t) => {
  const [server, exported] = [await ehr(t, resources), resources.slice(0, 2)];
  server.mischief = ({ pathname }, { method }) => {
    const output = exported.map((it, index) => ({ type: it.resourceType, url: `${server.url}/file/${index}` }));
    if (method === "DELETE") return [202];
    if (pathname.endsWith("export")) return [202, "", { "content-location": `${server.url}/job` }];
    if (pathname.endsWith("job")) return [200, { output }];
    if (pathname.includes("/file/")) return [200, exported[pathname.at(-1)]];
  };
  await ask("has=asthma");
  await fails(answer(`${server.url} --via bulk --few`), /the server has this patient, and the export does not/);
  server.resources = exported;
  assert.deepEqual(await answer(`${server.url} --via bulk`), ["has=asthma"]);
});

test("a file that lacks a mapped participant needs --few", async () => {
  const file = net.file("export.ndjson", ndjson(resources.slice(0, 2)));
  utimesSync(`${net.root}/${file}`, 1, 1);
  const source = `${file} --patients ${net.file("patients.csv", "one,Patient/one\ntwo,Patient/two\n")}`;
  await ask("has=asthma");
  await fails(answer(source), /has opted in, but would not be counted/);
  assert.deepEqual(await answer(`${source} --few`), ["has=asthma"]);
});

test("a resource that is cut short, or that names no patient, is not counted as none", async () => {
  const [own, asthma, ...others] = resources;
  const source = (changed) => {
    const file = net.file("changed.ndjson", ndjson([own, { ...asthma, ...changed }, ...others]));
    utimesSync(`${net.root}/${file}`, 1, 1);
    return file;
  };
  await ask("has=asthma");
  for (const changed of [{ code: undefined, meta: { tag: [{ code: "SUBSETTED" }] } }, { subject: { display: "One" } }])
    await fails(answer(source(changed)), /all Condition resources/);
  assert.deepEqual(await answer(source({})), ["has=asthma"]);
});
