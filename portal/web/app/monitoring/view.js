// A device's readings as graphs and tables, with what is missing.

import { codeName } from "../codes.js";
import { h } from "../dom.js";
import { graph } from "../graph.js";
import { longTable } from "../long-table.js";
import { callout, card, deferred, facts, faint, folded, onDemand, tag } from "../parts.js";
import { day, t } from "../texts.js";
import { sampleOf } from "./readings.js";
import { thinned } from "./samples.js";

/** @import { Alert } from "../model.js" */
/** @import { Listed } from "../sdk.js" */
/** @import { Session } from "../session.js" */
/** @import { Measure, Reading, readingsOf } from "./readings.js" */
/** @import { Sample } from "./samples.js" */

/** A graph has the extremes of this many stretches of readings. */
const STRETCHES_MAX = 300;
/** Devices often send a LOINC code without a name. */
const NAMES = new Map([
  ["8867-4", t("Heart rate")],
  ["9279-1", t("Breathing rate")],
  ["59408-5", t("Oxygen saturation")],
  ["8310-5", t("Body temperature")],
  ["8480-6", t("Systolic blood pressure")],
  ["8462-4", t("Diastolic blood pressure")],
  ["29463-7", t("Body weight")],
  ["2339-0", t("Blood glucose")],
]);
const MARKS = new Map([
  ["E", t("Measurement error")],
  ["L", t("Too low to measure")],
  ["U", t("Too high to measure")],
]);

const { lang } = document.documentElement;
const timeOf = (/** @type {number} */ ms) =>
  `${day(ms / 1000)}, ${new Date(ms).toLocaleTimeString(lang, { hourCycle: "h23" })}`;

/** @param {Awaited<ReturnType<typeof readingsOf>>} found */
export function readingCards({ measures, unread, gaps }) {
  const count = unread.reduce((sum, it) => sum + it.samples, 0);
  return [
    count > 0 &&
      callout("warn", t("Readings that cannot be shown: {count}. The graphs and figures leave them out.", { count })),
    ...measures.map(measureCard),
    reasons(t("Missing readings"), unread),
    reasons(t("Breaks in recording"), gaps),
  ];
}

/** @param {string} title @param {{ from: number, reason: string }[]} entries */
const reasons = (title, entries) =>
  entries.length > 0 &&
  folded(
    title,
    longTable(title, [t("Time"), t("Reason")], entries, (it) => [timeOf(it.from), it.reason]),
  );

/** @param {Omit<Measure, "readings">} measure */
const labelOf = ({ system, code, name }) =>
  (system === "http://loinc.org" && NAMES.get(code)) || name || codeName(system, code) || t("Reading");

/** @param {Sample} sample @param {string} unit */
const valueText = ({ value, mark = "" }, unit) =>
  value === undefined ? MARKS.get(mark) : `${value.toLocaleString(lang, { maximumSignificantDigits: 12 })} ${unit}`;

/** The reading that raised an alert. The alert is shown without waiting for it. @param {Session} me @param {Alert} alert @param {Promise<Listed[]>} chart */
export const alertReading = (me, alert, chart) =>
  deferred(
    sampleOf(me, alert, chart).then((found) =>
      found
        ? [
            h("strong", {}, `${labelOf(found.series)}: ${valueText(found.sample, found.series.unit)}`),
            faint(t("Measured {moment}", { moment: timeOf(found.sample.at) })),
          ]
        : faint(t("Reading not available")),
    ),
  );

/** @param {Measure} measure */
function measureCard(measure) {
  const [label, { unit, readings }] = [labelOf(measure), measure];
  const shown = (/** @type {Reading} */ reading) => valueText(reading, unit);
  const numbers = readings.flatMap((it) => (it.value === undefined ? [] : [{ ...it, value: it.value }]));
  const points = thinned(numbers, STRETCHES_MAX);
  const [sorted, last] = [points.toSorted((a, b) => a.value - b.value), readings[readings.length - 1]];
  const cells = (/** @type {Reading} */ it) => [
    timeOf(it.at),
    [shown(it), " ", it.isFlagged && tag(t("Triggered an alert"), "warn")],
  ];
  return card(
    label,
    h("p", { class: "figure" }, shown(last), h("small", {}, timeOf(last.at))),
    points.length > 1 && [
      graph({ label, lines: [{ unit, points: points.toSorted((a, b) => a.at - b.at) }] }),
      facts([
        [t("Lowest"), shown(sorted[0])],
        [t("Highest"), shown(sorted[sorted.length - 1])],
      ]),
    ],
    numbers.length < readings.length &&
      faint(
        t("Readings that failed or were outside the device's range: {count}. They appear only in the table.", {
          count: readings.length - numbers.length,
        }),
      ),
    onDemand(t("Show as a table"), () => longTable(label, [t("Time"), t("Reading")], readings.toReversed(), cells)),
  );
}
