// Runs the chart model, and notes in each entry what the pages need from its FHIR resource.
// The result is plain data, so a stored copy can be shown without loading or running the model.

import { fileLayout, narrativeLayout, sectionsOf } from "../letters/read.js";
import {
  attachmentBytes,
  buildChart,
  encounterOf,
  isAbnormal,
  isDenial,
  isProhibition,
  medicationGroups,
  rangeOf,
  resourceOf,
} from "../sdk/care.js";
import { allEntries } from "./topics.js";

/** @import * as Care from "../../../../sdk/javascript/src/care/types.js" */
/** @typedef {{ isAbnormal: boolean, bounds: { low?: number, high?: number } }} Judged */
/** @typedef {Care.Component & Judged} Component */
/** @typedef {Care.Attachment & { layout?: import("../letters/layout.js").Layout, bytes(): Promise<import("../sdk.js").Bytes | undefined> }} Attachment */
/** @typedef {Omit<Care.Entry, "components" | "attachments"> & Judged & ReturnType<typeof traitsOf> & { components?: Component[], attachments?: Attachment[], isSupply?: true, conflicts?: string[] }} Entry */
/** @typedef {Omit<Care.Series, "latest" | "earlier"> & { latest: Entry[], earlier?: Entry[] }} Series */
/** @typedef {{ [Topic in keyof Care.Chart]: Care.Chart[Topic] extends Care.Entry[] ? Entry[] : Care.Chart[Topic] extends Care.Series[] ? Series[] : Care.Chart[Topic] }} Chart */
/** @typedef {Care.Source} Source */

const DAY_MS = 86_400_000;
/** @type {Record<string, number>} */
const DAYS = { d: 1, day: 1, wk: 7, week: 7, mo: 31, month: 31 };
/** A course may begin this long after it was ordered. */
const START_DELAY_DAYS = 30;

/** @param {Care.Input} input @param {Care.Display} names */
export async function chartFrom(input, names) {
  const chart = /** @type {Chart} */ (await buildChart(input, { ...names, language: document.documentElement.lang }));
  for (const entry of allEntries(chart)) {
    Object.assign(entry, traitsOf(entry));
    for (const it of [entry, ...(entry.components ?? [])])
      Object.assign(it, { isAbnormal: isAbnormal(it), bounds: rangeOf(it) });
    for (const it of entry.attachments ?? []) {
      it.bytes = async () => attachmentBytes(it);
      if (it.text) it.layout = fileLayout(attachmentBytes(it), it.contentType);
    }
  }
  for (const entry of medicationGroups(chart).supplied) Object.assign(entry, { isSupply: true });
  markConflicts(chart);
  return chart;
}

/** @param {Care.Entry} entry */
function traitsOf(entry) {
  const resource = resourceOf(entry);
  return {
    /** The status as FHIR codes it, in any language. */
    statusCode: `${resource.status ?? resource.clinicalStatus?.coding?.[0]?.code}`,
    isConfirmed: /"confirmed"/.test(JSON.stringify(resource.verificationStatus ?? "")),
    isHighRisk: resource.criticality === "high",
    isProposal: ["proposal", "option"].includes(resource.intent),
    isDenial: entry.type !== "Observation" && isDenial(entry),
    isProhibition: isProhibition(entry),
    sections: entry.type === "Composition" ? sectionsOf(resource) : undefined,
    narrative: entry.details?.some((it) => it.key === "text") ? narrativeLayout(resource.text) : undefined,
    visit: encounterOf(entry),
    courseEnd: entry.type.startsWith("Medication") ? courseEnd(resource) : undefined,
    /** @type {unknown} */
    validUntil: resource.dispenseRequest?.validityPeriod?.end,
  };
}

/** When a medication ends, if every step has an end or a length. A length counts from the day of the order. @param {Care.Fhir} resource @returns {unknown} */
function courseEnd(resource) {
  const steps = [resource.dosageInstruction ?? resource.dosage ?? []].flat().map((it) => it?.timing?.repeat ?? {});
  if (resource.effectivePeriod?.end || !steps.length) return resource.effectivePeriod?.end;
  const ends = steps.map((it) => it.boundsPeriod?.end);
  if (ends.every(Boolean)) return ends.sort().at(-1);
  const days = steps.reduce(
    (sum, { boundsDuration: it }) => sum + it?.value * DAYS[`${it?.code ?? it?.unit}`.replace(/s$/, "")],
    0,
  );
  const start = `${resource.authoredOn ?? resource.effectivePeriod?.start}`;
  return start.length >= 10 && new Date(Date.parse(start) + (days + START_DELAY_DAYS) * DAY_MS).toJSON();
}

/** A reader who looks at one row must see that another source contradicts it. @param {Chart} chart */
function markConflicts(chart) {
  const byResource = new Map(allEntries(chart).flatMap((entry) => entry.sources.map((it) => [it.resource, entry])));
  for (const { kind, text, resources } of chart.alerts.filter((it) =>
    ["conflict", "allergy", "prohibition"].includes(it.kind),
  )) {
    const entries = [...new Set(resources.flatMap((it) => byResource.get(it) ?? []))];
    // "No known allergy" casts no doubt on a recorded allergy, and neither does an order against it.
    const doubted = entries.filter((it) =>
      kind === "conflict" ? it.isDenial : /^(Medication|Service)/.test(it.type) && !it.isProhibition,
    );
    for (const entry of doubted.length ? doubted : entries) entry.conflicts = [...(entry.conflicts ?? []), text];
  }
}
