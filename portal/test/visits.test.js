// Calendar files, and consulting hours around changes of the clocks.

import assert from "node:assert/strict";
import { test } from "node:test";
import { calendarFile } from "../web/app/visits/calendar.js";
import { slotsIn } from "../web/app/visits/hours.js";

const start = Date.parse("2027-03-28T09:00+02:00") / 1000;
const EVENT = {
  id: "ab".repeat(16),
  start,
  end: start + 1800,
  summary: "Appointment",
  location: "",
  isCancelled: false,
};
const linesOf = (changes, now = start - 61) =>
  calendarFile({ ...EVENT, ...changes }, now)
    .replaceAll("\r\n ", "")
    .split("\r\n");

test("a calendar file has the required properties, in UTC and with CRLF", () => {
  assert.deepEqual(linesOf(), [
    "BEGIN:VCALENDAR",
    "VERSION:2.0",
    "PRODID:-//Carecord//Portal//EN",
    "BEGIN:VEVENT",
    `UID:${EVENT.id}`,
    "DTSTAMP:20270328T065859Z",
    "DTSTART:20270328T070000Z",
    "DTEND:20270328T073000Z",
    "SUMMARY:Appointment",
    "CLASS:PRIVATE",
    "SEQUENCE:0",
    "STATUS:CONFIRMED",
    ...["-P1D", "-PT2H"].flatMap((trigger) => [
      "BEGIN:VALARM",
      "ACTION:DISPLAY",
      "DESCRIPTION:Appointment",
      `TRIGGER:${trigger}`,
      "END:VALARM",
    ]),
    "END:VEVENT",
    "END:VCALENDAR",
    "",
  ]);
});

test("a cancellation keeps the UID and raises the sequence number", () => {
  const changed = linesOf({ isCancelled: true }, start).filter((it) => !linesOf().includes(it));
  assert.deepEqual(changed, ["DTSTAMP:20270328T070000Z", "SEQUENCE:1", "STATUS:CANCELLED"]);
});

test("a location cannot add a property", () => {
  const added = linesOf({ location: "a,b;c\\d\r\nURL:x\ry\0" }).filter((it) => !linesOf().includes(it));
  assert.deepEqual(added, [String.raw`LOCATION:a\,b\;c\\d\nURL:x\ny `]);
});

test("lines are folded at 75 octets, between characters", () => {
  for (let shift = 0; shift < 10; shift++) {
    const location = "x".repeat(shift) + "ü病🏥 ".repeat(40);
    for (const line of calendarFile({ ...EVENT, location }, 0).split("\r\n"))
      assert.ok(Buffer.byteLength(line) <= 75 && line.isWellFormed(), line);
    assert.ok(linesOf({ location }).includes(`LOCATION:${location}`));
  }
});

function starts(zone, date, from, until, weeks = 1) {
  process.env.TZ = zone;
  return slotsIn({ date, from, until, minutes: 60, weeks })?.map((it) =>
    new Date(1000 * it.start).toISOString().slice(5, 16),
  );
}

test("weekly hours keep their local time when the clocks change", () => {
  assert.deepEqual(starts("Europe/Berlin", "2027-03-22", "09:00", "10:30", 2), ["03-22T08:00", "03-29T07:00"]);
  assert.deepEqual(starts("America/New_York", "2027-11-01", "09:00", "10:00", 2), ["11-01T13:00", "11-08T14:00"]);
  assert.deepEqual(starts("Asia/Kathmandu", "2027-01-01", "05:00", "06:00"), ["12-31T23:15"]);
});

test("hours across a change of the clocks have their real length", () => {
  assert.equal(starts("Europe/Berlin", "2027-03-28", "01:00", "04:00").length, 2);
  assert.equal(starts("Europe/Berlin", "2027-10-31", "01:00", "04:00").length, 4);
});

test("a time that is skipped or occurs twice is refused", () => {
  for (const date of ["2027-03-28", "2027-10-31"])
    assert.equal(starts("Europe/Berlin", date, "02:30", "05:00"), undefined);
});
