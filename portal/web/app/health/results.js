// Test results, by day and by panel.

import { grouped } from "../../../../sdk/javascript/src/health/chart.js";
import { h } from "../dom.js";
import { card, rows } from "../parts.js";
import { t, writtenDay } from "../texts.js";
import { shownTests } from "./pressures.js";
import { seriesName, seriesRow } from "./series.js";
import { resultsOf } from "./topics.js";
import { dateOf, gravityOf } from "./values.js";

/** @import { Chart, Entry, Series } from "./model.js" */
/** @import { View } from "./entry.js" */
/** @import { Health } from "./load.js" */
/** @typedef {View & { health: Health, isNew?(entry: Entry): boolean }} ChartView */

const TESTS_AT_ONCE = 200;
const DAYS_AT_ONCE = 60;
/** The LOINC codes and the names of height, weight and what is calculated from them. */
const BODY_SIZE =
  /^(8302-2|8306-3|8308-9|3137-7|29463-7|3141-9|39156-5|3140-1|8277-6|9843-4|8287-5|8289-1|59576-9|77606-2|8280-0)$|^(body )?(height|weight|length|mass index|surface)|^(bmi|bsa)\b|circumference|^körper(größe|gewicht)/i;

/** @param {Series} series */
export const isCritical = ({ latest }) => latest.some((entry) => gravityOf(entry) > 1);

/** What a patient has told somebody, such as whether they smoke. @param {Series} series */
export const isAnswer = ({ latest }) => latest[0].isAnswer;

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

/** @param {Series} series */
const isBodySize = ({ name, latest: [{ codes = [] }] }) =>
  [name, ...codes.map(({ code }) => code)].some((text) => BODY_SIZE.test(text));

/** For a summary: what is critical, then the laboratory's results, vital signs, body sizes, and answers to questions. @param {Chart} chart */
export function leadingResults(chart) {
  const { results, vitalSigns } = shownTests(chart);
  const signs = new Set(vitalSigns);
  /** @param {Series} series */
  const rank = (series) => {
    if (isCritical(series) || series.latest.some((entry) => entry.danger)) return 0;
    if (isAnswer(series)) return 4;
    if (isBodySize(series)) return 3;
    return signs.has(series) && !isFlagged(series) ? 2 : 1;
  };
  return byUrgency([...results, ...vitalSigns]).sort((one, other) => rank(one) - rank(other));
}

/** @param {ChartView} view */
export function allResults(view) {
  const { results, vitalSigns } = shownTests(view.health.chart);
  return h("div", { class: "stack" }, cardsOf(view, results, vitalSigns));
}

/** Each test is listed once, under the day of its latest result. @param {ChartView} view @param {Series[]} results @param {Series[]} vitalSigns */
function cardsOf(view, results, vitalSigns) {
  const list = (/** @type {string} */ title, /** @type {Series[]} */ all) =>
    all.length > 0 &&
    card(
      title,
      rows(byUrgency(all), (it) => seriesRow(view, it), "", TESTS_AT_ONCE),
    );
  const ordinary = (/** @type {Series[]} */ all) => all.filter((it) => !isCritical(it));
  const tests = byUrgency(ordinary(results).filter((it) => !isAnswer(it)));
  const panels = new Map(
    view.health.chart.results.flatMap((series) =>
      resultsOf(series).flatMap((it) => it.sources.map(({ resource }) => [resource, series])),
    ),
  );
  const days = [...grouped(tests, (it) => writtenDay(dateOf(it.latest[0])))];
  return [
    list(t("Critical results"), [...results, ...vitalSigns].filter(isCritical)),
    days.length > 0 &&
      h(
        "div",
        { class: "days" },
        rows(days, ([day, all]) => dayCard(view, day, all, panels), "", DAYS_AT_ONCE),
      ),
    list(t("Vital signs"), ordinary(vitalSigns)),
    list(t("Lifestyle and questionnaires"), ordinary(results).filter(isAnswer)),
  ];
}

/** A report or panel of that day heads its results. @param {ChartView} view @param {string} day @param {Series[]} all @param {Map<string, Series>} panels by resource */
function dayCard(view, day, all, panels) {
  const groups = grouped(all, ({ latest }) => panels.get(latest[0].sources.find((it) => it.partOf)?.partOf ?? ""));
  const lists = [...groups]
    .sort(([a], [b]) => Number(!!a) - Number(!!b))
    .map(([panel, members]) => {
      const head =
        panel &&
        (all.includes(panel) ? seriesRow(view, panel, day) : h("li", {}, h("h3", { dir: "auto" }, seriesName(panel))));
      const own = members.filter((it) => it !== panel && !groups.has(it)).map((it) => seriesRow(view, it, day));
      return (head || own.length > 0) && h("ul", { class: panel ? "rows panel" : "rows" }, head, own);
    });
  return h("li", {}, card(day, lists));
}
