// The contract counts days since 1970, in UTC.

import { invalid } from "../error.js";
import { isDay } from "../formats/date.js";

/** @typedef {string | number} Day `YYYY-MM-DD`, or days since 1970 */

const DAY_MS = 86_400_000;

/** @param {import("../health/person.js").Person} me */
export const today = (me) => Math.floor(me.gateway.transport.now() / DAY_MS);

/** @param {Day | undefined} day */
export function dayNumber(day) {
  if (typeof day === "number" && Number.isInteger(day)) return day;
  if (typeof day === "string" && isDay(day)) return Date.parse(day) / DAY_MS;
  throw invalid("a date is missing or invalid", "write it as YYYY-MM-DD");
}

/** @param {Day | undefined} day */
export const optionalDay = (day) => (day === undefined ? undefined : dayNumber(day));

/** `YYYY-MM-DD`. @param {number} day since 1970 */
export const dayText = (day) => new Date(DAY_MS * day).toISOString().slice(0, 10);
