// Which parts of a chart are documents: letters, notes, reports, scans and uploads, however they are stored.

/** @import { Listed } from "../sdk.js" */
/** @import { Health } from "./load.js" */
/** @import { Entry } from "./model.js" */

/** @param {Pick<Health, "chart" | "unstructured">} health @returns {Listed[]} the records that are a file, or hold one to which no entry leads */
export function filesOf({ chart, unstructured }) {
  const gaps = Map.groupBy(
    chart.missing.filter((gap) => gap.reason === "notFhir"),
    (gap) => gap.record,
  );
  return unstructured.filter((record) => gaps.get(record.id)?.some((gap) => !gap.resources) ?? true);
}

/** A laboratory report that only lists its results is read under Results. @param {Entry} entry */
export function isDocumentEntry(entry) {
  if (entry.attachments?.length || /^(DocumentReference|Composition|Media)$/.test(entry.type)) return true;
  return entry.type === "DiagnosticReport" && Boolean(entry.narrative || (entry.value && !entry.quantity));
}

/** A file that a person chose, which stays a document even if it holds FHIR. @param {Listed} record */
export const isUpload = (record) => /\.(json|ndjson|xml|txt)$/i.test(record.card?.source ?? "");
