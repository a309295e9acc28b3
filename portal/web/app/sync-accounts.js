// A hospital's record system writes under a clinician's role, but is nobody to share with or refer to.

import { contentsOf } from "./health/contents.js";
import { isSynchronised } from "./hiding/records.js";

/** @import { Grant } from "./model.js" */
/** @import { Listed } from "./sdk.js" */
/** @import { Session } from "./session.js" */

/**
 * The accounts that a chart has only as the writers of a synchronisation. One may also be a person's, so a search still finds it.
 * @param {Session} me @param {Listed[]} chart @param {Grant[]} grants
 */
export async function syncAccounts(me, chart, grants) {
  const registrations = chart.filter((record) => record.card?.kind === "patient" && record.status === "active");
  const contents = await contentsOf(me, registrations);
  const synchronised = registrations.filter((record) => isSynchronised(contents.get(record.id)?.content));
  const sources = new Set(synchronised.map((record) => record.card?.source));
  const accounts = new Set(synchronised.map((record) => record.author));
  for (const record of chart) if (!sources.has(record.card?.source)) accounts.delete(record.author);
  for (const { grantee } of grants) if ("subject" in grantee) accounts.delete(grantee.subject ?? "");
  return accounts;
}
