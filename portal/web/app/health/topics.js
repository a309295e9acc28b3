// The topics of a chart: their names and icons, and the FHIR types whose absence makes them incomplete.

import { t } from "../texts.js";

/** @import { IconName } from "../icons.js" */
/** @import { Chart, Entry, Series } from "./model.js" */

/** By the last part of their address. @type {Record<string, { title: string, icon: IconName, types: RegExp }>} */
export const TOPICS = {
  medications: { title: t("Medications"), icon: "pill", types: /^Medication/ },
  allergies: { title: t("Allergies"), icon: "alert", types: /^AllergyIntolerance/ },
  conditions: { title: t("Conditions"), icon: "clipboard", types: /^Condition/ },
  results: { title: t("Results"), icon: "flask", types: /^(Observation|DiagnosticReport)/ },
  immunisations: { title: t("Immunisations"), icon: "syringe", types: /^Immunization/ },
  notes: { title: t("Visit notes"), icon: "file", types: /^(Encounter|DocumentReference|Composition|Media|Binary)/ },
  other: { title: t("Other entries"), icon: "menu", types: /./ },
};

/** The newest first. @param {Series} series */
export const resultsOf = ({ latest, earlier = [] }) => [...latest, ...earlier];

/** @param {Entry} entry */
export const mayApply = ({ phase }) => phase === "current" || phase === "unknown";

/** The entries that may apply today. High-risk allergies come first, and "no known allergy" last. @param {Entry[]} entries */
export const currentOf = (entries) =>
  entries
    .filter(mayApply)
    .sort((a, b) => Number(b.isHighRisk) - Number(a.isHighRisk) || Number(a.isDenial) - Number(b.isDenial));

/** An order that forbids a drug is kept apart from those that are taken. @param {Chart} chart */
export function medicationsOf({ medications }) {
  const orders = medications.filter((it) => !it.isSupply);
  return {
    current: currentOf(orders).filter((it) => !it.isProhibition),
    forbidden: currentOf(orders).filter((it) => it.isProhibition),
    past: orders.filter((it) => !mayApply(it)),
    supplied: medications.filter((it) => it.isSupply),
  };
}

/** Some sources file a consent to the use of data as an advance directive. @param {Chart} chart */
export const directivesOf = ({ directives }) => ({
  directives: directives.filter((entry) => !entry.isAboutData),
  consents: directives.filter((entry) => entry.isAboutData),
});

/** What has no topic of its own. @param {Chart} chart @returns {[string, Entry[]][]} */
export const otherEntries = (chart) => [
  [t("Warnings"), chart.flags],
  [t("Advance directives"), directivesOf(chart).directives],
  [t("Implants and devices"), chart.devices],
  [t("Procedures"), chart.procedures],
  [t("Care plans, referrals and history"), chart.other],
  [t("Consents to the use of data"), directivesOf(chart).consents],
  [t("Entered in error"), chart.enteredInError],
];

/** Every entry of the chart, under a heading. @param {Chart} chart @returns {[string, Entry[]][]} */
export const entriesByTopic = (chart) => [
  [TOPICS.notes.title, [...chart.notes, ...chart.encounters]],
  [TOPICS.allergies.title, chart.allergies],
  [TOPICS.medications.title, chart.medications],
  [TOPICS.conditions.title, chart.problems],
  [TOPICS.results.title, [...chart.results, ...chart.vitalSigns].flatMap(resultsOf)],
  [TOPICS.immunisations.title, chart.immunizations],
  ...otherEntries(chart),
];

/** @param {Chart} chart */
export const allEntries = (chart) => entriesByTopic(chart).flatMap(([, entries]) => entries);

/** Finds the entries behind the `resources` of an alert or a comparison. @param {Chart} chart */
export function entryFinder(chart) {
  const byResource = new Map(
    allEntries(chart).flatMap((entry) => entry.sources.map(({ resource }) => [resource, entry])),
  );
  return (/** @type {string[]} */ resources) => [...new Set(resources.flatMap((name) => byResource.get(name) ?? []))];
}

/** Whether a current medicine is listed apart because it ran out long ago. One that an alert is about stays where the alert sends its reader. @param {Entry} entry */
export const isOlderPrescription = (entry) => entry.hasRunOut && !entry.conflicts;
