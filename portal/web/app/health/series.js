// One test as a row: its latest value, which unfolds into a graph and a table over all hospitals.

import { h } from "../dom.js";
import { graph, sparkline } from "../graph.js";
import { faint, onDemand, table, tag } from "../parts.js";
import { t, writtenDay, writtenTime } from "../texts.js";
import { detailLine, detailsOf } from "./details.js";
import { particulars, rowActions, sourceName, sourcesOf } from "./entry.js";
import { plotsOf } from "./plots.js";
import { tagsOf } from "./tags.js";
import { resultsOf } from "./topics.js";
import { dateOf, readings, SHORT_CHARS_MAX } from "./values.js";

/** @import { Entry, Series } from "./model.js" */
/** @import { ChartView } from "./results.js" */

const TABLE_ROWS_AT_ONCE = 100;
const TRENDS = { rising: t("Higher than before"), falling: t("Lower than before"), unchanged: t("Unchanged") };

/** @param {ChartView} view @param {Series} series @param {string} [day] which a heading above the row already gives */
export function seriesRow(view, series, day) {
  const [plots, results] = [plotsOf(series), resultsOf(series)];
  const isReport = results[0].type === "DiagnosticReport";
  const about = [
    ...new Set(
      series.latest.map((it) => writtenDay(dateOf(it))).filter((it) => it !== day && series.latest.length === 1),
    ),
    results.length > 1 && !isReport && t("{count} results", { count: results.length }),
    !view.isCompact && series.trend && TRENDS[series.trend],
  ];
  const summary = [
    h(
      "span",
      { class: "result-name" },
      h("strong", { dir: "auto" }, testName(series.name)),
      results.some((it) => view.isNew?.(it)) && [" ", tag(t("New"))],
      h("small", {}, about.filter(Boolean).join(" · ")),
    ),
    h(
      "span",
      { class: series.latest.some(hasLongText) ? "result-values long" : "result-values" },
      series.latest.map((it) => latestValue(view, it, series.latest.length > 1)),
    ),
    !view.isCompact && plots.length > 0 && sparkline(plots[0]),
  ];
  const unplotted = results.length - new Set(plots.flatMap((it) => it.entries)).size;
  const history = () => [
    plots.map(graph),
    plots.length > 0 &&
      unplotted > 0 &&
      faint(
        t("Results that are cancelled, or have no number or date, are only in the table: {count}", {
          count: unplotted,
        }),
      ),
    historyTable(view, series.name, results),
  ];
  return h("li", {}, onDemand(summary, history, "result"));
}

/** LOINC's names say how a test is measured, which few readers need. @param {string} name */
const testName = (name) =>
  name
    .split(/( \[[^\]]*(?:\/volume|ratio|presence|entitic[^\]]*)\](?: in Serum(?: or Plasma|, Plasma or Blood)?\b)?)/i)
    .map((it, at) => (at % 2 ? h("span", { class: "qualifier" }, it) : it));

/** These get the whole row. A number that wraps would read as a smaller one. @param {Entry} entry */
function hasLongText(entry) {
  const { value = "", components = [] } = entry;
  const texts = [value, ...detailsOf(entry).main.map((it) => it.text)];
  return /[<>=\d.,]{7}/.test(value) || components.length > 2 || texts.some((it) => it.length > SHORT_CHARS_MAX);
}

/** A site, a specimen or a comment can change what a value means, so they are shown with it. @param {ChartView} view @param {Entry} entry @param {boolean} isOneOfSeveral */
function latestValue(view, entry, isOneOfSeveral) {
  const isEmpty =
    entry.type === "Observation" &&
    !entry.value &&
    !entry.components &&
    !entry.details?.some((it) => it.key === "includes");
  const from = [
    writtenDay(dateOf(entry)),
    writtenTime(dateOf(entry)),
    ...new Set(entry.sources.map((it) => sourceName(view.health, it))),
  ];
  return h(
    "span",
    { class: "reading" },
    readings(entry),
    isEmpty && h("small", {}, t("No value is recorded.")),
    tagsOf(view, entry),
    entry.attachments && h("small", {}, t("With a document")),
    entry.remarks?.map((it) => h("small", { class: "entry-detail" }, it)),
    detailsOf(entry).main.map((it) => detailLine(it, "small")),
    isOneOfSeveral && h("small", {}, from.filter(Boolean).join(" · ")),
  );
}

/** @param {ChartView} view @param {string} name @param {Entry[]} results @returns {HTMLElement} */
function historyTable(view, name, results) {
  const cells = results
    .slice(0, TABLE_ROWS_AT_ONCE)
    .map((it) => [
      [writtenDay(dateOf(it)), h("small", {}, writtenTime(dateOf(it)))],
      h("div", { class: "entry" }, readings(it, { isExact: true }), h("div", {}, tagsOf(view, it)), particulars(it)),
      [h("small", {}, sourcesOf(view, it)), rowActions(view, it)],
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
