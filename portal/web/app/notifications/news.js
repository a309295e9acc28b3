// Whether something new has arrived. It only lists: no record is opened, and nothing is written to the audit log.

import { stepOf } from "../entry-kinds.js";
import { all } from "../sdk.js";

/** @import { Session } from "../session.js" */

const ACTS = ["add", "addVersion", "request", "breakGlass", "startRecovery"];
const PAGE_ENTRIES = 100;

/** Returns a function that tells whether there is news since its last call. Its first call finds none. @param {Session} me */
export function newsOf(me) {
  const list =
    me.role === "patient" ? patientEvents(me) : () => (me.role === "auditor" ? auditorEvents : clinicianEvents)(me);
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

/** Later calls read from the last two pages of the audit log, because an entry can be dated a little in the past. @param {Session} me */
function patientEvents(me) {
  let from = "";
  return async () => {
    /** @type {[string[], string[]]} */
    const [events, starts] = [[], []];
    let after = from;
    do {
      starts.push(after);
      const { items, next } = await me.person.forPatient(me.id, (it) =>
        it.contracts.audit.listMine(after, PAGE_ENTRIES),
      );
      const news = items.filter(
        (it) => ACTS.includes(stepOf(it) ?? it.act) && it.actor !== me.id && it.decision === "permit",
      );
      events.push(...news.map((it) => it.tx));
      after = next;
    } while (after);
    from = starts.at(-2) ?? from;
    return events;
  };
}

/** @param {Session} me */
async function clinicianEvents(me) {
  const { records, consent } = me.contracts;
  const [readable, referrals] = await Promise.all([all(records.listForMe, me.purpose), all(consent.listReferrals)]);
  return [
    ...readable.filter((it) => it.author !== me.id).map((it) => `${it.id}/${it.version}`),
    ...referrals.filter((it) => it.to === me.id && it.status === "offered").map((it) => it.grant.id),
  ];
}

/** @param {Session} me */
const auditorEvents = async (me) => (await all(me.contracts.consent.awaitingReview)).map((it) => it.id);
