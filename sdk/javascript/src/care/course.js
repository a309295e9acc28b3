// When a course of a drug begins and ends, as far as its entry says.

import { decimal, times } from "./decimal.js";
import { dosagesOf } from "./dosage.js";
import { HOURS, HOURS_MAX } from "./tables.js";
import { sortedBy, string, texts, word, words } from "./values.js";
import { lastSecond, whenOf } from "./when.js";

/** @import { Fact } from "./facts.js" */
/** @import { Fhir } from "./types.js" */

const HOUR_S = 3600;
const EACH = new Map(HOURS.flatMap(([names, hours]) => names.split(" ").map((it) => [it, hours])));

/** Of a number of some unit of time, rounded down. @param {string | undefined} count @param {string} unit */
export function inHours(count, unit) {
  const hours = Math.trunc(Number(times(count, EACH.get(unit))));
  return hours >= 1 && hours <= HOURS_MAX ? hours : undefined;
}

/** @param {Fhir} duration */
const hoursOf = (duration) =>
  inHours(decimal(duration?.value), word(string(duration?.code) ?? duration?.unit).toLowerCase());

/** When a duration that began at `start` is over. @param {number | undefined} start @param {Fhir} duration */
function after(start, duration) {
  const hours = hoursOf(duration);
  return start === undefined || !hours ? undefined : start + hours * HOUR_S;
}

/** The second at which it begins, or else at which it was recorded. @param {Fact} fact */
export function courseStart({ resource, when }) {
  const bounds = dosagesOf(resource).flatMap((it) => texts(it, "timing.repeat.boundsPeriod.start"));
  return (sortedBy(bounds.map(whenOf).filter(Boolean), (it) => it)[0] ?? when)?.[0];
}

/** Its last second. Nothing if one of its steps has no end. @param {Fact} fact */
export function courseEnd(fact) {
  const stated = (/** @type {Fhir} */ period) => lastSecond(whenOf(word(period?.end)));
  let end = stated(fact.resource.effectivePeriod);
  if (end !== undefined) return end;
  for (const repeat of dosagesOf(fact.resource).map((it) => it?.timing?.repeat)) {
    /** @type {number | undefined} */
    const own = stated(repeat?.boundsPeriod) ?? after(end ?? courseStart(fact), repeat?.boundsDuration);
    if (own === undefined) return undefined;
    end = Math.max(own, end ?? own);
  }
  return end;
}

/** When the doses, the days in the instruction's text, or the supply with all refills are used up. The latest counts. @param {Fact} fact */
export function supplyEnd(fact) {
  const { numberOfRepeatsAllowed: refills, expectedSupplyDuration } = fact.resource.dispenseRequest ?? {};
  const fills = 1 + (Number.isInteger(refills) ? Math.min(Math.max(refills, 0), 99) : 0);
  const supplied = (hoursOf(expectedSupplyDuration) ?? 0) * fills;
  const [start, lasts] = [courseStart(fact), Math.max(supplied, sum(dosagesOf(fact.resource).map(hoursOfStep)))];
  return start === undefined || !lasts ? undefined : start + lasts * HOUR_S;
}

/** @param {number[]} all */
const sum = (all) => all.reduce((one, other) => one + other, 0);

/** From the number of doses, or from words such as "for 14 days". Zero if the dosage has neither. @param {Fhir} dosage */
function hoursOfStep(dosage) {
  const repeat = dosage?.timing?.repeat;
  const [count, frequency] = [repeat?.count, repeat?.frequency].map((it) =>
    Number.isInteger(it) && it >= 1 && it <= HOURS_MAX ? it : undefined,
  );
  const period = inHours(decimal(repeat?.period), word(repeat?.periodUnit));
  if (count && period) return Math.min(Math.trunc((count * period) / (frequency ?? 1)), HOURS_MAX);
  const said = words(word(dosage?.text));
  return sum(said.map((it, at) => (["for", "x"].includes(it) && inHours(decimal(said[at + 1]), said[at + 2])) || 0));
}
