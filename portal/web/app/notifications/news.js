// Whether something new has arrived. A patient's news is their feed. For staff it only lists, so that no access is logged.

import { pollingContracts } from "../polling.js";
import { recentCharts, recentFrom, recentReferrals } from "../recent.js";
import { all } from "../sdk.js";

/** @import { Session } from "../session.js" */

/** Returns a function that tells whether there is news since its last call. Its first call finds none. @param {Session} me */
export function newsOf(me) {
  const list =
    me.role === "patient"
      ? () => patientEvents(me)
      : me.role === "auditor"
        ? () => auditorEvents(me)
        : clinicianEvents(me);
  /** @type {Set<string> | undefined} */
  let seen;
  return async () => {
    const events = await list();
    const hasNews = events.some((it) => seen?.has(it) === false);
    // Earlier events stay, so that a home channel that comes back brings no false news.
    seen = new Set([...(seen ?? []), ...events]);
    return hasNews;
  };
}

/** @param {Session} me */
async function patientEvents(me) {
  const { tasks, news } = await (await import("../feed/index.js")).feedOf(me);
  return [...tasks, ...news].map(({ id, state }) => `${id} ${state}`);
}

/** @param {Session} me */
function clinicianEvents(me) {
  /** @type {Map<string, number>} */
  const versions = new Map();
  const from = recentFrom(me);
  return async () => {
    const contracts = await pollingContracts(me);
    const [charts, referrals] = await Promise.all([
      recentCharts(me, from, contracts),
      recentReferrals(me, recentFrom(me), contracts),
    ]);
    // A chart that appears without a new record has just been shared.
    const grown = charts.filter(
      (it) => it.versionsByOthers > (versions.get(it.owner) ?? 0) || (!versions.has(it.owner) && it.added === 0),
    );
    for (const it of charts) versions.set(it.owner, it.versionsByOthers);
    return [
      ...grown.map((it) => it.digest),
      ...referrals.filter((it) => it.to === me.id && it.status === "offered").map((it) => it.grant.id),
    ];
  };
}

/** @param {Session} me */
const auditorEvents = async (me) => (await all(me.contracts.consent.awaitingReview)).map((it) => it.id);
