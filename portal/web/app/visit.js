// A user's visits and their state, for both patients and clinicians.

import { contractsFor } from "./acting.js";
import { all, since } from "./sdk.js";
import { go } from "./shell.js";

/** @import { Channel, Match } from "./model.js" */
/** @import { Session } from "./session.js" */
/** @import { Located } from "./visits/locations.js" */
/** @typedef {Match & Located & { payment?: Channel }} Visit */

/** Visits that do not take place. */
export const OFF = ["declined", "released", "cancelled", "patient-absent", "doctor-absent"];
/** The contract's periods for checking in early, and for waiting before a no-show can be reported. */
const [EARLY_SECONDS, GRACE_SECONDS] = [30 * 60, 30 * 60];
/** The time that a patient's browser is given to share the reason after booking. */
const SHARING_SECONDS = 60;
/** The pause between two checks for changes. It grows with the list, which each check reads in full. */
const [POLL_MS, POLL_MS_PER_VISIT] = [2000, 50];
/** A visit can be booked 366 days ahead, so older bookings have been over for a month. */
const RECENT_SECONDS = 400 * 86_400;

/** @param {Session} me */
const recently = (me) => me.now() - RECENT_SECONDS;

/** Those that were booked since `from`, the earliest first. @param {Session} me @returns {Promise<Visit[]>} */
export async function scheduleOf(me, whose = me.id, from = recently(me)) {
  const listed = await all(since(from, contractsFor(me, whose).appointments.listVisits));
  // A patient's list includes the visits of her linked accounts, which are now her own.
  const owner = me.role === "patient" ? { patient: whose } : {};
  return listed.map(({ visit, ...place }) => ({ ...visit, ...place, ...owner })).sort((a, b) => a.start - b.start);
}

/** The same, with their payments. @param {Session} me @returns {Promise<Visit[]>} */
export async function visitsOf(me, whose = me.id, from = recently(me)) {
  const visits = await scheduleOf(me, whose, from);
  const channels = visits.some((it) => it.channel) ? await all(me.contracts.channels.listMine) : [];
  const payments = new Map(channels.map((it) => [it.id, it]));
  return visits.map((visit) => ({ ...visit, payment: payments.get(visit.channel ?? "") }));
}

/** Confirmed, and not over. @param {Session} me @param {Visit} visit */
export const isUpcoming = (me, { status, end }) =>
  status === "running" || (["confirmed", "checked-in"].includes(status) && me.now() < end + GRACE_SECONDS);

/** Whether its deposit is still held. @param {Visit} visit */
export const isOpen = ({ payment }) => Boolean(payment && !payment.paidPayee);

/** Whether it lies ahead or needs an action. @param {Session} me @param {Visit} visit */
export const isCurrent = (me, visit) =>
  isUpcoming(me, visit) || isOpen(visit) || ["offered", "accepted"].includes(visit.status);

/** What depends on the time. @param {Session} me @param {Visit} visit */
export const timingOf = (me, { start, end, arrived, made }) => ({
  isJustMade: me.now() < made + SHARING_SECONDS,
  canCheckIn: start - EARLY_SECONDS <= me.now() && me.now() < end,
  hasBegun: start <= me.now(),
  isOverdue: Math.max(start, arrived ?? 0) + GRACE_SECONDS <= me.now(),
});

/** Refreshes the page when the visits change, unless that would discard the user's input. @param {Session} me @param {Element} shown @param {Visit[]} visits */
export function watch(me, shown, visits, whose = me.id, from = recently(me)) {
  const stateOf = (/** @type {Visit[]} */ some) => JSON.stringify(some.map((it) => [it, timingOf(me, it)]));
  const [state, pause] = [stateOf(visits), POLL_MS + POLL_MS_PER_VISIT * visits.length];
  const poll = async () => {
    if (!shown.isConnected) return;
    const latest = document.hidden ? state : await visitsOf(me, whose, from).then(stateOf, () => state);
    const isBusy = document.querySelector("main details[open] form, [aria-disabled], [aria-busy=true]");
    if (shown.isConnected && !isBusy && latest !== state) go();
    else setTimeout(poll, pause);
  };
  setTimeout(poll, pause);
  return shown;
}

/** Each started minute counts, and a visit that started has at least one. @param {Visit} visit @param {number} until */
export function cost({ started, rate }, until) {
  const seconds = Math.max(1, until - (started ?? until));
  return { seconds, total: BigInt(rate) * BigInt(Math.ceil(seconds / 60)) };
}

/** The address of a patient's visits. @param {Session} me @param {string} patient the user or their ward */
export const visitsAddress = (me, patient) => (patient === me.id ? "#/visits" : `#/family/${patient}/visits`);
