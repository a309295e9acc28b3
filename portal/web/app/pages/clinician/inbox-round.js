// One check of the inbox. A chart in which nothing waits is not listed again until the digest of its recent records changes.

import { grouped, ownerOf } from "../../../../../sdk/javascript/src/health/chart.js";
import { arrivalsOf } from "../../health/arrivals.js";
import { withholding } from "../../health/screening.js";
import { unseenRecords } from "../../messages/unread.js";
import { readPrivate, updatePrivate } from "../../private-store.js";
import { isListed, recentCharts } from "../../recent.js";
import { readableOnce } from "../../visits/schedule.js";

/** @import { Session } from "../../session.js" */
/** @typedef {{ since: number, digests: string[] }} Settled `since` is when all charts were last listed */
/** @typedef {Awaited<ReturnType<typeof unsettled>>} Unsettled */
/** @typedef {ReturnType<typeof inboxRound>} Round */

const SETTLED = "inbox-settled";
/** All charts are listed this often, which finds old messages that have become readable, and drops old results. */
const SETTLED_SECONDS = 7 * 86_400;
/** As many as fit into one private value. */
const SETTLED_MAX = 18_000;

/** @param {Session} me */
export function inboxRound(me) {
  const listing = unsettled(me);
  return {
    readable: readableOnce(me),
    records: listing.then((it) => it.records),
    results: listing.then((it) => Promise.all([settle(me, it), withholding(me, it.charts)])),
  };
}

/** @param {Session} me */
async function unsettled(me) {
  const [charts, stored] = await Promise.all([recentCharts(me), readPrivate(me, SETTLED)]);
  const isWhole = !stored || me.now() > stored.since + SETTLED_SECONDS;
  /** @type {Settled} */
  const { since, digests } = isWhole ? { since: me.now(), digests: [] } : stored;
  const settled = new Set(digests);
  await me.forgetOthers(charts.map((it) => it.owner));
  const patients = charts.filter((it) => !settled.has(it.digest)).map((it) => it.owner);
  return { charts, settled, since, isWhole, records: await (isWhole ? me.readable() : me.readableOf(...patients)) };
}

/** Returns the new results, and remembers the charts in which nothing waits. @param {Session} me @param {Unsettled} listing */
async function settle(me, { charts, settled, since, isWhole, records }) {
  const [arrivals, unseen] = await Promise.all([arrivalsOf(me, records, isWhole), unseenRecords(me, records)]);
  const [waiting, checked] = [new Set([...arrivals.waiting, ...unseen.map(ownerOf)]), grouped(records, ownerOf)];
  const digests = charts
    .filter((it) => settled.has(it.digest) || (isListed(it, checked.get(it.owner)) && !waiting.has(it.owner)))
    .map((it) => it.digest)
    .slice(0, SETTLED_MAX);
  // Without this the same charts are only listed again.
  if (isWhole || digests.length !== settled.size || digests.some((it) => !settled.has(it)))
    await updatePrivate(me, SETTLED, () => ({ since, digests })).catch(() => {});
  return { patients: arrivals.patients, unchecked: arrivals.unchecked };
}
