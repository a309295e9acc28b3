// Loads the referrals of one chart, from wherever the caller may learn what became of them.

import { unlessAbsent } from "../../../../sdk/javascript/src/health/refusals.js";
import { contentsOf } from "../health/contents.js";
import { ownLog } from "../log-reading.js";
import { readPrivate, updatePrivate } from "../private-store.js";
import { recentReferrals } from "../recent.js";
import { all, grantsFrom, PAGE_ENTRIES, since } from "../sdk.js";
import { leaversAmong } from "./people.js";
import { courseOnLedger, coursesInLog, hasComeBack, letterIn, paired, referralTasks } from "./referral-task.js";
import { DAY_SECONDS, isOpen } from "./task.js";

/** @import { Health } from "../health/load.js" */
/** @import { Grant, Referral } from "../model.js" */
/** @import { Listed } from "../sdk.js" */
/** @import { Session } from "../session.js" */
/** @import { Letter, ReferralEvent } from "./referral-task.js" */
/** @typedef {Pick<Health, "me" | "patient" | "records"> & Partial<Pick<Health, "contents">>} Listing */
/** @typedef {{ id: string, patient: string, to: string, at: number, isUrgent: boolean, letter?: string }} Sent `letter` is the record with the reason */

/** The ledger lists only the referrals that a clinician has received, so the ids of those sent are in the private store. */
export const SENT = "sent-referrals";
/** What a patient's log says about referrals, and up to when it was read. */
const EVENTS = "referral-events";
const EVENTS_MAX = 1000;
const LOG_PAGES_MAX = 100;
/** An entry is dated by its signer's clock, which may be behind. */
const BACKDATED_SECONDS = 3600;
/** The first look at the log goes this far back for referrals without a letter. */
const UNLETTERED_SECONDS = 30 * DAY_SECONDS;
export const LETTER_BYTES_MAX = 64 << 10;

/** One page asks for the chart's entries and for the feed. @type {WeakMap<Listed[], ReturnType<typeof load>>} */
const loaded = new WeakMap();

/** @param {Listing} listing */
export function referralsOf(listing) {
  const loading = loaded.get(listing.records) ?? load(listing);
  loaded.set(listing.records, loading);
  return loading;
}

/** If the ledger cannot be read, the letters are listed with the stage "unknown". @param {Listing} listing */
async function load(listing) {
  const { me, patient } = listing;
  const { letters, isComplete } = await lettersOf(listing);
  try {
    const courses = patient === me.id ? await ownCourses(me, letters) : await coursesOfClinician(me, patient, letters);
    const pairs = paired(letters, courses);
    const peopleIn = (/** @type {typeof pairs} */ some) =>
      some.flatMap(({ letter, course }) => [course?.from, letter?.record.author, letter?.to ?? course?.to]);
    const [hasLeft] = await Promise.all([
      leaversAmong(me, peopleIn(pairs.filter(({ course }) => course && (isOpen(course) || hasComeBack(course))))),
      me.lookUp(peopleIn(pairs).filter((id) => id !== undefined)),
    ]);
    return { tasks: referralTasks(pairs, hasLeft, me.now()), isComplete };
  } catch {
    return { tasks: referralTasks(paired(letters, []), () => false, me.now()), isComplete: false };
  }
}

/** A patient can give a letter another type, and an emergency shows no types. @param {Listing} listing */
async function lettersOf({ me, records, contents = new Map() }) {
  const written = records.filter(({ author, owner, size }) => author !== owner && size <= LETTER_BYTES_MAX);
  const candidates = written.filter(
    ({ id, status, card, retitled }) =>
      status === "active" && (card ? card.kind === "referral" || retitled : contents.has(id)),
  );
  const unopened = candidates.filter(({ id }) => !contents.has(id));
  const fetched = unopened.length ? await contentsOf(me, unopened) : new Map();
  /** @type {Letter[]} */
  const letters = written
    .filter(({ status, card }) => status === "retracted" && card?.kind === "referral")
    .map((record) => ({ record }));
  let isComplete = true;
  for (const record of candidates) {
    const content = (contents.get(record.id) ?? fetched.get(record.id))?.content;
    const letter = content && letterIn(record, content);
    if (letter) letters.push(letter);
    if (!content) isComplete = false;
  }
  return { letters, isComplete };
}

/** @param {Session} me @param {Letter[]} letters */
async function ownCourses(me, letters) {
  const [grants, stored] = await Promise.all([all(me.contracts.consent.listMine), readPrivate(me, EVENTS)]);
  const forwardable = grants.filter((grant) => grant.delegate);
  if (!letters.length && !forwardable.length && !stored?.events.length) return [];
  const start = stored ?? { until: firstLookFrom(letters, forwardable, me.now()), events: [] };
  return coursesInLog(await eventsAfter(me, start), grants, me.now());
}

/** @param {Letter[]} letters @param {Grant[]} forwardable @param {number} now */
function firstLookFrom(letters, forwardable, now) {
  const allowedFrom = Math.min(now, ...forwardable.map((grant) => grant.created));
  return Math.min(Math.max(allowedFrom, now - UNLETTERED_SECONDS), ...letters.map(({ record }) => record.created));
}

/** Reads the log on from where it was left. @param {Session} me @param {{ until: number, events: ReferralEvent[] }} start */
async function eventsAfter(me, start) {
  const events = [...start.events];
  const log = since(Math.max(0, start.until - BACKDATED_SECONDS), ownLog(me));
  const now = me.now();
  let until = start.until;
  let after = "";
  let pages = 0;
  do {
    const page = await log(after, PAGE_ENTRIES);
    for (const { kind, object, actor, at, decision } of page.items) {
      if (!["refer", "acceptReferral", "endReferral", "revoke"].includes(kind) || decision !== "permit") continue;
      if (!events.some((event) => event.object === object && event.kind === kind))
        events.push({ kind, object, actor, at });
    }
    after = page.next;
    until = after ? Math.max(until, page.items.at(-1)?.at ?? 0) : now;
  } while (after && ++pages < LOG_PAGES_MAX);
  const referred = new Set(events.filter((event) => event.kind === "refer").map((event) => event.object));
  const kept = events.filter((event) => referred.has(event.object)).slice(-EVENTS_MAX);
  // If this is not stored, the same part of the log is only read again.
  if (kept.length !== start.events.length || until > start.until + BACKDATED_SECONDS)
    await updatePrivate(me, EVENTS, () => ({ until, events: kept })).catch(() => {});
  if (after) throw new Error("the access log has not been read to its end");
  return kept;
}

/** The ledger tells only the sender and the receiver. @param {Session} me @param {string} patient @param {Letter[]} letters */
async function coursesOfClinician(me, patient, letters) {
  if (!letters.some(({ record, to }) => record.author === me.id || to === me.id)) return [];
  const [sent, received] = await Promise.all([sentBy(me), recentReferrals(me, oldestOf(letters))]);
  const ids = [
    ...sent.filter((referral) => referral.patient === patient).map(({ id }) => id),
    ...received.filter(({ grant }) => grant.patient === patient).map(({ grant }) => grant.id),
  ];
  const referrals = await Promise.all(ids.map((id) => me.contracts.consent.getReferral(id).catch(unlessAbsent)));
  return Promise.all(referrals.flatMap((referral) => (referral ? courseOf(me, referral) : [])));
}

/** @param {Letter[]} letters */
const oldestOf = (letters) => Math.min(...letters.map(({ record }) => record.created));

/** @param {Session} me @returns {Promise<Sent[]>} */
export const sentBy = async (me) => (await readPrivate(me, SENT)) ?? [];

/** @param {Session} me one of its two clinicians @param {Referral} referral */
export async function courseOf(me, referral) {
  const { patient, parent } = referral.grant;
  if (referral.from !== me.id) return courseOnLedger(referral, true, me.now());
  const own = await me.person.forPatient(patient, (home) => grantsFrom(home, patient));
  const hasParent = own.some((grant) => grant.id === parent);
  return courseOnLedger(referral, hasParent, me.now());
}
