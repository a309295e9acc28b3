// What a reader must see before a list: alerts, and what is missing from it.

import { titleOf } from "../chart.js";
import { h } from "../dom.js";
import { callout, faint, link, onDemand, row, rows } from "../parts.js";
import { localDays, localTimes, t } from "../texts.js";
import { recordAddress } from "./entry.js";
import { shownName } from "./names.js";
import { patientWarnings, readingWarnings } from "./patient-warnings.js";
import { plainRange, plainUnits, withoutRepeats } from "./plain.js";
import { entryFinder, resultsOf } from "./topics.js";
import { alertValue, dateOf, gravityOf, isRecent } from "./values.js";

/** @import { Entry } from "./model.js" */
/** @import { Health } from "./load.js" */

/** More than this many notices of one kind are folded. Alerts about medicines and recent results never are. */
const UNFOLDED_MAX = 2;

/** Clinicians get each alert and comparison. Patients get a few sentences. @param {Health} health @param {RegExp} [types] the FHIR types that the page is about */
export function alerts(health, types = /./) {
  const { chart, me } = health;
  const isRelevant = (/** @type {{ resources: string[] }} */ it) =>
    !it.resources.length || it.resources.some((name) => types.test(name));
  const relevant = chart.alerts.filter(isRelevant);
  const isPatient = me.role === "patient";
  const entriesOf = relevant.length > 0 ? entryFinder(chart) : () => [];
  const groups = Map.groupBy(relevant, ({ kind, resources }) => {
    const entries = kind === "criticalResult" ? entriesOf(resources) : [];
    const isOld = entries.length > 0 && !entries.some((entry) => isRecent(entry, me.now()));
    return kind === "identity" ? "mismatches" : isOld ? "old" : "clinical";
  });
  const [clinical, old, mismatches] = /** @type {const} */ (["clinical", "old", "mismatches"]).map((name) => {
    const some = groups.get(name) ?? [];
    return isPatient ? patientWarnings(health, some) : some.map((alert) => alertText(chart, alert));
  });
  const oldTitle = t("Older critical results: {count}", { count: old.length });
  const mismatchTitle = t("The patient's details differ between records. Check that all belong to one person.");
  const comparisons = isPatient ? [] : (chart.comparisons ?? []).filter(isRelevant);
  return [
    ...(isPatient && types.test("Observation") ? readingNotices(health) : []),
    clinical.length + old.length > 0 &&
      callout("danger", clinical.length > 0 && points(clinical), old.length > 0 && folding(oldTitle, old)),
    mismatches.length > 0 && callout("warn", folding(mismatchTitle, mismatches)),
    comparisons.length > 0 && sideBySide(chart, comparisons),
  ];
}

/** @param {Health} health */
const readingNotices = (health) =>
  readingWarnings(health).map(({ title, steps }) => callout("danger", h("strong", {}, title), points(steps)));

/** A text that quotes entries gives their doses as their rows do. @param {string} text @param {Entry[]} entries */
function withShortDoses(text, entries) {
  let shortened = text;
  for (const { dose = [], shortDose = [], differingDoses = [] } of entries) {
    if (dose.length !== shortDose.length || differingDoses.some(Boolean)) continue;
    for (const [at, whole] of dose.entries()) shortened = shortened.replace(whole, () => shortDose[at]);
  }
  return shortened;
}

/** @param {Health["chart"]} chart @param {import("../sdk/care.js").Comparison[]} comparisons */
function sideBySide(chart, comparisons) {
  const entriesOf = entryFinder(chart);
  const pairs = comparisons.map(({ rows: sides, resources }) => {
    const texts = sides.map((side) => localTimes(withoutRepeats(withShortDoses(side, entriesOf(resources)))));
    return h(
      "li",
      {},
      texts.map((text) => h("span", { dir: "auto" }, text)),
    );
  });
  const title = h("summary", {}, t("Entries to compare: {count}", { count: pairs.length }));
  return callout(
    "plain",
    h("details", { open: pairs.length <= UNFOLDED_MAX }, title, h("ul", { class: "side-by-side" }, pairs)),
  );
}

/** A critical result has the same units and day as its row. @param {Health["chart"]} chart @param {Health["chart"]["alerts"][0]} alert */
function alertText(chart, { kind, text, resources }) {
  const results = kind === "criticalResult" ? [...chart.results, ...chart.vitalSigns].flatMap(resultsOf) : [];
  const entry = results.find((it) => it.sources.some(({ resource }) => resources.includes(resource)));
  if (!entry) return localTimes(withoutRepeats(withShortDoses(text, entryFinder(chart)(resources))));
  const plain = [entry, ...(entry.components ?? [])]
    .filter((it) => it.quantity)
    .reduce((sofar, { value = "", range = "" }) => sofar.replace(range, plainRange).replace(value, plainUnits), text);
  return localDays(withoutRepeats(plain), dateOf(entry));
}

const advice = () =>
  h(
    "small",
    {},
    t(
      "If no clinician has discussed this with you, contact your doctor now. If you feel unwell, call the emergency services.",
    ),
  );

/** For Home. A recent critical result stays there even after it was viewed. @param {Health} health */
export function criticalNotice(health) {
  const { chart, me } = health;
  const found = [...chart.results, ...chart.vitalSigns]
    .flatMap((it) => it.latest)
    .filter((it) => gravityOf(it) > 1 && isRecent(it, me.now()));
  const line = (/** @type {Entry} */ it) =>
    h(
      "p",
      {},
      h("strong", {}, `${t("Critical result")}: `),
      link("#/health/results", `${shownName(it)} ${alertValue(it)}`.trim()),
    );
  const notices = [...readingNotices(health), ...(found.length ? [callout("danger", found.map(line), advice())] : [])];
  return notices.length > 0 && h("div", { class: "stack" }, notices);
}

/** @param {Health} health @param {RegExp} [types] */
export function gapsIn({ chart, overLimit }, types = /./) {
  const relevant = chart.missing.filter(
    (it) => it.reason !== "notFhir" && (it.types?.some((type) => types.test(type)) ?? true),
  );
  const texts = relevant.map((it) => it.text);
  return overLimit
    ? [
        t("Records left out because the chart is too large: {count}. Open them under Documents.", { count: overLimit }),
        ...texts,
      ]
    : texts;
}

/** @param {Health} health @param {RegExp} [types] */
export function missing(health, types) {
  const gaps = gapsIn(health, types);
  const what = folding(t("What is missing ({count})", { count: gaps.length }), gaps);
  return gaps.length > 0 && callout("warn", h("strong", {}, t("This page may be incomplete.")), what);
}

/** How current each source is. One that has stopped is listed as missing instead. @param {Health} health */
export const sources = ({ chart }) =>
  chart.sources
    .filter((it) => it.state === "current" || it.state === "static")
    .map((it) => faint(h("small", {}, it.state === "static" ? localDays(it.text, it.asOf) : localTimes(it.text))));

/** @param {Health} health */
export function unstructured(health) {
  const { unstructured: records, me, chart } = health;
  const list = () => {
    const entriesOf = entryFinder(chart);
    const gapsOf = Map.groupBy(chart.missing, (gap) => gap.record);
    /** @param {Health["records"][number]} record */
    const shown = (record) => {
      const documents = entriesOf((gapsOf.get(record.id) ?? []).flatMap((gap) => gap.resources ?? []));
      const names = new Set(documents.map((entry) => entry.name));
      return row(link(recordAddress(health, record.id), titleOf(record)), [me.authorOf(record), ...names]);
    };
    return rows(records, shown, "");
  };
  const summary = t("Scans and free-text documents are not included in these lists ({count})", {
    count: records.length,
  });
  return records.length > 0 && callout("plain", onDemand(summary, list));
}

/** @param {string} summary @param {string[]} texts */
const folding = (summary, texts) =>
  texts.length > UNFOLDED_MAX ? h("details", {}, h("summary", {}, summary), points(texts)) : points(texts);

/** @param {string[]} texts */
export const points = (texts) =>
  texts.length === 1
    ? h("p", {}, texts[0])
    : h(
        "ul",
        { class: "points" },
        texts.map((it) => h("li", {}, it)),
      );
