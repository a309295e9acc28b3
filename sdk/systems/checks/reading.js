// Synchronising patients as a hospital, and reading their charts as a doctor of another hospital.

import { writeFileSync } from "node:fs";
import { atTheEnd, each, net, WORK } from "./stage.js";

const DOCTORS = { HospitalA: "doctor-a", HospitalB: "doctor-b" };
const READER = "doctor-b";

/**
 * Lets the reader read these people's charts, and starts the reader's FHIR API.
 * @returns {Promise<(path: string) => Promise<any>>} Gets the JSON at a path or URL.
 */
export async function reader(people) {
  await each(people, (it) => net.run("consent", "grant", "--to", READER, "--purpose", "TREAT", "--as", it.name));
  const server = net.start("fhir", "serve", "--port", "0", "--as", READER);
  atTheEnd(server.kill);
  const { url, token } = await server.next();
  return async (path) =>
    (await fetch(new URL(path, `${url}/`), { headers: { authorization: `Bearer ${token}` } })).json();
}

/**
 * Runs one round of `carecord sync`. Returns its report, which it also prints if it fails.
 * @param {{ source: string, name: string, hospital?: string, options?: string[] }} system
 * @param {[{ id: string }, string][]} links Each person, with a reference or identifier of their Patient in the source.
 * @returns {Promise<{ isOk: boolean, report: string }>}
 */
export async function syncOnce({ source, name, hospital = "HospitalA", options = [] }, links) {
  const list = `${WORK}/${name}.csv`;
  writeFileSync(list, links.map(([person, patient]) => `${person.id},${patient}\n`).join(""));
  return net
    .text("sync", source, "--name", name, "--patients", list, "--once", "--as", DOCTORS[hospital], ...options)
    .then(
      (report) => ({ isOk: true, report }),
      (error) => ({ isOk: false, report: `${error.stderr} ${error.stdout}` }),
    );
}
