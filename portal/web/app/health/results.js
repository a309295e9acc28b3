// Test results, by day and by panel.

import { grouped } from "../../../../sdk/javascript/src/health/chart.js";
import { filled, h } from "../dom.js";
import { card, faint, rows } from "../parts.js";
import { plain } from "../search.js";
import { t, writtenDay } from "../texts.js";
import { seriesRow } from "./series.js";
import { resultsOf } from "./topics.js";
import { dateOf } from "./values.js";

/** @import { Entry, Series } from "./model.js" */
/** @import { View } from "./entry.js" */
/** @import { Health } from "./load.js" */
/** @typedef {View & { health: Health, isNew?(entry: Entry): boolean }} ChartView */

const TESTS_AT_ONCE = 200;
const DAYS_AT_ONCE = 60;
const SEARCH_FROM_TESTS = 12;

/** @param {Series} series */
export const isCritical = ({ latest }) =>
  latest.some((it) => it.critical || it.components?.some((part) => part.critical));

/** @param {Series} series */
export const isReport = ({ latest }) => latest[0].type === "DiagnosticReport";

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

/** @param {ChartView} view */
export function allResults(view) {
  const { results, vitalSigns } = view.health.chart;
  const found = h("div", { class: "stack" });
  const show = (words = "") => {
    const fits = (/** @type {Series} */ it) => plain(it.name).includes(plain(words.trim()));
    const cards = cardsOf(view, results.filter(fits), vitalSigns.filter(fits));
    return filled(found, cards.some(Boolean) ? cards : faint(t("No test has this name.")));
  };
  const input = (/** @type {Event} */ event) => show(/** @type {HTMLInputElement} */ (event.target).value);
  const search = h("input", {
    type: "search",
    name: "test",
    autocomplete: "off",
    placeholder: t("Find a test"),
    "aria-label": t("Find a test"),
    input,
  });
  return [results.length + vitalSigns.length >= SEARCH_FROM_TESTS && search, show()];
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
        (all.includes(panel) ? seriesRow(view, panel, day) : h("li", {}, h("h3", { dir: "auto" }, panel.name)));
      const own = members.filter((it) => it !== panel && !groups.has(it)).map((it) => seriesRow(view, it, day));
      return (head || own.length > 0) && h("ul", { class: panel ? "rows panel" : "rows" }, head, own);
    });
  return h("li", {}, card(day, lists));
}
