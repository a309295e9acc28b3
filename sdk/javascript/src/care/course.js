// When a course of a drug begins and ends, as far as its entry says.

import { decimal, times } from "./decimal.js";
import { dosagesOf } from "./dosage.js";
import { HOURS, HOURS_MAX } from "./tables.js";
import { sortedBy, string, texts, word } from "./values.js";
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

/** When a duration that began at `start` is over. @param {number | undefined} start @param {Fhir} duration */
function after(start, duration, count = 1) {
  const hours = inHours(decimal(duration?.value), word(string(duration?.code) ?? duration?.unit).toLowerCase());
  return start === undefined || !hours ? undefined : start + hours * count * HOUR_S;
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

/** When the first supply and all refills are used up. @param {Fact} fact */
export function supplyEnd(fact) {
  const { numberOfRepeatsAllowed: refills, expectedSupplyDuration } = fact.resource.dispenseRequest ?? {};
  const fills = 1 + (Number.isInteger(refills) ? Math.min(Math.max(refills, 0), 99) : 0);
  return after(courseStart(fact), expectedSupplyDuration, fills);
}
