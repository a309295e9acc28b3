// Decides which results of a test can share a graph.

import { writtenDay } from "../texts.js";
import { dateOf } from "./entry.js";
import { resultsOf } from "./topics.js";

/** @import { Plot } from "../graph.js" */
/** @import { Component, Entry, Series } from "./model.js" */
/** @typedef {{ measured: Entry | Component, entry: Entry, at: number, value: number }} Sample */

const CLOSE_MS = 2 * 86_400_000;

/**
 * One graph for each component and unit that has two or more values, the newest unit first. Units are never converted.
 * Cancelled and undated results are left out, and so are values such as "<5".
 * @param {Series} series @returns {(Plot & { entries: Entry[] })[]}
 */
export function plotsOf(series) {
  /** @type {Map<string, Sample[]>} */
  const groups = new Map();
  for (const entry of resultsOf(series).filter((it) => it.phase !== "past")) {
    for (const measured of [entry, ...(entry.components ?? [])]) {
      const [at, value] = [Date.parse(dateOf(entry)), Number(measured.quantity?.value)];
      if (!Number.isFinite(at + value) || measured.quantity?.comparator) continue;
      const key = JSON.stringify([
        measured !== entry && (measured.codes?.[0]?.code ?? measured.name),
        measured.quantity?.unit,
      ]);
      if (!groups.has(key)) groups.set(key, []);
      groups.get(key)?.push({ measured, entry, at, value });
    }
  }
  return [...groups.values()].filter((it) => it.length > 1).map(plotOf);
}

/** The reference range is that of the newest result. @param {Sample[]} samples @returns {Plot & { entries: Entry[] }} */
function plotOf(samples) {
  samples.sort((a, b) => b.at - a.at);
  const [newest, oldest] = [samples[0], samples[samples.length - 1]];
  return {
    label: newest.measured.name,
    unit: newest.measured.value?.replace(/^[-\d.,]+\s*/, ""),
    ...newest.measured.bounds,
    // Within two days, dates from different time zones could run backwards, so the graph uses the reader's zone.
    dates:
      newest.at - oldest.at < CLOSE_MS && samples.every((it) => dateOf(it.entry).includes("T"))
        ? undefined
        : [writtenDay(dateOf(oldest.entry)), writtenDay(dateOf(newest.entry))],
    points: samples.map(({ at, value, measured }) => ({ at, value, isFlagged: measured.isAbnormal })),
    entries: samples.map((it) => it.entry),
  };
}
