// Shows blood pressure as one test, whether it was sent as two tests, as a panel, or entered at home.

import { t } from "../texts.js";
import { resultsOf } from "./topics.js";
import { PRESSURES, pressuresOf } from "./values.js";

/** @import { Chart, Component, Entry, Series } from "./model.js" */

/** The fields that an entry and a component have in common. */
const MEASURED = /** @type {const} */ ([
  "name",
  "codes",
  "hasOnlyCode",
  "value",
  "shortValue",
  "quantity",
  "flag",
  "critical",
  "range",
  "rangeLines",
  "outsideRange",
  "isAbnormal",
  "bounds",
]);

/** @param {Series} series @param {RegExp} pattern */
const measures = (series, pattern) =>
  resultsOf(series).every(
    ({ name, codes = [], quantity, components }) =>
      !components &&
      (!quantity || /^mm ?\[?hg\]?$/i.test(quantity.unit ?? "mmHg")) &&
      [name, ...codes.map(({ code }) => code)].some((text) => pattern.test(text)),
  );

/** Where and how it was measured. @param {Entry} entry */
function circumstancesOf({ name, details = [] }) {
  const posture = /sitting|standing|supine|lying|left|right/i.exec(name)?.[0].toLowerCase();
  return [...(posture ? [posture] : []), ...details.filter(({ key = "" }) => /site|method|position|focus/.test(key))];
}

/** Two values are of one measurement only if all of this is the same. @param {Entry} entry */
function occasionOf(entry) {
  const [{ organisation, role }] = entry.sources;
  return JSON.stringify([entry.date, entry.status, organisation, role, circumstancesOf(entry)]);
}

/** @param {Entry} entry @returns {Component} */
const asComponent = (entry) =>
  /** @type {Component} */ (Object.fromEntries(MEASURED.map((field) => [field, entry[field]])));

/** @param {Entry[]} parts one or both pressures of one occasion @returns {Entry} */
function joined(parts) {
  const details = new Map(parts.flatMap((part) => part.details ?? []).map((one) => [`${one.key} ${one.text}`, one]));
  return {
    ...parts[0],
    ...asComponent(/** @type {Entry} */ ({ name: t("Blood pressure"), isAbnormal: false, bounds: {} })),
    hasOnlyCode: false,
    joined: parts,
    components: parts.map(asComponent),
    details: [...details.values()],
    shortDetails: {},
    remarks: [...new Set(parts.flatMap((part) => part.remarks ?? []))],
    flaws: [...new Set(parts.flatMap((part) => part.flaws ?? []))],
    sources: parts.flatMap((part) => part.sources),
  };
}

/** @param {Entry} entry */
const timeOf = ({ date }) => Date.parse(date ?? "") || 0;

/** @param {Entry} one @param {Entry} other */
const newestFirst = (one, other) => timeOf(other) - timeOf(one);

/** Nothing unless the latest values are a pair. Two of a kind at one time are not paired, since either could be meant. @param {Series} upper @param {Series} lower @returns {Series | undefined} */
function pairedSeries(upper, lower) {
  const systolic = new Set(resultsOf(upper));
  const latest = new Set([...upper.latest, ...lower.latest]);
  /** @type {Entry[]} */
  const newest = [];
  /** @type {Entry[]} */
  const earlier = [];
  for (const parts of Map.groupBy([...systolic, ...resultsOf(lower)], occasionOf).values()) {
    const isPair = parts.length === 2 && parts[0].date && systolic.has(parts[0]) && !systolic.has(parts[1]);
    const isLatest = parts.some((part) => latest.has(part));
    if (isLatest && !isPair) return undefined;
    (isLatest ? newest : earlier).push(...(isPair ? [joined(parts)] : parts.map((part) => joined([part]))));
  }
  earlier.sort(newestFirst);
  return { name: t("Blood pressure"), latest: newest, earlier };
}

/** @param {Series[]} all */
function withPairedPressures(all) {
  const [uppers, lowers] = PRESSURES.map((pattern) => all.filter((series) => measures(series, pattern)));
  /** @type {Map<Series, Series[]>} */
  const replaced = new Map();
  for (const upper of uppers) {
    for (const lower of lowers) {
      const pair = !replaced.has(upper) && !replaced.has(lower) && pairedSeries(upper, lower);
      if (pair) replaced.set(upper, [pair]).set(lower, []);
    }
  }
  return all.flatMap((series) => replaced.get(series) ?? [series]);
}

/** The LOINC and SNOMED CT codes of an ordinary blood pressure. An average over a day has others. */
const PANELS = ["85354-9", "55284-4", "35094-2", "75367002"];

/** One of a named site or posture keeps its own row. @param {Series} series */
const isOrdinaryPressure = (series) =>
  series.latest.every((entry) => pressuresOf(entry).length > 0) &&
  resultsOf(series).every(
    (entry) =>
      (entry.joined || entry.codes?.some(({ code }) => PANELS.includes(code))) &&
      (entry.joined ?? [entry]).every((part) => circumstancesOf(part).length === 0),
  );

/** A reading from home does not displace the hospital's latest. @param {Series[]} all @returns {Series} */
function mergedSeries(all) {
  const name = t("Blood pressure");
  if (all.length === 1) return { ...all[0], name };
  const candidates = all.flatMap((series) => series.latest).sort(newestFirst);
  const isFromHospital = (/** @type {Entry} */ entry) => entry.sources.some(({ role }) => role === "practitioner");
  const isSuperseded = (/** @type {Entry} */ entry) =>
    !!entry.date &&
    candidates.some((other) => timeOf(other) > timeOf(entry) && (isFromHospital(other) || !isFromHospital(entry)));
  const latest = candidates.filter((entry) => !isSuperseded(entry));
  const earlier = all.flatMap(resultsOf).filter((entry) => !latest.includes(entry));
  return { name, latest, earlier: earlier.sort(newestFirst) };
}

/** The chart's tests as pages show them. A hospital may file a blood pressure under either heading. @param {Chart} chart */
export function shownTests(chart) {
  const [results, vitalSigns] = [chart.results, chart.vitalSigns].map(withPairedPressures);
  const pressures = [...vitalSigns, ...results].filter(isOrdinaryPressure);
  const isOther = (/** @type {Series} */ series) => !pressures.includes(series);
  return {
    results: results.filter(isOther),
    vitalSigns: [...(pressures.length > 0 ? [mergedSeries(pressures)] : []), ...vitalSigns.filter(isOther)],
  };
}
