// Prescriptions that their hospital never closed, although they have run out or are years old.

import { dosagesOf } from "../../../../sdk/javascript/src/care/dosage.js";
import { choice, items, texts, word } from "../../../../sdk/javascript/src/care/values.js";
import { t } from "../texts.js";
import { isUnnamed } from "./names.js";
import { amountsIn, courseHoursIn, hoursIn, intervalsIn, lastDayIn, saysAsNeeded } from "./phrases.js";
import { mayApply } from "./topics.js";
import { isSameDrug } from "./visit-changes.js";

/** @import { Entry, Fhir } from "../sdk/care.js" */
/** @typedef {import("./model.js").Entry} Medicine */

const HOUR_MS = 3_600_000;
const YEAR_MS = 365 * 24 * HOUR_MS;
/** A course can begin late, and a supply outlasts its prescription. It is doubted after the first margin, and listed apart after the second. */
const DOUBT_MARGIN_MS = 14 * 24 * HOUR_MS;
const RUN_OUT_MARGIN_MS = YEAR_MS;
/** Repeat prescriptions are commonly renewed every year. */
const OLD_MS = 2 * YEAR_MS;

/** @param {Fhir} dosage */
const textOf = (dosage) => word(dosage?.text) || word(dosage?.patientInstruction);

/** Nothing if it has no stated length. @param {Fhir} dosage */
function hoursOf(dosage) {
  const text = textOf(dosage);
  const duration = dosage?.timing?.repeat?.boundsDuration;
  if (choice(dosage, "asNeeded") || saysAsNeeded(text)) return undefined;
  if (duration) return hoursIn(duration.value, word(duration.code) || word(duration.unit));
  const { count, countMax, frequency = 1, period, periodMax, periodUnit } = dosage?.timing?.repeat ?? {};
  const counted = (Number(countMax ?? count) * Number(hoursIn(periodMax ?? period, word(periodUnit)))) / frequency;
  return counted || courseHoursIn(text);
}

/** When its course or its supply with all refills, or else its validity, ends. NaN if nothing says so. @param {Fhir} resource @param {number} recorded */
function endOf(resource, recorded) {
  const { numberOfRepeatsAllowed, validityPeriod, expectedSupplyDuration: supply } = resource.dispenseRequest ?? {};
  const dosages = dosagesOf(resource);
  const hours = dosages.reduce((sum, dosage) => sum + Number(hoursOf(dosage)), 0);
  const fills = 1 + (Number(numberOfRepeatsAllowed) || 0);
  const courseEnd = hours > 0 ? recorded + hours * fills * HOUR_MS : Number.NaN;
  // Without a number of repeats, nothing says that the supply was the last one.
  const supplyHours =
    Number.isInteger(numberOfRepeatsAllowed) && hoursIn(supply?.value, word(supply?.code) || word(supply?.unit));
  const supplyEnd = supplyHours ? recorded + supplyHours * fills * HOUR_MS : Number.NaN;
  const writtenEnd = Math.max(...dosages.map((dosage) => lastDayIn(textOf(dosage))));
  // Several national profiles put the period of use into an extension.
  const periods = items(resource.extension).filter((extension) => /period/i.test(word(extension?.url)));
  const stated = [word(validityPeriod?.end), ...periods.map((extension) => word(extension.valuePeriod?.end))];
  const ends = [courseEnd, supplyEnd, writtenEnd, ...stated.map(Date.parse)].filter(Number.isFinite);
  return ends.length > 0 ? Math.max(...ends, recorded) : Number.NaN;
}

/** @param {number} end @param {number} now */
const runOutBy = (end, now) => ({
  mayHaveRunOut: end + DOUBT_MARGIN_MS < now,
  hasRunOut: end + RUN_OUT_MARGIN_MS < now,
});

/** `oldYear` is the year of its newest date, if that is long ago. @param {Entry} entry @param {Fhir} resource @param {number} now in milliseconds */
export function ageTraits(entry, resource, now) {
  if (!/^Medication(Request|Statement)$/.test(entry.type)) return { ...runOutBy(Number.NaN, now), oldYear: undefined };
  const dates = [entry.date, ...entry.sources.map((source) => source.date)];
  const starts = dosagesOf(resource).flatMap((dosage) => texts(dosage, "timing.repeat.boundsPeriod.start"));
  const newest = [...dates, ...starts].filter((date) => Date.parse(date ?? "")).sort();
  const recorded = Math.max(...newest.map((date) => Date.parse(date ?? "")));
  const end = endOf(resource, recorded);
  const isOld = recorded + OLD_MS < now && !(end > now);
  return { ...runOutBy(end, now), oldYear: isOld ? newest.at(-1)?.slice(0, 4) : undefined };
}

/** Tells the reader of one entry what the other entries of the same drug say. @param {Medicine[]} medicines @param {number} now in milliseconds */
export function linkCourses(medicines, now) {
  const courses = medicines.filter(
    (entry) => entry.course && !entry.isDenial && !entry.isProhibition && !isUnnamed(entry),
  );
  const open = courses.filter(mayApply);
  const closed = courses.filter((entry) => !mayApply(entry));
  for (const order of open) {
    const end = closed.find((other) => isEndOf(other, order))?.course?.end;
    if (!end) continue;
    order.mayHaveRunOut = true;
    order.hasRunOut ||= runOutBy(Date.parse(end), now).hasRunOut;
    addRemark(order, t("Another entry says that this course ended in {year}.", { year: end.slice(0, 4) }));
  }
  const inUse = open.filter((order) => !order.mayHaveRunOut && !order.conflicts);
  for (const entry of closed)
    if (inUse.some((order) => isSameDrug(order, entry)))
      addRemark(entry, t("Another entry of this medicine is listed as current."));
}

/** @param {Medicine} entry @param {string} remark */
function addRemark(entry, remark) {
  entry.remarks = [...(entry.remarks ?? []), remark];
}

/** Two systems word one dose differently, so its numbers are compared. @param {Medicine} entry */
function doseKey({ shortDose = [] }) {
  const text = shortDose.join("; ");
  const numbers = [...amountsIn(text), ...intervalsIn(text)];
  return numbers.length > 0 ? JSON.stringify(numbers) : text;
}

/** Whether it is the same drug and dose from the same day, and ended after the order was last recorded. @param {Medicine} closed @param {Medicine} order */
function isEndOf(closed, order) {
  const start = order.course?.start;
  if (!start || closed.course?.start !== start || !isSameDrug(order, closed)) return false;
  const lastRecorded = Math.max(Date.parse(start), ...order.sources.map(({ date }) => Date.parse(date ?? "") || 0));
  return doseKey(closed) === doseKey(order) && lastRecorded <= Date.parse(closed.course.end ?? "");
}
