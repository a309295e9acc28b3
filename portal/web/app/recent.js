// The lists that the inbox and the notifications repeat. They leave out what is old, so their cost does not grow with the years.

import { unlessOlderPeer } from "../../../sdk/javascript/src/health/refusals.js";
import { allCharts } from "./charts.js";
import { all } from "./sdk.js";

/** @import { RecentChart } from "./model.js" */
/** @import { Listed } from "./sdk.js" */
/** @import { Session } from "./session.js" */

const DAY_SECONDS = 86_400;
/** The inbox shows nothing that is finished and older. */
const RECENT_DAYS = 30;

/** It changes once a day. @param {Session} me */
export const recentFrom = (me) => (Math.floor(me.now() / DAY_SECONDS) - RECENT_DAYS) * DAY_SECONDS;

/** Each patient with a readable record. An entry covers what was stored from its `from` on. @param {Session} me @returns {Promise<(RecentChart & { from: number })[]>} */
export async function recentCharts(me, from = recentFrom(me), contracts = me.contracts) {
  const charts = await all(contracts.records.listRecentCharts, me.purpose, from).catch(unlessOlderPeer);
  if (charts) return charts.map((it) => ({ ...it, from }));
  const readable = (await allCharts(me)).filter((it) => it.records > 0);
  return readable.map((it) => ({ ...it, added: it.records, revised: [], from: 0 }));
}

/**
 * Whether a patient's listed records include all that an entry covers. After a failover they can come from a peer that is behind.
 * @param {RecentChart & { from: number }} chart @param {Listed[]} [records]
 */
export function isListed({ from, added, revised }, records) {
  const keys = new Set(records?.map((it) => it.dataKey));
  return records?.filter((it) => it.created >= from).length === added && revised.every((it) => keys.has(it));
}

/** All offers to the caller, and at least the answered referrals from that time on. @param {Session} me */
export function recentReferrals(me, from = recentFrom(me), contracts = me.contracts) {
  const start = `.${`${from}`.padStart(20, "0")}`;
  const list = (/** @type {string} */ after, /** @type {number} */ limit) =>
    contracts.consent.listReferrals(after || start, limit);
  return all(list);
}
