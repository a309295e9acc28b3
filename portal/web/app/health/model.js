// Runs the chart model, and notes in each entry what the pages need from its FHIR resource.
// The result is plain data, so a stored copy can be shown without loading or running the model.

import { fileLayout } from "../letters/read.js";
import {
  attachmentBytes,
  buildChart,
  isAbnormal,
  medicationGroups,
  rangeOf,
  resourceOf,
  wordsOf,
} from "../sdk/care.js";
import { kinOf } from "./contacts.js";
import { writtenBounds } from "./plain.js";
import { linkCourses } from "./run-out.js";
import { allEntries, entryFinder, mayApply } from "./topics.js";
import { hasOnlyCode, measurementTraits, traitsOf } from "./traits.js";

/** @import * as Care from "../../../../sdk/javascript/src/care/types.js" */
/** @typedef {{ isAbnormal: boolean, bounds: { low?: number, high?: number } }} Judged */
/** @typedef {Care.Component & Judged & ReturnType<typeof measurementTraits> & { hasOnlyCode: boolean }} Component */
/** @typedef {Care.Attachment & { layout?: import("../letters/layout.js").Layout, bytes(): Promise<import("../sdk.js").Bytes | undefined> }} Attachment */
/** @typedef {Omit<Care.Entry, "components" | "attachments"> & Judged & ReturnType<typeof traitsOf> & { components?: Component[], attachments?: Attachment[], isSupply?: true, joined?: Entry[], conflicts?: string[], doubts?: string[] }} Entry */
/** @typedef {Omit<Care.Series, "latest" | "earlier"> & { latest: Entry[], earlier?: Entry[] }} Series */
/** @typedef {{ [Topic in keyof Care.Chart]: Care.Chart[Topic] extends Care.Entry[] ? Entry[] : Care.Chart[Topic] extends Care.Series[] ? Series[] : Care.Chart[Topic] } & { kin: string[] }} Chart */
/** @typedef {Care.Source} Source */

/** @param {Care.Input} input @param {Care.Display} names */
export async function chartFrom(input, names) {
  const chart = /** @type {Chart} */ (await buildChart(input, { ...names, language: document.documentElement.lang }));
  for (const entry of allEntries(chart)) {
    const words = wordsOf(chart, entry);
    Object.assign(entry, traitsOf(entry, words));
    for (const [at, part] of entry.components?.entries() ?? []) {
      const element = [resourceOf(entry).component].flat()[at];
      Object.assign(part, measurementTraits(element, words), { hasOnlyCode: hasOnlyCode(part) });
    }
    for (const it of [entry, ...(entry.components ?? [])]) judge(it);
    for (const it of entry.attachments ?? []) {
      it.bytes = async () => attachmentBytes(it);
      if (it.text) it.layout = fileLayout(attachmentBytes(it), it.contentType);
    }
  }
  for (const entry of medicationGroups(chart).supplied) Object.assign(entry, { isSupply: true });
  markConflicts(chart);
  linkCourses(chart.medications, Date.now());
  chart.kin = kinOf(chart);
  return chart;
}

/** A range that is only a text, such as "3.5-5.1", counts if the value is still in the unit in which it was sent. @param {Entry | Component} part */
function judge(part) {
  if (/^(n\/?a|none|-+)$/i.test(part.range ?? "")) part.range = undefined;
  const { quantity, range = "", value = "", flag } = part;
  const isAsSent =
    quantity && !quantity.comparator && Number.parseFloat(value.replace(",", ".")) === Number(quantity.value);
  const written = isAsSent ? writtenBounds(range) : {};
  const number = Number(quantity?.value);
  if (!flag && number > Number(written.high)) part.outsideRange = "above";
  if (!flag && number < Number(written.low)) part.outsideRange = "below";
  Object.assign(part, { isAbnormal: isAbnormal(part), bounds: { ...written, ...rangeOf(part) } });
}

/** A reader who looks at one row must see that an alert is about it. @param {Chart} chart */
function markConflicts(chart) {
  const entriesOf = entryFinder(chart);
  for (const { rows, resources } of chart.comparisons ?? []) {
    const entries = entriesOf(resources);
    // Rows that only read differently cast no doubt on each other.
    if (entries.every((it) => mayApply(it) && !it.isDenial)) continue;
    for (const entry of entries) entry.doubts = [...(entry.doubts ?? []), rows.join(" | ")];
  }
  for (const { kind, text, resources } of chart.alerts) {
    if (!["conflict", "allergy", "prohibition"].includes(kind)) continue;
    // An order against an allergy casts no doubt on the allergy.
    for (const entry of entriesOf(resources))
      if (/^(Medication|Service)/.test(entry.type) && !entry.isProhibition)
        entry.conflicts = [...(entry.conflicts ?? []), text];
  }
}
