// The visits that a hospital has booked in its own system.

import { h } from "../dom.js";
import { button } from "../forms.js";
import { actions, download, icon, tag } from "../parts.js";
import { isoDay, t, writtenDay, writtenTime } from "../texts.js";
import { calendarFile } from "../visits/calendar.js";
import { WEEKDAYS } from "../visits/labels.js";
import { particulars, sourcesOf } from "./entry.js";

/** @import { Entry } from "./model.js" */
/** @import { Health } from "./load.js" */
/** @typedef {Entry & { booking: NonNullable<Entry["booking"]> }} Booked */

const OVER = ["fulfilled", "noshow", "finished", "entered-in-error"];
const UNSCHEDULED = ["proposed", "pending", "waitlist"];
const DEFAULT_SECONDS = 1800;
/** The row has its own place for these fields. */
const SHOWN = ["start", "period", "location", "patient instruction"].map((key) => ({ key }));

/** Seconds since 1970. One without a date comes last. @param {Booked} entry */
export const startOf = ({ booking }) => Date.parse(booking.start) / 1000 || Number.MAX_SAFE_INTEGER;

/** Those of today or later, the earliest first. A cancelled one stays at the end until its day has passed, so that it is not missed. @param {Health} health */
export function appointmentsOf({ chart, me }) {
  const today = isoDay(me.now());
  const isAhead = (/** @type {Booked} */ { booking: { start, end }, statusCode }) => {
    const last = end || start;
    if (!last) return UNSCHEDULED.includes(statusCode);
    return (
      (last.includes("T") && Date.parse(last) ? isoDay(Date.parse(last) / 1000) : last) >= today.slice(0, last.length)
    );
  };
  return /** @type {Booked[]} */ ([...chart.other, ...chart.encounters].filter((it) => it.booking))
    .filter((it) => !OVER.includes(it.statusCode) && isAhead(it))
    .sort(
      (a, b) => Number(a.statusCode === "cancelled") - Number(b.statusCode === "cancelled") || startOf(a) - startOf(b),
    );
}

/** Whether the patient is expected to come. @param {Booked} entry */
export const isFirm = ({ statusCode }) => statusCode !== "cancelled" && !UNSCHEDULED.includes(statusCode);

/** With its weekday, if it has a day. @param {string} start */
export function whenWritten(start) {
  const time = Date.parse(start.length === 10 ? `${start}T12:00` : start);
  const isDay = start.length >= 10 && time && writtenDay(start) !== start;
  return [isDay && WEEKDAYS.format(time), writtenDay(start), writtenTime(start)].filter(Boolean).join(", ");
}

/** @param {Booked} entry */
export const whenBooked = ({ booking: { start } }) => (start ? whenWritten(start) : t("No date yet"));

/** @param {string} [earlier] the start before it was moved */
export const movedFrom = (earlier) => earlier && t("Moved from {moment}", { moment: whenWritten(earlier) });

/** @param {Booked} entry */
export function bookingTag({ statusCode }) {
  if (statusCode === "cancelled") return tag(t("Cancelled"), "warn");
  return UNSCHEDULED.includes(statusCode)
    ? tag(t("Not confirmed yet"), "warn")
    : tag(t("Booked by the hospital"), "good");
}

/** @param {Health} health @param {Booked} entry @param {string} [earlier] its start before it was moved */
export function appointmentRow(health, entry, earlier) {
  const { people, place, instruction, start } = entry.booking;
  const isOn = entry.statusCode !== "cancelled";
  return h(
    "li",
    { class: "entry" },
    h("div", { class: "bar" }, h("strong", {}, whenBooked(entry)), bookingTag(entry)),
    earlier && h("p", {}, h("strong", {}, movedFrom(earlier))),
    h("p", { dir: "auto" }, [entry.name, people].filter(Boolean).join(" · ")),
    place && h("p", {}, icon("place"), " ", h("bdi", {}, place)),
    isOn && instruction && h("p", { class: "written note-text", dir: "auto" }, instruction),
    particulars(entry, SHOWN),
    h(
      "small",
      {},
      sourcesOf({ health }, entry),
      isOn && health.me.role === "patient" && ` · ${t("To move or cancel it, contact the hospital.")}`,
    ),
    isOn && writtenTime(start) && actions(button(t("Add to calendar"), () => addToCalendar(health, entry))),
  );
}

/** The file does not say what the visit is for, because calendars are often shared. @param {Health} health @param {Booked} entry */
function addToCalendar({ me }, entry) {
  const [start, id] = [startOf(entry), entry.sources[0].resource.replace(/\W/g, "").slice(-32)];
  const end = Date.parse(entry.booking.end) / 1000 || start + DEFAULT_SECONDS;
  const event = { id, start, end, summary: t("Appointment"), location: entry.booking.place, isCancelled: false };
  download("appointment.ics", calendarFile(event, me.now()));
}
