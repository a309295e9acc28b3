// The processes of the network that soak.sh has set up, and one reading of all of them.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { lstatSync, openSync, readdirSync, readFileSync } from "node:fs";
import http from "node:http";
import https from "node:https";
import { text } from "node:stream/consumers";
import { commands } from "../../../../sdk/javascript/test/network.js";
import { heapOf, processIds, usageOf } from "./processes.js";

/** @typedef {{ name: string, pid: number, member?: string, metrics?: string }} Watched a process, and the URL of its metrics */
/** @typedef {Record<string, number>} Gauges by resource */
/** @typedef {{ heights: Record<string, number>, transactions: Record<string, number> }} Ledger by channel */
/**
 * @typedef {object} Reading
 * @property {Record<string, Gauges>} gauges by process
 * @property {Record<string, Ledger>} ledgers by member
 * @property {number} blocksSent by all orderers, without their answers to questions for the height
 */

export const MEMBERS = ["HospitalA", "HospitalB", "Insurer"];

const read = (/** @type {string} */ path) => readFileSync(path, "utf8");

/** The id of a user whom soak.sh registered. @param {string} user */
export const idOf = (user) => read(`${user}.id`).trim();

/** Runs a command on a member's host, and returns its JSON. @param {string} member @param {string[]} words */
export const on = (member, ...words) => commands(member, ".").run(...words);

/** Its output goes to NAME.log. @param {string} name @param {string} program @param {string[]} words @returns {Watched} */
export function start(name, program, ...words) {
  const log = openSync(`${name}.log`, "w");
  const child = spawn(program, words, { stdio: ["ignore", log, log] });
  child.unref();
  return { name, pid: Number(child.pid) };
}

/** The nodes, the portal, sync and the chaincode service. */
export function servers() {
  /** @type {Watched[]} */
  const found = [{ name: "chaincode service", pid: Number(read("chaincode.pid")) }];
  for (const member of MEMBERS) {
    for (const node of JSON.parse(read(`${member}/network.json`)).nodes) {
      const pid = Number(read(`${member}/${node.pid_file}`));
      found.push({
        name: `${member} ${node.role}`,
        pid,
        member,
        metrics: `https://${node.operations_address}/metrics`,
      });
    }
  }
  const pidFiles = { "portal-HospitalA": "portals/HospitalA/pid", "sync-Wards": "services/HospitalA/sync-Wards.pid" };
  for (const [service, pidFile] of Object.entries(pidFiles)) {
    const [{ labels, targets }] = JSON.parse(read(`HospitalA/services/HospitalA/${service}.json`));
    const pid = Number(read(`HospitalA/${pidFile}`));
    found.push({ name: `HospitalA ${labels.job}`, pid, member: "HospitalA", metrics: `http://${targets[0]}/metrics` });
  }
  return found;
}

/** @param {Watched[]} watched @returns {Promise<Reading>} */
export async function readAll(watched) {
  /** @type {Reading} */
  const reading = { gauges: { machine: { processes: processIds().length } }, ledgers: {}, blocksSent: 0 };
  for (const { name, pid, member, metrics } of watched) {
    reading.gauges[name] = { ...usageOf(name, pid), ...heapOf(pid) };
    if (!member || !metrics) continue;
    const series = await scrape(member, metrics);
    Object.assign(reading.gauges[name], gaugesIn(series));
    if (name.endsWith(" peer")) {
      const heights = sumsBy(series, "ledger_blockchain_height", "channel");
      reading.ledgers[member] = { heights, transactions: sumsBy(series, "ledger_transaction_count", "channel") };
    } else if (name.endsWith(" orderer")) {
      // A peer's stream never completes. A question for the height is a request that completes after one block.
      const questions = sumsBy(series, "deliver_requests_completed", "success").true ?? 0;
      reading.blocksSent += sum(series, "deliver_blocks_sent") - questions;
    }
  }
  return reading;
}

/** @param {string[]} series */
function gaugesIn(series) {
  // Version 0.4.0 has only the counters of block streams.
  const { streams, tasks } = sumsBy(series, "carecord_open_resources", "resource");
  const blockStreams = sum(series, "deliver_streams_opened") - sum(series, "deliver_streams_closed");
  return { "block streams": blockStreams, ...(tasks !== undefined && { streams, tasks }) };
}

/** The lines of a process's metrics. @param {string} member @param {string} url */
async function scrape(member, url) {
  const domain = member.toLowerCase();
  const ca = read(`${member}/organizations/peerOrganizations/${domain}/tlsca/tlsca.${domain}-cert.pem`);
  const headers = { authorization: `Bearer ${read(`${member}/metrics-tokens/${member}MSP`).trim()}` };
  const client = url.startsWith("https") ? https : http;
  const [response] = await once(client.get(url, { ca, headers, agent: false }), "response");
  if (response.statusCode !== 200) throw new Error(`${url} answered ${response.statusCode}`);
  return (await text(response)).split("\n");
}

/** @param {string[]} series @param {string} metric @param {string} label */
function sumsBy(series, metric, label) {
  /** @type {Record<string, number>} */
  const sums = {};
  for (const line of series) {
    if (!line.startsWith(`${metric}{`) && !line.startsWith(`${metric} `)) continue;
    const value = line.match(`[{,]${label}="([^"]*)"`)?.[1] ?? "";
    sums[value] = (sums[value] ?? 0) + Number(line.slice(line.lastIndexOf(" ")));
  }
  return sums;
}

/** @param {string[]} series @param {string} metric */
const sum = (series, metric) => sumsBy(series, metric, "")[""] ?? 0;

/** The sizes of the files under a directory, by path. @param {string} directory */
export function fileSizes(directory) {
  /** @type {Record<string, number>} */
  const sizes = {};
  for (const entry of readdirSync(directory, { withFileTypes: true })) {
    const path = `${directory}/${entry.name}`;
    try {
      Object.assign(sizes, entry.isDirectory() ? fileSizes(path) : { [path]: lstatSync(path).size });
    } catch (error) {
      // A node has just replaced or deleted it.
      if (error.code !== "ENOENT") throw error;
    }
  }
  return sizes;
}
