// One check of the inbox. A chart in which nothing waits is not listed again until the digest of its recent records changes.

import { grouped, ownerOf } from "../../../../../sdk/javascript/src/health/chart.js";
import { arrivalsOf } from "../../health/arrivals.js";
import { withholding } from "../../health/screening.js";
import { readPrivate, updatePrivate } from "../../private-store.js";
import { isListed, recentCharts, recentFrom } from "../../recent.js";
import { pendingRequests } from "../../requests/pending.js";
import { readableOnce } from "../../visits/schedule.js";

/** @import { Session } from "../../session.js" */
/** @typedef {{ since: number, digests: string[], hasRequests?: true }} Settled `since` is when all charts were last listed. Without `hasRequests`, an earlier release stored it, for which a message that was read was finished */
/** @typedef {Awaited<ReturnType<typeof unsettled>>} Unsettled */
/** @typedef {ReturnType<typeof inboxRound>} Round */

const SETTLED = "inbox-settled";
/** All charts are listed this often, which finds old messages that have become readable, and drops old results. */
const SETTLED_SECONDS = 7 * 86_400;
/** As many as fit into one private value. */
const SETTLED_MAX = 18_000;

/** @param {Session} me @param contracts those whose lists tell what has changed */
export function inboxRound(me, contracts = me.contracts) {
  const listing = unsettled(me, contracts);
  const requests = listing.then(({ records }) => pendingRequests(me, records));
  return {
    contracts,
    readable: readableOnce(me),
    records: listing.then((it) => it.records),
    requests,
    /** The patients whose records wait for their screening are undefined if that could not be checked. */
    results: listing.then((it) =>
      Promise.all([settle(me, it, requests), withholding(me, it.charts).catch(() => undefined)]),
    ),
  };
}

/** @param {Session} me @param {Session["contracts"]} contracts */
async function unsettled(me, contracts) {
  const [charts, stored] = await Promise.all([recentCharts(me, recentFrom(me), contracts), readPrivate(me, SETTLED)]);
  const isWhole = !stored?.hasRequests || me.now() > stored.since + SETTLED_SECONDS;
  /** @type {Settled} */
  const { since, digests } = isWhole ? { since: me.now(), digests: [] } : stored;
  const settled = new Set(digests);
  await me.forgetOthers(charts.map((it) => it.owner));
  const patients = charts.filter((it) => !settled.has(it.digest)).map((it) => it.owner);
  return { charts, settled, since, isWhole, records: await (isWhole ? me.readable() : me.readableOf(...patients)) };
}

/** Returns the new results, and remembers the charts in which nothing waits. @param {Session} me @param {Unsettled} listing @param {ReturnType<typeof pendingRequests>} requests */
async function settle(me, { charts, settled, since, isWhole, records }, requests) {
  const [arrivals, pending] = await Promise.all([arrivalsOf(me, records, isWhole), requests.catch(() => undefined)]);
  const checked = grouped(records, ownerOf);
  const waiting = new Set([...arrivals.waiting, ...(pending?.unsettled ?? checked.keys())]);
  const digests = charts
    .filter((it) => settled.has(it.digest) || (isListed(it, checked.get(it.owner)) && !waiting.has(it.owner)))
    .map((it) => it.digest)
    .slice(0, SETTLED_MAX);
  // Without this the same charts are only listed again.
  if (isWhole || digests.length !== settled.size || digests.some((it) => !settled.has(it)))
    await updatePrivate(me, SETTLED, () => ({ since, digests, hasRequests: true })).catch(() => {});
  return { patients: arrivals.patients, unchecked: arrivals.unchecked };
}
