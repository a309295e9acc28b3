// A patient's age, in the unit that clinicians use at that age.

const DAY_MS = 86_400_000;
/** Up to eight weeks, doses and limits change from day to day. */
const DAYS_MAX = 56;
const MONTHS_MAX = 23;

/** Nothing unless both are full dates, in this order. @param {string} born @param {string} today @returns {[number, "day" | "month" | "year"] | undefined} */
export function ageOn(born, today) {
  const days = (Date.parse(today) - Date.parse(born)) / DAY_MS;
  if (born.length !== 10 || today.length !== 10 || !(days >= 0)) return undefined;
  if (days <= DAYS_MAX) return [days, "day"];
  const [from, until] = [born, today].map((it) => it.split("-").map(Number));
  const months = 12 * (until[0] - from[0]) + until[1] - from[1] - (until[2] < from[2] ? 1 : 0);
  return months <= MONTHS_MAX ? [months, "month"] : [Math.floor(months / 12), "year"];
}
