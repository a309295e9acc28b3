// A clinician's patients, one entry each. Listing them opens nothing, and is in no access log.

import { hex } from "../../../sdk/javascript/src/bytes.js";
import { grouped, ownerOf } from "../../../sdk/javascript/src/health/chart.js";
import { unlessOlderPeer } from "../../../sdk/javascript/src/health/refusals.js";
import { all, sha256 } from "./sdk.js";

/** @import { ListedChart } from "./model.js" */
/** @import { Session } from "./session.js" */

const FIRST_PATIENTS = 50;

/** @param {Session} me @returns {Promise<ListedChart[]>} */
export const allCharts = async (me) =>
  (await all(me.contracts.records.listCharts, me.purpose).catch(unlessOlderPeer)) ?? fromOlderPeer(me);

/** Enough for one screen. @param {Session} me @returns {Promise<{ charts: ListedChart[], hasMore: boolean }>} */
export async function firstCharts(me) {
  const charts = [];
  let after = "";
  do {
    const page = await me.contracts.records.listCharts(me.purpose, after, FIRST_PATIENTS).catch(unlessOlderPeer);
    if (!page || ("moved" in page && page.moved)) return { charts: await allCharts(me), hasMore: false };
    charts.push(...page.items);
    after = page.next;
  } while (after && charts.length < FIRST_PATIENTS);
  return { charts, hasMore: after !== "" };
}

/** @param {Session} me */
async function fromOlderPeer({ id, contracts, purpose }) {
  const records = grouped(await all(contracts.records.listForMe, purpose), ownerOf);
  const grants = grouped(await all(contracts.consent.listForMe), (it) => it.patient);
  const listed = async (/** @type {string} */ owner) => {
    const own = records.get(owner) ?? [];
    return {
      owner,
      records: own.length,
      digest: hex(await sha256([owner, ...own.map((it) => `${it.id}/${it.version} `)])).slice(0, 24),
      versionsByOthers: own.reduce((sum, it) => sum + (it.author === id ? 0 : it.version), 0),
      grants: grants.get(owner) ?? [],
    };
  };
  return Promise.all(Array.from(new Set([...records.keys(), ...grants.keys()]), listed));
}
