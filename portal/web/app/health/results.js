// Test results: each test with its latest value, which unfolds into a graph and a table over all hospitals.

import { filled, h } from "../dom.js";
import { field } from "../forms.js";
import { graph, sparkline } from "../graph.js";
import { card, faint, onDemand, rows, table, tag } from "../parts.js";
import { plain } from "../search.js";
import { t, writtenDay } from "../texts.js";
import { dateOf, particulars, readings, sourceName, sourcesOf } from "./entry.js";
import { plotsOf } from "./plots.js";
import { tagsOf } from "./tags.js";
import { resultsOf } from "./topics.js";

/** @import { Entry, Series } from "./model.js" */
/** @import { View } from "./entry.js" */
/** @import { Health } from "./load.js" */
/** @typedef {View & { health: Health, isNew?(entry: Entry): boolean }} ChartView */

const TESTS_AT_ONCE = 200;
const TABLE_ROWS_AT_ONCE = 100;
const SEARCH_FROM_TESTS = 12;
const TRENDS = { rising: t("Higher than before"), falling: t("Lower than before"), unchanged: t("Unchanged") };

/** @param {Series} series */
export const isCritical = ({ latest }) =>
  latest.some((it) => it.critical || it.components?.some((part) => part.critical));

/** @param {Series} series @param {number} since seconds since 1970 */
export const isCriticalSince = (series, since) =>
  isCritical(series) && Date.parse(dateOf(series.latest[0])) >= since * 1000;

/** @param {Series} series */
export const isReport = ({ latest }) => latest[0].type === "DiagnosticReport";

/** @param {Series} series */
const isFlagged = ({ latest }) => latest.some((it) => [it, ...(it.components ?? [])].some((part) => part.isAbnormal));

/** Critical results first, then the most recent, with the abnormal ones of a day first. @param {Series[]} all */
export const byUrgency = (all) =>
  [...all].sort(
    (a, b) =>
      Number(isCritical(b)) - Number(isCritical(a)) ||
      dateOf(b.latest[0]).slice(0, 10).localeCompare(dateOf(a.latest[0]).slice(0, 10)) ||
      Number(isFlagged(b)) - Number(isFlagged(a)),
  );

/** @param {ChartView} view */
export function allResults(view) {
  const { results, vitalSigns } = view.health.chart;
  /** @type {[string, Series[]][]} */
  const groups = [
    [t("Tests"), results.filter((it) => !isReport(it))],
    [t("Vital signs"), vitalSigns],
    [t("Reports"), results.filter(isReport)],
  ];
  const found = h("div", { class: "stack" });
  const show = (words = "") => {
    const cards = groups.flatMap(([title, all]) => {
      const some = byUrgency(all.filter((it) => plain(it.name).includes(plain(words.trim()))));
      return some.length
        ? card(
            title,
            rows(some, (it) => seriesRow(view, it), "", TESTS_AT_ONCE),
          )
        : [];
    });
    return filled(found, cards.length ? cards : faint(t("No test has this name.")));
  };
  const input = (/** @type {Event} */ event) => show(/** @type {HTMLInputElement} */ (event.target).value);
  const search = field(t("Find a test"), "test", { type: "search", required: false, input });
  return [results.length + vitalSigns.length >= SEARCH_FROM_TESTS && search, show()];
}

/** @param {ChartView} view @param {Series} series */
export function seriesRow(view, series) {
  const [plots, results] = [plotsOf(series), resultsOf(series)];
  const about = [
    results.length > 1 && t("{count} results", { count: results.length }),
    series.trend && TRENDS[series.trend],
  ];
  const recent = plots.find((it) => series.latest.includes(it.entries[0]));
  const summary = [
    h(
      "span",
      { class: "result-name" },
      h("strong", { dir: "auto" }, series.name),
      results.some((it) => view.isNew?.(it)) && [" ", tag(t("New"))],
      h("small", {}, about.filter(Boolean).join(" · ")),
    ),
    h(
      "span",
      {},
      series.latest.map((it) => latestValue(view, it)),
    ),
    recent && sparkline(recent),
  ];
  const unplotted = results.length - new Set(plots.flatMap((it) => it.entries)).size;
  const history = () => [
    plots.map(graph),
    plots.length > 0 &&
      unplotted > 0 &&
      faint(t("Results that cannot be plotted, for example because of another unit: {count}", { count: unplotted })),
    historyTable(view, series.name, results),
  ];
  return h("li", {}, onDemand(summary, history, "result"));
}

/** A site, a specimen or a comment can change what a value means, so they are shown with it. @param {ChartView} view @param {Entry} entry */
function latestValue(view, entry) {
  const details = entry.details?.filter((it) => !it.technical && !["coded as", "includes"].includes(it.key ?? ""));
  const from = [writtenDay(dateOf(entry)), ...new Set(entry.sources.map((it) => sourceName(view.health, it)))];
  return h(
    "span",
    { class: "reading" },
    readings(entry),
    tagsOf(view, entry),
    details?.map(({ label, text }) => h("small", { class: "entry-detail" }, `${label}: ${text}`)),
    entry.conflicts?.map((it) => h("small", { class: "conflict" }, it)),
    h("small", {}, from.join(" · ")),
  );
}

/** @param {ChartView} view @param {string} name @param {Entry[]} results @returns {HTMLElement} */
function historyTable(view, name, results) {
  const cells = results
    .slice(0, TABLE_ROWS_AT_ONCE)
    .map((it) => [
      [writtenDay(dateOf(it)), h("small", {}, timeOf(it))],
      h("div", { class: "entry" }, readings(it), h("div", {}, tagsOf(view, it)), particulars(view, it)),
      h("small", {}, sourcesOf(view, it)),
    ]);
  const older = results.slice(TABLE_ROWS_AT_ONCE);
  return h(
    "div",
    {},
    table(name, [t("Date"), t("Result"), t("Source")], cells),
    older.length > 0 &&
      onDemand(t("Show more ({count} left)", { count: older.length }), () => historyTable(view, name, older)),
  );
}

/** With its time zone, because hospitals in two zones can share a table. @param {Entry} entry */
function timeOf(entry) {
  const [, time, zone] = /T(\d\d:\d\d)[\d:.]*(.*)/.exec(dateOf(entry)) ?? [];
  return zone ? `${time} UTC${zone.replace(/Z|\+00:00/, "")}` : time;
}
