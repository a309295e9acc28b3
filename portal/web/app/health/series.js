// One test as a row: its latest value, which unfolds into a graph and a table over all hospitals.

import { h } from "../dom.js";
import { graph, sparkline } from "../graph.js";
import { faint, onDemand, rows, table, tag } from "../parts.js";
import { t, writtenDay, writtenTime } from "../texts.js";
import { detailLine, detailsOf } from "./details.js";
import { entryRow, particulars, rowActions, sourceName, sourcesOf } from "./entry.js";
import { explanationOf } from "./explanations.js";
import { shownName } from "./names.js";
import { isOnlyCode } from "./plain.js";
import { plotsOf } from "./plots.js";
import { remarksOf } from "./preliminary.js";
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
  const latest = withoutCopies(view, series.latest);
  const explanation = view.health.me.role === "patient" && explanationOf(results[0]);
  const originsDiffer = new Set(latest.map((entry) => originOf(view, entry))).size > 1;
  const latestDay = writtenDay(dateOf(latest[0]));
  const about = [
    !originsDiffer && latestDay !== day && latestDay,
    results.length > 1 && !isReport && t("{count} results", { count: results.length }),
    !view.isCompact && series.trend && TRENDS[series.trend],
  ];
  const summary = [
    h(
      "span",
      { class: "result-name" },
      h("strong", { dir: "auto" }, testName(seriesName(series))),
      results.flatMap((result) => result.joined ?? result).some((entry) => view.isNew?.(entry)) && [" ", tag(t("New"))],
      h("small", {}, about.filter(Boolean).join(" · ")),
    ),
    h(
      "span",
      { class: series.latest.some(hasLongText) ? "result-values long" : "result-values" },
      latest.map((it) => latestValue(view, it, originsDiffer)),
      latest.length > 1 && !originsDiffer && h("small", {}, t("These were recorded for the same time.")),
    ),
    !view.isCompact && plots.length > 0 && sparkline(plots[0]),
  ];
  const unplotted = results.length - new Set(plots.flatMap((it) => it.entries)).size;
  const history = () => [
    explanation && h("p", { class: "explanation" }, explanation),
    plots.map(graph),
    plots.length > 0 &&
      unplotted > 0 &&
      faint(
        t("Results that are cancelled, or have no number or date, are only in the table: {count}", {
          count: unplotted,
        }),
      ),
    isReport
      ? rows(results, (report) => entryRow({ ...view, isCompact: false }, report), "")
      : historyTable(view, seriesName(series), results),
  ];
  return h("li", {}, onDemand(summary, history, "result"));
}

/** @param {Series} series */
export const seriesName = ({ name, latest: [entry] }) =>
  shownName({ ...entry, name, hasOnlyCode: entry.hasOnlyCode && isOnlyCode(name) });

/** Results that would read the same show once. The table lists all. @param {ChartView} view @param {Entry[]} entries */
function withoutCopies(view, entries) {
  const byContent = Map.groupBy(entries, (entry) => {
    const { value, flag, rangeLines, status, components, remarks, attachments } = entry;
    const shown = [value, flag, rangeLines, status, components, remarks, attachments?.length, detailsOf(entry).main];
    return JSON.stringify([originOf(view, entry), shown]);
  });
  return Array.from(byContent.values(), ([first]) => first);
}

/** LOINC's names say how a test is measured, which few readers need. A specimen other than serum stays, and so does a method. */
const QUALIFIER =
  /( \[[^\]]*(?:\/volume|ratio|presence|finding|fraction|entitic[^\]]*)\](?: in Serum(?: or Plasma|, Plasma or Blood)?\b)?| by (?:automated count|calculation)$)/i;

/** A name such as `Cholesterol.total/Cholesterol` may wrap after its slash. @param {string} name */
function testName(name) {
  return name.split(QUALIFIER).flatMap((part, at) => {
    if (at % 2) return [h("span", { class: "qualifier" }, part)];
    return part.split(/(?<=\p{L}{4}[/.])(?=\p{L})/u).flatMap((piece, place) => (place ? [h("wbr"), piece] : [piece]));
  });
}

/** These get the whole row. A number that wraps would read as a smaller one. @param {Entry} entry */
function hasLongText(entry) {
  const { value = "", components = [] } = entry;
  const texts = [value, ...detailsOf(entry).main.map((it) => it.text)];
  return /[<>=\d.,]{7}/.test(value) || components.length > 2 || texts.some((it) => it.length > SHORT_CHARS_MAX);
}

/** When and from whom. @param {ChartView} view @param {Entry} entry */
function originOf({ health }, entry) {
  const names = new Set(entry.sources.map((source) => sourceName(health, source)));
  return [writtenDay(dateOf(entry)), writtenTime(dateOf(entry)), ...names].filter(Boolean).join(" · ");
}

/** A site, a specimen or a comment can change what a value means, so they are shown with it. @param {ChartView} view @param {Entry} entry @param {boolean} showsOrigin */
function latestValue(view, entry, showsOrigin) {
  const hasContent = entry.details?.some(({ key = "" }) => ["includes", "conclusion code", "text"].includes(key));
  const isEmpty = !entry.value && !entry.components && !entry.attachments && !hasContent;
  return h(
    "span",
    { class: "reading" },
    readings(entry),
    isEmpty && h("small", {}, t("No value is recorded.")),
    tagsOf(view, entry),
    entry.attachments && h("small", {}, t("With a document")),
    remarksOf(view, entry).map((it) => h("small", { class: "entry-detail" }, it)),
    detailsOf(entry).main.map((it) => detailLine(it, "small")),
    showsOrigin && h("small", {}, originOf(view, entry)),
  );
}

/** @param {ChartView} view @param {string} name @param {Entry[]} results @returns {HTMLElement} */
function historyTable(view, name, results) {
  const cells = results
    .slice(0, TABLE_ROWS_AT_ONCE)
    .map((it) => [
      [writtenDay(dateOf(it)), h("small", {}, writtenTime(dateOf(it)))],
      h("div", { class: "entry" }, readings(it, { isExact: true }), h("div", {}, tagsOf(view, it)), particulars(it)),
      [h("small", {}, sourcesOf(view, it)), resultActions(view, it)],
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

/** The two pressures of a pair are entries of their own, and either can be wrong. @param {ChartView} view @param {Entry} result */
function resultActions(view, result) {
  if (!result.joined) return rowActions(view, result);
  const parts = result.joined.map((part) => ({ name: shownName(part), buttons: rowActions(view, part) }));
  const offered = parts.filter(({ buttons }) => buttons.children.length > 0);
  return h(
    "div",
    {},
    offered.map(({ name, buttons }) => [h("small", {}, name), buttons]),
  );
}
