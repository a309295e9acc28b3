// An exact federated count over patients of one hospital, of whom half are on its home channel.

import assert from "node:assert/strict";
import { patient } from "../../test/ehr.js";
import { register, run, writeExport } from "./steps.js";

/** @typedef {import("./steps.js").Patient} Patient */

/** Half of each cohort is female. Only both cohorts together reach the smallest group that is released. */
const COHORT = 12;

/**
 * @param {string} prefix
 * @returns {Promise<Patient[]>}
 */
export async function registerCohort(prefix) {
  const all = [];
  for (let number = 0; number < COHORT; number++) all.push(await register(`${prefix}-${number}`, "A"));
  return all;
}

/**
 * Everybody opts in. One woman then moves to the home channel, and one opts out.
 * @param {Patient[]} onMain
 * @param {Patient[]} atHome
 * @returns {Promise<number>} How many women are counted.
 */
export async function countAcrossChannels(onMain, atHome) {
  const [all, leaving] = [[...onMain, ...atHome], atHome[0].name];
  const charts = all.map((it, at) => patient(it.name, it, { gender: at % 2 ? "male" : "female" }));
  const sources = { A: writeExport("cohort", charts), D: writeExport("other", [patient("nobody")]) };
  const { pool } = await run("question pool --hospital A --hospital D --exact --as doctor-G");
  for (const it of "AD") await run(`question agree --answerer doctor-${it} --as registrar-${it}`);
  for (const { name } of all) await run(`question join --as ${name}`);
  await run(`home move ${onMain[0].name} --to A`);
  await run(`question leave --as ${leaving}`);
  await run("question ask --where sex=female --exact --as doctor-G");
  for (const it of "AD") await run(`question answer ${sources[it]} --as doctor-${it}`);
  const [{ count }] = (await run("question result --as doctor-G")).groups;
  assert.equal(count, COHORT - 1);
  const { entries } = await run(`audit list --as ${leaving}`);
  const logged = entries.filter((it) => JSON.stringify(it).includes(pool.id));
  assert.equal(logged.length, 2, "the audit log lacks the opt-in or the opt-out");
  return count;
}
