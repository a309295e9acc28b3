// What the checks of feeds share: the samples, their preview, and the independent judge.

import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { DATA } from "../../../javascript/test/data.js";
import { PYTHON } from "../python.js";
import { HERE, net, WORK } from "../stage.js";

export const FEED = `${DATA}/hl7v2/simulated-hospital/messages.hl7`;
export const ZONE = ["--time-zone", "Europe/London"];

/**
 * `gaps` has the resource types that the reader is told may be missing, or `*`. `number` has the patient's record numbers.
 * @typedef {{ name: string, file: string, number?: string, identifier?: string, chart: any, gaps: string[] }} Case
 * @typedef {{ name: string, counts: Record<string, number>, wrong: string[], lost: string[] }} Verdict
 */

/** @param {any} chart @returns {string[]} */
export const gapsOf = (chart) => chart.missing.flatMap((/** @type {any} */ gap) => gap.types ?? ["*"]);

/** One case for each patient of a file. @param {string} file @returns {Promise<Case[]>} */
export async function previewed(file) {
  /** @type {{ patients: { chart: any, identifiers: string[], missing: { what: string }[] }[] }} */
  const { patients } = await net.run("sync-preview", file, ...ZONE);
  return patients.map(({ chart, identifiers, missing }) => ({
    name: file.split("/").slice(-2).join("/"),
    file,
    number: file === FEED ? identifiers.map((token) => token.split("|")[1]).join(" ") : undefined,
    identifier: identifiers[0],
    chart,
    gaps: [...gapsOf(chart), ...missing.map(({ what }) => (what === "data" ? "*" : what))],
  }));
}

/** @param {Case[]} cases @returns {Verdict[]} */
export function judged(cases) {
  writeFileSync(`${WORK}/cases.json`, JSON.stringify(cases));
  const line = ["-B", `${HERE}feeds/judge.py`, `${WORK}/cases.json`];
  return JSON.parse(`${execFileSync(`${PYTHON}/python`, line, { maxBuffer: 1 << 28 })}`);
}

/** @param {Verdict[]} verdicts @param {string} count */
export const total = (verdicts, count) => verdicts.reduce((sum, { counts }) => sum + (counts[count] ?? 0), 0);
