// What applies today, on one page: for the patient, for a clinician, for an emergency and for paper.

import { h } from "../dom.js";
import { faint, link, onDemand, panel, rows } from "../parts.js";
import { t } from "../texts.js";
import { listNote, wholeList } from "./lists.js";
import { listedNames } from "./names.js";
import { alerts, gapsIn, missing, sources, unstructured } from "./notices.js";
import { areAllPreliminary, preliminaryNotice } from "./preliminary.js";
import { isCritical, leadingResults } from "./results.js";
import { seriesRow } from "./series.js";
import { currentOf, directivesOf, isOlderPrescription, medicationsOf, TOPICS } from "./topics.js";

/** @import { Child } from "../dom.js" */
/** @import { IconName } from "../icons.js" */
/** @import { Entry } from "./model.js" */
/** @import { ChartView } from "./results.js" */

const RECENT_RESULTS = 6;
/** With this many lines each, the lists fit on a clinician's screen of 1440 by 900 pixels. */
const LINES_ON_ONE_SCREEN = { allergies: 10, medications: 26.5, older: 3, conditions: 14 };

/** The medicines that may be taken today, apart from those that ran out long ago. @param {ChartView} view @param {Partial<typeof LINES_ON_ONE_SCREEN>} [most] */
export function medicineLists(view, most = {}) {
  const { current } = medicationsOf(view.health.chart);
  const old = current.filter(isOlderPrescription);
  const recent = current
    .filter((entry) => !isOlderPrescription(entry))
    .sort((one, other) => Number(one.mayHaveRunOut) - Number(other.mayHaveRunOut));
  const none = old.length
    ? t("Only older prescriptions are recorded.")
    : t("No current medication is in the available records.");
  return {
    current: wholeList(view, recent, none, most.medications),
    old: old.length > 0 && wholeList({ ...view, isStatusExplained: true }, old, "", most.older),
  };
}

/** An empty list does not mean that there is no allergy. @param {ChartView["health"]} health */
export const noAllergies = (health) =>
  gapsIn(health, TOPICS.allergies.types).length > 0
    ? t("Allergies may be missing here, because part of the chart could not be read. The rest lists no current one.")
    : t("No current allergy is recorded. That does not rule one out.");

/** @param {ChartView} full @param {string} [base] the address below which the topics have their pages; without it, nothing is folded and all tests are listed */
export function summary(full, base) {
  const { health } = full;
  const { chart } = health;
  const tests = [...chart.results, ...chart.vitalSigns].flatMap((series) => series.latest);
  const lists = [chart.flags, chart.allergies, chart.directives, chart.medications, chart.problems, chart.devices];
  const view = {
    ...full,
    isCompact: base !== undefined,
    isPreliminary: areAllPreliminary([...lists.flat(), ...tests]),
  };
  const { directives, consents } = directivesOf(chart);
  const topic = (/** @type {string} */ name, /** @type {Child[]} */ ...content) =>
    panel({ ...TOPICS[name], more: base && link(`${base}/${name}`, t("Show all")) }, ...content);
  const optional = (/** @type {IconName} */ icon, /** @type {string} */ title, /** @type {Entry[]} */ entries) =>
    entries.length > 0 && panel({ icon, title }, wholeList(view, entries));
  // In an emergency no row is folded away.
  const isOneScreen = view.isCompact && health.me.role === "practitioner" && health.purpose !== "ETREAT";
  const most = isOneScreen ? LINES_ON_ONE_SCREEN : undefined;
  const medicines = medicineLists(view, most);
  const { current, forbidden, past, supplied } = medicationsOf(chart);
  const listed = new Set(current.map((entry) => entry.name));
  const inactive = chart.allergies.filter((it) => it.phase === "past");
  const first = [
    optional("alert", t("Warnings"), [...currentOf(chart.flags), ...forbidden]),
    topic(
      "allergies",
      wholeList(view, currentOf(chart.allergies), noAllergies(health), most?.allergies),
      mention(t("Inactive allergies"), inactive),
    ),
    optional("file", t("Advance directives"), directives),
  ];
  const second = [
    topic(
      "medications",
      medicines.current,
      medicines.old && listNote(t("Ran out over a year ago, but never closed:")),
      medicines.old,
      mention(
        t("Ended, although the hospital still lists it as active"),
        past.filter((entry) => entry.statusCode === "active" && !listed.has(entry.name)),
      ),
      mention(t("Dispensed or given"), supplied),
    ),
  ];
  const conditions = topic(
    "conditions",
    wholeList(
      view,
      currentOf(chart.problems),
      t("No current condition is in the available records."),
      most?.conditions,
    ),
    mention(
      t("Diagnosed at past visits"),
      chart.problems.filter((it) => it.isVisitDiagnosis && it.phase === "past" && !it.status),
    ),
  );
  (isOneScreen ? first : second).push(conditions);
  const consentsTitle = t("Consents to the use of data");
  const third = [
    topic("results", recentResults(view, base ? RECENT_RESULTS : Number.POSITIVE_INFINITY)),
    optional("pulse", t("Implants and devices"), currentOf(chart.devices)),
    consents.length > 0 &&
      (base
        ? onDemand(`${consentsTitle} (${consents.length})`, () => wholeList(view, consents), "card")
        : optional("file", consentsTitle, consents)),
  ];
  const parts = [first, second, third].map((it) => h("div", { class: "stack" }, it));
  const classes = ["summary", base && "compact", isOneScreen && "one-screen"].filter(Boolean).join(" ");
  const columns = h("div", { class: classes }, h("div", {}, parts));
  return [alerts(health), missing(health), preliminaryNotice(view), columns, unstructured(health), sources(health)];
}

/** @param {string} label @param {Entry[]} entries */
const mention = (label, entries) => entries.length > 0 && h("small", {}, `${label}: ${listedNames(entries)}`);

/** Critical results are listed however many there are. @param {ChartView} view @param {number} most */
function recentResults(view, most) {
  const all = leadingResults(view.health.chart);
  const valued = all.filter(
    (it) => isCritical(it) || it.latest.some((entry) => entry.value || entry.flag || entry.components),
  );
  const shown = (valued.length ? valued : all).filter((it, at) => at < most || isCritical(it));
  return [
    rows(shown, (it) => seriesRow(view, it), all.length ? "" : t("No results are recorded."), shown.length),
    shown.length < all.length &&
      faint(t("More tests and reports under Results: {count}", { count: all.length - shown.length })),
  ];
}
