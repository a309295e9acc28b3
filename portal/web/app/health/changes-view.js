// Shows the diagnoses and the changes of medicines of one visit.

import { h } from "../dom.js";
import { faint, onDemand } from "../parts.js";
import { entryAddress } from "../requests/entry.js";
import { t } from "../texts.js";
import { shownName } from "./names.js";
import { missing } from "./notices.js";
import { tagsOf } from "./tags.js";
import { diagnosesAt, medicineChangesAt, undatedStops } from "./visit-changes.js";

/** @import { Child } from "../dom.js" */
/** @import { Health } from "./load.js" */
/** @import { Entry } from "./model.js" */
/** @import { Change, Kind } from "./visit-changes.js" */

const UNDATED_UNFOLDED_MAX = 5;
/** The chart's remark, in English and German. It says nothing new on the page of that visit. */
const NAMES_ITS_VISIT =
  /^(from a hospital stay|prescribed in hospital|aus einem Krankenhausaufenthalt|im Krankenhaus oder)/;

/** In the order in which they are shown. @type {Record<Kind, string>} */
const HEADINGS = {
  started: t("Medicines started, or first recorded"),
  changed: t("Medicines changed"),
  stopped: t("Medicines stopped"),
  stoppedSince: t("Medicines stopped, at this visit or since"),
  paused: t("Medicines paused, at this visit or since"),
  forbidden: t("Do not take"),
  continued: t("Medicines continued"),
  again: t("Medicines prescribed again"),
  during: t("Medicines only for this visit"),
  listed: t("Other medicines recorded"),
};

/** `shown` has the entries that it lists. @param {Health} health @param {Entry} visit */
export function visitChanges(health, visit) {
  const diagnoses = diagnosesAt(visit, health.chart);
  const changes = medicineChangesAt(visit, health.chart);
  const shown = new Set([...diagnoses, ...changes.map((change) => change.entry)]);
  const byKind = Object.groupBy(changes, (change) => change.kind);
  const medicines = Object.entries(HEADINGS).map(([kind, heading]) =>
    group(
      heading,
      (byKind[/** @type {Kind} */ (kind)] ?? []).map((change) => medicineRow(health, change)),
    ),
  );
  const undated = (changes.length ? undatedStops(visit, health.chart, changes) : []).map((entry) =>
    medicineRow(health, { kind: "listed", entry, isLinked: true }),
  );
  const undatedTitle = t("Stopped or paused on a day that is not recorded, perhaps at this visit");
  const advice = t("This is what the entries say about this visit. For today's medicines, see Medications.");
  const content =
    shown.size > 0 &&
    h(
      "section",
      { class: "visit-changes" },
      h("h3", {}, t("What changed at this visit")),
      missing(health, /^(Medication|Condition)/),
      group(
        t("Diagnoses"),
        diagnoses.map((entry) => entryLine(health, entry)),
      ),
      medicines,
      undated.length > UNDATED_UNFOLDED_MAX
        ? onDemand(`${undatedTitle} (${undated.length})`, () => h("ul", { class: "rows" }, undated))
        : group(undatedTitle, undated),
      faint(h("small", {}, changes.length ? advice : t("No entry of a medicine is linked to this visit."))),
    );
  return { content, shown };
}

/** @param {string} heading @param {HTMLElement[]} lines */
const group = (heading, lines) =>
  lines.length > 0 && h("div", {}, h("h4", {}, heading), h("ul", { class: "rows" }, lines));

/** @param {Entry} entry */
const doseOf = (entry) => (entry.shortDose ?? entry.dose ?? []).join("; ");

/** @param {Health} health @param {Change} change */
function medicineRow(health, { kind, entry, before, isLinked }) {
  const reason = entry.details?.find((detail) => detail.key === "status reason");
  const earlier =
    before &&
    before !== entry &&
    kind !== "continued" &&
    [shownName(before), doseOf(before)].filter(Boolean).join(", ");
  const notes = [
    earlier && t("Before: {medicine}", { medicine: earlier }),
    reason && `${reason.label}: ${reason.text}`,
    ...(entry.remarks ?? []).filter((remark) => !(isLinked && NAMES_ITS_VISIT.test(remark))),
    !isLinked && t("Listed here by its date."),
  ];
  return entryLine(health, entry, [
    doseOf(entry) && h("span", { class: "dose", dir: "auto" }, doseOf(entry)),
    ...notes.map((note) => note && h("small", { dir: "auto" }, note)),
  ]);
}

/** @param {Health} health @param {Entry} entry @param {Child} [more] */
function entryLine(health, entry, more) {
  const name = h(
    health.isCopy ? "strong" : "a",
    { href: !health.isCopy && entryAddress(health, entry), dir: "auto" },
    shownName(entry),
  );
  const heading = h("span", { class: "entry-name" }, name, tagsOf({ health }, entry));
  return h("li", {}, h("div", { class: "entry" }, heading, more));
}
