// Hides records, and no others. The ledger hides a synchronised visit's entries with the visit (decision 114).

import { SYSTEM_MARK } from "../../../../sdk/javascript/src/care/tables.js";
import { all, textOf } from "../sdk.js";

/** @import { Health } from "../health/load.js" */
/** @import { Bytes, Listed } from "../sdk.js" */

/** Whether a record's content has the mark of a synchronisation. @param {Bytes | undefined} content */
export const isSynchronised = (content) =>
  content !== undefined && textOf(content.subarray(0, SYSTEM_MARK.length)) === SYSTEM_MARK;

/** Whether the record holds a synchronised visit. @param {Health} health @param {Listed} record */
export const isVisitRecord = ({ chart, contents }, record) =>
  isSynchronised(contents.get(record.id)?.content) &&
  (record.card?.title === "Visit" ||
    chart.encounters.some((visit) => visit.sources.some((source) => source.record === record.id)));

/** After an interruption too much may be hidden, but never too little of a record that is done. @param {Health} health @param {Listed[]} records */
export async function hideRecords(health, records) {
  const visits = records.filter((record) => isVisitRecord(health, record));
  for (const record of records) if (!visits.includes(record)) await health.me.person.records.hide(record);
  for (const visit of visits) await hideVisitAlone(health, visit);
}

/** @param {Health} health @param {Listed} visit */
async function hideVisitAlone({ me, contents }, visit) {
  const hiddenNow = async () => (await all(me.contracts.records.listMine)).filter((record) => record.hidden);
  const before = new Set((await hiddenNow()).map((record) => record.id));
  await me.person.records.hide(visit);
  for (const record of await hiddenNow()) {
    // What has arrived since the chart was loaded stays hidden, because the patient has not seen it.
    const isEntry = record.author === visit.author && isSynchronised(contents.get(record.id)?.content);
    if (isEntry && record.id !== visit.id && !before.has(record.id)) await me.person.records.unhide(record);
  }
}
