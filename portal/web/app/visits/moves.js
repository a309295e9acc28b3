// A hospital's system overwrites the time of an appointment that it moves. The times that the portal has seen are in the private store.

import { appointmentsOf } from "../health/appointments.js";
import { oncePerPage } from "../health/once-per-page.js";
import { readPrivate, updatePrivate } from "../private-store.js";

/** @import { Booked } from "../health/appointments.js" */
/** @import { Entry } from "../health/model.js" */
/** @typedef {Record<string, { start: string, earlier?: string }>} Times by resource */

const STORE = "appointment-times";
const TIMES_MAX = 200;

/** An appointment that is not listed keeps its time, because its record may only have failed to open. @param {Times} known @param {Booked[]} appointments @returns {Times} */
export function withTimes(known, appointments) {
  const times = new Map(Object.entries(known));
  for (const { sources, booking } of appointments.slice(0, TIMES_MAX)) {
    const { resource } = sources[0];
    const before = times.get(resource)?.start;
    if (!booking.start || before === booking.start || Date.parse(before ?? "") === Date.parse(booking.start)) continue;
    // A day that gets its time has not moved.
    const earlier = before && !booking.start.startsWith(before) ? before : undefined;
    times.delete(resource);
    times.set(resource, { start: booking.start, earlier });
  }
  return Object.fromEntries([...times].slice(-TIMES_MAX));
}

/** The earlier start of each of the user's own appointments that has moved. */
export const movesOf = oncePerPage(async (health) => {
  const { me, patient } = health;
  const appointments = patient === me.id ? appointmentsOf(health) : [];
  /** @type {Times} */
  const known = (appointments.length > 0 && (await readPrivate(me, STORE))) || {};
  const times = withTimes(known, appointments);
  // After a failure the next page stores them.
  if (JSON.stringify(times) !== JSON.stringify(known))
    await updatePrivate(me, STORE, (stored) => withTimes(stored ?? {}, appointments)).catch(() => {});
  /** @type {Map<Entry, string | undefined>} */
  const moves = new Map();
  for (const entry of appointments)
    if (entry.statusCode !== "cancelled") moves.set(entry, times[entry.sources[0].resource]?.earlier);
  return moves;
});
