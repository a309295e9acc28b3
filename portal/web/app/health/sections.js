// The chart by topic, as patients, guardians and clinicians all see it.

import { h } from "../dom.js";
import { card, empty, faint, onDemand, rows } from "../parts.js";
import { t } from "../texts.js";
import { appointmentRow, appointmentsOf } from "./appointments.js";
import { pagedList, wholeList } from "./lists.js";
import { alerts, gapsIn, missing, unstructured } from "./notices.js";
import { areAllPreliminary, preliminaryNotice } from "./preliminary.js";
import { allResults } from "./results.js";
import { medicineLists, noAllergies, summary } from "./summary.js";
import { currentOf, entriesByTopic, medicationsOf, otherEntries, TOPICS } from "./topics.js";
import { visitList } from "./visits.js";

/** @import { Child } from "../dom.js" */
/** @import { Entry } from "./model.js" */
/** @import { ChartView } from "./results.js" */

/** Each gives false if the chart has nothing of its topic. @type {Record<string, (view: ChartView) => Child>} */
const SECTIONS = {
  medications(view) {
    const { forbidden, past, supplied } = medicationsOf(view.health.chart);
    const { current, old } = medicineLists(view);
    const why = t(
      "These ran out over a year ago, but the hospital has not closed them. It is not recorded whether they are still in use.",
    );
    return (
      view.health.chart.medications.length > 0 && [
        card(t("Current medications"), current),
        listCard(view, t("Do not take"), forbidden),
        old && card(t("Older prescriptions"), faint(why), old),
        foldedList(view, t("Stopped or completed"), past),
        foldedList(view, t("Dispensed or given"), supplied),
      ]
    );
  },
  allergies: (view) =>
    byPhase(
      view,
      view.health.chart.allergies,
      t("Current allergies"),
      noAllergies(view.health),
      t("Inactive allergies"),
    ),
  conditions: (view) =>
    byPhase(
      view,
      view.health.chart.problems,
      t("Current conditions"),
      t("No current condition is in the available records."),
      t("Past conditions"),
    ),
  results: (view) => view.health.chart.results.length + view.health.chart.vitalSigns.length > 0 && allResults(view),
  immunisations: (view) => listCard(view, t("Immunisation history"), view.health.chart.immunizations),
  notes(view) {
    const list = visitList(view);
    const ahead = appointmentsOf(view.health);
    const upcoming =
      ahead.length > 0 &&
      card(
        t("Upcoming visits"),
        rows(ahead, (it) => appointmentRow(view.health, it), ""),
      );
    return (list || upcoming) && [upcoming, list && card(t("Past visits and notes"), list)];
  },
  other(view) {
    const cards = otherEntries(view.health.chart).map(([title, entries]) => listCard(view, title, entries));
    return cards.some(Boolean) && cards;
  },
};

/** @param {string} base @param {string} here @param {[string, string][]} [more] further addresses and their labels */
export function topicLinks(base, here, more = []) {
  const all = [["", t("Summary")], ...Object.entries(TOPICS).map(([name, { title }]) => [name, title]), ...more];
  const links = all.map(([name, title]) =>
    h("a", { href: name ? `${base}/${name}` : base, "aria-current": name === here && "page" }, title),
  );
  const topics = h("nav", { class: "topics", "aria-label": t("Topics") }, links);
  // On a phone the topics are one row that scrolls.
  new ResizeObserver(() => {
    const current = links.find((it) => it.ariaCurrent);
    if (current) topics.scrollLeft = current.offsetLeft - (topics.clientWidth - current.clientWidth) / 2;
  }).observe(topics);
  return topics;
}

/** An unknown topic gives the summary. @param {ChartView} given @param {string} base @param {string} topic @returns {Child[]} */
export function section(given, base, topic) {
  if (!Object.hasOwn(SECTIONS, topic)) return summary(given, base);
  const [{ health }, { title, types, icon }] = [given, TOPICS[topic]];
  const others = () => otherEntries(health.chart).flatMap(([, entries]) => entries);
  const entries = new Map(entriesByTopic(health.chart)).get(title) ?? others();
  const view = { ...given, isPreliminary: topic !== "notes" && areAllPreliminary(entries) };
  const hint =
    health.patient === health.me.id
      ? t("Entries appear here once your hospital sends them.")
      : t("The records that you may open have no entry on this topic.");
  const nothing =
    gapsIn(health, types).length > 0
      ? faint(t("The part of the chart that could be read has no entry on this topic."))
      : empty(icon, t("Nothing recorded yet"), hint);
  return [
    topic !== "other" && alerts(health, types),
    missing(health, types),
    preliminaryNotice(view),
    SECTIONS[topic](view) || h("div", { class: "card" }, nothing),
    topic !== "notes" && unstructured(health),
  ];
}

/** @param {ChartView} view @param {Entry[]} entries @param {string} title @param {string} none @param {string} pastTitle */
const byPhase = (view, entries, title, none, pastTitle) => [
  card(title, wholeList(view, currentOf(entries), none)),
  listCard(
    view,
    pastTitle,
    entries.filter((it) => it.phase === "past"),
  ),
  listCard(
    view,
    t("Ruled out"),
    entries.filter((it) => it.phase === "refuted"),
  ),
];

/** @param {ChartView} view @param {string} title @param {Entry[]} entries */
const listCard = (view, title, entries) => entries.length > 0 && card(title, pagedList(view, entries));

/** @param {ChartView} view @param {string} title @param {Entry[]} entries */
const foldedList = (view, title, entries) =>
  entries.length > 0 && onDemand(`${title} (${entries.length})`, () => pagedList(view, entries), "card");
