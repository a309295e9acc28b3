// The results that have arrived for a clinician's patients. Opening a record is logged, so each version is opened once,
// and what it has is kept in the clinician's private store until they have seen it.

import { pieces } from "../../../../sdk/javascript/src/bytes.js";
import { grouped } from "../../../../sdk/javascript/src/health/chart.js";
import { readPrivate, updatePrivate } from "../private-store.js";
import { hex, sha256 } from "../sdk.js";
import { healthIn } from "./load.js";
import { resultsOf } from "./topics.js";
import { alertValue, dateOf, gravityOf, isRecent } from "./values.js";

/** @import { Listed } from "../sdk.js" */
/** @import { Session } from "../session.js" */
/** @import { Entry } from "./model.js" */
/** @typedef {{ name: string, value: string, date: string, flag?: string, rank: number }} Arrival `rank` is 2 if critical and 1 if abnormal */
/** @typedef {[version: number, keys?: string[], unseen?: Arrival[], more?: number]} Checked `keys` has a hash of each of its recent results */
/** @typedef {Record<string, Checked>} State by the start of a record's id */

const NAME = "inbox-results";
const RECENT_SECONDS = 30 * 86_400;
const RECORDS_AT_ONCE = 200;
const PATIENTS_AT_ONCE = 4;
/** Further results of one record are only counted, unless they are critical. */
const LISTED_MAX = 4;

/** What could not be stored yet, so that it is not opened again. @type {WeakMap<Session, State>} */
const unsaved = new WeakMap();
/** Versions that did not open. They are tried again only on request. @type {WeakMap<Session, Set<string>>} */
const failed = new WeakMap();

const keyOf = (/** @type {Listed} */ { id }) => id.slice(0, 12);

/**
 * The ledger does not say when a record was last changed, so an old one counts if it has a later version.
 * The clinician's own records count, because synchronisation can write under their name.
 * @param {Session} me @param {Listed[]} readable
 */
const candidatesIn = (me, readable) =>
  readable.filter(
    ({ status, author, owner, version, created }) =>
      status === "active" && author !== owner && (version > 1 || created > me.now() - RECENT_SECONDS),
  );

/** @param {Session} me */
export const retryArrivals = (me) => failed.delete(me);

/** Opens what is new, and returns each patient's unseen results. @param {Session} me @param {Listed[]} readable @param {boolean} isWhole whether those are the records of all patients */
export async function arrivalsOf(me, readable, isWhole) {
  /** @type {State} */
  const state = { ...(await readPrivate(me, NAME)), ...unsaved.get(me) };
  const closed = failed.get(me) ?? new Set();
  failed.set(me, closed);
  const isDue = (/** @type {Listed} */ it) => state[keyOf(it)]?.[0] !== it.version;
  const candidates = candidatesIn(me, readable).sort((a, b) => b.created - a.created);
  const due = candidates.filter((it) => isDue(it) && !closed.has(it.commitment)).slice(0, RECORDS_AT_ONCE);
  for (const some of pieces([...grouped(due, (it) => it.owner).values()], PATIENTS_AT_ONCE))
    for (const checked of await Promise.all(some.map((records) => check(me, records, state).catch(() => ({}))))) {
      Object.assign(state, checked);
      unsaved.set(me, { ...unsaved.get(me), ...checked });
    }
  for (const record of due.filter(isDue)) closed.add(record.commitment);
  if (unsaved.has(me) || isWhole) await save(me, readable, isWhole).catch(() => {});
  const unseen = readable.filter((it) => it.status === "active" && state[keyOf(it)]?.[2]?.length);
  const patients = [...grouped(unseen, (it) => it.owner)].map(([patient, records]) => ({
    patient,
    records,
    results: records.flatMap((it) => state[keyOf(it)][2] ?? []).sort(byRank),
    more: records.reduce((sum, it) => sum + (state[keyOf(it)][3] ?? 0), 0),
  }));
  return {
    patients: patients.sort((a, b) => byRank(a.results[0], b.results[0])),
    unchecked: candidates.filter(isDue).length,
    waiting: [...unseen, ...candidates.filter((it) => isDue(it) || unsaved.has(me))].map((it) => it.owner),
  };
}

/** @param {Arrival} a @param {Arrival} b */
const byRank = (a, b) => b.rank - a.rank || b.date.localeCompare(a.date);

/** Unseen results are kept for as long as their record is readable. @param {Session} me @param {Listed[]} readable @param {boolean} isWhole */
async function save(me, readable, isWhole) {
  const [current, listed] = [candidatesIn(me, readable), readable].map((it) => new Set(it.map(keyOf)));
  const changes = unsaved.get(me);
  await updatePrivate(me, NAME, (/** @type {State | undefined} */ old) =>
    Object.fromEntries(
      Object.entries({ ...old, ...changes }).filter(
        ([key, [, , unseen]]) => !isWhole || (unseen?.length ? listed : current).has(key),
      ),
    ),
  );
  if (unsaved.get(me) === changes) unsaved.delete(me);
}

/** A version that has arrived since the list was shown stays unseen. @param {Session} me @param {Listed[]} records */
export function markArrivalsSeen(me, records) {
  const seen = (/** @type {State} */ state = {}) => {
    for (const it of records.filter((one) => state[keyOf(one)]?.[0] === one.version))
      state[keyOf(it)] = [it.version, state[keyOf(it)][1]];
    return state;
  };
  seen(unsaved.get(me));
  return updatePrivate(me, NAME, seen);
}

/** @param {Session} me @param {Listed[]} records of one patient @param {State} state @returns {Promise<State>} */
async function check(me, records, state) {
  const { chart, contents } = await healthIn(me, records[0].owner, await me.withCards(records));
  const all = [
    ...chart.results.flatMap(resultsOf),
    ...chart.vitalSigns.flatMap(resultsOf).filter((it) => gravityOf(it) > 1),
  ];
  const recent = all.filter(
    (it) => it.phase !== "past" && isNew(it, me.now()) && (it.value || it.flag || it.components || it.attachments),
  );
  const unopened = new Set(chart.missing.filter((it) => it.reason === "unopened").map((it) => it.record));
  const opened = records.filter(({ id }) => !unopened.has(id) && !contents.get(id)?.error);
  const checked = opened.map(async (record) => {
    const own = recent.filter((it) => it.sources.some((source) => source.record === record.id));
    return [keyOf(record), await compared(record.version, own.map(arrivalOf), state[keyOf(record)])];
  });
  return Object.fromEntries(await Promise.all(checked));
}

/** A result of an earlier version stays seen. @param {number} version @param {Arrival[]} results @param {Checked} [before] @returns {Promise<Checked>} */
async function compared(version, results, [, known = [], waiting = []] = [0]) {
  if (!results.length) return [version];
  const keys = await Promise.all(
    results.map(async (it) => hex(await sha256([it.name, it.value, it.date, `${it.rank}`])).slice(0, 8)),
  );
  const unseen = results.filter((_, at) => waiting.length > 0 || !known.includes(keys[at])).sort(byRank);
  const listed = unseen.filter((it, at) => at < LISTED_MAX || it.rank > 1);
  return [version, keys, listed, unseen.length - listed.length];
}

/** Nothing says that a result without a date is new. A critical one is listed all the same, as "No date". @param {Entry} entry @param {number} now */
const isNew = (entry, now) => (Date.parse(dateOf(entry)) ? isRecent(entry, now) : gravityOf(entry) > 1);

/** @param {Entry} entry @returns {Arrival} */
const arrivalOf = (entry) => ({
  name: entry.name.slice(0, 100),
  value: alertValue(entry).replace(/^(.{80}).+/s, "$1…"),
  date: dateOf(entry),
  flag: entry.flag,
  rank: gravityOf(entry),
});
