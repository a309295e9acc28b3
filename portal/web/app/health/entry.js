// One clinical fact as a row: its name, what a reader must know about it, and where it comes from.

import { h } from "../dom.js";
import { actions, link, onDemand, rows } from "../parts.js";
import { entryActions, entryAnchor } from "../requests/entry.js";
import { apart, t, writtenDay } from "../texts.js";
import { detailLine, detailsOf } from "./details.js";
import { writtenParts } from "./documents.js";
import { shownName } from "./names.js";
import { withoutRepeats } from "./plain.js";
import { remarksOf } from "./preliminary.js";
import { tagsOf } from "./tags.js";
import { mayApply } from "./topics.js";
import { readings } from "./values.js";

/** @import { Child } from "../dom.js" */
/** @import { Entry, Source } from "./model.js" */
/** @import { Health } from "./load.js" */
/**
 * Without `health` there are no ledger sources, as for a file from a shared link.
 * @typedef {{ health?: Health, actionsFor?(entry: Entry): Child, isCompact?: boolean, isStatusExplained?: boolean, isPreliminary?: boolean }} View a compact row unfolds into the whole entry, a list can explain a missing status for all its rows, and a page can say that they are preliminary
 */

/** Prints and exports have no `actionsFor`, and so no link to ask either. @param {View} view @param {Entry} entry */
export const rowActions = ({ health, actionsFor }, entry) =>
  actions(actionsFor?.(entry), health && actionsFor && entryActions(health, entry));

/** @param {View} view @param {Entry} entry @param {Entry[]} [repeats] other entries that say the same @returns {HTMLLIElement} */
export function entryRow(view, entry, repeats = []) {
  const buttons = () => rowActions(view, entry);
  const anchor = { "data-entry": entryAnchor(entry) };
  const reports = reportLines(entry, repeats);
  if (!view.isCompact) return h("li", anchor, entryBody(view, entry, repeatFold(view, repeats), reports), buttons());
  const notes = /^(Allergy|Medication|Flag|Consent)/.test(entry.type) ? cautionsOf(entry) : [];
  const summary = h(
    "span",
    { class: "entry" },
    essentials(view, entry),
    notes.map((it) => detailLine(it, "small")),
    reports,
  );
  const rest = () =>
    h(
      "div",
      { class: "entry" },
      particulars(entry, notes),
      dateAndSources(view, entry),
      repeatFold(view, repeats),
      buttons(),
    );
  return h("li", anchor, onDemand(summary, rest, "compact"));
}

/** @param {View} view @param {Entry[]} repeats */
function repeatFold(view, repeats) {
  if (!repeats.length) return undefined;
  const title = h("summary", {}, t("Recorded {count} times", { count: repeats.length + 1 }));
  const list = rows(repeats, (entry) => entryRow({ ...view, isCompact: false }, entry), "");
  return h("details", { class: "more-details repeats" }, title, list);
}

/** The fields that even a compact row shows. @param {Entry} entry */
const cautionsOf = (entry) =>
  detailsOf(entry).main.filter(
    ({ key = "" }) => ["note", "modifier extension"].includes(key) || (key === "provision" && !entry.onlyPermitsUse),
  );

/** What the statements in an order's row add to it: another dose, and their notes. @param {Entry} entry @param {Entry[]} repeats */
export function reportLines(entry, repeats) {
  const statements = repeats.filter((other) => other.type === "MedicationStatement");
  if (!statements.length) return [];
  const doseOf = (/** @type {Entry} */ { shortDose = [] }) => shortDose.join("; ");
  const doses = new Set(statements.map(doseOf).filter((dose) => dose && dose !== doseOf(entry)));
  const notes = new Map(statements.flatMap(cautionsOf).map((note) => [note.text, note]));
  for (const { text } of cautionsOf(entry)) notes.delete(text);
  return [
    ...Array.from(doses, (dose) => h("span", { class: "dose" }, t("Reported as taken: {dose}", { dose }))),
    ...Array.from(notes.values(), (note) => detailLine(note, "small")),
  ];
}

/** @param {View} view @param {Entry} entry @param {Child} [last] @param {Child} [reports] */
export const entryBody = (view, entry, last, reports) =>
  h("div", { class: "entry" }, essentials(view, entry), reports, particulars(entry), dateAndSources(view, entry), last);

/** @param {View} view @param {Entry} entry */
const essentials = (view, entry) => [
  h("span", { class: "entry-name" }, h("strong", { dir: "auto" }, shownName(entry)), tagsOf(view, entry)),
  entry.hasOnlyCode && codeLine(view, entry),
  ...doseLines(entry),
  reactionLine(entry),
  ...readings(entry, { isExact: true }),
  ...remarksOf(view, entry).map(
    (it) => entry.type !== "Observation" && h("span", { class: "entry-detail", dir: "auto" }, it),
  ),
];

/** @param {Entry} entry */
function reactionLine({ reactions = [], shortReactions = reactions }) {
  const reaction = shortReactions.map((it) => withoutRepeats(it)).join("; ");
  return reaction && h("span", {}, t("Reaction: {reaction}", { reaction }));
}

/** @param {View} view @param {Entry} entry */
function dateAndSources(view, entry) {
  const sources = sourcesOf(view, entry);
  const isOnset = entry.details?.some((it) => it.key === "onset") && entry.type === "Condition";
  const date = entry.date && !isOnset && `${writtenDay(entry.date)}${sources.some(Boolean) ? " · " : ""}`;
  return h("small", {}, date, sources);
}

/** Attachments and all remaining clinical fields. @param {Entry} entry @param {{ key?: string }[]} [shown] fields that are already shown */
export function particulars(entry, shown = []) {
  const { main, more } = detailsOf(entry);
  const remarks = entry.type === "Observation" ? (entry.remarks ?? []) : [];
  return [
    ...remarks.map((it) => h("p", { class: "entry-detail", dir: "auto" }, it)),
    ...main.filter(({ key }) => !shown.some((it) => it.key === key)).map((it) => detailLine(it)),
    ...writtenParts(entry),
    ...(entry.flaws ?? []).map((it) => h("p", { class: "entry-detail conflict" }, it)),
    more.length > 0 &&
      h(
        "details",
        { class: "more-details" },
        h("summary", {}, t("More details")),
        more.map((it) => detailLine(it)),
      ),
  ];
}

/** A clinician can read a code, and paper has no fold in which to look it up. @param {View} view @param {Entry} entry */
function codeLine({ health }, { type, name }) {
  const code = h("span", health?.me.role === "practitioner" ? {} : { class: "on-paper" }, ` ${name}`);
  const advice = t("It may repeat another entry, and a document may name it.");
  return h("small", {}, t("The hospital sent only a code."), code, type.startsWith("Medication") && ` ${advice}`);
}

/** @param {Entry} entry */
function doseLines(entry) {
  const { shortDose = [], differingDoses = [] } = entry;
  if (!shortDose.length) {
    const isOrder = entry.type === "MedicationRequest" && mayApply(entry) && !entry.isProhibition && !entry.isDenial;
    return isOrder ? [h("span", { class: "dose faint" }, t("No dose is recorded."))] : [];
  }
  return shortDose.flatMap((text, at) => [
    h("span", { class: "dose", dir: "auto" }, text),
    differingDoses[at] &&
      h("span", { class: "dose conflict" }, t("The same entry also says: {dose}", { dose: differingDoses[at] })),
  ]);
}

/** Each hospital or lay author once, with a link to their newest record of the fact. @param {View} view @param {Entry} entry */
export function sourcesOf({ health }, entry) {
  const distinct = new Map([...entry.sources].reverse().map((it) => [`${it.role} ${it.organisation}`, it]));
  return [...distinct.values()].flatMap((source, at) => {
    const by =
      source.by &&
      (entry.type === "MedicationRequest" && !entry.isReportedByPatient
        ? t("Prescribed by {name}", { name: source.by })
        : apart(source.by));
    const parts = [!entry.date && source.date && writtenDay(source.date), by, health && sourceLink(health, source)];
    return [at > 0 && "; ", ...parts.filter(Boolean).flatMap((it, place) => [place > 0 && " · ", it])];
  });
}

/** @param {Health} health @param {Source} source */
export function sourceName({ me, patient }, { role, organisation }) {
  if (role === "practitioner") return me.organisation(organisation);
  if (role === "representative") return t("Added by a representative");
  return patient === me.id ? t("Added by you") : t("Added by the patient");
}

/** @param {Health} health @param {string} id */
export const recordAddress = ({ purpose }, id) => `#/record/${id}${purpose === "ETREAT" ? "/emergency" : ""}`;

/** @param {Health} health @param {Source} source */
const sourceLink = (health, source) =>
  health.isCopy ? sourceName(health, source) : link(recordAddress(health, source.record), sourceName(health, source));
