// Joins systolic and diastolic pressures that a hospital sent as two tests into one, for display.

import { t } from "../texts.js";
import { resultsOf } from "./topics.js";
import { PRESSURES } from "./values.js";

/** @import { Component, Entry, Series } from "./model.js" */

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

/** Two values are of one measurement only if all of this is the same. @param {Entry} entry */
function occasionOf({ name, date, status, sources, details = [] }) {
  const circumstances = details.filter(({ key = "" }) => /site|method|position|focus/.test(key));
  const posture = /sitting|standing|supine|lying|left|right/i.exec(name)?.[0].toLowerCase();
  return JSON.stringify([date, status, sources[0].organisation, sources[0].role, posture, circumstances]);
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
  earlier.sort((one, other) => (Date.parse(other.date ?? "") || 0) - (Date.parse(one.date ?? "") || 0));
  return { name: t("Blood pressure"), latest: newest, earlier };
}

/** @param {Series[]} all */
export function withPairedPressures(all) {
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
