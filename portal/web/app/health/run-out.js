// Prescriptions that ran out long ago, and that their hospital never closed.

import { dosagesOf } from "../../../../sdk/javascript/src/care/dosage.js";
import { choice, items, texts, word } from "../../../../sdk/javascript/src/care/values.js";
import { courseHoursIn, hoursIn, saysAsNeeded } from "./phrases.js";

/** @import { Entry, Fhir } from "../sdk/care.js" */
/** @typedef {import("./model.js").Entry} Medicine */

const HOUR_MS = 3_600_000;
/** A course can begin late, and a supply outlasts its prescription. */
const MARGIN_MS = 365 * 24 * HOUR_MS;

/** Nothing if it has no stated length. @param {Fhir} dosage */
function hoursOf(dosage) {
  const text = word(dosage?.text) || word(dosage?.patientInstruction);
  const duration = dosage?.timing?.repeat?.boundsDuration;
  if (choice(dosage, "asNeeded") || saysAsNeeded(text)) return undefined;
  if (duration) return hoursIn(duration.value, word(duration.code) || word(duration.unit));
  const { count, countMax, frequency = 1, period, periodMax, periodUnit } = dosage?.timing?.repeat ?? {};
  const counted = (Number(countMax ?? count) * Number(hoursIn(periodMax ?? period, word(periodUnit)))) / frequency;
  return counted || courseHoursIn(text);
}

/** Whether its course with all refills, or else its validity, ended over a year ago, and nobody has recorded it since. @param {Entry} entry @param {Fhir} resource @param {number} now in milliseconds */
export function hasRunOut(entry, resource, now) {
  const dates = [entry.date, ...entry.sources.map((source) => source.date)];
  const starts = dosagesOf(resource).flatMap((dosage) => texts(dosage, "timing.repeat.boundsPeriod.start"));
  const recorded = Math.max(...[...dates, ...starts].map((date) => Date.parse(date ?? "")).filter(Boolean));
  const { numberOfRepeatsAllowed, validityPeriod } = resource.dispenseRequest ?? {};
  const hours = dosagesOf(resource).reduce((sum, dosage) => sum + Number(hoursOf(dosage)), 0);
  const fills = 1 + (Number(numberOfRepeatsAllowed) || 0);
  const courseEnd = hours > 0 ? recorded + hours * fills * HOUR_MS : Number.NaN;
  // Several national profiles put the period of use into an extension.
  const periods = items(resource.extension).filter((extension) => /period/i.test(word(extension?.url)));
  const stated = [word(validityPeriod?.end), ...periods.map((extension) => word(extension.valuePeriod?.end))];
  const ends = [courseEnd, ...stated.map(Date.parse)].filter(Number.isFinite);
  return ends.length > 0 && Math.max(...ends, recorded) + MARGIN_MS < now;
}

/**
 * Whether another entry of the same drug and dose says that the course which this order began ended over a year ago.
 * @param {Medicine} order @param {Medicine[]} medicines @param {number} now in milliseconds
 */
export function hasEndedElsewhere(order, medicines, now) {
  const { course, dose, sources } = order;
  if (!course?.start) return false;
  const lastRecorded = Math.max(Date.parse(course.start), ...sources.map(({ date }) => Date.parse(date ?? "") || 0));
  return medicines.some((other) => {
    const end = Date.parse(other.course?.end ?? "");
    const isSameCourse =
      other.course?.start === course.start && other.course?.keys.some((key) => course.keys.includes(key));
    return (
      other !== order && isSameCourse && `${other.dose}` === `${dose}` && lastRecorded <= end && end + MARGIN_MS < now
    );
  });
}
