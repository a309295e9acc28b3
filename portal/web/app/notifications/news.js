// Whether something new has arrived. It only lists: no record is opened, and nothing is written to the audit log.

import { ownLog } from "../log-reading.js";
import { recentCharts, recentFrom, recentReferrals } from "../recent.js";
import { all, since } from "../sdk.js";

/** @import { Session } from "../session.js" */

const ACTS = ["add", "addVersion", "request", "breakGlass", "startRecovery"];
/** An entry is dated by its signer's clock, which may be behind. */
const BACKDATED_SECONDS = 3600;

/** Returns a function that tells whether there is news since its last call. Its first call finds none. @param {Session} me */
export function newsOf(me) {
  const list =
    me.role === "patient" ? patientEvents(me) : me.role === "auditor" ? () => auditorEvents(me) : clinicianEvents(me);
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

/** Reads the audit log from a little before the last call. @param {Session} me */
function patientEvents(me) {
  let checked = me.now();
  return async () => {
    const [from, now] = [checked - BACKDATED_SECONDS, me.now()];
    const entries = await me.person.forPatient(me.id, (it) => all(since(from, ownLog(it))));
    checked = now;
    return entries
      .filter((it) => ACTS.includes(it.kind) && it.actor !== me.id && it.decision === "permit")
      .map((it) => it.tx);
  };
}

/** @param {Session} me */
function clinicianEvents(me) {
  /** @type {Map<string, number>} */
  const versions = new Map();
  const from = recentFrom(me);
  return async () => {
    const [charts, referrals] = await Promise.all([recentCharts(me, from), recentReferrals(me)]);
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
