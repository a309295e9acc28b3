// The feed's items about visits: what changed, what the patient must confirm, and reminders.

import { unlessOlderPeer } from "../../../../sdk/javascript/src/health/refusals.js";
import { appointmentsOf, isFirm, movedFrom, startOf, whenBooked } from "../health/appointments.js";
import { oncePerPage } from "../health/once-per-page.js";
import { apart, t, writtenTime } from "../texts.js";
import { scheduleOf } from "../visit.js";
import { momentOf } from "../visits/labels.js";

/** @import { Booked } from "../health/appointments.js" */
/** @import { Health } from "../health/load.js" */
/** @import { Item, Reading } from "./items.js" */

const DAY_SECONDS = 86_400;
const REMINDER_SECONDS = 3 * DAY_SECONDS;
const VISITS = /** @type {const} */ ({ icon: "calendar", href: "#/visits", menu: "visits" });

/** The visits that the user has booked in the portal. */
export const ownSchedule = oncePerPage(async ({ me }) => (await scheduleOf(me).catch(unlessOlderPeer)) ?? []);

/** Visits that were booked in the portal. @param {Reading} reading @returns {Promise<Item[]>} */
export async function visits({ health }) {
  const { me } = health;
  /** @type {Item[]} */
  const items = [];
  for (const visit of await ownSchedule(health)) {
    const { id, status, start, end, practitioner, org } = visit;
    if (end <= me.now()) continue;
    const when = { moment: momentOf(visit) };
    const item = { ...VISITS, id: `visit ${id}`, details: [apart(me.nameOf(practitioner, org))] };
    if (status === "accepted" && me.now() < start)
      items.push({ ...item, title: t("Confirm your visit on {moment}", when) });
    if (status === "released")
      items.push({ ...item, state: status, title: t("The doctor cancelled your visit on {moment}", when) });
    if (status === "confirmed") items.push(...reminder(item, start - me.now(), when.moment));
  }
  return items;
}

/** Reminders of the visits that a hospital has booked. @param {Health} health @returns {Item[]} */
export function appointmentReminders(health) {
  const items = [];
  for (const entry of appointmentsOf(health).filter(isFirm)) {
    const { start, place, instruction } = entry.booking;
    const secondsLeft = startOf(entry) - health.me.now();
    if (secondsLeft < 0 && writtenTime(start)) continue;
    const item = { id: entry.sources[0].resource, details: [entry.name, place, instruction].map(apart) };
    items.push(...reminder(item, secondsLeft, whenBooked(entry)));
  }
  return items;
}

/** Its id changes a day before the visit, so that the browser notifies once more. @param {Pick<Item, "id" | "details">} visit @param {number} secondsLeft @param {string} moment @returns {Item[]} */
function reminder({ id, details }, secondsLeft, moment) {
  if (secondsLeft > REMINDER_SECONDS) return [];
  const title = t("Reminder: your visit on {moment}", { moment });
  return [{ ...VISITS, id: `reminder ${id} ${secondsLeft > DAY_SECONDS}`, title, details }];
}

/** News of a visit that a hospital has booked. @param {Booked} entry @param {boolean} hasChanged @param {string} [earlier] its start before it was moved @returns {Omit<Item, "id">} */
export function appointmentNews(entry, hasChanged, earlier) {
  const { place, instruction } = entry.booking;
  const what = { name: entry.name, moment: whenBooked(entry) };
  if (entry.statusCode === "cancelled")
    return { ...VISITS, title: t("Cancelled: {name}, {moment}", what), details: [apart(place)] };
  const details = [!isFirm(entry) && t("Not confirmed yet"), apart(place), apart(instruction)];
  if (!earlier)
    return {
      ...VISITS,
      title: hasChanged ? t("Changed: {name}, {moment}", what) : t("{name}: {moment}", what),
      details,
    };
  return { ...VISITS, title: t("Moved: {name} is now on {moment}", what), details: [movedFrom(earlier), ...details] };
}
