// What changed at a visit, as far as the entries say.
//
// A status is today's, and FHIR seldom says when it was set. So a medicine counts as stopped at a visit only by a date,
// and as changed only by a link or a different amount. The other kinds claim less.

/** @import { Chart, Entry } from "./model.js" */
/** @typedef {Entry & { course: NonNullable<Entry["course"]> }} Medicine */
/** @typedef {"started" | "changed" | "stopped" | "stoppedSince" | "paused" | "forbidden" | "continued" | "again" | "during" | "listed"} Kind */
/** `isLinked` is false if only its date and its hospital tie it to the visit. @typedef {{ kind: Kind, entry: Entry, before?: Entry, isLinked: boolean }} Change */
/** @typedef {{ from?: string, includes(day?: string): boolean }} Days */

const DAY_LENGTH = 10;
const NEVER_TAKEN = ["draft", "cancelled", "intended", "not-taken"];
const AMOUNT = /(\d+(?:[.,]\d+)?) ?(mg|mcg|µg|g|ml|units?|iu)\b/gi;

/** @param {Entry} entry @param {(string | undefined)[]} resources */
const isAmong = (entry, resources) => entry.sources.some((source) => resources.includes(source.resource));

/** Whether a day, a month or a year is certainly over before `day`. @param {string} [date] @param {string} [day] */
const isBefore = (date, day) => !!(date && day) && date < day.slice(0, date.length);

/** @param {Entry} visit @returns {Days} */
function daysOf(visit) {
  const { from, until } = visit.stay ?? {};
  return { from, includes: (day) => day?.length === DAY_LENGTH && !!(from && until) && from <= day && day <= until };
}

/** The chart merges equal entries of several days into one, which names only one visit. @param {Entry} entry */
const daysRecorded = (entry) =>
  entry.sources.length > 1 ? entry.sources.flatMap((source) => source.date?.slice(0, DAY_LENGTH) ?? []).sort() : [];

/** @param {Entry} visit @param {Chart} chart */
export const diagnosesAt = (visit, chart) =>
  chart.problems.filter(
    (entry) =>
      isAmong(visit, [entry.visit]) ||
      isAmong(entry, visit.stay?.diagnoses ?? []) ||
      (daysRecorded(entry).some(daysOf(visit).includes) && isOfSameHospital(entry, visit)),
  );

/** @param {Entry} visit @param {Chart} chart @returns {Change[]} */
export function medicineChangesAt(visit, chart) {
  const days = daysOf(visit);
  const medicines = /** @type {Medicine[]} */ (chart.medications.filter((entry) => entry.course && !entry.isDenial));
  /** @type {Change[]} */
  const changes = [];
  for (const entry of medicines) {
    const isLinked = isAmong(visit, [entry.visit]);
    const isStoppedHere = entry.statusCode === "stopped" && days.includes(entry.course.end);
    const isRecordedHere = daysRecorded(entry).some(days.includes);
    const isDatedHere = isStoppedHere || isRecordedHere || (!entry.visit && days.includes(entry.course.start));
    if (isLinked || (isDatedHere && isOfSameHospital(entry, visit)))
      changes.push({ entry, isLinked, ...changeOf(entry, days, medicines) });
  }
  // The old dose of a medicine that goes on is shown with the new one, and not as a stop.
  const superseded = changes.flatMap(({ entry, before }) => (before && isSameDrug(entry, before) ? before : []));
  return changes.filter((change) => !superseded.includes(change.entry));
}

/**
 * Earlier medicines that were stopped or paused on a day that no entry gives, the latest first. It may have been at this visit.
 * @param {Entry} visit @param {Chart} chart @param {Change[]} changes those that are known
 */
export function undatedStops(visit, chart, changes) {
  const medicines = /** @type {Medicine[]} */ (chart.medications.filter((entry) => entry.course && !entry.isDenial));
  const known = new Set(changes.flatMap(({ entry, before }) => [entry, before]));
  const replaced = medicines.flatMap((entry) => entry.course.replaces);
  return medicines
    .filter(
      (entry) => ["stopped", "on-hold"].includes(entry.statusCode) && !entry.course.end && !entry.course.isForWard,
    )
    .filter((entry) => !known.has(entry) && !isAmong(entry, replaced) && !isBefore(visit.stay?.until, startOf(entry)))
    .sort((first, second) => startOf(second).localeCompare(startOf(first)));
}

/** @param {Medicine} entry @param {Days} days @param {Medicine[]} medicines @returns {{ kind: Kind, before?: Entry }} */
function changeOf(entry, days, medicines) {
  const { end, isForWard } = entry.course;
  const recorded = daysRecorded(entry);
  const start = startOf(entry);
  const isOlder = isBefore(start, days.from);
  const isStatement = entry.type === "MedicationStatement";
  if (entry.isProhibition) return { kind: "forbidden" };
  if (!isTaken(entry)) return { kind: "listed" };
  if (isForWard) return { kind: "during" };
  if (days.includes(end)) return { kind: isOlder || entry.statusCode === "stopped" ? "stopped" : "during" };
  if (isBefore(end, days.from)) return { kind: "listed" };
  if (entry.statusCode === "on-hold") return { kind: "paused" };
  const isReplacedLater = medicines.some(
    (other) => isAmong(entry, other.course.replaces) && other.visit !== entry.visit,
  );
  const isRecordedLater = recorded.some((day) => !days.includes(day) && isBefore(days.from, day));
  if (entry.statusCode === "stopped" && !end && !isReplacedLater && !isRecordedLater) return { kind: "stoppedSince" };
  if (isOlder && (entry.statusCode === "active" || end)) return { kind: "continued" };
  if (isOlder) return { kind: !isStatement && recorded.some(days.includes) ? "again" : "listed" };
  // A statement that did not begin here only says that the medicine was on a list.
  if (isStatement && !days.includes(start)) return { kind: "listed" };
  return comparedWithEarlier(entry, days, medicines);
}

/** @param {Medicine} entry @param {Days} days @param {Medicine[]} medicines @returns {{ kind: Kind, before?: Entry }} */
function comparedWithEarlier(entry, days, medicines) {
  const others = medicines.filter((other) => other !== entry && isTaken(other) && !other.course.isForWard);
  const replaced = others.find((other) => isAmong(other, entry.course.replaces));
  const since = days.from ?? startOf(entry);
  const earlier = others.filter((other) => !startOf(other) || !since || startOf(other) < since);
  const dated = earlier.filter((other) => isBefore(startOf(other), since) && isSameDrug(entry, other));
  const before = replaced ?? dated.sort((first, second) => startOf(first).localeCompare(startOf(second))).at(-1);
  if (!before) return { kind: earlier.some((other) => mayBeSameDrug(entry, other)) ? "listed" : "started" };
  const { end } = before.course;
  const wasTaken = replaced || (end ? end >= since : before.statusCode === "active");
  if (!wasTaken) return { kind: "again", before };
  if (wordingOf(entry) === wordingOf(before)) return { kind: entry.dose ? "continued" : "again", before };
  const isComparable = !isSameDrug(entry, before) || (entry.dose && before.dose);
  return { kind: (replaced && isComparable) || amountsDiffer(entry, before) ? "changed" : "again", before };
}

/** Empty if it is not known. @param {Medicine} entry */
function startOf(entry) {
  const prescribed = entry.type === "MedicationRequest" ? daysRecorded(entry)[0] : undefined;
  return [entry.course.start, prescribed].sort()[0] ?? "";
}

/** @param {Entry} entry */
const isTaken = (entry) => !entry.isProposal && !entry.isProhibition && !NEVER_TAKEN.includes(entry.statusCode);

/** @param {Entry} entry @param {Entry} visit */
const isOfSameHospital = (entry, visit) =>
  entry.sources.some(
    ({ role, organisation }) => role === "practitioner" && organisation === visit.sources[0].organisation,
  );

/** @param {Entry} first @param {Entry} second */
export const isSameDrug = (first, second) => first.course?.keys.some((key) => second.course?.keys.includes(key));

/** @param {Medicine} first @param {Medicine} second */
const mayBeSameDrug = (first, second) =>
  isSameDrug(first, second) || first.course.ingredients.some((name) => second.course.ingredients.includes(name));

/** @param {Entry} entry */
const wordingOf = (entry) => [entry.name, ...(entry.shortDose ?? entry.dose ?? [])].join(" ").toLowerCase();

/** Whether both name amounts of one unit, and each has one that the other lacks. @param {Entry} first @param {Entry} second */
function amountsDiffer(first, second) {
  const [own, other] = [first, second].map((entry) =>
    Array.from(wordingOf(entry).matchAll(AMOUNT), ([, number, unit]) => ({
      number: Number(number.replace(",", ".")),
      unit,
    })),
  );
  if (new Set([...own, ...other].map((amount) => amount.unit)).size !== 1) return false;
  const numbers = new Set(own.map((amount) => amount.number));
  const otherNumbers = new Set(other.map((amount) => amount.number));
  return !numbers.isSubsetOf(otherNumbers) && !otherNumbers.isSubsetOf(numbers);
}
