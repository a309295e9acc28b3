// When something happened, as precisely as its source says. Times are seconds since 1970.

import { compare } from "./values.js";

/**
 * Sorts by its start. `first` and `after` enclose the local day, month or year. A time without a zone counts as its whole day.
 * @typedef {[start: number, isInstant: boolean, first: number, after: number]} When
 */

export const DAY_S = 86_400;
const DAY_CHARS = "2026-01-31".length;
const INSTANT = /^.{11}([01]\d|2[0-3]):([0-5]\d):([0-5]\d|60)(?:\.\d+)?(?:[Zz]|([+-])([01]\d|2[0-3]):([0-5]\d))$/;

/** The date part of a FHIR dateTime. @param {string} text */
export const day = (text) => text.slice(0, DAY_CHARS);

/** @param {string} text @returns {When | undefined} */
export function whenOf(text) {
  const date = /^(19\d\d|[2-9]\d{3})(?:$|-(0[1-9]|1[0-2])(?:$|-(0[1-9]|[123]\d)))/.exec(text);
  if (!date) return undefined;
  const year = Number(date[1]);
  const first = Date.UTC(year, Number(date[2] ?? 1) - 1, Number(date[3] ?? 1)) / 1000;
  const monthEnd = Date.UTC(year, Number(date[2] ?? 12)) / 1000;
  if (first >= monthEnd) return undefined;
  const time = INSTANT.exec(text);
  if (!time) return [first, false, first, date[3] ? first + DAY_S : monthEnd];
  const zone = time[4] ? (time[4] === "-" ? -60 : 60) * (60 * Number(time[5]) + Number(time[6])) : 0;
  const local = 3600 * Number(time[1]) + 60 * Number(time[2]) + Math.min(Number(time[3]), 59);
  return [first + local - zone, true, first, first + DAY_S];
}

/** The first second of a valid dateTime, and the first after it. @param {string} text */
export function moments(text) {
  const when = whenOf(text);
  if (when?.[1]) return [when[0], when[0] + 1];
  return when && text.length <= DAY_CHARS ? [when[2], when[3]] : undefined;
}

/** Whether it is certainly earlier. A date is not earlier than a time on that date. @param {When} [one] @param {When} [other] */
export const isBefore = (one, other) =>
  !!one && !!other && (one[1] && other[1] ? one[0] < other[0] : one[3] <= other[2]);

/** `2026-03-01 08:00 -05:00` for an instant. Any other text stays as it is. @param {string} text */
export function readable(text) {
  if (text[DAY_CHARS] !== "T" || !moments(text)) return text;
  const zone = text.slice(16).replace(/^[\d:.]+/, "");
  return `${day(text)} ${text.slice(11, 16)} ${zone === "Z" || zone === "+00:00" ? "UTC" : zone}`;
}

/** `2026-03-01T08:00:00Z`. @param {number} second */
export const instantOf = (second) => `${new Date(second * 1000).toISOString().slice(0, 19)}Z`;

/** Of the instant itself, or else of its day, month or year. @param {When} [when] */
export const lastSecond = (when) => when && (when[1] ? when[0] : when[3] - 1);

/** The latest of the times that are known. @param {(When | undefined)[]} all */
export const latestOf = (all) => all.reduce((one, other) => (compare(other, one) >= 0 ? other : one), undefined);
