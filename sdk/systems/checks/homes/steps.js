// Small steps of the check `home-systems`.

import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { ndjson } from "../../test/scene.js";
import { net, WORK } from "../stage.js";

/** @typedef {{ name: string, id: string }} Patient */

const TIMEOUT_MS = 180_000;

/** @param {string} line */
export const run = (line) => net.run(...line.split(" "));

/**
 * @param {string} name
 * @param {string} hospital
 * @returns {Promise<Patient>}
 */
export async function register(name, hospital) {
  return { name, id: (await run(`identity register ${name} --organisation ${hospital} --role patient`)).subject };
}

/**
 * Replaces the one file of an EHR's export directory, and returns the directory.
 * @param {string} name
 * @param {object[]} resources
 * @returns {string}
 */
export function writeExport(name, resources) {
  mkdirSync(`${WORK}/${name}`, { recursive: true });
  writeFileSync(`${WORK}/next`, ndjson(resources));
  renameSync(`${WORK}/next`, `${WORK}/${name}/all.ndjson`);
  return `${WORK}/${name}`;
}

/**
 * Hides the registrars of these hospitals, so that commands do not register them as key-share holders.
 * @param {...string} hospitals
 * @returns {() => void} Brings them back.
 */
export function hideRegistrars(...hospitals) {
  const path = `${net.dir}/network.json`;
  const setRole = (/** @type {string | null} */ role) => {
    const file = JSON.parse(readFileSync(path, "utf8"));
    for (const name of hospitals) file.users.find((it) => it.name === `registrar-${name}`).role = role;
    writeFileSync(`${path}.next`, JSON.stringify(file));
    renameSync(`${path}.next`, path);
  };
  setRole(null);
  return () => setRole("hospital-admin");
}

/** @param {...string} names The nodes to kill. */
export function stop(...names) {
  const { nodes } = JSON.parse(readFileSync(`${net.dir}/network.json`, "utf8"));
  for (const node of nodes.filter((it) => names.includes(it.name)))
    process.kill(Number.parseInt(readFileSync(node.pid_file, "utf8"), 10), "SIGKILL");
}

/**
 * Repeats an assertion until it holds.
 * @param {() => unknown} assertion
 */
export async function eventually(assertion) {
  for (const deadline = Date.now() + TIMEOUT_MS; ; await setTimeout(2000)) {
    try {
      return await assertion();
    } catch (error) {
      if (Date.now() > deadline) throw error;
    }
  }
}
