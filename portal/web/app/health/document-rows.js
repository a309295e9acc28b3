// The list of a chart's documents, for the patient, a guardian and a clinician.

import { isDocument, marksOf, recordDay, titleOf } from "../chart.js";
import { h } from "../dom.js";
import { faint, onDemand, rows } from "../parts.js";
import { entryAddress } from "../requests/entry.js";
import { apart, t, writtenDay } from "../texts.js";
import { ALL_KINDS, said } from "../words.js";
import { filesOf, isDocumentEntry, isUpload } from "./document-list.js";
import { recordAddress, sourceName } from "./entry.js";
import { shownName } from "./names.js";
import { missing } from "./notices.js";
import { tagsOf } from "./tags.js";
import { allEntries, entryFinder, TOPICS } from "./topics.js";
import { dateOf } from "./values.js";

/** @import { Child } from "../dom.js" */
/** @import { Listed } from "../sdk.js" */
/** @import { Health } from "./load.js" */
/** @import { Entry } from "./model.js" */
/** A record or an entry as a line of a list. @typedef {{ title: string, address: string, date: string, about: string[], tags(): Child }} Link */

/** @param {Health} health @param {Listed} record @returns {Link} */
export const recordLink = (health, record) => ({
  title: titleOf(record),
  address: recordAddress(health, record.id),
  date: recordDay(record),
  about: [said(ALL_KINDS, record.card?.kind), apart(record.card?.source ?? ""), health.me.authorOf(record)],
  tags: () => marksOf(record, health.records),
});

/** @param {Health} health @param {Entry} entry @returns {Link} */
export const entryLink = (health, entry) => ({
  title: shownName(entry),
  address: entryAddress(health, entry),
  date: dateOf(entry),
  about: [apart(entry.sources[0].by ?? ""), sourceName(health, entry.sources[0])],
  tags: () => tagsOf({ health }, entry),
});

/** An undated one comes last. @param {{ date: string }} first @param {{ date: string }} second */
export const newestFirst = (first, second) => (Date.parse(second.date) || 0) - (Date.parse(first.date) || 0);

/** @param {Link} line @param {Child} [title] @param {Child} [body] */
export function linkRow({ address, date, about, tags, title: plainTitle }, title = plainTitle, body = undefined) {
  const heading = h("span", { class: "entry-name" }, h("a", { href: address, dir: "auto" }, title), tags());
  const footer = h("small", {}, [date && writtenDay(date), ...about].filter(Boolean).join(" · "));
  return h("li", {}, h("div", { class: "entry" }, heading, body, footer));
}

/** The records that are documents themselves. One that was not opened may be one. @param {Health} health */
export function documentRecords(health) {
  const files = new Set(filesOf(health));
  const isListed = (/** @type {Listed} */ record) =>
    files.has(record) || isUpload(record) || !health.contents.get(record.id)?.content;
  return health.records.filter((record) => record.status === "active" && isDocument(record) && isListed(record));
}

/** @param {Health} health @returns {Child[]} */
export function documentList(health) {
  const records = documentRecords(health);
  const listed = new Set(records);
  const entries = allEntries({ ...health.chart, enteredInError: [] }).filter(isDocumentEntry);
  const entriesOf = entryFinder(health.chart);
  // Many notes have the same title, so each also names its visit.
  const documentLink = (/** @type {Entry} */ entry) => {
    const line = entryLink(health, entry);
    const visits = entriesOf([entry.visit ?? ""]).map((visit) => apart(shownName(visit)));
    return { ...line, about: [...visits, ...line.about] };
  };
  const documents = [...records.map((record) => recordLink(health, record)), ...entries.map(documentLink)].sort(
    newestFirst,
  );
  const others = health.records.filter((record) => isDocument(record) && !listed.has(record));
  const gaps = missing(health, TOPICS.notes.types);
  const none = gaps ? t("No document is in the records that could be read.") : noDocuments(health);
  const sourceData = () => [
    faint(t("The data behind the chart as it was received, and what was withdrawn or replaced.")),
    rows(others, (record) => linkRow(recordLink(health, record)), ""),
  ];
  return [
    gaps,
    h(
      "div",
      { class: "card document-list" },
      rows(documents, (document) => linkRow(document), none),
    ),
    others.length > 0 && onDemand(t("Source data and earlier versions"), sourceData, "card document-list"),
  ];
}

/** @param {Health} health */
const noDocuments = ({ me, patient }) =>
  patient === me.id
    ? t("No documents yet. Letters and reports from your hospitals appear here, and you can add your own.")
    : t("The records that you may open have no letter, report or scan.");
