// The address of one entry of a chart, and the link in its row from which a patient asks about it.

import { digest } from "../../../../sdk/javascript/src/care/digest.js";
import { h } from "../dom.js";
import { t } from "../texts.js";

/** @import { Health } from "../health/load.js" */
/** @import { Entry, Source } from "../health/model.js" */
/** @import { EntryReference } from "../messages/format.js" */

const KEY_DIGITS = 16;
/** The key in a reference to a whole record. */
export const WHOLE_RECORD = "0".repeat(KEY_DIGITS);

/** A writer can choose a resource's id, so only its hash goes into an address. @param {Source} source */
export const keyOf = (source) => digest(source.resource, KEY_DIGITS);

/** @param {Entry} entry @returns {EntryReference} */
export const referenceTo = ({ sources: [source] }) => ({ record: source.record, key: keyOf(source) });

/** An entry can have several sources, and a later one may come first. @param {Entry} entry @param {EntryReference} [reference] */
export const isReferredTo = (entry, reference) => entry.sources.some((source) => keyOf(source) === reference?.key);

/** The same on every device and in every language. @param {Entry} entry */
export const entryAnchor = (entry) => referenceTo(entry).key;

/** @param {string} patient @param {EntryReference} reference */
export const addressOfReference = (patient, { record, key }) =>
  key === WHOLE_RECORD ? `#/record/${record}` : `#/entry/${patient}/${record}/${key}`;

/** The page that shows this entry alone. @param {Health} health @param {Entry} entry */
export function entryAddress(health, entry) {
  const address = addressOfReference(health.patient, referenceTo(entry));
  return health.purpose === "ETREAT" ? `${address}/emergency` : address;
}

/** Nodes for an entry's row. Only patients and their carers ask. @param {Health} health @param {Entry} entry */
export function entryActions(health, entry) {
  if (health.me.role !== "patient" || health.isCopy) return [];
  const isByClinician = entry.sources.some((source) => source.role === "practitioner");
  const label = isByClinician ? t("Ask or report a mistake") : t("Ask about this");
  return [h("a", { class: "ask", href: entryAddress(health, entry) }, label)];
}
