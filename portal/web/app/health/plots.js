// Turns the results of a test into graphs. Values in different units are never joined.

import { grouped } from "../../../../sdk/javascript/src/health/chart.js";
import { t, writtenDay } from "../texts.js";
import { plainUnits, writtenQuantity } from "./plain.js";
import { resultsOf } from "./topics.js";
import { dateOf, headline, pressuresOf } from "./values.js";

/** @import { Line, Plot } from "../graph.js" */
/** @import { Component, Entry, Series } from "./model.js" */
/** @typedef {{ measured: Entry | Component, entry: Entry, at: number }} Sample */

/** Noon keeps a date without a time on its day in every time zone. @param {Entry} entry */
function timeOf(entry) {
  const date = dateOf(entry);
  return Date.parse(/^\d{4}-\d\d-\d\d$/.test(date) ? `${date}T12:00` : date);
}

/** @param {Sample} sample */
const quantityOf = ({ measured }) => measured.quantity ?? writtenQuantity(measured.value ?? "");

/**
 * One graph for the test's own value and one for each component, if it has two or more results. Blood pressure has one for both.
 * Cancelled and undated results are left out.
 * @param {Series} series @returns {(Plot & { entries: Entry[] })[]}
 */
export function plotsOf(series) {
  const dated = resultsOf(series)
    .filter((it) => it.phase !== "past")
    .map((entry) => ({ entry, at: timeOf(entry) }))
    .filter((it) => Number.isFinite(it.at))
    .sort((a, b) => b.at - a.at);
  const samples = dated.flatMap((it) =>
    [it.entry, ...(it.entry.components ?? [])].map((measured) => ({ ...it, measured })),
  );
  const isPressure = (/** @type {Sample} */ it) => pressuresOf(it.entry).some((part) => part === it.measured);
  return groupsOf(samples.filter(quantityOf), (it) => (isPressure(it) ? "pressure" : partOf(it)))
    .filter((all) => new Set(all.map((it) => it.entry)).size > 1)
    .map((all) => plotOf(isPressure(all[0]) ? series.name : all[0].measured.name, all, dated[0]));
}

/** Sources code the two pressures differently. @param {Sample} sample */
function partOf({ measured, entry }) {
  if (measured === entry) return "";
  const pressure = pressuresOf(entry).indexOf(/** @type {Component} */ (measured));
  return pressure >= 0 ? `pressure ${pressure}` : (measured.codes?.[0]?.code ?? measured.name);
}

/** @param {Sample[]} samples @param {(sample: Sample) => string} keyOf */
const groupsOf = (samples, keyOf) => [...grouped(samples, keyOf).values()];

/** The graph reaches the newest result even if that has no number. @param {string} label @param {Sample[]} samples the newest first @param {{ entry: Entry, at: number }} newest */
function plotOf(label, samples, { entry, at }) {
  const [own] = samples;
  const isPart = own.entry === entry && own.measured !== entry && !pressuresOf(entry).length;
  const value = isPart ? plainUnits(own.measured.value ?? "") : headline(entry).join(" ").trim();
  return {
    label,
    newest: { at, day: writtenDay(dateOf(entry)), text: value || t("no value"), isDrawn: own.entry === entry },
    lines: groupsOf(samples, (it) => JSON.stringify([partOf(it), plainUnits(quantityOf(it)?.unit ?? "")])).map(lineOf),
    entries: samples.map((it) => it.entry),
  };
}

/** The reference range is that of the newest result that has one. @param {Sample[]} samples @returns {Line} */
function lineOf(samples) {
  const ranged = samples.find(({ measured: { bounds } }) => (bounds.low ?? bounds.high) !== undefined);
  return {
    unit: plainUnits(quantityOf(samples[0])?.unit ?? "").replace(/^1$/, ""),
    ...ranged?.measured.bounds,
    points: samples.toReversed().map((it) => ({
      at: it.at,
      value: Number(quantityOf(it)?.value),
      comparator: quantityOf(it)?.comparator,
      isFlagged: it.measured.isAbnormal,
    })),
  };
}
