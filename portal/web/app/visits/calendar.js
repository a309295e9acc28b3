// An iCalendar file (RFC 5545) for one visit.

/** Most octets of a line, without its line break. */
const LINE_OCTETS_MAX = 75;
/** A day and two hours before the start. */
const ALARMS = ["-P1D", "-PT2H"];

/**
 * The UID follows from the visit's id, so importing a later file updates the earlier entry.
 * @param {{ id: string, start: number, end: number, summary: string, location: string, isCancelled: boolean }} event
 * @param {number} now in seconds since 1970, like `start` and `end`
 */
export function calendarFile({ id, start, end, summary, location, isCancelled }, now) {
  const lines = [
    "BEGIN:VCALENDAR",
    "VERSION:2.0",
    "PRODID:-//Carecord//Portal//EN",
    "BEGIN:VEVENT",
    `UID:${id}`,
    `DTSTAMP:${utc(now)}`,
    `DTSTART:${utc(start)}`,
    `DTEND:${utc(end)}`,
    `SUMMARY:${escaped(summary)}`,
    ...(location ? [`LOCATION:${escaped(location)}`] : []),
    "CLASS:PRIVATE",
    `SEQUENCE:${isCancelled ? 1 : 0}`,
    `STATUS:${isCancelled ? "CANCELLED" : "CONFIRMED"}`,
    ...(isCancelled ? [] : ALARMS.flatMap((trigger) => alarm(trigger, summary))),
    "END:VEVENT",
    "END:VCALENDAR",
  ];
  return lines.map((line) => `${folded(line)}\r\n`).join("");
}

/** @param {string} trigger @param {string} summary */
const alarm = (trigger, summary) => [
  "BEGIN:VALARM",
  "ACTION:DISPLAY",
  `DESCRIPTION:${escaped(summary)}`,
  `TRIGGER:${trigger}`,
  "END:VALARM",
];

/** @param {number} seconds */
const utc = (seconds) => new Date(1000 * seconds).toISOString().replace(/[-:]|\.\d+/g, "");

/** @param {string} text */
const escaped = (text) =>
  text
    .replace(/[\\;,]/g, "\\$&")
    .replace(/\r\n|[\r\n]/g, "\\n")
    .replace(/\p{Cc}/gu, " ");

/** Breaks a long line between characters. @param {string} line */
function folded(line) {
  const [parts, encoder] = [[""], new TextEncoder()];
  for (const character of line) {
    if (encoder.encode(parts.at(-1) + character).length > LINE_OCTETS_MAX) parts.push(" ");
    parts[parts.length - 1] += character;
  }
  return parts.join("\r\n");
}
