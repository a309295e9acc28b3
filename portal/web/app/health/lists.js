// Lists of medicines, allergies and conditions. What was recorded several times has one row, and what holds for many rows is said once.

import { h } from "../dom.js";
import { faint, onDemand, rows } from "../parts.js";
import { t } from "../texts.js";
import { detailsOf } from "./details.js";
import { entryRow, reportLines } from "./entry.js";
import { isUnnamed, listedNames, nameKey, shownName } from "./names.js";
import { hasPassed, lacksStatus } from "./tags.js";
import { mayApply } from "./topics.js";

/** @import { View } from "./entry.js" */
/** @import { Entry } from "./model.js" */

/** More rows than this without a status get a heading instead of a tag each. */
const TAGGED_ROWS_MAX = 2;
/** What fits in the columns of a clinician's summary. The medicines have the wide one. */
const LINE_CHARS = 24;
const WIDE_LINE_CHARS = 34;
const SMALL_LINE_CHARS = 40;
const TAG_CHARS = 12;

/** Entries share a row only if the one that leads can hide nothing that the others would warn of. @param {View} view @param {Entry} entry */
function repeatKey(view, entry) {
  if (!/^(Condition|AllergyIntolerance|Medication(Request|Statement))$/.test(entry.type) || isUnnamed(entry))
    return entry;
  const isCondition = entry.type === "Condition";
  const distinguishing = detailsOf(entry).main.filter(
    ({ key = "" }) => !["onset", "ended"].includes(key) && !(isCondition && ["note", "severity"].includes(key)),
  );
  return JSON.stringify([
    entry.type.replace(/Request|Statement/, ""),
    nameKey(entry),
    lacksStatus(entry) || entry.statusCode === "active" ? "" : entry.status,
    entry.isConfirmed ? undefined : entry.certainty,
    [entry.shortDose, entry.differingDoses, entry.shortReactions ?? entry.reactions, distinguishing],
    [entry.isHighRisk, entry.isUrgent, entry.isProposal, Boolean(entry.conflicts), entry.flaws, entry.mayHaveRunOut],
    entry.isReportedByPatient,
    isCondition || entry.remarks,
    originKey(view, entry),
  ]);
}

/** Whether it comes from a hospital, and whether it is hidden. @param {View} view @param {Entry} entry */
const originKey = ({ health }, { sources }) =>
  [
    sources.some((source) => source.role === "practitioner"),
    sources.every((source) => health?.byId.get(source.record)?.hidden),
  ].join();

/** Whether the statement says that this order is being taken, and warns of nothing else. @param {View} view @param {Entry} statement @param {Entry} order */
function isReportOf(view, statement, order) {
  const isLinked = order.sources.some(({ resource }) => statement.course?.basedOn.includes(resource));
  if (!isLinked || order.type !== "MedicationRequest" || order.isProhibition || order.isProposal) return false;
  const hasWarning =
    statement.conflicts || statement.flaws || statement.remarks || statement.differingDoses?.some(Boolean);
  // An expired prescription says so itself, and casts no doubt on the statement.
  const isEquallySure = statement.mayHaveRunOut === order.mayHaveRunOut || hasPassed(order.validUntil);
  return (
    !hasWarning &&
    isEquallySure &&
    [statement, order].every((entry) => entry.statusCode === "active" && mayApply(entry)) &&
    nameKey(statement) === nameKey(order) &&
    originKey(view, statement) === originKey(view, order)
  );
}

/** Statements join the row of the order that they are based on. @param {View} view @param {Entry[][]} groups */
function withReports(view, groups) {
  const kept = [];
  for (const group of groups) {
    const isReport = group.every((entry) => entry.type === "MedicationStatement" && entry.course?.basedOn.length);
    const orders = isReport && groups.find((other) => other.some((order) => isReportOf(view, group[0], order)));
    if (orders && orders !== group) orders.push(...group);
    else kept.push(group);
  }
  return kept;
}

/** An entry with a status leads its repeats, and then one with a severity. @param {View} view @param {Entry[]} entries */
function repeatsIn(view, entries) {
  /** @type {Entry[][]} */
  const groups = [];
  for (const same of Map.groupBy(entries, (entry) => repeatKey(view, entry)).values()) {
    const bySeverity = Map.groupBy(same, severityOf);
    const isOneSeverity = bySeverity.size - Number(bySeverity.has("")) <= 1;
    groups.push(...(isOneSeverity ? [same] : bySeverity.values()));
  }
  const rank = (/** @type {Entry} */ entry) => 2 * Number(lacksStatus(entry)) + Number(!severityOf(entry));
  const ranked = groups.map((same) => same.toSorted((one, other) => rank(one) - rank(other)));
  return withReports(view, ranked);
}

/** @param {Entry} entry */
const severityOf = ({ details }) => details?.find((detail) => detail.key === "severity")?.text ?? "";

/** @param {View} view @param {Entry[][]} groups @param {string} none @param {number} [atOnce] */
const groupRows = (view, groups, none, atOnce) =>
  rows(groups, ([first, ...repeats]) => entryRow(view, first, repeats), none, atOnce);

/** An entry that only says that nothing is known is no finding, so it gets no row. @param {Entry[]} entries @param {(findings: Entry[]) => HTMLElement} list */
function withPlaceholders(entries, list) {
  const names = new Set(entries.filter((entry) => entry.isPlaceholder).map(shownName));
  const findings = list(entries.filter((entry) => !entry.isPlaceholder));
  if (!names.size) return findings;
  const note = t("One source has no information on this. It says: “{words}”.", { words: [...names].join("; ") });
  return h("div", {}, findings, listNote(note));
}

/** @param {View} view @param {Entry[]} entries */
export const pagedList = (view, entries) =>
  withPlaceholders(entries, (findings) => groupRows(view, repeatsIn(view, findings), ""));

/** Rows that do not fit in `linesMax` are named in a fold, unless they warn of something. @param {View} view @param {Entry[]} entries */
export const wholeList = (view, entries, none = "", linesMax = Number.POSITIVE_INFINITY) =>
  withPlaceholders(entries, (findings) => {
    const groups = repeatsIn(view, findings);
    if (!groups.length) return faint(none);
    const noteOf = notesFor(view, groups);
    const ordered = groups.toSorted((one, other) => Number(!!noteOf(one)) - Number(!!noteOf(other)));
    const rest = overflowOf(ordered, linesMax);
    const shown = ordered.filter((group) => !rest.includes(group));
    const names = listedNames(rest.map(([first]) => first));
    const title = h("span", {}, h("strong", {}, t("{count} more", { count: rest.length })), `: ${names}`);
    return h(
      "div",
      {},
      notedRows(view, shown, noteOf),
      rest.length > 0 && onDemand(title, () => notedRows(view, rest, noteOf), "further-rows"),
    );
  });

/** One row is shorter than a fold that names it. @param {Entry[][]} groups @param {number} linesMax */
function overflowOf(groups, linesMax) {
  const rest = [];
  let lines = 0;
  for (const group of groups) {
    const [entry] = group;
    lines += linesOf(entry) + 2 * reportLines(entry, group.slice(1)).length;
    if (lines > linesMax && !entry.isHighRisk && !entry.conflicts) rest.push(group);
  }
  return rest.length > 1 ? rest : [];
}

/** An estimate of a compact row's height, with its spacing. @param {Entry} entry */
function linesOf(entry) {
  const isMedicine = entry.type.startsWith("Medication");
  const isTagged = entry.oldYear || entry.isHighRisk || (entry.certainty && !entry.isConfirmed);
  const hasNote = entry.type !== "Condition" && entry.details?.some(({ key }) => key === "note");
  const name = shownName(entry).length + (isTagged ? TAG_CHARS : 0);
  const texts = [...(entry.shortDose ?? entry.shortReactions ?? []), ...(entry.remarks ?? [])];
  let lines = 0.6 + Math.ceil(name / (isMedicine ? WIDE_LINE_CHARS : LINE_CHARS)) + Number(!!hasNote);
  for (const text of texts) lines += text.length > SMALL_LINE_CHARS ? 2 : 1;
  return lines;
}

/** Returns what is said above a row and its like, if anything. @param {View} view @param {Entry[][]} groups */
function notesFor(view, groups) {
  const unsure = groups.filter(([first]) => lacksStatus(first));
  // Allergies keep their order, which puts the most dangerous first.
  const keepsTags =
    unsure.length < groups.length && (unsure.length <= TAGGED_ROWS_MAX || groups[0][0].type === "AllergyIntolerance");
  const note = t("The hospital's records do not say whether the following still apply.");
  return (/** @type {Entry[]} */ [first]) => (!view.isStatusExplained && lacksStatus(first) && !keepsTags ? note : "");
}

/** @param {View} view @param {Entry[][]} groups @param {(group: Entry[]) => string} noteOf */
const notedRows = (view, groups, noteOf) =>
  Array.from(Map.groupBy(groups, noteOf), ([note, some]) => {
    const isStatusExplained = view.isStatusExplained || (!!note && some.every(([first]) => lacksStatus(first)));
    return [note && listNote(note), groupRows({ ...view, isStatusExplained }, some, "", some.length)];
  });

/** What holds for all rows below it. @param {string} text */
export const listNote = (text) => h("p", { class: "list-note" }, text);
