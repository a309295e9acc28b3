// Times and fees as text. Times are in the browser's time zone, and name it.

import { grouped } from "../../../../sdk/javascript/src/health/chart.js";
import { locale, moment, money, t } from "../texts.js";

/** @import { FreeSlot, Invoice } from "../model.js" */
/** @typedef {{ start: number, end: number }} Period */

const DAYS = new Intl.DateTimeFormat(locale, { dateStyle: "full" });
const TIMES = new Intl.DateTimeFormat(locale, { hour: "numeric", minute: "2-digit", timeZoneName: "short" });

export const WEEKDAYS = new Intl.DateTimeFormat(locale, { weekday: "long" });

export const TIME_ZONE = TIMES.resolvedOptions().timeZone.replaceAll("_", " ");

/** @param {Period} period */
export const dayOf = ({ start }) => DAYS.format(1000 * start);

/** @param {Period} period */
export const timeOf = ({ start }) => TIMES.format(1000 * start);

/** @param {Period} period */
export const whenOf = (period) => `${dayOf(period)}, ${timeOf(period)}`;

/** The short form, for Home. @param {Period} period */
export const momentOf = ({ start }) => `${WEEKDAYS.format(1000 * start)}, ${moment(start)}`;

/** @param {Period} period */
const minutesOf = ({ start, end }) => Math.ceil((end - start) / 60);

/** @param {Period} period */
export const lengthOf = (period) => t("{count} minutes", { count: minutesOf(period) });

/** @param {number} rate */
export const feeOf = (rate) => (rate ? t("{rate} per minute", { rate: money(rate) }) : t("No fee"));

/** Each minute that was started is billed. @param {Invoice} invoice @param {string} currency */
export const billedFor = ({ meterSeconds, extras }, currency) =>
  [
    t("Billed minutes: {count}", { count: minutesOf({ start: 0, end: meterSeconds }) }),
    BigInt(extras) > 0n && t("Other charges: {amount}", { amount: money(extras, currency) }),
  ]
    .filter(Boolean)
    .join(" · ");

/** @param {Period} period @param {number} rate */
export const depositOf = (period, rate) => BigInt(rate) * BigInt(minutesOf(period));

/** @param {FreeSlot[]} slots @returns {[string, FreeSlot[]][]} */
export const byDay = (slots) => [...grouped(slots, (it) => dayOf(it.slot))];
