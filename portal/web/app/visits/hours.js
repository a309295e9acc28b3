// Divides consulting hours, given by the local clock, into slots.

const DAY_MS = 86_400_000;

/**
 * A repeat keeps its time of day when the clocks change. The result is undefined if the hours begin or end at a time
 * that the clocks skip or show twice.
 * @param {{ date: string, from: string, until: string, minutes: number, weeks: number }} hours as `YYYY-MM-DD` and `HH:MM`
 */
export function slotsIn({ date, from, until, minutes, weeks }) {
  const [slots, length] = [/** @type {{ start: number, end: number }[]} */ ([]), 60 * minutes];
  for (let week = 0; week < weeks && length > 0; week++) {
    const [first, last] = [from, until].map((time) => instant(Date.parse(`${date}T${time}Z`) + 7 * week * DAY_MS));
    if (first === undefined || last === undefined) return undefined;
    for (let start = first; start + length <= last; start += length) slots.push({ start, end: start + length });
  }
  return slots;
}

/** The one moment, in seconds, at which the local clock shows what a UTC clock shows at `shown`. @param {number} shown in ms */
function instant(shown) {
  const offset = (/** @type {number} */ at) => 60_000 * new Date(at).getTimezoneOffset();
  const candidates = new Set([shown + offset(shown - DAY_MS), shown + offset(shown + DAY_MS)]);
  const found = [...candidates].filter((at) => at - offset(at) === shown);
  return found.length === 1 ? found[0] / 1000 : undefined;
}
