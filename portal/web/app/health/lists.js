// Lists of medicines, allergies and conditions. What was recorded several times has one row, and what holds for many rows is said once.

import { h } from "../dom.js";
import { rows } from "../parts.js";
import { t } from "../texts.js";
import { detailsOf } from "./details.js";
import { entryRow } from "./entry.js";
import { shownName } from "./names.js";
import { lacksStatus } from "./tags.js";

/** @import { View } from "./entry.js" */
/** @import { Entry } from "./model.js" */

/** More rows than this without a status get a heading instead of a tag each. */
const TAGGED_ROWS_MAX = 2;
/** The chart's name for an entry that has none, in English and German. */
const UNNAMED = /^Unnamed | ohne (Namen|Bezeichnung)/;

/** Entries share a row only if the one that leads can hide nothing that the others would warn of. @param {View} view @param {Entry} entry */
function repeatKey({ health }, entry) {
  if (!/^(Condition|AllergyIntolerance|Medication(Request|Statement))$/.test(entry.type) || UNNAMED.test(entry.name))
    return entry;
  const isCondition = entry.type === "Condition";
  const distinguishing = detailsOf(entry).main.filter(
    ({ key = "" }) => !["onset", "ended"].includes(key) && !(isCondition && key === "note"),
  );
  return JSON.stringify([
    entry.type.replace(/Request|Statement/, ""),
    (entry.hasOnlyCode ? entry.name : shownName(entry)).toLowerCase(),
    lacksStatus(entry) || entry.statusCode === "active" ? "" : entry.status,
    entry.isConfirmed ? undefined : entry.certainty,
    [entry.shortDose, entry.differingDoses, entry.shortReactions ?? entry.reactions, distinguishing],
    [entry.isHighRisk, entry.isUrgent, entry.isProposal, Boolean(entry.conflicts), entry.flaws],
    isCondition || entry.remarks,
    entry.sources.some((source) => source.role === "practitioner"),
    entry.sources.every((source) => health?.byId.get(source.record)?.hidden),
  ]);
}

/** An entry with a status leads its repeats. @param {View} view @param {Entry[]} entries */
const repeatsIn = (view, entries) =>
  Array.from(Map.groupBy(entries, (entry) => repeatKey(view, entry)).values(), (same) =>
    same.toSorted((one, other) => Number(lacksStatus(one)) - Number(lacksStatus(other))),
  );

/** @param {View} view @param {Entry[][]} groups @param {string} none @param {number} [atOnce] */
const groupRows = (view, groups, none, atOnce) =>
  rows(groups, ([first, ...repeats]) => entryRow(view, first, repeats), none, atOnce);

/** @param {View} view @param {Entry[]} entries */
export const pagedList = (view, entries) => groupRows(view, repeatsIn(view, entries), "");

/** A list that is never cut short. @param {View} view @param {Entry[]} entries */
export function wholeList(view, entries, none = "") {
  const groups = repeatsIn(view, entries);
  const unsure = groups.filter(([first]) => lacksStatus(first));
  const known = groups.filter(([first]) => !lacksStatus(first));
  // Allergies keep their order, which puts the most dangerous first.
  const keepsTags = known.length > 0 && (unsure.length <= TAGGED_ROWS_MAX || entries[0].type === "AllergyIntolerance");
  if (!unsure.length || keepsTags || view.isStatusExplained) return groupRows(view, groups, none, groups.length);
  return h(
    "div",
    {},
    known.length > 0 && groupRows(view, known, "", known.length),
    listNote(t("The hospital's records do not say whether the following still apply.")),
    groupRows({ ...view, isStatusExplained: true }, unsure, "", unsure.length),
  );
}

/** What holds for all rows below it. @param {string} text */
export const listNote = (text) => h("p", { class: "list-note" }, text);
